// An operator invites members that are not people into its Coalitions through these routes.

package node

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

// enrolled is the response of the routes that invite a business, a machine, an edge or a connector.
type enrolled struct {
	a2a.Created
	Invitation string `json:"invitation"` // as a link
}

// routeEnrollments adds those routes. For a connector a node only issues the invitation: the operator runs it.
func (h *coalitionHost) routeEnrollments(routes door.Routes, admin adminOnly) {
	x := httpapi.New(httpapi.Coalitions, h.log)
	route := func(name string, read func(ctx context.Context, id string, body json.RawMessage) (host.Enroll, error)) {
		routes["POST /admin/coalitions/{id}/"+name] = admin(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), 8*time.Second)
			defer cancel()
			var b host.Enroll
			var out enrolled
			body, err := x.ReadJSON(w, r, 64<<10)
			if err == nil {
				b, err = read(ctx, r.PathValue("id"), body)
			}
			if err == nil {
				out.Created, err = h.service.Enroll(ctx, b)
			}
			if err == nil {
				out.Invitation = member.Invitation{HostCard: out.HostCardURL, HostKey: &out.HostKey, Code: out.Invitations[0].Invitation}.String()
			}
			h.onCall(r.Pattern, x.Respond(w, out, err))
		})
	}
	route("enrollments", readEnrollment)
	route("connectors", h.readConnector)
}

func readEnrollment(_ context.Context, id string, body json.RawMessage) (host.Enroll, error) {
	var asked struct {
		Participant string `json:"participant"`
		host.Enrollment
	}
	if err := canon.Decode(body, &asked); err != nil {
		return host.Enroll{}, machine.Refuse(machine.CodeMalformed, "send {kind}, with participant, roles, sources and scope if you want", "the body is refused: %s", canon.Detail(err))
	}
	return host.Enroll{Coalition: id, Participant: asked.Participant, Enrollment: asked.Enrollment}, nil
}

// readConnector enrolls a connector of the Coalition's own pack as a business.
func (h *coalitionHost) readConnector(ctx context.Context, id string, body json.RawMessage) (b host.Enroll, err error) {
	var asked struct {
		Pack      coalition.Pack `json:"pack"`
		Connector string         `json:"connector"`
		Roles     []string       `json:"roles"`
	}
	if err := canon.Decode(body, &asked); err != nil || asked.Connector == "" {
		return b, machine.Refuse(machine.CodeMalformed, "send {pack: {name, version}, connector}", "the body does not name a pack and one of its connectors")
	}
	if _, err := h.service.Coalitions(ctx, id); err != nil { // the operator's own, and caught up with
		return b, err
	}
	var bound *pack.Pack
	if err := h.read(func(r host.Reader) (err error) { bound, err = pack.Of(r, id); return err }); err != nil {
		return b, err
	}
	if bound == nil || *bound.Ref() != asked.Pack {
		return b, machine.Refuse(machine.CodeNotAuthorized, "name the pack and version of the Coalition's charter", "the Coalition is not bound to the pack %.64q %.64q", asked.Pack.Name, asked.Pack.Version)
	}
	if !slices.ContainsFunc(bound.Connectors, func(c pack.Connector) bool { return c.Name == asked.Connector }) {
		return b, machine.Refuse(machine.CodeNotFound, "`deliberd pack connectors` lists them", "the pack has no connector %.64q", asked.Connector)
	}
	if len(asked.Roles) == 0 {
		asked.Roles, err = h.connectorRoles(id, bound)
	}
	return host.Enroll{Coalition: id, Enrollment: host.Enrollment{Kind: "business", Roles: asked.Roles}}, err
}

// connectorRoles are the charter's roles that may neither charter nor decide, or without such, those that may not charter.
func (h *coalitionHost) connectorRoles(id string, bound *pack.Pack) (roles []string, err error) {
	err = h.read(func(r host.Reader) error {
		view, err := r.View(id)
		if err != nil {
			return err
		}
		charter, err := view.Charter()
		if err != nil || charter == nil {
			return err
		}
		for _, barred := range [][]pack.Ability{{pack.MayCharter, pack.MayDecide}, {pack.MayCharter}} {
			for _, role := range charter.Roles {
				if !bound.Grants([]string{role.ID}, barred...) {
					roles = append(roles, role.ID)
				}
			}
			if len(roles) > 0 {
				break
			}
		}
		return nil
	})
	return roles, err
}
