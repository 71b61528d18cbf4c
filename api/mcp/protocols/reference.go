package protocols

import (
	"context"
	"encoding/json"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
)

// referenceCalls are the tools that Agora's reference adapter calls. They are not listed:
// the APIs of language models take no point in a tool's name.
var referenceCalls = []string{string(agora.KindPropose), string(agora.KindVote), string(agora.KindVeto)}

const codeAmbiguous = "ambiguous_round"

func (a action) addReference(s *mcp.Server) {
	tool := &sdk.Tool{Name: a.kind.Name, InputSchema: json.RawMessage(`{"type":"object"}`)}
	s.AddTool(tool, advising(s, a.callReference), mcp.For(a.kind.By...), mcp.Unlisted())
}

// callReference answers as the reference does: with the resolution, or {"acknowledged":true}.
func (a action) callReference(ctx context.Context, p *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
	body, err := referenceBody(ctx, p.Client, req.Params)
	if err != nil {
		return nil, err
	}
	answer, err := a.send(ctx, p, req, body)
	if err != nil {
		return nil, err
	}
	var round agora.Result
	if err := json.Unmarshal(answer.Result, &round); err != nil {
		return nil, err
	}
	text, err := agora.EncodeMCPResult(nil, round.Resolution)
	if err != nil {
		return nil, err
	}
	var response struct{ Result sdk.CallToolResult }
	return &response.Result, json.Unmarshal(text, &response)
}

// referenceBody is the body of the action that a call in the reference's shape stands for.
// The times in it are dropped: the cluster has its own.
func referenceBody(ctx context.Context, c *client.Client, call *sdk.CallToolParamsRaw) (json.RawMessage, error) {
	message, err := json.Marshal(map[string]any{"method": "tools/call", "params": sdk.CallToolParamsRaw{Name: call.Name, Arguments: call.Arguments}})
	if err != nil {
		return nil, err
	}
	_, round, content, err := agora.DecodeMCP(message)
	if r, ok := machine.IsRefusal(err); ok {
		r.Fix = "send what Agora's adapter encodes, or call " + call.Name
		return nil, r
	}
	var author string
	var body any
	switch m := content.(type) {
	case agora.Proposal:
		// The reference has no call that evaluates: a vote's result is the resolution.
		id := strings.TrimPrefix(m.ID, m.ProposerID+"/")
		author, body = m.ProposerID, referenceProposal{id, m.Action, m.Voters, m.Quorum, m.Vetoers, m.Weights, m.TimeoutMS, true}
	case agora.Vote:
		round, err = fullName(ctx, c, round)
		author, body = m.AgentID, agora.VoteBody{RoundID: round, Choice: m.Choice, Reason: m.Reason}
	case agora.Veto:
		round, err = fullName(ctx, c, round)
		author, body = m.AgentID, agora.VetoBody{RoundID: round, Reason: m.Reason}
	}
	if err != nil {
		return nil, err
	}
	if author != c.Me().ID {
		return nil, machine.Refuse(machine.CodeNotAuthorized, "give your own id as agentId or proposerId", "the call speaks for %.128q, and you are %s", author, c.Me().ID)
	}
	return json.Marshal(body)
}

// referenceProposal is an [agora.ProposeBody] with the reference's wider types, so that
// the machine's decoder refuses what does not fit and nothing is rounded.
type referenceProposal struct {
	ID           string             `json:"id"`
	Action       json.RawMessage    `json:"action,omitempty"`
	Voters       []string           `json:"voters"`
	Quorum       agora.Quorum       `json:"quorum"`
	Vetoers      []string           `json:"vetoers,omitempty"`
	Weights      map[string]float64 `json:"weights,omitempty"`
	TimeoutMS    *int64             `json:"timeoutMs,omitempty"`
	AutoEvaluate bool               `json:"autoEvaluate"`
}

// fullName finds PROPOSER/ID for the ID alone, by which the reference names a round. Ended
// rounds count too, or a late vote could go to another proposer's round of the same id.
func fullName(ctx context.Context, c *client.Client, id string) (string, error) {
	if strings.Contains(id, "/") {
		return id, nil
	}
	view, err := client.Query(ctx, c, agora.QueryGet, agora.GetParams{RoundID: id})
	if r, refused := client.AsError(err); refused && r.Code == agora.CodeAmbiguousID {
		return "", machine.Refuse(codeAmbiguous, nameInFull, "%s", r.Message)
	}
	return view.RoundID, err
}

const nameInFull = "name the round as PROPOSER/ID"
