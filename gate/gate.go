// Package gate makes tool calls wait for a decision. A [Gate] stands between an MCP
// client and an MCP server and passes on everything but tools/call. Its policy allows a
// call, denies it, or has a cluster decide on it by Agora, ACP or Deliberatic.
//
// A call that needs a decision reaches the server only after the gate has checked the
// proof of its approval, with exactly the arguments that were approved, and at most
// once: an approval belongs to one waiting request. Where a retry can take it over, the
// cluster records which request has consumed it. No single node is trusted.
// docs/reference/gate.md is the guide.
package gate

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/internal/service/outbox"
	"github.com/deliberd/deliberd/machine"
)

// Codes of the gate's refusals, besides those of package policy and of the cluster.
const (
	CodeDenied      = "denied"       // by the policy
	CodeNotApproved = "not_approved" // by those who decide
	CodeUndecided   = "undecided"    // no decision was proven in time
	CodeCancelled   = "cancelled"    // the client no longer waits
	CodeDryRun      = "dry_run"
	CodeDeferred    = "deferred"     // the policy leaves the call to the agent's own checks
	CodeStaleState  = "stale_state"  // a call goes on from a requestState that was used, or is not the gate's
	CodeAuditFailed = "audit_failed" // what cannot be recorded is not done
	CodeServerGone  = "server_gone"
	CodeTurnedAway  = "turned_away"          // an HTTP server did not accept the call
	CodeTakenOver   = takeover.CodeTakenOver // a later, identical call waits in its place
	CodeVoided      = takeover.CodeVoided    // by a restore or a recovery; an identical call may have run
	// CodeBadSecretsKey means that [Config.SecretsKey] cannot be read or created.
	CodeBadSecretsKey = "bad_secrets_key"
)

// Members that the gate adds to the _meta of a tool's result.
const (
	MetaDecision = "deliberd/decision" // a [Decision]
	MetaError    = "deliberd/error"    // a [client.Error]: why the call was not made
)

// Config of a gate.
type Config struct {
	Policy *policy.Policy
	// Updates, if set, has the policies that replace Policy. A call keeps the policy under which
	// it arrived, and the server keeps the roots of Policy.
	Updates Updates
	// Client proposes the calls. It is [client.Proven], and its identity names its
	// cluster. A dry run needs none.
	Client *client.Client
	Audit  *Audit
	DryRun bool         // say what would happen to each call; propose nothing and call nothing
	Log    *slog.Logger // nil: none
	// SecretsKey is the file with the key for the HMACs of secret arguments. It is created if
	// the policy names secrets. If it is empty, the key lasts as long as the Gate, and no other
	// Gate can take over a call with secrets.
	SecretsKey string
	Files      *Files // optional
}

// Updates is a policy that changes while a gate runs.
type Updates interface {
	// Latest is called before each request, which is refused if it errs. It returns the same
	// pointer until the policy changes.
	Latest(context.Context) (*policy.Policy, error)
}

// Gate applies a policy. It is safe for concurrent use.
type Gate struct {
	cfg     Config
	latest  atomic.Pointer[rulebook]
	changes *changes.Stream
	queue   *outbox.Queue // nil: no call is sent to the activity log
	scans   chan struct{} // places for event streams, of which a node grants a principal few
}

// New makes a gate. It refuses with no_identity, bad_secrets_key, or with bad_policy if the
// gate itself is to decide.
func New(cfg Config) (*Gate, error) {
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	g := &Gate{cfg: cfg, changes: changes.Of(cfg.Client, client.Head, false), scans: make(chan struct{}, 4)}
	if !cfg.DryRun && (cfg.Client == nil || cfg.Client.Me() == nil || cfg.Client.Me().Cluster == "") {
		return nil, machine.Refuse(client.CodeNoIdentity, "write the cluster into its file with `deliberd genesis accept GENESIS --as NAME`, or by registering it with `deliberd agent register NAME`", "the gate needs an identity that names its cluster, or any cluster could approve its calls")
	}
	book, err := openRulebook(cfg)
	if err != nil {
		return nil, err
	}
	g.latest.Store(book)
	g.queue = queueOf(cfg)
	return g, nil
}
