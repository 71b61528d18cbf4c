// The leader sends attested events to webhooks, each as the owner of the webhook may see it.

package node

import (
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/api/webhooks"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/webhook"
)

// webhookCore is what webhooks need of the core.
type webhookCore interface {
	ViewFinal(func(machine.Tx) error) error
	ViewAttested(context.Context, func(machine.Tx) error) error
	ReadLog(after uint64, f func(machine.Tx, fsm.Record, api.Record) (bool, error)) error
	Grown() <-chan struct{}
	AsksIn(tx machine.Tx, principal string) ([]machine.Ask, error)
	PulseIn(machine.Tx, api.Record) (*cloudevent.Event, error)
	Committee() (machine.Committee, error)
	Act(ctx context.Context, kind string, body any) (json.RawMessage, error)
	Leads() bool
}

// webhookSource feeds the sender from the core.
type webhookSource struct {
	mount
	core   webhookCore
	sender *webhooks.Sender
}

// webhookKey is a node's key for what it sends to webhooks, and for nothing else. It is
// derived from the identity's seed: what is signed with it has no domain of ours in
// front, so the identity itself must not sign it.
func webhookKey(identity sign.Key) (sign.Key, error) {
	seed, err := hkdf.Key(sha256.New, identity.Seed(), nil, "deliberd/webhooks/1", ed25519.SeedSize)
	if err != nil {
		return sign.Key{}, fmt.Errorf("the key for webhooks: %w", err)
	}
	return sign.KeyFromSeed(seed)
}

// start begins the node's part in sending events to webhooks, which it signs with its [webhookKey].
func (s *webhookSource) start(key sign.Key) {
	s.sender = webhooks.New(webhooks.Config{
		Cluster: s.cluster, Key: key, Policy: outbound.Policy{Networks: s.cfg.WebhookNetworks}, Log: s.log,
		Webhooks: s.eachWebhook, Serves: s.servesWebhook, Read: s.readLeaves, Grown: s.core.Grown,
		Named: func() (named bool, err error) {
			voters, err := s.core.Committee()
			if err != nil || !slices.ContainsFunc(voters.Members, func(m machine.Member) bool { return m.Node == s.self }) {
				return true, err
			}
			err = s.core.ViewFinal(func(tx machine.Tx) error {
				own, _, err := s.fsm.View(tx, webhook.Name)
				if err != nil {
					return err
				}
				was, err := webhook.KeyOf(own, s.self)
				named = was == key.Public().X()
				return err
			})
			return named, err
		},
		Act: func(ctx context.Context, kind string, body any) error {
			_, err := s.core.Act(ctx, kind, body)
			return err
		},
		Leads: s.core.Leads,
	})
	s.run(s.sender.Run)
}

// keysOfWebhooks is where receivers in any language find the keys with which the voters
// sign what they deliver: the answer of webhook.keys.
const keysOfWebhooks = "/.well-known/webhook-keys.json"

func (s *webhookSource) serveWebhookKeys(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), core.CatchUpTime)
	defer cancel()
	var text json.RawMessage
	err := s.core.ViewAttested(ctx, func(tx machine.Tx) (err error) {
		text, err = s.fsm.Query(tx, string(webhook.QueryKeys), s.self, nil)
		return err
	})
	if err != nil { // a newcomer without state
		httpapi.New(httpapi.Node, s.log).Refuse(w,
			machine.Refuse(api.CodeNotReady, "use another node", "this node does not know the keys yet"))
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "max-age=10")
	_, _ = w.Write(append(text, '\n')) // the client is gone: nobody to tell
}

// eachWebhook visits the webhooks that are not paused and whose owner is active.
func (s *webhookSource) eachWebhook(f func(webhook.Webhook) error) error {
	return s.core.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := s.fsm.View(tx, webhook.Name)
		if errors.Is(err, fsm.ErrNoGenesis) {
			return nil // a newcomer
		}
		if err != nil {
			return err
		}
		return webhook.Each(own, func(w webhook.Webhook) error {
			if served, err := isServed(ctx.World, w); !served || err != nil {
				return err
			}
			return f(w)
		})
	})
}

func isServed(world machine.World, w webhook.Webhook) (bool, error) {
	owner, _, err := world.Principal(w.Owner)
	return owner.Active && !w.Paused, err
}

// servesWebhook reports whether eachWebhook would visit a webhook now.
func (s *webhookSource) servesWebhook(id string) (served bool) {
	err := s.core.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := s.fsm.View(tx, webhook.Name)
		if err != nil {
			return err
		}
		w, err := webhook.Find(own, id)
		if w != nil {
			served, err = isServed(ctx.World, *w)
		}
		return err
	})
	return served && err == nil
}

// readLeaves visits the attested log behind a leaf. An entry's own leaf has no type, nor has what is archived,
// erased or only for the timeline.
// No webhook gets revocable events: a reset replaces the leader that would have to say so.
func (s *webhookSource) readLeaves(after uint64, f func(webhooks.Leaf) (bool, error)) error {
	return s.core.ReadLog(after, func(tx machine.Tx, r fsm.Record, shown api.Record) (bool, error) {
		l := webhooks.Leaf{Record: shown, MayRead: func(who string) (bool, error) { return s.fsm.MayRead(tx, who, r) }}
		if _, gap := r.Gap(); gap || r.Type == fsm.EntryRecord || activity.Quiet(r.Type) {
			l.Type = ""
			return f(l)
		}
		var err error
		if l.Hash, err = fsm.LeafHash(tx, r.Index); err != nil {
			return false, err
		}
		l.Query = func(who, query string, params []byte) ([]byte, error) { return s.fsm.Query(tx, query, who, params) }
		l.Asks = func(who string) ([]machine.Ask, error) { return s.core.AsksIn(tx, who) }
		l.Pulse = func() (*cloudevent.Event, error) { return s.core.PulseIn(tx, l.Record) }
		return f(l)
	})
}
