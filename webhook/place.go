package webhook

import (
	"encoding/base64"
	"slices"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// paused is the data of [PausedEvent].
type paused struct {
	Webhook string `json:"webhook"`
	Problem string `json:"problem"`
	Node    string `json:"node,omitempty"` // that says so; none for [KeyEnded]
}

// voter refuses whoever is no voter now.
func (s *step) voter() error {
	c, _, err := s.World.Committee(s.Epoch)
	if err != nil || slices.ContainsFunc(c.Members, func(m machine.Member) bool { return m.Node == s.Actor }) {
		return err
	}
	return machine.Refuse(machine.CodeNotAuthorized, "leave it to a voter", "%s is no voter", s.Actor)
}

// delivered notes what a voter says of receivers. What does not fit the state any
// more is passed over, so a batch may be sent twice.
func (s *step) delivered(b Delivered) (Done, error) {
	if err := s.voter(); err != nil {
		return Done{}, err
	}
	head, _, err := s.World.Checkpoint(s.Seq - 1)
	if err != nil {
		return Done{}, err
	}
	for _, m := range b.Marks {
		w, err := machine.Load[Webhook](s, byID+m.Webhook)
		if err != nil {
			return Done{}, err
		}
		if w == nil || w.Paused || m.Run != w.Run || m.Last < w.Last || m.Through < w.Through || m.Through < m.Last || m.Through >= head.Size {
			continue
		}
		w.note(m, s.Now)
		if w.Paused {
			s.Emit(PausedEvent, w.ID, paused{w.ID, w.Problem, s.Actor}, w.Owner)
		}
		if err := s.save(*w); err != nil {
			return Done{}, err
		}
	}
	return Done{true}, nil
}

// note takes over a mark that fits.
func (w *Webhook) note(m Mark, now machine.Stamp) {
	if m.Problem == "" || m.Last > w.Last { // it gets on
		w.Failing = 0
	}
	w.Last, w.Through, w.Problem = m.Last, m.Through, m.Problem
	if m.Problem == "" {
		return
	}
	if w.Failing == 0 {
		w.Failing = now
	}
	w.Paused = m.Problem == Gone || now-w.Failing >= PauseAfter
}

func (s *step) key(b Key) (Done, error) {
	if err := s.voter(); err != nil {
		return Done{}, err
	}
	if _, err := sign.ParseX(b.Key); err != nil { // one under which anything verifies, for example
		return Done{}, machine.Refuse(machine.CodeMalformed, "send x of an Ed25519 key", "%s is no good public key", b.Key)
	}
	s.Emit("webhook.key_named", s.Actor, b)
	return Done{true}, s.Put([]byte(keysOf+s.Actor), []byte(b.Key))
}

func (s *step) keys(struct{}) (Keys, error) {
	out := Keys{Keys: []NodeKey{}}
	c, _, err := s.World.Committee(s.Epoch)
	if err != nil {
		return out, err
	}
	for _, m := range c.Members {
		x, err := KeyOf(s, m.Node)
		if err != nil {
			return out, err
		}
		if raw, err := base64.RawURLEncoding.DecodeString(x); err == nil && x != "" {
			out.Keys = append(out.Keys, NodeKey{m.Node, x, publicOf(raw)})
		}
	}
	return out, nil
}
