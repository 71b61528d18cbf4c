package webhook

import (
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// list shows the reader's own webhooks, oldest first.
func (s *step) list(b Paging) (List, error) {
	limit, err := machine.PageSize(b.Limit, 100, 256)
	if err != nil {
		return List{}, err
	}
	p, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return List{}, err
	}
	index := byOwner
	if p.Kind == machine.Operator {
		index = byPayer
	}
	ids, next, err := machine.Page(s, index+s.Actor+boundary, b.After, limit)
	out := List{Webhooks: []Webhook{}, Next: next}
	for _, id := range ids {
		w, err := s.own(id)
		if err != nil {
			return List{}, err
		}
		out.Webhooks = append(out.Webhooks, w.shown())
	}
	return out, err
}

// shown leaves out the push keys, with which the owner's operator could notify that browser.
func (w Webhook) shown() Webhook {
	w.Push = nil
	return w
}

// Each visits all webhooks, ascending by id. tx is this machine's.
func Each(tx machine.Tx, f func(Webhook) error) error {
	return machine.EachRecord(tx, byID, "", func(_ string, w *Webhook) (bool, error) { return true, f(*w) })
}

// Find is the webhook with an id; nil if there is none. tx is this machine's.
func Find(tx machine.Tx, id string) (*Webhook, error) { return machine.Load[Webhook](tx, byID+id) }

// KeyOf is x of the public key with which a node signs, "" where it has named none.
func KeyOf(tx machine.Tx, node string) (string, error) {
	x, err := tx.Get([]byte(keysOf + node))
	return string(x), err
}

// Wants reports whether a webhook asks for events of a type, by its types alone.
func (w Webhook) Wants(typ string) bool {
	if w.Types == nil {
		return true
	}
	for _, pattern := range w.Types {
		if stem, all := strings.CutSuffix(pattern, "*"); pattern == typ || all && strings.HasPrefix(typ+".", stem) {
			return true
		}
	}
	return false
}
