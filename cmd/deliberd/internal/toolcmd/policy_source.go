package toolcmd

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/service/policycache"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// stateFlags declares where the files go that belong to a policy.
func (o *GateOptions) stateFlags(f *pflag.FlagSet) {
	f.StringVar(&o.audit, "audit", "",
		"audit log of all calls (default: NAME.audit.jsonl next to the policy file, or in --state-dir)")
	f.StringVar(&o.stateDir, "state-dir", "",
		"directory for the audit log, and for the cache of a policy from the cluster "+
			"(default for that: deliberd/gate/policies in your data directory)")
}

// inCluster reports whether --policy names a domain's record, and not a file.
func (o *GateOptions) inCluster() bool { return strings.HasPrefix(o.Policy, policycache.Prefix) }

// cacheDir holds the policies from all clusters, and their audit logs.
func (o *GateOptions) cacheDir() string { return filepath.Join(o.stateDir, "domains") }

// ReadPolicy reads the policy file.
func (o *GateOptions) ReadPolicy() (*policy.Policy, error) {
	f, err := input.Read(o.Policy, policy.MaxBytes)
	if err != nil {
		return nil, input.Refusal(policy.CodeBadPolicy, err)
	}
	p, err := policy.Parse(f.Text)
	return p, cli.InFile(o.Policy, err)
}

// policyOf returns the policy, from its file or from the cluster.
func (a *app) policyOf(ctx context.Context, o *GateOptions) (*policy.Policy, error) {
	if o.parsed != nil {
		return o.parsed, nil
	}
	if !o.inCluster() {
		return o.ReadPolicy()
	}
	if err := a.openCache(o); err != nil {
		return nil, err
	}
	return o.source.Latest(ctx)
}

// refreshPolicy fetches a policy from the cluster now, and warns if the cached one must do.
func (a *app) refreshPolicy(ctx context.Context, o *GateOptions) error {
	if !o.inCluster() {
		return nil
	}
	if err := a.openCache(o); err != nil {
		return err
	}
	trouble := o.source.Refresh(ctx)
	p, err := o.source.Latest(ctx)
	if err == nil && trouble != nil {
		a.Warn("the cached " + p.Origin() + " is in use: " + cli.Describe(trouble).Message)
	}
	return err
}

// openCache prepares a policy from the cluster, which the requester's identity names.
func (a *app) openCache(o *GateOptions) error {
	if o.source != nil || !o.inCluster() {
		return nil
	}
	name, err := policycache.ParseName(o.Policy)
	if err != nil {
		return err
	}
	a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
	me, err := a.Me()
	if err != nil {
		return err
	}
	if me.Cluster == "" {
		return namesNoCluster(me.ID)
	}
	if err := a.settleStateDir(o); err != nil {
		return err
	}
	cfg := policycache.Config{
		Name: name, Dir: o.cacheDir(), Cluster: me.Cluster, Recoveries: a.Cfg.Recoveries, Dial: a.dialEach, Timeout: a.Timeout,
	}
	o.source, o.cached = policycache.New(cfg), cfg.Base()
	return nil
}

// namesNoCluster refuses an identity that would take a node's word for the cluster whose proofs count.
func namesNoCluster(id string) error {
	return &client.Error{
		Code:    client.CodeNoIdentity,
		Message: "the identity " + id + " names no cluster, so any node could give it a policy or an approval",
		Fix:     "get the genesis file from your operator, and run `deliberd genesis accept GENESIS --as NAME`",
	}
}

// settleStateDir gives --state-dir its default, which is the directory of the hook's own policy.
func (a *app) settleStateDir(o *GateOptions) error {
	if o.stateDir != "" {
		return nil
	}
	path, err := a.hookPolicyPath(a.Cfg.Autostart)
	if err != nil {
		return cli.Advise(err, "set HOME or XDG_DATA_HOME, or name a directory with --state-dir")
	}
	o.stateDir = filepath.Dir(path)
	return nil
}

func (a *app) dialEach() (clients []*client.Client, _ error) {
	for _, node := range a.Cfg.Node {
		c, err := a.DialTo([]string{node}, false)
		if err != nil {
			return nil, err
		}
		clients = append(clients, c)
	}
	return clients, nil
}

// statePath is the policy's file, or what stands for it in the names of its audit log and receipts.
func (o *GateOptions) statePath() string {
	switch {
	case o.source != nil:
		return o.cached + ".yaml"
	case o.stateDir != "":
		return filepath.Join(o.stateDir, filepath.Base(o.Policy))
	}
	return o.Policy
}

func (o *GateOptions) receiptsDir() string { return o.statePath() + ".receipts" }

// auditPath is --audit or its default.
func (o *GateOptions) auditPath() string {
	return cmp.Or(o.audit, strings.TrimSuffix(o.statePath(), filepath.Ext(o.statePath()))+".audit.jsonl")
}

// makeStateDir creates --state-dir, if it is given.
func (o *GateOptions) makeStateDir() error {
	if o.stateDir == "" {
		return nil
	}
	return os.MkdirAll(o.stateDir, 0o700)
}
