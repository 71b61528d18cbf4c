package registry

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// A preview completes the change of a record by sending the same text for those who are awaited.

// NextAgreement implements [authority.Claims].
func (v rosterView) NextAgreement(ctx machine.Ctx, first scratch.Action) (next *scratch.Action, pending bool, _ error) {
	if first.Kind != string(KindSetDomain) {
		return nil, false, nil
	}
	var b SetDomain
	if err := canon.Unmarshal(canon.MustMarshal(first.Body), &b); err != nil {
		return nil, false, err
	}
	b.Passkey = nil
	sha256, err := canon.HexHash(b.Record)
	if err != nil {
		return nil, false, err
	}
	c, err := v.pendingChange(sha256)
	if err != nil || c == nil {
		return nil, false, err
	}
	s := v.reading(ctx)
	standing, _, err := s.standing(c)
	if err != nil {
		return nil, true, err
	}
	for _, id := range standing.Awaits {
		kid, err := s.agreeingKey(c, id)
		if err != nil {
			return nil, true, err
		}
		if kid != "" && c.Sent[id] != kid {
			return &scratch.Action{Actor: id, KID: kid, Kind: first.Kind, Body: b}, true, nil
		}
	}
	return nil, true, nil
}

// agreeingKey is a key with which a principal could agree to a change, or "".
func (s *step) agreeingKey(c *pendingChange, id string) (string, error) {
	if slices.Contains(union(c.Owners, c.Joining), id) {
		return rosterView{s.state}.Primary(id)
	}
	panel := c.Opening.Panel
	if keeps, err := panel.Keeps(s.World, id); err != nil || !keeps {
		return "", err
	}
	if !panel.Passkey {
		return s.signingKey(id, panel.Seats[id].Pin)
	}
	if passkey, err := s.acceptedPasskey(c, id); err != nil || passkey == "" {
		return "", err
	}
	return s.signingKey(id, "")
}

// acceptedPasskey is a passkey of a member that would count for a change, or "".
func (s *step) acceptedPasskey(c *pendingChange, id string) (string, error) {
	all, err := rosterView{s.state}.Passkeys(id)
	for _, p := range all {
		err := authority.CheckPasskey(s.World, c.Opening.Seq, id, c.Opening.Panel.Seats[id].Pin, p.KID)
		if _, refused := machine.IsRefusal(err); !refused {
			return p.KID, err
		}
	}
	return "", err
}
