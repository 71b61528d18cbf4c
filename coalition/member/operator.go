package member

import (
	"context"
	"encoding/json"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// Operator opens Coalitions at a cluster, with the token that a node keeps in the
// file admin.token of its data folder.
type Operator struct{ door *door }

// NewOperator speaks to the nodes at these URLs. A nil client is one with the
// usual settings.
func NewOperator(nodes []string, token string, client *http.Client) (*Operator, error) {
	if len(nodes) == 0 || token == "" {
		return nil, machine.Refuse(machine.CodeMalformed, "name a node and its token", "an operator needs a node and its token")
	}
	d, err := newDoor("", nodes, client)
	if err == nil {
		d.token = token
	}
	return &Operator{d}, err
}

// Invited is a Coalition with invitations to hand over, by participant.
type Invited struct {
	CoalitionID string   `json:"coalition_id"`
	Invitations []Handed `json:"invitations"`
}

// Handed is one participant's invitation, as a link: see [ParseInvitation].
type Handed struct {
	Participant string `json:"participant"`
	Link        string `json:"link"`
}

// Create opens a Coalition and invites its deciders. The host gives the charter
// its revision and created_at.
func (o *Operator) Create(ctx context.Context, c coalition.Charter) (Invited, error) {
	text, err := json.Marshal(c)
	if err != nil {
		return Invited{}, err
	}
	var body map[string]json.RawMessage
	if err := json.Unmarshal(text, &body); err != nil {
		return Invited{}, err
	}
	delete(body, "revision")
	delete(body, "created_at")
	return o.invited(ctx, body, "admin", "coalitions")
}

// Invite invites further participants to a Coalition. Whoever was invited before
// an error is in the answer.
func (o *Operator) Invite(ctx context.Context, coalitionID string, participants ...string) (Invited, error) {
	all := Invited{CoalitionID: coalitionID, Invitations: []Handed{}}
	for _, p := range participants {
		one, err := o.invited(ctx, map[string]any{"participant": p}, "admin", "coalitions", coalitionID, "invitations")
		if err != nil {
			return all, err
		}
		all.Invitations = append(all.Invitations, one.Invitations...)
	}
	return all, nil
}

func (o *Operator) invited(ctx context.Context, body any, path ...string) (Invited, error) {
	var made struct {
		CoalitionID string             `json:"coalition_id"`
		HostCard    string             `json:"host_card_url"`
		HostKey     coalition.OwnerKey `json:"host_key"`
		Invitations []struct {
			Participant string `json:"participant"`
			Invitation  string `json:"invitation"`
		} `json:"invitations"`
	}
	if err := o.door.once(ctx, body, &made, path...); err != nil {
		return Invited{}, err
	}
	out := Invited{CoalitionID: made.CoalitionID, Invitations: []Handed{}}
	for _, i := range made.Invitations {
		link := Invitation{HostCard: made.HostCard, Code: i.Invitation, Nodes: o.door.others(made.HostCard)}
		if made.HostKey.X != "" { // only this project's hosts say so here
			link.HostKey = &made.HostKey
		}
		out.Invitations = append(out.Invitations, Handed{i.Participant, link.String()})
	}
	return out, nil
}

// others are the nodes that a member can go to when that of the host's card does
// not answer. A link leads nobody from the network to his own machine, and nobody
// from https to http.
func (d *door) others(hostCard string) (urls []string) {
	card, err := url.Parse(hostCard)
	if err != nil {
		return nil
	}
	for _, n := range d.nodes {
		if *n != *rootOf(card, true) && n.Scheme == card.Scheme && loopback(n) == loopback(card) && len(urls) < maxNodes {
			urls = append(urls, n.String())
		}
	}
	return urls
}

func loopback(u *url.URL) bool {
	ip, err := netip.ParseAddr(u.Hostname())
	return u.Hostname() == "localhost" || err == nil && ip.IsLoopback()
}

// Coalitions is what the host knows of those that this node's operator has opened,
// or with an id of one of them, as the queries coalition.list and coalition.get
// answer it.
func (o *Operator) Coalitions(ctx context.Context, coalitionID string) (json.RawMessage, error) {
	var out json.RawMessage
	err := o.door.try(ctx, func(ctx context.Context, node *url.URL) (err error) {
		out, err = o.door.call(ctx, http.MethodGet, node.JoinPath("admin", "coalitions", coalitionID), nil)
		return err
	})
	return out, err
}

// Planned is what came of [Operator.Plan].
type Planned struct {
	Accepted json.RawMessage   `json:"accepted"` // the coalition.propose
	LeftOut  map[string]string `json:"left_out"` // tasks without a place in the plans, and why
}

// Plan has the host propose who does what, from the offers. Without tasks it plans
// all that it can. The deciders have the time given, from 1 s to 30 days.
func (o *Operator) Plan(ctx context.Context, coalitionID string, decide time.Duration, tasks ...string) (p Planned, err error) {
	body := map[string]any{"decision_ms": decide.Milliseconds()}
	if len(tasks) > 0 {
		body["tasks"] = tasks
	}
	err = o.door.once(ctx, body, &p, "admin", "coalitions", coalitionID, "plans")
	return p, err
}

// Originate has the host say something in a Coalition, such as a [coalition.Need]
// as JSON; it gives ids, revisions and times that are left out. Without a scope the
// narrowest of the sources, which are event ids, counts, or else only the host sees
// it. It errs with a *[coalition.Refusal].
func (o *Operator) Originate(ctx context.Context, coalitionID string, typ coalition.Type, payload json.RawMessage, scope *coalition.Scope, sources ...string) (coalition.Message, error) {
	body := map[string]any{"type": string(typ[min(len("coalition."), len(typ)):]), "payload": payload}
	if scope != nil {
		body["scope"] = scope
	}
	if len(sources) > 0 {
		body["sources"] = sources
	}
	var said struct {
		Accepted json.RawMessage   `json:"accepted"`
		Payload  coalition.Refusal `json:"payload"` // of a coalition.error
	}
	if err := o.door.once(ctx, body, &said, "admin", "coalitions", coalitionID, "host-events"); err != nil {
		return coalition.Message{}, err
	}
	if said.Accepted == nil {
		return coalition.Message{}, &said.Payload
	}
	return coalition.Read(said.Accepted)
}

// Entrance is how people come into a Coalition whom nobody has invited by name.
type Entrance struct {
	Code string `json:"code,omitempty"` // a new short code
	Link string `json:"link,omitempty"` // the same with the host's key: see [ParseInvitation]
}

// Admittance is what [Operator.Admit] changes; what is nil stays as it is.
type Admittance struct {
	Seats  *int     `json:"seats,omitempty"`  // how many a new short code admits; 0 only ends the present one
	Listed *bool    `json:"listed,omitempty"` // whether strangers may see the Coalition's goal, and knock
	Roles  []string `json:"roles,omitempty"`  // the only ones that those who come in from now on may take
}

// Admit changes how people come into a Coalition whom nobody has invited by name.
func (o *Operator) Admit(ctx context.Context, coalitionID string, how Admittance) (Entrance, error) {
	var made struct {
		Code     string             `json:"code"`
		HostCard string             `json:"host_card_url"`
		HostKey  coalition.OwnerKey `json:"host_key"`
	}
	if err := o.door.post(ctx, how, &made, nil, "admin", "coalitions", coalitionID, "admittance"); err != nil || made.Code == "" {
		return Entrance{}, err
	}
	link := Invitation{HostCard: made.HostCard, Code: made.Code, Short: true, HostKey: &made.HostKey, Nodes: o.door.others(made.HostCard)}
	return Entrance{made.Code, link.String()}, nil
}

// Respond says yes or no to somebody who knocks, by the knock's key: see
// [Operator.Coalitions].
func (o *Operator) Respond(ctx context.Context, coalitionID, knock string, yes bool) error {
	return o.door.once(ctx, map[string]any{"yes": yes}, &struct{}{}, "admin", "coalitions", coalitionID, "knocks", knock)
}
