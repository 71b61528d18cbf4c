package main

import (
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const (
	draft     = "# Terms\n\nInvoices are due within 14 days.\n"
	contested = draft + "[CONTESTED] Our accounts are paid once a month. Make it 30 days.\n"
	settled   = "# Terms\n\nInvoices are due within 30 days.\n"
)

func (c *cluster) playBounce() {
	start := func(private bool) string {
		return c.Do("ada", "bounce.start", object{"document": draft, "agents": []string{"ada", "ben"}, "passes": 4,
			"task": "payment terms", "turn_ms": session.MaxWindowMS, "private": private}).ActionID
	}
	pass := func(run, who, output string) string {
		previous := session.Field(c.Read(who, "bounce.get", object{"run": run}), "previous")
		c.Do(who, "bounce.pass", object{"run": run, "previous": previous, "output": output})
		return run
	}
	c.record.Finished["bounce/converged"] = pass(pass(start(false), "ada", contested), "ben", settled)
	c.record.Open["bounce/contested"] = pass(start(true), "ada", contested)
}
