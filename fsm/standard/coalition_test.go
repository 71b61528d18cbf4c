package standard_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

func speaker(t *testing.T, name string) coalition.Key {
	k, err := coalition.NewKey(key(name).Seed(), key(name).KID())
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// coalitions reads the machine's state in the store.
func (w *world) coalitions(f func(host.Reader) error) {
	w.Helper()
	err := w.store.View(func(tx machine.Tx) error {
		own, ctx, err := w.f.View(tx, host.Name)
		if err != nil {
			return err
		}
		return f(host.Reader{Tx: own, Now: ctx.Now})
	})
	if err != nil {
		w.Fatal(err)
	}
}

// does applies one action and decodes its answer.
func does[B, R any](w *world, actor string, kind machine.ActionOf[B, R], body B) (out R) {
	w.Helper()
	answer := w.apply(w.prepare(w.entry(w.action(actor, string(kind), body)))).Answers[0]
	if err := json.Unmarshal(answer.Result, &out); err != nil {
		w.Fatal(err)
	}
	return out
}

// say signs what the host is to say next.
func (w *world) say(node string, voice host.Voice) host.Spoken {
	w.Helper()
	var next []host.Pending
	w.coalitions(func(r host.Reader) (err error) { next, err = r.Pending(1); return err })
	sig, err := voice.Sign(next[0])
	if err != nil {
		w.Fatal(err)
	}
	return does(w, node, host.KindSign, host.Sign{Coalition: next[0].Envelope.CoalitionID, Event: next[0].Envelope.EventID, Sig: sig})
}

func (w *world) open(who string) int64 {
	w.Helper()
	var open int64
	err := w.store.View(func(tx machine.Tx) error {
		accounts, err := w.f.Accounts(tx, who)
		open = accounts[0].Open
		return err
	})
	if err != nil {
		w.Fatal(err)
	}
	return open
}

func TestACoalitionLivesInTheStoreAndCountsUntilItEnds(t *testing.T) {
	w := newWorld(t)
	node := key("node").Public().PeerID()
	w.keys[node] = key("node")
	const url = "https://host.example/card.json"
	text, err := card.ForHost("https://host.example/a2a", "1.0.0", speaker(t, "host"))
	if err != nil {
		t.Fatal(err)
	}
	does(w, node, host.KindServe, host.Serve{Key: key("host").Public().X(), CardURL: url, Card: text, Sealed: []host.Sealed{{Node: node, Box: "a box"}}})
	made := does(w, "author", host.KindCreate, host.Create{
		Charter:     json.RawMessage(`{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2999-01-01T00:00:00Z","deciders":["p1"]}`),
		Invitations: []host.Invited{{Participant: "p1", Key: key("invitation").Public().X()}},
	})
	voice := host.NewVoice(speaker(t, "host"), url)
	if said := w.say(node, voice); said.Event != made.Event || said.Seq != 1 || w.open("author") != 1 {
		t.Fatalf("%+v; %d open", said, w.open("author"))
	}

	agent := speaker(t, "agent")
	member, err := card.ForHost("https://p1.example/a2a", "1.0.0", agent)
	if err != nil {
		t.Fatal(err)
	}
	b := host.Redeem{Invitation: key("invitation").Public().X(), Token: strings.Repeat("a", 64), CardURL: "https://p1.example/card.json", Card: member}
	payload, err := host.RedeemPayload(w.cluster, b.Token, b.CardURL, b.Card)
	if err != nil {
		t.Fatal(err)
	}
	if b.Proof, err = key("invitation").Detached(sign.TypSeat, payload); err != nil {
		t.Fatal(err)
	}
	does(w, node, host.KindRedeem, b)
	join, err := speaker(t, "owner").SignJoin(made.Coalition, "p1", coalition.Join{CardURL: b.CardURL, RolesRequested: []string{"member"}, Surfaces: []string{}, Vault: "local"})
	if err != nil {
		t.Fatal(err)
	}
	m, err := agent.Sign(coalition.Envelope{CoalitionID: made.Coalition, EventID: "01KE00000000000000000EVT01", Sender: b.CardURL, OnBehalfOf: "p1", Scope: coalition.Scope{Audience: coalition.Everybody}}, join)
	if err != nil {
		t.Fatal(err)
	}
	parcel, err := host.Pack(m.Text())
	if err != nil {
		t.Fatal(err)
	}
	if done := does(w, node, host.KindSubmit, host.Submit{Envelopes: []host.Received{{Coalition: made.Coalition, Participant: "p1", Envelope: parcel}}}); done.Answers[0].Seq != 2 {
		t.Fatalf("%+v", done)
	}

	does(w, "author", host.KindOriginate, host.Originate{Coalition: made.Coalition, Type: coalition.TypeDissolve, Payload: canon.MustMarshal(map[string]any{"reason": "cancelled"})})
	if said := w.say(node, voice); said.Refused != nil || w.open("author") != 0 {
		t.Errorf("%+v; %d open", said, w.open("author"))
	}
	w.coalitions(func(r host.Reader) error {
		var log strings.Builder
		if err := r.Export(&log, made.Coalition, "p1", voice, nil); err != nil {
			return err
		}
		head, err := coalition.CheckExport(strings.NewReader(log.String()), coalition.Check{})
		if err == nil && head.Size != 3 {
			t.Errorf("%d entries", head.Size)
		}
		return err
	})
}
