package deliberation

import (
	"encoding/json"
	"reflect"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// OpenBody opens a round.
//
// Deprecated: Use [deliberatic.OpenBody].
type OpenBody struct {
	Title        string            `json:"title"`
	Question     string            `json:"question,omitempty"`
	Domain       string            `json:"domain,omitempty"`
	Task         json.RawMessage   `json:"task,omitempty"`
	Options      []json.RawMessage `json:"options,omitempty"`
	Participants []string          `json:"participants,omitempty"`
	Reviewers    []string          `json:"reviewers,omitempty"`
	Rule         Rule              `json:"rule,omitempty"`
	Minimum      *int              `json:"minimum,omitempty"`
	Tau          *float64          `json:"tau,omitempty"`
	TauNano      *int64            `json:"tau_nano,omitempty"`
	GammaPlus    *float64          `json:"gamma_plus,omitempty"`
	GammaMinus   *float64          `json:"gamma_minus,omitempty"`
	Method       string            `json:"method,omitempty"`
	WeightMethod string            `json:"weight_method,omitempty"`
	EmptyWeight  *float64          `json:"empty_weight,omitempty"`
	Windows      *WindowsBody      `json:"windows,omitempty"`
	OnRejected   string            `json:"on_rejected,omitempty"`
}

// WindowsBody holds the time limits of the phases in milliseconds; nil means the default.
//
// Deprecated: Use [deliberatic.Windows].
type WindowsBody struct {
	Collect  *int64 `json:"collect_ms,omitempty"`
	Confirm  *int64 `json:"confirm_ms,omitempty"`
	Evidence *int64 `json:"evidence_ms,omitempty"`
	Review   *int64 `json:"review_ms,omitempty"`
}

// PositionBody states a position.
//
// Deprecated: Use [deliberatic.PositionBody].
type PositionBody struct {
	Round       string          `json:"round"`
	Answer      json.RawMessage `json:"answer"`
	Text        string          `json:"text,omitempty"`
	Facts       json.RawMessage `json:"facts,omitempty"`
	Evidence    []EvidenceItem  `json:"evidence,omitempty"`
	Probability *float64        `json:"probability,omitempty"`
	Final       bool            `json:"final,omitempty"`
}

// ArgueBody challenges or supports an argument.
//
// Deprecated: Use [deliberatic.ArgueBody].
type ArgueBody struct {
	Round    string         `json:"round"`
	Target   string         `json:"target"`
	Text     string         `json:"text,omitempty"`
	Evidence []EvidenceItem `json:"evidence,omitempty"`
	Final    bool           `json:"final,omitempty"`
}

// EvidenceBody adds evidence to one of the sender's arguments.
//
// Deprecated: Use [deliberatic.EvidenceBody].
type EvidenceBody struct {
	Round    string         `json:"round"`
	Argument string         `json:"argument"`
	Evidence []EvidenceItem `json:"evidence"`
	Final    bool           `json:"final,omitempty"`
}

// EvidenceItem is an item of evidence in a body.
//
// Deprecated: Use [deliberatic.Evidence].
type EvidenceItem struct {
	Type       string   `json:"type"`
	Value      *float64 `json:"value"`
	Confidence *float64 `json:"confidence"`
	SampleSize *int64   `json:"sample_size,omitempty"`
	Source     string   `json:"source,omitempty"`
	Timestamp  string   `json:"timestamp"`
}

// ownBodies are the bodies for which this package has types of its own.
var ownBodies = map[reflect.Type]reflect.Type{
	reflect.TypeFor[deliberatic.OpenBody]():     reflect.TypeFor[OpenBody](),
	reflect.TypeFor[deliberatic.PositionBody](): reflect.TypeFor[PositionBody](),
	reflect.TypeFor[deliberatic.ArgueBody]():    reflect.TypeFor[ArgueBody](),
	reflect.TypeFor[deliberatic.EvidenceBody](): reflect.TypeFor[EvidenceBody](),
}

// Decode checks the body of an action as the cluster does, and returns a pointer to this
// package's struct for it. It refuses fields for which that struct has no place.
//
// Deprecated: Use [machine.Decode].
func Decode(kind string, body json.RawMessage) (any, error) {
	if err := canon.Check(body); err != nil {
		return nil, machine.Malformed("%v", err)
	}
	for _, k := range deliberatic.New().Kinds() {
		if k.Name != kind {
			continue
		}
		decoded, err := k.Decode(body)
		if err != nil {
			return nil, err
		}
		t := reflect.TypeOf(decoded)
		if own, ok := ownBodies[t]; ok {
			t = own
		}
		into := reflect.New(t).Interface()
		if err := canon.DecodeChecked(body, into); err != nil {
			return nil, machine.Malformed("%s", canon.Detail(err))
		}
		return into, nil
	}
	return nil, machine.Refuse(machine.CodeUnknownKind, "rpc.discover lists the kinds", "%s has no kind %.64q", Name, kind)
}
