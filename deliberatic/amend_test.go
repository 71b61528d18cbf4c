package deliberatic_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// rules is a constitution that three vindicated dissents put to a vote, with a
// boundary of its own.
func rules(version int, boundary string) string {
	return fmt.Sprintf(`name: x
version: %d
hard_boundaries: [{id: only, rule: %q}]
amendment: {trigger: "vindicated_dissents >= 3", process: supermajority_vote, cooldown: 7d, deadline: 1h}
`, version, boundary)
}

const (
	hour = 3600_000
	day  = 24 * hour
)

// newReformed is a rig with three operators and version 1 in force.
func newReformed(t testing.TB) *rig {
	r := newRig(t)
	r.Add(machine.Operator, "op2", "op3")
	r.manage("op2", "ann") // only the operator of a participant may report the outcome
	r.ratify("op", rules(1, "resource_cost < 1"))
	r.ratify("op2", rules(1, "resource_cost < 1"))
	return r
}

// vindicate has somebody reject verdicts that turn out wrong, as another operator
// says if there is one.
func (r *rig) vindicate(who string, times int) {
	r.t.Helper()
	by := "op"
	if _, more := r.World.Principals["op2"]; more {
		by = "op2"
	}
	for range times {
		round := r.open(nil)
		winner := r.must("ann", round, "yes", 1, obj{"resource_cost": 0.5, "accuracy": 0.5})
		r.done(round, agents...)
		r.confirm(who, round, winner, false)
		for _, id := range agents {
			if id != who {
				r.confirm(id, round, winner, true)
			}
		}
		r.do(by, "outcome", obj{"round": round, "answer": "no", "unstated": true})
	}
}

func (r *rig) ballot(actor string, kind, body any) (b deliberatic.Ballot) {
	r.t.Helper()
	if err := json.Unmarshal(r.Must(actor, kind, body), &b); err != nil {
		r.t.Fatal(err)
	}
	return b
}

// reforms is what somebody is asked about the constitution.
func (r *rig) reforms(who string) string {
	r.t.Helper()
	asks, err := r.Machine.Asks(r.Tx, r.Ctx(), who)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, a := range asks {
		if a.Ask == "amend" || a.Ask == "vote" {
			return a.Ask + " " + a.Kind + " " + a.Subject
		}
	}
	return ""
}

func hashOf(b deliberatic.Ballot, author string) string {
	for _, p := range b.Texts {
		if p.Author == author {
			return p.Hash
		}
	}
	return ""
}

func TestThreeVindicatedDissentsAmendTheConstitution(t *testing.T) {
	r := newReformed(t)
	r.refused(deliberatic.CodeNoVote, "dan", "amend", obj{"text": rules(2, "resource_cost < 0.4")})
	r.vindicate("dan", 2)
	if v := r.constitution(0); v.Vote != nil || v.Vindicated != 2 || slices.Contains(r.events(), "vote_opened") {
		t.Fatalf("%+v", v)
	}
	r.vindicate("dan", 1)
	if got := r.events(); !slices.Equal(got[len(got)-2:], []string{"vote_opened", "learned"}) {
		t.Fatalf("%v", got)
	}
	v := r.constitution(0)
	if v.Vote == nil || v.Vote.Version != 2 || v.Vote.Needed != 2 || v.Vote.Deadline != r.Now+hour || v.Cooldown != 0 {
		t.Fatalf("%+v", v)
	}
	for who, want := range map[string]string{"dan": "amend deliberatic.amend 2", "op": "amend deliberatic.amend 2", "ann": "", "zoe": "", "n1": ""} {
		if got := r.reforms(who); got != want {
			t.Errorf("%s is asked %q", who, got)
		}
	}
	better, worse := rules(2, "resource_cost < 0.4"), rules(2, "resource_cost < 0.9")
	r.refused(machine.CodeNotAuthorized, "ann", "amend", obj{"text": better})
	r.refused(deliberatic.CodeWrongVersion, "dan", "amend", obj{"text": rules(3, "resource_cost < 0.4")})
	r.refused(constitution.CodeUnknownFact, "dan", "amend", obj{"text": rules(2, "resource_costs < 0.4")})
	r.ballot("dan", deliberatic.KindAmend, obj{"text": better})
	r.refused(machine.CodeAlreadyExists, "dan", "amend", obj{"text": worse})
	r.refused(machine.CodeAlreadyExists, "op", "amend", obj{"text": better})
	b := r.ballot("op", deliberatic.KindAmend, obj{"text": worse})
	if len(b.Texts) != 2 || b.Texts[0].Author != "dan" {
		t.Fatalf("%+v", b)
	}
	if got := r.reforms("op"); got != "vote deliberatic.vote 2" {
		t.Errorf("op is asked %q", got)
	}
	var shown deliberatic.ConstitutionView
	if err := r.Query(deliberatic.QueryConstitution, "ann", obj{"author": "dan"}, &shown); err != nil || shown.Shown.Text != better || shown.Shown.InForce {
		t.Errorf("%+v, %v", shown, err)
	}
	if err := r.Query(deliberatic.QueryConstitution, "ann", obj{"author": "ann"}, &shown); err == nil {
		t.Error("ann has handed in a text")
	}
	r.refused(deliberatic.CodeNoVote, "op", "vote", obj{"version": 3})
	r.refused(machine.CodeNotFound, "op", "vote", obj{"version": 2, "hash": strings.Repeat("0a", 32)})
	r.ballot("op", deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "op")})
	r.ballot("op2", deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "dan")})
	if got := r.reforms("op2"); got != "" {
		t.Errorf("op2 has voted and is asked %q", got)
	}
	if b = r.ballot("op", deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "dan")}); b.Result != deliberatic.VoteCarried {
		t.Fatalf("%+v", b)
	}
	v = r.constitution(0)
	if v.Shown.Text != better || !v.Shown.InForce || !slices.Equal(v.Shown.Approvals, []string{"op", "op2"}) || v.Vote != nil || v.Vindicated != 0 || v.Cooldown != r.Now+7*day {
		t.Fatalf("%+v", v)
	}

	// The next round is held to it.
	round := r.open(nil)
	if _, err := r.state("ann", round, "yes", 1, obj{"resource_cost": 0.5}); err == nil {
		t.Error("the amendment does not bind")
	}
	r.must("ann", round, "yes", 1, obj{"resource_cost": 0.3})
	for k := range r.Tx {
		if strings.ContainsAny(k[:1], "TUV") {
			t.Errorf("the vote leaves %q", k)
		}
	}
}

func TestACooldownFollowsEveryVote(t *testing.T) {
	r := newReformed(t)
	r.vindicate("dan", 3)
	r.ballot("dan", deliberatic.KindAmend, obj{"text": rules(2, "resource_cost < 0.4")})
	for i, op := range []string{"op", "op2", "op3"} {
		if b := r.ballot(op, deliberatic.KindVote, obj{"version": 2}); (b.Result == deliberatic.VoteNotCarried) != (i == 2) || len(b.None) != i+1 {
			t.Fatalf("%+v", b)
		}
	}
	end := r.Now + 7*day
	if v := r.constitution(0); v.Cooldown != end || v.Vindicated != 3 || v.Shown.Version != 1 {
		t.Fatalf("%+v", v)
	}
	r.open(nil)
	if n, err := deliberatic.CountPending(r.Tx, 10); n != 1 || err != nil {
		t.Errorf("%d rounds wait, %v", n, err)
	}
	_, err := r.Do("dan", deliberatic.KindAmend, obj{"text": rules(2, "resource_cost < 0.4")})
	if refusal, _ := machine.IsRefusal(err); refusal == nil || refusal.Code != deliberatic.CodeCooldown || refusal.Data["wait_ms"] != int64(7*day) {
		t.Fatalf("%v", err)
	}
	r.refused(deliberatic.CodeCooldown, "op", "vote", obj{"version": 2})

	// By hand it takes everybody now.
	r.ratify("op", rules(2, "resource_cost < 0.7"))
	if out := r.ratify("op2", rules(2, "resource_cost < 0.7")); out.InForce || out.Needed != 3 {
		t.Fatalf("%+v", out)
	}

	// The same dissents open no second vote; one during the cooldown does, at its end.
	r.vindicate("dan", 1)
	r.Advance(7*day - 1)
	if v := r.constitution(0); v.Vote != nil || v.Vindicated != 4 {
		t.Fatalf("%+v", v)
	}
	r.Advance(1)
	if v := r.constitution(0); v.Vote == nil || v.Vote.OpenedAt != end {
		t.Fatalf("%+v", v)
	}
	r.Advance(hour) // nobody votes
	if v := r.constitution(0); v.Vote != nil || v.Cooldown != r.Now+7*day {
		t.Fatalf("%+v", v)
	}
	r.Advance(7 * day)
	if v := r.constitution(0); v.Vote != nil || v.Cooldown != 0 {
		t.Fatalf("%+v", v)
	}
	if out := r.ratify("op3", rules(2, "resource_cost < 0.7")); !out.InForce || out.Needed != 2 {
		t.Fatalf("%+v", out)
	}
	if v := r.constitution(0); v.Vindicated != 0 {
		t.Fatalf("%+v", v)
	}
}

func TestAnAmendmentByHandEndsTheVote(t *testing.T) {
	r := newReformed(t)
	r.vindicate("dan", 3)
	r.ballot("dan", deliberatic.KindAmend, obj{"text": rules(2, "resource_cost < 0.4")})
	r.ratify("op", rules(2, "resource_cost < 0.7"))
	r.ratify("op2", rules(2, "resource_cost < 0.7"))
	var closed deliberatic.VoteClosed
	for _, e := range r.Events {
		if e.Type == "deliberatic.vote_closed" {
			closed = e.Data.(deliberatic.VoteClosed)
		}
	}
	if v := r.constitution(0); closed.Result != deliberatic.VoteSuperseded || v.Shown.Version != 2 || v.Vote != nil || v.Vindicated != 0 || v.Cooldown == 0 {
		t.Fatalf("%+v %+v", closed, v)
	}
	// dan's dissents counted for version 2; for the next one others have to.
	r.vindicate("bob", 2)
	r.Advance(7 * day)
	r.vindicate("bob", 1)
	if v := r.constitution(0); v.Vote == nil || v.Vote.Version != 3 {
		t.Fatalf("%+v", v)
	}
	r.refused(machine.CodeNotAuthorized, "dan", "amend", obj{"text": rules(3, "resource_cost < 0.4")})
	r.ballot("bob", deliberatic.KindAmend, obj{"text": rules(3, "resource_cost < 0.4")})
}

// A vote that time has ended may put a version into force before an action that came
// in the same entry.
func TestAnActionFindsAVoteWhoseTimeIsOverEnded(t *testing.T) {
	r := newReformed(t)
	r.vindicate("dan", 3)
	text := rules(2, "resource_cost < 0.4")
	b := r.ballot("dan", deliberatic.KindAmend, obj{"text": text})
	r.ballot("op", deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "dan")})
	delete(r.World.Principals, "op2") // one of two operators is not enough
	delete(r.World.Principals, "op3") // one of one is
	r.open(nil)                       // its window ends first, and uses up the work of the entry
	r.Now += hour
	r.Share = 1
	_, err := r.Do("op", deliberatic.KindRatify, obj{"text": text})
	if refusal, _ := machine.IsRefusal(err); refusal == nil || refusal.Code != deliberatic.CodeWrongVersion {
		t.Fatalf("%v", err)
	}
	r.Tick()
	if v := r.constitution(0); v.Shown.Version != 2 {
		t.Fatalf("%+v", v)
	}
}

func TestWithoutAnAmendmentSectionNothingIsPutToAVote(t *testing.T) {
	r := newRig(t)
	r.vindicate("dan", 3) // no constitution at all
	r.ratify("op", "name: x\nversion: 1\n")
	r.vindicate("dan", 4)
	if v := r.constitution(0); v.Vote != nil || v.Vindicated != 4 {
		t.Fatalf("%+v", v)
	}
}

func TestNobodyCrowdsOutOthersTexts(t *testing.T) {
	r := newReformed(t)
	r.Sound = true
	socks := []string{}
	for i := range deliberatic.MaxTexts + 1 {
		id := fmt.Sprintf("sock%d", i)
		socks = append(socks, id)
		r.World.Principals[id] = machine.Principal{ID: id, Kind: machine.Agent, Operator: "op3", Active: true}
		r.Grant(id, "risk", "1", "1")
	}
	r.World.Principals["op3"] = machine.Principal{ID: "op3", Kind: machine.Operator, Operator: "op3", Active: true}
	round := r.open(nil)
	winner := r.must("ann", round, "yes", 1, obj{"resource_cost": 0.5})
	for _, id := range append(socks, "dan") {
		r.must(id, round, id, 0.1, obj{"resource_cost": 0.5})
	}
	ids := r.view(round).Round.IDs()
	r.done(round, ids...)
	for _, id := range ids[:deliberatic.MajorityOf(len(ids))] {
		r.confirm(id, round, winner, true)
	}
	r.do("op2", "outcome", obj{"round": round, "vindicated": append(socks, "dan")})
	hand := func(id string) obj { return obj{"text": rules(2, "resource_cost < 0.5") + "# " + id + "\n"} }
	r.ballot("op3", deliberatic.KindAmend, hand("op3"))
	for _, id := range socks[1:] {
		r.ballot(id, deliberatic.KindAmend, hand(id))
	}
	r.refused(deliberatic.CodeTooMany, socks[0], "amend", hand(socks[0]))
	if b := r.ballot("dan", deliberatic.KindAmend, hand("dan")); len(b.Texts) != deliberatic.MaxTexts+2 {
		t.Errorf("%d texts", len(b.Texts))
	}
}

func TestAMajorityCarriesATextWhereTheConstitutionSaysSo(t *testing.T) {
	for process, needed := range map[string]int{"majority_vote": 3, "supermajority_vote": 4} {
		r := newRig(t)
		text := func(version int) obj {
			return obj{"text": strings.Replace(rules(version, "resource_cost < 1"), "supermajority_vote", process, 1)}
		}
		r.Must("op", deliberatic.KindRatify, text(1))
		r.Add(machine.Operator, "op2", "op3", "op4", "op5")
		r.manage("op2", "ann")
		r.vindicate("dan", 3)
		b := r.ballot("op", deliberatic.KindAmend, text(2))
		for i, op := range []string{"op", "op2", "op3", "op4"}[:needed] {
			b = r.ballot(op, deliberatic.KindVote, obj{"version": 2, "hash": hashOf(b, "op")})
			if (b.Result == deliberatic.VoteCarried) != (i == needed-1) || b.Needed != needed {
				t.Errorf("%s: %+v", process, b)
			}
		}
	}
}

// Else one operator would have votes opened as often as he likes, and in the cooldown
// after each refuse alone what the others amend by hand.
func TestWhoJudgesHisOwnOpensNoVote(t *testing.T) {
	r := newReformed(t)
	r.manage("op", "ann") // an agent evaluates no round in which its operator has only some participants
	r.Add(machine.Human, "hum")
	r.Add(machine.Agent, "bot")
	for _, by := range []string{"op", "hum", "bot"} { // all of the dissenter's operator
		for range 3 {
			round := r.open(obj{"evaluators": []string{"bot"}, "reviewers": []string{"hum"}, "on_rejected": "human"})
			winner := r.must("ann", round, "yes", 1, obj{"resource_cost": 0.5, "accuracy": 0.5})
			r.done(round, agents...)
			r.confirm("dan", round, winner, false)
			for _, id := range agents[:3] {
				r.confirm(id, round, winner, true)
			}
			r.do(by, "outcome", tool(round, obj{"answer": "no", "unstated": true}))
		}
		if got := r.reforms("op"); got != "" || r.told().Vindicated == nil {
			t.Errorf("%s has opened a vote: %s", by, got)
		}
	}
	r.manage("op2", "ann")
	r.vindicate("dan", 3)
	if r.reforms("op") == "" {
		t.Error("another operator's word opens none")
	}
}
