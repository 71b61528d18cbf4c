// The Coalition host reads only final state and acts through the node's own actions. Seats and rooms are mounted on
// it in turn.

package node

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/hosting"
	"github.com/deliberd/deliberd/node/internal/room"
)

// hostingCore is what the host, seats and rooms need of the core.
type hostingCore interface {
	CheckServing() error
	ViewFinal(func(machine.Tx) error) error
	Settled(context.Context) error
	CatchUpAttested(context.Context) error
	Committee() (machine.Committee, error)
	Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (json.RawMessage, error)
	Act(ctx context.Context, kind string, body any) (json.RawMessage, error)
	Verify(machine.Signature) error
	Leads() bool
}

// coalitionHost connects package hosting with the core.
type coalitionHost struct {
	mount
	core    hostingCore
	service *hosting.Service
}

// coalitionServices is what the routes for Coalitions are built on.
type coalitionServices struct {
	host  *coalitionHost
	seats *seats.Service
	rooms *room.Service
}

// open makes the node's part in hosting Coalitions: every voter has one,
// with or without doors.
func (h *coalitionHost) open(key sign.Key, url string, a *anchorer, w *watchers) {
	card, endpoint := h.hostAddress(url)
	h.service = hosting.New(hosting.Config{
		Cluster: h.cluster, Node: h.self, Key: key, CardURL: card, Endpoint: endpoint,
		Read: h.read, Settled: h.core.Settled, Voters: h.core.Committee, Act: h.core.Act,
		CatchUp: h.core.CatchUpAttested,
		Ask: func(ctx context.Context, query string, params any) (json.RawMessage, error) {
			text, err := json.Marshal(params)
			if err != nil {
				return nil, err
			}
			return h.core.Query(ctx, query, h.self, text, false)
		},
		Leads: h.core.Leads,
		Log:   h.log, Private: h.cfg.PrivateAgents, Steward: h.cfg.StewardURL, ReportsChanges: true,
		ToolActivity: h.cfg.ToolActivity, Anchors: a.anchors,
		Room: func(r host.Reader, id, participant string, memo *any) (map[string]json.RawMessage, error) {
			return w.rooms.Load().Describe(r, id, participant, memo) // rooms are mounted on the host, and so after it
		},
	})
}

// hostAddress is where members find the cluster's card and its agent, as this node's
// settings have it; empty without doors and public_url.
func (h *coalitionHost) hostAddress(url string) (card, endpoint string) {
	base := strings.TrimSuffix(h.cfg.PublicURL, "/")
	if base == "" {
		base = url
	}
	if base == "" {
		return "", ""
	}
	return base + "/.well-known/agent-card.json", base + "/a2a"
}

// shown is the state of machine coalition as the host's doors read it. A hostile
// build lies here.
var shown = func(_ *fsm.FSM, own machine.Tx) machine.Tx { return own }

// read hands over the final state of machine coalition, at this node's time:
// what has expired by now is expired, whether or not an entry has said so.
func (h *coalitionHost) read(f func(host.Reader) error) error {
	if err := h.core.CheckServing(); err != nil {
		return err
	}
	return h.core.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := h.fsm.View(tx, host.Name)
		if err != nil {
			return err
		}
		age := func() (int64, error) {
			kept, _, err := h.fsm.View(tx, retention.Name)
			if err != nil {
				return 0, err
			}
			st, err := retention.Read(kept)
			return st.AfterMS, err
		}
		operator := func() (string, error) {
			self, _, err := ctx.World.Principal(h.self)
			return self.Operator, err
		}
		return f(host.Reader{
			Tx: shown(h.fsm, own), Now: max(ctx.Now, h.cfg.now()), Verify: h.core.Verify, RetentionAge: age,
			Operator: operator,
		})
	})
}

// keepCoalitions does what the host owes its Coalitions and no request waits for.
// Each duty keeps its own pace: a slow Steward holds up no signature.
func (h *coalitionHost) keepCoalitions() {
	h.run(h.service.Deliver)
	h.runEvery(250*time.Millisecond, h.service.Speak)
	h.runEvery(250*time.Millisecond, h.service.Agree)
	h.runEvery(250*time.Millisecond, h.service.Judge)
	h.runEvery(time.Second, h.service.Duties)
}

// openAPI makes the host's HTTP handlers.
func (h *coalitionHost) openAPI(adminToken string, members *coalitions.Node) *a2a.Door {
	return a2a.New(a2a.Config{
		Host: h.service, Log: h.log, Admin: sha256.Sum256([]byte(adminToken)), Stop: h.life.Context().Done(),
		Cardless: members.Redeem, OnCall: h.onCall,
	})
}
