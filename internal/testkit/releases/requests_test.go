package releases_test

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// storedRequests gives the status and the result of each request in the archive "team", and what
// continues it.
var storedRequests = map[string]struct {
	status, result string
	next           func(*cluster, session.Request)
}{
	"pending":             {"pending", "", approveAndRun("ben")}, // ada's yes is stored
	"asked-again":         {"pending", "", approveAndRun("ada", "ben")},
	"unanswered":          {"pending", "", approveAndRun("cyd")},
	"passkey-pending":     {"pending", "", (*cluster).wantUnapproved}, // until usePasskey
	"approved":            {"approved", "", (*cluster).runOnce},
	"allowed":             {"approved", "", (*cluster).runOnce},
	"passkey-approved":    {"approved", "", (*cluster).runOnce},
	"emergency":           {"emergency", "", acknowledgeAndRun},
	"acknowledged":        {"emergency", "", (*cluster).runOnce},
	"standing":            {"standing", "", (*cluster).runOnce},
	"started":             {"approved", "unknown", (*cluster).finishStarted},
	"failed":              {"approved", "failed", (*cluster).finishStarted}, // a failure can be corrected
	"ran":                 {"approved", "ran", (*cluster).wantStarted},
	"not_run":             {"approved", "not_run", (*cluster).wantStarted},
	"rejected":            {"rejected", "", askAgainAndRun},
	"vetoed":              {"vetoed", "", (*cluster).wantUnapproved},
	"timed-out":           {"timed-out", "", (*cluster).wantUnapproved},
	"algorithms-approved": {"approved", "", (*cluster).runOnce},
	"algorithms-pending":  {"pending", "", approveWithOtherPasskeys},
	"limited":             {"approved", "", (*cluster).runOnce},
	"lapsed":              {"withdrawn", "", wantLapsed("approval_lapsed")},
	"revoked":             {"withdrawn", "", wantLapsed("approval_revoked")},
	"withdrawn":           {"withdrawn", "", (*cluster).wantUnapproved},
}

func (c *cluster) request(id string) session.Request {
	return session.Request{Session: c.Session, By: session.Shop, ID: id}
}

// continueRequests checks that each request has kept its state and its id, and takes it further.
func (c *cluster) continueRequests() {
	for _, id := range c.Requests {
		r, want := c.request(id), storedRequests[id]
		if want.next == nil {
			c.t.Fatalf("nothing continues the request %s; add it to storedRequests", id)
		}
		if status, result := r.Get("status"), r.Get("result"); status != want.status || result != want.result {
			c.t.Fatalf("the request %s has the status %q and the result %q, want %q and %q", id, status, result, want.status, want.result)
		}
		c.refused("already_exists", r.By, "agora.propose", r.Proposal(r.Call(nil), object{"domain": session.Pinned}))
		want.next(c, r)
	}
}

func approveAndRun(approvers ...string) func(*cluster, session.Request) {
	return func(c *cluster, r session.Request) {
		c.wantUnapproved(r)
		r.Vote("yes", approvers...)
		c.runOnce(r)
	}
}

func approveWithOtherPasskeys(c *cluster, r session.Request) {
	c.DoWithPasskey(session.EdDSAHolder, "agora.vote", r.Ballot("yes"))
	c.wantUnapproved(r)
	c.DoWithPasskey(session.RSAHolder, "agora.vote", r.Ballot("yes"))
	c.runOnce(r)
}

func wantLapsed(code string) func(*cluster, session.Request) {
	return func(c *cluster, r session.Request) { c.refused(code, r.By, "gate.start", r.Body(nil)) }
}

func acknowledgeAndRun(c *cluster, r session.Request) {
	c.Do("ben", "agora.acknowledge", object{"roundId": r.Get("subject")})
	c.runOnce(r)
}

func askAgainAndRun(c *cluster, r session.Request) {
	c.wantUnapproved(r)
	c.askAgain(r, object{"domain": session.Pinned})
	approveAndRun("ada", "ben")(c, r)
}

// askAgainAfterVoiding continues the request that the release's restore or recovery has voided.
func (c *cluster) askAgainAfterVoiding() {
	r := session.Request{Session: c.Session, By: "ada", ID: "voided"}
	c.wantUnapproved(r)
	c.askAgain(r, object{"voters": []string{"ben"}})
	approveAndRun("ben")(c, r)
}

// askAgain opens a new round under a request's id. Its call shows the one earlier decision.
func (c *cluster) askAgain(r session.Request, terms object) {
	var earlier struct {
		Subject  string `json:"subject"`
		Status   string `json:"status"`
		Result   string `json:"result,omitempty"`
		Restored bool   `json:"restored,omitempty"`
	}
	c.must(json.Unmarshal([]byte(r.Get()), &earlier))
	c.Do(r.By, "agora.propose", r.Proposal(r.Call(object{"$earlier": []any{earlier}}), terms))
}

func (c *cluster) runOnce(r session.Request) {
	r.Act("start", nil)
	c.finishStarted(r)
}

func (c *cluster) finishStarted(r session.Request) {
	c.wantStarted(r)
	r.Act("finish", object{"result": "ran"})
	if got := r.Get("result"); got != "ran" {
		c.t.Errorf("the request %s has the result %q, want ran", r.ID, got)
	}
}

func (c *cluster) wantStarted(r session.Request) {
	c.refused("already_started", r.By, "gate.start", r.Body(nil))
}

func (c *cluster) wantUnapproved(r session.Request) {
	c.refused("not_approved", r.By, "gate.start", r.Body(nil))
}
