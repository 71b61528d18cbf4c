// Config holds all settings of a node. The core and a join each get only their share of them.

package node

import (
	"log/slog"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/joining"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// Config starts a node.
type Config struct {
	// Dir is the data folder: keys, genesis, state, logs.
	Dir string
	// Listen are libp2p multiaddrs; default /ip4/127.0.0.1/tcp/0.
	Listen []string
	// Announce are the addresses told to the other nodes; default: those
	// listened on.
	Announce []string
	// Peers are multiaddrs at which to look for members that are not where the log says,
	// with or without /p2p/ID. A DNS name may resolve to several members.
	Peers []string
	// Dialer opens every connection to another node; nil: the system's.
	Dialer p2p.Dialer
	// Unsigned nodes sign no log and prove nothing: only to measure what that costs.
	Unsigned bool
	// HTTP is the doors' address, host:port; empty: no doors.
	HTTP string
	// TLSCert and TLSKey are PEM files; a non-loopback HTTP address needs
	// them unless InsecureHTTP.
	TLSCert, TLSKey string
	InsecureHTTP    bool
	// PublicURL is where members of Coalitions reach the cluster from outside, such as
	// https://deliberd.example; empty: at HTTP. The cluster's agent card names it, once
	// a quorum of voters has the same; on one machine it may be any node's.
	PublicURL string
	// SSOURL is the origin of the single sign-on service that the console offers; empty: none.
	SSOURL string
	// PrivateAgents lets the Coalition Host call members' agents in private networks
	// and on this machine, also without TLS. Who joins a Coalition chooses the address.
	PrivateAgents bool
	// WebhookNetworks are networks besides the public ones in which receivers of webhooks
	// and A2A push notifications may be, also without TLS.
	// Any agent can name a URL: it must not reach what only this node can.
	WebhookNetworks []netip.Prefix
	// A2ATestKit answers A2A calls without a token as the A2A test kit expects. HTTP must
	// be a loopback address.
	A2ATestKit bool
	// StewardURL is asked for a verdict on each message in a Coalition that enters at
	// this node: set the same at all. Empty: only the core policies judge.
	StewardURL string
	// ToolActivity records agents' activity in all Coalitions of this node's operator, and
	// not only in those with hosted members.
	ToolActivity bool
	// CoalitionStart says who may start Coalitions from a goal at /v1/genesis: "local" or "admin". Otherwise nobody may.
	CoalitionStart string
	// Rooms configures the Coalitions that start there.
	Rooms RoomConfig
	// SearchURL is the provider behind the MCP tool web_search; "": there is no search.
	SearchURL string
	// HTTPNames are host names by which clients call the doors, besides
	// localhost, addresses and those of the certificate.
	HTTPNames []string
	// PublicMetrics lets everybody read GET /metrics who can reach the doors. On
	// a loopback address they can anyway; elsewhere readers need a token.
	PublicMetrics bool
	// Machines are protocols of the program's own, beside those of deliberd.
	// Every node of the cluster needs the same; a living cluster gets one by
	// declaring its kinds with machine.Since and going over to that version.
	Machines []machine.Machine
	// Speaks is the highest version of the state machine that the program
	// speaks; 0: that of this build. Programs with machines of their own count
	// their own versions. A node does not start with a value from 1 to 4.
	Speaks uint64
	// Timing of Raft; zero fields take raftpath's defaults.
	Timing raftpath.Timing
	// Patience is how long a live leader may stall, censor or fork the log before this
	// node asks for a reset; 0: two election timeouts, and at least four seconds.
	// It does not change how old a timestamp may be, because all voters must agree on that.
	Patience time.Duration
	// BFTTick is PBFT's unit of time; default 100 ms.
	BFTTick time.Duration
	// Clock is the wall time from which replicated time is taken; nil: time.Now. Tests
	// set it to run stored data on the day it was written. Bearer tokens and timeouts
	// follow the system's clock either way.
	Clock func() time.Time
	// OnProgress hears how far a catch-up is; may be nil.
	OnProgress func(raftpath.Progress)
	// Logger; nil: slog.Default.
	Logger *slog.Logger
}

func (c Config) withDefaults() Config {
	if len(c.Listen) == 0 {
		c.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	}
	if c.BFTTick == 0 {
		c.BFTTick = 100 * time.Millisecond
	}
	if c.Clock == nil {
		c.Clock = time.Now
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	return c
}

func (c Config) now() machine.Stamp { return machine.Stamp(c.Clock().UnixMilli()) }

func (c Config) path(name string) string { return filepath.Join(c.Dir, name) }

func (c Config) forCore() core.Config {
	return core.Config{
		Dir: c.Dir, Listen: c.Listen, Announce: c.Announce, Peers: c.Peers, Dialer: c.Dialer, Unsigned: c.Unsigned,
		Machines: c.Machines, Speaks: c.Speaks, Timing: c.Timing, Patience: c.Patience, BFTTick: c.BFTTick,
		Clock: c.Clock, OnProgress: c.OnProgress, Logger: c.Logger,
	}
}

func (c Config) forJoining() joining.Config {
	return joining.Config{Dir: c.Dir, Announce: c.Announce, Dialer: c.Dialer, Logger: c.withDefaults().Logger}
}
