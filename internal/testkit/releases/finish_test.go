package releases_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// finishers end the open decisions, by their names in a record. Each outcome depends
// on what was stored: a position, a vote, a weight or a delegation.
var finishers = map[string]func(c *cluster, id string){
	"deliberatic/collecting":          finishCollecting,
	"deliberatic/governed-collecting": finishCollecting,
	"deliberatic/one-vote":            finishOneVote,
	"deliberatic/merit-collecting":    finishMerit,
	"deliberatic/merit-charged":       finishOverruling,
	"deliberatic/confirming": func(c *cluster, id string) {
		r := c.round(id)
		r.Confirm(true, "cyd", "dee") // a majority with ada
		c.awaitNorth(r, "fast")
	},
	"deliberatic/preparing": func(c *cluster, id string) {
		r := c.round(id)
		r.Done("cyd", "dee", "eve")
		c.awaitNorth(r, "conflict")
	},
	"deliberatic/review": func(c *cluster, id string) {
		r := c.round(id)
		r.Act("kim", "review", object{"winner": r.Strong, "reason": "the measurements hold"})
		c.awaitNorth(r, "review")
	},

	"agora/named": func(c *cluster, id string) {
		c.vote(id, "yes", "ada", "cyd")
		c.Do("ada", "agora.evaluate", object{"roundId": id})
		c.awaitTally(id, "approved", 2, 1)
		c.awaitField("the cache is cold", "ada", "agora.dissents", object{"roundId": id}, "dissents", 0, "reason")
	},
	"agora/weighted": func(c *cluster, id string) {
		c.vote(id, "yes", "ada", "cyd") // reaches the quorum, and the round evaluates itself
		c.awaitTally(id, "approved", 4, 1)
	},
	"agora/delegated": func(c *cluster, id string) {
		c.vote(id, "yes", "ada")
		c.vote(id, "no", "cyd")
		c.Do("ada", "agora.evaluate", object{"roundId": id})
		c.awaitTally(id, "rejected", 1, 2)
	},

	"acp/pending":    finishPending,
	"acp/classified": finishPending,
	"acp/escalated": func(c *cluster, id string) {
		c.Do("kim", "acp.resolve", object{"proposal_id": id, "outcome": "rejected"})
		c.awaitProposal(id, "rejected")
	},
	"acp/waiting": func(c *cluster, id string) { c.awaitProposal(id, "approved") }, // requires agora/named

	"bounce/contested": func(c *cluster, id string) {
		previous := session.Field(c.Read("ben", "bounce.get", object{"run": id}), "previous")
		c.Do("ben", "bounce.pass", object{"run": id, "previous": previous, "output": "# Terms\n\nInvoices are due within 30 days.\n"})
		c.awaitField("converged", "ada", "bounce.get", object{"run": id}, "outcome")
	},
	"coalition/running": finishCoalition,
	"membership/limit": func(c *cluster, id string) {
		c.Do("second", "membership.approve", object{"change": id}) // the first operator's approval is stored
		c.awaitField(fmt.Sprint(session.StorageLimit), "second", "membership.usage", object{"principal": "second"}, "accounts", 0, "total_bytes")
	},
}

// finishOpenDecisions goes in reverse alphabetical order, so that ACP proposals come
// after the decisions that they require.
func (c *cluster) finishOpenDecisions() {
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(c.Open))) {
		finish, ok := finishers[name]
		if !ok {
			c.t.Fatalf("nothing finishes the open decision %s; add it to finishers", name)
		}
		finish(c, c.Open[name])
	}
}

// round finds ada's position in a stored round.
func (c *cluster) round(id string) session.Round {
	r := session.Round{Session: c.Session, ID: id}
	for i := 0; r.Strong == ""; i++ {
		if r.Get("arguments", i) == "" {
			c.t.Fatalf("round %s has no position of ada: %s", id, r.Get("arguments"))
		}
		if r.Get("arguments", i, "author") == "ada" {
			r.Strong = r.Get("arguments", i, "id")
		}
	}
	return r
}

func (c *cluster) awaitNorth(r session.Round, path string) {
	r.AwaitPhase("verdict")
	if got, want := r.Get("verdict", "answer")+" "+r.Get("verdict", "path"), "north "+path; got != want {
		c.t.Errorf("round %s has the answer and path %q, want %q", r.ID, got, want)
	}
	if !c.Ordered { // an export needs signatures
		c.Read("ada", "deliberatic.export", object{"round": r.ID})
	}
}

func finishCollecting(c *cluster, id string) {
	r := c.round(id)
	r.Resolve()
	r.Confirm(true, "ada", "cyd", "dee")
	c.awaitNorth(r, "fast")
}

// finishOneVote shows that the round has kept its rules: under any other influence, its moderator
// could resolve at once.
func finishOneVote(c *cluster, id string) {
	r := c.round(id)
	_, err := c.Try(c.Ctx, r.Get("moderator"), "deliberatic.resolve", object{"round": id})
	if client.CodeOf(err) != "too_early" {
		c.t.Fatalf("resolving %s while three participants could overturn the lead: got %v, want too_early", id, err)
	}
	for _, who := range []string{"cyd", "dee", "eve"} {
		r.Act(who, "support", object{"target": r.Strong, "text": "it has spare capacity", "evidence": session.Evidence(0.5)})
	}
	finishCollecting(c, id)
}

func (c *cluster) vote(id, choice string, voters ...string) {
	for _, who := range voters {
		c.Do(who, "agora.vote", object{"roundId": id, "choice": choice})
	}
}

func (c *cluster) awaitTally(id, outcome string, yes, no int) {
	c.awaitField(outcome, "ada", "agora.get", object{"roundId": id}, "resolution", "outcome")
	c.awaitField(fmt.Sprint(yes), "ada", "agora.get", object{"roundId": id}, "tally", "yesWeight")
	c.awaitField(fmt.Sprint(no), "ada", "agora.get", object{"roundId": id}, "tally", "noWeight")
}

func finishPending(c *cluster, id string) {
	c.Do("cyd", "acp.respond", object{"proposal_id": id, "response_type": "challenge", "confidence": 0.5, "reason": "it is risky"})
	c.awaitProposal(id, "approved") // ada's endorsement weighs more
}

func (c *cluster) awaitProposal(id, outcome string) {
	c.awaitField(outcome, "ada", "acp.get", object{"proposal_id": id}, "resolution", "outcome")
}

// member opens the directory of a Coalition's member.
func (f *fixture) member(name string, cfg member.Config) *member.Member {
	cfg.Dir = f.path("members", name)
	m, err := member.Open(cfg)
	f.must(err)
	f.t.Cleanup(func() { m.Close() })
	return m
}

// finishCoalition has mia report her task done, with her stored token. After the end she
// checks the whole log against the receipts that the release gave her.
func finishCoalition(c *cluster, id string) {
	mia := c.member("running-mia", member.Config{HTTP: c.HTTP})
	params := object{"coalition": id}
	_, err := mia.Send(c.Ctx, coalition.Done{TaskID: session.Field(c.Read("operator", "coalition.get", params), "tasks", 0, "task")})
	c.must(err)
	c.awaitField("done", "operator", "coalition.get", params, "tasks", 0, "status")
	c.Do("operator", "coalition.originate", object{"coalition": id, "type": "coalition.dissolve", "payload": object{"reason": "completed"}})
	c.awaitField("Dissolve", "operator", "coalition.get", params, "stage")
	c.agree()
	var log bytes.Buffer
	c.must(mia.Export(c.Ctx, &log))
	_, err = mia.CheckLog(bytes.NewReader(log.Bytes()))
	c.must(err)
}
