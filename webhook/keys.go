package webhook

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// KeyEnded is the problem of a webhook that is paused because its key was revoked or replaced.
const KeyEnded = "key_ended"

// bind makes a webhook depend on the key that signs the action.
func (s *step) bind(w *Webhook) {
	if s.Version >= feature.Revocation {
		w.KID = s.KID
	}
}

// changeable is own for an action. Another principal's webhook needs the operator's primary key.
func (s *step) changeable(id string) (Webhook, error) {
	w, err := s.own(id)
	keys := roster.KeyringOf(s.World)
	if err != nil || w.Owner == s.Actor || keys == nil || s.Version < feature.Revocation {
		return w, err
	}
	primary, err := keys.Primary(s.Actor)
	if err == nil && primary != s.KID {
		err = machine.Refuse(roster.CodeOutOfScope, "sign it with the operator's primary key, on the command line", "a device may not change a webhook of %s", w.Owner)
	}
	return w, err
}

// React implements [machine.Machine]: it pauses the webhooks of keys that the registry has ended.
func (Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if !slices.Contains(keyEvents, e.Type) || ctx.Version < feature.Revocation {
		return nil, nil
	}
	keys := roster.KeyringOf(ctx.World)
	if keys == nil {
		return nil, nil
	}
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	// An operator's key may have resumed another's webhook.
	indexes := []string{byOwner + e.Subject + boundary, byPayer + e.Subject + boundary}
	if e.Type != secondaryEnded && ctx.Version >= feature.Changes { // an expired key has no event when its issuer ends
		issuer, _, err := ctx.World.Principal(e.Subject)
		if err != nil {
			return nil, err
		}
		indexes = append(indexes, ofLeads+issuer.Operator+boundary)
	}
	for _, index := range indexes {
		ids, _, err := machine.Page(s, index, "", MaxAll)
		for i := 0; err == nil && i < len(ids); i++ {
			err = s.review(keys, ids[i], e)
		}
		if err != nil {
			return nil, err
		}
	}
	return s.Events, nil
}

// secondaryEnded is the only event of an expiry.
const secondaryEnded = "registry.key_ended"

// keyEvents are the events in which a key ends. Their subject is its principal.
var keyEvents = []string{secondaryEnded, "registry.revoked", "registry.rotated", "registry.retired"}

// review pauses a webhook that has lost its key.
func (s *step) review(keys roster.Keyring, id string, e machine.Event) error {
	w, err := Find(s, id)
	if err != nil || w == nil || w.Paused && w.Problem == KeyEnded {
		return err
	}
	if live, err := w.hasKey(keys, e, s.Version); live || err != nil {
		return err
	}
	if stays, err := s.outlivesKey(keys, w, e); stays || err != nil {
		return err
	}
	w.Paused, w.Problem = true, KeyEnded
	s.Emit(PausedEvent, w.ID, paused{Webhook: w.ID, Problem: KeyEnded}, w.Owner)
	return s.save(*w)
}

// hasKey reports whether the webhook's key has outlived an event. An owner that loses its
// primary key loses all others too, which covers the webhooks that record no key.
func (w *Webhook) hasKey(keys roster.Keyring, e machine.Event, version uint64) (bool, error) {
	primary, err := keys.Primary(w.Owner)
	if err == nil && primary == "" && version >= feature.Authority { // a person may have only devices
		return keys.Holds(w.Owner, w.KID)
	}
	if err != nil || primary == "" || e.Subject == w.Owner && e.Type == "registry.rotated" {
		return false, err
	}
	if w.KID == "" {
		return true, nil
	}
	return keys.Live(w.KID)
}
