package acp_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
)

// responses draws from so few values that agents answer twice, also at the same instant.
var responses = rapid.SliceOfN(rapid.Custom(func(t *rapid.T) acp.Response {
	r := response(rapid.SampledFrom([]string{"A", "B", "author"}).Draw(t, "who"),
		rapid.SampledFrom([]acp.ResponseType{acp.Endorse, acp.Challenge}).Draw(t, "type"), rapid.SampledFrom([]string{"0.1", "0.10", "1"}).Draw(t, "confidence"))
	r.Timestamp = acp.At(rapid.SampledFrom([]machine.Stamp{1000, 1500, 9000}).Draw(t, "at"))
	return r
}), 0, 4)

func set(t testing.TB, all ...acp.Response) acp.ResponseSet {
	s, err := acp.NewResponseSet(all...)
	must(t, err)
	return s
}

func TestMergingIsCommutativeAssociativeAndIdempotent(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		a, b, c := set(t, responses.Draw(rt, "a")...), set(t, responses.Draw(rt, "b")...), set(t, responses.Draw(rt, "c")...)
		var sent acp.ResponseSet
		decode(t, canonical(t, a), &sent)
		for law, sides := range map[string][2]acp.ResponseSet{
			"commutative": {a.Merge(b), b.Merge(a)}, "associative": {a.Merge(b).Merge(c), a.Merge(b.Merge(c))}, "idempotent": {a.Merge(a), a}, "read back": {sent, a},
		} {
			if left, right := canonical(t, sides[0]), canonical(t, sides[1]); !slices.Equal(left, right) {
				rt.Fatalf("not %s:\n%s\n%s", law, left, right)
			}
		}
	})
}

func TestReplicasCountEachAgentsFirstAnswerInAnyOrderOfMerging(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		all := responses.Draw(rt, "responses")
		replica := func(order []acp.Response) acp.Proposal {
			var w acp.Workspace
			in := proposal(anyID, 9)
			in.ExpiresAt = new(acp.At(2000))
			must(t, w.Submit(in, acp.At(0)))
			for _, r := range order {
				must(t, w.Merge(anyID, set(t, r), acp.At(2000)))
			}
			if held, _ := w.Responses(anyID); !slices.Equal(canonical(t, held), canonical(t, set(t, all...))) {
				rt.Fatal("the set has lost a response")
			}
			_, err := w.Sweep(acp.At(2000))
			must(t, err)
			return mustProposal(rt, &w, anyID)
		}
		p, first := replica(all), map[string]acp.Time{}
		for _, r := range all {
			if at, ok := first[r.ParticipantID]; r.ParticipantID != "author" && r.Timestamp.Stamp() <= 2000 && (!ok || r.Timestamp.Before(at)) {
				first[r.ParticipantID] = r.Timestamp
			}
		}
		if len(p.Responses) != len(first) || slices.ContainsFunc(p.Responses, func(r acp.Response) bool { return r.Timestamp != first[r.ParticipantID] }) {
			rt.Fatalf("counted %+v, want those of %v", p.Responses, first)
		}
		if q := replica(rapid.Permutation(all).Draw(rt, "order")); !slices.Equal(canonical(t, p), canonical(t, q)) || p.Verify(nil) != nil {
			rt.Fatalf("%+v\n%+v", p, q)
		}
	})
}

func TestAMergeCountsAllAtOnceAndNeverChangesAResolution(t *testing.T) {
	w := acp.Workspace{Weigher: oneEach{}}
	in := proposal(anyID, 1)
	in.Policy = acp.Custom(mustAnswer("A"))
	must(t, w.Submit(in, start))
	must(t, w.Merge(anyID, set(t, response("A", acp.Endorse, "1"), response("B", acp.Challenge, "0.1"), response("C", acp.Challenge, "0.1")), start))
	must(t, w.Merge(anyID, set(t, response("D", acp.Endorse, "1")), start))
	p := mustProposal(t, &w, anyID)
	if p.Resolution.Outcome != acp.Rejected || len(w.Decisions(anyID)) != 1 || len(p.Responses) != 3 {
		t.Errorf("%+v", p)
	}
	must(t, p.VerifyWeighed(in.Policy, oneEach{}))
	if p.Verify(in.Policy) == nil || p.VerifyWeighed(acp.Custom(mustAnswer("D")), oneEach{}) == nil {
		t.Error("it verifies under other rules")
	}
}

type doubled struct{}

func (doubled) Weigh(_ string, r acp.Response) acp.Decimal { return r.Weight.Add(r.Weight) }

func TestACustomWeightAboveOneIsRefused(t *testing.T) {
	w, r := acp.Workspace{Weigher: doubled{}}, response("A", acp.Endorse, "0.6")
	must(t, w.Submit(proposal(anyID, 1), start))
	for _, err := range []error{w.Respond(anyID, r, start), w.Merge(anyID, set(t, r), start)} {
		if code(err) != machine.CodeOutOfRange || !strings.Contains(err.Error(), "weighs 1.2") {
			t.Error(err)
		}
	}
	must(t, w.Respond(anyID, response("A", acp.Endorse, "0.5"), start))
}

func FuzzResponseSet(f *testing.F) {
	f.Add(canonical(f, set(f, response("A", acp.Endorse, "0.5"), response("A", acp.Challenge, "1"))))
	f.Add([]byte(`[null]`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var s, again acp.ResponseSet
		if json.Unmarshal(text, &s) != nil {
			return
		}
		first, err := json.Marshal(s)
		must(t, err)
		decode(t, first, &again)
		if second, _ := json.Marshal(again.Merge(s)); !slices.Equal(first, second) {
			t.Fatalf("%s\n%s", first, second)
		}
	})
}

// meddler is met if A's response comes first in a pending proposal, and tries to change it.
type meddler struct{}

func (meddler) IsMet(p acp.Proposal) bool {
	p.Responses[0].ResponseType = acp.Challenge
	return p.Responses[0].ParticipantID == "A" && p.Status == acp.Pending && p.Resolution == nil
}

func TestACustomQuorumSeesASortedCopyOfTheResponses(t *testing.T) {
	var w acp.Workspace
	in := proposal(anyID, 1)
	in.Policy = acp.Custom(meddler{})
	must(t, w.Submit(in, start))
	_, err := w.Sweep(start)
	must(t, err)
	must(t, w.Respond(anyID, response("B", acp.Endorse, "1"), start))
	must(t, w.Respond(anyID, response("A", acp.Endorse, "1"), start))
	if p := mustProposal(t, &w, anyID); p.Status != acp.Resolved || p.Recount().VotesAgainst.Sign() != 0 || p.Verify(in.Policy) != nil {
		t.Errorf("%+v", p)
	}
}

func TestAMergeLeavesRoomForAResolution(t *testing.T) {
	var w acp.Workspace
	in, r := proposal(anyID, 2), response("A", acp.Endorse, "1")
	in.Payload, r.Reason = canonical(t, m{"a": strings.Repeat("x", 1<<20-20_000)}), new(strings.Repeat("x", 10_000))
	must(t, w.Submit(in, start))
	if err := w.Merge(anyID, set(t, r), start); code(err) != acp.CodeInvalidObject {
		t.Error(err)
	}
}

func TestOnlyAnArrayIsASetOfResponses(t *testing.T) {
	if err := json.Unmarshal([]byte(`{}`), new(acp.ResponseSet)); code(err) != acp.CodeInvalidObject {
		t.Error(err)
	}
}
