package activityfile

import (
	"io"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/activity"
)

func titled(title string) (lines, table string) {
	l, t := written([2]string{activity.ConcludedEvent, `{"result":"approved","title":"` + title + `"}`})
	return l.String(), t.String()
}

func TestATitleStaysTextInOneCell(t *testing.T) {
	for title, cell := range map[string]string{
		"npm test; npm publish": `,"npm test; npm publish",`,
		"echo x;=1+1;git push":  `,"echo x;'=1+1;git push",`,
	} {
		_, table := titled(title)
		if !strings.HasPrefix(table, "time,") || !strings.Contains(table, cell) || !Begins(strings.NewReader(table)) {
			t.Errorf("%q is written as %q", title, table)
		}
	}
}

func TestATableVerifiesWithEmptyRowsAndWithoutItsApostrophes(t *testing.T) {
	lines, table := titled("x;=1")
	for _, saved := range []string{table + strings.Repeat(",", len(columns)-1), table + ",,\r\n", strings.ReplaceAll(table, "'", "")} {
		if _, err := Verify(strings.NewReader(lines), strings.NewReader(saved), believe); err != nil {
			t.Errorf("%q: %v", saved, err)
		}
	}
}

type endless byte

func (e endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(e)
	}
	return len(p), nil
}

func TestAFileThatNeverEndsIsRefused(t *testing.T) {
	lines, table := titled("x")
	for name, files := range map[string][2]io.Reader{
		"a line":        {endless(0), nil},
		"the columns":   {strings.NewReader(lines), endless(0)},
		"a quoted cell": {strings.NewReader(lines), io.MultiReader(strings.NewReader(table+`"`), endless('\n'))},
	} {
		if got := outcome(Verify(files[0], files[1], believe)); !strings.HasPrefix(got, "malformed") {
			t.Errorf("%s: %s", name, got)
		}
	}
}
