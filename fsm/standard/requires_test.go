package standard_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
)

// ACP imports no other machine, so only this test notices if their events change.
func TestAProposalRequiresARoundAndAVerdictThatEndBeforeOrAfterIt(t *testing.T) {
	w := newWorld(t)
	w.register("ada", "ben")
	outcomes := map[string]acp.Outcome{}
	do := func(who, kind string, body object) string {
		out := w.apply(w.prepare(w.entry(w.action(who, kind, body))))
		for _, r := range out.Records {
			if r.Type == "acp.decided" {
				d, err := acp.DecodeDecisionEvent(r.Data)
				if err != nil || len(d.Requires) != 2 {
					t.Fatalf("%s: %v", r.Data, err)
				}
				outcomes[r.Subject] = d.Outcome
			}
		}
		return out.Answers[0].ActionID
	}
	do("ada", "agora.propose", object{"id": "go", "action": object{}, "voters": []string{"ben"}, "quorum": object{"type": "count", "value": 1}, "autoEvaluate": true})
	round := do("ben", "deliberatic.open", object{"title": "?", "participants": []string{"ada", "ben", "author"}})
	propose := func(answer string) string {
		id := do("author", "acp.submit", object{"type": "proposal", "domain": "d", "payload": object{}, "quorum": 1, "requires": []acp.Requirement{
			{Protocol: acp.Agora, ID: "ada/go", Opener: "ada"}, {Protocol: acp.Deliberatic, ID: round, Opener: "ben", Answer: json.RawMessage(answer)},
		}})
		do("ada", "acp.respond", object{"proposal_id": id, "response_type": "endorse", "confidence": 1})
		return id
	}
	right, wrong := propose(`"A"`), propose(strings.Repeat("[", 16)+strings.Repeat("]", 16))
	do("ben", "agora.vote", object{"roundId": "ada/go", "choice": "yes"})
	winner := do("ada", "deliberatic.position", object{"round": round, "answer": "A", "evidence": []object{{"type": "performance", "value": 0.9, "confidence": 0.1}}})
	do("ada", "deliberatic.done", object{"round": round})
	do("ben", "deliberatic.done", object{"round": round})
	do("author", "deliberatic.done", object{"round": round})
	if len(outcomes) > 0 {
		t.Fatalf("decided before the verdict: %v", outcomes)
	}
	do("ada", "deliberatic.confirm", object{"round": round, "winner": winner, "accept": true})
	do("ben", "deliberatic.confirm", object{"round": round, "winner": winner, "accept": true})
	if late := propose(`"A"`); outcomes[right] != acp.Approved || outcomes[wrong] != acp.Rejected || outcomes[late] != acp.Approved {
		t.Errorf("right answer %q, wrong answer %q, submitted afterwards %q", outcomes[right], outcomes[wrong], outcomes[late])
	}
}
