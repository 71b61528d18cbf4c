package standard_test

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// However much falls due at once, after an outage or by malice, each entry does
// a share of it, so that writes do not wait for all, and nothing is left out.
func TestWhatFallsDueAtOnceIsSpreadOverEntries(t *testing.T) {
	w := newWorld(t)
	const rounds, batch = 1500, 250
	for range rounds / batch {
		var actions [][]byte
		for range batch {
			actions = append(actions, w.action("author", "agora.propose", map[string]any{"action": map[string]any{}, "voters": []string{"author"},
				"quorum": map[string]any{"type": "count", "value": 1}, "timeoutMs": 600_000}))
		}
		w.mustApply(w.entry(actions...))
	}
	e, err := fsm.DecodeEntry(w.entry())
	if err != nil {
		t.Fatal(err)
	}
	e.Stamp = machine.Stamp(time.Now().Add(11 * time.Minute).UnixMilli())
	entries, ended := 0, 0
	for ; ended < rounds; entries++ {
		out := w.mustApply(e.Encode())
		n := 0
		for _, r := range out.Records {
			if r.Type == "agora.resolved" {
				n++
			}
		}
		if n == 0 || n > rounds/2 || !out.Settled {
			t.Fatalf("entry %d ends %d of %d rounds, settled %v", entries+1, n, rounds, out.Settled)
		}
		ended += n
	}
	if out := w.mustApply(e.Encode()); len(out.Records) != 1 || out.Settled || ended != rounds {
		t.Fatalf("%d of %d rounds have ended, and %d events are left", ended, rounds, len(out.Records)-1)
	}
}

// A new voter freezes every frozen round again, a share in each entry.
func TestRoundsThatNewVotersTakeOverAreSpreadOverEntries(t *testing.T) {
	w := newWorld(t)
	authors := []string{"v1", "v2", "v3"}
	w.register(authors...)
	const rounds, batch = 400, 50
	for range rounds / batch {
		var opens, positions [][]byte
		for range batch {
			opens = append(opens, w.action("author", "deliberatic.open", object{"title": "?", "participants": authors, "windows": object{"collect_ms": 600_000, "evidence_ms": 1}}))
		}
		for _, a := range w.mustApply(w.entry(opens...)).Answers {
			for i, who := range authors[:2] {
				positions = append(positions, w.action(who, "deliberatic.position", object{"round": a.ActionID, "answer": i}))
			}
		}
		w.mustApply(w.entry(positions...))
	}
	at := machine.Stamp(time.Now().Add(11 * time.Minute).UnixMilli())
	freezes := func(actions ...[]byte) (n int, settled bool) {
		e, err := fsm.DecodeEntry(w.entry(actions...))
		if err != nil {
			t.Fatal(err)
		}
		at++
		e.Stamp = at
		out := w.mustApply(e.Encode())
		for _, r := range out.Records {
			if r.Type == "deliberatic.frozen" {
				n++
			}
		}
		return n, out.Settled
	}
	for left := rounds; left > 0; {
		n, _ := freezes()
		left -= n
	}
	if n, _ := freezes(w.joins("second")...); n != 0 {
		t.Fatalf("the entry that begins the epoch freezes %d rounds", n)
	}
	for left := rounds; left > 0; {
		n, settled := freezes()
		if n == 0 || n > rounds/2 || !settled {
			t.Fatalf("an entry freezes %d of the %d rounds that are left, settled %v", n, left, settled)
		}
		left -= n
	}
	if n, settled := freezes(); n > 0 || settled {
		t.Fatalf("%d rounds are frozen once more, settled %v", n, settled)
	}
}

// joins are the actions that make a new node a voter.
func (w *world) joins(name string) [][]byte {
	w.Helper()
	invitation, node := key("invitation of "+name), key(name)
	id := node.Public().PeerID()
	w.keys[id] = node
	b := membership.Join{Invitation: invitation.Public().X(), Role: membership.RoleVoter, PBFTKey: key("pbft of " + name).Public().X(), AttestKey: key("attest of " + name).Public().X()}
	var err error
	if b.Proof, err = invitation.Detached(sign.TypInvitation, membership.ProofPayload(w.cluster, id, b.Role, b.PBFTKey, b.AttestKey)); err != nil {
		w.Fatal(err)
	}
	return [][]byte{
		w.action("op", "membership.invite", membership.Invite{Key: b.Invitation, Role: b.Role, ExpiresInMS: 3_600_000}),
		w.action(id, "membership.join", b),
		w.action(id, "membership.ready", membership.Ready{}),
	}
}

// An action that comes while others are still being worked off finds its own
// round as time has left it, in every protocol.
func TestAnActionFindsWhatItTouchesAsTimeHasLeftIt(t *testing.T) {
	w := newWorld(t)
	voters := []string{"v1", "v2", "v3"}
	w.register(voters...)
	var crowd [][]byte // due before the rest, and more than an entry's share
	for range 600 {
		crowd = append(crowd,
			w.action("author", "agora.propose", object{"action": object{}, "voters": []string{"author"}, "quorum": object{"type": "count", "value": 1}, "timeoutMs": 500_000}),
			w.action("author", "acp.submit", object{"type": "proposal", "domain": "ops", "quorum": 2, "payload": object{}, "expires_in_ms": 500_000}),
			w.action("author", "deliberatic.open", object{"title": "?", "participants": voters, "windows": object{"collect_ms": 500_000}}))
	}
	for len(crowd) > 0 {
		w.mustApply(w.entry(crowd[:150]...))
		crowd = crowd[150:]
	}
	last := w.mustApply(w.entry(
		w.action("author", "agora.propose", object{"id": "last", "action": object{}, "voters": voters, "quorum": object{"type": "count", "value": 1}, "timeoutMs": 600_000}),
		w.action("author", "acp.submit", object{"type": "proposal", "domain": "ops", "quorum": 2, "payload": object{}, "expires_in_ms": 600_000}),
		w.action("author", "deliberatic.open", object{"title": "?", "participants": voters, "windows": object{"collect_ms": 600_000}}))).Answers
	late := w.entry(
		w.action("v1", "agora.vote", object{"roundId": "author/last", "choice": "yes"}),
		w.action("v1", "acp.respond", object{"proposal_id": last[1].ActionID, "response_type": "endorse", "confidence": 1}),
		w.action("v1", "deliberatic.position", object{"round": last[2].ActionID, "answer": 1}))
	e, err := fsm.DecodeEntry(late)
	if err != nil {
		t.Fatal(err)
	}
	e.Stamp = machine.Stamp(time.Now().Add(11 * time.Minute).UnixMilli())
	var out fsm.Outcome
	err = w.store.Update(func(tx machine.Tx) (err error) { out, err = w.f.Apply(tx, fsm.Decode(e.Encode())); return err })
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"round_already_resolved", "not_pending", "round_closed"} {
		if r := out.Answers[i].Refusal; r == nil || r.Code != want {
			t.Errorf("answer %d is %v, want %s", i, r, want)
		}
	}
	if len(out.Records) > 3*600 {
		t.Errorf("everything was due in one entry: %d leaves", len(out.Records))
	}
}

// mustApply applies one entry of which no action may be refused.
func (w *world) mustApply(raw []byte) (out fsm.Outcome) {
	w.Helper()
	err := w.store.Update(func(tx machine.Tx) (err error) {
		out, err = w.f.Apply(tx, fsm.Decode(raw))
		return err
	})
	for _, a := range out.Answers {
		if err == nil && a.Refusal != nil {
			err = a.Refusal
		}
	}
	if err != nil {
		w.Fatal(err)
	}
	return out
}
