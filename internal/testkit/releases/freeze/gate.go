package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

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
  - name: diary
    tools: [write_note]
    when: args.name.endsWith(".daily")
    agora: {voters: [ada, cyd], approvals: 2}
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
	c.playStanding()
	start := func(state, note string) (*exec.Cmd, string) {
		gate, call := c.startGated(note)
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

// playStanding gives a standing approval and revokes it. Then it gives another, and uses that once.
func (c *cluster) playStanding() {
	const longest = 30 * 24 * time.Hour
	give := func(note string) string {
		gate, call := c.startGated(note)
		for _, who := range []string{"ada", "cyd"} {
			offer := c.Read(who, "gate.standing", object{"gate": "gate", "subject": call.Subject})
			scopes := json.RawMessage(session.Field(offer, "standing", 0, "scopes"))
			c.Do(who, "gate.allow", object{"gate": "gate", "subject": call.Subject, "scopes": scopes, "for_ms": longest.Milliseconds()})
			c.vote(call.Subject, who, "yes", "")
		}
		check(gate.Wait())
		return call.Subject
	}
	c.Do("ada", "gate.revoke", object{"gate": "gate", "subject": give("monday.daily")})
	c.record.Standing = give("tuesday.daily")
	gate, _ := c.startGated("wednesday.daily")
	check(gate.Wait())
}

// startGated is startCall under the cluster's policy.
func (c *cluster) startGated(note string) (*exec.Cmd, releases.Call) {
	return c.startCall(c.path(releases.AuditFile), note, "--policy", releases.PolicyFile, "--as", "gate", "--keys", "keys", "--node", c.URLs[0])
}

// startCall starts "gate call" to write a note, and returns when its audit file shows
// that the call is proposed, or covered by a standing approval.
func (c *cluster) startCall(audit, note string, flags ...string) (*exec.Cmd, releases.Call) {
	call := releases.Call{Tool: "write_note", Arguments: must(json.Marshal(object{"name": note, "text": "water the plants"}))}
	gate := c.command(append([]string{"gate", "call", call.Tool, string(call.Arguments)}, flags...)...)
	gate.Args = append(gate.Args, "--workdir", mkdir(c.tools, "work"), "--timeout", "2m", "--", toolServer)
	gate.Stderr = os.Stderr
	before, _ := os.ReadFile(audit) // the first call creates it
	check(gate.Start())
	c.Cleanup(func() { _ = gate.Process.Kill() }) // it has usually ended
	c.Await(func() error {
		now, err := os.ReadFile(audit)
		for line := range bytes.Lines(now[min(len(before), len(now)):]) {
			if step := session.Field(line, "step"); step == "proposed" || step == "covered" {
				call.ID, call.Subject = session.Field(line, "call"), session.Field(line, "subject")
				return nil
			}
		}
		return fmt.Errorf("%s shows no new proposal (%v)", audit, err)
	})
	return gate, call
}
