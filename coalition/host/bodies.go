package host

import (
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Serve is the body of coalition.serve: the offer of a new host key with the card
// that it has signed, or a key in use sealed to voters that lack it.
type Serve struct {
	Key     string          `json:"key" is:"key" doc:"x of the host's public key"`
	Sealed  []Sealed        `json:"sealed" minItems:"1" maxItems:"100" doc:"the private key, for each voter"`
	CardURL string          `json:"card_url,omitempty" is:"uri" doc:"URL of the host's agent card; set only with a new key."`
	Card    json.RawMessage `json:"card,omitempty" type:"object" maxBytes:"65536" doc:"The host's signed agent card; set only with a new key."`
}

// Confirm is the body of coalition.confirm: the voter has opened the private half
// of a host key, and finds the offered card to be what the cluster's settings say.
type Confirm struct {
	Key   string `json:"key" is:"key" doc:"x of the host's public key"`
	Offer string `json:"offer,omitempty" is:"ulid" doc:"ID of the coalition.serve action that proposed the key; omitted for a key already in use."`
}

// Renew is the body of coalition.renew.
type Renew struct{}

// Sealed is a private key that one node can open.
type Sealed struct {
	Node string `json:"node" is:"peer"`
	Box  string `json:"box" minLength:"1" maxLength:"200"`
}

// Create is the body of coalition.create.
type Create struct {
	Charter     json.RawMessage `json:"charter" type:"object" maxBytes:"65536" doc:"A charter without revision and created_at."`
	Invitations []Invited       `json:"invitations,omitempty" maxItems:"256"`
}

// Invited is one participant and the key of the invitation that admits it.
type Invited struct {
	Participant string `json:"participant" minLength:"1" maxLength:"128"`
	Key         string `json:"key" is:"key" doc:"x of the invitation's public key"`
	// Without roles the participant takes what it asks for: then a scope of roles
	// hides nothing from whoever is invited.
	Roles []string `json:"roles,omitempty" minLength:"1" maxLength:"128" maxItems:"64" uniqueItems:"true" doc:"Roles that the participant may take; any by default."`
}

// Invite is the body of coalition.invite.
type Invite struct {
	Coalition   string    `json:"coalition" is:"ulid"`
	Invitations []Invited `json:"invitations" minItems:"1" maxItems:"256"`
}

// Redeem is the body of coalition.redeem: a node seats whoever holds an
// invitation's key, and knows him from then on by a token.
type Redeem struct {
	Invitation string          `json:"invitation" is:"key"`
	Token      string          `json:"token" is:"sha256" doc:"Hash of the bearer token that the participant gets."`
	CardURL    string          `json:"card_url" is:"uri"`
	Card       json.RawMessage `json:"card" type:"object" maxBytes:"65536"`
	Proof      string          `json:"proof" is:"jws" doc:"By the invitation's key, over {card, card_url, cluster, token}."`
}

// RedeemPayload is what an invitation's key signs, with typ sign.TypSeat.
func RedeemPayload(cluster, token, cardURL string, card []byte) ([]byte, error) {
	text, err := canon.Canonicalize(card)
	if err != nil {
		return nil, err
	}
	return canon.Marshal(struct {
		Card    json.RawMessage `json:"card"`
		CardURL string          `json:"card_url"`
		Cluster string          `json:"cluster"`
		Token   string          `json:"token"`
	}{text, cardURL, cluster, token})
}

// Signatures implements machine.Signer.
func (b Redeem) Signatures(genesis, _ string) []machine.Signature {
	if sig, err := b.proof(genesis); err == nil {
		return []machine.Signature{sig}
	}
	return nil // the handler says why
}

func (b Redeem) proof(genesis string) (machine.Signature, error) {
	key, err := sign.ParseX(b.Invitation)
	if err != nil {
		return machine.Signature{}, err
	}
	payload, err := RedeemPayload(genesis, b.Token, b.CardURL, b.Card)
	return machine.Signature{Key: key, Typ: sign.TypSeat, Payload: payload, JWS: b.Proof}, err
}

// Submit is the body of coalition.submit: envelopes in the order in which they
// reached a node. Each is judged by itself.
type Submit struct {
	Envelopes []Received `json:"envelopes" minItems:"1" maxItems:"256"`
}

// MaxTogether is how many envelopes one coalition.submit holds at most.
const MaxTogether = 256

// Signatures implements machine.Signer.
func (b Submit) Signatures(string, string) (out []machine.Signature) {
	for _, e := range b.Envelopes {
		out = append(out, e.signatures()...)
	}
	return out
}

// Received is what came over a participant's connection.
type Received struct {
	Coalition   string `json:"coalition" is:"ulid"`
	Participant string `json:"participant" minLength:"1" maxLength:"128" doc:"The participant whose connection delivered the envelope."`
	Envelope    Parcel `json:"envelope"`
	// The keys that are pinned for the participant, by which its signatures are
	// checked ahead; apply goes by the state.
	Agent *coalition.OwnerKey `json:"agent,omitempty"`
	Owner *coalition.OwnerKey `json:"owner,omitempty"`
	// Verdict is an external Steward's; see [Reader.Question].
	Verdict *steward.Verdict `json:"verdict,omitempty"`
}

func (b Received) signatures() (out []machine.Signature) {
	m, ok := b.Envelope.Message()
	if !ok {
		return nil
	}
	if key, ok := claimed(b.Agent); ok {
		out = append(out, m.Signature(key))
	}
	switch body := m.Body().(type) {
	case coalition.Join:
		if key, err := body.OwnerKey.Public(); err == nil {
			out = append(out, body.Signature(m.CoalitionID, m.OnBehalfOf, key))
		}
	case coalition.Decide:
		if key, ok := claimed(b.Owner); ok {
			out = append(out, body.Signature(m.CoalitionID, m.OnBehalfOf, key))
		}
	}
	return out
}

// claimed is a key that a node says is pinned. Whether it is any good was checked
// when it was: apply takes no notice of signatures by another key than that one.
func claimed(k *coalition.OwnerKey) (coalition.PublicKey, bool) {
	if k == nil {
		return coalition.PublicKey{}, false
	}
	key, err := k.Stored(sign.Thumbprint(k.X))
	return key, err == nil
}

// Parcel is an envelope as a participant sent it: any JSON object. It is checked
// against its schema once, and what is wrong with it is kept for the step of the check
// order that asks. One from [Pack] is safe for concurrent use.
type Parcel struct {
	coalition.Submission
	checked *checkedParcel // copies share it
}

type checkedParcel struct {
	done    bool
	message coalition.Message
	err     error
}

// check is put off until somebody asks: a leader that admits an action does not.
func (p Parcel) check() (coalition.Message, error) {
	c := p.checked
	if c == nil { // the zero Parcel
		return coalition.Message{}, nil
	}
	if !c.done {
		c.message, c.err = p.Check()
		c.done = true
	}
	return c.message, c.err
}

// message is the envelope; empty if its schema refuses it.
func (p Parcel) message() coalition.Message {
	m, _ := p.check()
	return m
}

// Message is the envelope, unless its schema refuses it.
func (p Parcel) Message() (m coalition.Message, ok bool) {
	m, err := p.check()
	return m, err == nil
}

// Pack reads an envelope. It errs with schema_invalid on what is no JSON object
// or could be read in two ways.
func Pack(text []byte) (Parcel, error) {
	s, err := coalition.Receive(text)
	if err != nil {
		return Parcel{}, err
	}
	p := Parcel{s, &checkedParcel{}}
	p.message()
	return p, nil
}

// JSONSchema says that a parcel is an object.
func (Parcel) JSONSchema() json.RawMessage { return json.RawMessage(`{"type":"object"}`) }

// MarshalJSON implements json.Marshaler.
func (p Parcel) MarshalJSON() ([]byte, error) { return p.Text(), nil }

// UnmarshalJSON implements json.Unmarshaler.
func (p *Parcel) UnmarshalJSON(text []byte) (err error) {
	if p.Submission, err = coalition.Receive(text); err != nil {
		return refusal(err)
	}
	p.checked = &checkedParcel{}
	return nil
}

// Originate is the body of coalition.originate: something that the host is to say.
type Originate struct {
	Coalition string           `json:"coalition" is:"ulid"`
	Type      coalition.Type   `json:"type" enum:"coalition.charter,coalition.need,coalition.query,coalition.propose,coalition.tension,coalition.dissolve,coalition.tool"`
	Payload   json.RawMessage  `json:"payload" type:"object" maxBytes:"262144" doc:"Ids, revisions and created_at may be left out: the host gives them."`
	Scope     *coalition.Scope `json:"scope,omitempty" doc:"Who may see the message. By default: all members for a charter, tool or dissolution; otherwise those who see all its sources and tasks, or only the host if it has none."`
	Sources   []string         `json:"sources,omitempty" is:"id26" maxItems:"64" uniqueItems:"true" doc:"IDs of the events that the message derives from."`
}

// Sign is the body of coalition.sign: the host's signature of what it is to say.
type Sign struct {
	Coalition string `json:"coalition" is:"ulid"`
	Event     string `json:"event" is:"id26"`
	Sig       string `json:"sig" minLength:"1" maxLength:"1024"`
	// Verdict is an external Steward's; see [Reader.Question].
	Verdict *steward.Verdict `json:"verdict,omitempty"`
}

// Redact is the body of coalition.redact: see [Reader.Held].
type Redact struct {
	Coalition   string   `json:"coalition" is:"ulid"`
	Participant string   `json:"participant" minLength:"1" maxLength:"128" doc:"The sender of the message."`
	Node        string   `json:"node" is:"peer" doc:"Which node holds it."`
	Digest      string   `json:"digest" is:"sha256" doc:"Of the message."`
	Redact      []string `json:"redact" minItems:"1" maxItems:"64" uniqueItems:"true" doc:"Paths that the Steward hides, sorted."`
}

// Admit is the body of coalition.admit: how people come in whom nobody has
// invited by name. It replaces what held before.
type Admit struct {
	Coalition string   `json:"coalition" is:"ulid"`
	Code      string   `json:"code,omitempty" is:"key" doc:"Public key (JWK x) of a new short code, which replaces the current code."`
	Seats     *int     `json:"seats,omitempty" minimum:"0" maximum:"1000" doc:"Number of participants that the code admits; 0 disables the current code."`
	Listed    *bool    `json:"listed,omitempty" doc:"Whether unauthenticated clients may see the Coalition's goal and ask to join (knock)."`
	Roles     []string `json:"roles,omitempty" minLength:"1" maxLength:"128" minItems:"1" maxItems:"64" uniqueItems:"true" doc:"Roles that participants admitted from now on may take; initially any."`
}

// Knock is the body of coalition.knock.
type Knock struct {
	Coalition string `json:"coalition" is:"ulid"`
	Key       string `json:"key" is:"key" doc:"x of a key that only the requesting client holds."`
	Name      string `json:"name" is:"line" minLength:"1" maxLength:"80" doc:"What the opener is shown."`
}

// Respond is the body of coalition.respond.
type Respond struct {
	Coalition string `json:"coalition" is:"ulid"`
	Knock     string `json:"knock" is:"key"`
	Yes       bool   `json:"yes"`
}

// Delivered is the body of coalition.delivered.
type Delivered struct {
	Cursors []Cursor `json:"cursors" minItems:"1" maxItems:"256"`
}

// Cursor is how far one member's agent has got.
type Cursor struct {
	Coalition   string `json:"coalition" is:"ulid"`
	Participant string `json:"participant" minLength:"1" maxLength:"128"`
	Seq         uint64 `json:"seq" doc:"It has acknowledged the log up to here."`
	Unreachable bool   `json:"unreachable,omitempty" doc:"Delivery to the agent has failed repeatedly; its owner should be notified another way."`
}

// Plan is the body of coalition.plan: the built-in strategy auction plans the
// tasks that are open or negotiating.
type Plan struct {
	Coalition  string            `json:"coalition" is:"ulid"`
	Tasks      []string          `json:"tasks,omitempty" is:"id26" maxItems:"100" uniqueItems:"true" doc:"Tasks to plan; by default the first 100 that can be planned."`
	DecisionMS int64             `json:"decision_ms" minimum:"1000" maximum:"2592000000" doc:"How long the deciders have."`
	Fairness   gardener.Fairness `json:"fairness,omitzero" doc:"Ignored if the bound pack has a strategy."`
}
