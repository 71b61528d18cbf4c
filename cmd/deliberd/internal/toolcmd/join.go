package toolcmd

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/service/policycache"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/registry"
)

// localFlags set up a local node or its policy, and mean nothing for a team.
var localFlags = []string{"hold", "person", "approver-key", "reset"}

// joining is the part of hook install that takes an invitation.
type joining struct {
	text       string // --join
	noOpen     bool
	replace    bool
	invitation *invitation.Invitation
}

func (s *setup) declareJoin(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.join.text, "join", "",
		"join a team with the invitation from 'deliberd agent invite'; @FILE reads it from a file, and - from standard input")
	f.BoolVar(&s.join.noOpen, "no-open", false, "with --join, print the sign-in link without opening a browser")
	f.BoolVar(&s.join.replace, "replace-team", false,
		"with --join, do not ask before leaving the cluster, nodes, policy or identity that this account has joined")
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed("join") {
			return s.readInvitation(cmd)
		}
		return s.chooseTeam(cmd)
	}
}

// chooseTeam is [setup.choose] for a hook, which prefers the team that this account has joined to the local node.
func (s *setup) chooseTeam(cmd *cobra.Command) error {
	if s.dir != "" {
		return s.choose(cmd)
	}
	if joined, err := s.LoadTeam(cmd); err != nil {
		return err
	} else if !joined {
		return s.choose(cmd)
	}
	if at := slices.IndexFunc(localFlags, cmd.Flags().Changed); at >= 0 {
		file, _ := cli.TeamFile() // it has just been read
		local, _ := cli.LocalConfig()
		return &cli.UsageError{
			Message: "--" + localFlags[at] + " is for a local node, and this account has joined a team",
			Fix:     "leave it out; for the local node, add --dir " + filepath.Dir(local) + ", or delete " + file + " to leave the team",
		}
	}
	s.o.Policy = cmp.Or(s.o.Policy, s.Team.Policy)
	return nil
}

// readInvitation settles the settings from the invitation. No deliberd.yaml and no variable can name another cluster.
func (s *setup) readInvitation(cmd *cobra.Command) error {
	others := slices.Concat(localFlags, []string{"dir", "key", "as", "keys", "config"})
	if at := slices.IndexFunc(others, cmd.Flags().Changed); at >= 0 {
		return &cli.UsageError{Message: "an invitation names the cluster, the identity and the policy", Fix: "leave out --" + others[at]}
	}
	text, err := s.TokenValue("--join", s.join.text)
	if err != nil {
		return err
	}
	inv, err := invitation.Parse(text)
	if err != nil {
		return err
	}
	file, err := cli.TeamFile()
	if err != nil {
		return err
	}
	agent, _ := invitation.ParseLink(inv.Agent) // Parse has checked it
	dir := filepath.Join(filepath.Dir(file), inv.Cluster[:16])
	s.join.invitation, s.Config, s.Cfg = &inv, filepath.Join(dir, "deliberd.yaml"), cli.Defaults()
	s.Team = cli.Team{Config: s.Config, Policy: policycache.Prefix + inv.Policy}
	if strings.HasPrefix(s.o.Policy, s.Team.Policy+"@") { // the user accepts a reset
		s.Team.Policy = s.o.Policy
	} else if cmd.Flags().Changed("policy") {
		return &cli.UsageError{Message: "an invitation names the policy", Fix: "leave out --policy, or give " + s.Team.Policy + "@VERSION"}
	}
	if s.Cfg.ReadFile(s.Config, false) != nil { // it is about to be replaced
		s.Cfg = cli.Defaults()
	}
	s.Cfg.Node, s.Cfg.Keys, s.Cfg.As = inv.Nodes, filepath.Join(dir, "keys"), keyName(agent.Principal)
	s.Cfg.CACert = cmp.Or(s.Flags.CACert, os.Getenv("DELIBERD_CACERT"), s.Cfg.CACert)
	if len(s.Flags.Node) > 0 {
		s.Cfg.Node = s.Flags.Node
	}
	if len(s.Flags.Recoveries) > 0 {
		s.Cfg.Recoveries = s.Flags.Recoveries
	}
	s.o.Policy = s.Team.Policy
	if err := s.Cfg.Check(); err != nil {
		return err
	}
	return s.agreeToMove(cmd.Context(), file, enrolment{inv.Cluster, s.Cfg.Node, s.Team.Policy, agent.Principal})
}

// keyName names an agent's identity in the keys directory. A name that ends in .json would be read as a path.
func keyName(agent string) string { return strings.ReplaceAll(cli.FileName(agent), ".json", "_json") }

// enterTeam is [setup.begin] for a team. It uses the invitation, if there is one, and
// finds the agent's owner. Other runs wait until unlock.
func (s *setup) enterTeam(cmd *cobra.Command) (unlock func(), err error) {
	inv := s.join.invitation
	if inv != nil {
		if err := invitation.Reach(cmd.Context(), s.App, s.Cfg.Node, inv.Cluster); err != nil {
			return nil, adviseOnReaching(err)
		}
	}
	if err := os.MkdirAll(s.Cfg.Keys, 0o700); err != nil {
		return nil, err
	}
	if unlock, err = s.LocalNode().Lock(cmd.Context(), "join"); err != nil {
		return nil, err
	}
	if inv != nil {
		if err = s.enrolAgent(cmd.Context(), *inv); err == nil {
			err = s.saveTeam()
		}
	}
	if err == nil {
		err = s.explainRemoval(s.o, s.Call(cmd, s.findOwner))
	}
	if err != nil {
		unlock()
	}
	return unlock, err
}

func (s *setup) findOwner(ctx context.Context, c *client.Client) error {
	me, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: c.Me().ID})
	s.o.key, s.owner, s.keep = cmp.Or(s.o.key, s.Cfg.As), me.Owner, keptInFile
	return err
}

func adviseOnReaching(err error) error {
	_, unknownAuthority := errors.AsType[x509.UnknownAuthorityError](err)
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case unknownAuthority:
		return cli.Advise(err, "get the certificate of your team's authority, and add --cacert FILE; nothing has been sent")
	case cli.Describe(err).Code == client.CodeUnreachable && !badCertificate:
		return cli.Advise(err, "check your network or VPN, or name another address of the team's nodes with --node; nothing has been sent")
	}
	return err
}

// saveTeam keeps a copy of --cacert, since a downloaded file is soon deleted.
func (s *setup) saveTeam() error {
	file := struct {
		Node       []string `yaml:"node"`
		CACert     string   `yaml:"cacert,omitempty"`
		Keys       string   `yaml:"keys"`
		As         string   `yaml:"as"`
		Recoveries []string `yaml:"accept_recovery,omitempty"`
	}{Node: s.Cfg.Node, Keys: "keys", As: s.Cfg.As, Recoveries: s.Cfg.Recoveries}
	if s.Cfg.CACert != "" {
		_, pem, err := input.Authorities(s.Cfg.CACert)
		if err != nil {
			return err
		}
		file.CACert = "keys/ca.pem"
		if err := disk.WriteFile(filepath.Join(s.Cfg.Keys, "ca.pem"), pem, 0o600); err != nil {
			return err
		}
	}
	text, err := yaml.Marshal(file)
	if err == nil {
		err = disk.WriteFile(s.Config, text, 0o600)
	}
	if err != nil {
		return err
	}
	s.Cfg = cli.Defaults()
	return cmp.Or(s.Cfg.ReadFile(s.Config, true), s.Team.Save())
}

// signInLink is the invitation's link for the person if that is unused, and otherwise the console's address.
func (s *setup) signInLink(cmd *cobra.Command) (out clustercmd.SignInLink, _ error) {
	out = clustercmd.SignInLink{URL: cli.ConsoleAddress(s.Cfg.Node[0]) + "/", Principal: s.owner}
	if s.join.invitation == nil || s.join.invitation.Person == "" {
		return out, nil
	}
	link, _ := invitation.ParseLink(s.join.invitation.Person) // Parse has checked it
	err := s.Call(cmd, func(ctx context.Context, c *client.Client) error {
		k, err := unusedLink(ctx, c, link)
		if k != nil {
			out = clustercmd.SignInLink{URL: link.URL(cli.ConsoleAddress(s.Cfg.Node[0])), Principal: link.Principal, Expires: k.Expires}
		}
		return err
	})
	return out, err
}

// unusedLink returns nil for a link that has been used, has expired or was withdrawn.
func unusedLink(ctx context.Context, c *client.Client, link invitation.Link) (*registry.SecondaryKey, error) {
	list, err := client.Query(ctx, c, registry.QueryKeys, registry.GetParams{ID: link.Principal})
	if at := slices.IndexFunc(list.Keys, func(k registry.SecondaryKey) bool { return k.KID == link.Key.KID() }); at >= 0 {
		return &list.Keys[at], nil
	}
	return nil, err
}

// printSigningIn says where a member of a team approves calls, and opens an unused link.
func (s *setup) printSigningIn(w io.Writer, link clustercmd.SignInLink) {
	switch {
	case link.Expires != 0:
		how := "Open this link, and sign in"
		if !s.join.noOpen && clustercmd.OpenBrowser(link.URL) == nil {
			how = "Sign in. If no browser has opened, use this link"
		}
		fmt.Fprintf(w, "%s:\n\n%s\n\n   Do so before you start an agent. "+
			"Until the link is used, whoever has it or the invitation can sign in as %s.\n", how, link.URL, link.Principal)
	case s.join.invitation != nil && s.join.invitation.Person != "":
		fmt.Fprintf(w, "Approve calls in the console. The invitation's sign-in link has been used or has ended; "+
			"if you have not signed in with it, tell your team's lead:\n\n%s\n", link.URL)
	default:
		fmt.Fprintf(w, "Approve calls in the console:\n\n%s\n", link.URL)
	}
}

// leftBehind says what a team's hook has replaced, and what still uses something else. Call it before the hook is saved.
func (s *setup) leftBehind(installing clientconfig.Client) (notes []string) {
	for _, agent := range clientconfig.Clients {
		hook, _ := agent.Installed() // hook status reports settings that cannot be read
		policy := hook.Flag("--policy")
		switch {
		case hook == nil || policy == s.o.Policy && hook.Flag("--config") == s.Config:
		case agent == installing:
			notes = append(notes, fmt.Sprintf("The hook of %s used %s. That policy and its audit log are kept.", agent, policy))
		default:
			notes = append(notes, fmt.Sprintf("The hook of %s still uses %s; `deliberd hook install %[1]s` moves it to the team.", agent, policy))
		}
	}
	if local, err := cli.LocalConfig(); err == nil && cli.Exists(local) && s.join.invitation != nil {
		notes = append(notes, "The local node keeps its data. Commands reach it with --config "+local+", and `deliberd gate stop` stops it.")
	}
	return notes
}
