package main

import (
	"maps"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// tenYearsMS is the longest life of an Agora round or an ACP proposal.
const tenYearsMS = 10 * 365 * 24 * 3600 * 1000

// propose opens a round of ada, ben and cyd in which eve has a veto.
func (c *cluster) propose(proposer string, settings object) string {
	body := object{
		"action": object{"type": "deploy", "service": "checkout", "replicas": 3},
		"voters": []string{"ada", "ben", "cyd"}, "vetoers": []string{"eve"}, "quorum": object{"type": "count", "value": 3},
	}
	maps.Copy(body, settings)
	return session.Field(c.Do(proposer, "agora.propose", body).Result, "roundId")
}

func (c *cluster) vote(round, who, choice, reason string) {
	body := object{"roundId": round, "choice": choice}
	if reason != "" {
		body["reason"] = reason
	}
	c.Do(who, "agora.vote", body)
}

func (c *cluster) evaluate(round string) string {
	c.Do("ada", "agora.evaluate", object{"roundId": round})
	return round
}

// weighted gives ada the weight 3; the quorum counts voters, and takes all three.
func weighted() object {
	return object{"quorum": object{"type": "fraction", "value": "4/5"}, "weights": object{"ada": 3}}
}

func (c *cluster) playAgora() {
	round := c.propose("ada", object{"id": "d0"})
	c.vote(round, "ada", "yes", "")
	c.vote(round, "ben", "no", "no rollback was rehearsed")
	c.vote(round, "cyd", "yes", "tests are green")
	c.record.Finished["agora/approved"] = c.evaluate(round)

	round = c.propose("ben", weighted())
	c.vote(round, "ben", "yes", "")
	c.vote(round, "cyd", "abstain", "")
	c.vote(round, "ada", "no", "too costly")
	c.record.Finished["agora/rejected"] = c.evaluate(round)

	round = c.propose("cyd", object{"autoEvaluate": true})
	c.vote(round, "ada", "yes", "")
	c.Do("eve", "agora.veto", object{"roundId": round, "reason": "release freeze"})
	c.record.Finished["agora/vetoed"] = round

	round = c.propose("ada", object{"timeoutMs": 1})
	c.record.Finished["agora/timed-out"] = round

	round = c.propose("ada", object{"id": "d1", "timeoutMs": tenYearsMS})
	c.vote(round, "ben", "no", "the cache is cold")
	c.record.Open["agora/named"] = round

	settings := weighted()
	settings["autoEvaluate"] = true
	round = c.propose("ben", settings)
	c.vote(round, "ben", "no", "")
	c.record.Open["agora/weighted"] = round
}

func (c *cluster) playDelegation() {
	round := c.propose("ada", object{"allowDelegation": true})
	c.Do("ben", "agora.delegate", object{"roundId": round, "to": "cyd"})
	c.record.Open["agora/delegated"] = round
}
