package acp

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Opened tells the workspace of a round or run of another protocol, so that
// proposals can require it. Refusals: invalid_requirement, already_exists.
func (w *Workspace) Opened(protocol Protocol, id, opener string) error {
	if protocol != Agora && protocol != Deliberatic && protocol != Bounce || id == "" || len(id)+len(opener) > maxName {
		return machine.Refuse(CodeInvalidRequirement, "name a round or run of agora, deliberatic or bounce by a short id", "%.64q cannot be required", ref(protocol, id))
	}
	if w.subject(protocol, id) != nil {
		return machine.Refuse(machine.CodeAlreadyExists, "use another id", "%s was opened before", ref(protocol, id))
	}
	w.init()
	w.others[ref(protocol, id)] = &subject{Opener: opener}
	return nil
}

// maxName bounds, in bytes, the texts that a later Decision Event must carry.
const maxName = 4096

// Ended tells how a round or run has ended, and resolves the proposals that
// waited for it. Refusals: not_found, illegal_transition, invalid_outcome,
// invalid_time, malformed.
func (w *Workspace) Ended(protocol Protocol, id string, how Ending, now Time) error {
	of := w.others[ref(protocol, id)]
	switch _, err := ParseTime(now.String()); {
	case err != nil:
		return err
	case of == nil:
		return noSubject(protocol, id)
	case of.Outcome != "":
		return machine.Refuse(CodeIllegalTransition, "the first end stands", "%s has ended already", ref(protocol, id))
	case len(how.Outcome)+len(how.DocumentSHA256) > maxName:
		return machine.Refuse(CodeInvalidOutcome, "give the protocol's word, and the document's hash", "the ending is too long")
	}
	if err := of.end(how, now); err != nil {
		return err
	}
	return w.release(ref(protocol, id), now)
}

// Lineage traces what an entry builds on, or what builds on it. Refusals:
// not_found, out_of_range.
func (w *Workspace) Lineage(b LineageParams) (Lineage, error) {
	b.Protocol = cmp.Or(b.Protocol, ACP)
	if w.subject(b.Protocol, b.ID) == nil {
		return Lineage{}, noSubject(b.Protocol, b.ID)
	}
	if b.Limit < 0 {
		return Lineage{}, machine.Refuse(machine.CodeOutOfRange, "give 1 or more", "limit is %d", b.Limit)
	}
	return trace(w, b)
}

// link checks what a new entry derives from and requires, and copies it.
func (w *Workspace) link(e *entry, in Submission) error {
	if err := checkLinks(in.ProposalID, in.Type, in.DerivedFrom, in.Requires); err != nil {
		return err
	}
	for _, id := range in.DerivedFrom {
		if w.entries[id] == nil {
			return notFound(id)
		}
	}
	for _, r := range in.Requires {
		if err := r.admit(w.subject(r.Protocol, r.ID)); err != nil {
			return err
		}
		if r.Protocol == ACP {
			if err := checkChild(r.ID, w.entries[r.ID].proposal.Type); err != nil {
				return err
			}
		}
		r.Answer = slices.Clone(r.Answer)
		e.requires = append(e.requires, r)
	}
	e.sources, e.state.Unmet = slices.Clone(in.DerivedFrom), unmet(w.dependencies(e))
	return nil
}

// subject is nil if there is none.
func (w *Workspace) subject(protocol Protocol, id string) *subject {
	if e := w.entries[id]; e != nil && protocol == ACP {
		return proposalSubject(e.proposal.Author, e.decisions)
	}
	return w.others[ref(protocol, id)]
}

func (w *Workspace) dependencies(e *entry) (all []Dependency) {
	for _, r := range e.requires {
		r.Answer = slices.Clone(r.Answer)
		all = append(all, r.standing(w.subject(r.Protocol, r.ID), &e.state))
	}
	return all
}

// release reviews what links to something that has been decided, then what links to those.
func (w *Workspace) release(decided string, now Time) error {
	for queue := slices.Clone(w.linked[decided]); len(queue) > 0; queue = queue[1:] {
		e := w.entries[queue[0]]
		e.state.Unmet = unmet(w.dependencies(e))
		if state := e.state; len(e.requires) > 0 && state.review(now) {
			if err := w.record(e, state, "", ""); err != nil {
				return err
			}
			queue = append(queue, w.linked[ref(ACP, queue[0])]...)
		}
	}
	return nil
}

func (w *Workspace) node(protocol Protocol, id string) (LineageNode, error) {
	n := w.subject(protocol, id).node(protocol, id)
	if protocol == ACP {
		e := w.entries[id]
		n.Type, n.Domain, n.DerivedFrom, n.Requires = e.proposal.Type, e.proposal.Domain, slices.Clone(e.sources), w.dependencies(e)
	}
	return n, nil
}

func (w *Workspace) descendants(of, after string, visit func(string) (bool, error)) error {
	for _, id := range slices.Sorted(slices.Values(w.linked[of])) {
		if id <= after {
			continue
		}
		if more, err := visit(id); !more {
			return err
		}
	}
	return nil
}
