package conform

import (
	"crypto/rand"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"
)

const (
	version          = "1.0"
	shortestLifetime = 200 * time.Millisecond
	pollEvery        = 25 * time.Millisecond
)

func pathOf(id string) string { return "/proposals/" + id }

func timestamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// now is the time by the server's clock.
func (r *run) now() time.Time { return time.Now().Add(r.ahead) }

func newID() string { return ulid.MustNew(ulid.Now(), rand.Reader).String() }

// proposal is a new one by the author. Its payload is written as RFC 8785 has it.
func (r *run) proposal(quorum int) object {
	id := newID()
	return object{
		"schema_version": version, "proposal_id": id, "type": "proposal", "domain": r.Participants.Domain, "author": r.author.id,
		"payload": object{"conformance_test": id, "values": []any{1.5, "grün", true, nil, object{"n": 7}}},
		"status":  "pending", "responses": []any{}, "quorum": quorum,
		"created_at": timestamp(r.now()), "expires_at": timestamp(r.now().Add(time.Hour)), "resolution": nil,
	}
}

// response has the given weight: it is the confidence, and the other factors are 1.
func (r *run) response(who participant, kind string, weight float64) object {
	return object{
		"schema_version": version, "participant_id": who.id, "response_type": kind, "confidence": weight,
		"domain_authority": 1, "trust_score": 1, "weight": weight, "reason": "a conformance test", "timestamp": timestamp(r.now()),
	}
}

func (r *run) resolution(outcome string) object {
	return object{"schema_version": version, "outcome": outcome, "trigger": "manual", "votes_for": 0, "votes_against": 0, "decided_at": timestamp(r.now())}
}

func escalationRequest() object { return object{"schema_version": version} }

// submit posts a proposal and returns its id. The answer tells the server's time.
func (r *run) submit(p object) string {
	if created := r.post(r.author, "/proposals", p).time("created_at"); !created.IsZero() {
		r.ahead = time.Until(created)
	}
	return p.text("proposal_id")
}

func (r *run) respond(who participant, id, kind string, weight float64) {
	r.post(who, pathOf(id)+"/responses", r.response(who, kind, weight))
}

// votes are the weights of one endorsement and one challenge; 0: there is no such response.
type votes struct{ pro, contra float64 }

func (r *run) vote(id string, v votes) {
	if v.pro > 0 {
		r.respond(r.first, id, "endorse", v.pro)
	}
	if v.contra > 0 {
		r.respond(r.second, id, "challenge", v.contra)
	}
}

// ending is a way into a terminal state. The weights are exact in binary too.
type ending struct {
	votes
	status, outcome string
}

var (
	approved = ending{votes{0.75, 0.25}, "resolved", "approved"}
	rejected = ending{votes{0.25, 0.5}, "resolved", "rejected"}
	tied     = ending{votes{0.5, 0.5}, "escalated", "escalated"}
	expired  = ending{votes{}, "expired", "expired"}
)

// byQuorum brings a new proposal to its end with two responses.
func (r *run) byQuorum(e ending) string { return r.submitAndVote(r.proposal(2), e) }

func (r *run) submitAndVote(p object, e ending) string {
	id := r.submit(p)
	if r.vote(id, e.votes); e == tied && r.err == nil {
		r.escalated = append(r.escalated, id)
	}
	return id
}

// expiring submits a proposal that expires soon, short of its quorum. If time ran out before the
// votes were in, the server may have been right to refuse them: it tries again with more time.
func (r *run) expiring(e ending) (id string, expires time.Time) {
	for lifetime := shortestLifetime; r.err == nil; lifetime *= 2 {
		began := time.Now()
		expires = r.now().Add(lifetime).Truncate(time.Millisecond)
		id = r.submitAndVote(r.proposal(3).with("expires_at", timestamp(expires)), e)
		if r.err == nil || errors.As(r.err, new(*Stopped)) || lifetime > r.Wait {
			break
		}
		lifetime, r.err = max(lifetime, time.Since(began)), nil
	}
	return id, expires
}

// awaitEnd reads a proposal until it has left the pending state.
func (r *run) awaitEnd(id string, expires time.Time) {
	deadline := time.Now().Add(min(max(expires.Sub(r.now()), 0), 2*r.Wait) + r.Wait)
	for pause := pollEvery; r.get(pathOf(id)).text("status") == "pending"; pause = min(pause+pollEvery, time.Second) {
		r.require(time.Now().Before(deadline), "a proposal is still pending %s after its expires_at", r.Wait)
		r.sleep(pause)
	}
}

// byTimeout lets a new proposal run out of time.
func (r *run) byTimeout(e ending) string {
	id, expires := r.expiring(e)
	r.awaitEnd(id, expires)
	return id
}

// ended requires a proposal's status and Resolution, and returns the Resolution.
func (r *run) ended(what, id string, e ending, trigger string) object {
	p := r.get(pathOf(id))
	r.same(what, p, object{"status": e.status}, "status")
	got := p.child("resolution")
	r.require(got != nil, "%s, there is no resolution", what)
	r.same(what, got, object{"outcome": e.outcome, "trigger": trigger}, "outcome", "trigger")
	r.require(got.near("votes_for", e.pro) && got.near("votes_against", e.contra),
		"%s, the votes are %.40s for and %.40s against, want %v and %v", what, jsonOf(got["votes_for"]), jsonOf(got["votes_against"]), e.pro, e.contra)
	return got
}

// listed reports whether the domain's list of proposals with a status has this one.
func (r *run) listed(id, status string) bool {
	var before ulid.ULID
	_ = before.SetTime(ulid.MustParse(id).Time()) // it is a ULID's time
	query := url.Values{"status": {status}, "domain": {r.Participants.Domain}, "after": {before.String()}, "limit": {"500"}}
	return slices.ContainsFunc(r.get("/proposals?"+query.Encode()).list("proposals"), func(row object) bool { return row.text("proposal_id") == id })
}
