package main

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const tenYears = tenYearsMS * time.Millisecond

// playCoalitions brings two Coalitions to a committed task, and dissolves one of them.
func (c *cluster) playCoalitions() {
	c.awaitHostKey()
	id, task := c.planCoalition("dissolved")
	c.cli("coalition", "done", task, "--in", "members/dissolved-mia")
	c.cli("coalition", "originate", id, "dissolve", `{"reason":"completed"}`, "--admin-token-file", c.adminToken())
	c.record.Finished["coalition/dissolved"] = id

	c.record.Open["coalition/running"], _ = c.planCoalition("running")
}

// awaitHostKey waits until the voters have agreed on the host's key, which they do in the background.
func (c *cluster) awaitHostKey() {
	c.Await(func() error {
		return c.command("coalition", "knock", "--node", c.URLs[0], "--in", c.path("..", "knock")).Run()
	})
}

// planCoalition has mia and tom decide a plan that gives mia the one task. Their
// directories are members/NAME-mia and members/NAME-tom.
func (c *cluster) planCoalition(name string) (id, task string) {
	admin := func(args ...string) []byte {
		return []byte(c.cli(append(args, "--admin-token-file", c.adminToken(), "--json")...))
	}
	members := []string{"members/" + name + "-mia", "members/" + name + "-tom"}
	created := admin("coalition", "create", "a farewell dinner", "--deciders", "mia,tom", "--for", tenYears.String())
	id = session.Field(created, "coalition_id")
	for i, dir := range members {
		c.cli("coalition", "join", session.Field(created, "invitations", i, "link"), "--in", dir)
		c.cli("coalition", "accept", "--yes", "--in", dir)
	}
	window := object{"start": time.Now().UTC().Format(time.RFC3339), "end": time.Now().Add(tenYears).UTC().Format(time.RFC3339)}
	admin("coalition", "originate", id, "need", string(must(json.Marshal(object{"description": "cook for eight", "requirements": []string{}, "window": window}))))
	task = session.Field(c.Read("operator", "coalition.get", object{"coalition": id}), "tasks", 0, "task")
	for i, dir := range members {
		c.cli("coalition", "offer", task, "--minutes", fmt.Sprint(90+30*i), "--for", tenYears.String(), "--in", dir)
	}
	c.cli("coalition", "say", "Thursday suits me", "--only", "tom", "--in", members[0])
	planned := admin("coalition", "plan", id, "--decide-in", "720h")
	for _, dir := range members {
		c.cli("coalition", "decide", session.Field(planned, "accepted", "payload", "plans", 0, "plan_id"), "--in", dir)
	}
	commitment := c.field([]any{"commitment_id"}, "coalition", "commit", task, "--in", members[0])
	c.cli("coalition", "approve", commitment, "--in", members[0])
	return id, task
}

// playQuarantine quarantines tom in a running Coalition. It quarantines mia too, and releases her.
func (c *cluster) playQuarantine() {
	admin := func(args ...string) []byte {
		return []byte(c.cli(append(args, "--admin-token-file", c.adminToken(), "--json")...))
	}
	c.awaitHostKey()
	created := admin("coalition", "create", "a street fair", "--deciders", "mia,tom", "--for", tenYears.String())
	id := session.Field(created, "coalition_id")
	for i, name := range []string{"mia", "tom"} {
		c.cli("coalition", "join", session.Field(created, "invitations", i, "link"), "--in", "members/fair-"+name)
		c.cli("coalition", "accept", "--yes", "--in", "members/fair-"+name)
	}
	for _, name := range []string{"mia", "tom"} {
		admin("coalition", "quarantine", id, name, "--reason", "the agent repeats its offers")
	}
	admin("coalition", "quarantine", id, "mia", "--release")
	c.record.Quarantine = id
}
