package surface

import (
	"context"
	"net/http"
	"strings"
)

// routes are the routes of all releases. A node does not list its routes, so [Read]
// asks it for each of these. Add a new route here before freezing a release that has it.
var routes = []string{
	"POST /rpc", "GET /events", "GET /healthz", "GET /readyz", "GET /metrics", "POST /mcp", "DELETE /mcp",
	"GET /.well-known/agent-card.json", "GET /.well-known/agent.json", "GET /.well-known/pulse.json", "GET /.well-known/webhook-keys.json",

	"POST /a2a", "POST /a2a/", "POST /a2a/v0.3", "POST /a2a/v0.3/",
	"POST /a2a/rest/message:send", "POST /a2a/rest/message:stream", "GET /a2a/rest/extendedAgentCard",
	"GET /a2a/rest/tasks", "GET /a2a/rest/tasks/ID", "POST /a2a/rest/tasks/ID:cancel",
	"POST /a2a/rest/tasks/ID:subscribe", "GET /a2a/rest/tasks/ID:subscribe",
	"POST /a2a/rest/tasks/ID/pushNotificationConfigs", "GET /a2a/rest/tasks/ID/pushNotificationConfigs",
	"GET /a2a/rest/tasks/ID/pushNotificationConfigs/ID", "DELETE /a2a/rest/tasks/ID/pushNotificationConfigs/ID",

	"GET /acp/v1/schemas", "GET /acp/v1/schemas/proposal", "GET /acp/v1/participant",
	"GET /acp/v1/proposals", "POST /acp/v1/proposals", "GET /acp/v1/proposals/ID",
	"POST /acp/v1/proposals/ID/responses", "POST /acp/v1/proposals/ID/escalation", "POST /acp/v1/proposals/ID/resolution",
	"GET /acp/v1/proposals/ID/decisions", "GET /acp/v1/proposals/ID/audit",

	"GET /v1/feed", "GET /v1/log", "POST /invitations/redeem",
	"GET /coalitions", "POST /coalitions/ID/knocks", "POST /coalitions/ID/knocks/answer",

	"POST /admin/coalitions", "GET /admin/coalitions", "GET /admin/coalitions/ID",
	"POST /admin/coalitions/ID/plans", "POST /admin/coalitions/ID/invitations", "POST /admin/coalitions/ID/host-events",
	"POST /admin/coalitions/ID/admittance", "POST /admin/coalitions/ID/knocks/ID",
	"POST /admin/tokens", "GET /admin/tokens", "DELETE /admin/tokens/ID",
}

// addRoutes adds the routes that a node serves. A request without a token or a body is
// refused, but not as unknown. Only A2A's REST binding checks the token before the route.
func (s Surface) addRoutes(ctx context.Context, url, token string) error {
	for _, route := range routes {
		method, path, _ := strings.Cut(route, " ")
		bearer := ""
		if strings.HasPrefix(path, "/a2a/rest/") {
			bearer = token
		}
		status, answer, err := request(ctx, method, url+path, bearer, "")
		if err != nil {
			return err
		}
		if status != http.StatusMethodNotAllowed && (status != http.StatusNotFound || strings.Contains(answer, "TASK_NOT_FOUND")) {
			s.item("route " + route)
		}
	}
	return nil
}
