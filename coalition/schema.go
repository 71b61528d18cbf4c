package coalition

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine/schema"
)

// SchemaBase begins the $id of every schema; its name and ".json" follow.
const SchemaBase = "https://coalitionkit.dev/schemas/coalition/v0/"

// document is one schema and the Go type that it comes from.
type document struct {
	name  string
	title string
	doc   string
	of    reflect.Type
	read  func(canonical []byte) (any, error) // of a payload: the value of that type
	parse func(checked []byte) (any, error)   // the same without the schema
	text  func() []byte
}

func documentOf[T any](name, title, doc string) *document {
	d := &document{name: name, title: title, doc: doc, of: reflect.TypeFor[T]()}
	d.read = func(canonical []byte) (any, error) {
		var v T
		err := decode(canonical, &v)
		return v, err
	}
	d.parse = func(checked []byte) (any, error) {
		var v T
		err := canon.Unmarshal(checked, &v)
		return v, err
	}
	d.text = sync.OnceValue(d.write)
	return d
}

// payload is the document of a message type, which bears its name.
func payload[T any](of Type, doc string) *document {
	return documentOf[T](string(of[len("coalition."):]), string(of), doc)
}

var documents = []*document{
	payload[Answer](TypeAnswer, "A vault answers a query: yes, no or a cost, and nothing else."),
	payload[Charter](TypeCharter, "The host says what the Coalition is for, who decides and until when."),
	payload[Commit](TypeCommit, "A member commits itself to a task, or takes that back. Only its owner's decision approves a commitment."),
	documentOf[definitions]("common", "Shared definitions", "Shapes that several messages use."),
	payload[Decide](TypeDecide, "A decider answers for one revision of a subject; the owner key signs the answer."),
	payload[Dissolve](TypeDissolve, "The host ends the Coalition."),
	payload[Done](TypeDone, "A member reports a task as done, with evidence."),
	documentOf[Envelope]("envelope", "Envelope", "One message of a Coalition, with its scope and its signature."),
	payload[Refusal](TypeError, "The host says why it did not accept an envelope. Only its sender sees this."),
	payload[Join](TypeJoin, "An agent asks to join and binds its owner's key to the participant."),
	payload[Leave](TypeLeave, "A member leaves."),
	payload[Match](TypeMatch, "One message between two vaults that compare private sets. The host cannot read it."),
	payload[Need](TypeNeed, "Something the Coalition needs; it opens the task of the same id."),
	payload[Observe](TypeObserve, "Something that was seen, heard, read or measured."),
	payload[Offer](TypeOffer, "What a member can give for a need or a task."),
	payload[Projection](TypeProjection, "A logged event as one viewer may see it, signed by the host."),
	payload[Propose](TypePropose, "Plans to choose from."),
	payload[Query](TypeQuery, "The host asks one vault a question of a fixed kind."),
	payload[Receipt](TypeReceipt, "The host signs which hash its log had after an event."),
	payload[Ripple](TypeRipple, "Something changed, and tasks must be planned anew."),
	payload[Say](TypeSay, "One line that an agent says to the room or to one participant."),
	documentOf[Scope]("scope", "Scope", "Who may see an envelope. It must always be given."),
	payload[Tension](TypeTension, "A conflict between wishes, and the ways out of it."),
	payload[Tool](TypeTool, "Something that the host saw an agent do."),
}

// definitions are the members of $defs in common.json.
type definitions struct {
	ULID        string   `json:"ulid" is:"id26"`
	ID          string   `json:"id" minLength:"1" maxLength:"128"`
	Datetime    string   `json:"datetime" is:"rfc3339"`
	Revision    uint64   `json:"revision" minimum:"1"`
	Money       uint64   `json:"money" doc:"In minor units, such as cents."`
	Budget      Budget   `json:"budget"`
	Cost        Cost     `json:"cost"`
	Window      Window   `json:"window"`
	Target      Target   `json:"target"`
	Subject     Subject  `json:"subject"`
	Ed25519JWK  OwnerKey `json:"ed25519_jwk"`
	DetachedJWS string   `json:"detached_jws" is:"detached-jws"`
	SHA256Hex   string   `json:"sha256_hex" is:"sha256"`
}

func documentNamed(name string) *document {
	i, ok := slices.BinarySearchFunc(documents, name, func(d *document, name string) int {
		switch {
		case d.name < name:
			return -1
		case d.name > name:
			return 1
		}
		return 0
	})
	if !ok {
		return nil
	}
	return documents[i]
}

// payloadOf is the document of a message type; nil where there is no such type.
func payloadOf(t Type) *document {
	const prefix = "coalition."
	if len(t) <= len(prefix) || t[:len(prefix)] != prefix {
		return nil
	}
	if d := documentNamed(string(t[len(prefix):])); d != nil && d.title == string(t) {
		return d
	}
	return nil
}

// typeOf is the message type whose payload v is.
func typeOf(v any) (Type, bool) {
	t := reflect.TypeOf(v)
	for _, d := range documents {
		if d.of == t && payloadOf(Type(d.title)) == d {
			return Type(d.title), true
		}
	}
	return "", false
}

// Names are the names of all schemas in order: "answer" to "tool".
func Names() []string {
	var all []string
	for _, d := range documents {
		all = append(all, d.name)
	}
	return all
}

// Schema is the JSON Schema (2020-12) with the $id [SchemaBase] + name +
// ".json"; ok is false where there is none. It refers to no other file.
func Schema(name string) (text []byte, ok bool) {
	d := documentNamed(name)
	if d == nil {
		return nil, false
	}
	return slices.Clone(d.text()), true
}

func (d *document) write() []byte {
	var all map[string]any
	if err := json.Unmarshal(schemaOf(d.of).Text(), &all); err != nil {
		panic(err) // a mistake in this package
	}
	if d.of == reflect.TypeFor[definitions]() {
		all = map[string]any{"$defs": all["properties"]}
	}
	all["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	all["$id"] = SchemaBase + d.name + ".json"
	all["title"] = d.title
	all["description"] = d.doc
	return canon.MustMarshal(all)
}

func schemaOf(t reflect.Type) *schema.Schema {
	s, err := schema.In(t)
	if err != nil {
		panic(err) // a mistake in the tags of this package
	}
	return s
}

// Decode reads a JSON text into v, a pointer to a type of this package, by that
// type's schema. It refuses what the schema refuses, duplicate members, lone
// surrogates and integers beyond 2^53 - 1 as schema_invalid.
func Decode(text []byte, v any) error {
	canonical, err := canonicalize(text)
	if err != nil {
		return err
	}
	return decode(canonical, v)
}

func canonicalize(text []byte) ([]byte, error) {
	canonical, err := canon.CanonicalizeIntegers(text)
	if err != nil {
		return nil, refuse(SchemaInvalid, "%v", err)
	}
	return canonical, nil
}

// decode reads a canonical text, in which whole numbers have no fraction.
func decode(canonical []byte, v any) error {
	if wrong := schemaOf(reflect.TypeOf(v)).Check(canonical); wrong != nil {
		return refuse(SchemaInvalid, "%s; %s", wrong.Message, wrong.Fix)
	}
	if err := canon.Unmarshal(canonical, v); err != nil {
		return refuse(SchemaInvalid, "%v", err)
	}
	return nil
}

// inside says of which member a refusal speaks.
func inside(err error, member string) error {
	var r *Refusal
	if errors.As(err, &r) {
		return refuse(r.Code, "in %s: %s", member, r.Detail.Message)
	}
	return err
}

func refuse(code Code, format string, args ...any) *Refusal {
	return &Refusal{Code: code, Detail: Detail{Message: ucd.Sprintf(format, args...)}}
}
