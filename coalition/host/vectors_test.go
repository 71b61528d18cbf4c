package host_test

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle/lifecycletest"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
)

func TestVectorsLifecycle(t *testing.T) {
	if runCases(t, feature.Latest, vectors.LoadIn(t, "../lifecycle/testdata", "lifecycle")) == 0 {
		t.Error("no case ran")
	}
}

// A case with two faults shows their order only if the later one, alone, is refused too.
func TestEachInjectedFaultIsRefusedByItself(t *testing.T) {
	for _, fault := range append([]string{"stage_mismatch", "not_a_decider", "scope_violation", "deadline_exceeded", "stale_subject"}, spoiled...) {
		expectFirst(t, feature.Latest, "decide", fault)
	}
	for _, fault := range []string{"not_authorized", "scope_violation", "deadline_exceeded"} {
		expectFirst(t, feature.Latest, "answer", fault)
	}
}

func TestAPackJudgesBeforeTheSteward(t *testing.T) {
	expectFirst(t, feature.Latest, "observe", "pack_violation", "steward_blocked")
}

func TestLatenessComesBeforeScopeOnlyForAnswersFromVersion5(t *testing.T) {
	expectFirst(t, feature.Latest, "answer", "deadline_exceeded", "scope_violation")
	expectFirst(t, feature.LateAnswers, "answer", "deadline_exceeded", "scope_violation")
	expectFirst(t, feature.LateAnswers-1, "answer", "scope_violation", "deadline_exceeded")
	expectFirst(t, feature.Latest, "decide", "scope_violation", "deadline_exceeded")
}

// expectFirst checks that a message with these faults is refused for the first.
func expectFirst(t *testing.T, version uint64, message string, faults ...string) {
	t.Helper()
	file := vectors.As[struct{ IDs map[string]string }](t, vectors.LoadIn(t, "../lifecycle/testdata", "lifecycle"))
	one := map[string]any{"id": message + "-" + faults[0], "kind": "check_order", "message": message, "faults": faults, "expect": faults[0]}
	if runCases(t, version, canon.MustMarshal(map[string]any{"ids": file.IDs, "cases": []any{one}})) != 1 {
		t.Errorf("%s with %v did not run", message, faults)
	}
}

func runCases(t *testing.T, version uint64, file []byte) (ran int) {
	defer host.Judge()() // the cases know no Steward, and share tasks unfairly
	begun := newWorld(t)
	begun.Sound, begun.Version = true, version
	begun.found()
	known := map[string]moment{}
	return lifecycletest.Run(t, file, func(t *testing.T, id string) lifecycletest.Host {
		return &scripted{w: begun.copy(t), id: id, known: known, left: begun}
	})
}

// scripted is a whole host, above this machine, for the protocol's cases.
type scripted struct {
	w  *world
	id string

	known map[string]moment // what messages led to, by all of them
	story string            // those so far
	left  *world            // as the last of them left it; nil once a case has changed the state itself
}

// moment is what a message leads to.
type moment struct {
	world *world
	code  coalition.Code
}

// Send plays what several cases begin with only once.
func (h *scripted) Send(m lifecycletest.Message) coalition.Code {
	if h.left == nil || len(m.Faults) > 0 || !maps.EqualFunc(h.w.Tx, h.left.Tx, bytes.Equal) {
		h.left = nil
		return h.send(m)
	}
	h.story = canonHash(h.story + string(canon.MustMarshal(m)))
	next, ok := h.known[h.story]
	if !ok {
		next.code = h.send(m)
		next.world = h.w.copy(h.w.T)
		h.known[h.story] = next
	}
	h.w, h.left = next.world.copy(h.w.T), next.world
	return next.code
}

func (h *scripted) Tx() machine.Tx { return h.w.Tx }

// spoiled are the refusals that spoil can cause. Package api/a2a checks extension_not_activated, before the host.
var spoiled = []string{
	"sender_mismatch", "duplicate_mismatch", "rate_limited", "schema_invalid", "unknown_participant", "bad_signature",
	"not_authorized", "pack_violation", "steward_blocked",
}

func (h *scripted) Injects(fault string) bool {
	return fault == "true_duplicate" || slices.Contains(spoiled, fault)
}

func (h *scripted) send(m lifecycletest.Message) coalition.Code {
	h.w.Now = m.At
	if m.From == coalition.HostParticipant {
		return h.originate(m)
	}
	p := h.w.person(m.From)
	h.admit(p)
	e := h.w.envelope(p, h.id, m.Scope)
	if m.ID != "" {
		e.EventID = m.ID
	}
	b := h.spoil(p, e, m)
	before, err := h.w.read().Head(h.id)
	if err != nil {
		h.w.T.Fatal(err)
	}
	_, code := h.w.send(b)
	after, err := h.w.read().Head(h.id)
	if err != nil {
		h.w.T.Fatal(err)
	}
	if code == "" && after.Size == before.Size {
		return lifecycletest.Duplicate
	}
	return code
}

// admit gives somebody a seat, without which there is no connection.
func (h *scripted) admit(p *person) {
	if p.token != "" {
		return
	}
	key := secret(h.w.T, "invitation of "+p.id)
	h.w.Must(opener, host.KindInvite, host.Invite{Coalition: h.id, Invitations: []host.Invited{{Participant: p.id, Key: x(key)}}})
	h.w.Must(h.w.nodes[0], host.KindRedeem, h.w.redeem(p, key))
}

func (h *scripted) originate(m lifecycletest.Message) coalition.Code {
	payload := canon.MustMarshal(m.Payload)
	var err error
	var text json.RawMessage
	switch head, _ := h.w.read().Head(h.id); {
	case m.Type == coalition.TypeProjection || m.Type == coalition.TypeReceipt || m.Type == coalition.TypeError:
		return "" // answers, which are no part of the log
	case head == nil:
		h.w.ID = h.id
		_, err = h.w.Do(opener, host.KindCreate, host.Create{Charter: payload})
	default:
		text, err = h.w.Do(opener, host.KindOriginate, host.Originate{Coalition: h.id, Type: m.Type, Payload: payload, Scope: &m.Scope})
	}
	if err == nil {
		if last := h.w.signAll(); last.Refused != nil {
			h.w.T.Fatalf("asked for, and then refused: %+v; %s", last.Refused, text)
		}
		h.revise(m.Payload)
	}
	return coalition.Code(codeOf(err))
}

// revise gives a plan that a case begins with the revisions behind it: the host
// counts them itself.
func (h *scripted) revise(payload any) {
	p, _ := payload.(coalition.Propose)
	for _, plan := range p.Plans {
		key := "life/" + h.id + "/s/p" + plan.PlanID
		record, err := machine.Load[map[string]any](h.w.Tx, key)
		if err != nil || record == nil {
			h.w.T.Fatal(key, err)
		}
		if (*record)["revision"] = plan.Revision; plan.Revision > 1 {
			if err := machine.Save(h.w.Tx, key, record); err != nil {
				h.w.T.Fatal(err)
			}
		}
	}
}

// spoil signs a message with the faults that a case wants.
func (h *scripted) spoil(p *person, e coalition.Envelope, m lifecycletest.Message) host.Received {
	w := h.w
	body := m.Payload
	has := func(fault string) bool { return slices.Contains(m.Faults, fault) }
	if has("duplicate_mismatch") {
		charter := firstEvent(w, h.id)
		e.EventID = charter
	}
	if has("true_duplicate") {
		b := w.say(p, e, body)
		if _, code := w.send(b); code != "" {
			w.T.Fatal(code)
		}
	}
	if has("sender_mismatch") {
		e.OnBehalfOf = "p1"
		if p.id == "p1" {
			e.OnBehalfOf = "p2"
		}
	}
	b := w.say(p, e, body)
	text := edit(w.T, b.Envelope, func(top, payload map[string]any) {
		if has("schema_invalid") {
			payload["reason"] = "because"
		}
		if has("bad_signature") {
			top["sig"] = "e30..AAAA"
		}
		if m.Type == coalition.TypeJoin && has("not_authorized") {
			payload["card_url"] = "https://other.example/card.json"
		}
	})
	if has("pack_violation") {
		h.bindPackAgainst(m.Type)
	}
	if has("steward_blocked") {
		w.T.Cleanup(host.Judge(steward.Policy{ID: "none", AppliesTo: []coalition.Type{m.Type}, Then: steward.Block, When: func(*steward.Message) steward.Match { return steward.Match{Holds: true} }}))
	}
	w.change(h.id, p.id, func(seat *host.Seat) {
		seat.Left = seat.Left || has("unknown_participant")
		if has("rate_limited") {
			seat.Spend(machine.PrincipalQuota.Actions, w.Now)
		}
	})
	return w.parcel(p, h.id, text)
}

// bindPackAgainst binds a pack that blocks a type. Bound by the charter, it would block the case's preparation too.
func (h *scripted) bindPackAgainst(kind coalition.Type) {
	pack := `{"name": "strict", "version": "1.0.0", "strategy": {"allocation": "auction"},
		"roles": [{"id": "member", "may": ["charter", "offer", "decide", "commit"]}],
		"policies": [{"id": "none", "applies_to": ["` + string(kind) + `"], "when": {"any_text_matches": ["."]},
			"then": "block", "explain": "No."}]}`
	var installed struct{ Hash string }
	decode(h.w.T, h.w.Must("op", host.KindInstallPack, host.InstallPack{Pack: json.RawMessage(pack)}), &installed)
	if err := host.BindPack(h.w.Tx, h.id, installed.Hash); err != nil {
		h.w.T.Fatal(err)
	}
}

func firstEvent(w *world, id string) (name string) {
	err := w.read().Log(id, coalition.HostParticipant, 0, func(d host.Delivery) (bool, error) {
		name = d.Message.EventID
		return false, nil
	})
	if err != nil {
		w.T.Fatal(err)
	}
	return name
}

// edit changes an envelope as JSON.
func edit(t testing.TB, e host.Parcel, change func(envelope, payload map[string]any)) []byte {
	t.Helper()
	text, err := e.MarshalJSON()
	if err != nil {
		t.Fatal(err)
	}
	var top map[string]any
	decode(t, text, &top)
	change(top, top["payload"].(map[string]any))
	return canon.MustMarshal(top)
}

func TestVectorsEnvelopeDuplicates(t *testing.T) {
	file := vectors.As[struct {
		Keys []struct {
			ID, Participant, Seed string
			CardURL               string `json:"card_url"`
		}
		Cases []struct {
			ID, Kind, First, Second, Expect string
			AuthenticatedSecond             string `json:"authenticated_second"`
		}
	}](t, vectors.Load(t, "envelope"))
	ran := 0
	for _, c := range file.Cases {
		if c.Kind != "duplicate" {
			continue
		}
		ran++
		t.Run(c.ID, func(t *testing.T) {
			w := newWorld(t)
			w.found()
			first, err := coalition.Read([]byte(c.First))
			if err != nil {
				t.Fatal(err)
			}
			for _, k := range file.Keys {
				if k.CardURL == "" || k.Participant == "" || k.Participant == "host" {
					continue
				}
				seed, _ := hex.DecodeString(k.Seed)
				p := w.person(k.Participant)
				if p.key, err = sign.KeyFromSeed(seed); err != nil {
					t.Fatal(err)
				}
				p.card, p.kid, p.agent = k.CardURL, p.key.KID(), speaker(t, p.key, p.key.KID())
			}
			second, err := coalition.Receive([]byte(c.Second))
			if err != nil {
				t.Fatal(err)
			}
			if second.OnBehalfOf != first.OnBehalfOf {
				w.person(second.OnBehalfOf).card = second.Sender // whose key the file does not give
			}
			w.ID = first.CoalitionID
			id := w.open(charter("p1"), "p1", "p2")
			w.seat(id, "p1", "p2")
			about := need("A stall")
			about["need_id"] = first.Body().(coalition.Offer).Target.ID
			w.originate(id, coalition.TypeNeed, about, &everybody)

			done, code := w.send(w.parcel(w.person("p2"), id, first.Text()))
			if code != "" {
				t.Fatal(code)
			}
			size := len(w.Tx)
			sender := cmp.Or(c.AuthenticatedSecond, second.OnBehalfOf)
			again, code := w.send(w.parcel(w.person(sender), id, []byte(c.Second)))
			switch {
			case c.Expect == "acknowledge_again" && (code != "" || again != done):
				t.Errorf("got %+v, %s; first %+v", again, code, done)
			case c.Expect != "acknowledge_again" && string(code) != c.Expect:
				t.Errorf("got %q, want %s", code, c.Expect)
			case size != len(w.Tx):
				t.Error("something was written")
			}
		})
	}
	if ran == 0 {
		t.Error("no case ran")
	}
}
