package acphttp

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// schemas are those of Appendix B and of the binding's own objects, by name.
var schemas = sync.OnceValue(func() members {
	proposal := membersOf([]byte(acp.ProposalSchema))
	parts := membersOf(proposal["$defs"])
	standalone := func(text []byte) json.RawMessage {
		m := membersOf(text)
		m["$schema"] = proposal["$schema"]
		return canon.MustMarshal(m)
	}
	escalation := propertiesOf[acp.EscalateBody]()
	escalation["schema_version"] = membersOf(proposal["properties"])["schema_version"]
	return members{
		"proposal":       json.RawMessage(acp.ProposalSchema),
		"decision-event": json.RawMessage(acp.DecisionEventSchema),
		"response":       standalone(parts["Response"]),
		"resolution":     standalone(parts["Resolution"]),
		"escalation":     standalone(canon.MustMarshal(map[string]any{"type": "object", "required": []string{"schema_version"}, "properties": escalation})),
		"audit-record":   standalone(schemaOf[auditRecord](schema.Out)),
	}
})

// propertiesOf are the schemas of the members of an action's body.
func propertiesOf[B any]() members { return membersOf(membersOf(schemaOf[B](schema.In))["properties"]) }

func schemaOf[T any](derive func(reflect.Type) (*schema.Schema, error)) []byte {
	s, err := derive(reflect.TypeFor[T]())
	if err != nil {
		panic(err) // a mistake in the type's tags
	}
	return s.Text()
}

// membersOf reads an object that is part of the program.
func membersOf(text []byte) (m members) {
	if err := json.Unmarshal(text, &m); err != nil {
		panic(err)
	}
	return m
}

func schemaNames() []string { return slices.Sorted(maps.Keys(schemas())) }

func listSchemas(*request) (any, error) { return versioned("schemas", schemaNames()), nil }

func getSchema(r *request) (any, error) {
	if text, ok := schemas()[r.PathValue("name")]; ok {
		return text, nil
	}
	return nil, machine.Refuse(machine.CodeNotFound, "use one of "+strings.Join(schemaNames(), ", "), "there is no schema %.64q", r.PathValue("name"))
}
