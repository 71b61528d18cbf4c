package demo

import (
	"encoding/json"

	"github.com/deliberd/deliberd/deliberatic"
)

// Report is what the demo came to.
type Report struct {
	Nodes     []NodeReport    `json:"nodes"`
	Rounds    []RoundReport   `json:"rounds"`
	ACP       ACPReport       `json:"acp"`
	Agora     AgoraReport     `json:"agora"`
	Coalition CoalitionReport `json:"coalition"`

	// The opening is absent on a cluster whose state-machine version records no approvals.
	Call         *CallReport         `json:"call,omitempty"`
	Forgery      *ForgeryReport      `json:"forgery,omitempty"`
	Verification *VerificationReport `json:"verification,omitempty"`
}

// CallReport is the tool call that two people have approved.
type CallReport struct {
	RoundID    string         `json:"round_id"`
	Requester  string         `json:"requester"`
	ApprovedBy []string       `json:"approved_by"`
	Server     string         `json:"server"`
	Tool       string         `json:"tool"`
	Arguments  map[string]any `json:"arguments"`
}

// ForgeryReport is the forged record of that call.
type ForgeryReport struct {
	Node     string `json:"node"`     // whose responses were rewritten
	Rejected string `json:"rejected"` // the client's error code
}

// VerificationReport is the offline verification of the true record.
type VerificationReport struct {
	Signers   []string        `json:"signers"`
	Tolerated int             `json:"tolerated"` // Byzantine voters
	Proof     json.RawMessage `json:"proof"`     // as deliberd proof verify reads it
}

// NodeReport is one node and its doors.
type NodeReport struct {
	ID   string `json:"id"`
	HTTP string `json:"http"`
}

// RoundReport is one Deliberatic round.
type RoundReport struct {
	RoundID      string             `json:"round_id"`
	Title        string             `json:"title"`
	Path         string             `json:"path"` // fast or conflict
	Winner       string             `json:"winner"`
	Author       string             `json:"author"`
	Gap          float64            `json:"gap"`
	Strengths    []Strength         `json:"strengths"`
	EvidenceRoot string             `json:"evidence_root"`
	Certificate  *CertificateReport `json:"certificate"` // null on the fast path
	NodesAgree   bool               `json:"nodes_agree"`
	VerdictMS    float64            `json:"verdict_ms"` // from the moderator's resolve to the verdict

	Answer  json.RawMessage `json:"answer"`            // of the winner
	Outcome *OutcomeReport  `json:"outcome,omitempty"` // if one was reported
}

// Strength is σ of one position.
type Strength struct {
	Position string  `json:"position"`
	Author   string  `json:"author"`
	Sigma    float64 `json:"sigma"`

	Answer json.RawMessage `json:"answer"`
	Rho    float64         `json:"rho"` // of the author, when the round opened
}

// CertificateReport is what certifies a contested verdict.
type CertificateReport struct {
	View    uint64 `json:"view"`
	Signers int    `json:"signers"`

	SignedBy  []string `json:"signed_by"` // node ids, from the verified commit votes
	Primary   string   `json:"primary"`   // node id, in that view
	Voters    int      `json:"voters"`
	Tolerated int      `json:"tolerated"` // Byzantine voters
}

// OutcomeReport is the answer that proved right, and what followed from it.
type OutcomeReport struct {
	Answer     json.RawMessage `json:"answer"`
	ReportedBy string          `json:"reported_by"`
	Vindicated []string        `json:"vindicated"` // dissenters
	Ratings    []RatingReport  `json:"ratings"`    // of the agents that held an answer
	NodesAgree bool            `json:"nodes_agree"`
}

// RatingReport is how a round and its outcome moved an agent's Elo rating and ρ in the round's domain.
type RatingReport struct {
	Agent     string          `json:"agent"`
	Held      json.RawMessage `json:"held"` // its answer
	Before    float64         `json:"before"`
	AtVerdict float64         `json:"at_verdict"`
	After     float64         `json:"after"`
	RhoBefore float64         `json:"rho_before"`
	RhoAfter  float64         `json:"rho_after"`
}

// ACPReport is the ACP proposal.
type ACPReport struct {
	ProposalID   string  `json:"proposal_id"`
	Outcome      string  `json:"outcome"`
	Trigger      string  `json:"trigger"`
	VotesFor     float64 `json:"votes_for"`
	VotesAgainst float64 `json:"votes_against"`
	NodesAgree   bool    `json:"nodes_agree"`
}

// AgoraReport is the Agora round.
type AgoraReport struct {
	RoundID    string  `json:"round_id"`
	Outcome    string  `json:"outcome"`
	Yes        float64 `json:"yes"`
	No         float64 `json:"no"`
	NodesAgree bool    `json:"nodes_agree"`
}

// CoalitionReport is the Coalition.
type CoalitionReport struct {
	CoalitionID string       `json:"coalition_id"`
	Evening     string       `json:"evening"` // that all members have free
	Tasks       []TaskReport `json:"tasks"`
	Entries     uint64       `json:"entries"` // of its log
	Signed      int          `json:"signed"`  // decisions of owners
	NodesAgree  bool         `json:"nodes_agree"`
}

// TaskReport is who did one task in the end.
type TaskReport struct {
	Task string `json:"task"`
	Who  string `json:"who"`
}

// nano is a number of 1e-9 as a fraction.
func nano(n int64) float64 { return float64(n) / 1e9 }

// roundReport leaves out the certificate, which has to be verified first.
func roundReport(title string, view deliberatic.View) RoundReport {
	v := view.Verdict
	r := RoundReport{
		RoundID: v.Round, Title: title, Path: string(v.Path),
		Winner: v.Winner, Answer: v.Answer, Author: v.Author, EvidenceRoot: v.EvidenceRoot,
	}
	if v.GapNano != nil {
		r.Gap = nano(*v.GapNano)
	}
	rho := map[string]float64{}
	for _, p := range view.Round.Participants {
		rho[p.ID] = p.Rho
	}
	for _, s := range v.Strengths {
		r.Strengths = append(r.Strengths, Strength{
			Position: s.Position, Author: s.Author, Sigma: nano(s.SigmaNano),
			Answer: answerOf(view, s.Position), Rho: rho[s.Author],
		})
	}
	return r
}

// answerOf is nil for an argument that is no position.
func answerOf(view deliberatic.View, position string) json.RawMessage {
	for _, a := range view.Arguments {
		if a.ID == position {
			return a.Answer
		}
	}
	return nil
}
