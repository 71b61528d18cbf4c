package conform

import (
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// card is C-01, at every door.
func card(r *run) {
	var err error
	if r.calls, err = newCalls(r.target); err != nil {
		r.fail("%w", err)
		return
	}
	for range r.calls.doors {
		status, text, err := r.calls.do(r.ctx, call{method: "GET", path: r.calls.card, again: true})
		var c object
		if err == nil {
			err = json.Unmarshal(text, &c)
		}
		if status == 0 && err != nil {
			r.fail("%w", &Stopped{Code: "unreachable", Message: err.Error()})
			return
		}
		if err != nil || status != http.StatusOK {
			r.fail("GET %s: status %d, %v", r.calls.card, status, err)
			return
		}
		key := r.cardKey(c)
		if r.host != nil && !r.failed() && !same(canonical(key), canonical(r.host)) {
			r.fail("two endpoints serve cards with two keys")
		}
		r.host = key
	}
}

// cardKey is the key in a card by which the card is signed.
func (r *run) cardKey(c object) object {
	extensions, _ := at(c, "capabilities", "extensions").([]any)
	for _, e := range extensions {
		if at(e, "uri") != extension {
			continue
		}
		key, _ := at(e, "params", "keys", 0).(object)
		jws := text(c, "signatures", 0, "protected") + ".." + text(c, "signatures", 0, "signature")
		if err := verify(cardText(c), jws, key); err != nil {
			r.fail("the host's card: %w", err)
		}
		return key
	}
	r.fail("the host's card does not declare %s", extension)
	return nil
}

func charter(deciders ...string) object {
	soon := time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
	return object{"goal": "Coordinate shared tasks", "roles": []object{{"id": "member"}}, "rules": []any{}, "deadline": soon, "deciders": deciders}
}

// join is C-02.
func join(r *run) {
	created, err := r.calls.ask(r.ctx, "/admin/coalitions", r.target.Token, charter("p1", "p2"))
	if err != nil {
		r.fail("%w", err)
		return
	}
	if created["host_card_url"] != r.target.CardURL {
		r.fail("host_card_url is %v, not the card's URL %s", created["host_card_url"], r.target.CardURL)
	}
	r.coalition = text(created, "coalition_id")
	for i, id := range []string{"p1", "p2"} {
		m := r.enroll(text(created, "invitations", i, "invitation"))
		if r.failed() {
			return
		}
		if m.id != id || text(created, "invitations", i, "participant") != id {
			r.fail("the invitations are for %s, not for %s", m.id, id)
		}
		r.people = append(r.people, m)
		if a := m.send(m.joining()); a.event == nil {
			r.fail("%s does not see its own join", id)
		}
	}
	for _, m := range r.people {
		var charters []string
		for id, e := range m.feed() {
			if at(e, "type") == "coalition.charter" && at(e, "payload", "revision") == 1.0 {
				charters = append(charters, id)
			}
		}
		if len(charters) != 1 {
			r.fail("the feed of %s holds %d charters of revision 1: %s", m.id, len(charters), strings.Join(charters, ", "))
		}
		m.send(m.yes("charter", r.coalition))
	}
}

// enroll redeems an invitation with a signed card under a URL that does not exist.
func (r *run) enroll(invitation string) *member {
	m := &member{run: r, agent: newKey("agent"), owner: newKey("owner"), card: "https://conformance.invalid/" + newID()}
	c := plain(object{
		"name": "Conformance participant", "description": "Protocol probe", "version": "0.1.0",
		"supportedInterfaces": []object{{"url": m.card, "protocolBinding": "JSONRPC", "protocolVersion": "1.0"}},
		"capabilities": object{"extensions": []object{{"uri": extension, "description": "Coalition protocol",
			"params": object{"keys": []object{m.agent.jwk()}, "roles": []string{"member"}, "surfaces": []string{}, "vault": "local"}}}},
		"defaultInputModes": []string{"application/json"}, "defaultOutputModes": []string{"application/json"},
	})
	protected, signature, _ := strings.Cut(m.agent.sign(cardText(c)), "..")
	c["signatures"] = []object{{"protected": protected, "signature": signature}}
	seat, err := r.calls.ask(r.ctx, "/invitations/redeem", "", object{"invitation": invitation, "card_url": m.card, "card": c})
	if err != nil {
		r.fail("%w", err)
	}
	if !r.failed() && text(seat, "coalition_id") != r.coalition {
		r.fail("the invitation is for Coalition %v, not %s", seat["coalition_id"], r.coalition)
	}
	m.id, m.token = text(seat, "participant"), text(seat, "token")
	return m
}

func (m *member) joining() object {
	jwk := m.owner.jwk()
	proof := m.owner.sign(canonical(object{"coalition_id": m.coalition, "participant": m.id, "card_url": m.card, "owner_key": jwk}))
	return m.event("join", object{"card_url": m.card, "owner_key": jwk, "owner_proof": proof,
		"roles_requested": []string{"member"}, "surfaces": []any{}, "vault": "local"})
}
