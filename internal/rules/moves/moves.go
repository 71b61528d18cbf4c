// Package moves answers what a principal may do now in one decision. A machine names its candidates, and each is
// tried as an unsigned action on a scratch state. So the handler that would judge the action also decides whether it
// is offered, and no condition is written twice.
//
// Moves are optional, so they are no part of the inbox: released agents answer every request there.
package moves

// Summary describes the query "moves" of every machine.
const Summary = "List the actions that you may take now in one decision, whether or not it waits for them."

// Params are the parameters of the query.
type Params struct {
	Subject string `json:"subject" is:"line" minLength:"1" maxLength:"257" doc:"The decision, named as in the inbox."`
	KID     string `json:"kid,omitempty" is:"key" doc:"Which of your keys would sign; the primary key by default."`
}

// Move is an action that would be accepted. It has no body: a node may lie, so the signer makes that from what it
// has read.
type Move struct {
	Kind     string   `json:"kind"`
	Choice   string   `json:"choice,omitempty" doc:"Which form of the action, such as yes or no."`
	Target   string   `json:"target,omitempty" doc:"The argument, position or text that it is about."`
	Needs    []string `json:"needs,omitempty" doc:"Fields of the body that you supply. Their content is judged when you send it."`
	Passkeys []string `json:"passkeys,omitempty" doc:"It needs an assertion by one of these passkeys."`
	Ends     bool     `json:"ends,omitempty" doc:"It would end the round, proposal or run. What you supply can change that."`
	Idle     bool     `json:"idle,omitempty" doc:"It would change nothing."`
}

// Blocked is a kind of action that is refused because of the key or a passkey.
type Blocked struct {
	Kind    string `json:"kind"`
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
}

// List is the result of the query.
type List struct {
	Moves   []Move    `json:"moves"`
	Blocked []Blocked `json:"blocked,omitempty" doc:"Kinds of action that are refused because of this key or your passkeys."`
	Partial bool      `json:"partial,omitempty" doc:"The decision is too large to try every move, so some may be missing."`
}

// Fields is a part of an action's body.
type Fields = map[string]any

// Text stands in for what a person would write.
const Text = "sample"

// Candidate is a move that may or may not be accepted.
type Candidate struct {
	move     Move
	body     Fields
	samples  []Fields
	excusing string
}

// Of is the candidate with this kind, and with the fields that the decision determines.
func Of[K ~string](kind K, body Fields) Candidate {
	return Candidate{move: Move{Kind: string(kind)}, body: body, samples: []Fields{nil}}
}

// As sets [Move.Choice].
func (c Candidate) As(choice string) Candidate {
	c.move.Choice = choice
	return c
}

// On sets [Move.Target].
func (c Candidate) On(target string) Candidate {
	c.move.Target = target
	return c
}

// With gives samples of what the principal supplies. The first one that is accepted sets [Move.Needs].
// If there is none, the move is not offered.
func (c Candidate) With(samples ...Fields) Candidate {
	c.samples = samples
	return c
}

// Excusing offers the move in spite of a refusal with this code, which judges only the sample's content.
func (c Candidate) Excusing(code string) Candidate {
	c.excusing = code
	return c
}
