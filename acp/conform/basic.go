package conform

import (
	"cmp"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// The lines of §17.1, but for the wire format.

func requiredFields(r *run) {
	p := r.proposal(1).with("expires_at", nil).with("resolution", nil)
	kept := []string{"proposal_id", "type", "domain", "author", "payload", "status", "responses", "quorum", "expires_at", "resolution"}
	id := p.text("proposal_id")
	r.same("in the answer to a submission", r.post(r.author, "/proposals", p), p, kept...)
	r.same("in a stored proposal", r.get(pathOf(id)), p, kept...)
	r.require(r.listed(id, "pending"), "a new proposal is not listed as pending")
	r.require(!r.listed(id, "resolved"), "a new proposal is listed as resolved")
	r.respond(r.first, id, "challenge", 1) // it would never expire
	for _, name := range []string{"proposal_id", "type", "domain", "author", "payload", "status", "responses", "quorum", "created_at"} {
		r.refusesProposal("a proposal without "+name, invalid, r.author, r.proposal(1).with(name, nil))
	}
	r.refusesProposal("a proposal that brings a response along", invalid, r.author, r.proposal(2).with("responses", []any{r.response(r.first, "endorse", 1)}))
	r.refusesProposal("a proposal that is resolved already", invalid, r.author, r.proposal(2).with("status", "resolved").with("resolution", r.resolution("approved")))
}

func pendingOnly(r *run) {
	late := func(status, id string) {
		r.refuses("a response to a proposal that is "+status, notPending, r.human, id, "/responses", r.response(r.human, "challenge", 1))
	}
	late("resolved", r.byQuorum(approved))
	late("escalated", r.byQuorum(tied))
	late("expired", r.byTimeout(expired))
}

func noSelfResponse(r *run) {
	id := r.submit(r.proposal(1))
	for _, kind := range []string{"endorse", "challenge"} {
		r.refuses("the author's own response", selfResponse, r.author, id, "/responses", r.response(r.author, kind, 1))
	}
	r.refuses("the author's response in another's name", wrongParticipant, r.author, id, "/responses", r.response(r.first, "endorse", 1))
	r.respond(r.first, id, "challenge", 1)
}

func oneResponseEach(r *run) {
	id := r.submit(r.proposal(3))
	first := r.response(r.first, "endorse", 0.5)
	r.post(r.first, pathOf(id)+"/responses", first)
	r.refuses("the same response again", duplicateResponse, r.first, id, "/responses", first)
	r.refuses("a participant's second response", duplicateResponse, r.first, id, "/responses", r.response(r.first, "challenge", 1))
	accepted := r.race(r.second, pathOf(id)+"/responses", func(i int) object { return r.response(r.second, "challenge", 1/float64(i+1)) })
	r.require(accepted == 1, "%d of one participant's simultaneous responses are accepted", accepted)
	kept := len(r.get(pathOf(id)).list("responses"))
	r.require(kept == 2, "two participants have %d responses", kept)
	r.respond(r.human, id, "challenge", 1)
}

// race posts four bodies at once, and counts those that are accepted.
func (r *run) race(who participant, path string, body func(i int) object) (accepted int) {
	var wg sync.WaitGroup
	var answers [4]answer
	copies := [4]run{*r, *r, *r, *r}
	for i := range copies {
		wg.Go(func() { answers[i] = copies[i].call(who, "POST", path, body(i)) })
	}
	wg.Wait()
	for i, a := range answers {
		if r.err = cmp.Or(r.err, copies[i].err); a.status == http.StatusCreated {
			accepted++
		}
	}
	return accepted
}

// weights has one strong challenge outweigh two endorsements. Each claims a wrong weight.
func weights(r *run) {
	id := r.submit(r.proposal(3))
	for _, c := range []struct {
		who                                  participant
		kind                                 string
		authority, confidence, trust, weight float64
	}{
		{r.first, "endorse", 0.5, 0.7, 0.9, 0.315},
		{r.human, "endorse", 1, 0, 1, 0},
		{r.second, "challenge", 0.95, 0.8, 0.6, 0.456},
	} {
		sent := r.response(c.who, c.kind, c.confidence).with("domain_authority", c.authority).with("trust_score", c.trust).with("weight", 1)
		got := responseOf(c.who, r.post(c.who, pathOf(id)+"/responses", sent))
		r.require(got.near("weight", c.weight), "%v × %v × %v weighs %.40s, want %v", c.authority, c.confidence, c.trust, jsonOf(got["weight"]), c.weight)
	}
	r.ended("after two weak endorsements and a strong challenge", id, ending{votes{0.315, 0.456}, "resolved", "rejected"}, "quorum")

	// §6.1 clamps a factor that Appendix B refuses: a server may do either.
	for _, factor := range []string{"confidence", "domain_authority", "trust_score"} {
		id := r.submit(r.proposal(1))
		a := r.call(r.first, "POST", pathOf(id)+"/responses", r.response(r.first, "endorse", 1).with(factor, 1.5))
		if a.status != http.StatusCreated {
			r.refused(factor+" 1.5", invalid, a)
			r.respond(r.first, id, "endorse", 1)
		}
		r.ended("after "+factor+" 1.5", id, ending{votes{1, 0}, "resolved", "approved"}, "quorum")
	}
}

func responseOf(who participant, proposal object) object {
	for _, response := range proposal.list("responses") {
		if response.text("participant_id") == who.id {
			return response
		}
	}
	return nil
}

func countQuorum(r *run) {
	for quorum := 1; quorum <= 3; quorum++ {
		id := r.submit(r.proposal(quorum))
		for n, who := range []participant{r.first, r.second, r.human}[:quorum] {
			r.same(fmt.Sprintf("with %d of %d responses", n, quorum), r.get(pathOf(id)), object{"status": "pending"}, "status", "resolution")
			r.respond(who, id, "endorse", 0.25)
		}
		r.ended(fmt.Sprintf("with %d of %[1]d responses", quorum), id, ending{votes{0.25 * float64(quorum), 0}, "resolved", "approved"}, "quorum")
	}
	for _, quorum := range []float64{0, -1, 1.5} {
		r.refusesProposal(fmt.Sprint("a quorum of ", quorum), invalid, r.author, r.proposal(1).with("quorum", quorum))
	}
}

func timeout(r *run) {
	lasting := []string{r.submit(r.proposal(1)), r.submit(r.proposal(1).with("expires_at", nil))}
	endings := []ending{expired, approved, rejected, tied}
	ids, expires := make([]string, len(endings)), make([]time.Time, len(endings))
	for i, e := range endings {
		ids[i], expires[i] = r.expiring(e)
	}
	for i, e := range endings {
		r.awaitEnd(ids[i], expires[i])
		decided := r.ended(fmt.Sprintf("when time is up at %v for and %v against", e.pro, e.contra), ids[i], e, "timeout").time("decided_at")
		r.require(!decided.Before(expires[i]), "a proposal that expires at %s timed out at %s", timestamp(expires[i]), timestamp(decided))
	}
	for _, id := range lasting {
		r.same("in a proposal whose time is not up", r.get(pathOf(id)), object{"status": "pending"}, "status")
		r.respond(r.first, id, "challenge", 1)
	}
}

func resolutions(r *run) {
	check := func(id string, e ending, trigger string) {
		got := r.ended("in a proposal that should be "+e.outcome, id, e, trigger)
		again := r.get(pathOf(id))
		r.require(!got.time("decided_at").Before(again.time("created_at")), "decided_at is %.40q, not a time since created_at", got.text("decided_at"))
		r.same("on reading a resolution again", again.child("resolution"), got, "outcome", "decided_at")
	}
	for _, e := range []ending{approved, rejected, tied} {
		check(r.byQuorum(e), e, "quorum")
	}
	check(r.byTimeout(expired), expired, "timeout")
}

func duplicateID(r *run) {
	p := r.proposal(1)
	id := r.submit(p)
	r.refusesProposal("the same proposal again", duplicateProposal, r.author, p)
	r.refusesProposal("another payload under a used id", duplicateProposal, r.author, p.with("payload", object{}))
	r.refusesProposal("another author's proposal under a used id", duplicateProposal, r.first, p.with("author", r.first.id))
	r.respond(r.first, id, "challenge", 1)
	r.refusesProposal("the replay of a resolved proposal", duplicateProposal, r.author, p)

	p = r.proposal(1)
	accepted := r.race(r.author, "/proposals", func(i int) object { return p.with("payload", object{"n": i}) })
	r.require(accepted == 1, "%d simultaneous proposals with one id are accepted", accepted)
	r.respond(r.first, p.text("proposal_id"), "challenge", 1)
}
