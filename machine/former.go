package machine

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
)

// Former makes the table of the forms that an earlier release gave t's actions; name is what that release called the
// machine. A log can hold them, so they remain rules of the state machine. A declaration in the table belongs to the
// action in t with the same verb, and needs [Since].
//
// Under another name a former form is a kind of its own. Under the same name it takes the bodies that the current form
// refuses. It is in no list of kinds. The body of a former form cannot be a [Signer] or a [DoorChecker].
func (t *Table[S]) Former(name string) *Table[S] {
	t.earlier = NewTable[S](name)
	return t.earlier
}

// DecodeAt is Decode for a version of the state machine: a body that Decode refuses
// may be in the former form, from that form's version on. Version 1 has only ASCII domains.
func (k Kind) DecodeAt(version uint64, body json.RawMessage) (any, error) {
	decoded, err := k.Decode(body)
	if version == feature.UnicodeDomains-1 && k.schemaAt != nil || k.ChangedAfter(version) {
		if v := k.schemaAt(version).Check(body); v != nil {
			if err == nil {
				v.Fix += "; or upgrade all nodes, since a later state-machine version accepts this"
			}
			err = refusalOf(v)
		}
	}
	old := k.Former
	if err == nil || old == nil || old.Name != k.Name || old.Since > version {
		return decoded, err
	}
	if earlier, refusal := old.Decode(body); refusal == nil || hasFieldOnlyOf(old.Schema, k.Schema, body) {
		return earlier, refusal
	}
	return decoded, err
}

// ChangedAfter reports whether a later version has given the body further fields, so that
// only [Kind.DecodeAt] reads it correctly in this one.
func (k Kind) ChangedAfter(version uint64) bool {
	return k.schemaAt != nil && !bytes.Equal(k.schemaAt(max(version, 2)).Text(), k.Schema) // version 1 differs in its domains only
}

// formerBody tells [Base.Apply] that a body is in the former form.
type formerBody struct{ body any }

// formerName is what the earlier release called a method.
func (t *Table[S]) formerName(name string) string {
	return t.earlier.name + strings.TrimPrefix(name, t.name)
}

// formerKind is nil for a kind that has no former form.
func (t *Table[S]) formerKind(name string) *Kind {
	for _, build := range t.earlier.actions {
		k := build()
		if k.Name != t.formerName(name) {
			continue
		}
		decode := k.Decode
		k.Decode = func(body json.RawMessage) (any, error) {
			b, err := decode(body)
			return formerBody{b}, err
		}
		return &k
	}
	return nil
}

// hasFieldOnlyOf reports whether a request has a field that one schema has and the
// other lacks. A request that fits neither form is refused in terms of the one it uses.
func hasFieldOnlyOf(one, other, request json.RawMessage) bool {
	var a, b struct{ Properties map[string]json.RawMessage }
	var fields map[string]json.RawMessage
	if json.Unmarshal(one, &a) != nil || json.Unmarshal(other, &b) != nil || json.Unmarshal(request, &fields) != nil {
		return false
	}
	for name := range fields { // order: any one decides
		if a.Properties[name] != nil && b.Properties[name] == nil {
			return true
		}
	}
	return false
}
