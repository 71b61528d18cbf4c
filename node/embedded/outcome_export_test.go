//go:build e2e

package embedded_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/node"
	proven "github.com/deliberd/deliberd/proof/evidence"
)

func TestAnExportProvesTheReportedOutcomes(t *testing.T) {
	l := newLabOf(t, 2, quick, nil)
	genesis, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	tell := func(body object) {
		_, err := l.as("operator", l.urls[0]).Do(l.ctx, string(deliberatic.KindOutcome), body)
		l.must(err)
	}
	round, other := l.settle(), l.settle()
	before, err := proven.Verify(l.export(round), genesis)
	l.must(err)
	tell(object{"round": round, "results": []object{{"position": before.Verdict.Winner, "right": false}}})
	tell(object{"round": other, "answer": "pump A"})
	tell(object{"round": round, "answer": "pump B", "source": "evaluation", "reference": "trial 7"})
	text := l.export(round)
	r, err := proven.Verify(text, genesis)
	l.must(err)
	if before.Outcomes != nil || len(r.Outcomes) != 2 || !slices.Equal(r.Vindicated, []string{"ben"}) || r.Verdict.EvidenceRoot != before.Verdict.EvidenceRoot {
		t.Fatalf("%+v", r)
	}
	if got := r.Finding(r.Outcomes[0]) + " | " + r.Finding(r.Outcomes[1]); got != `the verdict proved wrong; reported by operator (adjudication) | `+
		`the correct answer is "pump B"; vindicated: ben; reported by operator (evaluation: trial 7)` {
		t.Error(got)
	}

	signed := func(export []byte) *proven.Signed {
		var file struct{ Signed *proven.Signed }
		l.must(json.Unmarshal(export, &file))
		return file.Signed
	}
	chain, _, err := merkle.Cut(text)
	l.must(err)
	foreign := signed(l.export(other)).Outcomes[0]
	for name, change := range map[string]func(*proven.Signed){
		"edited": func(s *proven.Signed) {
			s.Outcomes[1].Text = bytes.Replace(s.Outcomes[1].Text, []byte("pump B"), []byte("pump C"), 1)
		},
		"repeated":         func(s *proven.Signed) { s.Outcomes[1] = s.Outcomes[0] },
		"swapped":          func(s *proven.Signed) { slices.Reverse(s.Outcomes) },
		"of another round": func(s *proven.Signed) { s.Outcomes[1] = foreign },
		"the decision":     func(s *proven.Signed) { s.Outcomes[1] = s.Decided },
	} {
		s := signed(text)
		change(s)
		forged, err := proven.Join(chain.Encode(), s)
		l.must(err)
		_, err = proven.Verify(forged, genesis)
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != proven.CodeWrong || refusal.Data["part"] != "outcome 2" {
			t.Errorf("%s: %v", name, err)
		}
	}
}
