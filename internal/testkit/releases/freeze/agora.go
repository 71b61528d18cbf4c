package main

import (
	"maps"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// tenYearsMS is the longest life of an Agora round or an ACP proposal.
const tenYearsMS = 10 * 365 * 24 * 3600 * 1000

// spelling returns the name of an Agora field in this release.
func (r release) spelling(first, later string) string {
	if r.first {
		return first
	}
	return later
}

func (r release) roundID() string { return r.spelling("round_id", "roundId") }

// propose opens a round of ada, ben and cyd in which eve has a veto.
func (c *cluster) propose(proposer string, settings object) string {
	body := object{
		"action": object{"type": "deploy", "service": "checkout", "replicas": 3},
		"voters": []string{"ada", "ben", "cyd"}, "vetoers": []string{"eve"}, "quorum": object{"type": "count", "value": 3},
	}
	maps.Copy(body, settings)
	return session.Field(c.Do(proposer, "agora.propose", body).Result, c.roundID())
}

func (c *cluster) vote(round, who, choice, reason string) {
	body := object{c.roundID(): round, "choice": choice}
	if reason != "" {
		body["reason"] = reason
	}
	c.Do(who, "agora.vote", body)
}

func (c *cluster) evaluate(round string) string {
	c.Do("ada", "agora.evaluate", object{c.roundID(): round})
	return round
}

// weighted gives ada the weight 3; the quorum counts voters, and takes all three.
func (c *cluster) weighted() object {
	settings := object{"quorum": object{"type": "fraction", "value": "4/5"}}
	if c.first {
		settings["voters"] = []any{object{"id": "ada", "weight": 3}, "ben", "cyd"}
	} else {
		settings["weights"] = object{"ada": 3}
	}
	return settings
}

func (c *cluster) playAgora() {
	deadline, auto := c.spelling("deadline_in_ms", "timeoutMs"), c.spelling("auto_evaluate", "autoEvaluate")

	round := c.propose("ada", object{"id": "d0"})
	c.vote(round, "ada", "yes", "")
	c.vote(round, "ben", "no", "no rollback was rehearsed")
	c.vote(round, "cyd", "yes", "tests are green")
	c.record.Finished["agora/approved"] = c.evaluate(round)

	round = c.propose("ben", c.weighted())
	c.vote(round, "ben", "yes", "")
	c.vote(round, "cyd", "abstain", "")
	c.vote(round, "ada", "no", "too costly")
	c.record.Finished["agora/rejected"] = c.evaluate(round)

	round = c.propose("cyd", object{auto: true})
	c.vote(round, "ada", "yes", "")
	c.Do("eve", "agora.veto", object{c.roundID(): round, "reason": "release freeze"})
	c.record.Finished["agora/vetoed"] = round

	round = c.propose("ada", object{deadline: 1})
	c.record.Finished["agora/timed-out"] = round

	round = c.propose("ada", object{"id": "d1", deadline: tenYearsMS})
	c.vote(round, "ben", "no", "the cache is cold")
	c.record.Open["agora/named"] = round

	settings := c.weighted()
	settings[auto] = true
	round = c.propose("ben", settings)
	c.vote(round, "ben", "no", "")
	c.record.Open["agora/weighted"] = round
}

func (c *cluster) playDelegation() {
	round := c.propose("ada", object{"allowDelegation": true})
	c.Do("ben", "agora.delegate", object{"roundId": round, "to": "cyd"})
	c.record.Open["agora/delegated"] = round
}
