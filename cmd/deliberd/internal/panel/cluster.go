package panel

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/keyrequest"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Venue is where rounds are recorded: a [Cluster], or a [Local] node.
type Venue interface {
	// Prepare creates the cluster if there is none yet.
	Prepare(ctx context.Context) error
	// Use runs do while the cluster can be reached.
	Use(ctx context.Context, do func(*Cluster) error) error
}

// Cluster is a running cluster.
type Cluster struct {
	Asker      *client.Identity // opens rounds, registers models and reports outcomes
	Dial       func(as *client.Identity) (*client.Client, error)
	Keys       string        // the models' identity files are in its subdirectory "models"
	Patience   time.Duration // bounds each wait for the cluster
	Recoveries []string      // that proofs may lead through

	private bool // only the asker uses it, so grants and keys may be changed as needed
}

// Use implements [Venue].
func (c *Cluster) Use(_ context.Context, do func(*Cluster) error) error { return do(c) }

// Prepare implements [Venue].
func (*Cluster) Prepare(context.Context) error { return nil }

// mayOpen refuses a domain in which the asker cannot open rounds.
func mayOpen(ctx context.Context, me *client.Client, domain string) error {
	if domain == "" {
		return nil
	}
	who, err := client.Query(ctx, me, registry.QueryGet, registry.GetParams{ID: me.Me().ID})
	var d registry.DomainView
	if err == nil {
		d, err = client.Query(ctx, me, registry.QueryDomain, registry.DomainParams{Domain: domain})
	}
	const fix = "choose another --domain"
	switch {
	case err != nil && client.CodeOf(err) != machine.CodeNotFound:
		return err
	case d.Record != nil && d.Record.Rule != nil:
		return machine.Refuse(authority.CodeRuleRequired, fix, "%s has a rule for approvals, and so no rounds", domain)
	case d.Claim != "" && !slices.Contains(d.Owners, cmp.Or(who.Operator, who.ID)):
		return machine.Refuse(machine.CodeNoGrant, fix, "%s is claimed, and %s does not belong to its owners", d.Claim, who.ID)
	case who.Kind != machine.Operator && !covers(who.Grants, domain):
		return machine.Refuse(machine.CodeNoGrant, fix+", or have your operator run: "+grantCommand(who.ID, domain),
			"%s holds no grant in %s", who.ID, domain)
	}
	return nil
}

func grantCommand(id, domain string) string {
	return Command("agent", "grant", id, domain, "--authority", "0", "--trust", "0")
}

func (c *Cluster) modelsDir() string { return filepath.Join(c.Keys, "models") }

var unsafeInFileName = lazyregexp.New(`[^A-Za-z0-9@_-]+`)

// keyFile includes a hash, because IDs may differ only in case or in replaced characters.
func (c *Cluster) keyFile(id string) string {
	sum := sha256.Sum256([]byte(id))
	return filepath.Join(c.modelsDir(), fmt.Sprintf("%s-%x.json", unsafeInFileName.ReplaceAllString(id, "_"), sum[:4]))
}

// ensureIdentity reads an identity file, or makes it. The caller holds the directory's lock.
func ensureIdentity(path, id string) (*client.Identity, error) {
	me, err := client.ReadIdentity(path)
	if client.CodeOf(err) != client.CodeNoIdentity {
		return me, err
	}
	if me, err = client.NewIdentity(id); err != nil {
		return nil, err
	}
	return me, me.Replace(path)
}

// enroll returns a client for each model and evaluator, by ID. It makes missing keys, and registers
// them if the asker may. Otherwise its error lists the commands that an operator has to run.
func (c *Cluster) enroll(ctx context.Context, me *client.Client, models, evaluators []string, domain string) (map[string]*client.Client, error) {
	cluster, err := me.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	if err := makeDir(c.modelsDir(), "--keys"); err != nil {
		return nil, err
	}
	unlock, err := lock(ctx, c.modelsDir(), c.Patience)
	if err != nil {
		return nil, err
	}
	defer unlock()
	agents := slices.Concat(models, evaluators)
	clients, missing := make([]*client.Client, len(agents)), make([][]string, len(agents))
	var all errgroup.Group
	for i, agent := range agents {
		granted := domain
		if i >= len(models) { // an evaluator needs no grant
			granted = ""
		}
		all.Go(func() error {
			key, err := ensureIdentity(c.keyFile(agent), agent)
			if err != nil {
				return err
			}
			id := client.IdentityOf(cluster, agent, key.Key())
			if missing[i], err = c.admit(ctx, me, id, granted); err == nil {
				clients[i], err = c.Dial(id)
			}
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return nil, err
	}
	byAgent, commands := map[string]*client.Client{}, []string(nil)
	for i, agent := range agents {
		byAgent[agent], commands = clients[i], append(commands, missing[i]...)
	}
	if commands != nil {
		return nil, machine.Refuse(CodeNotRegistered, "have your operator run these commands, or ask without the cluster by adding --dir DIR:\n  "+strings.Join(commands, " --as OPERATOR\n  ")+" --as OPERATOR",
			"the models lack a registration, which only an operator can make, or a grant in the domain").With("commands", commands)
	}
	return byAgent, nil
}

// admit registers one model, and returns the commands for what it may not do itself. A grant
// in a shared cluster also gives a vote in other decisions, so it is never made unasked.
func (c *Cluster) admit(ctx context.Context, me *client.Client, id *client.Identity, domain string) (missing []string, err error) {
	known, err := client.Query(ctx, me, registry.QueryGet, registry.GetParams{ID: id.ID})
	switch {
	case client.CodeOf(err) == machine.CodeNotFound:
		if err = register(ctx, me, id); client.CodeOf(err) == machine.CodeNotAuthorized {
			missing, err = c.request(ctx, me, id)
		}
	case err != nil, known.JWK != nil && known.JWK.KID == id.Key().KID():
	case c.private:
		err = rotate(ctx, me, id)
	default:
		return nil, machine.Refuse(CodeNotRegistered, fmt.Sprintf("copy its key file to %s, or give the model another `id` in a panel file", c.keyFile(id.ID)),
			"%s is registered by %s with another key, or has been revoked", id.ID, known.Operator)
	}
	if err != nil || domain == "" || covers(known.Grants, domain) {
		return missing, err
	}
	if !c.private {
		return append(missing, grantCommand(id.ID, domain)), nil
	}
	_, _, err = client.Do(ctx, me, registry.KindGrant, registry.Grant{Principal: id.ID, Pattern: "*", Authority: registry.NewDecimal("0"), Trust: registry.NewDecimal("0")})
	return nil, err
}

// request writes a model's request for the asker's operator, and returns the command that registers it.
func (c *Cluster) request(ctx context.Context, me *client.Client, id *client.Identity) ([]string, error) {
	asker, err := client.Query(ctx, me, registry.QueryGet, registry.GetParams{ID: me.Me().ID})
	if err != nil {
		return nil, err
	}
	path := keyrequest.Path(c.keyFile(id.ID))
	return []string{Command("agent", "register", id.ID, "--request", path)}, keyrequest.Write(path, id, asker.Operator)
}

func covers(grants []machine.Grant, domain string) bool {
	return slices.ContainsFunc(grants, func(g machine.Grant) bool { return registry.Covers(g.Pattern, domain) })
}

func register(ctx context.Context, me *client.Client, id *client.Identity) error {
	body, err := registry.NewRegister(id.Cluster, me.Me().ID, id.ID, machine.Agent, "", id.Key())
	if err == nil {
		_, _, err = client.Do(ctx, me, registry.KindRegister, body)
	}
	return err
}

// rotate gives a model whose key file was lost its record back.
func rotate(ctx context.Context, me *client.Client, id *client.Identity) error {
	body, err := registry.NewRotate(id.Cluster, id.ID, id.Key())
	if err == nil {
		_, _, err = client.Do(ctx, me, registry.KindRotate, body)
	}
	return err
}

// Command is a deliberd command line that can be pasted into a POSIX shell.
func Command(args ...string) string { return "deliberd " + agentcall.Quote(args...) }
