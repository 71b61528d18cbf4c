package host

import (
	"errors"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// CodeAwaitsStewards refuses a message that an external Steward redacts, until those
// of enough voters ask for the same: see [Reader.Held].
const CodeAwaitsStewards = "awaits_stewards"

// HeldFor is how long, in milliseconds, the voters' Stewards are asked about a message.
const HeldFor = 30_000

// heldRecord is a message that the Steward of the node which takes it redacts. A
// node brings the verdict, and could make one up: alone it may keep a message back,
// as it could anyway, but must not change what others read of it. So each voter asks
// its own Steward. Each node holds one message of a sender at a time.
type heldRecord struct {
	Node    string              `json:"node"`
	Since   machine.Stamp       `json:"since"`
	Message []byte              `json:"message"`          // canonical JSON
	Asked   map[string][]string `json:"asked"`            // paths, by the node whose Steward names them
	Agreed  []string            `json:"agreed,omitempty"` // what a quorum of voters asks for
}

func heldKey(id, from, node string) string { return prefixHeld + id + "/" + node + "/" + from }

// ask notes what a node's Steward redacts, and whether that makes a quorum.
func (h *heldRecord) ask(node string, paths []string, voters machine.Committee) {
	h.Asked[node] = paths
	same := 0
	for _, m := range voters.Members {
		if slices.Equal(h.Asked[m.Node], paths) {
			same++
		}
	}
	if same >= quorum.Q(voters.N()) {
		h.Agreed = paths
	}
}

// checkVerdict refuses what no Steward can have said of a message.
func checkVerdict(v *steward.Verdict, m coalition.Message) error {
	if v == nil {
		return nil
	}
	return v.CheckFor(steward.Message{Type: m.Type, Payload: m.Payload})
}

// redacted lets a message pass of which an external Steward redacts nothing, or what
// a quorum asks for. Another one is held.
func (s *step) redacted(m incoming) error {
	if m.verdict == nil || m.verdict.Action != steward.Redact {
		return s.unhold(m)
	}
	if s.World == nil { // [Reader.Explain] looks for another reason
		return nil
	}
	voters, _, err := s.World.Committee(s.Epoch)
	if err != nil {
		return err
	}
	key := heldKey(m.CoalitionID, m.from, s.Actor)
	h, err := machine.Load[heldRecord](s.Tx, key)
	if err != nil {
		return err
	}
	if h == nil || string(h.Message) != string(m.Text()) {
		h = &heldRecord{Node: s.Actor, Message: m.Text(), Asked: map[string][]string{}}
	}
	h.Since = s.Now
	h.ask(s.Actor, m.verdict.Redact, voters)
	if slices.Equal(h.Agreed, m.verdict.Redact) {
		return s.unhold(m)
	}
	if err := machine.Save(s.Tx, key, h); err != nil {
		return err
	}
	return machine.Refuse(CodeAwaitsStewards, "send the same once the other voters' Stewards have judged it", "one node alone cannot have a message redacted").Passing().Keep()
}

// unhold forgets what the node has held of a sender.
func (s *step) unhold(m incoming) error {
	return s.Delete([]byte(heldKey(m.CoalitionID, m.from, s.Actor)))
}

// setHeldBack moves the held messages with cluster time, so that none is asked about again.
func setHeldBack(tx machine.Tx, by machine.Stamp) error {
	var keys []string
	var held []*heldRecord
	err := machine.EachRecord(tx, prefixHeld, "", func(rest string, h *heldRecord) (bool, error) {
		keys, held = append(keys, prefixHeld+rest), append(held, h)
		return true, nil
	})
	for i, h := range held {
		h.Since -= by
		err = errors.Join(err, machine.Save(tx, keys[i], h))
	}
	return err
}

// redact notes that a voter's Steward redacts a message that another node holds.
func (s *step) redact(b Redact) (Done, error) {
	voters, err := s.voters()
	if err != nil {
		return Done{}, err
	}
	key := heldKey(b.Coalition, b.Participant, b.Node)
	h, err := machine.Load[heldRecord](s.Tx, key)
	if err != nil {
		return Done{}, err
	}
	var m coalition.Message
	if h != nil {
		if m, err = read(h.Message); err != nil {
			return Done{}, err
		}
	}
	if h == nil || m.Digest() != b.Digest {
		return Done{}, machine.Refuse(machine.CodeNotFound, "nothing is left to do", "the node holds no such message any more")
	}
	if err := checkVerdict(&steward.Verdict{Action: steward.Redact, PolicyID: "held", Redact: b.Redact}, m); err != nil {
		return Done{}, err
	}
	h.ask(s.Actor, b.Redact, voters)
	return Done{}, machine.Save(s.Tx, key, h)
}

// Held is a message that waits until enough voters' Stewards ask for the same redaction.
type Held struct {
	Coalition, Participant string
	Node                   string // which has taken it, and sends it again once they do
	Message                coalition.Message
	Asked                  map[string][]string // by node
	Agreed                 []string            // the redaction that counts; none yet
}

// Held lists up to limit messages that wait for Stewards.
func (r Reader) Held(limit int) (out []Held, err error) {
	err = machine.EachRecord(r.Tx, prefixHeld, "", func(_ string, h *heldRecord) (bool, error) {
		if h.Since+HeldFor <= r.Now {
			return true, nil
		}
		m, err := read(h.Message)
		if err != nil {
			return false, err
		}
		out = append(out, Held{m.CoalitionID, m.OnBehalfOf, h.Node, m, h.Asked, h.Agreed})
		return len(out) < limit, nil
	})
	return out, err
}
