package main

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// recordAnswers records the event log, the files that commands export, and every query.
func (c *cluster) recordAnswers() {
	c.recordEvents()
	c.writeFiles()
	c.recordQueries()
}

func (c *cluster) recordQueries() {
	for { // until no background work, such as a webhook's delivery, comes between
		c.record.Head, c.record.Queries = c.agree(c.nodes...).Head, nil
		c.askAboutDecisions()
		c.askForLists()
		time.Sleep(3 * time.Second)
		if c.agree(c.nodes...).Head == c.record.Head {
			return
		}
	}
}

// recordEvents reads the log up to a last action, which has one event.
func (c *cluster) recordEvents() {
	last := c.Do("operator", "registry.grant", object{"principal": "ada", "pattern": "audit", "authority": "1", "trust": "1"})
	for event, err := range c.Stream("operator") {
		check(err)
		c.record.Events = append(c.record.Events, must(json.Marshal(event)))
		if event.Seq == last.Seq {
			return
		}
	}
	check(c.Ctx.Err())
}

// ask records a query. Only refusals that follow from the state are recorded.
func (c *cluster) ask(who, method string, params object) {
	if params == nil {
		params = object{}
	}
	q := releases.Query{As: who, Method: method, Params: must(json.Marshal(params))}
	if err := c.Client(who).Query(c.Ctx, method, params, &q.Result); err != nil {
		var refusal *client.Error
		if !errors.As(err, &refusal) || !slices.Contains([]string{"not_found", "forbidden", "wrong_phase", "erased"}, refusal.Code) {
			fatalf("%s %v by %s: %s: %v", method, params, who, client.CodeOf(err), err)
		}
		q.Refusal = refusal.Code
	}
	c.record.Queries = append(c.record.Queries, q)
}

func (c *cluster) askAboutDecisions() {
	all := maps.Clone(c.record.Finished)
	maps.Copy(all, c.record.Open)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		id := all[name]
		switch protocol, _, _ := strings.Cut(name, "/"); protocol {
		case "deliberatic":
			c.ask("ada", "deliberatic.get", object{"round": id})
			c.ask("ada", "deliberatic.explain", object{"round": id})
		case "agora":
			c.ask("ada", "agora.get", object{"roundId": id})
			c.ask("ada", "agora.dissents", object{"roundId": id})
		case "acp":
			c.ask("ada", "acp.get", object{"proposal_id": id})
			c.ask("dee", "acp.get", object{"proposal_id": id}) // has no clearance
			c.ask("ada", "acp.lineage", object{"id": id})
		case "bounce":
			c.ask("ada", "bounce.get", object{"run": id})
			c.ask("dee", "bounce.get", object{"run": id}) // may not read a private run
			c.ask("ada", "bounce.entry", object{"run": id, "call": 1})
		case "coalition":
			c.ask("operator", "coalition.get", object{"coalition": id})
		}
	}
}

func (c *cluster) askForLists() {
	for _, who := range slices.Concat(session.Agents, []string{"kim"}, c.operators) {
		c.ask(who, "agent.inbox", nil)
		c.ask("ada", "registry.get", object{"id": who})
	}
	for _, who := range session.Agents {
		c.ask("ada", "deliberatic.reputation", object{"agent": who})
		c.ask("ada", "deliberatic.reputation", object{"agent": who, "domain": session.Domain})
		c.ask("ada", "agora.dissents", object{"agentId": who})
	}
	for _, method := range []string{"registry.list", "registry.grants", "deliberatic.list", "agora.list"} {
		c.ask("ada", method, nil)
	}
	for _, method := range []string{"membership.members", "membership.genesis", "membership.invitations", "membership.changes"} {
		c.ask("operator", method, nil)
	}
	c.ask("ada", "registry.get", object{"id": "old"})
	c.ask("ada", "registry.list", object{"kind": "human"})
	c.ask("ada", "deliberatic.list", object{"phase": "verdict", "domain": session.Domain})
	c.ask("ada", "agora.list", object{"status": "pending"})
	c.ask("ada", "agora.list", object{"outcome": "approved"})
	c.ask("ada", "acp.list", object{"domain": session.Domain})
	c.ask("ada", "acp.list", object{"domain": session.Domain, "status": "pending"})
	c.askForSearches()
	c.askAboutServices()
}

// askForSearches records the queries that span decisions.
func (c *cluster) askForSearches() {
	for _, who := range session.Agents {
		c.ask("ada", "deliberatic.history", object{"agent": who})
		c.ask("ada", "deliberatic.search", object{"agent": who})
	}
	for _, method := range []string{"deliberatic.leaders", "deliberatic.dissents", "deliberatic.search", "deliberatic.constitution",
		"agora.dissents", "bounce.list", "webhook.list", "webhook.keys", "registry.wanted"} {
		c.ask("ada", method, nil)
	}
	c.ask("ada", "deliberatic.leaders", object{"domain": session.Domain})
	c.ask("ada", "deliberatic.dissents", object{"status": "vindicated"})
	c.ask("ada", "deliberatic.search", object{"rule": "budget"})
	c.ask("ada", "deliberatic.search", object{"vindicated": true})
	c.ask("ada", "acp.lineage", object{"id": c.record.Finished["acp/observation"], "descendants": true})
	c.ask("operator", "coalition.list", nil)
}

// askAboutServices records the queries about retention, keys, gates, quotas and rooms.
func (c *cluster) askAboutServices() {
	c.ask("operator", "retention.status", nil)
	c.ask("ada", "coalition.packs", nil)
	c.ask("operator", "membership.usage", object{"principal": "kim"})
	for _, who := range []string{"kim", "operator"} {
		c.ask(who, "registry.keys", object{"id": who})
	}
	for _, state := range slices.Sorted(maps.Keys(c.record.Calls)) {
		c.ask("kim", "gate.get", object{"gate": "gate", "subject": c.record.Calls[state].Subject})
	}
	c.ask("ada", "gate.standing", nil)
	c.ask("kim", "webhook.list", nil)
	c.ask("operator", "membership.operators", nil)
	if room := c.record.Room; room != nil {
		c.ask("operator", "coalition.get", object{"coalition": room.ID})
	}
	if c.record.Erased != nil {
		c.ask("ada", "registry.get", object{"id": erasedPrincipal})
		c.ask("ada", "agora.get", object{"roundId": erasedRound})
	}
}
