package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Exit codes.
const (
	exitDone    = 0
	exitRefused = 1 // the cluster refused, a check failed, or something broke
	exitUsage   = 2 // the command line or the configuration is wrong
)

// app is one run of the program: its streams and its settings.
type app struct {
	in       io.Reader
	out, err io.Writer
	json     bool
	flags    settings
	cfg      settings // what counts, once loaded
	timeout  time.Duration
	unsigned bool          // --unsigned: the command's action will never be attested
	level    slog.LevelVar // of the node's log
	warned   []string      // warnings printed so far

	config        string // --config
	configMayLack bool   // it may name a file that does not exist yet
}

// run is the whole program but for the process around it.
func run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	a := &app{in: in, out: out, err: errs}
	root := a.root()
	root.SetArgs(args)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errs)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exitDone
	}
	if strings.HasPrefix(err.Error(), "unknown command") {
		err = usage("%s; `deliberd help` lists the commands", err)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		err = interrupted(ctx, err)
	}
	a.json = a.json || wantsJSON(args)
	return a.fail(err)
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
and decide. It is also the cluster's command-line client.

Flags override environment variables (such as DELIBERD_HTTP), which override
deliberd.yaml. Every command accepts --json.

Exit codes: 0 success, 1 refused or failed, 2 invalid usage or configuration.`,
		Example:           "  deliberd dev --demo --exit\n  deliberd init && deliberd run\n  deliberd status --json",
		Version:           thisVersion().String(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.load(cmd) },
	}
	root.SetVersionTemplate("deliberd {{.Version}}\n")
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return flagError(err) })
	f := root.PersistentFlags()
	f.BoolVar(&a.json, "json", false, "print results and errors as JSON")
	f.StringVar(&a.config, "config", "", "configuration file (default ./deliberd.yaml, if it exists)")
	f.DurationVar(&a.timeout, "timeout", 30*time.Second, "time limit for a request to the cluster")
	a.clientFlags(f)
	root.AddGroup(&cobra.Group{ID: "node", Title: "Run and manage nodes:"}, &cobra.Group{ID: "people", Title: "Manage identities and access:"},
		&cobra.Group{ID: "decide", Title: "Make decisions:"}, &cobra.Group{ID: "check", Title: "Check, prove and test:"})
	for group, commands := range map[string][]*cobra.Command{
		"node":   {a.devCommand(), a.initCommand(), a.runCommand(), a.inviteCommand(), a.approveCommand(), a.operatorCommand(), a.joinCommand(), a.removeCommand(), a.upgradeCommand(), a.statusCommand(), a.doctorCommand(), a.peersCommand(), a.guiltCommand(), a.recoverCommand(), a.retentionCommand(), a.backupCommand(), a.restoreCommand(), a.genesisCommand()},
		"people": {a.agentCommand(), a.orLocal(a.consoleCommand()), a.tokenCommand(), a.reputationCommand()},
		"decide": {a.orLocal(a.inboxCommand()), a.askCommand(), a.orLocal(a.acpCommand()), a.agoraCommand(), a.roundCommand(), a.bounceCommand(), a.coalitionCommand(), a.packCommand(), a.mintCommand(), a.stewardCommand(), a.orLocal(a.webhookCommand()), a.mcpCommand(), a.gateCommand(), a.callCommand()},
		"check":  {a.constitutionCommand(), a.semanticsCommand(), a.evalCommand(), a.evidenceCommand(), a.proofCommand(), a.archiveCommand(), a.configCommand(), a.simCommand(), a.benchCommand(), a.jepsenCommand()},
		"":       {a.versionCommand(), a.completionCommand(), a.manCommand()},
	} {
		for _, c := range commands {
			c.GroupID = group
			root.AddCommand(c)
		}
	}
	a.adopt(root)
	return root
}

// flagError says what a flag wants instead of how Go failed to read it.
func flagError(err error) error {
	var wrong *pflag.InvalidValueError
	var unknown *pflag.NotExistError
	if errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "" {
		return &usageError{err.Error(), "add --help to see the flags; an argument that begins with - goes after all flags and --"}
	}
	if !errors.As(err, &wrong) {
		return usage("%s", err)
	}
	return usage("--%s is %q, %s", wrong.GetFlag().Name, wrong.GetValue(), wrong.Unwrap())
}

// group makes a command that only holds others.
func group(use, short, example string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Example: example, RunE: func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return usage("%s has no command %q; `%s --help` lists them", cmd.CommandPath(), args[0], cmd.CommandPath())
		}
		return cmd.Help()
	}}
	c.AddCommand(commands...)
	return c
}

// args checks the number of arguments and names what is missing.
func args(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		switch {
		case len(given) < len(names):
			return usage("%s needs %s", cmd.CommandPath(), strings.Join(names[len(given):], " and "))
		case len(given) > len(names):
			return usage("%s takes no argument %q", cmd.CommandPath(), given[len(names)])
		}
		return nil
	}
}

// maybe is [args] with a last argument that may be left out.
func maybe(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if len(given) == len(names)-1 {
			return nil
		}
		return args(names...)(cmd, given)
	}
}
