package activityfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// CodeAltered refuses an export that differs from what its proofs show.
const CodeAltered = "export_altered"

func altered(format string, args ...any) error {
	return machine.Refuse(CodeAltered, "do not rely on it; export again with `deliberd activity --export FILE`", format, args...)
}

func malformed(format string, args ...any) error {
	return machine.Refuse(machine.CodeMalformed, "use the file that `deliberd activity --export` or the console has written", format, args...)
}

// Report is what a verified export shows.
type Report struct {
	Cluster string          `json:"cluster"`
	Filter  activity.Filter `json:"filter"` // as the file states it
	Items   int             `json:"items"`
	Events  int             `json:"events"`
	Gaps    []Gap           `json:"gaps,omitempty"`
}

// Check verifies one proof against what the user trusts.
type Check func(*proof.Proof) (*proof.Checked, error)

// Verify computes every item of an export from its proof. csv, unless it is nil, must have the same
// items. It refuses with export_altered, malformed, or as check does.
func Verify(lines, csv io.Reader, check Check) (*Report, error) {
	v := &verifier{check: check, proven: map[uint64]bool{}, chains: chains{}}
	if csv != nil {
		v.table = table{}
	}
	if err := v.read(lines); err != nil {
		return nil, err
	}
	if csv != nil {
		if err := v.table.check(csv); err != nil {
			return nil, err
		}
	}
	v.Gaps = v.chains.gaps()
	return &v.Report, nil
}

// decoded drops a byte order mark, and reads UTF-16 if there is one for that.
func decoded(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

type verifier struct {
	Report
	check        Check
	begun, ended bool
	proven       map[uint64]bool
	expected     []activity.Item // of the last proof, and not read yet
	chains       chains
	table        table // nil: there is no CSV file
}

func (v *verifier) read(file io.Reader) error {
	lines := input.NewLines(lineFeeds{decoded(file)}, input.MaxRecord)
	for n := 1; ; {
		text, err := lines.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return malformed("line %d cannot be read: %v", n, err)
		}
		if text = bytes.TrimSpace(text); len(text) > 0 {
			if err := v.line(text); err != nil {
				return atLine(n, err)
			}
			n++
		}
	}
	switch {
	case !v.begun:
		return malformed("the export is empty")
	case !v.ended:
		return altered("the export is cut: its last line is missing")
	}
	return nil
}

func atLine(n int, err error) error {
	if r, ok := machine.IsRefusal(err); ok {
		r.Message = fmt.Sprintf("line %d: %s", n, r.Message)
		return r
	}
	return fmt.Errorf("line %d: %w", n, err)
}

func (v *verifier) line(text []byte) error {
	var line struct {
		Kind string `json:"kind"`
	}
	switch err := json.Unmarshal(text, &line); {
	case err != nil:
		return malformed("it is not a JSON object: %v", err)
	case !v.begun:
		return v.begin(line.Kind, text)
	case v.ended:
		return altered("it follows the export's last line")
	case line.Kind != kindProof && line.Kind != kindEnd:
		return v.item(text)
	case len(v.expected) > 0:
		return altered("%s is missing before it, although the filter matches that", nameOf(v.expected[0]))
	case line.Kind == kindProof:
		return v.proof(text)
	}
	var end endLine
	if v.ended = true; canon.Decode(text, &end) != nil || end.Items != v.Items {
		return altered("the export has %d items, and its last line gives another number", v.Items)
	}
	return nil
}

func nameOf(it activity.Item) string {
	if it.Row > 0 {
		return fmt.Sprintf("row %d of event %d", it.Row, it.Index)
	}
	return fmt.Sprintf("the %s of event %d", it.Kind, it.Index)
}

func (v *verifier) begin(kind string, text []byte) error {
	var h header
	if json.Unmarshal(text, &h) == nil && kind == kindHeader && h.Format > Format {
		return machine.Refuse(machine.CodeMalformed, "verify it with a later deliberd", "the export has the format %d", h.Format)
	}
	if err := canon.Decode(text, &h); err != nil || kind != kindHeader || h.Format != Format {
		return malformed("it does not begin an export of activity")
	}
	v.begun, v.Cluster, v.Filter = true, h.Cluster, h.Filter
	return nil
}

// readProof reads a proof's line. An event may nest so deep that the line exceeds the limits of canonical
// JSON. Its text is then kept apart while the rest is parsed; the proof's hash binds it.
func readProof(text []byte) (line proofLine, _ *proof.Proof, _ error) {
	var deep struct{ Proof struct{ Leaf proof.Leaf } }
	if canon.Check(text) != nil && json.Unmarshal(text, &deep) == nil && deep.Proof.Leaf.Text != nil {
		text = bytes.Replace(text, deep.Proof.Leaf.Text, []byte("{}"), 1)
	}
	if err := canon.Decode(text, &line); err != nil {
		return line, nil, malformed("it is not the line of a proof: %v", err)
	}
	p, err := proof.Parse(line.Proof)
	if err == nil && deep.Proof.Leaf.Text != nil {
		p.Leaf.Text = deep.Proof.Leaf.Text
	}
	return line, p, err
}

func (v *verifier) proof(text []byte) error {
	line, p, err := readProof(text)
	if err != nil {
		return err
	}
	checked, err := v.check(p)
	switch {
	case err != nil:
		return err
	case checked.Cluster != v.Cluster:
		return altered("the proof is of the cluster %s, and the export names another", checked.Cluster)
	case p.Leaf.Index != line.Index:
		return altered("the proof is of event %d, not %d", p.Leaf.Index, line.Index)
	case v.proven[line.Index]:
		return altered("event %d is repeated", line.Index)
	case checked.Record == nil: // an export has no erased events, and anybody can delete a proof's text
		return altered("the proof of event %d lacks its text", line.Index)
	}
	v.proven[line.Index] = true
	r := checked.Record
	event := activity.Event{Index: r.Index, Stamp: r.Stamp, Type: r.Type, Subject: r.Subject, Data: r.Data}
	v.Events++
	v.expected = slices.DeleteFunc(activity.Items(event), func(it activity.Item) bool { return !v.Filter.Matches(it) })
	return v.chains.add(event)
}

func (v *verifier) item(text []byte) error {
	if len(v.expected) == 0 {
		return altered("no proof shows this item: it is invented or repeated, or the filter does not match it")
	}
	want := v.expected[0]
	proven, err := canon.Marshal(want)
	if err != nil {
		return err
	}
	if got, err := canon.Canonicalize(text); err != nil || !bytes.Equal(got, proven) {
		return altered("it is not %s as the proof shows that: an item is changed, repeated or missing", nameOf(want))
	}
	if v.expected, v.Items = v.expected[1:], v.Items+1; v.table != nil {
		v.table[hashOf(cells(want))] = true
	}
	return nil
}
