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
}

// Strength is σ of one position.
type Strength struct {
	Position string  `json:"position"`
	Author   string  `json:"author"`
	Sigma    float64 `json:"sigma"`
}

// CertificateReport is what certifies a contested verdict.
type CertificateReport struct {
	View    uint64 `json:"view"`
	Signers int    `json:"signers"`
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

func roundReport(title string, v *deliberatic.Verdict) RoundReport {
	r := RoundReport{RoundID: v.Round, Title: title, Path: string(v.Path), Winner: v.Winner, Author: v.Author, EvidenceRoot: v.EvidenceRoot}
	if v.GapNano != nil {
		r.Gap = nano(*v.GapNano)
	}
	for _, s := range v.Strengths {
		r.Strengths = append(r.Strengths, Strength{s.Position, s.Author, nano(s.SigmaNano)})
	}
	if c := v.Certificate; c != nil {
		r.Certificate = &CertificateReport{View: c.View, Signers: c.Signers}
	}
	return r
}
