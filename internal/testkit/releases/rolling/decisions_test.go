//go:build e2e

package rolling_test

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const dayMS = 24 * 3600 * 1000

// openContested opens a Deliberatic round that the voters must certify by PBFT.
func (c *cluster) openContested() session.Round {
	r := c.OpenRound("Which region takes the replica?", object{"tau": session.TauConflict})
	r.Resolve()
	r.Done("ada", "ben")
	return r
}

// finishContested ends a round of openContested.
func (c *cluster) finishContested(r session.Round) {
	r.Done("cyd", "dee", "eve")
	r.AwaitPhase("verdict")
	if got := r.Get("verdict", "answer") + " " + r.Get("verdict", "path"); got != "north conflict" {
		c.t.Fatalf("round %s has the answer and path %q, want north on the conflict path", r.ID, got)
	}
}

// openDecisions is one half-finished decision of each of three protocols.
type openDecisions struct {
	round      session.Round
	acp, agora string
}

func (c *cluster) openDecisions() openDecisions {
	d := openDecisions{round: c.openContested()}
	d.acp = c.Do("eve", "acp.submit", object{
		"type":          "proposal",
		"domain":        session.Domain,
		"quorum":        2,
		"expires_in_ms": dayMS,
		"payload":       object{"action": "migrate"},
	}).ActionID
	c.endorse(d.acp, "ada")
	d.agora = session.Field(c.Do("eve", "agora.propose", object{
		"action":       object{"type": "deploy"},
		"voters":       []string{"ada", "ben"},
		"quorum":       object{"type": "count", "value": 2},
		"timeoutMs":    dayMS,
		"autoEvaluate": true,
	}).Result, "roundId")
	c.Do("ada", "agora.vote", object{"roundId": d.agora, "choice": "yes"})
	return d
}

// finishDecisions adds the missing half. Each outcome needs the half that was stored.
func (c *cluster) finishDecisions(d openDecisions) {
	c.finishContested(d.round)
	c.endorse(d.acp, "ben")
	c.awaitApproval("acp.get", object{"proposal_id": d.acp})
	c.Do("ben", "agora.vote", object{"roundId": d.agora, "choice": "yes"})
	c.awaitApproval("agora.get", object{"roundId": d.agora})
}

func (c *cluster) endorse(proposal, who string) {
	c.Do(who, "acp.respond", object{"proposal_id": proposal, "response_type": "endorse", "confidence": 0.9})
}

func (c *cluster) awaitApproval(query string, params object) {
	c.Await(func() error {
		if result := c.Read("ada", query, params); session.Field(result, "resolution", "outcome") != "approved" {
			return fmt.Errorf("%s %v is not approved: %s", query, params, result)
		}
		return nil
	})
}

// saveProof writes the proof of the action that opened a round, and returns the file's name.
func (c *cluster) saveProof(b build, r session.Round) string {
	file := fmt.Sprintf("%s by %s.proof", r.ID, b)
	c.cli(b, "proof", "get", r.ID, "--out", file, "--as", "eve")
	return file
}

// saveExport writes the evidence of an ended round, and returns the file's name.
func (c *cluster) saveExport(b build, r session.Round) string {
	file := fmt.Sprintf("%s by %s.json", r.ID, b)
	c.cli(b, "evidence", "export", r.ID, "--out", file, "--as", "eve")
	return file
}

// verify checks files offline from the genesis. command is proof or evidence.
func (c *cluster) verify(b build, command string, files ...string) {
	c.t.Helper()
	for _, file := range files {
		harness.MustOutput(c.t, c.command(b, command, "verify", file, "--trust", genesisFile))
	}
}
