package agora

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/listing"
	"github.com/deliberd/deliberd/machine"
)

// Dissent is that somebody did not go along, and why.
type Dissent struct {
	AgentID string `json:"agentId"`
	Kind    string `json:"kind"` // no, abstain, veto
	Reason  string `json:"reason,omitempty"`
	CastBy  string `json:"castBy,omitempty"` // the delegate whose vote and reason these are
}

// dissentOf lists the vetoes, then who voted no or abstained, each by agent.
func dissentOf(votes map[string]Vote, vetoes []Veto) []Dissent {
	var out []Dissent
	for _, v := range vetoes {
		out = append(out, Dissent{AgentID: v.AgentID, Kind: "veto", Reason: v.Reason})
	}
	for _, id := range slices.Sorted(maps.Keys(votes)) {
		if v := votes[id]; v.Choice != Yes {
			d := Dissent{AgentID: id, Kind: string(v.Choice), Reason: v.Reason}
			if v.AgentID != id {
				d.CastBy = v.AgentID
			}
			out = append(out, d)
		}
	}
	return out
}

// DissentRecord is one entry of the dissent log. Entries are never removed.
type DissentRecord struct {
	RoundID string `json:"roundId"`
	Dissent
	Outcome    Outcome `json:"outcome"`
	ResolvedAt int64   `json:"resolvedAt"`
}

// Dissents lists the veto of a resolved round, then who voted no or abstained, by
// agent. A pending round has none.
func (r *Round) Dissents() (log []DissentRecord) {
	if r.resolution == nil {
		return nil
	}
	var vetoes []Veto
	if r.veto != nil {
		vetoes = append(vetoes, *r.veto)
	}
	for _, d := range dissentOf(r.counted(), vetoes) {
		log = append(log, DissentRecord{RoundID: r.proposal.ID, Dissent: d, Outcome: r.resolution.Outcome, ResolvedAt: r.resolution.ResolvedAt})
	}
	return log
}

// DissentLog lists the dissent of all rounds in a store, the oldest resolution first.
// It reads every round, and errs as the store and [FromState] do.
func DissentLog(store Store) ([]DissentRecord, error) {
	ids, err := store.ListIDs()
	if err != nil {
		return nil, err
	}
	var log []DissentRecord
	for _, id := range ids {
		state, ok, err := store.Load(id)
		if err != nil {
			return nil, err
		}
		if !ok { // deleted meanwhile
			continue
		}
		r, err := FromState(state)
		if err != nil {
			return nil, ucd.Errorf("round %q: %w", id, err)
		}
		log = append(log, r.Dissents()...)
	}
	slices.SortStableFunc(log, func(a, b DissentRecord) int { return cmp.Compare(a.ResolvedAt, b.ResolvedAt) })
	return log, nil
}

// loggedDissent is an entry of the dissent log as it is stored.
type loggedDissent struct {
	DissentRecord
	Restricted bool `json:"restricted,omitempty"` // like its round
}

func (s *step) logDissent(r *record, all []Dissent) error {
	at := binary.BigEndian.AppendUint64(nil, uint64(r.Resolution.ResolvedAt))
	for i, d := range all {
		entry := DissentRecord{RoundID: r.id(), Dissent: d, Outcome: r.Resolution.Outcome, ResolvedAt: r.Resolution.ResolvedAt}
		order := binary.BigEndian.AppendUint32(nil, uint32(i))
		place := r.id() + nul + string(order)
		for _, key := range []string{keyRoundLog + place, keyLog + string(at) + place, keyAgentLog + d.AgentID + nul + string(at) + r.id() + nul + d.Kind} {
			if err := machine.Save(s.Tx, key, loggedDissent{entry, r.Restricted}); err != nil {
				return err
			}
		}
	}
	return nil
}

// DissentsParams are the parameters of agora.dissents. Without a round and an agent it
// reads the whole log, the oldest first.
type DissentsParams struct {
	RoundID string   `json:"roundId,omitempty" is:"line" minLength:"1" maxLength:"257" doc:"Only dissents in this round (PROPOSER/ID), vetoes first."`
	AgentID string   `json:"agentId,omitempty" is:"principal" doc:"Only dissents by this agent, oldest first."`
	After   string   `json:"after,omitempty" pattern:"^([0-9a-f]{2})+$" doc:"Pagination cursor: the next field of the previous page."`
	Limit   int      `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"Maximum number of results; 50 by default."`
	_       struct{} `atMostOne:"roundId,agentId"`
}

// DissentPage is the answer of agora.dissents; Next continues it as "after".
type DissentPage struct {
	Dissents []DissentRecord `json:"dissents"`
	Next     string          `json:"next,omitempty"`
	Pending  bool            `json:"pending,omitempty"` // the round has not resolved, so nothing is logged yet
}

// dissents reads the log; next is the hex of the last key's rest.
func (s *step) dissents(p DissentsParams) (DissentPage, error) {
	page, last := DissentPage{Dissents: []DissentRecord{}}, ""
	after, err := hex.DecodeString(p.After)
	if err != nil {
		return page, err // the schema has let hex digits through only
	}
	prefix := keyLog
	if p.RoundID != "" {
		r, err := s.findReadable(p.RoundID)
		if err != nil {
			return page, err
		}
		prefix, p.RoundID = keyRoundLog+r.id()+nul, r.id()
	} else if p.AgentID != "" {
		prefix = keyAgentLog + p.AgentID + nul
	}
	looked := 0
	err = machine.EachRecord(s.Tx, prefix, string(after), func(rest string, d *loggedDissent) (bool, error) {
		if len(page.Dissents) == pageSize(p.Limit) || looked == listing.MaxLooked {
			page.Next = hex.EncodeToString([]byte(last))
			return false, nil
		}
		may, err := s.mayRead(d.RoundID, d.Restricted)
		if looked, last = looked+1, rest; may {
			page.Dissents = append(page.Dissents, d.DissentRecord)
		}
		return true, err
	})
	if err == nil && len(page.Dissents) == 0 {
		page.Pending, err = s.checkFilter(p)
	}
	return page, err
}

// checkFilter refuses an unknown round or agent, and reports whether the round is pending.
func (s *step) checkFilter(p DissentsParams) (pending bool, err error) {
	switch {
	case p.RoundID != "":
		r, err := s.round(p.RoundID)
		return err == nil && r.Resolution == nil, err
	case p.AgentID != "":
		if _, ok, err := s.World.Principal(p.AgentID); ok || err != nil {
			return false, err
		}
		return false, machine.Refuse(machine.CodeNotFound, "registry.list shows the agents", "%s is not registered", p.AgentID)
	}
	return false, nil
}
