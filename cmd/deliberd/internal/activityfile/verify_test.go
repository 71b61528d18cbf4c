package activityfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"
	"golang.org/x/text/encoding/unicode"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// export is a real cluster's: of three batches with two rows each, of which the last skips three numbers.
type export struct {
	lines []string // header, proof, row, row, gap, proof, row, row, proof, row, row, end
	table string
	check Check
}

func newExport(t testing.TB) export {
	cluster, members := testcluster.Start(t, embedded.Config{Nodes: 1}), map[string]*client.Identity{}
	if err := demo.Cast(t.Context(), cluster, members); err != nil {
		t.Fatal(err)
	}
	eve := must(client.New(cluster.URLs(), client.As(members["eve"]), client.Proven()))
	batch := activity.Batch{Source: "laptop", Policy: activity.Policy{SHA256: strings.Repeat("a", 64)}}
	for _, batch.First = range []uint64{1, 3, 8} {
		batch.Rows = nil
		for i, project := range []string{"=cmd|' /C calc'!A0", `<shop>, "ä"`} {
			batch.Rows = append(batch.Rows, activity.Row{
				TimeMS: int64(batch.First) + int64(i), Call: ulid.Make().String(), Project: project, Server: "coding-agents",
				Tool: "shell", Program: "git push", Result: activity.Denied,
				Arguments: []byte(strings.Repeat("[", activity.MaxDepth) + "\"<\u2028>\"" + strings.Repeat("]", activity.MaxDepth)),
			})
		}
		must(eve.Do(t.Context(), string(activity.KindLog), batch))
		batch.Previous = must(batch.Hash())
	}
	var lines, table bytes.Buffer
	params := activity.Params{Filter: activity.Filter{Actor: "eve"}, Limit: new(3), Proofs: true} // pages end within batches
	w := must(NewWriter(&lines, &table, members["eve"].Cluster, params.Filter))
	for more := true; more; {
		var page Page
		if err := eve.Query(t.Context(), string(activity.QueryActivity), params, &page); err != nil {
			t.Fatal(err)
		}
		must(0, w.Add(page))
		params.Cursor, more = page.Next, page.Next != ""
	}
	must(w.End())
	genesis := must(client.Query(t.Context(), eve, membership.QueryGenesis, membership.None{})).Genesis
	must(0, cluster.Close())
	return export{slices.Collect(strings.Lines(lines.String())), table.String(), must(proof.NewTrust(genesis)).Check}
}

// pick joins some of the lines. -N is a last line that counts N items.
func (e export) pick(numbers ...int) (text string) {
	for _, n := range numbers {
		if n < 0 {
			text += fmt.Sprintf(`{"kind":"end","items":%d}`, -n)
		} else {
			text += e.lines[n]
		}
	}
	return text
}

func (e export) whole() string { return strings.Join(e.lines, "") }

func outcome(r *Report, err error) string {
	if refusal, ok := machine.IsRefusal(err); ok {
		return refusal.Code + ": " + refusal.Message
	} else if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("ok: %d items, %v", r.Items, r.Gaps)
}

func TestVerifyAcceptsOnlyWhatTheProofsShow(t *testing.T) {
	e := newExport(t)
	var erased proofLine
	must(0, json.Unmarshal([]byte(e.lines[8]), &erased))
	bare := must(proof.Parse(erased.Proof))
	bare.Leaf.Text = nil
	erased.Proof = bare.Encode()
	e.lines = append(e.lines, string(must(json.Marshal(erased)))+"\n")
	whole := e.pick(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)
	edit := func(old, new string) string { return strings.Replace(whole, old, new, 1) }
	for name, c := range map[string]struct{ text, want string }{
		"as written":       {whole, "3 of the agent's calls never reached the cluster"},
		"from Windows":     {"\ufeff" + strings.ReplaceAll(whole, "\n", "\r\n"), "ok: 7 items"},
		"changed item":     {strings.Replace(whole, e.lines[2], strings.ReplaceAll(e.lines[2], "denied", "allowed"), 1), "export_altered: line 3"},
		"added field":      {strings.Replace(whole, e.lines[2], `{"by":["ada"],`+e.lines[2][1:], 1), "export_altered: line 3"},
		"changed proof":    {edit("git push", "git pull"), "line 2"},
		"missing row":      {e.pick(0, 1, 2, 3, 4, 5, 6, 8, 9, 10, -6), "row 1 of event"},
		"hidden gap":       {e.pick(0, 1, 2, 3, 5, 6, 7, 8, 9, 10, -6), "the gap of event"},
		"repeated item":    {e.pick(0, 8, 9, 10, 10, -3), "invented or repeated"},
		"repeated event":   {e.pick(0, 8, 9, 10, 8, 9, 10, -4), "is repeated"},
		"unproven item":    {e.pick(0, 2, -1), "no proof shows"},
		"batch left out":   {e.pick(0, 1, 2, 3, 4, 8, 9, 10, -5), "lacks whole batches, with 2 of"},
		"cut":              {e.pick(0, 1, 2, 3, 4), "is cut"},
		"wrong count":      {e.pick(0, 1, 2, 3, 4, -7), "another number"},
		"appended":         {whole + e.lines[2], "follows the export's last line"},
		"narrowed filter":  {edit(`"actor":"eve"`, `"result":"allowed"`), "filter does not match"},
		"unknown filter":   {edit(`"actor":"eve"`, `"colour":"red"`), "malformed: line 1"},
		"other cluster":    {edit(`"cluster":"`, `"cluster":"0`), "names another"},
		"later format":     {edit(`"format":1`, `"format":2`), "has the format 2"},
		"text deleted":     {e.pick(0, 5, 6, 7, 12, -2), "lacks its text"},
		"item as a header": {e.pick(2), "malformed"},
		"empty":            {"", "malformed"},
	} {
		if got := outcome(Verify(strings.NewReader(c.text), nil, e.check)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %q", name, got, c.want)
		}
	}

	rows := slices.Collect(strings.Lines(e.table))
	if !strings.Contains(e.table, ",'=cmd|") || !strings.HasSuffix(rows[1], "\r\n") || !strings.HasPrefix(rows[1], "1970-01-01T00:00:00.009Z,call,") {
		t.Errorf("the table is\n%s", e.table)
	}
	utf16 := must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(e.table))
	for name, c := range map[string]struct{ text, want string }{
		"as written":  {e.table, "ok: 7 items"},
		"BOM and LF":  {"\ufeff" + strings.ReplaceAll(e.table, "\r\n", "\n"), "ok"},
		"CR":          {strings.TrimSpace(strings.ReplaceAll(e.table, "\r\n", "\r")), "ok"},
		"UTF-16":      {utf16, "ok"},
		"semicolons":  {strings.ReplaceAll(strings.ReplaceAll(e.table, ",", ";"), "<shop>;", "<shop>,"), "ok"},
		"sorted":      {rows[0] + strings.Join(slices.Sorted(slices.Values(rows[1:])), ""), "ok"},
		"changed":     {strings.Replace(e.table, "denied", "allowed", 1), "export_altered: row 2"},
		"repeated":    {e.table + rows[1], "export_altered: row 9"},
		"missing":     {strings.Join(rows[:7], ""), "lacks 1 of"},
		"more cells":  {e.table + "a,b\r\n", "malformed: row 9"},
		"other table": {"name,age\r\n", "malformed"},
	} {
		if got := outcome(Verify(strings.NewReader(whole), strings.NewReader(c.text), e.check)); !strings.HasPrefix(got, c.want) && !strings.Contains(got, " "+c.want) {
			t.Errorf("table, %s: got %s, want %q", name, got, c.want)
		}
	}
}

// Whatever verifies has no item but the cluster's own, and none twice.
func FuzzVerify(f *testing.F) {
	e := newExport(f)
	f.Add(uint(0), uint(0), "", false)
	f.Add(uint(len(e.lines[0])), uint(len(e.pick(1, 2, 3, 4))), "", false)
	f.Add(uint(len(e.pick(0, 1))), uint(1), `{"kind":"end",`, false)
	f.Add(uint(120), uint(3), `"`, true)
	f.Fuzz(func(t *testing.T, at, cut uint, insert string, inTable bool) {
		splice := func(text string) string {
			from := min(at, uint(len(text)))
			return text[:from] + insert + text[from+min(cut, uint(len(text))-from):]
		}
		lines, table := e.whole(), io.Reader(nil)
		if inTable {
			table = strings.NewReader(splice(e.table))
		} else {
			lines = splice(lines)
		}
		report, err := Verify(strings.NewReader(lines), table, e.check)
		if _, coded := machine.IsRefusal(err); err != nil && !coded {
			t.Fatalf("an error without a code: %v", err)
		}
		if err != nil {
			return
		}
		if _, err := Verify(strings.NewReader(lines), strings.NewReader(e.table), e.check); report.Items > 7 || report.Items == 7 && err != nil {
			t.Errorf("%d items verify, and are not the cluster's: %v", report.Items, err)
		}
	})
}
