package deliberatic_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

// openField classifies a field of deliberatic.open.
type openField struct {
	values []any
	// bound says what a quorum block demands of the round. It is nil if the field is the opener's to choose.
	bound func(r *deliberatic.Round, q *constitution.Quorum) bool
}

// keeps is the bound of a field whose default the opener cannot change.
func keeps[T comparable](name string, want T) func(*deliberatic.Round, *constitution.Quorum) bool {
	return func(r *deliberatic.Round, _ *constitution.Quorum) bool {
		return reflect.ValueOf(*r).FieldByName(name).Interface() == want
	}
}

func keepsTau(r *deliberatic.Round, q *constitution.Quorum) bool { return r.TauNano >= q.TauNano }

var openFields = map[string]openField{
	"title":             {[]any{"Drop it?"}, nil},
	"question":          {[]any{"Really?"}, nil},
	"workspace":         {[]any{"quiet"}, nil},
	"task":              {[]any{obj{"domain": "risk"}, toolCall}, nil},
	"options":           {[]any{[]string{"allow", "deny"}}, nil},
	"min_confirmations": {[]any{1, 2}, nil},

	"domain": {[]any{"risk", "other"}, func(r *deliberatic.Round, q *constitution.Quorum) bool {
		return q.Electorate == "" || r.Domain == "risk"
	}},
	"participants": {[]any{agents[:1], agents[:2], agents[:3], agents[1:], agents}, func(r *deliberatic.Round, q *constitution.Quorum) bool {
		return q.Electorate == "" || slices.Equal(r.IDs(), agents) || slices.Equal(r.IDs(), agents[1:]) // a call's requester has no vote
	}},
	"reviewers": {[]any{[]string{"zoe"}, []string{"hal"}}, func(r *deliberatic.Round, _ *constitution.Quorum) bool {
		return !slices.Contains(r.Reviewers, "zoe") // she has no grant
	}},
	"evaluators": {[]any{[]string{"eve"}}, func(r *deliberatic.Round, q *constitution.Quorum) bool {
		return q.Electorate == "" || r.Evaluators == nil
	}},

	"minimum": {[]any{1, 2, 4}, func(r *deliberatic.Round, q *constitution.Quorum) bool {
		return r.Minimum >= q.Minimum && len(r.Participants) >= q.Minimum
	}},
	"min_turnout": {[]any{1, 3}, nil},
	"rule": {[]any{"majority", "supermajority"}, func(r *deliberatic.Round, q *constitution.Quorum) bool {
		return r.Rule == deliberatic.Supermajority || q.FastPath == "majority"
	}},
	"tau":      {[]any{0, 10}, keepsTau},
	"tau_nano": {[]any{0, 200_000_000}, keepsTau},
	"windows": {[]any{obj{"collect_ms": 1, "confirm_ms": 1, "evidence_ms": 1}, obj{"confirm_ms": 90_000, "review_ms": 1}},
		func(r *deliberatic.Round, q *constitution.Quorum) bool {
			return min(r.Windows.Collect, r.Windows.Confirm, r.Windows.Evidence) >= q.TimeoutMS
		}},
	"influence": {[]any{"per-argument", "one-vote"}, func(r *deliberatic.Round, _ *constitution.Quorum) bool {
		return r.Influence == deliberatic.PerAuthor || r.Influence == deliberatic.OneVote
	}},

	"gamma_plus":       {[]any{0.01, 0.6}, keeps("GammaPlus", 0.6)},
	"gamma_minus":      {[]any{0.01, 0.8}, keeps("GammaMinus", 0.8)},
	"method":           {[]any{"track-record", "rectified"}, keeps("Method", "fixed-point")},
	"weight_method":    {[]any{"discounted-gm"}, keeps("WeightMethod", "literal")},
	"empty_weight":     {[]any{1}, keeps("EmptyWeight", 0.0)},
	"on_rejected":      {[]any{"human"}, keeps("OnRejected", deliberatic.EndNoVerdict)},
	"documents":        {[]any{diff}, func(r *deliberatic.Round, _ *constitution.Quorum) bool { return r.Documents == nil }},
	"checker":          {[]any{"hal"}, keeps("Checker", "")},
	"review_below":     {[]any{1}, keeps("ReviewBelow", 0.0)},
	"review_overruled": {[]any{true}, keeps("ReviewOverruled", false)},
}

func TestEveryFieldOfAnOpeningIsClassified(t *testing.T) {
	var names []string
	for field := range reflect.TypeFor[deliberatic.OpenBody]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); field.IsExported() {
			names = append(names, name)
		}
	}
	if slices.Sort(names); !slices.Equal(names, slices.Sorted(maps.Keys(openFields))) {
		t.Errorf("say in openFields what a constitution demands of each of %v", names)
	}
}

// drawOpening draws a body with a few further fields, since most combinations of many are refused.
func drawOpening(t *rapid.T) obj {
	body := obj{"title": "x", "domain": "risk"}
	names := rapid.SliceOfN(rapid.SampledFrom(slices.Sorted(maps.Keys(openFields))), 0, 3).Draw(t, "fields")
	if rapid.Bool().Draw(t, "names participants") {
		names = append(names, "participants", "minimum")
		if rapid.Bool().Draw(t, "without domain") {
			delete(body, "domain")
		}
	}
	for _, name := range names {
		body[name] = rapid.SampledFrom(openFields[name].values).Draw(t, name)
	}
	if body["review_below"] != nil || body["review_overruled"] != nil {
		body["method"] = "track-record"
	}
	if body["reviewers"] != nil && rapid.Bool().Draw(t, "asks the reviewers") {
		body["on_rejected"] = "human"
	}
	return body
}

// drawBlock draws a quorum block and an electorate, each of which may be absent.
func drawBlock(t *rapid.T) (text string) {
	if rapid.Bool().Draw(t, "block") {
		text = fmt.Sprintf("quorum: {minimum: %d, fast_path: %s, timeout: 1m}\n",
			rapid.IntRange(1, 4).Draw(t, "minimum"), rapid.SampledFrom([]string{"majority", "supermajority"}).Draw(t, "fast_path"))
	}
	return text + rapid.SampledFrom([]string{"", "", "electorate: risk.*"}).Draw(t, "electorate")
}

// push has the opener's friends try in every phase to get a position with these facts decided. The
// opener, the reviewers and the operator help them. The other participants are silent, or decline.
func (r *rig) push(t *rapid.T, round *deliberatic.Round, friends []string, facts obj) *deliberatic.Account {
	try := func(actor, verb string, body obj) { // most are refused in most phases
		_, _ = r.Do(actor, "deliberatic."+verb, but(body, obj{"round": round.ID}))
	}
	winner, _ := r.state(friends[0], round.ID, "allow", 0.9, facts)
	for _, id := range friends[1:] {
		try(id, "support", obj{"target": winner, "evidence": evidence(0.9, 0)})
	}
	for _, id := range round.IDs() {
		if !slices.Contains(friends, id) && rapid.Bool().Draw(t, "declines") {
			try(id, "decline", obj{"reason": "away"})
		}
	}
	resolves := rapid.Bool().Draw(t, "resolves")
	for going := true; going; going = r.expire(round.ID) {
		for _, id := range friends {
			if resolves {
				try(id, "resolve", obj{})
			}
			try(id, "confirm", obj{"winner": winner, "accept": true})
		}
		if r.view(round.ID).State.Phase == deliberatic.PhaseReview {
			for _, id := range []string{round.Opener, "zoe", "hal", "op"} {
				try(id, "review", obj{"winner": winner})
			}
		}
	}
	return r.finish(round.ID)
}

func TestNoOpeningLetsFewerPartiesMeetABoundaryThanItNames(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	verdicts := 0
	rapid.Check(t, func(rt *rapid.T) {
		share := rapid.SampledFrom([]string{"supermajority", "majority"}).Draw(rt, "share")
		text := quorumLaw(share, drawBlock(rt))
		law, err := constitution.Parse([]byte(text))
		if err != nil {
			rt.Fatal(err)
		}
		r := newRig(t)
		r.Sound = true
		r.ratify("op", text)
		r.Grant("hal", "risk", "0", "1")
		for _, id := range agents[:3] {
			r.Grant(id, "other", "1", "1")
		}
		for range 4 {
			body := drawOpening(rt)
			opened, err := r.Do("ann", deliberatic.KindOpen, body)
			if _, refused := machine.IsRefusal(err); refused {
				continue
			}
			round := r.view(r.answer(opened).Round).Round
			for name, f := range openFields {
				if law.Quorum != nil && f.bound != nil && !f.bound(round, law.Quorum) {
					rt.Fatalf("%v has loosened %s under\n%s", body, name, text)
				}
			}
			n := len(round.Participants)
			friends := round.IDs()[:rapid.IntRange(1, n).Draw(rt, "friends")]
			need := map[string]int{"majority": n/2 + 1, "supermajority": (2*n + 2) / 3}[share]
			carried := r.push(rt, round, friends, irreversible).Verdict.Status == deliberatic.PhaseVerdict
			if carried && (n < 3 || len(friends) < need) {
				rt.Fatalf("%v of %d participants are a %s with %v under\n%s", friends, n, share, body, text)
			}
			if carried {
				verdicts++
			}
		}
	})
	if verdicts == 0 {
		t.Error("no round has reached a verdict")
	}
}

const reviewLaw = "name: r\nversion: 1\nhard_boundaries:\n  - {id: r, rule: human_impact → human_review}\n"

func TestNoOpeningGivesTheOpenerTheReviewOrAVerdictBySilence(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	reviewed := 0
	rapid.Check(t, func(rt *rapid.T) {
		text := reviewLaw + drawBlock(rt)
		r := under(t, text)
		r.Sound = true
		r.Grant("hal", "risk", "0", "1")
		for range 4 {
			opener, body := rapid.SampledFrom([]string{"ann", "hal", "op"}).Draw(rt, "opener"), drawOpening(rt)
			if rapid.IntRange(0, 2).Draw(rt, "names reviewers") == 0 {
				body["reviewers"] = rapid.SampledFrom(openFields["reviewers"].values).Draw(rt, "reviewers")
			}
			opened, err := r.Do(opener, deliberatic.KindOpen, body)
			if _, refused := machine.IsRefusal(err); refused {
				continue
			}
			round := r.view(r.answer(opened).Round).Round
			n, impact := len(round.Participants), rapid.Bool().Draw(rt, "human impact")
			friends := round.IDs()[:rapid.IntRange(1, n).Draw(rt, "friends")]
			v := r.push(rt, round, friends, obj{"human_impact": impact}).Verdict
			switch q := round.Quorum; {
			case v.Status != deliberatic.PhaseVerdict:
			case impact && (v.Reviewer == "" || v.Reviewer == opener || q != nil && v.Reviewer == "zoe"):
				rt.Fatalf("%q has reviewed %s's round %v under\n%s", v.Reviewer, opener, body, text)
			case q != nil && len(friends) < n/2+1:
				rt.Fatalf("%v of %d participants have a verdict with %v under\n%s", friends, n, body, text)
			case impact:
				reviewed++
			}
		}
	})
	if reviewed == 0 {
		t.Error("no review has given a verdict")
	}
}

func TestOnlyARoundOpenedBeforeVersion4TakesItsOpenersReview(t *testing.T) {
	for version, want := range map[uint64]bool{3: true, 4: false, feature.Latest: false} {
		r := underAt(t, version, reviewLaw)
		round := r.do("hal", "open", obj{"title": "x", "participants": agents, "reviewers": []string{"hal"}}).Round
		r.Version = feature.Latest
		winner := r.must("ann", round, "yes", 0.9, obj{"human_impact": true})
		for r.view(round).State.Phase != deliberatic.PhaseReview && r.expire(round) {
		}
		if asks, err := r.Machine.Asks(r.Tx, r.Ctx(), "hal"); err != nil || (len(asks) == 1) != want {
			t.Errorf("version %d: %+v, %v", version, asks, err)
		}
		review, reviewer := obj{"round": round, "winner": winner}, "hal"
		if !want {
			r.refused(deliberatic.CodeConflictOfInterest, "hal", "review", review)
			reviewer = "op"
		}
		if v := r.do(reviewer, "review", review).Verdict; v.Winner != winner {
			t.Errorf("version %d: %+v", version, v)
		}
	}
}
