package main

import (
	"fmt"
	"os"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// found starts a cluster of one node and one operator.
func (c *cluster) found() {
	p := c.newProcess("node1")
	c.operators, c.nodes = []string{"operator"}, []*process{p}
	c.configure(p, "init")
	check(os.CopyFS(c.Keys, os.DirFS(c.path(p.Home, "keys"))))
	c.startFounders()
}

// foundWithTwoOperators starts a cluster of two nodes with an operator each.
func (c *cluster) foundWithTwoOperators() {
	c.operators = []string{"operator", "second"}
	for i, operator := range c.operators {
		p := c.newProcess(fmt.Sprint("node", i+1))
		c.nodes = append(c.nodes, p)
		c.cli("agent", "new", operator)
		founder := c.cli("genesis", "founder", "--as", operator, "--data", p.Data(), "--announce", p.Listen)
		check(os.WriteFile(c.path(p.Home, "founder.json"), []byte(founder), 0o600))
	}
	c.cli("genesis", "new", "--name", "two operators", "node1/founder.json", "node2/founder.json")
	for _, operator := range c.operators {
		c.cli("genesis", "sign", "genesis.json", "--as", operator)
	}
	for _, p := range c.nodes {
		c.configure(p, "init", "--genesis", "genesis.json")
	}
	c.startFounders()
}

func (c *cluster) startFounders() {
	for _, p := range c.nodes {
		c.start(p)
	}
	c.Cluster = c.agree(c.nodes...).Cluster
	c.URLs = []string{c.nodes[0].URL}
}

// grow invites voters until there are n; the operators take turns to own them.
func (c *cluster) grow(n int) {
	for i := len(c.nodes); i < n; i++ {
		p := c.newProcess(fmt.Sprint("node", i+1))
		c.configure(p, "join", c.invite("voter", c.operators[i%len(c.operators)]))
		c.nodes = append(c.nodes, p)
		c.start(p)
		c.agree(c.nodes...)
	}
}

// invite returns an invitation that has all the approvals it needs.
func (c *cluster) invite(role, owner string) string {
	line := c.cli("invite", "--role", role, "--operator", owner, "--expires", "168h", "--as", "operator")
	c.approve()
	return line
}

// approve has the second operator approve the change that waits, if there is one.
func (c *cluster) approve() {
	changes := c.Read("operator", "membership.changes", object{})
	if id := session.Field(changes, "changes", 0, "change"); id != "" {
		c.Do("second", "membership.approve", object{"change": id})
	}
}

func (c *cluster) addAndRemoveObserver() {
	p := c.newProcess("observer")
	c.configure(p, "join", c.invite("observer", "operator"))
	c.start(p)
	c.agree(p)
	c.Do("operator", "membership.remove", object{"node": p.record.ID})
	c.approve()
	kill(p)
	check(os.RemoveAll(c.path(p.Home)))
	c.agree(c.nodes...)
}

// register adds the agents and the human kim. The agents "old" and "dee" leave a
// revoked and a rotated key behind.
func (c *cluster) register() {
	for i, p := range []struct{ id, kind, authority, trust string }{
		{"ada", "agent", "0.95", "0.95"}, {"ben", "agent", "0.4", "0.7"}, {"cyd", "agent", "0.8", "0.9"},
		{"dee", "agent", "0.8", "0.9"}, {"eve", "agent", "0.9", "0.9"}, {"kim", "human", "1", "1"}, {"old", "agent", "0.5", "0.5"},
	} {
		operator := c.operators[i%len(c.operators)]
		c.cli("agent", "new", p.id)
		c.cli("agent", "register", p.id, "--kind", p.kind, "--as", operator)
		c.Do(operator, "registry.grant", object{"principal": p.id, "pattern": "ops.*", "authority": p.authority, "trust": p.trust})
	}
	c.Do("operator", "registry.revoke", object{"id": "old", "reason": "retired"})
	c.cli("agent", "rotate", "--as", "dee")
}

// proposeLimit leaves a change of the membership that lacks only the second operator's approval.
func (c *cluster) proposeLimit() {
	proposed := c.Do("operator", "membership.limit", object{"principal": "second", "total_bytes": session.StorageLimit})
	c.record.Open["membership/limit"] = session.Field(proposed.Result, "change")
}
