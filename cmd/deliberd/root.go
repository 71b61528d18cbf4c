package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/labcmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
)

type app struct{ *cli.App }

// run is the whole program but for the process around it.
func run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	out, errs = cli.Screen(out), cli.Screen(errs)
	a := &app{&cli.App{In: in, Out: out, Err: errs}}
	root := a.root()
	root.SetArgs(args)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errs)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return cli.ExitDone
	}
	if code, ok := errors.AsType[cli.Exit](err); ok {
		return int(code)
	}
	if strings.HasPrefix(err.Error(), "unknown command") {
		err = cli.Usage("%s; `deliberd help` lists the commands", err)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		err = a.Interrupted(ctx, err)
	}
	a.JSON = a.JSON || wantsJSON(args)
	return a.Fail(err)
}

// wantsJSON looks for --json where flags could not be read.
func wantsJSON(args []string) bool {
	for _, arg := range args {
		if arg == "--json" || arg == "--json=true" {
			return true
		}
	}
	return false
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "deliberd",
		Short: "A cluster in which agents and people make decisions that anyone can verify",
		Long: `deliberd runs a node of a cluster in which agents and people propose, argue, vote
and decide. It is also the cluster's command-line client. Every node serves a web
console, and rooms in which people plan together; "deliberd dev" prints the address.

Flags override environment variables (such as DELIBERD_HTTP), which override
deliberd.yaml. Every command accepts --json.

Exit codes: 0 success, 1 refused or failed, 2 invalid usage or configuration.`,
		Example:           "  deliberd dev --demo --exit\n  deliberd init && deliberd run\n  deliberd status --json",
		Version:           cli.ThisVersion().String(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.Load(cmd) },
	}
	root.SetVersionTemplate("deliberd {{.Version}}\n")
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return flagError(err) })
	f := root.PersistentFlags()
	f.BoolVar(&a.JSON, "json", false, "print results and errors as JSON")
	f.StringVar(&a.Config, "config", "", "configuration file (default ./deliberd.yaml, if it exists)")
	f.DurationVar(&a.Timeout, "timeout", 30*time.Second, "time limit for a request to the cluster")
	f.StringVar(&a.PassphraseFile, "passphrase-file", "", "file with the passphrase of an encrypted identity, or - for standard input (default: ask at the terminal)")
	a.ClientFlags(f)
	root.AddGroup(
		&cobra.Group{ID: cli.GroupNode, Title: "Run and manage nodes:"},
		&cobra.Group{ID: cli.GroupPeople, Title: "Manage identities and access:"},
		&cobra.Group{ID: cli.GroupDecide, Title: "Make decisions:"},
		&cobra.Group{ID: cli.GroupCheck, Title: "Check, prove and test:"},
	)
	root.AddCommand(clustercmd.Commands(a.App, decidecmd.AgentCommands(a.App)...)...)
	root.AddCommand(decidecmd.Commands(a.App)...)
	root.AddCommand(coalitioncmd.Commands(a.App)...)
	root.AddCommand(toolcmd.Commands(a.App)...)
	root.AddCommand(labcmd.Commands(a.App)...)
	root.AddCommand(cli.InGroup(cli.GroupDecide, a.CallCommand())...)
	root.AddCommand(a.versionCommand(), a.completionCommand(), a.manCommand())
	a.Adopt(root, idKinds)
	return root
}

// flagError says what a flag wants instead of how Go failed to read it.
func flagError(err error) error {
	var wrong *pflag.InvalidValueError
	var unknown *pflag.NotExistError
	if errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "" {
		return &cli.UsageError{Message: err.Error(), Fix: "add --help to see the flags; an argument that begins with - goes after all flags and --"}
	}
	if !errors.As(err, &wrong) {
		return cli.Usage("%s", err)
	}
	return cli.Usage("--%s is %q, %s", wrong.GetFlag().Name, wrong.GetValue(), wrong.Unwrap())
}
