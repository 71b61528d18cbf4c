package protocols

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/deliberatic"
)

// standing is how a round or a proposal stands.
type standing struct {
	revision uint64 // rises with each phase or decision
	// facts is what a person is shown who signs a body, given as its outline. It leaves out
	// how others vote, or each of their votes would void the person's answer.
	facts func(body string) map[string]any
}

func readRound(view []byte) (standing, error) {
	var v deliberatic.View
	if err := json.Unmarshal(view, &v); err != nil {
		return standing{}, err
	}
	return standing{uint64(len(v.State.Phases)), func(body string) map[string]any {
		facts := map[string]any{"title": v.Round.Title, "opener": v.Round.Opener, "phase": v.State.Phase}
		if v.Round.Question != "" {
			facts["question"] = v.Round.Question
		}
		if len(v.Round.Task) > 0 {
			facts["task"] = v.Round.Task
		}
		if v.State.Outcome != nil {
			facts["outcome_hash"] = v.State.Outcome.Hash
		}
		for _, a := range v.Arguments {
			if strings.Contains(body, a.ID) || v.State.Outcome != nil && v.State.Outcome.Winner == a.ID {
				facts[a.ID] = map[string]any{"author": a.Author, string(a.Kind): a.Content}
			}
		}
		return facts
	}}, nil
}

// othersAreSilent reports whether some participants of a round have done nothing yet.
func othersAreSilent(view []byte) bool {
	var v deliberatic.View
	return json.Unmarshal(view, &v) == nil && v.State.Acted < len(v.Round.Participants)
}

func readProposal(view []byte) (standing, error) {
	var v acp.View
	err := json.Unmarshal(view, &v)
	return standing{uint64(len(v.Decisions)) + 1, func(string) map[string]any {
		facts := map[string]any{"author": v.Author, "domain": v.Domain, "status": v.Status, "payload": v.Payload}
		if v.Escalation != nil {
			facts["escalation"] = v.Escalation
		}
		return facts
	}}, err
}

func readVoting(view []byte) (standing, error) {
	var v agora.View
	err := json.Unmarshal(view, &v)
	return standing{1, func(string) map[string]any {
		return map[string]any{"proposer": v.Origin.ProposerID, "status": v.Status, "action": v.Proposal.Action}
	}}, err
}

func readRun(view []byte) (standing, error) {
	var v bounce.Status
	err := json.Unmarshal(view, &v)
	return standing{uint64(v.Calls) + 1, func(string) map[string]any {
		return map[string]any{"starter": v.Starter, "agents": v.Agents, "turn": v.Turn, "document_sha256": v.DocumentSHA256}
	}}, err
}

// endingOf says in a sentence how the subject of an answer or a view has ended, in any of
// the protocols; empty while it goes on.
func endingOf(answer []byte) string {
	var v struct {
		Verdict              *deliberatic.Verdict
		Status, Run          string
		Outcome              any // a text in Bounce
		Resolution, Decision struct{ Outcome string }
	}
	switch err := json.Unmarshal(answer, &v); {
	case err != nil:
	case v.Verdict != nil && v.Verdict.Status == deliberatic.PhaseVerdict:
		return fmt.Sprintf("The round has ended: the position of %s won, on the %s path. verdict.answer is its answer.", v.Verdict.Author, v.Verdict.Path)
	case v.Verdict != nil:
		return fmt.Sprintf("The round has ended without a verdict: %s.", v.Verdict.Reason)
	case v.Run != "" && v.Outcome != nil:
		return fmt.Sprintf("The run has ended: %s.", v.Outcome)
	case v.Status == string(acp.Resolved), v.Status == string(acp.Expired): // Agora says "resolved" too
		return fmt.Sprintf("It has ended: %s.", cmp.Or(v.Resolution.Outcome, v.Decision.Outcome, v.Status))
	}
	return ""
}
