package agent

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
)

type schema = map[string]any

// maxReason bounds a model's reasons, in characters. It ends the turn of a model that rambles.
const maxReason = 1000

// replySchema describes the answers to a request, for a server's structured output. It keeps to the
// keywords that servers enforce, so it lists a round's options and arguments, and the shares from 0 to 1.
func replySchema(r Request) (json.RawMessage, error) {
	type action struct { // a struct, because the kind must come before its body
		Kind schema `json:"kind"`
		Body schema `json:"body"`
	}
	round, facts := r.round(), r.facts()
	var answers []schema
	for _, a := range r.Actions {
		properties, required, err := openFields(a, r)
		if err != nil {
			return nil, err
		}
		for name := range properties {
			if properties[name] = fieldSchema(name, objectAt(properties, name), round, r.Agent); objectAt(properties, name) == nil {
				delete(properties, name)
			}
		}
		if properties["facts"] != nil && len(facts) > 0 {
			properties["facts"], required = facts.Schema(), append(required, "facts")
		}
		if properties["accept"] != nil { // the only alternative, a standing confirmation, is not offered
			required = append(required, "accept")
		}
		if !slices.ContainsFunc(required, func(name string) bool { return properties[name] == nil }) {
			answers = append(answers, objectOf(action{schema{"enum": []string{a.Kind}}, objectOf(properties, required...)}, "kind", "body"))
		}
	}
	decline := objectOf(schema{"decline": schema{"type": "string", "maxLength": maxReason}}, "decline")
	return json.Marshal(schema{"anyOf": append(answers, decline)})
}

func objectOf(properties any, required ...string) schema {
	return schema{"type": "object", "properties": properties, "required": append([]string{}, required...), "additionalProperties": false}
}

// fieldSchema narrows the schema of a body's field. It is nil if the field can have no value.
func fieldSchema(name string, declared schema, round deliberatic.View, me string) schema {
	narrow := maps.Clone(declared)
	delete(narrow, "description")
	delete(narrow, "pattern")
	switch {
	case name == "answer" && statesAllow(declared):
	case name == "answer" && round.Round != nil && len(round.Round.Options) > 0:
		return schema{"enum": round.Round.Options}
	case name == "answer": // llama.cpp takes the empty schema for an object
		return schema{"type": []string{"string", "number", "boolean", "array", "object"}}
	case name == "domain_authority", name == "trust_score": // they come from the agent's grant; a model would invent them
		return nil
	case name == "evidence" && onMerit(round): // a model has neither the documents nor a measurement
		return nil
	case name == "evidence":
		item := schema{"type": schema{"enum": objectAt(declared, "items", "properties", "type")["enum"]},
			"value": shares(), "width": shares(), "source": schema{"type": "string", "maxLength": 200}}
		narrow["items"], narrow["maxItems"] = objectOf(item, "type", "value", "width"), 8
	case slices.Contains([]string{"target", "from", "to", "winner", "argument"}, name):
		var ids []string
		for _, a := range round.Arguments {
			if a.Withdrawn == 0 && (name != "argument" || a.Author == me) {
				ids = append(ids, a.ID)
			}
		}
		if ids == nil {
			return nil
		}
		return schema{"enum": ids}
	case declared["type"] == "number" && declared["maximum"] == 1.0:
		return shares()
	case name == "reason", name == "note", name == "text" && declared["minLength"] == nil: // not the text of a constitution
		narrow["maxLength"] = maxReason
	}
	return narrow
}

// shares lists the hundredths, because grammars do not enforce the range of a number.
func shares() schema {
	all := make([]float64, 101)
	for i := range all {
		all[i] = float64(i) / 100
	}
	return schema{"type": "number", "enum": all}
}
