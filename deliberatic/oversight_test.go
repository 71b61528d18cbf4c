package deliberatic_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// directory is a world with one claim, on risk, and with keys that operators have installed.
type directory struct {
	machine.World
	claim *authority.Domain
	keys  map[string]authority.Provenance
}

func (d *directory) Governing(domain string) (*authority.Domain, error) {
	if domain != "risk" {
		return nil, nil
	}
	return d.claim, nil
}

func (d *directory) Provenance(kid string) (authority.Provenance, error) {
	p := d.keys[kid]
	p.Origin = kid
	return p, nil
}

// directed applies actions in a directory.
type directed struct {
	machine.Machine
	*directory
}

func (m directed) Apply(tx machine.Tx, ctx machine.Ctx, call machine.Call) (any, []machine.Event, error) {
	ctx.World = m.directory
	return m.Machine.Apply(tx, ctx, call)
}

// organizations is a rig in which ann belongs to acme, the other participants to
// bolt, and hal, zoe and eve to crow.
func organizations(t testing.TB) (*rig, *directory) {
	r := newRig(t)
	r.Add(machine.Operator, "acme", "bolt", "crow")
	for operator, ids := range map[string][]string{"acme": agents[:1], "bolt": agents[1:], "crow": {"hal", "zoe", "eve"}} {
		for _, id := range append([]string{operator}, ids...) {
			p := r.World.Principals[id]
			p.Operator = operator
			r.World.Principals[id] = p
		}
	}
	d := &directory{World: r.World, keys: map[string]authority.Provenance{}}
	r.Machine = directed{r.Machine, d}
	return r, d
}

// inReview is a round of ann's whose winner the others have rejected.
func (r *rig) inReview(more obj) (round, winner string) {
	round, winner, _ = r.clear(but(more, obj{"on_rejected": "human"}))
	for _, id := range agents[1:] {
		r.confirm(id, round, winner, false)
	}
	return round, winner
}

func TestAnOperatorOverseesOnlyItsOwnPrincipalsRounds(t *testing.T) {
	for name, c := range map[string]struct {
		version          uint64
		more             obj
		owners           []string
		reviews, reports string
	}{
		"without reviewers": {feature.Latest, obj{}, nil, "acme bolt", "acme bolt"},
		"with a reviewer":   {feature.Latest, obj{"reviewers": []string{"zoe"}}, nil, "acme", "acme bolt"},
		"in a claim":        {feature.Latest, obj{}, []string{"crow"}, "crow", "crow"},
		"claimed later":     {feature.Latest, obj{}, []string{"crow"}, "acme bolt", "acme bolt"},
		"opened earlier":    {3, obj{}, []string{"crow"}, "acme bolt crow", "acme bolt crow"},
	} {
		for _, operator := range []string{"acme", "bolt", "crow"} {
			r, d := organizations(t)
			r.Version, r.Sound = c.version, true
			round, winner := r.inReview(c.more)
			if r.Version = feature.Latest; c.owners != nil {
				d.claim = &authority.Domain{Claim: "risk", Owners: c.owners}
			}
			if name == "claimed later" {
				d.claim.Claimed = r.Ctx().Seq + 1
			}
			ctx := r.Ctx()
			ctx.World = d
			asks, err := r.Machine.Asks(r.Tx, ctx, operator)
			if err != nil {
				t.Fatal(err)
			}
			_, err = r.Do(operator, deliberatic.KindReview, obj{"round": round, "winner": winner})
			if want := strings.Contains(c.reviews, operator); (err == nil) != want || (len(asks) == 1) != want {
				t.Errorf("%s: %s has %d asks, and reviews: %v", name, operator, len(asks), err)
			}
			r.finish(round)
			if _, err = r.Do(operator, deliberatic.KindOutcome, obj{"round": round, "answer": "no"}); (err == nil) != strings.Contains(c.reports, operator) {
				t.Errorf("%s: %s reports: %v", name, operator, err)
			}
		}
	}
}

func TestInAClaimOnlyTheOwnersPrincipalsHaveAPart(t *testing.T) {
	r, d := organizations(t)
	d.claim = &authority.Domain{Claim: "risk", Owners: []string{"acme", "bolt"}}
	open := obj{"title": "x", "domain": "risk", "on_rejected": "human"}
	r.do("ann", "open", open)
	r.do("acme", "open", open)
	r.refused(machine.CodeNoGrant, "crow", "open", open)
	r.refused(machine.CodeNoGrant, "eve", "open", open)
	for _, named := range []obj{{"participants": []string{"bob", "cid", "eve"}}, {"reviewers": []string{"zoe"}}, {"evaluators": []string{"eve"}}} {
		r.refused(machine.CodeNotAuthorized, "ann", "open", but(open, named))
	}
	d.claim.Record, d.claim.Version = &authority.Record{Rule: &authority.Rule{}}, &machine.AppliedRule{Domain: "risk", Version: 1}
	r.refused(authority.CodeRuleRequired, "ann", "open", open)
	r.refused(authority.CodeRuleRequired, "acme", "open", open)
}

// rekey has an operator install the principals' keys now.
func (r *rig) rekey(d *directory, operator string, ids ...string) {
	r.Seq++
	for _, id := range ids {
		d.keys[r.Key(id).Public().KID()] = authority.Provenance{InstalledBy: operator, InstalledAt: r.Seq}
	}
}

var toolCall = obj{"type": "tool_call", "id": "1", "server": "files", "tool": "write", "arguments": obj{}}

// call opens eve's round on a tool call.
func (r *rig) call(more obj) string {
	r.Grant("eve", "risk", "0", "1")
	return r.do("eve", "open", but(obj{"title": "May it?", "domain": "risk", "task": toolCall, "rule": "supermajority"}, more)).Round
}

func TestAClaimAndAToolCallEachStoreTheOpeningInTheirOwnField(t *testing.T) {
	r, d := organizations(t)
	if call := r.view(r.call(nil)).State; call.Opening == nil || call.OpenedInClaim != 0 {
		t.Errorf("a call outside a claim has %v and %d", call.Opening, call.OpenedInClaim)
	}
	d.claim = &authority.Domain{Claim: "risk", Owners: []string{"acme", "bolt", "crow"}}
	if question := r.view(r.open(nil)).State; question.Opening != nil || question.OpenedInClaim == 0 {
		t.Errorf("a question in a claim has %v and %d", question.Opening, question.OpenedInClaim)
	}
	if call := r.view(r.call(nil)).State; call.Opening == nil || call.Opening.Seq != call.OpenedInClaim {
		t.Errorf("a call in a claim has %v and %d", call.Opening, call.OpenedInClaim)
	}
}

func allowAhead(round string, answer any) obj {
	return obj{"round": round, "standing": obj{"answers": []any{answer}, "expires_ms": 1 << 41}}
}

func TestTheRecordOfACallHasTheSignedAnswers(t *testing.T) {
	r, _ := organizations(t)
	round := r.call(nil)
	request, other := r.view(round).State.Approval, strings.Repeat("0", 64)
	seen := obj{"call_sha256": request.CallSHA256, "content_sha256": request.ContentSHA256}
	r.refused(approval.CodeOtherCall, "dan", "confirm", but(allowAhead(round, "allow"), obj{"call_sha256": other}))
	r.refused(deliberatic.CodeTooLarge, "dan", "confirm", allowAhead(round, json.RawMessage(strings.Repeat("[", 55)+strings.Repeat("]", 55))))
	r.do("dan", "confirm", but(allowAhead(round, "allow"), seen))
	winner := r.position("ann", round, "allow", 0.9)
	r.done(round, agents...)
	confirm := obj{"round": round, "winner": winner, "accept": true}
	r.refused(approval.CodeOtherCall, "ann", "confirm", but(confirm, obj{"content_sha256": other}))
	r.do("ann", "confirm", but(confirm, seen))
	r.do("bob", "confirm", but(confirm, seen))
	r.done(round, "cid", "dan")
	if a := r.certify(round).Verdict.Approval; !a.Approved || a.Approvers != nil {
		t.Errorf("the response has %+v", a)
	}
	r.finish(round)
	decided := r.Events[slices.IndexFunc(r.Events, func(e machine.Event) bool { return e.Type == deliberatic.DecidedEvent })]
	for _, a := range []*machine.Approval{decided.Data.(*deliberatic.Verdict).Approval, r.view(round).State.Approval} {
		if !slices.Equal(approval.IDs(a.Approvers), []string{"ann", "bob", "dan"}) {
			t.Fatalf("%+v", a)
		}
		for _, by := range a.Approvers {
			if _, err := sign.Verify(by.Answer, r.Key(by.ID).Public()); err != nil || !strings.Contains(string(by.Answer), request.CallSHA256) {
				t.Errorf("%s: %v", by.Answer, err)
			}
		}
	}
}

func TestAReviewersAnswerIsInTheRecord(t *testing.T) {
	r, d := organizations(t)
	round := r.call(obj{"on_rejected": "human", "reviewers": []string{"zoe"}})
	winner := r.position("ann", round, "allow", 0.9)
	r.done(round, agents...)
	r.rekey(d, "crow", "ann", "zoe")
	for _, id := range agents {
		r.confirm(id, round, winner, id == "ann")
	}
	r.refused(approval.CodeOtherCall, "zoe", "review", obj{"round": round, "winner": winner, "call_sha256": strings.Repeat("0", 64)})
	r.do("zoe", "review", obj{"round": round, "winner": winner})
	a := r.view(round).State.Approval
	if !a.Approved || !slices.Equal(a.By, []string{"zoe"}) || a.Approvers[0].InstalledBy != "crow" {
		t.Fatalf("%+v", a)
	}
	if _, err := sign.Verify(a.Approvers[0].Answer, r.Key("zoe").Public()); err != nil {
		t.Error(err)
	}
}

func TestKeysThatOneOperatorInstallsInAnOpenRoundConfirmOnce(t *testing.T) {
	for name, c := range map[string]struct {
		law  string
		task any
		once bool
	}{
		"a tool call":       {"", toolCall, true},
		"a boundary":        {quorumLaw("supermajority", ""), nil, true},
		"a quorum block":    {"name: q\nversion: 1\nquorum: {}", nil, true},
		"an ordinary round": {"", nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			r, d := organizations(t)
			for _, operator := range []string{"acme", "bolt", "crow"} {
				if c.law != "" {
					r.ratify(operator, c.law)
				}
			}
			r.rekey(d, "bolt", "dan") // before the opening
			round := r.call(obj{"task": c.task, "participants": agents})
			r.rekey(d, "bolt", "bob", "cid")
			r.do("bob", "confirm", allowAhead(round, "allow"))
			if _, err := r.Do("cid", deliberatic.KindConfirm, allowAhead(round, "allow")); (err != nil) != c.once {
				t.Fatal(err)
			}
			winner := r.must("ann", round, "allow", 0.9, irreversible)
			r.done(round, agents...)
			if c.once {
				r.refused(approval.CodeLateKey, "cid", "confirm", obj{"round": round, "winner": winner, "accept": true})
			}
			for _, id := range []string{"ann", "bob", "dan"} {
				r.confirm(id, round, winner, true)
			}
			if v := r.finish(round).Verdict; v.Winner != winner {
				t.Errorf("%+v", v)
			}
		})
	}
}

func (d *directory) Owning(domain string) (*authority.Domain, error) { return d.Governing(domain) }
