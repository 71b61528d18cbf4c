package conform

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// The lines of §17.2, but for schema_version.

func allBasic(r *run) { r.require(len(r.failed) == 0, "it fails %s", strings.Join(r.failed, ", ")) }

func autoResolution(r *run) {
	for _, kind := range []string{"observation", "hypothesis"} {
		id := r.submit(r.proposal(2).with("type", kind))
		r.ended("in a new "+kind, id, ending{votes{}, "resolved", "approved"}, "quorum")
		r.same("in a new "+kind, r.get(pathOf(id)), object{"type": kind}, "type")
	}
}

func escalation(r *run) {
	id := r.byQuorum(tied)
	r.ended("after a tie", id, tied, "quorum")
	r.refuses("an agent's resolution", notAuthorized, r.first, id, "/resolution", r.resolution("approved"))
	r.refuses("a resolution that decides nothing", invalid, r.human, id, "/resolution", r.resolution("escalated"))
	r.refuses("a human's resolution with trigger quorum", invalid, r.human, id, "/resolution", r.resolution("approved").with("trigger", "quorum"))
	r.post(r.human, pathOf(id)+"/resolution", r.resolution("approved"))
	r.ended("after a human's approval", id, ending{tied.votes, "resolved", "approved"}, "manual")
	r.refuses("a second resolution", illegalTransition, r.human, id, "/resolution", r.resolution("rejected"))
	r.refuses("escalating a resolved proposal", illegalTransition, r.author, id, "/escalation", escalationRequest())

	id = r.submitAndVote(r.proposal(3), approved)
	r.refuses("resolving a pending proposal", illegalTransition, r.human, id, "/resolution", r.resolution("approved"))
	r.post(r.second, pathOf(id)+"/escalation", escalationRequest())
	r.ended("after an escalation by hand", id, ending{approved.votes, "escalated", "escalated"}, "manual")
	r.post(r.human, pathOf(id)+"/resolution", r.resolution("rejected"))
	r.ended("after a human's rejection", id, ending{approved.votes, "resolved", "rejected"}, "manual")
}

func decisionEvents(r *run) {
	seen := map[string]bool{}
	// latest checks that there are n events, and that the last says what the proposal does.
	latest := func(id string, n int) []object {
		events, p := r.get(pathOf(id)+"/decisions").list("decisions"), r.get(pathOf(id))
		r.require(len(events) == n, "a proposal that is %.20s has %d Decision Events, want %d", p.text("status"), len(events), n)
		if r.err != nil || n == 0 {
			return nil
		}
		e := events[n-1]
		r.valid("a Decision Event", eventSchema(), e)
		r.same("in a Decision Event", e, object{"proposal_id": id, "caused_by": id, "domain": r.Participants.Domain}, "proposal_id", "caused_by", "domain")
		r.same("in a Decision Event", e, p.child("resolution"), "outcome", "trigger", "votes_for", "votes_against", "decided_at")
		eventID := e.text("event_id")
		r.require(ulidForm.MatchString(eventID) && !seen[eventID], "event_id %.40q is not a ULID of its own", eventID)
		seen[eventID] = true
		return events
	}
	id := r.submit(r.proposal(2))
	latest(id, 0)
	r.vote(id, approved.votes)
	latest(id, 1)
	latest(r.byQuorum(rejected), 1)
	latest(r.byTimeout(expired), 1)

	id = r.byQuorum(tied)
	before := latest(id, 1)
	r.post(r.human, pathOf(id)+"/resolution", r.resolution("rejected"))
	r.require(extends(latest(id, 2), before), "the Decision Event of an escalation changed when a human resolved it")
}

func extends(later, earlier []object) bool {
	return len(later) >= len(earlier) && jsonOf(later[:len(earlier)]) == jsonOf(earlier)
}

// sweep tells a periodic sweep from expiry on access. It sends nothing until well after a
// proposal's expiry, then reads the server's clock from a new proposal: the first must have been
// resolved during the silence. The interval is the server's choice, so the silence grows.
func sweep(r *run) {
	for silence := min(shortestLifetime, r.Wait); r.err == nil; silence = min(4*silence, r.Wait) {
		id, expires := r.expiring(expired)
		r.sleep(min(max(expires.Sub(r.now()), 0), 2*r.Wait) + silence)
		marker := r.submit(r.proposal(1))
		spoke := r.get(pathOf(marker)).time("created_at")
		p := r.get(pathOf(id))
		r.respond(r.first, marker, "challenge", 1)
		if decided := p.child("resolution").time("decided_at"); p.text("status") == "expired" && !decided.IsZero() && spoke.Sub(decided) > silence/4 {
			return
		}
		r.require(silence < r.Wait, "a proposal that was left alone for %s after its expires_at was not resolved in that time", silence)
	}
}

func authorization(r *run) {
	// The outsider is a participant in good standing, in another domain.
	foreign := func(who participant) object {
		return r.proposal(1).with("domain", r.Participants.OtherDomain).with("author", who.id)
	}
	r.post(r.outsider, "/proposals", foreign(r.outsider))
	r.refusesProposal("the author's proposal in the other domain", noGrant, r.author, foreign(r.author))
	r.refusesProposal("an outsider's proposal", noGrant, r.outsider, r.proposal(1).with("author", r.outsider.id))
	r.refusesProposal("an outsider's proposal in the author's name", wrongParticipant, r.outsider, r.proposal(1))

	id := r.submit(r.proposal(1))
	r.refuses("an outsider's response", noGrant, r.outsider, id, "/responses", r.response(r.outsider, "endorse", 1))
	r.refuses("an outsider's response in another's name", wrongParticipant, r.outsider, id, "/responses", r.response(r.first, "endorse", 1))
	r.refuses("an outsider's escalation", noGrant, r.outsider, id, "/escalation", escalationRequest())
	for _, stranger := range []participant{{}, {token: newID()}} {
		r.refusesProposal("a proposal without a valid token", unauthenticated, stranger, r.proposal(1))
		r.refuses("a response without a valid token", unauthenticated, stranger, id, "/responses", r.response(r.first, "endorse", 1))
		for _, path := range []string{"/proposals", pathOf(id), pathOf(id) + "/decisions", pathOf(id) + "/audit"} {
			r.refused("GET "+path+" without a valid token", unauthenticated, r.call(stranger, "GET", path, nil))
		}
	}
	r.respond(r.first, id, "challenge", 1)
}

func auditLog(r *run) {
	entry := func(action string, actor any) object { return object{"action": action, "actor": actor} }
	submitted, decided := entry("submit", r.author.id), entry("decide", nil)
	want := []object{submitted, entry("respond", r.first.id), entry("respond", r.second.id), decided}

	id := r.byQuorum(tied)
	before := r.audited(id, want)
	for _, method := range []string{"DELETE", "PUT"} {
		a := r.call(r.author, method, pathOf(id)+"/audit", object{"schema_version": version, "records": []any{}})
		r.require(a.status >= 400, "%s of the audit log is answered with %s", method, a)
	}
	r.post(r.human, pathOf(id)+"/resolution", r.resolution("rejected"))
	r.require(extends(r.audited(id, append(want, entry("decide", r.human.id))), before), "earlier audit records have changed")
	r.audited(r.byTimeout(expired), []object{submitted, decided})
}

// audited requires the actions and actors of a proposal's audit records, and returns the records.
func (r *run) audited(id string, want []object) []object {
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(jsonOf(r.get(pathOf(id))["payload"]))))
	records := r.get(pathOf(id) + "/audit").list("records")
	r.require(len(records) == len(want), "the audit log has %d records, want %d: %s", len(records), len(want), jsonOf(want))
	for i := range min(len(records), len(want)) {
		r.same(fmt.Sprint("in audit record ", i+1), records[i], want[i].with("proposal_id", id).with("payload_hash", hash), "action", "actor", "proposal_id", "payload_hash")
		r.utc(records[i], "timestamp")
	}
	return records
}
