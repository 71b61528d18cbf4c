package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// toolServer is the example MCP server. Commands find it by their PATH.
const toolServer = "notes"

// gatePolicy has the longest timeout.
const gatePolicy = `server: notes
timeout: 168h
takeover: true
rules:
  - name: publishing
    tools: [write_note]
    when: args.name.endsWith(".public")
    agora: {voters: [ada, ben], approvals: 2}
  - tools: [write_note]
    reason: notes cannot be restored
    acp: {domain: ops.notes, human: true}
otherwise: deny
`

// playGate leaves three calls: one that has run, one that was approved after its caller
// gave up, and one that waited for kim when its gate was killed.
func (c *cluster) playGate() {
	c.cli("agent", "new", "gate")
	c.cli("agent", "register", "gate", "--as", "operator")
	c.Do("operator", "registry.grant", object{"principal": "gate", "pattern": "ops.notes", "authority": "0", "trust": "0"})
	mkdir(c.path(filepath.Dir(releases.PolicyFile)))
	check(os.WriteFile(c.path(releases.PolicyFile), []byte(gatePolicy), 0o600))
	c.record.Calls = map[string]releases.Call{}
	start := func(state, note string) (*exec.Cmd, string) {
		gate, call := c.startCall(c.path(releases.AuditFile), note, "--policy", releases.PolicyFile, "--as", "gate", "--keys", "keys", "--node", c.URLs[0])
		c.record.Calls[state] = call
		return gate, call.Subject
	}

	gate, proposal := start("consumed", "todo")
	c.Do("kim-browser", "acp.resolve", object{"proposal_id": proposal, "outcome": "approved"})
	check(gate.Wait())

	gate, round := start("approved", "news.public")
	check(gate.Process.Signal(os.Interrupt))
	_ = gate.Wait() // reports the interrupt
	c.vote(round, "ada", "yes", "")
	c.vote(round, "ben", "yes", "")

	gate, _ = start("waiting", "plan")
	check(gate.Process.Kill())
	_ = gate.Wait() // reports the signal
}

// startCall starts "gate call" to write a note, and returns when its audit file shows
// that the call is proposed.
func (c *cluster) startCall(audit, note string, flags ...string) (*exec.Cmd, releases.Call) {
	call := releases.Call{Tool: "write_note", Arguments: must(json.Marshal(object{"name": note, "text": "water the plants"}))}
	gate := c.command(append([]string{"gate", "call", call.Tool, string(call.Arguments)}, flags...)...)
	gate.Args = append(gate.Args, "--workdir", mkdir(c.tools, "work"), "--timeout", "2m", "--", toolServer)
	gate.Stderr = os.Stderr
	before, _ := os.ReadFile(audit) // the first call creates it
	check(gate.Start())
	c.cleanups = append(c.cleanups, func() { _ = gate.Process.Kill() }) // it has usually ended
	c.Await(func() error {
		now, err := os.ReadFile(audit)
		for line := range bytes.Lines(now[min(len(before), len(now)):]) {
			if session.Field(line, "step") == "proposed" {
				call.ID, call.Subject = session.Field(line, "call"), session.Field(line, "subject")
				return nil
			}
		}
		return fmt.Errorf("%s shows no new proposal (%v)", audit, err)
	})
	return gate, call
}
