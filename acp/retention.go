package acp

import (
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// These hooks let the state machine archive and erase proposals that have ended, and withdraw open ones.
func init() {
	archive.Declare("acp", archive.Hooks{
		Ends: "acp.decided", Ended: endedProposal, Notes: unlinkedSubject, Withdraw: withdraw,
		Grounds: grounds, Carries: carriesWithout,
	})
}

// endedProposal leaves out the links, which other proposals' lineages follow.
func endedProposal(tx machine.Tx, id string) (*archive.Ended, error) {
	p, err := newStep(&machine.Step{Tx: tx}).find(id)
	if err != nil {
		return nil, err
	}
	of := proposalSubject(p.Author, p.Decisions)
	if of.Outcome == "" {
		return nil, archive.NotEnded(id)
	}
	e := &archive.Ended{ID: id, At: of.Ended.Stamp()}
	e.Add("p/"+id, "y/"+id, "n/"+p.Domain+nul+id)
	for _, key := range p.statusKeys() {
		e.Add(string(key))
	}
	return e, e.AddUnder(tx, "r/"+id+nul, "g/"+id+nul, prefixApprovers+id)
}

// unlinkedSubject is the key of what proposals could require of a decision, unless one does.
func unlinkedSubject(tx machine.Tx, of archive.Subject) ([]string, error) {
	name := ref(Protocol(of.Kind), of.ID)
	parents, _, err := machine.Page(tx, "l/"+name+nul, "", 1)
	if len(parents) > 0 || err != nil {
		return nil, err
	}
	return []string{"o/" + name}, nil
}
