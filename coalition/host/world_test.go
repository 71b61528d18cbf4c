package host_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const (
	cardURL = "https://host.example/.well-known/agent-card.json"
	opener  = "ada"
)

// world is a cluster whose voters share the host's key.
type world struct {
	*machinetest.Bench
	nodes   []string // voters
	keys    map[string]sign.Key
	people  map[string]*person
	founded int
}

// person is a participant's agent and owner.
type person struct {
	id, card string
	key      sign.Key // the agent's
	kid      string
	agent    coalition.Key
	owner    coalition.Key
	token    string
	device   string // another one gives the same invitation another token
	events   int
}

func newWorld(t testing.TB) *world {
	w := &world{Bench: machinetest.New(t, host.New()), keys: map[string]sign.Key{}, people: map[string]*person{}}
	w.Now = 1_793_696_400_000 // 2026-11-03T09:00:00Z
	w.Add(machine.Human, opener, "eve")
	w.Add(machine.Operator, "op")
	w.World.Principals["eve"] = machine.Principal{ID: "eve", Kind: machine.Human, Operator: "other", Active: true}
	w.vote(1, w.node("n1"), w.node("n2"), w.node("n3"))
	return w
}

// copy is another world in the same state.
func (w *world) copy(t testing.TB) *world {
	b, c := *w.Bench, *w
	b.T, b.Tx, b.Events = t, maps.Clone(w.Tx), slices.Clone(w.Events)
	c.Bench, c.people = &b, map[string]*person{}
	for id, p := range w.people {
		same := *p
		c.people[id] = &same
	}
	return &c
}

// node makes a node's principal; its id embeds its key.
func (w *world) node(name string) string {
	id := w.Key(name).Public().PeerID()
	w.Use(id, w.Key(name))
	w.Add(machine.Node, id)
	return id
}

func (w *world) vote(epoch uint64, nodes ...string) {
	c := machine.Committee{Epoch: epoch}
	for _, n := range nodes {
		c.Members = append(c.Members, machine.Member{Node: n})
	}
	w.World.Committees[epoch] = c
	w.nodes = nodes
}

func secret(t testing.TB, name string) sign.Key {
	seed := canon.Hash([]byte(name))
	k, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// speaker is a key as it signs envelopes.
func speaker(t testing.TB, k sign.Key, kid string) coalition.Key {
	out, err := coalition.NewKey(k.Seed(), kid)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func x(k sign.Key) string { return k.Public().JWK().X }

// found gives the cluster a new host key.
func (w *world) found() sign.Key {
	w.T.Helper()
	w.founded++
	key := secret(w.T, fmt.Sprint("host key ", w.founded))
	b := w.serve(key, w.nodes...)
	if w.founded > 1 {
		b.CardURL = "https://elsewhere.example/card.json" // members know the cluster by the first
	}
	w.Must(w.nodes[0], host.KindServe, b)
	w.confirm(key, w.nodes...)
	w.keys[x(key)] = key
	return key
}

// confirm has voters say that they hold a host key.
func (w *world) confirm(key sign.Key, voters ...string) {
	w.T.Helper()
	for _, n := range voters {
		w.Must(n, host.KindConfirm, host.Confirm{Key: x(key), Offer: w.offerOf(key)})
	}
}

// offerOf is the id under which a host key is offered; "" when it is not.
func (w *world) offerOf(key sign.Key) string {
	w.T.Helper()
	keys, _, err := w.read().HostKeys("", machine.Committee{})
	if err != nil {
		w.T.Fatal(err)
	}
	for _, k := range keys {
		if k.X == x(key) && k.Offer != nil {
			return k.Offer.ID
		}
	}
	return ""
}

func (w *world) serve(key sign.Key, to ...string) host.Serve {
	text, err := card.ForHost("https://host.example/a2a", "1.0.0", speaker(w.T, key, key.KID()))
	if err != nil {
		w.T.Fatal(err)
	}
	b := host.Serve{Key: x(key), CardURL: cardURL, Card: text}
	for _, n := range to {
		b.Sealed = append(b.Sealed, host.Sealed{Node: n, Box: "box for " + n})
	}
	return b
}

func (w *world) read() host.Reader { return host.Reader{Tx: w.Tx, Now: w.Now} }

// voice speaks as the host in a Coalition.
func (w *world) voice(id string) host.Voice {
	head, err := w.read().Head(id)
	if err != nil || head == nil {
		w.T.Fatalf("Coalition %s: %v", id, err)
	}
	key := w.keys[head.HostKey]
	return host.NewVoice(speaker(w.T, key, key.KID()), head.HostCardURL)
}

// signAll lets a voter sign all that waits, and returns the last answer.
func (w *world) signAll() (last host.Spoken) {
	w.T.Helper()
	for {
		waiting, err := w.read().Pending(1)
		if err != nil {
			w.T.Fatal(err)
		}
		if len(waiting) == 0 {
			return last
		}
		last = w.signOne(w.nodes[0], waiting[0])
	}
}

func (w *world) signOne(voter string, p host.Pending) (out host.Spoken) {
	w.T.Helper()
	sig, err := w.voice(p.Envelope.CoalitionID).Sign(p)
	if err != nil {
		w.T.Fatal(err)
	}
	decode(w.T, w.Must(voter, host.KindSign, host.Sign{Coalition: p.Envelope.CoalitionID, Event: p.Envelope.EventID, Sig: sig}), &out)
	return out
}

func decode(t testing.TB, text []byte, v any) {
	t.Helper()
	if err := json.Unmarshal(text, v); err != nil {
		t.Fatal(err)
	}
}

func charter(deciders ...string) map[string]any {
	return map[string]any{
		"goal": "Hold the fair", "roles": []any{map[string]any{"id": "member"}}, "rules": []any{"Be kind"},
		"deadline": "2026-12-24T00:00:00Z", "deciders": deciders,
	}
}

// open creates a Coalition whose charter the host has signed, with invitations.
func (w *world) open(charter map[string]any, invited ...string) string {
	w.T.Helper()
	b := host.Create{Charter: canon.MustMarshal(charter)}
	for _, p := range invited {
		b.Invitations = append(b.Invitations, host.Invited{Participant: p, Key: x(secret(w.T, "invitation of "+p))})
	}
	var made host.Created
	decode(w.T, w.Must(opener, host.KindCreate, b), &made)
	if last := w.signAll(); last.Event != made.Event || last.Seq != 1 {
		w.T.Fatalf("the charter: %+v, want event %s", last, made.Event)
	}
	return made.Coalition
}

// person makes somebody whose keys have the kids that many agents use.
func (w *world) person(id string) *person {
	if p := w.people[id]; p != nil {
		return p
	}
	p := &person{id: id, card: "https://" + id + ".example/card.json", key: secret(w.T, "agent "+id), kid: "agent"}
	p.agent, p.owner = speaker(w.T, p.key, p.kid), speaker(w.T, secret(w.T, "owner "+id), "owner")
	w.people[id] = p
	return p
}

// memberCard is the signed card of a person's agent.
func (w *world) memberCard(p *person) json.RawMessage {
	text, err := card.ForHost("https://"+p.id+".example/a2a", "1.0.0", speaker(w.T, p.key, p.key.KID()))
	if err != nil {
		w.T.Fatal(err)
	}
	var c map[string]any
	decode(w.T, text, &c)
	delete(c, "signatures")
	text = []byte(strings.ReplaceAll(string(canon.MustMarshal(c)), p.key.KID(), p.kid))
	if text, err = card.Sign(text, p.agent); err != nil {
		w.T.Fatal(err)
	}
	return text
}

// redeem makes the body by which a person uses the key of an invitation or a code.
func (w *world) redeem(p *person, key sign.Key) host.Redeem {
	p.token = canonHash("token of " + p.id + x(key) + p.device)
	b := host.Redeem{Invitation: x(key), Token: p.token, CardURL: p.card, Card: w.memberCard(p)}
	payload, err := host.RedeemPayload(machinetest.Genesis, b.Token, b.CardURL, b.Card)
	if err != nil {
		w.T.Fatal(err)
	}
	if b.Proof, err = key.Detached(sign.TypSeat, payload); err != nil {
		w.T.Fatal(err)
	}
	return b
}

func canonHash(text string) string {
	hash, _ := canon.HexHash(text)
	return hash
}

var everybody = coalition.Scope{Audience: coalition.Everybody}

func only(ids ...string) coalition.Scope {
	return coalition.Scope{Audience: coalition.Participants, Participants: ids}
}

// envelope is the frame of a person's next message.
func (w *world) envelope(p *person, id string, scope coalition.Scope) coalition.Envelope {
	p.events++
	event := canonHash(fmt.Sprint(p.id, id, p.events))
	return coalition.Envelope{CoalitionID: id, EventID: "01KE" + strings.ToUpper(event[:22]), Sender: p.card, OnBehalfOf: p.id, Scope: scope}
}

// say signs a person's message, consents and owner proofs included.
func (w *world) say(p *person, e coalition.Envelope, body any) host.Received {
	w.T.Helper()
	var err error
	switch b := body.(type) {
	case coalition.Join:
		b.CardURL = p.card
		body, err = p.owner.SignJoin(e.CoalitionID, p.id, b)
	case coalition.Decide:
		body, err = p.owner.SignConsent(e.CoalitionID, p.id, b)
	}
	if err != nil {
		w.T.Fatal(err)
	}
	m, err := p.agent.Sign(e, body)
	if err != nil {
		w.T.Fatal(err)
	}
	return w.parcel(p, e.CoalitionID, m.Text())
}

// parcel is an envelope as a node passes it on.
func (w *world) parcel(p *person, id string, text []byte) host.Received {
	w.T.Helper()
	packed, err := host.Pack(text)
	if err != nil {
		w.T.Fatal(err)
	}
	b := host.Received{Coalition: id, Participant: p.id, Envelope: packed}
	if seat, err := w.read().Seat(id, p.id); err != nil {
		w.T.Fatal(err)
	} else if seat != nil {
		b.Agent, b.Owner = &seat.Agent, seat.Owner
	}
	return b
}

// submit has a node pass on one envelope.
func (w *world) submit(node string, b host.Received) (host.Accepted, error) {
	w.T.Helper()
	text, err := w.Do(node, host.KindSubmit, host.Submit{Envelopes: []host.Received{b}})
	if err != nil {
		return host.Accepted{}, err
	}
	var out host.Submitted
	decode(w.T, text, &out)
	if why := out.Answers[0].Refused; why != nil {
		return host.Accepted{}, w.read().Explain(b, *why)
	}
	return out.Answers[0].Accepted, nil
}

// check is what a node answers by itself.
func (w *world) check(b host.Received) (*host.Accepted, error) { return w.read().Check(&b) }

// send submits over some node, and returns the refusal's code.
func (w *world) send(b host.Received) (host.Accepted, coalition.Code) {
	w.T.Helper()
	done, err := w.submit(w.nodes[int(w.Seq)%len(w.nodes)], b)
	if err != nil {
		r := host.RefusalOf(err, b.Envelope.EventID)
		if r == nil {
			w.T.Fatal(err)
		}
		return host.Accepted{}, r.Code
	}
	return done, ""
}

// refuses submits an envelope that gets a refusal with this code.
func (w *world) refuses(code string, b host.Received) {
	w.T.Helper()
	if _, err := w.submit(w.nodes[0], b); codeOf(err) != code {
		w.T.Errorf("got %v, want %s", err, code)
	}
}

// must sends a message that is accepted.
func (w *world) must(id, who string, body any, scope ...coalition.Scope) host.Accepted {
	w.T.Helper()
	p := w.person(who)
	done, code := w.send(w.say(p, w.envelope(p, id, append(scope, everybody)[0]), body))
	if code != "" {
		w.T.Fatalf("%T of %s: %s", body, who, code)
	}
	return done
}

// refused sends a message that is not accepted.
func (w *world) refused(want coalition.Code, id, who string, body any, scope ...coalition.Scope) {
	w.T.Helper()
	p := w.person(who)
	if _, code := w.send(w.say(p, w.envelope(p, id, append(scope, everybody)[0]), body)); code != want {
		w.T.Fatalf("%T of %s: got %q, want %s", body, who, code, want)
	}
}

var member = coalition.Join{RolesRequested: []string{"member"}, Surfaces: []string{"web"}, Vault: "hosted"}

func (w *world) consent(id string, kind coalition.SubjectKind, subject string, revision uint64) coalition.Decide {
	return coalition.Decide{Subject: coalition.Subject{Kind: kind, ID: subject, Revision: revision}, Choice: subject, Consent: true, DecidedAt: "2026-11-03T09:00:00Z"}
}

// seat redeems the invitations of people, who join and accept the charter.
func (w *world) seat(id string, people ...string) {
	w.T.Helper()
	for _, name := range people {
		w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person(name), secret(w.T, "invitation of "+name)))
		w.must(id, name, member)
		w.must(id, name, w.consent(id, coalition.SubjectCharter, id, 1))
	}
}

// originate has the host say something, and returns the accepted event.
func (w *world) originate(id string, kind coalition.Type, payload any, scope *coalition.Scope, sources ...string) coalition.Message {
	w.T.Helper()
	var asked host.Asked
	decode(w.T, w.Must(opener, host.KindOriginate, host.Originate{Coalition: id, Type: kind, Payload: canon.MustMarshal(payload), Scope: scope, Sources: sources}), &asked)
	if last := w.signAll(); last.Event != asked.Event || last.Refused != nil {
		w.T.Fatalf("%s: %+v", kind, last)
	}
	d, ok, err := w.read().Event(id, coalition.HostParticipant, asked.Event)
	if err != nil || !ok {
		w.T.Fatal(ok, err)
	}
	return d.Message
}

func need(what string) map[string]any {
	return map[string]any{"description": what, "requirements": []any{"care"}, "window": map[string]any{"start": "2026-11-03T09:00:00Z", "end": "2026-11-05T09:00:00Z"}}
}

// need opens a task.
func (w *world) need(id, what string) string {
	w.T.Helper()
	return w.originate(id, coalition.TypeNeed, need(what), &everybody).Body().(coalition.Need).NeedID
}

func codeOf(err error) string {
	var r *machine.Refusal
	if errors.As(err, &r) {
		return r.Code
	}
	return ""
}

func text(v any) json.RawMessage { return canon.MustMarshal(v) }

// hostKey is the host's key as members pin it.
func (w *world) hostKey(id string) coalition.PublicKey {
	head, err := w.read().Head(id)
	if err != nil {
		w.T.Fatal(err)
	}
	key := w.keys[head.HostKey]
	return speaker(w.T, key, key.KID()).Public()
}

// change edits a participant's seat in the state.
func (w *world) change(id, who string, do func(*host.Seat)) {
	w.T.Helper()
	seat, err := w.read().Seat(id, who)
	if err != nil || seat == nil {
		w.T.Fatal(who, err)
	}
	do(seat)
	if err := machine.Save(w.Tx, "seat/"+id+"/"+who, seat); err != nil {
		w.T.Fatal(err)
	}
}
