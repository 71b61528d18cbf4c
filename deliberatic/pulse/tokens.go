package pulse

import (
	"encoding/json"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/cloudevent"
	"github.com/deliberd/deliberd/machine"
)

// Result is the data of a DeliberationResult. A round that ended without a verdict
// has an empty one, with confidence 0.
type Result struct {
	head
	Verdict       string          `json:"verdict"`          // the answer, or its JSON if it is no text
	Answer        json.RawMessage `json:"answer,omitempty"` // the answer as it was given
	Status        string          `json:"status"`           // verdict or no_verdict
	Reason        string          `json:"reason,omitempty"` // why there is no verdict
	Confidence    float64         `json:"confidence"`       // see [Confidence]
	ConsensusType string          `json:"consensus_type"`   // fast_path or conflict_path
	ReasoningPath []string        `json:"reasoning_path"`   // positions, strongest first
	Evidence      []Chain         `json:"evidence"`
	Root          string          `json:"evidence_chain_merkle_root"`
	Dissents      []Dissent       `json:"dissents"`
	Dissent       []Dissent       `json:"dissent"` // the same, as the published server calls it
}

// Chain says where the evidence is: deliberatic.export gives it.
type Chain struct {
	Type  string `json:"type"`
	Round string `json:"round"`
	Root  string `json:"merkle_root"`
}

// Dissent is a participant who stood against the verdict.
type Dissent struct {
	Agent    string  `json:"agent_id"`
	Position string  `json:"position"` // its id; empty if he had none
	Weight   float64 `json:"weight"`   // the position's strength, cut to [0, 1]
}

func resultOf(h head, data json.RawMessage) (Result, error) {
	var v deliberatic.Verdict
	if err := json.Unmarshal(data, &v); err != nil {
		return Result{}, err
	}
	root := "sha256:" + v.EvidenceRoot
	r := Result{head: h, Verdict: textOf(v.Answer), Answer: v.Answer, Status: string(v.Status), Reason: v.Reason, Confidence: ConfidenceOf(&v), ConsensusType: "conflict_path",
		ReasoningPath: []string{}, Evidence: []Chain{{"evidence_chain", h.Round, root}}, Root: root, Dissents: []Dissent{}}
	if v.Path == deliberatic.PathFast {
		r.ConsensusType = "fast_path"
	}
	strength := map[string]int64{}
	for _, s := range v.Strengths {
		r.ReasoningPath = append(r.ReasoningPath, s.Position)
		strength[s.Position] = s.SigmaNano
	}
	for _, d := range v.Dissents {
		r.Dissents = append(r.Dissents, Dissent{d.Agent, d.Position, float64(min(max(strength[d.Position], 0), nano)) / nano})
	}
	r.Dissent = r.Dissents
	return r, nil
}

// textOf is an answer as a text: itself, or its JSON.
func textOf(answer json.RawMessage) string {
	var text string
	if len(answer) == 0 || answer[0] != '"' || json.Unmarshal(answer, &text) != nil {
		return string(answer)
	}
	return text
}

const nano = 1_000_000_000

// ConfidenceOf is [Confidence] of a verdict: of how far its position is ahead of the
// strongest other one. It is 0 without a verdict, and where a human decided for a
// position that is not the strongest.
func ConfidenceOf(v *deliberatic.Verdict) float64 {
	if v.Winner == "" {
		return 0
	}
	var own, other *int64
	for _, s := range v.Strengths { // strongest first
		switch {
		case s.Position == v.Winner:
			own = &s.SigmaNano
		case other == nil:
			other = &s.SigmaNano
		}
	}
	switch {
	case own == nil:
		return 0
	case other == nil: // nobody said otherwise
		return highest
	}
	return Confidence(*own-*other, v.TauNano)
}

// highest is the confidence in a position that has no rival.
const highest = 0.999999

// Confidence maps the gap between a verdict and the strongest other position into
// [0, 1), where τ is the gap above which a winner is clear; both are in 1e-9. It grows
// with the gap: it is the greatest millionth below 33·gap / (33·gap + 17·τ).
//
// PULSE has a loop act on a deliberation from 0.66 on (OS-010 §7.5). This map reaches
// 0.66 exactly where the gap exceeds τ. So a loop with the usual threshold acts by
// itself on what was clear, and holds what the voters had to settle. One that trusts
// their certificate as much sets its threshold lower.
func Confidence(gap, tau int64) float64 {
	if gap <= 0 {
		return 0
	}
	x := 33 * uint64(min(gap, 500*nano)) // more would leave 64 bits below, and says no more
	return float64((1_000_000*x-1)/(x+17*uint64(tau))) / 1e6
}

// Signal is the data of an OutcomeSignal: what became of a verdict.
type Signal struct {
	head
	Action    string       `json:"action_id"`         // the round
	Status    string       `json:"status"`            // success or failure: the names on which both texts agree
	Parents   []string     `json:"causal_parent_ids"` // the position that won
	Evidence  SignalSource `json:"evidence"`
	Timestamp string       `json:"timestamp"`
}

// SignalSource is what the signal rests on, as deliberatic.learned tells it.
type SignalSource struct {
	By         string          `json:"by"`                  // who told it
	Source     string          `json:"source,omitempty"`    // how it is known
	Reference  string          `json:"reference,omitempty"` // on what it rests
	Answer     json.RawMessage `json:"answer,omitempty"`    // that turned out right
	Results    []PositionEnd   `json:"results,omitempty"`
	Vindicated []string        `json:"vindicated,omitempty"`
}

// PositionEnd is how one position turned out.
type PositionEnd struct {
	Position string `json:"position"`
	Right    bool   `json:"right"`
}

// signalOf tells success where the verdict's position turned out right. A verdict
// against which a dissenter was right has failed, and so has a round without one. It is
// nil while nothing is known of the verdict.
func signalOf(h head, at machine.Stamp, v *deliberatic.Verdict, data json.RawMessage) (*Signal, error) {
	s := &Signal{head: h, Action: h.Round, Status: "failure", Parents: []string{}, Timestamp: cloudevent.Time(at)}
	if err := json.Unmarshal(data, &s.Evidence); err != nil {
		return nil, err
	}
	if v == nil || v.Winner == "" {
		return s, nil
	}
	s.Parents = append(s.Parents, v.Winner)
	known, right := len(s.Evidence.Vindicated) > 0, false
	for _, r := range s.Evidence.Results {
		if r.Position == v.Winner {
			known, right = true, r.Right
		}
	}
	if s.Evidence.Answer != nil {
		told, err := deliberatic.AnswerHash(s.Evidence.Answer)
		if err != nil {
			return nil, err
		}
		given, err := deliberatic.AnswerHash(v.Answer)
		if err != nil {
			return nil, err
		}
		known, right = true, told == given
	}
	if !known {
		return nil, nil
	}
	if right {
		s.Status = "success"
	}
	return s, nil
}
