package deliberation

import "encoding/json"

// View is a round as deliberatic.get returns it.
//
// Deprecated: Use [deliberatic.View].
type View struct {
	Round     *Round           `json:"round"`
	State     *State           `json:"state"`
	Moderator string           `json:"moderator,omitempty"`
	Waiting   []string         `json:"waiting"`
	Members   []*Member        `json:"members"`
	Arguments []ArgumentRecord `json:"arguments"`
	Verdict   *Verdict         `json:"verdict"`
}

// State is what changes while a round is open.
//
// Deprecated: Use [deliberatic.State].
type State struct {
	Phase       Phase               `json:"phase"`
	Deadline    Stamp               `json:"deadline_ms,omitempty"`
	Positions   int                 `json:"positions"`
	Arguments   int                 `json:"arguments"`
	Evidence    int                 `json:"evidence"`
	CrossRefs   int                 `json:"cross_references"`
	Bytes       int                 `json:"bytes"`
	Acted       int                 `json:"acted"`
	Final       int                 `json:"final"`
	ClosedBy    string              `json:"closed_by,omitempty"`
	Path        Path                `json:"path,omitempty"`
	Why         Why                 `json:"why,omitempty"`
	Outcome     *Outcome            `json:"outcome,omitempty"`
	Freeze      *Freeze             `json:"freeze,omitempty"`
	Certificate *CertificateSummary `json:"certificate,omitempty"`
	Reason      string              `json:"reason,omitempty"`
	Learned     *Learned            `json:"learned,omitempty"`
}

// ArgumentRecord is an argument with its content.
//
// Deprecated: Use [deliberatic.ArgumentRecord].
type ArgumentRecord struct {
	Argument
	Content
}

// Argument is an argument without its content.
//
// Deprecated: Use [deliberatic.Argument].
type Argument struct {
	ID          string       `json:"id"`
	Kind        ArgumentKind `json:"kind"`
	Author      string       `json:"author"`
	Target      string       `json:"target,omitempty"`
	AnswerHash  string       `json:"answer_hash,omitempty"`
	Evidence    []Evidence   `json:"evidence,omitempty"`
	Probability *float64     `json:"probability,omitempty"`
	Refs        []CrossRef   `json:"cross_references,omitempty"`
	At          Stamp        `json:"at_ms"`
}

// Evidence is an item of an argument's evidence.
//
// Deprecated: Use [deliberatic.Evidence].
type Evidence struct {
	Type       string  `json:"type"`
	Value      float64 `json:"value"`
	Confidence float64 `json:"confidence"`
	SampleSize *int64  `json:"sample_size,omitempty"`
	Source     string  `json:"source,omitempty"`
	Timestamp  string  `json:"timestamp"`
}

// Learned is the data of the event deliberatic.learned.
//
// Deprecated: Use [deliberatic.Learned].
type Learned struct {
	Round      string          `json:"round"`
	Answer     json.RawMessage `json:"answer,omitempty"`
	By         string          `json:"by"`
	Calibrated []string        `json:"calibrated,omitempty"`
	Vindicated []string        `json:"vindicated,omitempty"`
	At         Stamp           `json:"at_ms"`
}

// Reviewed is the data of the event deliberatic.reviewed.
//
// Deprecated: Use [deliberatic.Reviewed].
type Reviewed struct {
	Round    string `json:"round"`
	Reviewer string `json:"reviewer"`
	Winner   string `json:"winner,omitempty"`
	Reason   string `json:"reason,omitempty"`
}

// ConstitutionalCheck is the constitution leaf in the evidence chain of a round that had no constitution.
//
// Deprecated: Use [deliberatic.ConstitutionalCheck].
type ConstitutionalCheck struct {
	Constitution *string  `json:"constitution"`
	Violations   []string `json:"violations"`
}
