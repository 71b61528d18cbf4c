package eval

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/deliberd/deliberd/machine"
)

const plainFile = `task,domain,agent,answer,confidence,truth
1,law,ada,Café,0.5,café
1,law,bob,tea,,café
2,,ada,,,
2,,bob,"a, ""b""",1,
`

var plainData = &Dataset{Members: []string{"ada", "bob"}, Tasks: []Task{
	{ID: "1", Domain: "law", Truth: "café", Rows: []Row{{0, "café", new(0.5)}, {1, "tea", nil}}},
	{ID: "2", Rows: []Row{{0, "", nil}, {1, `a, "b"`, new(1.0)}}},
}}

func encoded(e encoding.Encoding, text string) string {
	out, err := e.NewEncoder().String(text)
	if err != nil {
		panic(err)
	}
	return out
}

func edited(oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(plainFile) }

func delimited(by string) string { return edited(", ", ", ", ",", by) }

var sameFiles = map[string]string{
	"plain":                    plainFile,
	"byte order mark":          byteOrderMark + plainFile,
	"UTF-16LE":                 encoded(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), delimited("\t")),
	"UTF-16BE":                 encoded(unicode.UTF16(unicode.BigEndian, unicode.UseBOM), plainFile),
	"UTF-16LE without mark":    encoded(unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), plainFile),
	"UTF-16BE without mark":    encoded(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), plainFile),
	"Windows-1252":             encoded(charmap.Windows1252, plainFile),
	"decomposed accents":       edited("Café", "Cafe\u0301"),
	"CRLF":                     edited("\n", "\r\n"),
	"CR":                       edited("\n", "\r"),
	"no final newline":         strings.TrimSpace(plainFile),
	"semicolons":               strings.Replace(delimited(";"), "0.5", "0,5", 1),
	"tabs":                     delimited("\t"),
	"sep line":                 "sep=:\n" + delimited(":"),
	"title":                    "\"Answers, by task\n\n# agent results,,,\n" + plainFile,
	"quoted decimal comma":     edited("0.5", `"0,5"`),
	"percentages":              edited("0.5", "50 %", `",1,`, `",100%,`),
	"percent column":           edited("confidence", "Confidence (%)", "0.5", "50", `",1,`, `",100,`),
	"exponent":                 edited("0.5", "5E-01"),
	"placeholder confidence":   edited("tea,", "tea,#N/A"),
	"spaces and case":          edited("task,", " Task\u00a0,", "truth", "TRUTH ", ",bob,", ", bob , "),
	"empty rows":               edited("\n", "\n\n,,,,,\n \n"),
	"trailing delimiters":      edited("café\n", "café,,\n"),
	"short rows":               edited("ada,,,\n", "ada,\n"),
	"bare quotes":              edited("truth\n", "truth,note\n", "tea,,café", `tea,,café,a 5" disk`),
	"repeated header":          edited("2,,ada", byteOrderMark+"Task,domain,agent,answer,confidence,truth\n2,,ada"),
	"truth given once":         edited("law,bob,tea,,café", ",bob,tea,,"),
	"other spelling":           edited("tea,,café", "**Tea.**,,CAFÉ"),
	"domain in other spelling": edited("law,bob", "Law.,bob"),
	"full-width digits":        edited("0.5", "５０％"),
	"code block":               "```csv\n" + plainFile + "```\n",
	"order and extras": `truth,answer,note,agent,confidence,task,domain
,Café,"two
lines",ada,.5,1,
,,,ada,,2,
café,tea,,bob,,1,law
,"a, ""b""",,bob,1,2,
`,
}

func TestFilesAsSpreadsheetsSaveThemReadTheSame(t *testing.T) {
	t.Parallel()
	for name, text := range sameFiles {
		if got, err := Read("answers.csv", strings.NewReader(text)); err != nil || !reflect.DeepEqual(got, plainData) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, plainData)
		}
	}
}

var badFiles = []struct{ text, code, message string }{
	{"", CodeHeader, "line 1: the file has no header"},
	{"1,ada,A,A\n", CodeHeader, "line 1: the file has no header"},
	{"title\ntask;model;answer\n", CodeHeader, "line 2: the header has no column named agent or truth"},
	{edited("domain", "Answer"), CodeHeader, "line 1, column 4 (answer): column 2 has the same name"},
	{"task,agent,answer,truth\n", CodeNoTruth, "line 1: no rows"},
	{"PK\x03\x04rest", CodeEncoding, "is a workbook"},
	{edited("tea", "t\x00a"), CodeEncoding, "line 3: the file contains binary data"},
	{edited("tea", `"tea`), CodeSyntax, "line 3, column 4: a quoted cell"},
	{edited("0.5", "0,5"), CodeSyntax, "line 2, column 7: the row has 7 cells, but the header has 6"},
	{plainFile + "3,law,ad", CodeSyntax, "line 6, column 4 (answer): the row ends"},
	{edited("1,law,bob", ",law,bob"), CodeValue, "line 3, column 1 (task): the cell is empty"},
	{edited("law,bob", "law,"), CodeValue, "line 3, column 3 (agent): the cell is empty"},
	{"sep=,\n\n" + edited("0.5", "high"), CodeValue, `line 4, column 5 (confidence): "high" is not a number`},
	{edited("0.5", "-0.5"), CodeValue, "is not a number"},
	{edited("0.5", "0x.8p0"), CodeValue, "is not a number"},
	{edited("0.5", "1.01"), CodeValue, "its scale is unknown"},
	{edited("0.5", "101%"), CodeValue, "is more than 100%"},
	{edited("tea,,café", "tea,,tea"), CodeConflict, `line 3, column 6 (truth): task "1" has the truth "tea" here, but another in line 2`},
	{edited("law,bob", "art,bob"), CodeConflict, "line 3, column 2 (domain)"},
	{plainFile + "1,law,bob,milk,,\n", CodeConflict, `line 6, column 3 (agent): agent "bob" has a different row for task "1" in line 3`},
	{plainFile + "1,law,ada,café,0.6,\n", CodeConflict, "in line 2"},
	{generate(1, make([]int, 257)...), CodeTooLarge, "line 258, column 3 (agent)"},
}

func TestAmbiguousAndWrongFilesAreRefusedWithPlaceAndCause(t *testing.T) {
	t.Parallel()
	for _, bad := range badFiles {
		_, err := Read("answers.csv", strings.NewReader(bad.text))
		r, ok := machine.IsRefusal(err)
		if !ok || r.Code != bad.code || !strings.HasPrefix(r.Message, "answers.csv") || !strings.Contains(r.Message, bad.message) || r.Fix == "" {
			t.Errorf("%.200q: got %v, want %s with %q", bad.text, err, bad.code, bad.message)
		}
	}
}

func TestAFailedReadIsNotTakenForTheEndOfTheFile(t *testing.T) {
	t.Parallel()
	if _, err := Read("answers.csv", iotest.TimeoutReader(strings.NewReader(plainFile))); !errors.Is(err, iotest.ErrTimeout) {
		t.Errorf("got %v, want the reader's error", err)
	}
}

func TestDoubtfulReadingsAreNoted(t *testing.T) {
	t.Parallel()
	d := mustRead(t, plainFile+"1,law,ada,café,50%,\n3,Law,Ada,N/A,,x\n")
	want := []string{"repeat an earlier row are ignored: 1", `"N/A" counts as an answer`, `"ada" and "Ada" count as different agents`}
	if !slices.EqualFunc(d.Notes, want, strings.Contains) || len(d.Tasks[0].Rows) != 2 || len(d.Members) != 3 {
		t.Errorf("got %+v, want the notes %q", d, want)
	}
}

func TestOnlyDomainsWhoseAnswersRecurHaveOptions(t *testing.T) {
	t.Parallel()
	text := "task,domain,agent,answer,truth\n"
	for i := range 2 * tasksPerOption {
		text += fmt.Sprintf("a%d,yes-no,ada,yes,no\nb%[1]d,free,ada,%[1]d,%[1]d\n", i)
	}
	d := mustRead(t, text+"c,rare,ada,yes,no\n")
	for _, task := range d.Tasks {
		if want := map[string][]string{"yes-no": {"no", "yes"}}[task.Domain]; !slices.Equal(task.Options, want) {
			t.Errorf("task %s has the options %q, want %q", task.ID, task.Options, want)
		}
	}
}

// Whatever the reader accepts, the state machine must accept too.
func FuzzRead(f *testing.F) {
	for _, text := range sameFiles {
		f.Add(text)
	}
	for _, bad := range badFiles {
		f.Add(bad.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Read("answers.csv", strings.NewReader(text))
		if err == nil {
			_, err = Run(t.Context(), d, Options{Methods: []string{TrackRecord}, TruthEvery: 1, Limit: 3})
		}
		if r, ok := machine.IsRefusal(err); err != nil && (!ok || !strings.HasPrefix(r.Code, "csv_")) {
			t.Fatalf("got %v, want a refusal of the file", err)
		}
	})
}
