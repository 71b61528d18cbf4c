package agora

import (
	"encoding/json"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// MarshalJSON writes {"type":"count","value":2}, {"type":"fraction","value":0.5}
// or {"type":"fraction","value":"2/3"}. The zero value is refused with
// invalid_proposal: nobody could read it.
func (q Quorum) MarshalJSON() ([]byte, error) {
	if q == (Quorum{}) {
		return nil, missingQuorum()
	}
	w := struct {
		Type  string `json:"type"`
		Value any    `json:"value"`
	}{"fraction", q.fraction}
	switch {
	case q.count != 0:
		w.Type, w.Value = "count", q.count
	case q.den != 0:
		w.Value = q.String()
	}
	return json.Marshal(w)
}

// UnmarshalJSON is [ParseQuorum].
func (q *Quorum) UnmarshalJSON(raw []byte) (err error) {
	*q, err = ParseQuorum(raw)
	return err
}

// ParseQuorum reads what MarshalJSON writes. It refuses with invalid_proposal
// a count that is not a whole number above 0 and a fraction outside (0, 1].
func ParseQuorum(raw []byte) (Quorum, error) {
	var w struct {
		Type  string          `json:"type"`
		Value json.RawMessage `json:"value"`
	}
	if err := canon.Decode(raw, &w); err != nil || w.Value == nil {
		return Quorum{}, invalid("give a type and a value", "the quorum is %.64s", raw)
	}
	switch w.Type {
	case "count":
		if n, err := canon.Integer(w.Value); err == nil && n > 0 {
			return Count(n), nil
		}
		return Quorum{}, invalid("give a whole number above 0", "the quorum's count is %.64s", w.Value)
	case "fraction":
		if q := fractionOf(w.Value); q.Met(1, 1) { // above 1, nobody reaches it
			return q, nil
		}
		return Quorum{}, invalid(`give a fraction above 0 and at most 1, such as 0.5 or "2/3"`, "the quorum's fraction is %.64s", w.Value)
	}
	return Quorum{}, invalid("say count or fraction", "the quorum's type is %.64q", w.Type)
}

// terms are those of a fraction written in whole numbers, each below 10^16.
var terms = lazyregexp.New(`^([1-9][0-9]{0,15})/([1-9][0-9]{0,15})$`)

// fractionOf is no quorum when the value is neither a number nor such a text.
func fractionOf(value json.RawMessage) Quorum {
	var text string
	if json.Unmarshal(value, &text) == nil {
		m := terms.FindStringSubmatch(text)
		if m == nil {
			return Quorum{}
		}
		num, _ := strconv.ParseUint(m[1], 10, 64)
		den, _ := strconv.ParseUint(m[2], 10, 64)
		return Rational(num, den)
	}
	share, err := strconv.ParseFloat(ucd.TrimSpace(string(value)), 64)
	if err != nil {
		return Quorum{}
	}
	return Fraction(share)
}

// JSONSchema implements schema.Describer.
func (Quorum) JSONSchema() json.RawMessage {
	return json.RawMessage(`{
		"type": "object",
		"description": "How many must have voted, abstentions included: {\"type\":\"count\",\"value\":2}, or a share of all voters: {\"type\":\"fraction\",\"value\":0.5} or {\"type\":\"fraction\",\"value\":\"2/3\"}.",
		"required": ["type", "value"],
		"additionalProperties": false,
		"properties": {"type": {"enum": ["count", "fraction"]}, "value": {}},
		"oneOf": [
			{"properties": {"type": {"const": "count"}, "value": {"type": "integer", "minimum": 1, "maximum": 9007199254740991}}},
			{"properties": {"type": {"const": "fraction"}, "value": {"oneOf": [
				{"type": "number", "exclusiveMinimum": 0, "maximum": 1},
				{"type": "string", "pattern": "^[1-9][0-9]{0,15}/[1-9][0-9]{0,15}$"}
			]}}}
		]
	}`)
}
