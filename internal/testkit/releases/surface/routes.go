package surface

import (
	"context"
	"net/http"
	"strings"
)

// routes are the routes that the user docs show, by name or as part of a protocol. A node does not list its routes, so
// [Read] asks it for each of these. Add a route here when a page describes it.
var routes = []string{
	"POST /rpc", "GET /events", "GET /healthz", "GET /readyz", "GET /metrics", "POST /mcp", "DELETE /mcp",
	"GET /.well-known/agent-card.json", "GET /.well-known/agent.json", "GET /.well-known/pulse.json", "GET /.well-known/webhook-keys.json",

	"POST /a2a", "POST /a2a/v0.3",
	"POST /a2a/rest/message:send", "POST /a2a/rest/message:stream",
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

	"POST /admin/coalitions", "GET /admin/coalitions", "GET /admin/coalitions/ID", "GET /admin/coalitions/ID/stubs",
	"POST /admin/tokens", "GET /admin/tokens", "DELETE /admin/tokens/ID",
	"POST /admin/coalitions/ID/enrollments", "POST /admin/coalitions/ID/connectors", "POST /admin/coalitions/ID/model-calls",
	"GET /admin/backup", "POST /admin/recovery/close", "POST /recovery",

	"POST /v1/feed", "GET /v1/agent", "POST /v1/agent", "GET /v1/skills", "GET /cards/ID/ID",
	"POST /v1/skills", "POST /admin/coalitions/ID/quarantine",
	"GET /schemas/coalition/v0", "GET /schemas/coalition/v0/envelope.json", "GET /catalog/coalitionkit-v0_9.json",
	"POST /v1/agent/offer", "POST /v1/agent/answers", "GET /v1/agent/vault", "POST /v1/agent/vault",

	"POST /v1/genesis/draft", "POST /v1/genesis/start", "GET /v1/packs", "GET /v1/standing", "GET /v1/rooms",
	"GET /v1/door/ID", "POST /v1/door/join", "POST /v1/invitations", "POST /v1/invitations/accept",
	"GET /v1/coalition/door", "POST /v1/coalition/dissolve",
	"POST /v1/room/begin", "POST /v1/room/brief", "POST /v1/room/say", "POST /v1/room/done",
	"POST /v1/room/times", "POST /v1/room/job", "POST /v1/room/jobs", "POST /v1/room/reconsider",
	"POST /v1/room/release", "POST /v1/room/rejoin", "POST /v1/room/suggest", "POST /v1/room/result",
	"POST /v1/room/voice", "POST /v1/room/photo", "GET /v1/room/media/ID",
	"POST /v1/room/leave", "POST /v1/room/remove", "POST /v1/room/reissue", "POST /v1/room/code", "POST /v1/room/notify",
	"POST /v1/room/limit", "POST /v1/room/mint", "POST /v1/room/mint/approve", "POST /v1/room/mint/frame",
	"GET /v1/room/overview", "POST /v1/room/answer", "POST /v1/room/agree", "POST /v1/room/place", "POST /v1/room/phone",
	"GET /v1/room/passphrase", "POST /v1/room/passphrase", "POST /v1/door/owner",
	"POST /v1/room/title", "POST /v1/room/name", "POST /v1/room/note",

	"GET /.well-known/oauth-protected-resource", "GET /.well-known/oauth-protected-resource/mcp",
	"GET /.well-known/oauth-authorization-server", "GET /.well-known/oauth-authorization-server/ID",
	"GET /.well-known/openid-configuration", "GET /oauth/jwks",
	"POST /oauth/register", "GET /oauth/authorize", "POST /oauth/token", "POST /oauth/revoke",

	"GET /", "GET /console/", "GET /.well-known/deliberd-nodes.json",
}

// addRoutes adds the routes that a node serves. A request without a token or a body is
// refused, but not as unknown. Only A2A's REST binding checks the token before the route.
func (s Surface) addRoutes(ctx context.Context, url, token string) error {
	_, unknown, err := request(ctx, http.MethodGet, url+"/no-such-route", "", "")
	if err != nil {
		return err
	}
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
		if status != http.StatusMethodNotAllowed && (status != http.StatusNotFound || fromHandler(path, answer, unknown)) {
			s.item("route " + route)
		}
	}
	return nil
}

// fromHandler reports whether the body of a 404 is that of the route's own handler, which
// lacks a subject or is switched off. unknown is the node's body for an unknown path; the
// ACP and A2A bindings have routers and bodies of their own.
func fromHandler(path, body, unknown string) bool {
	if strings.HasPrefix(path, "/acp/") || strings.HasPrefix(path, "/a2a/rest/") {
		return strings.Contains(body, "TASK_NOT_FOUND")
	}
	return body != unknown
}
