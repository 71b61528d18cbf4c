package coalitionstart

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Host is the part of a Coalition host that starting needs.
type Host interface {
	Create(ctx context.Context, charter json.RawMessage) (a2a.Created, error)
	Originate(ctx context.Context, coalitionID string, e a2a.Event) (a2a.Answer, error)
	a2a.Inviter
}

// Started is a Coalition whose author has joined.
type Started struct {
	CoalitionID string             `json:"coalition_id"`
	HostKey     coalition.OwnerKey `json:"host_key"`
	Owner       struct {
		Participant string `json:"participant"`
		Token       string `json:"token"`
	} `json:"owner"`
	Invitations []Invitation `json:"invitations"` // for the other seats
}

// Invitation admits one participant.
type Invitation struct {
	Participant string `json:"participant"`
	Role        string `json:"role"`
	Invitation  string `json:"invitation"`
	Link        string `json:"link"`
}

// CharterJSON is the charter as a host takes it: without revision and created_at.
func (p Plan) CharterJSON() json.RawMessage { return without(p.Charter, "revision", "created_at") }

func without(v any, keys ...string) json.RawMessage {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(canon.MustMarshal(v), &fields) // v is a struct
	for _, key := range keys {
		delete(fields, key)
	}
	return canon.MustMarshal(fields)
}

// Start creates the Coalition, has seat join its author, and publishes the needs. Nobody has
// accepted the charter yet. If a later step fails, the Coalition is cancelled.
func (p Plan) Start(ctx context.Context, host Host, seat func(ctx context.Context, invitation, role string) (token string, err error)) (Started, error) {
	created, err := host.Create(ctx, p.CharterJSON())
	if err != nil {
		return Started{}, refusal(err)
	}
	out, err := p.open(ctx, host, created, seat)
	if err != nil {
		// If this fails too, the Coalition ends at its deadline; nobody holds an invitation to it.
		_, _ = host.Originate(ctx, created.CoalitionID, a2a.Event{Type: coalition.TypeDissolve, Payload: json.RawMessage(`{"reason":"cancelled"}`)})
		return Started{}, refusal(err)
	}
	return out, nil
}

func refusal(err error) error {
	if r, ok := errors.AsType[*coalition.Refusal](err); ok {
		return machine.Refuse(string(r.Code), "change the draft and start again", "%s", r.Detail.Message)
	}
	return err
}

func (p Plan) open(ctx context.Context, host Host, created a2a.Created, seat func(context.Context, string, string) (string, error)) (out Started, err error) {
	out.CoalitionID, out.HostKey = created.CoalitionID, created.HostKey
	all, err := p.invitations(ctx, host, created)
	if err != nil {
		return out, err
	}
	out.Owner.Participant, out.Invitations = all[0].Participant, all[1:]
	if out.Owner.Token, err = seat(ctx, all[0].Invitation, all[0].Role); err != nil {
		return out, err
	}
	for _, need := range p.Needs {
		answer, err := host.Originate(ctx, out.CoalitionID, a2a.Event{Type: coalition.TypeNeed, Payload: without(need, "need_id"), Scope: &coalition.Scope{Audience: coalition.Everybody}})
		if err != nil {
			return out, err
		}
		if refused := new(struct{ Payload coalition.Refusal }); answer.Error != nil {
			return out, errors.Join(json.Unmarshal(answer.Error, refused), &refused.Payload)
		}
	}
	return out, nil
}

// invitations has one for each seat. Creating the Coalition has invited only the deciders.
func (p Plan) invitations(ctx context.Context, host Host, created a2a.Created) (all []Invitation, err error) {
	var others []string
	for _, s := range p.Seats {
		if !slices.Contains(p.Charter.Deciders, s.Participant) {
			others = append(others, s.Participant)
		}
	}
	var more a2a.Created
	if len(others) > 0 {
		if more, err = host.Invite(ctx, created.CoalitionID, others); err != nil {
			return nil, err
		}
	}
	codes := map[string]string{}
	for _, i := range slices.Concat(created.Invitations, more.Invitations) {
		codes[i.Participant] = i.Invitation
	}
	for _, s := range p.Seats {
		link := member.Invitation{HostCard: created.HostCardURL, HostKey: &created.HostKey, Code: codes[s.Participant]}
		all = append(all, Invitation{s.Participant, s.Role, link.Code, link.String()})
	}
	return all, nil
}
