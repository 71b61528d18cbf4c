package deliberatic

import "encoding/json"

// ConstitutionalCheck is the leaf of §4.2: what the round was held to, and which
// positions that has rejected. The others say themselves how they were assessed.
type ConstitutionalCheck struct {
	Constitution *Charter    `json:"constitution"` // null: none was in force
	Violations   []Rejection `json:"violations"`
}

// ArgumentRecord is a Position or Challenge leaf: an argument as it stood at the end.
type ArgumentRecord struct {
	Argument
	Content
}

// ConsensusVote is the leaf that shows who carried the verdict.
type ConsensusVote struct {
	Path        Path            `json:"path,omitempty"`
	Why         Why             `json:"why,omitempty"`
	ClosedBy    string          `json:"closed_by"`
	Count       *Count          `json:"confirmations,omitempty"`
	Votes       []MemberVote    `json:"votes"` // ascending by agent
	Freeze      *Freeze         `json:"freeze,omitempty"`
	Certificate json.RawMessage `json:"certificate,omitempty"` // as it came: with the freeze's checkpoint it can be checked offline
	Reviewer    string          `json:"reviewer,omitempty"`
	Phases      []PhaseStart    `json:"phases"` // in order; nil for a round opened by the first release
}

// MemberVote is a participant's last word.
type MemberVote struct {
	Agent string `json:"agent"`
	Vote
}

// DissentRecords is the last leaf.
type DissentRecords struct {
	Dissents []Dissent `json:"dissents"`
}
