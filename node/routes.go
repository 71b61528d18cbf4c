// The HTTP API is a table of routes, to which each feature adds its own. The core knows none of them.

package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net/http"

	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/api/acphttp"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/node/internal/core"
)

// tokensDir holds the sealed keys of hosted participants, in the data folder.
const tokensDir = "tokens"

// listen claims the port of the HTTP API, if the node has one.
func (n *Node) listen() (err error) {
	if n.cfg.HTTP == "" {
		return nil
	}
	n.door, err = door.Listen(door.Config{
		Addr: n.cfg.HTTP, CertFile: n.cfg.TLSCert, KeyFile: n.cfg.TLSKey, Insecure: n.cfg.InsecureHTTP,
		LoopbackOnly: n.cfg.A2ATestKit, Names: n.cfg.HTTPNames, PublicURL: n.cfg.PublicURL, Log: n.log,
		MemberOrigins: n.origins.memberOrigins,
		Metrics:       n.metrics.Handler(), PublicMetrics: n.cfg.PublicMetrics, OnCall: n.metrics.Call,
	})
	return err
}

// certificate is the one that the HTTP API serves; nil without TLS.
func (n *Node) certificate() *tls.Certificate {
	if n.door == nil {
		return nil
	}
	return n.door.Certificate()
}

func (n *Node) serveHTTP(changes *rounds.Changes) (err error) {
	n.tokens, err = hosted.Open(hosted.Config{
		Dir: n.cfg.path(tokensDir), Cluster: n.cluster, Backend: n, Door: n.door,
		Viewer: n.coalitions.knowsViewer, Log: n.log,
	})
	if err != nil {
		return fmt.Errorf("%s: %w", tokensDir, err)
	}
	routes, err := n.routes(changes)
	if err != nil {
		return err
	}
	n.life.Run(func(ctx context.Context) {
		if err := door.Serve(ctx, n.door, shedding{n}, n.cluster, routes); err != nil {
			n.core.Fail(fmt.Errorf("doors: %w", err))
		}
	})
	return nil
}

// routes mounts the features that exist only with an HTTP API. Package door adds JSON-RPC, events and health.
func (n *Node) routes(changes *rounds.Changes) (door.Routes, error) {
	c := n.coalitions
	token, err := EnsureAdminToken(n.cfg.Dir, "")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", AdminTokenFile, err)
	}
	members, err := mountHosted(n.newMount(), c, n.tokens)
	if err != nil {
		return nil, err
	}
	hostAPI := c.host.openAPI(token, members)
	routes, admin := hostAPI.Routes(), hostAPI.Admin
	agent := rounds.New(rounds.Config{
		Cluster: n.cluster, Backend: n, Tokens: n.tokens, Changes: changes,
		Read: n.core.ReadMachine, Attested: n.core.Settled,
	})
	if err := mountA2A(n.newMount(), routes, agent, hostAPI.Extension()); err != nil {
		return nil, err
	}
	maps.Copy(routes, n.tokens.Routes(admin))
	authorizer := mountOAuth(n.newMount(), n, n.tokens, c, members)
	maps.Copy(routes, authorizer.Routes())
	routes[mcp.Path] = authorizer.Protect(mountMCP(n.newMount(), n.tokens, members))
	members.Route(routes)
	routes[acphttp.Path+"/"] = acphttp.New(acphttp.Config{
		Cluster: n.cluster, Backend: n, Identify: n.tokens.Identify, Attested: n.core.Settled,
		OnCall: n.metrics.Call, Log: n.log,
	})
	routes["GET "+backup.Path] = admin(n.newBackups().serve)
	mountRecovery(n.newMount(), routes, core.NewSurvivor(n.core), admin)
	c.host.routeEnrollments(routes, admin)
	maps.Copy(routes, goalRoutes(n.newMount(), c, members, admin))
	maps.Copy(routes, c.rooms.Routes(admin))
	routes["GET "+keysOfWebhooks] = http.HandlerFunc(n.webhooks.serveWebhookKeys)
	mountConsole(n.newMount(), routes, n.origins, n.parts.Genesis)
	return routes, nil
}
