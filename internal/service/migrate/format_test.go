package migrate

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestADirectoryRecordsItsFormat(t *testing.T) {
	dir := t.TempDir()
	if got, err := Recorded(dir); got != 0 || err != nil {
		t.Fatalf("without a format file: got %d, %v; want 0", got, err)
	}
	if err := Record(dir); err != nil {
		t.Fatal(err)
	}
	if got, err := Recorded(dir); got != Format || err != nil {
		t.Fatalf("got %d, %v; want %d", got, err, Format)
	}
}

func TestANewerOrUnreadableFormatIsRefusedByName(t *testing.T) {
	next := strconv.Itoa(Format + 1)
	for _, c := range []struct{ text, code, says string }{
		{"\ufeff2\r\n", "", ""},
		{next + "\n", CodeFormatNewer, "data format " + next},
		{"", CodeFormatInvalid, `holds ""`},
		{"0\n", CodeFormatInvalid, `"0\n"`},
		{"-2", CodeFormatInvalid, `"-2"`},
		{"two", CodeFormatInvalid, `"two"`},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, FormatFile), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Recorded(dir)
		r, refused := machine.IsRefusal(err)
		if c.code == "" && err != nil || c.code != "" && !(refused && r.Code == c.code && strings.Contains(r.Message, c.says)) {
			t.Errorf("%q: got %v; want code %q and %q", c.text, err, c.code, c.says)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("2\n")
	f.Add("99999999999999999999")
	f.Fuzz(func(t *testing.T, text string) {
		if format, ok := parse(text); ok && (format < 1 || !strings.Contains(text, strconv.Itoa(format))) {
			t.Errorf("%q is read as format %d", text, format)
		}
	})
}
