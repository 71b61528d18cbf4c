package agora

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// These hooks let the state machine archive and erase resolved rounds.
func init() {
	archive.Declare("agora", archive.Hooks{
		Ends: "agora.resolved", Withdraw: withdraw, Ended: endedRound, FormerIDs: formerIDs, Grounds: grounds,
	})
}

// endedRound leaves out the index by id, so that an id never comes to mean another round. It
// also leaves out an emergency that waits to be acknowledged.
func endedRound(tx machine.Tx, subject string) (*archive.Ended, error) {
	s := &step{&machine.Step{Tx: tx}}
	reserved, err := s.reserved(subject)
	if err != nil {
		return nil, err
	}
	r, err := s.round(cmp.Or(reserved, subject))
	if err != nil {
		return nil, err
	}
	if r.Resolution == nil {
		return nil, archive.NotEnded(r.id())
	}
	round, _, err := s.everybody(r)
	if err != nil {
		return nil, err
	}
	id, p := r.id(), round.proposal
	e := &archive.Ended{ID: id}
	e.Add(keyRound+id, keyAction+id, keyByTime+r.moment(), keyStatus+string(Resolved)+nul+id, keyStatus+string(r.Resolution.Outcome)+nul+id)
	if r.signs() {
		e.Add(keyApprovers+id, keyRuling+id)
	}
	for _, party := range concerned(p) {
		e.Add(keyByParty + party + nul + r.moment())
	}
	resolved := string(machine.Schedule("").Key(machine.Stamp(r.Resolution.ResolvedAt), id)) + nul
	err = machine.EachRecord(tx, keyRoundLog+id+nul, "", func(order string, d *DissentRecord) (bool, error) {
		e.Add(keyRoundLog+id+nul+order, keyLog+resolved+order, keyAgentLog+d.AgentID+nul+resolved+d.Kind)
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	return e, e.AddUnder(tx, keyVoter+id+nul, keyVetoer+id+nul, keyReader+id+nul)
}

// formerIDs finds the id under which data format 1 logged a round's events.
func formerIDs(tx machine.Tx, name string) (ids []string, err error) {
	err = machine.Each(tx, keyReserved, "", func(id string, of []byte) (bool, error) {
		if string(of) == name {
			ids = append(ids, id)
		}
		return ids == nil, nil
	})
	return ids, err
}
