package coalition

import (
	"encoding/hex"
	"encoding/json"
	"iter"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Version is the ext_version of every envelope.
const Version = "0.1"

// Envelope is one message. Its sender signs all of it but Sig, Seq, TS and
// PrevHash; the host sets the last three when it accepts it.
type Envelope struct {
	ExtVersion    string          `json:"ext_version" enum:"0.1"`
	CoalitionID   string          `json:"coalition_id" is:"id26"`
	EventID       string          `json:"event_id" is:"id26"`
	Type          Type            `json:"type" pattern:"^coalition\\.[a-z_]+$"`
	Sender        string          `json:"sender" is:"uri" doc:"URL of the sender's Agent Card."`
	OnBehalfOf    string          `json:"on_behalf_of" doc:"The participant that the sender speaks for."`
	Scope         Scope           `json:"scope"`
	CausationID   string          `json:"causation_id,omitempty" is:"id26"`
	CorrelationID string          `json:"correlation_id,omitempty" is:"id26"`
	Payload       json.RawMessage `json:"payload" type:"object" doc:"Of the shape that the schema of the type asks for."`
	Sig           string          `json:"sig" doc:"Detached JWS over the canonical envelope without sig, seq, ts and prev_hash."`
	Seq           uint64          `json:"seq,omitempty" minimum:"1" doc:"Place in the log, from 1; set by the host."`
	TS            string          `json:"ts,omitempty" is:"rfc3339" doc:"When the host accepted it."`
	PrevHash      string          `json:"prev_hash,omitempty" is:"sha256" doc:"Hash of the entry before; set by the host."`
}

// Submission is an envelope as it came: JSON without ambiguity, not yet held
// against any schema. A host needs it for the steps of its check order that
// come before schema_invalid. The texts are empty where the envelope has none.
type Submission struct {
	CoalitionID, EventID, Sender, OnBehalfOf string

	text []byte
}

// Receive reads an envelope. Duplicate members, lone surrogates, integers
// beyond 2^53 - 1 and whatever is no JSON object are schema_invalid.
func Receive(text []byte) (Submission, error) {
	canonical, err := canonicalize(text)
	if err != nil {
		return Submission{}, err
	}
	if canonical[0] != '{' {
		return Submission{}, refuse(SchemaInvalid, "an envelope is an object")
	}
	s := Submission{text: canonical}
	for name, value := range membersOf(canonical) {
		switch string(name) {
		case "coalition_id":
			s.CoalitionID = textOf(value)
		case "event_id":
			s.EventID = textOf(value)
		case "sender":
			s.Sender = textOf(value)
		case "on_behalf_of":
			s.OnBehalfOf = textOf(value)
		}
	}
	return s, nil
}

// Text is the canonical JSON (RFC 8785). It must not be changed.
func (s Submission) Text() []byte { return s.text }

// Digest tells submissions under one event id apart: the hexadecimal SHA-256
// of the envelope without seq, ts and prev_hash.
func (s Submission) Digest() string {
	var usual [2048]byte
	return hexHash(withoutIn(usual[:], s.text, hostMembers))
}

// Check holds the envelope and its payload against their schemas. It does not
// verify the signature.
func (s Submission) Check() (Message, error) {
	m := Message{text: s.text}
	if err := decode(s.text, &m.Envelope); err != nil {
		return Message{}, err
	}
	d := payloadOf(m.Type)
	if d == nil {
		return Message{}, refuse(SchemaInvalid, "there is no type %s", m.Type)
	}
	var err error
	if m.body, err = d.read(m.Payload); err != nil {
		return Message{}, inside(err, "payload")
	}
	return m, nil
}

// Message is an envelope that fits the schemas, with its canonical text. Its
// fields are for reading: changing them does not change the text.
type Message struct {
	Envelope

	text []byte
	body any
}

// Read is [Receive] and [Submission.Check] in one.
func Read(text []byte) (Message, error) {
	s, err := Receive(text)
	if err != nil {
		return Message{}, err
	}
	return s.Check()
}

// Stored reads the text of a message that was checked when it was stored: it is
// not held against the schemas again.
func Stored(text []byte) (Message, error) {
	m := Message{text: text}
	if err := canon.Unmarshal(text, &m.Envelope); err != nil {
		return Message{}, refuse(SchemaInvalid, "%v", err)
	}
	d := payloadOf(m.Type)
	if d == nil {
		return Message{}, refuse(SchemaInvalid, "there is no type %s", m.Type)
	}
	var err error
	if m.body, err = d.parse(m.Payload); err != nil {
		return Message{}, refuse(SchemaInvalid, "%v", err)
	}
	return m, nil
}

// Text is the canonical JSON (RFC 8785). It must not be changed.
func (m Message) Text() []byte { return m.text }

// Body is the payload as its type, such as an [Offer].
func (m Message) Body() any { return m.body }

// Digest is [Submission.Digest].
func (m Message) Digest() string { return Submission{text: m.text}.Digest() }

// Hash is the hexadecimal SHA-256 of the whole envelope: of a logged one, what
// the prev_hash of the next holds.
func (m Message) Hash() string { return hexHash(m.text) }

// SigningText is what Sig signs.
func (m Message) SigningText() []byte { return without(m.text, unsignedMembers...) }

// Accepted is the envelope as the log keeps it: with the place, time and
// previous hash that the host gives it. Those must fit the schema.
func (m Message) Accepted(seq uint64, ts, prevHash string) Message {
	m.Seq, m.TS, m.PrevHash = seq, ts, prevHash
	m.text = with(m.text, member{"prev_hash", canon.AppendText(nil, prevHash)}, member{"seq", strconv.AppendUint(nil, seq, 10)}, member{"ts", canon.AppendText(nil, ts)})
	return m
}

var (
	hostMembers     = []string{"prev_hash", "seq", "ts"}
	unsignedMembers = []string{"prev_hash", "seq", "sig", "ts"}
)

// member is one member of an object in canonical JSON.
type member struct {
	name  string
	value []byte
}

// textOf is the value of a string; "" of anything else.
func textOf(value []byte) string {
	if value[0] != '"' {
		return ""
	}
	w := canon.Walk(value)
	return string(w.Text())
}

// membersOf yields the unescaped names and the values of an object.
func membersOf(object []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for w := canon.Walk(object); w.Next('}'); {
			if name := w.Name(); !yield(name, w.Value()) {
				return
			}
		}
	}
}

// appendMember continues an object that has been opened.
func appendMember(out []byte, name string, value []byte) []byte {
	if len(out) > 1 {
		out = append(out, ',')
	}
	return append(append(canon.AppendText(out, name), ':'), value...)
}

// with is an object in canonical JSON with some members set. They are in ascending order.
func with(object []byte, set ...member) []byte {
	out := append(make([]byte, 0, len(object)+256), '{')
	for name, value := range membersOf(object) {
		replaced := false
		for ; len(set) > 0 && set[0].name <= string(name); set = set[1:] {
			out, replaced = appendMember(out, set[0].name, set[0].value), set[0].name == string(name)
		}
		if !replaced {
			out = appendMember(out, string(name), value)
		}
	}
	for _, m := range set {
		out = appendMember(out, m.name, m.value)
	}
	return append(out, '}')
}

// without is an object in canonical JSON less some members.
func without(object []byte, names ...string) []byte {
	return withoutIn(make([]byte, len(object)), object, names)
}

// withoutIn is without that may use the memory of buffer.
func withoutIn(buffer, object []byte, names []string) []byte {
	out := append(buffer[:0], '{')
	for name, value := range membersOf(object) {
		if !slices.Contains(names, string(name)) {
			out = appendMember(out, string(name), value)
		}
	}
	return append(out, '}')
}

func hexHash(text []byte) string {
	sum := canon.Hash(text)
	return hex.EncodeToString(sum[:])
}
