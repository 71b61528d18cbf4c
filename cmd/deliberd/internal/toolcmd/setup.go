package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

var plainName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}$`)

// allTools covers the domains of all starting policies.
const allTools = "tools.*"

// setup is what gate init and hook install share: the node, the requester and the person.
type setup struct {
	*app
	o           *GateOptions
	dir, person string
	owner       string // of the requester, if its operator has registered it
	local       bool   // the node is the command's own
	known       bool   // the person is the local node's own
	further     bool   // the person joins a local node that has its own
	reset       bool
	join        joining
	exportsAs   bool // the output sets DELIBERD_AS, so the person must name themselves

	keep       string   // where the keys that can approve are kept
	passphrase string   // if they are encrypted
	scoped     bool     // the link lets its browser make links for other people
	created    []string // the identity files of people that this run has written
}

func (s *setup) declare(cmd *cobra.Command, keep string) {
	f := cmd.Flags()
	f.StringVar(&s.dir, "dir", "", "use a local node in this directory, even if a cluster is configured (default: deliberd/gate in your data directory)")
	f.StringVar(&s.person, "person", "", "ID of the person who approves calls (default: your user name)")
	f.StringVar(&s.keep, "approver-key", keep, "where the keys that can approve or enrol a device are kept: browser (only there), passphrase (encrypted files, for 'deliberd approve' and 'deliberd inbox') or file (an agent with a shell can use them)")
	f.BoolVar(&s.reset, "reset", false, "start a new local cluster, as after losing the passphrase, or the browser and its recovery code; the policies stay, and the old data is moved aside")
	flags.Keywords(f, "approver-key", keptInBrowser, keptEncrypted, keptInFile)
	s.AddFlags(f, []string{"http"})
}

// choose loads the settings of the configured cluster, or else those of the local node.
func (s *setup) choose(cmd *cobra.Command) (err error) {
	if s.dir == "" {
		if err := s.Load(cmd); err != nil || s.NamesCluster("") {
			if s.local = s.Cfg.Autostart; err == nil {
				err = s.ignoreProgram()
			}
			return err
		}
		s.Config, err = cli.LocalConfig()
	} else {
		s.Config, err = filepath.Abs(filepath.Join(s.dir, "deliberd.yaml"))
	}
	if s.local, s.ConfigMayLack = true, true; err != nil {
		return err
	}
	if err := s.Load(cmd); err != nil {
		return err
	}
	if cli.Exists(s.Config) && !s.Cfg.Autostart {
		return &cli.UsageError{Message: s.Config + " does not set autostart, so it is not a local node's", Fix: "name it with --config instead, or use another directory"}
	}
	return s.ignoreProgram()
}

// ignoreProgram lets a set-up run in a shell that has the variables of sdk init.
func (s *setup) ignoreProgram() (err error) {
	if s.local && cli.Exists(s.ConfigPath()) && strings.HasPrefix(s.Cfg.Source["as"], "environment") {
		s.Cfg.As, err = s.localPerson()
	}
	return err
}

// begin settles the names and the keys, and starts the local node. Other runs wait until unlock.
func (s *setup) begin(cmd *cobra.Command) (unlock func(), err error) {
	if s.Team.Config != "" {
		return s.enterTeam(cmd)
	}
	if me := s.requester(cmd); me != nil {
		if me.Cluster == "" && s.o.inCluster() {
			return nil, namesNoCluster(me.ID)
		}
		if me.Cluster == "" {
			s.Warn("the identity " + me.ID + " names no cluster, so calls that need an approval fail until you run `deliberd genesis accept`")
		}
		s.o.key, s.person, s.keep = cmp.Or(s.o.key, s.Cfg.As), "", keptInFile
		return func() {}, nil
	}
	if err := s.nameBoth(); err != nil {
		return nil, err
	}
	if err := s.planKeys(cmd); err != nil || !s.local {
		return func() {}, err
	}
	s.known = s.person == s.Cfg.As && !s.reset
	s.further = !s.known && !s.reset && cli.Exists(s.ConfigPath())
	return s.ensureNode(cmd)
}

// requester returns the configured identity if it is an agent of another cluster, and otherwise
// nil. Its operator has done all that needs another key.
func (s *setup) requester(cmd *cobra.Command) (id *client.Identity) {
	if s.Cfg.As == "" && !s.local {
		s.Cfg.As = s.o.key
	}
	if s.local || s.person != "" {
		return nil
	}
	_ = s.Call(cmd, func(ctx context.Context, c *client.Client) error { // enrol reports what fails
		me, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: c.Me().ID})
		if err == nil && me.Kind == machine.Agent {
			id, s.owner = c.Me(), me.Owner
		}
		return err
	})
	return id
}

// enrol returns the person's link. Where that would take a key that is not in the open, and
// nobody is to be registered, it returns the console's address.
func (s *setup) enrol(cmd *cobra.Command, p *policy.Policy) (link clustercmd.SignInLink, err error) {
	if s.Team.Config != "" {
		return s.signInLink(cmd)
	}
	if s.person == "" || s.known && s.operatorKey() != keptInFile && cli.Exists(s.IdentityPath(s.o.key)) {
		s.Cfg.As = s.o.key
		return clustercmd.SignInLink{URL: s.consolePage(cmd), Principal: s.person}, nil
	}
	if s.operatorKey() == keptInBrowser && cli.Exists(s.IdentityPath(s.o.key)) {
		s.Cfg.As = s.o.key
		return clustercmd.SignInLink{URL: s.consolePage(cmd), Principal: s.person}, s.addInBrowser(cmd, ownDomain(p))
	}
	const orLocal = "; or add --dir DIR to use a local node instead of the configured cluster"
	err = s.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		link, err = s.enrolBoth(ctx, c, p)
		return err
	})
	switch code := client.CodeOf(err); {
	case s.local && code == client.CodeNoIdentity:
		err = cli.Advise(err, "a node whose keys are only in a browser takes no further requester; leave out --key, or start a new cluster with --reset --approver-key passphrase")
	case code == machine.CodeNotAuthorized, code == client.CodeNoIdentity:
		err = cli.Advise(err, "add --as OPERATOR, or --as with an agent that is registered for this"+orLocal)
	}
	return link, err
}

func (s *setup) consolePage(cmd *cobra.Command) string {
	return cli.ConsoleAddress(s.LiveNode(cmd.Context())) + "/"
}

// finish comes last: once the keys are gone, a failure could not be mended by running the command again.
func (s *setup) finish(cmd *cobra.Command, program string) error {
	if strings.Contains(program, "go-build") {
		s.Warn("this program is a temporary file of `go run`; install it, and run the command again")
	}
	if err := s.protectKeys(cmd); err != nil {
		return err
	}
	_ = s.checkKeys(cmd, s.o) // it only warns
	return nil
}

// commandLine runs this program, with these words and the settings, from any directory and with an empty environment.
func (s *setup) commandLine(words ...string) ([]string, error) {
	program, err := os.Executable()
	here, unknown := os.Getwd()
	words = slices.Concat([]string{program}, words, []string{"--policy", s.o.Policy})
	paths := [][2]string{{"--as", s.IdentityPath(s.o.key)}, {"--cacert", s.authoritiesFrom(here)}, {"--audit", s.o.audit},
		{"--state-dir", s.o.stateDir}, {"--secrets-key", s.o.secretsKey}}
	if cli.Exists(s.ConfigPath()) {
		paths = append(paths, [2]string{"--config", s.ConfigPath()})
	}
	for _, p := range paths {
		if p[1] != "" {
			words = append(words, p[0], absoluteFrom(here, p[1]))
		}
	}
	if source := s.Cfg.Source["node"]; source != "" && source != s.ConfigPath() {
		words = append(words, "--node", strings.Join(s.Cfg.Node, ","))
	}
	if source := s.Cfg.Source["accept_recovery"]; source != "" && source != s.ConfigPath() {
		words = append(words, "--accept-recovery", strings.Join(s.Cfg.Recoveries, ","))
	}
	return words, cmp.Or(err, unknown)
}

// nodeText describes the node, and how a local one is stopped.
func (s *setup) nodeText() string {
	return s.Cfg.Node[0] + cli.Yes(s.local, ", in the background until `"+s.commandLineHere("gate", "stop")+"`")
}

// nameBoth settles the names of the gate and the person.
func (s *setup) nameBoth() error {
	s.o.key = cmp.Or(s.o.key, cli.LocalGate)
	if s.local {
		s.person = cmp.Or(s.person, s.Cfg.As)
	}
	if user := label(cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"))); user != cli.LocalOperator && user != s.o.key {
		s.person = cmp.Or(s.person, user)
	}
	s.person = cmp.Or(s.person, "me")
	for _, name := range []string{s.person, s.o.key} {
		if !plainName.MatchString(name) || strings.HasSuffix(name, ".json") || s.person == s.o.key || s.local && name == cli.LocalOperator {
			return cli.Usage("%q cannot be used: --person and --key take two different names of letters, digits and . _ @ -, other than an operator's", name)
		}
	}
	return nil
}

// ensureNode creates and starts the local node. Other runs wait until unlock.
func (s *setup) ensureNode(cmd *cobra.Command) (unlock func(), err error) {
	if err := os.MkdirAll(filepath.Dir(s.ConfigPath()), 0o700); err != nil {
		return nil, err
	}
	if unlock, err = s.LocalNode().Lock(cmd.Context(), "init"); err != nil {
		return nil, err
	}
	if s.reset && cli.Exists(s.ConfigPath()) {
		err = s.moveAside(cmd.Context())
	}
	if err == nil {
		err = clustercmd.FoundLocal(s.App, s.person)
	}
	if err == nil {
		s.Cfg = cli.Defaults() // a later --http does not move the node
		s.Cfg.StartAt(filepath.Dir(s.ConfigPath()))
		err = s.Cfg.ReadFile(s.ConfigPath(), true)
	}
	if s.Cfg.As = cli.LocalOperator; err == nil {
		err = s.StartLocal(cmd.Context())
	}
	if err != nil {
		unlock()
	}
	return unlock, err
}

// ownDomain is the only domain that a set-up grants for a policy, since a grant in any other is a say
// in other decisions. It is "" if the policy does not use it.
func ownDomain(p *policy.Policy) string {
	own := "tools." + p.Server
	return cli.Yes(slices.ContainsFunc(p.Rules, func(r *policy.Rule) bool { return r.ACP != nil && r.ACP.Domain == own }), own)
}

// enrolBoth registers the gate and the person, and makes the person's link.
func (s *setup) enrolBoth(ctx context.Context, operator *client.Client, p *policy.Policy) (clustercmd.SignInLink, error) {
	domains := strings.Fields(ownDomain(p))
	life := clustercmd.LinkLife
	if s.keep == keptInBrowser {
		life = onlyLinkLife
	}
	if s.local && s.keep != keptInFile && s.operatorKey() == keptInFile { // later setups then need no operator
		domains = []string{allTools}
	}
	person, agent := registry.Register{ID: s.person, Kind: machine.Human}, registry.Register{ID: s.o.key, Kind: machine.Agent}
	var scopes []string
	if s.local {
		agent.Owner = s.person
		if s.keep == keptInBrowser && s.operatorKey() == keptInFile { // the operator's key is about to be deleted
			scopes, s.scoped = []string{clustercmd.ScopePeople, clustercmd.ScopeUpgrade}, true
		}
	}
	if err := s.ensurePrincipal(ctx, operator, person, domains, "1"); err != nil {
		return clustercmd.SignInLink{}, err
	}
	if err := s.ensurePrincipal(ctx, operator, agent, domains, "0"); err != nil {
		return clustercmd.SignInLink{}, err
	}
	return clustercmd.ConsoleLink(ctx, operator, s.LiveNode(ctx), s.person, life, scopes...)
}

// ensurePrincipal registers an identity and grants it the domains, as far as that is missing.
func (s *setup) ensurePrincipal(ctx context.Context, operator *client.Client, who registry.Register, domains []string, weight string) error {
	name, kind := who.ID, who.Kind
	known, err := client.Query(ctx, operator, registry.QueryGet, registry.GetParams{ID: name})
	switch {
	case client.CodeOf(err) == machine.CodeNotFound:
		err = s.registerAs(ctx, operator, name, kind, who.Owner)
	case err != nil:
	case known.Kind != kind || !known.Active:
		err = notAnActive(name, kind)
	case kind == machine.Agent:
		if id, err := client.ReadIdentity(s.IdentityPath(name)); err != nil || known.JWK == nil || id.Key().KID() != known.JWK.KID {
			return &cli.UsageError{Message: fmt.Sprintf("%s is registered with a key that is not in %s", name, s.IdentityPath(name)), Fix: "copy its identity file there, or choose another name"}
		}
	}
	for _, domain := range domains {
		if err == nil && !slices.ContainsFunc(known.Grants, func(grant machine.Grant) bool { return registry.Covers(grant.Pattern, domain) }) {
			_, _, err = client.Do(ctx, operator, registry.KindGrant, registry.Grant{Principal: name, Pattern: domain, Authority: registry.NewDecimal(weight), Trust: registry.NewDecimal(weight)})
		}
	}
	return err
}

// registerAs writes the key before the cluster knows it, so that no registered key is lost.
func (s *setup) registerAs(ctx context.Context, operator *client.Client, name string, kind machine.PrincipalKind, owner string) error {
	cluster, err := operator.Cluster(ctx)
	if err != nil {
		return err
	}
	if path := s.IdentityPath(name); kind == machine.Human && !cli.Exists(path) {
		s.created = append(s.created, path)
	}
	id, path, err := s.OperatorIdentity(name)
	if err != nil {
		return err
	}
	if id.ID != name || id.Cluster != "" && id.Cluster != cluster {
		return &cli.UsageError{Message: path + " belongs to another identity or cluster", Fix: "choose another name"}
	}
	if err := cli.PinIdentity(path, cluster); err != nil {
		return err
	}
	body, err := registry.NewRegister(cluster, operator.Me().ID, name, kind, "", id.Key())
	if body.Owner = owner; err == nil {
		_, _, err = client.Do(ctx, operator, registry.KindRegister, body)
	}
	return err
}

// personsCommand is a command line that acts as the person.
func (s *setup) personsCommand(words ...string) string {
	line := s.commandLineHere(words...)
	if own, err := s.localPerson(); !s.local || s.exportsAs || err != nil || own != s.person {
		line += " --as " + s.person
	}
	return line
}

// authoritiesFrom is the setting cacert with absolute paths.
func (a *app) authoritiesFrom(here string) string {
	return input.MapPaths(a.Cfg.CACert, func(path string) string { return absoluteFrom(here, path) })
}
