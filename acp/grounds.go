package acp

// Weights and a quorum decide a proposal, so the number of approvers does not tell whether one of them was needed.

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// weighing is [approval.Grounds.Tally].
type weighing struct {
	Quorum   uint64             `json:"quorum"`
	Policy   *PolicyBody        `json:"policy,omitempty"`
	Override bool               `json:"override,omitempty"`
	Human    string             `json:"human,omitempty"` // who has decided an escalation
	For      map[string]Decimal `json:"for"`             // the weight of each approver's endorsement
	Others   uint64             `json:"others"`          // the number of other responses
	Against  Decimal            `json:"against"`
}

// grounds are those of a proposal that has let a call run.
func grounds(by *machine.Step, id string, ended *machine.Approval) (g approval.Grounds, _ error) {
	s := newStep(by)
	p, err := s.find(id)
	if err != nil {
		return g, err
	}
	tally, yes, err := s.recount(p)
	if err != nil {
		return g, err
	}
	w := weighing{
		Quorum: p.Quorum, Policy: p.QuorumPolicy, Override: p.HumanOverride, Human: p.Decisions[len(p.Decisions)-1].Actor,
		For: map[string]Decimal{}, Others: tally.Responses - uint64(len(yes)), Against: tally.VotesAgainst,
	}
	for _, answer := range yes {
		var kept keptResponse[Response]
		if _, err := machine.Read(s.Tx, "r/"+id+nul+answer.ID, &kept); err != nil {
			return g, err
		}
		w.For[answer.ID] = kept.Response.Weight
	}
	g = p.Opening.Grounds(ended, p.Domain)
	g.Tally, err = canon.Marshal(w)
	return g, err
}

// carriesWithout counts a [weighing] again.
func carriesWithout(text []byte, revoked []string) (bool, error) {
	var w weighing
	if err := canon.Unmarshal(text, &w); err != nil {
		return false, err
	}
	tally := Tally{Responses: w.Others, VotesAgainst: w.Against}
	for id, weight := range w.For { // order: the sum is exact
		if !slices.Contains(revoked, id) {
			tally = tally.Add(Endorse, weight)
		}
	}
	p := record{Quorum: w.Quorum, QuorumPolicy: w.Policy, HumanOverride: w.Override}
	return !slices.Contains(revoked, w.Human) && p.carries(tally, w.Human != ""), nil
}
