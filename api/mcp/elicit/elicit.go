// Package elicit asks the person behind an MCP client for a yes or a no, inside a
// tool call (Coalition Protocol v0.1, "Writes need a person").
//
// An answer counts for one participant, one call with its arguments, and one
// subject at one revision, in the words that were shown. It counts once. Nothing in
// a tool's arguments is ever taken for an answer.
//
// Clients of MCP 2026-07-28 get the question as the call's result, and call again
// with the answer and a requestState that this package has sealed. Older clients
// are sent elicitation/create while the call waits.
//
// The client is trusted to show the question to a person and not to its model: MCP
// gives a server no way to tell.
package elicit

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's refusals, which are [machine.Refusal]s. After any of them
// nothing may be signed.
const (
	CodeUnsupported = "elicitation_unsupported" // the client cannot show a form
	CodeUndecided   = "undecided"               // the person declined, cancelled, or did not answer in time
	CodeBadState    = "bad_request_state"       // an answer to no question of this call, a late one, or a second one
	CodeStale       = "stale_subject"           // the subject has changed since the person was asked
)

// Field is the key of the input request, and the required field of its form. Its value
// is "yes" or "no".
const Field = "consent"

const (
	answerWithin = 10 * time.Minute
	multiRound   = "2026-07-28" // the first version of MCP in which servers send no requests
	askAgain     = "call the tool again with its arguments alone: the person is asked anew"
)

// Question is what a person is asked.
type Question struct {
	Subject  string // what is decided, such as "plan 01J…"
	Revision uint64 // of the subject; 0 where it has none
	Message  string // all that the person is shown: it should name subject and revision
}

// Pending is the error of [Asker.Ask] when the question has yet to reach the client.
// The tool's handler returns Result as it is.
type Pending struct{ Result *sdk.CallToolResult }

func (*Pending) Error() string { return "the person has not been asked yet" }

// Asker asks. It is safe for concurrent use. Its questions end with it: no answer
// counts again after a restart or at another node.
type Asker struct {
	key    []byte
	within time.Duration

	mu    sync.Mutex
	begun time.Time                    // states count time from here, on the monotonic clock
	spent map[string]map[nonce]instant // states that were answered, by participant, until they expire
	swept instant
}

// New makes an Asker. All calls of a participant must reach the same one.
func New() *Asker {
	return &Asker{key: []byte(rand.Text() + rand.Text()), within: answerWithin, begun: time.Now(), spent: map[string]map[nonce]instant{}}
}

// Ask returns the answer of the person who stands behind the authenticated
// participant. current gives the question as it stands now. It is called again once
// there is an answer, which counts only if the question is still the same.
//
// Ask errs with a *[Pending], with what current returns, or with a refusal.
func (a *Asker) Ask(ctx context.Context, req *sdk.CallToolRequest, participant string, current func() (Question, error)) (yes bool, err error) {
	reply, err := a.AskForm(ctx, req, participant, func() (Form, error) {
		q, err := current()
		return Form{Question: q}, err
	})
	return reply.Yes, err
}

// AskForm is [Asker.Ask] for a [Form].
func (a *Asker) AskForm(
	ctx context.Context, req *sdk.CallToolRequest, participant string, current func() (Form, error),
) (Reply, error) {
	if req.Params.RequestState != "" || len(req.Params.InputResponses) > 0 {
		asked, err := a.redeem(participant, req.Params)
		if err != nil {
			return Reply{}, err
		}
		answer, _ := req.Params.InputResponses[Field].(*sdk.ElicitResult) // nil is no answer
		return judge(asked, answer, current)
	}
	q, err := current()
	if err != nil {
		return Reply{}, err
	}
	if c := req.ClientCapabilities(); c == nil || c.Elicitation == nil || c.Elicitation.Form == nil && c.Elicitation.URL != nil {
		return Reply{}, machine.Refuse(CodeUnsupported, "use an MCP client that supports form elicitation: no argument stands in for the person", "a person must decide about %s, and this client cannot ask one", q.Subject)
	}
	params := &sdk.ElicitParams{Mode: "form", Message: q.Message, RequestedSchema: q.schema()}
	if req.ProtocolVersion() >= multiRound {
		return Reply{}, &Pending{&sdk.CallToolResult{InputRequests: sdk.InputRequestMap{Field: params}, RequestState: a.seal(participant, req.Params, q.binding())}}
	}
	ctx, cancel := context.WithTimeout(ctx, a.within)
	defer cancel()
	answer, err := req.Session.Elicit(ctx, params)
	if err != nil {
		return Reply{}, machine.Refuse(CodeUndecided, askAgain, "the client brought no answer about %s: %.200q", q.Subject, err)
	}
	return judge(q.binding().digest(), answer, current)
}

// judge reads the answer to the question that has this digest.
func judge(asked digest, answer *sdk.ElicitResult, current func() (Form, error)) (Reply, error) {
	var word string
	if answer != nil && answer.Action == "accept" {
		word, _ = answer.Content[Field].(string)
	}
	if word != "yes" && word != "no" {
		return Reply{}, machine.Refuse(CodeUndecided, "call the tool again when the person wants to decide", "the person has said neither yes nor no, so nothing was signed")
	}
	q, err := current()
	if err != nil {
		return Reply{}, err
	}
	if q.binding().digest() != asked {
		return Reply{}, machine.Refuse(CodeStale, askAgain, "%s has changed since the person was asked, so the answer is void", q.Subject)
	}
	reply := Reply{Yes: word == "yes"}
	if q.Box != nil {
		if checked, ok := answer.Content[q.Box.Name].(bool); ok {
			reply.Checked = &checked
		}
	}
	return reply, nil
}
