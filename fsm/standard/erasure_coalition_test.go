package standard_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/archive"
)

const hostCardURL = "https://host.example/card.json"

// erasedRoom is the erasure case of Coalitions. Participants and roles are named with marked texts too.
type erasedRoom struct {
	*erasing
	id, role      string
	owner, hosted string // participants
	later         string // a time that does not come
}

func coalitionRoom(w *erasing) archive.Subject {
	r := &erasedRoom{erasing: w, role: w.text(), owner: w.text(), hosted: w.text()}
	r.later = time.UnixMilli(int64(w.now)).Add(day).UTC().Format(time.RFC3339)
	r.create()
	r.admit()
	r.hostSeat()
	r.talk()
	r.plan()
	if version, err := w.f.Version(w.tx); err == nil && version >= 4 {
		r.node("quarantine", object{"participant": r.hosted, "reason": r.text()})
		r.signPending()
	}
	r.node("release_seat", object{"viewer": hashOf("new viewer")})
	r.node("remove_seat", object{"participant": r.hosted})
	r.node("originate", object{"type": coalition.TypeDissolve, "payload": object{"reason": "cancelled"}})
	r.signPending()
	return archive.Subject{Kind: host.Name, ID: r.id}
}

func hashOf(text string) string { return fmt.Sprintf("%x", canon.Hash([]byte(text))) }

// node sends an action on the Coalition as the node that has created it.
func (r *erasedRoom) node(verb string, body object) object {
	r.Helper()
	body["coalition"] = r.id
	_, result := r.act("node", "coalition."+verb, body)
	return result
}

func (r *erasedRoom) reader() host.Reader {
	own, ctx, err := r.f.View(r.tx, host.Name)
	r.must(err)
	return host.Reader{Tx: own, Now: ctx.Now}
}

func (r *erasedRoom) signPending() {
	r.Helper()
	pending, err := r.reader().Pending(1)
	r.must(err)
	for len(pending) > 0 {
		sig, err := host.NewVoice(speaker(r.T, "host"), hostCardURL).Sign(pending[0])
		r.must(err)
		if said := r.node("sign", object{"event": pending[0].Envelope.EventID, "sig": sig}); said["refused"] != nil {
			r.Fatalf("the host's %s was refused: %v", pending[0].Envelope.Type, said["refused"])
		}
		pending, err = r.reader().Pending(1)
		r.must(err)
	}
}

func (r *erasedRoom) invitation(participant string) []object {
	x := key("invitation " + participant).Public().X()
	return []object{{"participant": participant, "key": x, "roles": []string{r.role}}}
}

func (r *erasedRoom) create() {
	hostCard, err := card.ForHost("https://host.example/a2a", "1.0.0", speaker(r.T, "host"))
	r.must(err)
	sealed := []host.Sealed{{Node: peerID("node"), Box: "a box"}, {Node: peerID("node2"), Box: "a box"}}
	serve := host.Serve{Key: key("host").Public().X(), CardURL: hostCardURL, Card: hostCard, Sealed: sealed}
	offer := r.do("node", "coalition.serve", serve)
	for _, voter := range voters {
		r.do(voter, "coalition.confirm", host.Confirm{Key: serve.Key, Offer: offer})
	}

	charter := object{
		"goal": r.text(), "roles": []object{{"id": r.role}}, "rules": []string{r.text()},
		"deadline": r.later, "deciders": []string{r.owner},
	}
	_, created := r.act("node", "coalition.create", object{"charter": charter, "invitations": r.invitation(r.owner)})
	r.id = created["coalition"].(string)
	r.signPending()
	r.node("seat_key", object{"hash": hashOf("seat key")})
	r.node("open_room", object{"settings": object{"name": r.text()}, "seat_key": hashOf("seat key"), "secrets": r.text()})
}

// admit uses every way in.
func (r *erasedRoom) admit() {
	roles := []string{r.role}
	r.node("invite", object{"invitations": r.invitation(r.hosted)})
	r.node("admit", object{"code": key("code").Public().X(), "seats": 2, "listed": true, "roles": roles})
	r.node("replace_code", object{
		"code": key("new code").Public().X(), "seats": 2, "seat_key": hashOf("seat key"), "secrets": r.text(),
		"planned": []string{r.text()},
	})
	for _, guest := range []string{"admitted", "waiting"} {
		r.node("knock", object{"key": key(guest).Public().X(), "name": r.text()})
	}
	r.node("respond", object{"knock": key("admitted").Public().X(), "yes": true})
	r.node("enroll", object{
		"kind": "edge", "participant": r.text(), "key": key("edge").Public().X(), "roles": roles, "scope": r.scope(),
	})

	r.act("node", "coalition.redeem", r.redeem(r.owner))
	r.act("node", "coalition.redeem_hosted", host.RedeemHosted{
		Redeem: r.redeem(r.hosted), Viewer: hashOf("viewer"), SeatKey: hashOf("seat key"), Keys: r.text(),
	})
	r.join(r.owner)
	r.join(r.hosted)
}

func (r *erasedRoom) scope() object {
	return object{"audience": "participants", "participants": []string{r.owner, r.hosted}, "roles": []string{r.role}}
}

func cardURLOf(participant string) string {
	return "https://" + hashOf(participant)[:8] + ".example/card.json"
}

func (r *erasedRoom) redeem(participant string) host.Redeem {
	agent, invitation := speaker(r.T, "agent "+participant), key("invitation "+participant)
	plain, err := card.ForHost("https://agent.example/a2a", "1.0.0", agent)
	r.must(err)
	var fields object
	r.must(json.Unmarshal(plain, &fields))
	delete(fields, "signatures")
	fields["name"] = r.text()
	b := host.Redeem{Invitation: invitation.Public().X(), Token: hashOf(participant), CardURL: cardURLOf(participant)}
	b.Card, err = card.Sign(canon.MustMarshal(fields), agent)
	r.must(err)
	payload, err := host.RedeemPayload(r.cluster, b.Token, b.CardURL, b.Card)
	r.must(err)
	b.Proof, err = invitation.Detached(sign.TypSeat, payload)
	r.must(err)
	return b
}

func (r *erasedRoom) join(participant string) {
	owner := speaker(r.T, "owner "+participant)
	join, err := owner.SignJoin(r.id, participant, coalition.Join{
		CardURL: cardURLOf(participant), RolesRequested: []string{r.role}, Surfaces: []string{r.text()}, Vault: "local",
	})
	r.must(err)
	r.say(participant, join, nil)
	consent, err := owner.SignConsent(r.id, participant, coalition.Decide{
		Subject: coalition.Subject{Kind: coalition.SubjectCharter, ID: r.id, Revision: 1}, Choice: r.id, Consent: true,
		DecidedAt: time.UnixMilli(int64(r.now)).UTC().Format(time.RFC3339),
	})
	r.must(err)
	r.say(participant, consent, nil)
}

func (r *erasedRoom) say(participant string, payload any, verdict *steward.Verdict) {
	r.Helper()
	envelope := coalition.Envelope{
		CoalitionID: r.id, EventID: r.actionID(r.n), Sender: cardURLOf(participant), OnBehalfOf: participant,
		Scope: coalition.Scope{Audience: coalition.Everybody},
	}
	message, err := speaker(r.T, "agent "+participant).Sign(envelope, payload)
	r.must(err)
	parcel, err := host.Pack(message.Text())
	r.must(err)
	received := host.Received{Coalition: r.id, Participant: participant, Envelope: parcel, Verdict: verdict}
	_, result := r.act("node", "coalition.submit", host.Submit{Envelopes: []host.Received{received}})
	if refused := result["answers"].([]any)[0].(object)["refused"]; refused != nil && verdict == nil {
		r.Fatalf("%T was refused: %v", payload, refused)
	}
}

func (r *erasedRoom) hostSeat() {
	r.node("store_vault", object{"viewer": hashOf("viewer"), "revision": 1, "vault": r.text()})
	r.node("reissue_seat", object{
		"from": hashOf("viewer"), "viewer": hashOf("new viewer"), "token": hashOf("new token"),
		"keys": r.text(), "revision": 2, "vault": r.text(),
	})
}

func (r *erasedRoom) talk() {
	observation := func() coalition.Observe { return coalition.Observe{Source: "chat", Content: r.text()} }
	r.say(r.owner, observation(), nil)
	r.say(r.owner, observation(), &steward.Verdict{Action: steward.Block, PolicyID: "policy", Explain: r.text()})
	r.act("node", "coalition.delivered", host.Delivered{
		Cursors: []host.Cursor{{Coalition: r.id, Participant: r.owner, Seq: 1, Unreachable: true}},
	})
	paths := []string{"payload.content"}
	r.say(r.owner, observation(), &steward.Verdict{Action: steward.Redact, PolicyID: "policy", Redact: paths})
	held, err := r.reader().Held(1)
	r.must(err)
	r.act("node2", "coalition.redact", host.Redact{
		Coalition: r.id, Participant: r.owner, Node: peerID("node"), Digest: held[0].Message.Digest(), Redact: paths,
	})
	r.node("model_call", object{"cost": 1, "activity": coalition.Tool{
		Seat: r.owner, Agent: r.text(), Tool: "model:plan", Args: r.text(), Result: r.text(), Status: "done",
		Refs: []string{},
	}})
	r.signPending()

	file := r.text()
	r.note("coalition.store_picture jpeg", file)
	r.node("store_picture", object{
		"key": "picture", "jpeg": base64.StdEncoding.EncodeToString([]byte(file)), "width": 1, "height": 1,
	})
}

func (r *erasedRoom) need(scope object) object {
	window := object{"start": time.UnixMilli(int64(r.now)).UTC().Format(time.RFC3339), "end": r.later}
	payload := object{"description": r.text(), "requirements": []string{r.text()}, "window": window}
	return object{"coalition": r.id, "type": coalition.TypeNeed, "payload": payload, "scope": scope}
}

func (r *erasedRoom) plan() {
	r.node("room_step", object{"key": r.text(), "originate": r.need(r.scope())})
	event := r.node("originate", r.need(object{"audience": "coalition"}))["event"].(string)
	r.signPending()
	said, _, err := r.reader().Event(r.id, coalition.HostParticipant, event)
	r.must(err)
	target := coalition.Target{Kind: "task", ID: said.Message.Body().(coalition.Need).NeedID}
	r.say(r.owner, coalition.Offer{
		OfferID: r.text(), Target: target, Capacity: 1, Cost: coalition.Cost{Minutes: 5, Effort: "low"},
		ValidUntil: r.later,
	}, nil)
	afterTheOffer := object{"coalition": r.id, "decision_ms": 2 * day.Milliseconds()}
	r.refuse(host.CodeNoPlan, "node", "coalition.plan", afterTheOffer)
	r.node("plan", object{"decision_ms": 60_000})
	r.signPending()

	// A Steward blocks a message of the host.
	event = r.node("originate", r.need(r.scope()))["event"].(string)
	pending, err := r.reader().Pending(1)
	r.must(err)
	sig, err := host.NewVoice(speaker(r.T, "host"), hostCardURL).Sign(pending[0])
	r.must(err)
	verdict := steward.Verdict{Action: steward.Block, PolicyID: "policy", Explain: r.text()}
	r.node("sign", object{"event": event, "sig": sig, "verdict": verdict})
}
