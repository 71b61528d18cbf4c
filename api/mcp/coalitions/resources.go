package coalitions

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

const (
	jsonType  = "application/json"
	pageBytes = 64 << 10 // a page of the log ends with the entry that reaches this
)

func (s *service) addResources(server *sdk.Server) {
	for _, t := range []*sdk.ResourceTemplate{
		{Name: "charter", URITemplate: "coalition://{id}/charter", Description: "The current charter of a Coalition that you belong to."},
		{Name: "my-tasks", URITemplate: "coalition://{id}/my-tasks", Description: "The tasks that are assigned to you."},
		{Name: "skills", URITemplate: "coalition://{id}/skills", Description: "Instructions from the Coalition's pack, and lessons of earlier Coalitions."},
		{Name: "log", URITemplate: "coalition://{id}/log{?since}", Description: "A page of the log after seq since: originals, projections, and stubs for what you may not see."},
	} {
		t.MIMEType = jsonType
		server.AddResourceTemplate(t, s.readResource)
	}
}

var resourceURI = lazyregexp.New(`^coalition://(` + idSyntax + `)/(charter|my-tasks|skills|log(?:\?since=([0-9]{1,16}))?)$`)

func (s *service) readResource(ctx context.Context, req *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
	p := mcp.ParticipantOf(ctx)
	if len(p.Toolsets) > 0 && !slices.Contains(p.Toolsets, toolsetName) {
		return nil, sdk.ResourceNotFoundError(req.Params.URI)
	}
	content, err := s.begin(p, nil).resource(ctx, req.Params.URI)
	if err != nil {
		return nil, resourceError(err)
	}
	text, err := json.Marshal(content)
	return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{{URI: req.Params.URI, MIMEType: jsonType, Text: string(text)}}}, err
}

// resourceError is a JSON-RPC error with the refusal as its data.
func resourceError(err error) error {
	r, ok := machine.IsRefusal(explain(err))
	if !ok {
		r = machine.Refuse("failed", "try again", "%v", err)
	}
	out := &jsonrpc.Error{Code: jsonrpc.CodeInternalError, Message: r.Message + "; " + r.Fix}
	if is(r, coalition.UnknownParticipant) || is(r, machine.CodeMalformed) {
		out.Code = jsonrpc.CodeInvalidParams // what MCP answers for a resource that is not there
	}
	out.Data, _ = json.Marshal(r) // texts and numbers
	return out
}

func (c *call) resource(ctx context.Context, uri string) (any, error) {
	parts := resourceURI.FindStringSubmatch(uri)
	if parts == nil {
		return nil, machine.Refuse(machine.CodeMalformed, "write coalition://ID/charter, coalition://ID/my-tasks, coalition://ID/skills or coalition://ID/log?since=SEQ", "the URI names no resource of a Coalition")
	}
	switch parts[2] {
	case "charter":
		return read(ctx, c, parts[1], func(s *seat) coalition.Charter { return s.view.Charter })
	case "skills":
		var all []coalition.Skill
		err := c.seated(ctx, parts[1], func(ctx context.Context, s *seat) (err error) {
			all, err = c.account.skills(ctx, s.Member)
			return err
		})
		return map[string]any{"skills": all}, err
	case "my-tasks":
		return read(ctx, c, parts[1], func(s *seat) map[string][]task {
			return map[string][]task{"tasks": slices.DeleteFunc(s.tasks(), func(t task) bool { return t.Assignee != s.Participant() })}
		})
	}
	since, _ := strconv.ParseUint(cmp.Or(parts[3], "0"), 10, 64) // sixteen digits fit
	var page member.LogPage
	err := c.seated(ctx, parts[1], func(ctx context.Context, s *seat) (err error) {
		if err := s.look(ctx); err != nil {
			return err
		}
		page, err = s.LogPage(ctx, since, pageBytes)
		return advise(err, coalition.ReceiptUnreached, "read it again: another process may just have used this seat")
	})
	return page, err
}
