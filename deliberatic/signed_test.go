package deliberatic_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
)

// traced checks that an exported chain tells what its actors signed, and returns
// both.
func (r *rig) traced(file []byte) (*deliberatic.Account, []sign.Action) {
	r.t.Helper()
	chain, err := merkle.Parse(file)
	if err != nil {
		r.t.Fatal(err)
	}
	account, err := deliberatic.ReadChain(chain)
	if err != nil {
		r.t.Fatal(err)
	}
	if err := account.Reason(); err != nil {
		r.t.Fatal(err)
	}
	texts, ended, err := deliberatic.Signed(r.Tx, account)
	if err != nil || ended == 0 || ended > r.Seq {
		r.t.Fatalf("ended in entry %d of %d: %v\n%s", ended, r.Seq, err, file)
	}
	law, err := deliberatic.ConstitutionText(r.Tx, account.Round.Constitution)
	if err != nil {
		r.t.Fatal(err)
	}
	if _, err := account.Uphold(law); err != nil {
		r.t.Fatal(err)
	}
	var out []sign.Action
	for _, text := range texts {
		a, err := sign.Decode(text)
		if err != nil {
			r.t.Fatal(err)
		}
		if _, err := sign.Verify(text, r.Key(a.Actor).Public()); err != nil {
			r.t.Fatal(err)
		}
		out = append(out, a)
	}
	return account, out
}

// full is a round in which there is one of everything that is signed.
func (r *rig) full() *deliberatic.Account {
	r.t.Helper()
	round := r.open(obj{"on_rejected": "human", "question": "Shall we?"})
	yes := r.position("ann", round, "yes", 1)
	r.Advance(1) // ids are in order
	no := r.position("bob", round, "no", 0.5)
	doubt := r.do("cid", "challenge", obj{"round": round, "target": no, "text": "hardly", "evidence": evidence(0.4, 0)}).Argument
	r.do("cid", "relate", obj{"round": round, "from": doubt, "to": yes, "relation": "support"})
	r.do("ann", "evidence", obj{"round": round, "argument": yes, "evidence": evidence(1, 0.1)})
	r.do("dan", "confirm", obj{"round": round, "standing": obj{"answers": []string{"yes"}, "expires_ms": 1 << 41}})
	r.do("cid", "resolve", obj{"round": round})
	for _, id := range []string{"ann", "bob", "cid"} {
		r.confirm(id, round, yes, false)
	}
	r.do("op", "review", obj{"round": round, "winner": yes})
	account, _ := r.traced(r.export(round))
	return account
}

func TestEverythingThatCountsInARoundIsKeptAsItWasSigned(t *testing.T) {
	r := newRig(t)
	account := r.full()
	_, actions := r.traced(r.export(account.Round.ID))
	var phases []deliberatic.Phase
	for _, p := range account.Vote.Phases {
		phases = append(phases, p.Phase)
	}
	if first, last := account.Vote.Phases[0], account.Vote.Phases[len(phases)-1]; !slices.Equal(phases, []deliberatic.Phase{deliberatic.PhaseCollecting, deliberatic.PhaseFast, deliberatic.PhaseReview, deliberatic.PhaseVerdict}) ||
		first.At != account.Round.OpenedAt || last.At != account.Verdict.DecidedAt || first.At == last.At {
		t.Errorf("phases %+v", account.Vote.Phases)
	}
	var kinds string
	for _, a := range actions {
		kinds += a.Actor + " " + a.Kind[len("deliberatic."):] + "\n"
	}
	want := "ann open\nann position\nann evidence\nbob position\ncid challenge\ncid relate\ncid resolve\nann confirm\nbob confirm\ncid confirm\ndan confirm\nop review\n"
	if kinds != want {
		t.Fatalf("signed:\n%s", kinds)
	}
}

// Whatever the nodes might tell of somebody, he has signed it or it is refused.
func TestNobodyIsSaidToHaveSignedWhatHeHasNot(t *testing.T) {
	r := newRig(t)
	round := r.full().Round.ID
	lies := map[string]func(*deliberatic.Account){
		"the question":    func(a *deliberatic.Account) { a.Round.Question = "Shall we not?" },
		"τ":               func(a *deliberatic.Account) { a.Round.TauNano++ },
		"an answer":       func(a *deliberatic.Account) { a.Arguments[0].Answer = json.RawMessage(`"maybe"`) },
		"a text":          func(a *deliberatic.Account) { a.Arguments[2].Text = "surely" },
		"a target":        func(a *deliberatic.Account) { a.Arguments[2].Target = a.Arguments[0].ID },
		"the evidence":    func(a *deliberatic.Account) { a.Arguments[0].Evidence[1].Value = new(0.1) },
		"no amendment":    func(a *deliberatic.Account) { a.Arguments[0].Amended = nil },
		"a reference":     func(a *deliberatic.Account) { a.Arguments[2].Refs[0].Relation = deliberatic.Attack },
		"a vote":          func(a *deliberatic.Account) { a.Vote.Votes[0].Accept = true },
		"a vote's winner": func(a *deliberatic.Account) { a.Vote.Votes[0].Winner = a.Arguments[1].ID },
		"a standing vote": func(a *deliberatic.Account) { a.Vote.Votes[3].Winner = a.Arguments[1].ID },
		"the review":      func(a *deliberatic.Account) { a.Verdict.Winner = a.Arguments[1].ID },
	}
	for name, lie := range lies {
		account, _ := r.traced(r.export(round))
		lie(account)
		_, _, err := deliberatic.Signed(r.Tx, account)
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != deliberatic.CodeNotSigned {
			t.Errorf("%s is another: %v", name, err)
		}
	}
	by := func(a *deliberatic.Account, reviewer string, path deliberatic.Path) {
		a.Vote.Reviewer, a.Verdict.Reviewer, a.Vote.Path, a.Verdict.Path = reviewer, reviewer, path, path
	}
	for name, lie := range map[string]func(*deliberatic.Account){
		"a strength": func(a *deliberatic.Account) { a.Graded.Arguments[0].SigmaNano++ },
		"the count":  func(a *deliberatic.Account) { a.Verdict.Count.Accepts++ },
		"a voter":    func(a *deliberatic.Account) { a.Vote.Votes[0].Agent = "eve" },
		"an author":  func(a *deliberatic.Account) { a.Arguments[0].Author = "eve" },
		"the winner": func(a *deliberatic.Account) {
			by(a, "", deliberatic.PathReview)
			a.Verdict.Winner, a.Verdict.Author, a.Verdict.Answer = a.Arguments[1].ID, a.Arguments[1].Author, a.Arguments[1].Answer
		},
		"the path":            func(a *deliberatic.Account) { by(a, "", deliberatic.PathFast) },
		"the verdict's path":  func(a *deliberatic.Account) { a.Verdict.Path = deliberatic.PathFast },
		"the verdict's text":  func(a *deliberatic.Account) { a.Verdict.Answer = json.RawMessage(`"maybe"`) },
		"the verdict's voice": func(a *deliberatic.Account) { a.Verdict.Author = "bob" },
		"the reviewer":        func(a *deliberatic.Account) { a.Verdict.Reviewer = "zoe" },
		"a dissent":           func(a *deliberatic.Account) { a.Verdict.Dissents = a.Verdict.Dissents[1:] },
		"the gap":             func(a *deliberatic.Account) { *a.Verdict.GapNano++ },
		"no verdict": func(a *deliberatic.Account) {
			by(a, "", deliberatic.PathFast)
			a.Verdict = deliberatic.Verdict{Round: a.Round.ID, Status: deliberatic.PhaseNoVerdict, Reason: deliberatic.ReasonReviewRejected, Path: a.Verdict.Path, Why: a.Verdict.Why, TauNano: a.Verdict.TauNano,
				GapNano: a.Verdict.GapNano, Strengths: a.Verdict.Strengths, Count: a.Verdict.Count, ClosedBy: a.Verdict.ClosedBy, Dissents: []deliberatic.Dissent{}}
		},
	} {
		account, _ := r.traced(r.export(round))
		lie(account)
		if refusal, ok := machine.IsRefusal(account.Reason()); !ok || refusal.Code != deliberatic.CodeNotSigned {
			t.Errorf("%s is another: %v", name, refusal)
		}
	}
	account, _ := r.traced(r.export(round))
	gone := errors.New("gone")
	if err := account.Trace(func(string, string) (sign.Action, error) { return sign.Action{}, gone }); !errors.Is(err, gone) {
		t.Error(err)
	}
}
