package deliberatic_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
)

var byTask = obj{"title": "x", "participants": agents, "task": obj{"domain": "risk"}}

func TestATasksDomainCountsForReputationLikeTheRoundsOwn(t *testing.T) {
	const prefersSpecialists = "name: s\nversion: 1\nsoft_preferences: [{id: s, rule: prefer(specialist_agent), delta: 0.1}]"
	for law, method := range map[string]string{prefersSpecialists: "track-record", literalLaw: "fixed-point"} {
		play := func(opener string, body obj) (seen []any) {
			r := under(t, law)
			for range 2 { // the second round uses what the first has moved
				opened := r.do(opener, "open", but(body, obj{"method": method}))
				a := r.duel(opened.Round, nil)
				r.do("op", "outcome", obj{"round": opened.Round, "answer": "B"})
				seen = append(seen, opened.Note, a.Round.Rules, a.Round.Participants, a.Arguments[0].Constitution,
					r.reputation("bob", "risk"), r.reputation("bob", ""))
			}
			return seen
		}
		want := play("ann", but(byTask, obj{"domain": "risk"}))
		for _, opener := range []string{"ann", "op"} {
			if got := play(opener, byTask); !reflect.DeepEqual(got, want) {
				t.Errorf("%s opens:\n got %+v\nwant %+v", opener, got, want)
			}
		}
	}
}

func TestATaskIsNoWayIntoADomain(t *testing.T) {
	for name, c := range map[string]struct {
		version uint64
		opener  string
		more    obj
		claim   *authority.Domain
		note    string
	}{
		"a claim":        {feature.Latest, "ann", nil, &authority.Domain{Claim: "risk", Owners: []string{"crow"}}, "--domain"},
		"the opener":     {feature.Latest, "eve", nil, nil, "eve holds no grant"},
		"a participant":  {feature.Latest, "ann", obj{"participants": []string{"ann", "bob", "cid", "eve"}}, nil, "eve holds no grant"},
		"no name":        {feature.Latest, "ann", obj{"task": obj{"domain": "risk\x00"}}, nil, "no domain"},
		"no string":      {feature.Latest, "ann", obj{"task": obj{"domain": []string{"risk"}}}, nil, "no domain"},
		"another domain": {feature.Latest, "ann", obj{"domain": "ops"}, nil, "another domain"},
		"opened earlier": {3, "ann", nil, nil, ""},
	} {
		r, d := organizations(t)
		r.Version, d.claim = c.version, c.claim
		for _, id := range agents {
			r.Grant(id, "ops", "1", "1")
		}
		opened := r.do(c.opener, "open", but(byTask, c.more))
		if !strings.Contains(opened.Note, c.note) || c.note == "" && opened.Note != "" {
			t.Errorf("%s: the note is %q", name, opened.Note)
		}
		r.Version = feature.Latest
		r.duel(opened.Round, nil)
		if r.reputation("bob", "risk").Known || !r.reputation("bob", "").Known {
			t.Errorf("%s: the round has moved the wrong ratings", name)
		}
	}
	under(t, "name: e\nversion: 1\nelectorate: risk").refused(constitution.CodeViolated, "ann", "open", byTask)
}

func TestAnOpeningNamesItsFieldsWithoutEffect(t *testing.T) {
	body := but(byTask, obj{"gamma_plus": 0.5, "gamma_minus": 0.5, "weight_method": "literal", "empty_weight": 1,
		"windows": obj{"review_ms": 1}})
	for _, c := range []struct {
		version uint64
		more    obj
		notes   int
	}{
		{feature.Latest, obj{"method": "track-record"}, 5},
		{feature.Latest, obj{"on_rejected": "human"}, 0},
		{4, obj{"method": "track-record"}, 5},
		{3, obj{"method": "track-record"}, 0},
	} {
		r := newRig(t)
		r.Version = c.version
		if note := r.do("ann", "open", but(body, c.more)).Note; strings.Count(note, "no effect") != c.notes {
			t.Errorf("%+v: %q", c, note)
		}
	}
}
