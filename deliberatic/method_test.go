package deliberatic_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

const bareLaw = "name: m\nversion: 1\n"

func TestAClientLearnsWhatTheConstitutionMakesOfAnOpening(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		law     string
		opening obj
		want    string // the round's method, or the refusal's code
	}{
		{"", nil, "fixed-point"},
		{"", obj{"method": "merit"}, "merit"},
		{"", obj{"method": "specification"}, "literal-jacobi"},
		{"", obj{"method": "merit", "influence": "one-vote"}, machine.CodeMalformed},
		{"", obj{"documents": diff, "checker": "hal"}, machine.CodeMalformed},
		{"", obj{"method": "merit", "documents": diff}, machine.CodeMalformed},
		{"", obj{"participants": trio[:2]}, deliberatic.CodeQuorumTooSmall},
		{"method: merit", nil, "merit"},
		{"method: merit", obj{"influence": "one-vote", "gamma_minus": 0.1}, "merit"},
		{"method: merit", obj{"method": "fixed-point"}, constitution.CodeViolated},
		{"method: merit\nquorum: {minimum: 3}", withChecker, "merit"},
		{"method: specification", nil, "literal-jacobi"},
		{"method: specification", obj{"gamma_plus": 0.1}, constitution.CodeViolated},
		{"quorum: {minimum: 3}", obj{"method": "merit"}, constitution.CodeViolated},
		{"quorum: {minimum: 3}", obj{"method": "specification"}, constitution.CodeViolated},
		{"influence: one-vote", obj{"method": "merit"}, constitution.CodeViolated},
		{"influence: one-vote", obj{"method": "specification"}, constitution.CodeViolated},
	} {
		r := under(t, bareLaw+c.law)
		law, _ := constitution.Parse([]byte(bareLaw + c.law)) // it has just been ratified
		opening := but(obj{"title": "x", "domain": "risk"}, c.opening)
		var body deliberatic.OpenBody
		if err := json.Unmarshal(canon.MustMarshal(opening), &body); err != nil {
			t.Fatal(err)
		}
		foreseen, err := body.Under(5, law)
		if refusal, refused := machine.IsRefusal(err); refused {
			r.refused(c.want, "ann", "open", opening)
			r.refused(refusal.Code, "ann", "open", opening)
			continue
		}
		round := r.do("ann", "open", opening).Round
		r.cite("ann", round, "no")
		if got := r.finish(round).Round; got.Method != c.want || foreseen.Method != c.want || got.GammaMinus != 0.8 {
			t.Errorf("%+v: the round has %s, and %s was foreseen", c, got.Method, foreseen.Method)
		}
	}
}

func TestTheSpecificationsRatingsNeedAConstitution(t *testing.T) {
	t.Parallel()
	for law, elo := range map[string]string{"": "", "method: specification": "literal"} {
		r := under(t, bareLaw+law)
		opened := r.do("ann", "open", obj{"title": "x", "domain": "risk", "method": "specification"})
		no := r.cite("ann", opened.Round, "no")
		r.cite("bob", opened.Round, "yes")
		r.challenge("bob", opened.Round, no, 1)
		a := r.finish(opened.Round)
		if sigma := sigmaOf(&a.Graded, no); sigma != 200_000_000 {
			t.Errorf("σ is %d, want 1 − 0.8", sigma)
		}
		if a.Round.Elo != elo || (a.Round.Quorum == nil) != (law == "") || strings.Contains(opened.Note, "zero-sum") != (law == "") {
			t.Errorf("%q gives %+v with the note %q", law, a.Round, opened.Note)
		}
	}
}

func TestAConstitutionsMethodNeedsVersion5AndNoRivalKey(t *testing.T) {
	t.Parallel()
	for text, version := range map[string]uint64{
		"method: merit": 4, "method: track-record": 5, "method: [merit]": 5,
		"method: merit\ninfluence: one-vote": 5, "elo: zero-sum\nmethod: specification": 5,
	} {
		if _, err := constitution.ParseAt(version, []byte(bareLaw+text)); err == nil {
			t.Errorf("version %d takes %q", version, text)
		}
	}
}
