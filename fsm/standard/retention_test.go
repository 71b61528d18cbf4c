package standard_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"
	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

const day = 24 * time.Hour

// ageing is a state in memory under a clock that tests move, and the segments that have left it.
type ageing struct {
	*testing.T
	f        *fsm.FSM
	tx       machinetest.Mem
	cluster  string
	now      machine.Stamp
	n        int
	leaves   []fsm.Record
	hashes   [][]byte
	segments [][]byte
	dumps    int
	answers  []fsm.Answer
}

func newAgeing(t *testing.T) *ageing { return newAgeingOf(t, newGenesis(t)) }

// newAgeingAt is a state that was founded at an older state-machine version.
func newAgeingAt(t *testing.T, version uint64) *ageing { return newAgeingOf(t, genesisAt(t, version)) }

// setVersion puts a state-machine version in force, without the approvals that an upgrade needs.
func (a *ageing) setVersion(version uint64) {
	a.tx["mmembership\x00fsm_version"] = fmt.Append(nil, version)
}

func newAgeingOf(t *testing.T, g membership.Genesis) *ageing {
	t.Parallel()
	a := &ageing{T: t, tx: machinetest.Mem{}, cluster: g.Hash(), now: machine.Stamp(time.Now().UnixMilli())}
	var err error
	a.f, err = standard.New(nil, nil, 0)
	a.must(err)
	a.must(standard.Init(a.f, a.tx, g))
	a.noteLeaves()
	for _, id := range []string{"ada", "ben", "cyd"} {
		body, err := registry.NewRegister(a.cluster, "op", id, machine.Human, "NAME-"+id, key(id))
		a.must(err)
		a.do("op", "registry.register", body)
		a.do("op", "registry.grant", registry.Grant{Principal: id, Pattern: "*", Authority: registry.NewDecimal("0.9"), Trust: registry.NewDecimal("0.8")})
	}
	return a
}

func (a *ageing) must(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

func (a *ageing) noteLeaves() {
	a.must(fsm.Records(a.tx, uint64(len(a.leaves)), func(r fsm.Record) (bool, error) {
		text, err := fsm.RecordText(a.tx, r.Index)
		a.leaves, a.hashes = append(a.leaves, r), append(a.hashes, rfc6962.DefaultHasher.HashLeaf(text))
		return true, err
	}))
}

func (a *ageing) apply(actions ...[]byte) fsm.Outcome {
	a.Helper()
	genesis, _ := hex.DecodeString(a.cluster)
	p := fsm.Decode(fsm.Entry{Genesis: [32]byte(genesis), Epoch: 1, Stamp: a.now, Actions: actions}.Encode())
	out, err := a.f.Apply(a.tx, p)
	a.must(err)
	a.answers = append(a.answers, out.Answers...)
	if a.noteLeaves(); out.Dump {
		a.dumps++
	}
	if out.Archived != nil {
		var logged archive.Archived
		a.must(json.Unmarshal(out.Records[1].Data, &logged))
		s, err := archive.DecodeSegment(out.Archived)
		if a.must(err); !logged.Matches(s) || logged.Leaves > 2048 {
			a.Fatalf("the segment is not the logged one, or too long: %+v", logged)
		}
		a.segments = append(a.segments, out.Archived)
	}
	return out
}

// actionID is the id that the nth action gets at the present time.
func (a *ageing) actionID(n int) string {
	return ulid.MustNew(uint64(a.now), bytes.NewReader(fmt.Appendf(nil, "%010d", n))).String()
}

func (a *ageing) sign(actor, kind string, body any) []byte {
	a.n++
	signer := key(actor)
	if strings.HasPrefix(actor, "node") {
		actor = signer.Public().PeerID()
	}
	action, err := signer.Sign(a.cluster, a.actionID(a.n), kind, actor, body)
	a.must(err)
	text, err := action.Encode()
	a.must(err)
	return text
}

func (a *ageing) do(actor, kind string, body any) (id string) {
	a.Helper()
	answer := a.apply(a.sign(actor, kind, body)).Answers[0]
	if answer.Refusal != nil {
		a.Fatalf("%s: %v", kind, answer.Refusal)
	}
	return answer.ActionID
}

func (a *ageing) refused(code, actor, kind string, body any) {
	a.Helper()
	if r := a.apply(a.sign(actor, kind, body)).Answers[0].Refusal; r == nil || r.Code != code {
		a.Errorf("%s: got %v, want %s", kind, r, code)
	}
}

// wait lets time pass, with an entry whenever something is due.
func (a *ageing) wait(d time.Duration) {
	a.Helper()
	end := a.now + machine.Stamp(d.Milliseconds())
	for range 1000 {
		next, ok, err := a.f.Next(a.tx)
		if a.must(err); !ok || next > end {
			a.now = end
			return
		}
		a.now = max(a.now, next)
		a.apply()
	}
	a.Fatal("something stays due")
}

func (a *ageing) status() (s retention.Status) {
	text, err := a.f.Query(a.tx, "retention.status", "op", nil)
	a.must(err)
	a.must(json.Unmarshal(text, &s))
	return s
}

// whole is the state with all segments put back.
func (a *ageing) whole() machine.Tx {
	tx, err := fsm.Unarchived(a.tx, a.segments...)
	a.must(err)
	return tx
}

// decision is an ended decision, each of whose texts has its mark in it.
type decision struct {
	archive.Subject
	mark  string
	reads map[string]object // queries that show it
}

// decide ends one decision of each protocol.
func (a *ageing) decide(tag string) []decision {
	m := "AGORA-" + tag
	a.do("ada", "agora.propose", object{"id": tag, "action": object{"pay": m}, "voters": []string{"ada", "ben"}, "vetoers": []string{"cyd"}, "quorum": object{"type": "count", "value": 2}, "autoEvaluate": true})
	round := object{"roundId": "ada/" + tag}
	a.do("ben", "agora.vote", object{"roundId": "ada/" + tag, "choice": "no", "reason": m})
	a.do("cyd", "agora.veto", object{"roundId": "ada/" + tag, "reason": m})
	all := []decision{{archive.Subject{Kind: "agora", ID: "ada/" + tag}, m, map[string]object{"agora.get": round, "agora.dissents": round}}}

	m = "ACP-" + tag
	id := a.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": object{"do": m}, "quorum": 1})
	a.do("ben", "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 1, "reason": m})
	all = append(all, decision{archive.Subject{Kind: "acp", ID: id}, m, map[string]object{"acp.get": {"proposal_id": id}}})

	m = "BOUNCE-" + tag
	id = a.do("ada", "bounce.start", object{"document": m + "\n", "task": m, "agents": []string{"ben", "cyd"}, "passes": 2})
	a.do("ada", "bounce.abort", object{"run": id, "reason": m})
	all = append(all, decision{archive.Subject{Kind: "bounce", ID: id}, m, map[string]object{"bounce.get": {"run": id}, "bounce.entry": {"run": id, "call": 0}}})

	m = "ROUND-" + tag
	id = a.do("op", "deliberatic.open", object{"title": m, "question": m, "domain": "ops", "participants": []string{"ada", "ben", "cyd"}})
	winner := a.do("ada", "deliberatic.position", object{"round": id, "answer": m, "text": m, "evidence": []object{{"type": "performance", "value": 0.9, "confidence": 0.1}}})
	loser := a.do("ben", "deliberatic.position", object{"round": id, "answer": "not " + m, "evidence": []object{{"type": "performance", "value": 0.2, "confidence": 0.1}}})
	a.do("cyd", "deliberatic.challenge", object{"round": id, "target": loser, "text": m})
	for _, who := range []string{"ada", "ben", "cyd"} {
		a.do(who, "deliberatic.done", object{"round": id})
	}
	for _, who := range []string{"ben", "ada", "cyd"} {
		a.do(who, "deliberatic.confirm", object{"round": id, "winner": winner, "accept": who != "ben"})
	}
	a.do("op", "deliberatic.outcome", object{"round": id, "answer": "not " + m, "reference": m})
	round = object{"round": id}
	return append(all, decision{archive.Subject{Kind: "deliberatic", ID: id}, m, map[string]object{"deliberatic.get": round, "deliberatic.export": round, "deliberatic.explain": round}})
}

// read is what each query of the decisions responds, or its refusal's code.
func (a *ageing) read(tx machine.Tx, decisions ...decision) map[string]string {
	got := map[string]string{}
	for _, d := range decisions {
		for query, params := range d.reads {
			text, _ := json.Marshal(params)
			out, err := a.f.Query(tx, query, "ada", text)
			if r, ok := machine.IsRefusal(err); ok {
				out, err = []byte(r.Code), nil
			}
			a.must(err)
			got[query+" "+d.ID] = string(out)
		}
	}
	return got
}

func (a *ageing) wantAll(code string, got map[string]string) {
	a.Helper()
	for query, out := range got {
		if out != code {
			a.Errorf("%s: got %.80s, want %s", query, out, code)
		}
	}
}

// holding lists the keys that have a text in them or in their values.
func (a *ageing) holding(text string) (keys []string) {
	for k, v := range a.tx {
		if strings.Contains(k, text) || bytes.Contains(v, []byte(text)) {
			keys = append(keys, fmt.Sprintf("%.70q", k))
		}
	}
	return slices.Sorted(slices.Values(keys))
}

// checkLog audits the state as a backup is, and proves every leaf with the segments that it needs.
func (a *ageing) checkLog() {
	a.Helper()
	audit := fsm.NewAudit()
	a.must(a.tx.Range(nil, nil, func(k, v []byte) (bool, error) { _, err := audit.Add(k, v); return true, err }))
	head, err := audit.Head()
	a.must(err)
	root, _ := hex.DecodeString(head.Root)
	for index := range head.Size {
		p, err := fsm.Inclusion(a.tx, index, head.Size)
		if segment, needed := archive.Needed(err); needed && movable(a.leaves[index]) {
			tx, failed := fsm.Unarchived(a.tx, a.segments[segment-1])
			a.must(failed)
			p, err = fsm.Inclusion(tx, index, head.Size)
		}
		a.must(err)
		var path [][]byte
		for _, text := range p.Hashes {
			hash, _ := hex.DecodeString(text)
			path = append(path, hash)
		}
		if err := proof.VerifyInclusion(rfc6962.DefaultHasher, index, head.Size, a.hashes[index], path, root); err != nil {
			a.Fatalf("leaf %d: %v", index, err)
		}
	}
	for seq := range head.Seq {
		c, _, err := fsm.CheckpointAt(a.tx, seq)
		a.must(err)
		if root, err := fsm.RootAt(a.tx, c.Size); err != nil || root != c.Root {
			a.Fatalf("the root after entry %d is not known: %v", seq, err)
		}
	}
}

func movable(r fsm.Record) bool {
	return r.Type != "genesis" && !strings.HasPrefix(r.Type, "registry.") && !strings.HasPrefix(r.Type, "membership.")
}

func TestNothingIsArchivedByDefault(t *testing.T) {
	a := newAgeing(t)
	decisions := a.decide("one")
	before := a.read(a.tx, decisions...)
	a.wait(10_000 * day)
	if !maps.Equal(a.read(a.tx, decisions...), before) || len(a.holding("mretention")) > 0 {
		t.Errorf("the state has changed: %+v", a.status())
	}
}

func TestEndedDecisionsMoveToSegmentsAndReadAsBefore(t *testing.T) {
	a := newAgeing(t)
	old := a.decide("old")
	a.do("ada", "agora.propose", object{"id": "open", "action": object{}, "voters": []string{"ben"}, "quorum": object{"type": "count", "value": 1}, "autoEvaluate": true})
	before := a.read(a.tx, old...)
	a.wait(20 * day)
	a.do("op", "membership.retain", archive.Policy{AfterMS: (30 * day).Milliseconds()})
	young := a.decide("young")
	youngBefore := a.read(a.tx, young...)
	if a.wait(10*day - time.Second); a.status().Segments > 0 {
		t.Fatal("a decision was archived before its age")
	}
	a.wait(5 * day)

	if s := a.status(); s.Decisions != 4 || s.Segments != 1 || a.dumps != 1 {
		t.Fatalf("got %+v after %d snapshots, want four decisions in one segment after one", s, a.dumps)
	}
	a.wantAll(archive.CodeArchived, a.read(a.tx, old...))
	for query, got := range a.read(a.whole(), old...) {
		if got != before[query] || !strings.HasPrefix(got, "{") {
			t.Errorf("%s: got %s from the archive, want %s", query, got, before[query])
		}
	}
	for _, d := range old {
		left := slices.DeleteFunc(a.holding(d.ID), func(key string) bool { // tombstones, Agora's ids and the rating history stay
			return strings.Contains(key, `\x00\xff`) || strings.HasPrefix(key, `"magora\x00n/`) || strings.HasPrefix(key, `"mdeliberatic\x00H`) || strings.HasPrefix(key, `"i`)
		})
		if len(left) > 0 {
			t.Errorf("of %v the state still has %v", d.Subject, left)
		}
	}
	if !maps.Equal(a.read(a.tx, young...), youngBefore) {
		t.Error("a younger decision has changed")
	}
	a.checkLog()
	a.refused(machine.CodeAlreadyExists, "ada", "agora.propose", object{"id": "old", "action": object{}, "voters": []string{"ben"}, "quorum": object{"type": "count", "value": 1}})
	a.refused(archive.CodeArchived, "op", "deliberatic.outcome", object{"round": old[3].ID, "answer": 1})

	a.do("ben", "agora.vote", object{"roundId": "ada/open", "choice": "yes"})
	a.wait(100 * day)
	if _, due, _ := a.f.Next(a.tx); a.status().Decisions != 9 || due {
		t.Errorf("got %+v, and due is %t; want nine decisions and an idle cluster", a.status(), due)
	}
	a.decide("later")
	if a.wait(35 * day); a.status().Decisions != 13 {
		t.Errorf("got %+v, want the decisions after an idle time too", a.status())
	}
	a.checkLog()
}

func TestRetentionCanBeTurnedOff(t *testing.T) {
	a := newAgeing(t)
	a.refused(machine.CodeOutOfRange, "op", "membership.retain", archive.Policy{AfterMS: 999})
	a.refused(machine.CodeNotAuthorized, "ada", "membership.retain", archive.Policy{AfterMS: 1000})
	a.do("op", "membership.retain", archive.Policy{AfterMS: day.Milliseconds()})
	a.decide("one")
	a.wait(time.Hour)
	a.do("op", "membership.retain", archive.Policy{})
	a.decide("two")
	if a.wait(10 * day); a.status().Segments > 0 {
		t.Errorf("got %+v, want nothing archived", a.status())
	}
}

func TestAProposalIsArchivedByItsLastDecisionAndKeepsItsRequirements(t *testing.T) {
	a := newAgeing(t)
	a.do("op", "membership.retain", archive.Policy{AfterMS: (8 * day).Milliseconds()})
	child := a.decide("child")[3]
	id := a.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": object{}, "quorum": 2, "requires": []object{{"protocol": "deliberatic", "id": child.ID, "answer": child.mark}}})
	parent := decision{reads: map[string]object{"acp.get": {"proposal_id": id}}}
	a.do("ada", "acp.escalate", object{"proposal_id": id})
	a.wait(7 * day)
	a.do("ben", "acp.resolve", object{"proposal_id": id, "outcome": "rejected"})
	before := a.read(a.tx, parent)
	if a.wait(3 * day); a.status().Decisions != 4 || !maps.Equal(a.read(a.tx, parent), before) {
		t.Fatalf("got %+v and %v, want the child archived and the parent as before", a.status(), a.read(a.tx, parent))
	}
	a.wait(7 * day)
	if a.wantAll(archive.CodeArchived, a.read(a.tx, parent)); !maps.Equal(a.read(a.whole(), parent), before) {
		t.Errorf("got %v from the archive, want %v", a.read(a.whole(), parent), before)
	}
}

func TestALongLogIsArchivedInBoundedSegments(t *testing.T) {
	testmode.E2E(t)
	a := newAgeing(t)
	for range 3 {
		var actions [][]byte
		for n := range 400 {
			actions = append(actions, a.sign("ada", "acp.submit", object{"type": "observation", "domain": "ops", "payload": object{"n": n}}))
		}
		a.apply(actions...)
	}
	a.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
	a.wait(time.Minute)
	if s := a.status(); s.Decisions != 1200 || s.Segments != 2 {
		t.Errorf("got %+v, want 1200 decisions in a full segment and another", s)
	}
}

func TestAnErasedDecisionLeavesNoTextAndAllProofsHold(t *testing.T) {
	a := newAgeing(t)
	gone, kept := a.decide("gone"), a.decide("kept")
	before := a.read(a.tx, kept...)
	for _, d := range gone {
		if len(a.holding(d.mark)) == 0 {
			t.Fatalf("the state never had %s", d.mark)
		}
		a.do("op", "membership.erase", d.Subject)
	}
	a.wait(10 * time.Second)
	for _, d := range gone {
		if left := a.holding(d.mark); len(left) > 0 {
			t.Errorf("%s is still in %v", d.mark, left)
		}
	}
	if a.wantAll(archive.CodeErased, a.read(a.tx, gone...)); !maps.Equal(a.read(a.tx, kept...), before) {
		t.Error("another decision has changed")
	}
	a.refused(archive.CodeErased, "op", "membership.erase", gone[0].Subject)
	a.checkLog()

	a.do("node", "retention.purged", retention.Purged{Erasure: 4})
	a.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
	a.wait(time.Minute)
	a.do("op", "membership.erase", kept[0].Subject)
	a.wait(10 * time.Second)
	a.wantAll(archive.CodeErased, a.read(a.tx, kept[0]))
	a.checkLog()
}

func TestALargeDecisionIsErasedOverSeveralEntries(t *testing.T) {
	a := newAgeing(t)
	a.do("ada", "agora.propose", object{"id": "long", "action": object{}, "voters": []string{"ben"}, "vetoers": []string{"cyd"}, "quorum": object{"type": "count", "value": 1}})
	var vetoes [][]byte
	for range 600 {
		vetoes = append(vetoes, a.sign("cyd", "agora.veto", object{"roundId": "ada/long", "reason": "SECRET"}))
	}
	a.apply(vetoes...)
	a.do("ada", "agora.evaluate", object{"roundId": "ada/long"})
	a.do("op", "membership.erase", archive.Subject{Kind: "agora", ID: "ada/long"})
	a.wait(10 * time.Second)
	left := slices.DeleteFunc(a.holding(`"ada/long"`), func(key string) bool { return !strings.HasPrefix(key, `"i`) })
	if left = append(left, a.holding("SECRET")...); len(left) > 0 || a.status().Erasures[0].Leaves != 603 { // with the opening, the end and the summary
		t.Errorf("got %+v with %v left, want 603 erased leaves and no response", a.status(), left)
	}
	if r := a.apply(vetoes[599]).Answers[0].Refusal; r == nil || r.Code != archive.CodeErased {
		t.Errorf("a repeated action: got %v, want erased", r)
	}
}

func TestOnlyWhatHasEndedAndIsNoOperatorCanBeErased(t *testing.T) {
	a := newAgeing(t)
	a.do("ada", "agora.propose", object{"id": "open", "action": object{}, "voters": []string{"ben"}, "quorum": object{"type": "count", "value": 1}})
	for subject, code := range map[archive.Subject]string{
		{Kind: "agora", ID: "ada/open"}: archive.CodeNotEnded,
		{Kind: "acp", ID: a.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": object{}, "quorum": 1})}:    archive.CodeNotEnded,
		{Kind: "bounce", ID: a.do("ada", "bounce.start", object{"document": "x", "agents": []string{"ben", "cyd"}, "passes": 2})}:      archive.CodeNotEnded,
		{Kind: "deliberatic", ID: a.do("op", "deliberatic.open", object{"title": "?", "participants": []string{"ada", "ben", "cyd"}})}: archive.CodeNotEnded,
		{Kind: "agora", ID: "ada/none"}:  machine.CodeNotFound,
		{Kind: "principal", ID: "none"}:  machine.CodeNotFound,
		{Kind: "principal", ID: "op"}:    machine.CodeNotAuthorized,
		{Kind: "webhook", ID: "ada/one"}: machine.CodeMalformed,
	} {
		a.refused(code, "op", "membership.erase", subject)
	}
}

func TestAnErasedNameLeavesTheStateAndItsKeyIsRestated(t *testing.T) {
	a := newAgeing(t)
	held, err := registry.NewHeldKey(a.cluster, "ben", key("client"))
	a.must(err)
	a.do("ben", "registry.delegate", registry.Delegate{HeldKey: held, Name: "NAME-ben's laptop", Scope: []string{"agora"}, LifeMS: 600_000})
	a.do("op", "registry.revoke", object{"id": "ben", "reason": "NAME-ben has left"})
	a.do("op", "membership.erase", archive.Subject{Kind: "principal", ID: "ben"})
	a.wait(10 * time.Second)
	if left := a.holding("NAME-ben"); len(left) > 0 || len(a.holding("NAME-ada")) != 3 {
		t.Errorf("ben's name is in %v and ada's in %v; want none, and a record, a leaf and a response", left, a.holding("NAME-ada"))
	}
	restated := slices.DeleteFunc(slices.Clone(a.leaves), func(r fsm.Record) bool { return r.Type != archive.RestatedEvent })
	if len(restated) != 2 || !bytes.Contains(restated[0].Data, []byte(key("ben").Public().KID())) {
		t.Errorf("got %v, want ben's two keys", restated)
	}
	a.checkLog()

	dumps := a.dumps
	if a.wait(5 * time.Minute); a.status().Erasures[0].Complete || a.dumps != dumps+4 {
		t.Errorf("got %+v and %d more snapshots, want it incomplete and four at doubling intervals", a.status(), a.dumps-dumps)
	}
	a.refused(machine.CodeOutOfRange, "node", "retention.purged", retention.Purged{Erasure: 2})
	a.do("node", "retention.purged", retention.Purged{Erasure: 1})
	if _, due, _ := a.f.Next(a.tx); !a.status().Erasures[0].Complete || due {
		t.Errorf("got %+v, and due is %t; want it complete", a.status(), due)
	}
}

// A link's checkpoint is of the end of an entry, whose last leaves may be archived.
func TestLeavesThatStayAreProvableUnderTheHeadThatEndedAnEpoch(t *testing.T) {
	a := newAgeing(t)
	a.decide("before")
	out := a.apply(a.sign("op", "registry.grant", registry.Grant{Principal: "ada", Pattern: "x", Authority: registry.NewDecimal("1"), Trust: registry.NewDecimal("1")}),
		a.sign("ada", "acp.submit", object{"type": "observation", "domain": "ops", "payload": object{}}))
	own, _, err := a.f.View(a.tx, "membership")
	a.must(err)
	a.must(machine.Save(own, fmt.Sprintf("e/%020d", 2), object{"epoch": 2, "seq": out.Head.Seq, "voters": []object{{"operator": "op"}}}))
	a.must(own.Put([]byte("epoch"), []byte("2")))
	a.decide("after")
	a.do("op", "membership.retain", archive.Policy{AfterMS: 1000})
	a.wait(time.Minute)
	if p, err := fsm.Inclusion(a.tx, out.Records[1].Index, out.Head.Size); err != nil || p.Root != out.Head.Root || a.status().Decisions != 9 {
		t.Errorf("got %+v (%v) with %+v, want a proof without the archive", p, err, a.status())
	}
}

func TestADecisionThatTheStateDoesNotKnowIsErasedOnlyAsLeftBehind(t *testing.T) {
	const kind = "membership.erase_left_behind"
	a := running(t)
	a.do("ada", "agora.propose", vote("open", day))
	a.refused(archive.CodeNotEnded, "op", kind, archive.Subject{Kind: "agora", ID: "ada/open"})
	a.refused(machine.CodeNotFound, "op", kind, archive.Subject{Kind: "principal", ID: "none"})
	for _, protocol := range []string{"acp", "agora", "deliberatic", "bounce"} {
		subject := archive.Subject{Kind: protocol, ID: "ada/none"}
		a.do("op", kind, subject)
		a.wait(time.Minute)
		a.refused(archive.CodeErased, "op", kind, subject)
	}
	if got := a.status().Erasures; len(got) != 4 {
		t.Errorf("the erasures are %+v", got)
	}
}
