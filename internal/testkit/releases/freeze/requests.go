package main

import (
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// request opens a request, and notes it in the record.
func (c *cluster) request(by, id string, terms object) session.Request {
	r := session.Request{Session: c.Session, By: by, ID: id}
	c.Do(by, "agora.propose", r.Proposal(r.Call(nil), terms))
	c.record.Requests = append(c.record.Requests, id)
	return r
}

// awaitRequest waits until a request has a status. A restored cluster refuses to show it until then.
func (c *cluster) awaitRequest(by, id, status string) {
	c.Await(func() error {
		var result json.RawMessage
		err := c.Client(by).Query(c.Ctx, "gate.request", object{"id": id}, &result)
		if session.Field(result, "status") != status {
			return fmt.Errorf("the request %s is %s (%v), want the status %s", id, result, err, status)
		}
		return nil
	})
}

// playRequests leaves a request in each state, except the one that only a restore gives.
func (c *cluster) playRequests() {
	pinned := object{"domain": session.Pinned}
	c.request(session.Shop, "pending", pinned).Vote("yes", "ada")
	approved := func(id string) session.Request {
		r := c.request(session.Shop, id, pinned)
		r.Vote("yes", "ada", "ben")
		return r
	}
	approved("approved")
	approved("started").Act("start", nil)
	for _, result := range []string{"ran", "failed", "not_run"} {
		r := approved(result)
		r.Act("start", nil)
		r.Act("finish", object{"result": result})
	}
	c.request(session.Shop, "withdrawn", pinned).Act("withdraw", object{"reason": "the customer has kept it"})
	c.request(session.Shop, "rejected", pinned).Vote("no", "ada", "ben")

	again := c.request(session.Shop, "asked-again", pinned)
	again.Vote("no", "ada", "ben")
	history := []object{{"subject": again.Get("subject"), "status": "rejected"}}
	c.Do(session.Shop, "agora.propose", again.Proposal(again.Call(object{"$earlier": history}), pinned))

	vetoed := c.request(session.Shop, "vetoed", object{"voters": []string{"ada"}, "vetoers": []string{"eve"}})
	c.Do("eve", "agora.veto", object{"roundId": vetoed.Get("subject"), "reason": "the order is disputed"})
	c.request(session.Shop, "timed-out", object{"voters": []string{"ada"}, "timeoutMs": 1000})
	c.awaitRequest(session.Shop, "timed-out", "timed-out")

	c.declareEmergency(c.request(session.Shop, "emergency", pinned))
	acknowledged := c.request(session.Shop, "acknowledged", pinned)
	c.declareEmergency(acknowledged)
	c.Do("ada", "agora.acknowledge", object{"roundId": acknowledged.Get("subject")})
	c.coverRequest()
	c.limitRequests()
}

// limitRequests leaves an approval that must be used within a day, one that has lapsed, and one whose only
// approver has been revoked.
func (c *cluster) limitRequests() {
	c.request(session.Shop, "limited", object{"voters": []string{"ada"}, "startWithinMs": 24 * 3600 * 1000}).Vote("yes", "ada")
	c.request(session.Shop, "lapsed", object{"voters": []string{"ada"}, "startWithinMs": 1000}).Vote("yes", "ada")
	c.awaitRequest(session.Shop, "lapsed", "withdrawn")

	c.cli("agent", "new", "gus")
	c.cli("agent", "register", "gus", "--as", "operator")
	c.request(session.Shop, "revoked", object{"voters": []string{"gus"}}).Vote("yes", "gus")
	c.Do("operator", "registry.revoke", object{"id": "gus", "reason": "the key has leaked"})
	c.awaitRequest(session.Shop, "revoked", "withdrawn")
}

// approvePushes leaves an approved push in each state: open, used by its git server, and withdrawn.
func (c *cluster) approvePushes() {
	c.cli("agent", "new", session.GitServer)
	c.cli("agent", "register", session.GitServer, "--as", "operator")
	c.record.Pushes = map[string]string{}
	for _, state := range []string{"open", "used", "ended"} {
		proposal := object{"action": session.Push(state), "domain": session.Pinned, "approvals": 1, "timeoutMs": session.MaxWindowMS}
		round := session.Field(c.Do(session.Shop, "agora.propose", proposal).Result, "roundId")
		c.cli("approve", round, "--yes", "--as", "ada")
		c.cli("approve", round, "--yes", "--as", "ben")
		c.record.Pushes[state] = round
	}
	c.Do(session.GitServer, "gate.redeem", c.Redemption("used"))
	c.Do("ada", "gate.retract", object{"subject": c.record.Pushes["ended"]})
}

// declareEmergency has dee end a request alone.
func (c *cluster) declareEmergency(r session.Request) {
	ballot := r.Ballot("yes")
	ballot["emergency"], ballot["reason"] = true, "the site is down"
	c.Do("dee", "agora.vote", ballot)
}

// coverRequest has cyd give a standing approval, which then decides the request "standing".
func (c *cluster) coverRequest() {
	terms := object{"voters": []string{"cyd"}}
	first := c.request(session.Shop, "unanswered", terms)
	scopes := []object{{"words": []string{"(any)", "*"}}}
	use := func(r session.Request, call object) {
		c.Do(session.Shop, "gate.use", object{
			"call": call, "request": r.Name(), "terms_sha256": first.Get("terms_sha256"),
			"parts": scopes, "scopes": scopes, "timeout_ms": 3_600_000,
		})
		c.record.Requests = append(c.record.Requests, r.ID)
	}

	giving := session.Request{Session: c.Session, By: session.Shop, ID: "allowed"}
	call := giving.Call(nil)
	use(giving, call) // no standing approval covers it, so the cluster keeps the offer
	c.Do(session.Shop, "agora.propose", giving.Proposal(call, terms))
	c.Do("cyd", "gate.allow", object{"gate": session.Shop, "subject": giving.Get("subject"), "scopes": scopes, "for_ms": session.MaxWindowMS})
	giving.Vote("yes", "cyd")

	covered := session.Request{Session: c.Session, By: session.Shop, ID: "standing"}
	use(covered, covered.Call(nil))
	c.awaitRequest(session.Shop, covered.ID, "standing")
}
