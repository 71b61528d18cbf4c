package parties

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// council is a cluster of four organizations with one voter each.
type council struct{ *cluster }

var councilMembers = []string{"acme", "bolt", "cora", "dune"}

func newCouncil(t failer, version uint64, others ...string) council {
	return council{found(t, version, councilMembers, others...)}
}

func (c council) read(name string, params object, into any) {
	text, err := c.f.Query(c.tx, name, "", canon.MustMarshal(params))
	c.must(err)
	c.must(json.Unmarshal(text, into))
}

func (c council) pending() map[string]membership.Change {
	var list membership.ChangesAnswer
	c.read("membership.changes", object{}, &list)
	byID := map[string]membership.Change{}
	for _, change := range list.Changes {
		byID[change.Change] = change
	}
	return byID
}

// propose has the first operator propose a change, and the others approve it.
func (c council) propose(kind string, body object, by ...string) string {
	c.t.Helper()
	answer := c.send(as(by[0]), kind, body, "")
	if answer.Refusal != nil {
		c.t.Fatalf("%s: %v", kind, answer.Refusal)
	}
	c.say("approve", answer.ActionID, by[1:]...)
	return answer.ActionID
}

func (c council) say(verb, change string, by ...string) {
	c.t.Helper()
	for _, operator := range by {
		c.do(operator, "membership."+verb, object{"change": change})
	}
}

func (c council) wantPending(change string, want bool) {
	c.t.Helper()
	if got, waits := c.pending()[change]; waits != want {
		c.t.Fatalf("pending is %v: %+v", waits, got)
	}
}

func (c council) logged(event string) bool {
	return slices.ContainsFunc(c.events, func(r fsm.Record) bool { return r.Type == event })
}

func TestARemovalDoesNotCompleteAChangeThatLackedItsQuorum(t *testing.T) {
	for version, rekeyed := range map[uint64]bool{4: true, 5: false, fsm.Version: false} {
		c := newCouncil(t, version)
		body := object{"id": "cora", "key": key("stolen").Public().X()}
		theft := c.propose("membership.rekey_operator", body, "acme", "bolt")
		c.propose("membership.remove", object{"node": nodeOf("dune").id}, "dune", "cora", "acme")
		c.send(as("acme"), "membership.approve", object{"change": theft}, "")
		c.send(as("acme"), "membership.rekey_operator", body, "")
		if c.logged("membership.operator_rekeyed") != rekeyed {
			t.Fatalf("version %d: re-keyed is not %v", version, rekeyed)
		}
		if s := c.pending()[theft]; !rekeyed && (!s.Former || s.Needed != 3 || !slices.Equal(s.Awaits, []string{"cora", "dune"})) {
			t.Errorf("%+v", s)
		}
	}
}

func TestEveryKindOfChangeEndsWhenTooManySayNo(t *testing.T) {
	for kind, body := range map[string]object{
		"membership.retain": {"after_ms": 5000},
		"membership.remove": {"node": nodeOf("dune").id},
		"membership.invite": {"key": key("invitation").Public().X(), "role": "voter", "expires_in_ms": 3600_000},
		"registry.quota":    {"principal": "dune"},
	} {
		c := newCouncil(t, fsm.Version)
		change := c.propose(kind, body, "acme", "bolt")
		c.say("reject", change, "bolt", "bolt")
		c.say("approve", change, "cora") // bolt's approval is gone
		c.wantPending(change, true)
		c.say("reject", change, "dune")
		c.wantPending(change, false)
		c.now += membership.MaxExpiryMS + 1
		c.apply()
		if c.logged("membership.expired") {
			t.Errorf("%s expires after it has ended", kind)
		}
	}
}

func TestAnOperatorsLatestAnswerCounts(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	removal := object{"node": nodeOf("dune").id}
	c.say("reject", c.propose("membership.remove", removal, "acme"), "acme") // nobody wants it any more
	change := c.propose("membership.remove", removal, "acme")
	c.say("reject", change, "bolt")
	c.say("approve", change, "bolt")
	c.say("reject", change, "dune")
	c.propose("membership.rekey_operator", object{"id": "dune", "key": key("new").Public().X()}, "acme", "bolt", "cora")
	c.say("reject", change, "cora") // a thief may have signed dune's no
	c.wantPending(change, true)
}

func TestARetirementEndsTheChangesThatCanNoLongerBeMade(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	opposed := c.propose("membership.retain", object{"after_ms": 5000}, "acme")
	open := c.propose("membership.retain", object{"after_ms": 6000}, "acme", "bolt")
	quota := c.propose("registry.quota", object{"principal": "dune"}, "acme")
	c.say("reject", opposed, "cora")
	c.propose("membership.retire_operator", object{"id": "dune", "expel": true}, "acme", "bolt", "cora")
	c.wantPending(opposed, false)
	c.wantPending(quota, false)
	if awaits := c.pending()[open].Awaits; !slices.Equal(awaits, []string{"cora"}) {
		t.Errorf("it awaits %v", awaits)
	}
}

func TestAnOperatorCannotCancelTheVoteOnItsLimits(t *testing.T) {
	low := machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1}
	for _, limit := range []membership.Limit{{Principal: "dune", Total: 1 << 30}, {Principal: nodeOf("dune").id, Quota: &low}} {
		c := newCouncil(t, fsm.Version)
		change := c.send(as("dune"), "membership.limit", limit, "").ActionID
		c.say("approve", change, "acme")
		c.say("cancel", change, "dune")
		c.wantPending(change, true)
	}
}

func TestRetirementsDoNotLowerTheQuorumOfAPendingChange(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	quota := c.propose("registry.quota", object{"principal": "acme"}, "acme")
	c.propose("membership.retire_operator", object{"id": "dune", "expel": true}, "acme", "bolt", "cora")
	c.say("approve", quota, "bolt")
	c.wantPending(quota, true)
	c.propose("membership.retire_operator", object{"id": "cora", "expel": true}, "acme", "bolt")
	c.wantPending(quota, false) // nobody is left who could give the third vote
}

func TestOneNoDoesNotEndAnUnsignedRemoval(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	change := c.propose("membership.remove", object{"node": nodeOf("dune").id, "unsigned": true}, "acme")
	c.say("reject", change, "dune")
	c.wantPending(change, true)
}

func TestAChangeThatLacksNothingIsPreviewedAsMade(t *testing.T) {
	c := newCouncil(t, fsm.Version)
	c.propose("membership.retire_operator", object{"id": "dune", "expel": true}, "acme", "bolt", "cora")
	change := c.propose("registry.quota", object{"principal": "cora"}, "acme")
	c.propose("membership.add_operator", object{"id": "erin", "key": key("erin").Public().X()}, "acme", "bolt")
	c.say("approve", change, "bolt")
	c.propose("membership.retire_operator", object{"id": "erin"}, "acme", "bolt")
	c.propose("membership.remove", object{"node": nodeOf("cora").id}, "acme", "bolt")
	announcement := membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/7001"}, Speaks: fsm.Version}
	if refusal := c.send(nodeOf("acme"), "membership.announce", announcement, "").Refusal; refusal != nil {
		t.Fatal(refusal)
	}
	c.wantPending(change, true)
	var e membership.Effect
	c.read("membership.preview", object{"change": change}, &e)
	if e.Waits || len(e.Events) == 0 {
		t.Errorf("%+v", e)
	}
}

func TestAnOperatorCannotCancelTheVoteOnItsQuota(t *testing.T) {
	c := newCouncil(t, fsm.Version, "erin") // who has no voter, but a vote
	low := machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1}
	throttle := object{"principal": "dune", "quota": low}
	change := c.propose("registry.quota", throttle, "dune", "acme")
	for more := range int64(20) {
		c.do("dune", "registry.quota", object{"principal": "dune", "quota": machine.Quota{Actions: 61 + more, Bytes: 4 << 20, Open: 1}})
	}
	c.say("reject", change, "dune")
	c.do("bolt", "registry.quota", throttle)
	var dune registry.View
	c.read("registry.get", object{"id": "dune"}, &dune)
	if w := dune.Account.Wanted; len(c.pending()) != 2 || !slices.Equal(w.Approvals, []string{"acme", "bolt"}) || w.Needed != 3 {
		t.Fatalf("%+v, %+v", w, c.pending())
	}
	var set registry.QuotaSet
	c.must(json.Unmarshal(c.send(as("erin"), "registry.quota", throttle, "").Result, &set))
	c.read("registry.get", object{"id": "dune"}, &dune)
	if !set.InForce || dune.Account.Quota != low || len(c.pending()) != 0 {
		t.Errorf("%+v, %+v, %+v", set, dune.Account, c.pending())
	}
}

// votes names an operator for each vote that it has on a kind of change, and says how many are needed.
func (c council) votes(quota bool) (votes []string, needed int) {
	var balance membership.Balance
	c.read("membership.operators", object{}, &balance)
	for _, p := range balance.Powers {
		if quota {
			p.Voters = 1
		}
		votes = append(votes, slices.Repeat([]string{p.Operator}, p.Voters)...)
	}
	if quota {
		return votes, len(votes)/2 + 1
	}
	return votes, membership.Quorum(len(votes))
}

// hintsOfChanges are the values with which random bodies propose and answer changes.
func (c council) hintsOfChanges(r *rand.Rand, operators []string) hints {
	h := hints{"key": {key(string(rune('a' + r.IntN(9)))).Public().X()}, "expel": {true}, "unsigned": {true, false}}
	for _, id := range operators {
		h[""], h["node"] = append(h[""], id), append(h["node"], nodeOf(id).id)
	}
	for _, id := range slices.Sorted(maps.Keys(c.pending())) {
		h["change"] = append(h["change"], id)
	}
	return h
}

func TestEveryChangeHadBothQuorums(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	bodies, operators := newCatalog(t), append(slices.Clone(councilMembers), "erin")
	var kinds []string
	for _, name := range slices.Sorted(maps.Keys(bodies.kinds)) {
		if slices.Equal(bodies.kinds[name].By, []machine.PrincipalKind{machine.Operator}) {
			kinds = append(kinds, name, "membership.approve")
		}
	}
	acrossEpochs := 0
	for seed := range uint64(40) {
		r, c := rand.New(rand.NewPCG(seed, 81)), newCouncil(t, fsm.Version, "erin")
		proposedIn := map[string]council{}
		c.propose("membership.remove", object{"node": nodeOf("dune").id}, "acme")
		for range 120 {
			before := council{c.copyFor(t)}
			waiting := before.pending()
			for id := range waiting {
				if proposedIn[id].cluster == nil {
					proposedIn[id] = before
				}
			}
			actor, kind := pick(r, operators), pick(r, kinds)
			c.events = nil
			c.send(as(actor), kind, bodies.body(r, kind, c.hintsOfChanges(r, operators)), "")
			for i, made := range c.madeChanges() {
				change, waited := waiting[made.Change]
				if i > 0 || made.Operator != actor {
					t.Fatalf("seed %d: %s by %s has made %+v as a side effect", seed, kind, actor, change)
				}
				if !waited {
					proposedIn[made.Change] = before
				}
				approvers, quota := append(change.Approvals, actor), c.logged("membership.quota_approved")
				if before.wantQuorum(approvers, quota) != proposedIn[made.Change].wantQuorum(approvers, quota) {
					acrossEpochs++
				}
			}
		}
	}
	if acrossEpochs < 10 {
		t.Errorf("only %d changes were made after their quorum had changed", acrossEpochs)
	}
}

func (c council) madeChanges() (made []membership.ApprovedData) {
	for _, e := range c.events {
		var a membership.ApprovedData
		if e.Type == "membership.approved" {
			c.must(json.Unmarshal(e.Data, &a))
		}
		if a.Done {
			made = append(made, a)
		}
	}
	return made
}

// wantQuorum returns the size of the quorum.
func (c council) wantQuorum(approvers []string, quota bool) int {
	votes, needed := c.votes(quota)
	given := slices.DeleteFunc(slices.Clone(votes), func(id string) bool { return !slices.Contains(approvers, id) })
	if len(given) < needed {
		c.t.Fatalf("%v have made a change that needed %d of %v", approvers, needed, votes)
	}
	return needed
}
