package coalitions

import (
	"context"
	_ "embed"
	"encoding/json"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/surface"
)

// The MCP App. Hosts cache it by its URI, so a change that older results cannot feed needs a new one.
const (
	appURI  = "ui://coalitionkit/surface-v1.html"
	appType = "text/html;profile=mcp-app"
	// messagesKey is where a result's _meta has the A2UI messages, which are for the App and not for the model.
	messagesKey = "deliberd/a2ui"
)

// appPage is built from web/src/catalog/app.ts.
//
//go:embed surface-v1.html
var appPage string

func addApp(server *sdk.Server) {
	resource := &sdk.Resource{URI: appURI, Name: "surface", MIMEType: appType, Description: "The view that shows the result of my_view. It holds no data."}
	server.AddResource(resource, func(context.Context, *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
		return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{{URI: appURI, MIMEType: appType, Text: appPage}}}, nil
	})
}

func appMeta() sdk.Meta { return sdk.Meta{"ui": map[string]string{"resourceUri": appURI}} }

// shownByApp marks a tool whose result the App shows.
func shownByApp(t tool) tool {
	t.Meta = appMeta()
	return t
}

// surfaceEvent is an event of the viewer's projection, without its payload.
type surfaceEvent struct {
	ID   string         `json:"event_id"`
	Seq  uint64         `json:"seq"`
	Type coalition.Type `json:"type"`
	From string         `json:"on_behalf_of"`
}

type surfaceData struct {
	Events []surfaceEvent `json:"events"`
}

func surfaceOf(v member.View) surfaceData {
	out := surfaceData{[]surfaceEvent{}}
	for _, e := range v.Recent() {
		out.Events = append(out.Events, surfaceEvent{e.ID, e.Seq, e.Type, e.From})
	}
	return out
}

// forApp adds to a result what the App needs. The text, which the model reads, stays without it.
func (o overview) forApp(result *sdk.CallToolResult) error {
	data, err := json.Marshal(struct {
		overview
		Device  string      `json:"device"`
		Surface surfaceData `json:"surface"`
	}{o, o.device, o.surface})
	result.StructuredContent = json.RawMessage(data)
	result.Meta = appMeta()
	result.Meta[messagesKey] = o.tree.Messages(o.CoalitionID)
	return err
}

// sessionHost is a node's host, which knows more than a member's log shows.
type sessionHost interface {
	Events(ctx context.Context, viewer a2a.Caller, after uint64, wait bool) (a2a.Page, error)
}

// packViews are those of a Coalition's pack. They only order a surface, so an error means none.
func (n *Node) packViews(ctx context.Context, s *seat) *catalog.Views {
	host, ok := n.cfg.Host.(sessionHost)
	if !ok {
		return nil
	}
	const beyondAnyLog = 1 << 62
	page, _ := host.Events(ctx, a2a.Caller{CoalitionID: s.Coalition(), Participant: s.Participant()}, beyondAnyLog, false)
	if live, ok := page.Live.(*surface.Live); ok {
		return live.Views
	}
	return nil
}

// compose is the surface that the feed sends to the same device.
func (c *call) compose(ctx context.Context, s *seat, device string) catalog.Surface {
	scene := surface.Scene{View: s.view, Participant: s.Participant(), Requests: surface.Waiting(s.view, s.Participant()), Device: device}
	scene.Room = s.reading.Room
	if c.views != nil {
		scene.Views = c.views(ctx, s)
	}
	return scene.Surface()
}
