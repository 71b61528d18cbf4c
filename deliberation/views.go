package deliberation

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

// ConstitutionalCheck is the constitution leaf in the evidence chain of a round that had no constitution.
//
// Deprecated: Use [deliberatic.ConstitutionalCheck].
type ConstitutionalCheck struct {
	Constitution *string  `json:"constitution"`
	Violations   []string `json:"violations"`
}
