// Package cli is what all commands of deliberd share: the settings, the connection to a
// cluster, the reading of arguments and files, and the form of results and errors.
package cli

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
)

// Exit codes.
const (
	ExitDone    = 0
	ExitRefused = 1 // the cluster refused, a check failed, or something broke
	ExitUsage   = 2 // the command line or the configuration is wrong
)

// Exit ends a command that has said all there is to say with this exit code.
type Exit int

func (e Exit) Error() string { return fmt.Sprint("exit code ", int(e)) }

// App is one run of the program: its streams and its settings.
type App struct {
	CommandLine []string // without the program's name

	In        io.Reader
	Out, Err  io.Writer
	JSON      bool
	Flags     Settings
	Cfg       Settings // what counts, once loaded
	Timeout   time.Duration
	Unsigned  bool          // --unsigned: the command's action will never be attested
	Level     slog.LevelVar // of the node's log
	Unchanged bool          // the command has found its result in place
	Answering bool          // the command reads only in order to send an answer, which needs a leader
	warned    []string      // warnings printed so far
	field     selection     // --field

	Commands map[string]string // the command that calls each method
	// AllCommands builds the whole command tree, if [App.Adopt] has been given only a part of it.
	AllCommands func() *cobra.Command

	Config        string // --config
	ConfigMayLack bool   // it may name a file that does not exist yet
	Team          Team   // zero unless the settings are those of a joined team

	PassphraseFile string                      // --passphrase-file
	unlocked       map[string]*client.Identity // by path
}

// WithoutSettings is the PersistentPreRunE of commands that work whatever the configuration holds.
func WithoutSettings(*cobra.Command, []string) error { return nil }

// Group makes a command that only holds others.
func Group(use, short, example string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Example: example, RunE: func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommand(cmd, args[0])
		}
		return cmd.Help()
	}}
	c.AddCommand(commands...)
	return c
}

// Args checks the number of arguments and names what is missing.
func Args(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		switch {
		case len(given) < len(names):
			return Usage("%s needs %s", cmd.CommandPath(), strings.Join(names[len(given):], " and "))
		case len(given) > len(names):
			return Usage("%s takes no argument %q", cmd.CommandPath(), given[len(names)])
		}
		return nil
	}
}

// Maybe is [Args] with a last argument that may be left out.
func Maybe(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if len(given) == len(names)-1 {
			return nil
		}
		return Args(names...)(cmd, given)
	}
}

// The groups in which the program's help lists the top-level commands.
const (
	GroupNode   = "node"
	GroupPeople = "people"
	GroupDecide = "decide"
	GroupCheck  = "check"
)

// InGroup puts top-level commands into a group of the help.
func InGroup(id string, commands ...*cobra.Command) []*cobra.Command {
	for _, c := range commands {
		c.GroupID = id
	}
	return commands
}
