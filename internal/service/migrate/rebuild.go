package migrate

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// rebuilder adds what format 2 derives from events and format 1 did not store.
type rebuilder struct {
	state machine.Tx
	open  map[string]int64 // open decisions, by who opened them
}

// rebuild runs after every machine's own records have been converted.
func rebuild(old, state machine.Tx) error {
	b := &rebuilder{state: state, open: map[string]int64{}}
	rounds := roundHistory{scopeOf(state, deliberatic.Name)}
	err := fsm.Records(old, 0, func(r fsm.Record) (bool, error) {
		var err error
		if _, kid, ok := registry.Taken(r.Type, r.Data); ok {
			err = b.keyRegistered(kid, r.Seq)
		} else if strings.HasPrefix(r.Type, deliberatic.Name+".") {
			err = rounds.replay(r)
		}
		if err != nil {
			return false, fmt.Errorf("event %d (%s): %w", r.Index, r.Type, err)
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	if err := rounds.finishRatings(scopeOf(old, deliberatic.Name)); err != nil {
		return err
	}
	for _, step := range []func(old machine.Tx) error{b.deliberaticRounds, b.agoraRounds, b.proposals} {
		if err := step(old); err != nil {
			return err
		}
	}
	return b.accounts()
}

// keyRegistered notes the entry that registered a key; exports prove the key by it.
func (b *rebuilder) keyRegistered(kid string, seq uint64) error {
	return update(scopeOf(b.state, registry.Name), "k/"+kid, func(key *fields) error {
		(*key)["seq"] = strconv.AppendUint(nil, seq, 10)
		return nil
	})
}

// tellACP has ACP record a round, so that proposals can require it.
func (b *rebuilder) tellACP(at machine.Stamp, e machine.Event) error {
	_, err := acp.New().React(scopeOf(b.state, acpMachine), machine.Ctx{Now: at}, e)
	return err
}

func (b *rebuilder) deliberaticRounds(old machine.Tx) error {
	rounds := scopeOf(old, deliberatic.Name)
	return machine.EachRecord(rounds, "d", "", func(id string, r *deliberatic.Round) (bool, error) {
		if err := b.tellACP(r.OpenedAt, machine.Event{Type: "deliberatic.opened", Subject: id, Begins: r.Opener}); err != nil {
			return false, err
		}
		v, err := machine.Load[deliberatic.Verdict](rounds, "v"+id)
		if v == nil {
			b.open[r.Opener]++
			return true, err
		}
		return true, b.tellACP(v.DecidedAt, machine.Event{Type: deliberatic.DecidedEvent, Subject: id, Data: v})
	})
}

// agoraRounds reads the converted rounds, which have their present ids.
func (b *rebuilder) agoraRounds(machine.Tx) error {
	type round struct {
		Proposal   agora.Proposal    `json:"proposal"`
		Resolution *agora.Resolution `json:"resolution"`
	}
	return inPages(scopeOf(b.state, agoraMachine), "p/", func(id string, r *round) error {
		opener := r.Proposal.ProposerID
		if err := b.tellACP(machine.Stamp(r.Proposal.CreatedAt), machine.Event{Type: "agora.proposed", Subject: id, Begins: opener}); err != nil {
			return err
		}
		if r.Resolution == nil {
			b.open[opener]++
			return nil
		}
		return b.tellACP(machine.Stamp(r.Resolution.ResolvedAt), machine.Event{Type: "agora.resolved", Subject: id, Data: r})
	})
}

func (b *rebuilder) proposals(old machine.Tx) error {
	type proposal struct {
		Author string     `json:"author"`
		Status acp.Status `json:"status"`
	}
	return machine.EachRecord(scopeOf(old, acpMachine), "p/", "", func(_ string, p *proposal) (bool, error) {
		if p.Status == acp.Pending || p.Status == acp.Escalated {
			b.open[p.Author]++
		}
		return true, nil
	})
}

// accounts counts each open decision against its opener's quota and their operator's.
func (b *rebuilder) accounts() error {
	total := maps.Clone(b.open)
	for id, n := range b.open {
		p, _, err := registry.Lookup(scopeOf(b.state, registry.Name), id)
		if err != nil {
			return err
		}
		if p.Operator != "" && p.Operator != id {
			total[p.Operator] += n
		}
	}
	for _, id := range slices.Sorted(maps.Keys(total)) {
		usage := binary.BigEndian.AppendUint64(make([]byte, 16), uint64(total[id])) // no actions, no bytes
		if err := b.state.Put([]byte("q"+id), usage); err != nil {
			return err
		}
	}
	return nil
}
