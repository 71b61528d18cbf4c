package gate

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// rulebook is a policy, with what it needs on this machine. It never changes.
type rulebook struct {
	*policy.Policy
	key      secret.Key
	paths    protect.Paths
	readable func() []string // the exceptions from paths for what only reads
	ledgers  string          // see [ledgersDir]
}

// openRulebook prepares the policy of a configuration.
func openRulebook(cfg Config) (*rulebook, error) {
	for _, r := range cfg.Policy.Rules {
		if !cfg.DryRun && slices.Contains(r.Deciders(), cfg.Client.Me().ID) {
			return nil, machine.Refuse(policy.CodeBadPolicy, "give the gate an identity of its own with --as",
				"the gate acts as %s, who decides on its calls in %s", cfg.Client.Me().ID, r.Name)
		}
	}
	key, err := openKey(cfg)
	readable := func() []string { return readablePaths(cfg) }
	return &rulebook{Policy: cfg.Policy, key: key, paths: protectedPaths(cfg), readable: readable, ledgers: ledgersDir(cfg)}, err
}

// rulebook returns the one in force. If there is none, it returns the last one with the error,
// so that the refused call can be recorded without its secrets.
func (g *Gate) rulebook(ctx context.Context) (_ *rulebook, err error) {
	last, cfg := g.latest.Load(), g.cfg
	if cfg.Updates == nil {
		return last, nil
	}
	if cfg.Policy, err = cfg.Updates.Latest(ctx); err != nil || cfg.Policy == last.Policy {
		return last, err
	}
	next, err := openRulebook(cfg)
	if err != nil {
		return last, err
	}
	if g.latest.CompareAndSwap(last, next) {
		cfg.Log.Info("the policy has changed", "policy", next.Origin())
	}
	return next, nil
}
