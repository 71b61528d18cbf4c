package toolcmd

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/service/policycache"
	"github.com/deliberd/deliberd/internal/sys/input"
)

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
	if err := a.openCache(o); err != nil {
		return nil, err
	}
	if !o.inCluster() {
		return o.ReadPolicy()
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

// openCache settles where a policy's files go. It also prepares a policy from the cluster, which the
// requester's identity names.
func (a *app) openCache(o *GateOptions) error {
	if a.keepOutOfRepository(o); o.source != nil || !o.inCluster() {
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
