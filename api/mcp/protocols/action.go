package protocols

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/advice"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// proofKey is where a result's _meta has the proof of an attested answer. It is for
// programs: in the content it would cost a model a thousand tokens.
const proofKey = "deliberd/proof"

// phaseMS is how long a phase of a round lasts unless its opener says otherwise. The
// machine's own default is too short for language models.
const phaseMS = 5 * 60 * 1000

// action is the tool that sends one kind of action.
type action struct {
	kind machine.Kind
	protocol
	asker *elicit.Asker
}

// receipt is what the tool adds to the machine's answer.
type receipt struct {
	Summary  string       `json:"summary" doc:"What has happened, and what to do next."`
	ActionID string       `json:"action_id"`
	Finality api.Finality `json:"finality" enum:"ordered,attested"`
}

func (a action) add(s *mcp.Server) {
	in := parseSchema(a.kind.Schema)
	if a.kind.Name == string(deliberatic.KindOpen) {
		in.Properties["windows"] = bytes.ReplaceAll(in.Properties["windows"], []byte("30000 by default"), fmt.Appendf(nil, "%d by default", phaseMS))
	}
	if a.kind.Name == string(deliberatic.KindPosition) {
		in = in.with(schemaOf[insistence](schema.In))
	}
	if a.kind.Name == string(acp.KindSubmit) {
		delete(in.Properties, "proposal_id") // must be the action's id, which this server chooses
	}
	tool := declaredTool(a.kind.Name, a.kind.Summary, in, parseSchema(a.kind.Result).with(schemaOf[receipt](schema.Out)))
	tool.Annotations.ReadOnlyHint, tool.Annotations.DestructiveHint = false, new(a.kind.Binding)
	s.AddTool(tool, advising(s, a.call), offer(tool.Name, a.kind.By...)...)
}

func (a action) call(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
	answer, err := a.send(ctx, p, req, req.Params.Arguments)
	if err != nil {
		return nil, err
	}
	result, err := show(answer.Result, receipt{a.summary(answer.Result), answer.ActionID, answer.Finality})
	if err == nil && answer.Proof != nil {
		result.Meta = sdk.Meta{proofKey: answer.Proof}
	}
	return result, err
}

// send checks a body, gets a person's consent where it needs that, and only then signs it.
func (a action) send(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest, text json.RawMessage) (client.Answer, error) {
	text, err := a.checkSpelling(ctx, p.Client, text)
	if err != nil {
		return client.Answer{}, err
	}
	body, err := a.body(text)
	if err != nil {
		return client.Answer{}, err
	}
	if err := a.consent(ctx, p, req, body); err != nil {
		return client.Answer{}, err
	}
	answer, err := p.Client.Do(ctx, a.kind.Name, body)
	if e, ok := client.AsError(err); ok {
		// The client advises sending the same signed action again, but a second call would sign another.
		look := fmt.Sprintf("it may have taken effect: once the cluster answers, look with %s or %s.list before you call again", a.get(), a.Name())
		if _, unknown := client.UnknownOutcome(err); api.Unavailable(e.Code) {
			e.Fix = look
		} else if unknown {
			e.Fix = advice.Add(advice.Without(e.Fix, "may take effect"), look)
		}
	}
	return answer, err
}

// body is what is signed for the arguments of a call.
func (a action) body(arguments json.RawMessage) (object, error) {
	decoded, err := a.kind.Decode(arguments)
	if err != nil {
		return nil, err
	}
	open, opens := decoded.(deliberatic.OpenBody)
	if !opens {
		return merge(arguments)
	}
	w := open.Windows
	w.Collect, w.Confirm, w.Evidence = cmp.Or(w.Collect, phaseMS), cmp.Or(w.Confirm, phaseMS), cmp.Or(w.Evidence, phaseMS)
	return merge(arguments, map[string]any{"windows": w})
}

func (a action) summary(answer json.RawMessage) string {
	const done = "Signed and recorded."
	members, err := merge(answer)
	if err != nil || members.text(a.subject) == "" {
		return done
	}
	if ending := endingOf(answer); ending != "" {
		return done + " " + ending
	}
	return fmt.Sprintf("%s %s", done, a.howToWait(members.text(a.subject)))
}

func (pr protocol) howToWait(subject string) string {
	return fmt.Sprintf(`To wait for your next turn or the outcome, call %s with {%q: %q, "wait_ms": %d}.`, toolOf()[pr.get()], pr.subject, subject, maxWaitMS)
}
