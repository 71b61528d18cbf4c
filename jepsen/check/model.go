package check

import (
	"maps"

	"github.com/deliberd/deliberd/jepsen/history"
)

const escalated = "escalated"

// register models an ACP proposal, or an Agora round that is evaluated after each
// vote, among voters of equal weight. Its outcome is set by compare-and-set.
type register struct {
	openedBy string // the method; empty while there is no such proposal or round
	terms    history.Terms
	lastMS   int64             // the last stamp at which a vote counts; 0: none, or not known
	votes    map[string]string // by actor; copied on write
	outcome  string
}

func (r register) equal(o register) bool {
	return r.openedBy == o.openedBy && r.outcome == o.outcome && maps.Equal(r.votes, o.votes)
}

func (r register) standing() history.Standing {
	return history.Standing{Votes: len(r.votes), Outcome: r.outcome}
}

// step lists the states that may follow an operation; none if its answer is impossible.
// Time may have ended the register just before, unless the answer's stamp rules that out.
func (r register) step(op history.Op) (next []register) {
	before := []register{r}
	if r.terms.LifeMS > 0 && r.outcome == "" {
		switch {
		case r.lastMS == 0 || op.StampMS == 0:
			before = append(before, r.expire())
		case op.StampMS > r.lastMS:
			before[0] = r.expire()
		}
	}
	for _, b := range before {
		after, code := b.apply(op)
		if op.Outcome == history.Unknown || code == op.Code && (code != "" || after.standing() == op.Standing) {
			next = append(next, after)
		}
	}
	return next
}

// apply is the state after an operation, and the code of its refusal.
func (r register) apply(op history.Op) (register, string) {
	if op.Terms.Quorum > 0 {
		return open(op), ""
	}
	if r.openedBy == "" {
		return r, "not_found"
	}
	switch op.Method {
	case "acp.respond":
		if r.outcome != "" {
			return r, "not_pending"
		}
		if r.votes[op.Actor] != "" {
			return r, "duplicate_response"
		}
		return r.vote(op), ""
	case "acp.escalate":
		return r.compareAndSet("", escalated, "illegal_transition")
	case "acp.resolve":
		return r.compareAndSet(escalated, op.Choice, "illegal_transition")
	case "agora.vote":
		if r.outcome != "" {
			return r, "round_already_resolved"
		}
		return r.vote(op), ""
	case "agora.veto":
		return r.compareAndSet("", "vetoed", "round_already_resolved")
	}
	return r, "" // a read
}

func open(op history.Op) register {
	r := register{openedBy: op.Method, terms: op.Terms, votes: map[string]string{}}
	if op.StampMS != 0 && op.Terms.LifeMS != 0 {
		r.lastMS = op.StampMS + op.Terms.LifeMS
		if !r.isACP() {
			r.lastMS-- // ACP takes a response at the instant of expiry, Agora takes no vote
		}
	}
	return r
}

func (r register) isACP() bool { return r.openedBy == "acp.submit" }

func (r register) compareAndSet(from, to, refusal string) (register, string) {
	if r.outcome != from {
		return r, refusal
	}
	r.outcome = to
	return r, ""
}

func (r register) vote(op history.Op) register {
	r.votes = maps.Clone(r.votes)
	r.votes[op.Actor] = op.Choice
	// An ACP response at the instant of expiry is the last. Where that instant is
	// not known, the answer says whether it has come.
	last := r.isACP() && r.terms.LifeMS > 0 && (r.lastMS != 0 && op.StampMS == r.lastMS || r.lastMS == 0 && op.Standing.Outcome != "")
	if len(r.votes) >= r.terms.Quorum || last {
		r.outcome = r.majority()
	}
	return r
}

func (r register) majority() string {
	lead := 0
	for _, choice := range r.votes {
		switch choice {
		case "endorse", "yes":
			lead++
		case "challenge", "no":
			lead--
		}
	}
	switch {
	case lead > 0:
		return "approved"
	case lead == 0 && r.isACP():
		return escalated
	}
	return "rejected"
}

func (r register) expire() register {
	switch {
	case !r.isACP():
		r.outcome = "timed-out"
	case len(r.votes) == 0:
		r.outcome = "expired"
	default:
		r.outcome = r.majority()
	}
	return r
}
