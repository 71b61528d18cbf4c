package toolcmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/datahome"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// ProgramSetup is what sdk init tells.
type ProgramSetup struct {
	ID      string                `json:"id"`
	Env     map[string]string     `json:"env"`
	Console clustercmd.SignInLink `json:"console,omitzero"`
}

func (a *app) sdkCommand() *cobra.Command {
	s := &setup{app: a, o: &GateOptions{}, exportsAs: true}
	cmd := &cobra.Command{
		Use:   "init NAME",
		Short: "Register a program, and write its identity",
		Long: `Register a program as an agent, write its identity to the keys directory, and print
the variables with which the Python and TypeScript SDKs find both. Only the variables
go to standard output, so a shell can evaluate them.

If no cluster is configured, the command uses the node in your data directory, which
it creates or starts, and prints a link to the console, where you approve calls. With
a configured cluster, run it as one of its operators. On a laptop that has joined a team,
the program acts as the laptop's agent in the team's cluster.

Running the command again keeps the identity. With --person, it also registers that
person as an approver.

By default the approvers' keys are files, so that they can approve at the terminal. After
"hook install", the local node's keys are only in a browser. The command then prints a
link with which that browser adds the person, and the program acts as the identity gate.`,
		Example: "  eval \"$(deliberd sdk init billing)\"\n  deliberd sdk init billing --person lee\n  deliberd sdk init billing --node https://deliberd.example --as ops",
		Args:    cli.Args("NAME"),
		RunE:    func(cmd *cobra.Command, given []string) error { return s.initProgram(cmd, given[0]) },
	}
	s.declare(cmd, keptInFile)
	cmd.PersistentPreRunE = func(cmd *cobra.Command, given []string) error {
		return s.chooseJoined(cmd, func() bool { return cli.Exists(s.IdentityPath(given[0])) })
	}
	return cli.Group("sdk", "Set up a program that uses the Python or TypeScript SDK", "  deliberd sdk init billing", cmd)
}

func (s *setup) initProgram(cmd *cobra.Command, name string) (err error) {
	if !plainName.MatchString(name) || strings.HasSuffix(name, ".json") || name == s.person || name == cli.LocalOperator {
		return cli.Usage("%q cannot be used: a program's name has letters, digits and . _ @ -, and is not a person's or an operator's", name)
	}
	if s.Team.Config != "" {
		return s.lendAgent(cmd)
	}
	out, operator := ProgramSetup{}, s.Cfg.As
	if s.o.key = name; s.local {
		person, err := s.localPerson() // --as may name a program
		if err != nil {
			return err
		}
		// With the gate's identity, hooks and gates can share the node however its keys are kept.
		s.o.key, s.Cfg.As, operator = cli.LocalGate, person, cli.LocalOperator
	}
	if s.local || s.person != "" {
		unlock, err := s.begin(cmd)
		if err != nil {
			return err
		}
		defer unlock()
		if out.Console, err = s.enrol(cmd, &policy.Policy{}); err != nil {
			return s.orOwnNode(err, name)
		}
	}
	if out.ID, err = s.registerProgram(cmd, name, operator); err != nil {
		return err
	}
	s.o.key = out.ID
	if err := s.finish(cmd, ""); err != nil {
		return err
	}
	return s.showProgram(out)
}

// lendAgent gives a program the identity of a team's laptop, which can register no other.
func (s *setup) lendAgent(cmd *cobra.Command) (err error) {
	if err := s.explainRemoval(s.o, s.Call(cmd, s.findOwner)); err != nil {
		return err
	}
	out := ProgramSetup{ID: s.o.key}
	if out.Console, err = s.signInLink(cmd); err != nil {
		return err
	}
	s.Warn("the program acts as this laptop's agent " + out.ID + ", and should name itself with the rule's option server")
	return s.showProgram(out)
}

// orOwnNode says how to get a further approver on a local node whose keys are only in a browser,
// and whose version is too old for that browser to add one.
func (s *setup) orOwnNode(err error, program string) error {
	if client.CodeOf(err) != client.CodeNoIdentity || s.operatorKey() != keptInBrowser {
		return err
	}
	dir, ok := datahome.Dir("sdk-" + program) // not in the project, whose files a coding agent may read
	if !ok || dir == filepath.Dir(s.ConfigPath()) {
		dir = "NEW_DIRECTORY"
	}
	return &client.Error{
		Code:    client.CodeNoIdentity,
		Message: "the local node cannot register " + s.person + ": its keys are only in a browser, so that no agent can add an approver",
		Fix: "give the program a node of its own, with this command for each approver: " +
			panel.Command("sdk", "init", program, "--person", s.person, "--dir", dir),
	}
}

// registerProgram returns the principal that the program acts as.
func (s *setup) registerProgram(cmd *cobra.Command, name, operator string) (string, error) {
	ensure := func(as string, domains ...string) error {
		s.Cfg.As = as
		return s.Call(cmd, func(ctx context.Context, c *client.Client) error {
			return s.ensurePrincipal(ctx, c, registry.Register{ID: name, Kind: machine.Agent}, domains, "0")
		})
	}
	if _, err := client.ReadIdentity(s.IdentityPath(name)); err == nil && ensure(name) == nil { // it needs no operator
		return name, nil
	}
	if s.operatorKey() == keptInBrowser {
		s.Warn("the local node's keys are only in a browser, so it registers no further identity; the program acts as " + cli.LocalGate + ", and should name itself with the rule's option server")
		_ = os.Symlink(cli.LocalGate+".json", s.IdentityPath(name)) // lets the program find it by its own name
		return cli.LocalGate, nil
	}
	var domains []string
	if s.local { // exec and gates in a shell with the program's variables propose as the program
		domains = []string{allTools}
	}
	err := ensure(operator, domains...)
	if code := client.CodeOf(err); code == machine.CodeNotAuthorized || code == client.CodeNoIdentity {
		err = cli.Advise(err, "add --as OPERATOR; or add --dir DIR to use a local node instead of the configured cluster")
	}
	return name, err
}

func (s *setup) showProgram(out ProgramSetup) error {
	identity, err := filepath.Abs(s.IdentityPath(out.ID))
	out.Env = map[string]string{"DELIBERD_NODE": strings.Join(s.Cfg.Node, ","), "DELIBERD_AS": identity}
	switch {
	case err != nil:
	case s.local: // commands in the same shell then still start the node and find its keys
		out.Env = map[string]string{"DELIBERD_AS": out.ID}
		out.Env["DELIBERD_CONFIG"], err = filepath.Abs(s.ConfigPath())
	case s.Cfg.CACert != "":
		var here string
		here, err = os.Getwd()
		out.Env["DELIBERD_CACERT"] = s.authoritiesFrom(here)
	}
	if err != nil {
		return err
	}
	return s.Show(out, func(w io.Writer) {
		cli.Facts(s.Err, "identity", identity, "node", s.nodeText())
		if out.Console.Principal != "" {
			fmt.Fprintf(s.Err, "\nName %s as an approver. ", out.Console.Principal)
			s.printApproving(s.Err, out.Console)
		}
		fmt.Fprintln(s.Err, "\nGive the program these variables. Where they are set, deliberd commands act as the program unless you add --as.")
		for _, name := range slices.Sorted(maps.Keys(out.Env)) {
			fmt.Fprintf(w, "export %s=%s\n", name, agentcall.Quote(out.Env[name]))
		}
	})
}
