package main

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/activitycmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/coalitioncmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/labcmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/ssocmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
)

type app struct{ *cli.App }

// run is the whole program but for the process around it.
func run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	out, errs = cli.Screen(out), cli.Screen(errs)
	a := &app{&cli.App{In: in, Out: out, Err: errs, CommandLine: args}}
	root := a.rootFor(args)
	root.SetArgs(args)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errs)
	root.InitDefaultHelpCmd()
	err := cli.UnknownCommand(root, args)
	if err == nil {
		err = cli.OrMistypedCommand(root.ExecuteContext(ctx), root, args)
	}
	if missing := a.EndSelection(); missing != nil {
		code := a.Fail(missing)
		if err == nil {
			return code
		}
	}
	if err == nil {
		return cli.ExitDone
	}
	if code, ok := errors.AsType[cli.Exit](err); ok {
		return int(code)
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

// rootFor returns the commands that a command line needs. An agent runs the hook before every
// tool call, and building all commands would take a fifth of that run.
func (a *app) rootFor(args []string) *cobra.Command {
	var only *cobra.Command
	switch {
	case len(args) > 1 && args[0] == "hook" && (args[1] == "run" || args[1] == "send"):
		only = toolcmd.HookRun(a.App)
	case len(args) > 0 && args[0] == "version":
		only = a.versionCommand()
	default:
		return a.root()
	}
	root := a.emptyRoot()
	root.AddCommand(only)
	a.Adopt(root, idKinds)
	a.AllCommands = (&app{&cli.App{}}).root // not of a, whose parsed flags it would reset
	return root
}

// root returns all commands.
func (a *app) root() *cobra.Command {
	root := a.emptyRoot()
	underAgent := append(decidecmd.AgentCommands(a.App), clustercmd.InviteCommand(a.App, toolcmd.TeamPolicy))
	root.AddCommand(clustercmd.Commands(a.App, underAgent...)...)
	root.AddCommand(decidecmd.Commands(a.App)...)
	root.AddCommand(decidecmd.ApproveCommands(a.App, clustercmd.ApproveCommand(a.App), requestID)...)
	root.AddCommand(coalitioncmd.Commands(a.App)...)
	root.AddCommand(toolcmd.Commands(a.App)...)
	root.AddCommand(ssocmd.Commands(a.App)...)
	hooks := activitycmd.Hooks{Flags: toolcmd.InstalledFlags, Send: toolcmd.SendAll}
	root.AddCommand(cli.InGroup(cli.GroupCheck, activitycmd.Command(a.App, hooks))...)
	root.AddCommand(labcmd.Commands(a.App)...)
	root.AddCommand(cli.InGroup(cli.GroupDecide, a.OrTeam(a.CallCommand()))...)
	root.AddCommand(a.versionCommand(), a.completionCommand(), a.manCommand())
	a.Adopt(root, idKinds)
	return root
}

// emptyRoot has the help and the flags that all commands share.
func (a *app) emptyRoot() *cobra.Command {
	root := &cobra.Command{
		Use:               "deliberd",
		Short:             "Agents propose, agents and people decide, and anybody verifies the result",
		Long:              introduction + "\n\n" + conventions,
		Example:           examples,
		Args:              cobra.ArbitraryArgs, // cli.UnknownCommand has checked them
		Version:           cli.ThisVersion().String(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.Load(cmd) },
	}
	root.SetVersionTemplate("deliberd {{.Version}}\n")
	root.SetFlagErrorFunc(cli.FlagError)
	a.shortenHelp(root)
	f := root.PersistentFlags()
	f.BoolVar(&a.JSON, "json", false, "print results and errors as JSON")
	a.FieldFlag(f)
	f.StringVar(&a.Config, "config", "", "configuration file (default ./deliberd.yaml, if it exists)")
	f.DurationVar(&a.Timeout, "timeout", cli.DefaultTimeout, "time limit for a request to the cluster")
	f.StringVar(&a.PassphraseFile, "passphrase-file", "", "file with the passphrase of an encrypted identity, or - for standard input (default: ask at the terminal)")
	a.ClientFlags(f)
	root.AddGroup(
		&cobra.Group{ID: cli.GroupDecide, Title: "Make decisions:"},
		&cobra.Group{ID: cli.GroupCheck, Title: "Check, prove and test:"},
		&cobra.Group{ID: cli.GroupPeople, Title: "Manage identities and access:"},
		&cobra.Group{ID: cli.GroupNode, Title: "Run and manage nodes:"},
	)
	return root
}
