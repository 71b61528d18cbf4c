package main

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordDecisions has one node take the rarer actions of the protocols, the registry and webhooks.
func (c *cluster) recordDecisions() recorded {
	c.found()
	c.register()
	c.withdrawAndDecline()
	c.reviewRounds()
	c.amendConstitution()
	c.revokeDelegation()
	c.abortRun()
	c.manageWebhooks()
	c.changeRegistry()
	c.agreeToReset()
	return c.finish()
}

func (c *cluster) withdrawAndDecline() {
	r := c.OpenRound("Which region takes the replica?", fast)
	challenge := r.Act("cyd", "challenge", object{"target": r.Weak, "text": "down twice last month", "evidence": session.Evidence(0.6)})
	r.Act("cyd", "withdraw", object{"argument": challenge})
	position := r.Act("dee", "position", object{"answer": "west", "evidence": session.Evidence(0.2)})
	r.Act("dee", "withdraw", object{"argument": position, "final": true})
	r.Act("cyd", "decline", object{"reason": "a conflict of interest"})
	c.refuse("already_declined", "cyd", "deliberatic.decline", object{"round": r.ID, "reason": "again"})
	r.Resolve()
	r.Act("ben", "decline", object{"reason": "on leave"})
	r.Confirm(true, "ada", "dee", "eve")
	r.AwaitPhase("verdict")
}

// reviewRounds has kim end one refused round with a winner, and one without.
func (c *cluster) reviewRounds() {
	refused := func(title string) session.Round {
		r := c.OpenRound(title, object{"tau": session.TauFast, "on_rejected": "human", "reviewers": []string{"kim"}})
		r.Resolve()
		r.Confirm(false, "ben", "cyd", "dee")
		r.AwaitPhase("review")
		return r
	}
	r := refused("Where do the logs go?")
	r.Act("kim", "review", object{"winner": r.Weak, "reason": "the cost decides"})
	refused("Where do the traces go?").Act("kim", "review", object{"reason": "neither is ready"})
}

// amendConstitution has a vindicated dissent open a vote, in which the dissenter's text wins.
func (c *cluster) amendConstitution() {
	text := strings.Replace(constitution, "vindicated_dissents >= 3", "vindicated_dissents >= 1", 1)
	c.Do("operator", "deliberatic.ratify", object{"text": text})
	r := c.OpenRound("Which region takes the backups?", fast)
	decideFast(r)
	r.Act("operator", "outcome", object{"answer": object{"region": "south", "zones": 2}, "vindicated": []string{"ben"}})

	amended := object{"text": strings.NewReplacer("version: 1", "version: 2", "<= 1000", "<= 2000").Replace(text)}
	c.refuse("not_authorized", "cyd", "deliberatic.amend", amended)
	ballot := c.Do("ben", "deliberatic.amend", amended).Result
	c.Do("operator", "deliberatic.vote", object{"version": 2, "hash": session.Field(ballot, "texts", 0, "hash")})
}

func (c *cluster) revokeDelegation() {
	round := c.propose("ada", object{"allowDelegation": true})
	c.Do("ben", "agora.delegate", object{"roundId": round, "to": "cyd"})
	c.vote(round, "cyd", "yes", "")
	c.Do("ben", "agora.revoke", object{"roundId": round})
	c.vote(round, "ben", "no", "")
	c.vote(round, "ada", "yes", "")
	c.evaluate(round)
}

func (c *cluster) abortRun() {
	run := c.Do("ada", "bounce.start", object{"document": draft, "agents": []string{"ada", "ben"}, "passes": 4, "task": "payment terms"}).ActionID
	c.Do("ada", "bounce.abort", object{"run": run, "reason": "the contract is off"})
}

func (c *cluster) manageWebhooks() {
	hook := c.Do("ada", "webhook.add_slack", object{"url": c.receiver(), "console": c.URLs[0], "types": []string{"agora.*"}}).ActionID
	c.Do("ada", "webhook.test", object{"webhook": hook})
	c.Do("ada", "webhook.resume", object{"webhook": hook})
	c.Do("ada", "webhook.resume", object{"webhook": hook, "after": 1})
	c.Do("ada", "webhook.remove", object{"webhook": hook})
	c.refuse("not_found", "ada", "webhook.test", object{"webhook": hook})
	c.subscribe()
}

func (c *cluster) changeRegistry() {
	quota := object{"actions_per_hour": 600, "bytes_per_hour": 8 << 20, "open": 5}
	c.Do("operator", "registry.quota", object{"principal": "ben", "quota": quota})
	c.Do("operator", "registry.quota", object{"principal": "ben"})
	c.Do("operator", "registry.ungrant", object{"principal": "ben", "pattern": "ops.*"})
	c.cli("operator", "spare", "--out", "keys/new.spare.json", "--as", "operator")
}

// agreeToReset has the only pinned member waive the notice of a reset.
func (c *cluster) agreeToReset() {
	c.setRecord(formerRecord)
	c.cli("domain", "claim", "former.*", "--reset", "--yes", "--as", "operator")
	at := session.Field(c.Read("cyd", "registry.domain", object{"domain": "former.*"}), "reset", "at_ms")
	agreed := c.Do("cyd", "registry.agree_reset", object{"claim": "former.*", "owners": c.operators, "at_ms": json.Number(at)})
	if session.Field(agreed.Result, "done") != "true" {
		fatalf("the reset still waits: %s", agreed.Result)
	}
}

// recordMerit has one node decide rounds under merit and specification. Then a constitution requires merit.
func (c *cluster) recordMerit() recorded {
	c.found()
	c.register()
	c.playMerit()

	r := c.OpenRound("Which region takes the ledger?", object{"tau": session.TauFast, "method": "specification"})
	r.Act("ada", "evidence", object{"argument": r.Strong, "evidence": session.Evidence(0.9)}) // lowers the weight
	r.Act("cyd", "support", object{"target": r.Strong, "evidence": []object{{"type": "external", "source": "https://example.org/report"}}})
	decideFast(r)

	text := strings.NewReplacer("version: 1", "version: \"1\"\nmethod: Merit").Replace(constitution)
	c.Do("operator", "deliberatic.ratify", object{"text": text})
	if r := c.OpenRound("Which region takes the next ledger?", nil); r.Get("round", "method") != "merit" {
		fatalf("the constitution has not chosen the method of %s", r.Get("round"))
	}
	return c.finish()
}
