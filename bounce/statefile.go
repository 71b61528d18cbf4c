package bounce

import (
	"cmp"
	"encoding/json"
	"maps"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

// StateSchema is the version of state.json that this package writes.
const StateSchema = "bounce-state/1.1"

var readableSchema = lazyregexp.New(`^bounce-state/1\.[0-9]+$`)

// StateFile is the state.json of a run's folder, shared with the protocol's reference
// implementation. Members that it does not know are kept when it is written again.
type StateFile struct {
	Schema            string      `json:"schema"`
	Runner            string      `json:"runner"`
	Mode              string      `json:"mode"` // bounce-only; other tools also write compose, chain and agent-bouncer
	Task              string      `json:"task"`
	InputType         string      `json:"input_type"`
	BaselineFile      string      `json:"baseline_file"`
	FinalFile         string      `json:"final_file"`
	Status            string      `json:"status"`             // running, complete or aborted
	ConvergenceStatus *Outcome    `json:"convergence_status"` // null unless complete
	StartedAt         string      `json:"started_at"`         // RFC 3339
	FinishedAt        *string     `json:"finished_at"`
	Passes            []StatePass `json:"passes"`
	CustomMarkers     Markers     `json:"custom_markers,omitempty"`  // an extension
	Format            Format      `json:"document_format,omitempty"` // an extension

	read jsonMembers
}

// scan finds the notes of one of the run's documents.
func (s StateFile) scan(document string) Scan {
	return Config{Markers: s.CustomMarkers, Format: s.Format}.Scan(document)
}

// StatePass is a completed pass, or an accepted adjudication, in a [StateFile].
type StatePass struct {
	Pass         int    `json:"pass"`
	Role         string `json:"role"`
	Agent        string `json:"agent"`
	OutputRaw    string `json:"output_raw"`
	OutputClean  string `json:"output_clean"`
	Contested    int    `json:"contested"`
	Clarify      int    `json:"clarify"`
	TotalMarkers int    `json:"total_markers"` // custom markers included
	WordCount    int    `json:"word_count"`

	read jsonMembers
}

// ParseStateFile reads any bounce-state/1.N. It refuses with unsupported_schema, invalid_state or invalid_marker.
func ParseStateFile(text []byte) (StateFile, error) {
	var s StateFile
	var all struct{ Passes []jsonMembers }
	err := json.Unmarshal(text, &s)
	if (err == nil || s.Schema != "") && !readableSchema.MatchString(s.Schema) {
		return StateFile{}, machine.Refuse(CodeUnsupportedSchema, "read it with the tool that wrote it", "state.json has the schema %.40q, not bounce-state/1.N", s.Schema)
	}
	if err = cmp.Or(err, json.Unmarshal(text, &s.read), json.Unmarshal(text, &all)); err != nil {
		return StateFile{}, machine.Refuse(CodeInvalidState, "restore it, or remove it to have the documents judged alone", "state.json cannot be read: %v", err)
	}
	for i := range s.Passes {
		s.Passes[i].read = all.Passes[i]
	}
	return s, s.CustomMarkers.Check()
}

// MarshalJSON writes the fields over the members that were read.
func (s StateFile) MarshalJSON() ([]byte, error) {
	type fields StateFile
	return s.read.overlay(fields(s))
}

// MarshalJSON writes the fields over the members that were read.
func (p StatePass) MarshalJSON() ([]byte, error) {
	type fields StatePass
	return p.read.overlay(fields(p))
}

type jsonMembers map[string]json.RawMessage

func (m jsonMembers) overlay(fields any) ([]byte, error) {
	text, err := json.Marshal(fields)
	if err != nil || m == nil {
		return text, err
	}
	m = maps.Clone(m)
	if err := json.Unmarshal(text, &m); err != nil {
		return nil, err
	}
	return json.Marshal(m)
}
