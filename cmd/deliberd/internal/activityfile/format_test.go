package activityfile

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// believe accepts a proof without signatures.
func believe(p *proof.Proof) (*proof.Checked, error) {
	checked := &proof.Checked{Cluster: p.Cluster, Record: &fsm.Record{}}
	return checked, json.Unmarshal(p.Leaf.Text, checked.Record)
}

// written exports events, each given as its type and its data, with proofs that only believe accepts.
func written(events ...[2]string) (lines, table *bytes.Buffer) {
	lines, table = &bytes.Buffer{}, &bytes.Buffer{}
	w := must(NewWriter(lines, table, "c", activity.Filter{}))
	for i, event := range events {
		e := activity.Event{Index: uint64(i), Stamp: 1000, Type: event[0], Subject: "s", Data: []byte(event[1])}
		bare := proof.Proof{V: proof.Version, Cluster: "c", Links: []proof.Leaf{}, Leaf: proof.Leaf{Index: e.Index, Text: canon.MustMarshal(e)}}
		var page Page
		page.Proofs = []activity.Proven{{Index: e.Index, Proof: must(json.Marshal(bare))}}
		for _, it := range activity.Items(e) {
			page.Items = append(page.Items, canon.MustMarshal(it))
		}
		must(0, w.Add(page))
	}
	must(w.End())
	return lines, table
}

// Never regenerate these files: a difference breaks the exports that users keep. "signed" is a cluster's
// own, and "titles" has each type of item and each wording of a title.
func TestExportsOfFormat1StillVerify(t *testing.T) {
	read := func(name string) []byte { return must(os.ReadFile("testdata/format1/" + name)) }
	var genesis membership.Genesis
	must(0, json.Unmarshal(read("genesis.json"), &genesis))
	for name, check := range map[string]Check{"signed": must(proof.NewTrust(genesis)).Check, "titles": believe} {
		report, err := Verify(bytes.NewReader(read(name+".jsonl")), bytes.NewReader(read(name+".csv")), check)
		if err != nil || report.Items == 0 {
			t.Errorf("%s: %+v, %v", name, report, err)
		}
	}
}

func FuzzAnyTextSurvivesAnExport(f *testing.F) {
	for _, text := range []string{"a\rb", "\r", "a\r\n\r\nb\r", "\n=1", "\x00\ufeff\u2028", `"',;\.`, " a ", "'=1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		data, err := canon.Marshal(activity.Summary{Title: text, Project: text, Run: text, Result: activity.Approved})
		if err != nil || len(text) > 1024 {
			t.Skip()
		}
		lines, table := written([2]string{activity.ConcludedEvent, string(data)})
		if got := outcome(Verify(lines, table, believe)); !strings.HasPrefix(got, "ok: 1 items") {
			t.Error(got)
		}
	})
}

// Before version 4, the use of a standing approval logs a call of any depth.
func TestTheDeepestEventSurvivesAnExport(t *testing.T) {
	const depth = canon.MaxDepth - 2
	data := fmt.Sprintf(`{"approval":{},"call":%s%s}`, strings.Repeat("[", depth), strings.Repeat("]", depth))
	lines, table := written([2]string{"gate.used", data})
	if got := outcome(Verify(lines, table, believe)); !strings.HasPrefix(got, "ok: 1 items") {
		t.Error(got)
	}
}

func TestTheTableMarksAnApprovalThatOnlyARowClaims(t *testing.T) {
	_, table := written([2]string{activity.LoggedEvent, `{"rows":[{"result":"approved","subject":"lead"}]}`})
	if text := table.String(); !strings.Contains(text, `,reported approved,,,,lead,`) {
		t.Error(text)
	}
}
