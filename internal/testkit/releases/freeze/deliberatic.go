package main

import (
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

var (
	fast     = object{"tau": session.TauFast}
	conflict = object{"tau": session.TauConflict}
)

// argue adds one argument of every kind.
func argue(r session.Round) {
	challenge := r.Act("cyd", "challenge", object{"target": r.Weak, "text": "down twice last month", "evidence": session.Evidence(0.6)})
	support := r.Act("dee", "support", object{"target": r.Strong, "text": "it has spare capacity", "evidence": session.Evidence(0.5)})
	r.Act("dee", "evidence", object{"argument": support, "evidence": session.Evidence(0.7)})
	r.Act("cyd", "relate", object{"from": challenge, "relation": "support", "to": r.Strong})
}

// decideFast has one participant refuse the winner and a majority confirm it.
func decideFast(r session.Round) string {
	r.Resolve()
	r.Confirm(false, "ben")
	r.Confirm(true, "ada", "cyd", "dee")
	r.AwaitPhase("verdict")
	return r.ID
}

func certify(r session.Round) string {
	r.Resolve()
	r.Done(session.Agents...)
	r.AwaitPhase("verdict")
	return r.ID
}

func (c *cluster) playEarlyRounds() {
	r := c.OpenRound("Where do we keep the audit log?", fast)
	argue(r)
	c.record.Finished["deliberatic/fast"] = decideFast(r)
	c.record.Finished["deliberatic/conflict-early"] = certify(c.OpenRound("Which link is primary?", conflict))
}

func (c *cluster) playRounds() {
	r := c.OpenRound("Which region takes the replica?", conflict)
	argue(r)
	c.record.Finished["deliberatic/conflict"] = certify(r)
	r.Act("operator", "outcome", object{"answer": "north"})

	r = c.OpenRound("Which region takes the backups?", object{"tau": session.TauFast, "domain": "ops.backup"})
	c.record.Finished["deliberatic/vindicated"] = decideFast(r)
	r.Act("operator", "outcome", object{"answer": object{"region": "south", "zones": 2}, "vindicated": []string{"ben"}})

	r = c.OpenRound("Do we move the archive?", fast)
	r.Resolve()
	r.Confirm(false, "ben", "cyd", "dee")
	r.AwaitPhase("no_verdict")
	c.record.Finished["deliberatic/refused"] = r.ID

	r = c.OpenRound("Where does the cache go?", fast)
	argue(r)
	c.record.Open["deliberatic/collecting"] = r.ID

	r = c.OpenRound("Where does the index go?", fast)
	r.Resolve()
	r.Confirm(true, "ada")
	c.record.Open["deliberatic/confirming"] = r.ID

	r = c.OpenRound("Where does the queue go?", conflict)
	r.Resolve()
	r.Done("ada", "ben")
	c.record.Open["deliberatic/preparing"] = r.ID

	r = c.OpenRound("Where do the logs go?", object{"tau": session.TauFast, "on_rejected": "human", "reviewers": []string{"kim"}})
	r.Resolve()
	r.Confirm(false, "ben", "cyd", "dee")
	r.AwaitPhase("review")
	c.record.Open["deliberatic/review"] = r.ID
}

// playOneVote ends one round under one-vote, and leaves one whose silent participants could overturn the lead.
func (c *cluster) playOneVote() {
	settings := object{"tau": session.TauFast, "influence": "one-vote"}
	r := c.OpenRound("Which region takes the mirror?", settings)
	argue(r)
	r.Act("eve", "support", object{"target": r.Strong, "text": "it is near", "evidence": session.Evidence(0.5)})
	c.record.Finished["deliberatic/one-vote-ended"] = decideFast(r)
	c.record.Open["deliberatic/one-vote"] = c.OpenRound("Which region takes the next mirror?", settings).ID
}

const constitution = `name: "Storage"
version: 1
authors: ["ops@example.org"]
ratified: "2026-03-01T09:00:00Z"
hard_boundaries:
  - id: "budget"
    rule: "token_budget <= 1000"
    description: "No position takes more than 1,000 tokens"
soft_preferences:
  - id: "right"
    rule: "maximize(accuracy)"
    delta: 0.1
amendment:
  trigger: "vindicated_dissents >= 3"
  process: "supermajority_vote"
  cooldown: "14d"
`

// playConstitution ratifies a constitution, which rejects one position of a round.
func (c *cluster) playConstitution() {
	for _, operator := range c.operators {
		c.Do(operator, "deliberatic.ratify", object{"text": constitution})
	}
	r := c.OpenRound("Which region takes the model?", fast)
	costly := object{"round": r.ID, "answer": "west", "facts": object{"token_budget": 5000, "accuracy": 1}}
	if _, err := c.Try(c.Ctx, "cyd", "deliberatic.position", costly); err == nil {
		fatalf("the constitution has not rejected %v", costly)
	}
	c.record.Finished["deliberatic/governed"] = decideFast(r)
	c.record.Open["deliberatic/governed-collecting"] = c.OpenRound("Which region takes the next model?", fast).ID
}
