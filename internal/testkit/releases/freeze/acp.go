package main

import (
	"maps"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// submit makes a proposal of eve's that two responses resolve.
func (c *cluster) submit(settings object) string {
	body := object{"type": "proposal", "domain": session.Domain, "quorum": 2, "expires_in_ms": tenYearsMS,
		"payload": object{"action": "migrate", "service": "storage"}}
	maps.Copy(body, settings)
	return c.Do("eve", "acp.submit", body).ActionID
}

func (c *cluster) respond(proposal, who, response string, confidence float64) string {
	c.Do(who, "acp.respond", object{"proposal_id": proposal, "response_type": response, "confidence": confidence, "reason": "checked by " + who})
	return proposal
}

func (c *cluster) playACP() {
	p := c.respond(c.submit(nil), "ada", "endorse", 0.9)
	c.record.Finished["acp/approved"] = c.respond(p, "ben", "challenge", 0.6)

	p = c.respond(c.submit(nil), "ada", "challenge", 0.9)
	c.record.Finished["acp/rejected"] = c.respond(p, "ben", "endorse", 0.6)

	c.record.Finished["acp/expired"] = c.submit(object{"expires_in_ms": 1})
	c.record.Finished["acp/observation"] = c.Do("cyd", "acp.submit", object{"type": "observation", "domain": session.Domain, "payload": object{"disk": 0.8}}).ActionID
	c.record.Open["acp/pending"] = c.respond(c.submit(nil), "ada", "endorse", 0.9)

	p = c.respond(c.submit(nil), "ben", "challenge", 0.7)
	c.Do("eve", "acp.escalate", object{"proposal_id": p, "note": "a human should look at this"})
	c.record.Open["acp/escalated"] = p
}

// playRequirements makes proposals that are classified, or that require other decisions.
func (c *cluster) playRequirements() {
	var clearances []object
	for _, who := range []string{"ada", "cyd", "eve"} {
		clearances = append(clearances, object{"principal": who, "level": 1})
	}
	for _, operator := range c.operators {
		c.Do(operator, "acp.configure", object{"clearances": clearances})
	}
	c.record.Open["acp/classified"] = c.respond(c.submit(object{"classification": 1}), "ada", "endorse", 0.9)

	endorsed := func(requires ...object) string {
		p := c.submit(object{"requires": requires, "derived_from": []string{c.record.Finished["acp/observation"]}})
		return c.respond(c.respond(p, "ada", "endorse", 0.9), "cyd", "endorse", 0.8)
	}
	c.record.Finished["acp/required"] = endorsed(
		object{"protocol": "deliberatic", "id": c.record.Finished["deliberatic/conflict"], "answer": "north"},
		object{"protocol": "agora", "id": c.record.Finished["agora/approved"]})
	c.record.Open["acp/waiting"] = endorsed(object{"protocol": "agora", "id": c.record.Open["agora/named"]})
}
