package parties

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func (c *cluster) storedBy(id string) stored.Account {
	_, ctx, err := c.f.View(c.tx, membership.Name)
	c.must(err)
	a, err := ctx.World.(stored.Books).Stored(id)
	c.must(err)
	return a
}

// uncharged is the size of the state, less what the operators and nodes have been charged.
func (c *cluster) uncharged() (bytes int64) {
	for key, value := range c.tx {
		bytes += int64(len(key) + len(value))
	}
	for _, operator := range []string{"acme", "bolt", "core", "zed", "yak"} {
		bytes -= c.storedBy(operator).Held + c.storedBy(nodeOf(operator).id).Held
	}
	return bytes
}

// leadersShare is the most that an entry without a paid action stores. Package raftpath bounds such entries.
const leadersShare = 1200

// checkCharged fails if the entry that do applies stores more than it charges.
func (c *cluster) checkCharged(what string, do func()) {
	c.t.Helper()
	before, first := c.uncharged(), len(c.events)
	do()
	grown := c.uncharged() - before
	if !strings.Contains(string(c.events[first].Data), `"kept"`) {
		grown -= leadersShare
	}
	if grown > 0 {
		c.t.Fatalf("%s has stored %d bytes more than was charged", what, grown)
	}
}

// hireCrowd gives zed so many agents with long ids that naming them all is far beyond an action's share.
func (c *cluster) hireCrowd(size int) (ids []string) {
	for i := range size {
		ids = append(ids, fmt.Sprintf("%s%03d", strings.Repeat("z", 124), i))
	}
	c.hire("zed", machine.Agent, ids...)
	return ids
}

var everyShape = []shape{
	vote("", false), vote(claimed, true), vote(ruled, false), proposal(claimed, 0), proposal(shared, 1),
	standing, debate(""), debate(claimed), refinement,
}

func TestTheStateGrowsByNoMoreThanWasCharged(t *testing.T) {
	testmode.E2E(t)
	testmode.Cases(t, 30)
	base, catalog, accepted := organizations(t), newCatalog(t), map[string]int{}
	crowd := base.hireCrowd(60)
	rapid.Check(t, func(t *rapid.T) {
		h := drawHistory(t, everyShape)
		moves := drawMoves(t, len(h.steps), 3, slices.Sorted(maps.Keys(catalog.kinds)))
		in := &intruder{cluster: base.copyFor(t), catalog: catalog, accepted: accepted}
		in.signers = []signer{as("acme"), as("zed"), as("ada"), as("bot"), as(crowd[0]), nodeOf("zed")}
		in.aim([]string{"ben", "cog", "zed", crowd[1]}, []string{shared, claimed}, h)
		in.hints["reason"] = anys("because", strings.Repeat("<", 1000))
		before := in.uncharged()
		for i, s := range h.steps {
			for _, m := range moves[i] {
				in.checkCharged(m.kind, func() { in.play(m) })
			}
			in.checkCharged(s.kind, func() { in.sendHonestly(s) })
		}
		const days = 40 // what expires without being a decision was paid in advance, so only the sum can be checked
		for range days {
			in.now += machine.Stamp(24 * time.Hour.Milliseconds())
			in.apply()
		}
		if grown := in.uncharged() - before - days*leadersShare; grown > 0 {
			t.Fatalf("after all deadlines, %d bytes more are stored than were charged\n%v", grown, in)
		}
	})
	if len(accepted) < 15 && !t.Failed() {
		t.Errorf("the generator has stopped making useful bodies: %v", accepted)
	}
}

// A single end can cost its opener more than a share, so openers are checked over a whole history.
func TestOrdinaryLoadsFitTheDefaultRate(t *testing.T) {
	testmode.Cases(t, 30)
	base := organizations(t)
	perAction := stored.Rate(machine.PrincipalQuota) / machine.PrincipalQuota.Actions
	rapid.Check(t, func(t *rapid.T) {
		c, sent := base.copyFor(t), map[string]int64{}
		for _, s := range drawHistory(t, everyShape).steps {
			c.sendHonestly(s)
			sent[s.actor]++
		}
		delete(sent, "acme") // its account includes its principals'
		for actor, actions := range sent {
			if cost := c.storedBy(actor).Held - base.storedBy(actor).Held; cost > actions*perAction {
				t.Fatalf("%d actions have cost %s %d bytes", actions, actor, cost)
			}
		}
	})
}

var smallestQuota = machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1000}

func roundOf(id string, voters ...string) object {
	return object{"id": id, "action": object{}, "voters": voters, "approvals": 1, "timeoutMs": 30_000}
}

func (c *cluster) limit(body membership.Limit) {
	for _, operator := range []string{"acme", "bolt", "core"} {
		c.do(operator, "membership.limit", body)
	}
}

// untilOverQuota repeats an action, which must succeed at least least times, and be refused within most.
func (c *cluster) untilOverQuota(least, most int, actor, kind string, body object) *machine.Refusal {
	c.t.Helper()
	for i := range most + 1 {
		refusal := c.send(as(actor), kind, body, "").Refusal
		if refusal == nil {
			continue
		}
		if refusal.Code != machine.CodeOverQuota || i < least {
			c.t.Fatalf("%s by %s, after %d: %v", kind, actor, i, refusal)
		}
		return refusal
	}
	c.t.Fatalf("%s by %s is never refused", kind, actor)
	return nil
}

func TestWideRoundsLeadIntoADebtThatTimePaysOff(t *testing.T) {
	c := organizations(t)
	rogue := c.hireCrowd(60)[0]
	quota := machine.Quota{Actions: 600, Bytes: 4 << 20, Open: 1000}
	c.do("zed", "registry.quota", object{"principal": rogue, "quota": quota})
	wide := object{"action": object{}, "domain": "wide", "approvals": 1}
	var flood [][]byte
	for i := range 500 {
		action, err := key(rogue).Sign(c.genesis, actionID(fmt.Sprint("wide ", i)), "agora.propose", rogue, wide)
		c.must(err)
		text, err := action.Encode()
		c.must(err)
		flood = append(flood, text)
	}
	c.apply(flood...)
	listed := c.query("ada", "membership.usage", object{}).(object)["accounts"].([]any)
	if listed[0].(object)["principal"] != "zed" || listed[1].(object)["principal"] != rogue {
		t.Errorf("others see %v", listed)
	}
	refusal := c.untilOverQuota(0, 0, rogue, "agora.propose", wide)
	if over := c.storedBy(rogue).Held - stored.Rate(quota); over < 0 || over > 100_000+500*2048 {
		t.Errorf("it has stored %d bytes more than its rate", over)
	}
	c.do("dot", "agora.propose", roundOf("pay", rogue))
	c.do(rogue, "agora.vote", object{"roundId": "dot/pay", "choice": "no"})
	c.now += machine.Stamp(refusal.Data["wait_ms"].(int64)) + 3000 // the refusal and the vote have their costs
	c.untilOverQuota(1, 1, rogue, "agora.propose", wide)
	c.do(rogue, "registry.revoke", object{"id": rogue, "reason": "stolen"})
}

func TestTheOpenerPaysForEndsAndDeadlines(t *testing.T) {
	c := organizations(t)
	crowd := c.hireCrowd(60)
	c.do("dot", "agora.propose", roundOf("voted", append(crowd, "ada")...))
	c.checkCharged("the last vote", func() { c.do("ada", "agora.vote", object{"roundId": "dot/voted", "choice": "yes"}) })
	if paid := c.storedBy("ada").Held; paid > stored.Share(500) {
		t.Errorf("the last voter has paid %d bytes", paid)
	}
	c.do("dot", "agora.propose", roundOf("late", crowd...))
	round := c.send(as("dot"), "deliberatic.open", object{"title": "?", "participants": crowd}, "").ActionID
	c.do(crowd[0], "deliberatic.position", object{"round": round, "answer": "yes"})
	before := c.storedBy("dot")
	for range 60 {
		c.checkCharged("a deadline", func() { c.wait(time.Minute) })
	}
	if after := c.storedBy("dot"); after.Held < before.Held+3*60*127 {
		t.Errorf("the deadlines have taken the opener from %+v to %+v", before, after)
	}
}

func (c *cluster) openDebate(opener string, participants ...string) string {
	answer := c.send(as(opener), "deliberatic.open", object{"title": "?", "participants": participants}, "")
	if answer.Refusal != nil {
		c.t.Fatalf("%s opens no debate: %v", opener, answer.Refusal)
	}
	return answer.ActionID
}

func TestAFullTotalSilencesNoOtherPrincipal(t *testing.T) {
	c := organizations(t)
	c.hire("bolt", machine.Human, "pat")
	round := roundOf("pay", "pat", "ada")
	round["vetoers"] = []string{"pat"}
	c.do(requester, "agora.propose", round)
	wide := c.openDebate(requester, append(c.hireCrowd(255), "pat")...)
	c.limit(membership.Limit{Principal: "bolt", Total: 200_000})
	for i := range 200 {
		c.send(as("dot"), "agora.propose", roundOf(fmt.Sprint("flood", i), "ada"), "")
	}
	if held := c.storedBy("bolt").Held; held > 300_000 {
		t.Errorf("one agent has taken its operator to %d bytes", held)
	}
	c.untilOverQuota(0, 0, "pat", "agora.propose", roundOf("new", "ada"))
	c.do("pat", "agora.vote", object{"roundId": requester + "/pay", "choice": "no"})
	c.do("pat", "agora.veto", object{"roundId": requester + "/pay", "reason": "no"})
	position := c.send(as("pat"), "deliberatic.position", object{"round": wide, "answer": "no"}, "").ActionID
	c.do("pat", "deliberatic.withdraw", object{"round": wide, "argument": position})
	if drawn := c.storedBy("pat").Drawn; drawn < 2*255*127 {
		t.Errorf("the reserve counts only %d bytes", drawn)
	}
	c.do("bolt", "registry.ungrant", object{"principal": "dot", "pattern": "*"})
	c.do("dot", "registry.revoke", object{"id": "dot", "reason": "its openings have used up only one reserve"})
	body, err := registry.NewRegister(c.genesis, "bolt", "more", machine.Agent, "", key("more"))
	c.must(err)
	if refusal := c.send(as("bolt"), "registry.register", body, "").Refusal; refusal == nil || refusal.Code != machine.CodeOverQuota {
		t.Errorf("a new principal, with a new reserve, gets %v", refusal)
	}
}

func TestTheOpenerPaysForTheAudienceWithinABound(t *testing.T) {
	c := organizations(t)
	crowd := c.hireCrowd(255)
	round := c.openDebate(crowd[0], append(crowd, "dot")...)
	position := c.send(as(crowd[1]), "deliberatic.position", object{"round": round, "answer": "no"}, "").ActionID
	opening := c.storedBy(crowd[0]).Held
	c.do("dot", "deliberatic.position", object{"round": round, "answer": "yes"})
	if paid := c.storedBy("dot").Held; paid > stored.Share(500) {
		t.Errorf("an answer costs its sender %d bytes", paid)
	}
	for i := range 14 {
		c.checkCharged("an argument and its withdrawal", func() {
			support := c.send(as("dot"), "deliberatic.support", object{"round": round, "target": position, "text": fmt.Sprint(i)}, "")
			if support.Refusal != nil {
				t.Fatal(support.Refusal)
			}
			c.do("dot", "deliberatic.withdraw", object{"round": round, "argument": support.ActionID})
		})
	}
	if passed := c.storedBy(crowd[0]).Held - opening; passed != stored.MaxPassed {
		t.Errorf("one participant has cost the opener %d bytes", passed)
	}
}

func (c *cluster) archiveAll() {
	for _, operator := range []string{"bolt", "acme", "core"} {
		c.do(operator, "membership.retain", object{"after_ms": 1000})
	}
	c.do(requester, "agora.propose", roundOf("last", "cyd"))
	c.wait(5 * time.Minute)
}

func TestWhatStaysInTheStateStaysCharged(t *testing.T) {
	c := organizations(t)
	c.do(requester, "agora.propose", object{"id": "open", "action": object{}, "voters": people, "approvals": 2})
	vote := object{"roundId": requester + "/open", "choice": "yes"}
	c.do("ada", "agora.vote", vote)
	voted := c.storedBy("ada").Held
	c.send(as("ada"), "registry.revoke", object{"id": "zed", "reason": "refused"}, "")
	before := c.storedBy("yak").Held
	c.do("yak", "acp.configure", object{"clearances": []object{{"kind": "agent", "level": 1}}})
	c.archiveAll()
	if c.storedBy("yak").Held <= before {
		t.Error("a record outside any decision is given back")
	}
	if held := c.storedBy("ada").Held; held != voted {
		t.Errorf("%d bytes are left, and the vote in the open round has %d", held, voted)
	}
	c.do("ben", "agora.vote", vote)
	c.wait(5 * time.Minute)
	if held := c.storedBy("ada").Held; held != 0 {
		t.Errorf("%d bytes are left after the round is archived", held)
	}
}

func TestASuccessorGetsNoRefundOfWhatItNeverPaid(t *testing.T) {
	c := organizations(t)
	c.hire("yak", machine.Agent, "imp")
	c.do("imp", "agora.propose", roundOf("old", "ada"))
	c.do("ada", "agora.vote", object{"roundId": "imp/old", "choice": "yes"})
	for _, operator := range []string{"yak", "acme", "bolt", "zed"} {
		c.do(operator, "membership.retire_operator", object{"id": "yak", "successor": "zed"})
	}
	if accounts, err := c.f.Accounts(c.tx, "imp"); err != nil || accounts[1].ID != "zed" {
		t.Fatalf("the agent has not moved: %+v, %v", accounts, err)
	}
	before := c.storedBy("zed").Held
	c.archiveAll()
	if own, after := c.storedBy("imp").Held, c.storedBy("zed").Held; own != 0 || after != before {
		t.Errorf("the agent keeps %d bytes, and the successor went from %d to %d", own, before, after)
	}
}

func TestArchivingGivesBackWhatHasEnded(t *testing.T) {
	c := organizations(t)
	round := object{"action": object{}, "voters": people, "approvals": 1}
	c.do("dot", "agora.propose", round)
	open := c.storedBy("dot").Held
	c.limit(membership.Limit{Principal: "bolt", Total: 200_000})
	round["timeoutMs"] = 1
	c.untilOverQuota(10, 100, "dot", "agora.propose", round)
	c.archiveAll()
	row := c.query("ada", "membership.usage", object{"principal": "dot"}).(object)["accounts"].([]any)[0].(object)
	if row["stored_bytes"] != float64(open) {
		t.Errorf("%v is left, and the open round has %d bytes", row, open)
	}
	c.do("dot", "agora.propose", round)
}

func TestADebtorsRemediesHaveABoundedReserve(t *testing.T) {
	c := organizations(t)
	c.limit(membership.Limit{Principal: "bolt", Total: 1})
	codes := map[string]int{}
	for range 100 {
		codes[c.send(as("dot"), "registry.revoke", object{"id": "ada", "reason": "none"}, "").Refusal.Code]++
	}
	if n := codes[machine.CodeOverQuota]; n < 50 || n > 90 {
		t.Errorf("its remedies got %v", codes)
	}
	c.do("bolt", "registry.revoke", object{"id": "dot", "reason": "stolen"})
	c.limit(membership.Limit{Principal: "bolt"})
	c.hire("bolt", machine.Agent, "new")
}

func TestADebtDoesNotRefuseALargeRemedy(t *testing.T) {
	c := organizations(t)
	for i := range 8 {
		c.do("zed", "membership.add_operator", object{"id": fmt.Sprint(strings.Repeat("z", 120), i), "key": key(fmt.Sprint(i)).Public().X()})
	}
	c.limit(membership.Limit{Principal: "bolt", Total: 1})
	c.doAll("membership.retire_operator", object{"id": "zed", "expel": true}, "acme", "core", "bolt")
	if drawn := c.storedBy("bolt").Remedies; drawn < stored.Share(500) {
		t.Errorf("the expulsion has drawn only %d bytes", drawn)
	}
}

func TestAStolenDeviceCannotUseUpItsOperatorsRemedies(t *testing.T) {
	c := organizations(t)
	held := func(name string) registry.HeldKey {
		k, err := registry.NewHeldKey(c.genesis, "bolt", key(name))
		c.must(err)
		return k
	}
	c.do("bolt", "registry.invite", registry.Invite{ID: "bolt", HeldKey: held("link"), LifeMS: 60_000, People: true})
	c.send(signer{"bolt", "link"}, "registry.enrol", registry.Enrol{HeldKey: held("phone"), Name: "phone"}, "")
	c.limit(membership.Limit{Principal: "bolt", Total: 1})
	before := c.storedBy("bolt")
	c.send(signer{"bolt", "phone"}, "registry.revoke", object{"id": "ada", "reason": "none"}, "")
	if after := c.storedBy("bolt"); after.Remedies > before.Remedies || after.Drawn <= before.Drawn {
		t.Errorf("the account went from %+v to %+v", before, after)
	}
	c.do("bolt", "registry.revoke", object{"id": "dot", "reason": "stolen"})
	if after := c.storedBy("bolt"); after.Remedies <= before.Remedies {
		t.Errorf("its own remedy has left the account at %+v", after)
	}
}

func TestOnlyAQuorumLowersANodesRate(t *testing.T) {
	c, node := organizations(t), nodeOf("zed").id
	for i, want := range []machine.Quota{machine.NodeQuota, machine.NodeQuota, smallestQuota} {
		c.do([]string{"acme", "bolt", "core"}[i], "membership.limit", membership.Limit{Principal: node, Quota: &smallestQuota})
		accounts, err := c.f.Accounts(c.tx, node)
		if err != nil || accounts[0].Quota != want {
			t.Errorf("after %d approvals: %+v, %v", i+1, accounts, err)
		}
	}
	for _, bad := range []membership.Limit{{Principal: node, Total: 1}, {Principal: "zed", Quota: &smallestQuota}, {Principal: "ada"}} {
		if refusal := c.send(as("acme"), "membership.limit", bad, "").Refusal; refusal == nil || refusal.Code != machine.CodeMalformed {
			t.Errorf("%+v gets %v", bad, refusal)
		}
	}
}
