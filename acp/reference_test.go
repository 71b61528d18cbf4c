package acp_test

import (
	"slices"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/machine"
)

// reference is ACP without indexes, schedules or cascades: whole numbers, and
// after every step a look at everything until nothing changes.
type reference struct {
	things   map[string]*thing
	now      machine.Stamp
	onlyHana bool // the responsible party
}

// thing is an entry, round or run.
type thing struct {
	protocol          acp.Protocol
	kind              acp.EntryType
	quorum            int
	deadline, ended   machine.Stamp
	classified        bool
	sources, requires []string
	votes             map[string]int // tenths; challenges are negative
	history           []string       // outcome/trigger/responsible of each decision
	escalated, good   bool
	responsible       string
}

func (t *thing) pending() bool { return t.protocol == acp.ACP && len(t.history) == 0 }

func (r *reference) decide(t *thing, outcome, trigger string) {
	if outcome == "escalated" {
		t.escalated, t.responsible = true, map[bool]string{true: "sre", false: "anyone"}[r.onlyHana]
	} else {
		t.ended, t.good = r.now, outcome == "approved"
	}
	t.history = append(t.history, outcome+"/"+trigger+"/"+t.responsible)
}

func (r *reference) requirements(t *thing) (open, failed bool) {
	for _, id := range t.requires {
		o := r.things[id]
		if o.ended == 0 || !t.escalated && o.ended > t.deadline {
			open = true
		} else if !o.good {
			failed = true
		}
	}
	return open, failed
}

func (r *reference) look(t *thing, timeUp bool) {
	sum := 0
	for _, v := range t.votes {
		sum += v
	}
	outcome := []string{"rejected", "escalated", "approved"}[1+max(-1, min(1, sum))]
	switch open, failed := r.requirements(t); {
	case !t.pending():
	case failed:
		r.decide(t, "rejected", "manual")
	case !open && len(t.votes) >= t.quorum:
		r.decide(t, outcome, "quorum")
	case timeUp && !open && len(t.votes) > 0:
		r.decide(t, outcome, "timeout")
	case timeUp:
		r.decide(t, "expired", "timeout")
	}
}

func (r *reference) settle() {
	for range len(r.things) {
		for _, t := range r.things {
			r.look(t, r.now > t.deadline)
		}
	}
}

// The actions return the code of their refusal, or "".

func (r *reference) submit(id string, t *thing) string {
	if slices.Contains(t.requires, id) {
		return "dependency_cycle"
	}
	for _, name := range t.requires {
		switch o := r.things[name]; {
		case o == nil:
			return "not_found"
		case o.ended != 0 && !o.good:
			return "requirement_failed"
		case o.protocol == acp.ACP && o.kind != acp.ProposalType:
			return "invalid_requirement"
		}
	}
	if r.things[id] = t; t.kind != acp.ProposalType {
		r.decide(t, "approved", "quorum")
	}
	return ""
}

func (r *reference) respond(t *thing, who string, vote int) string {
	switch _, again := t.votes[who]; {
	case !t.pending():
		return "not_pending"
	case who == "author":
		return "self_response"
	case again:
		return "duplicate_response"
	}
	t.votes[who] = vote
	r.look(t, r.now >= t.deadline)
	return ""
}

func (r *reference) escalate(t *thing) string {
	if !t.pending() {
		return "illegal_transition"
	}
	r.decide(t, "escalated", "manual")
	return ""
}

func (r *reference) resolve(t *thing, who, outcome string) string {
	switch open, failed := r.requirements(t); {
	case r.onlyHana && who != "hana":
		return "not_responsible"
	case !t.escalated || t.ended != 0:
		return "illegal_transition"
	case outcome == "approved" && failed:
		return "requirement_failed"
	case outcome == "approved" && open:
		return "requirement_open"
	}
	r.decide(t, outcome, "manual")
	return ""
}

// buildsOn reports whether a reader can follow links from one thing to another.
func (r *reference) buildsOn(from, to string, cleared bool) bool {
	t := r.things[from]
	return from == to || (cleared || !t.classified) &&
		slices.ContainsFunc(slices.Concat(t.sources, t.requires), func(id string) bool { return r.buildsOn(id, to, cleared) })
}
