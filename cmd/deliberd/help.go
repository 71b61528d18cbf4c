package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

const introduction = `deliberd lets AI agents propose actions, agents and people decide on them, and
anybody verify the result offline, even if a server lies. This one program runs the
nodes of a cluster, and is their client.`

const conventions = `Flags override environment variables (such as DELIBERD_HTTP), which override
deliberd.yaml. Every command accepts --json, and --field to print one value.

Exit codes: 0 success, 1 refused or failed, 2 invalid usage or configuration.`

const examples = `  deliberd dev --demo --exit            # see an approval, a close round and their proofs
  deliberd hook install claude-code     # make a coding agent wait for your approval
  deliberd inbox --as kim               # decide on the calls that wait for kim
  deliberd proof verify call.proof --trust genesis.json`

const helpAboutHelp = `Explain a command or an error code, print a page of the manual, or search it.

"all" lists the commands, and "topics" the manual's pages. A topic is a page, a section
as PAGE#SECTION, or an error code. If a command has a page's name, put guide/ or
reference/ before it to get the page. Any other words are searched for in the manual.`

const helpExamples = `  deliberd help agora vote
  deliberd help getting-started
  deliberd help reference/agora
  deliberd help recovery#signing-again
  deliberd help late_key
  deliberd help rotate a key`

// everyday is what the short help lists, in the order of a decision. "help all" lists every command.
var everyday = []struct {
	title    string
	commands []string
}{
	{"Agents propose:", []string{"hook", "exec", "gate", "sdk"}},
	{"Agents and people decide:", []string{"inbox", "approve", "reject", "console", "agora", "round", "ask"}},
	{"Anybody verifies:", []string{"activity", "proof", "evidence"}},
	{"Run and test a cluster:", []string{"dev", "init", "run", "status", "agent", "jepsen"}},
}

var everydayFlags = []string{"as", "config", "field", "json", "node"}

// shortenHelp makes the program's own help list only the everyday commands. The others are not
// marked as hidden, because that would also remove them from completion and the man pages.
func (a *app) shortenHelp(root *cobra.Command) {
	var names []string
	for _, group := range everyday {
		names = append(names, group.commands...)
	}
	root.Annotations = map[string]string{cli.EverydayNote: strings.Join(names, " ")}
	full := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if cmd != root {
			full(cmd, args)
			pointToPages(cmd)
			return
		}
		printShortHelp(root.OutOrStdout(), root)
	})
	root.SetHelpCommand(&cobra.Command{
		Use:     "help [COMMAND... | TOPIC | WORD... | all | topics]",
		Short:   "Explain a command or an error code, print a page of the manual, or search it",
		Long:    helpAboutHelp,
		Example: helpExamples,

		PersistentPreRunE: cli.WithoutSettings,
		ValidArgsFunction: completeTopic,
		RunE: func(_ *cobra.Command, topic []string) error {
			show := root.HelpFunc()
			if len(topic) > 0 && topic[0] == "all" {
				show, topic = full, nil
			}
			if unknown, ok := cli.FindUnknownTopic(root, topic); ok {
				return a.consultManual(topic, unknown)
			}
			cmd, _, err := root.Find(topic)
			if err != nil {
				return err
			}
			cmd.InitDefaultHelpFlag()
			cmd.InitDefaultVersionFlag()
			show(cmd, nil)
			return nil
		},
	})
}

func printShortHelp(w io.Writer, root *cobra.Command) {
	fmt.Fprintf(w, "%s\n\nUsage:\n  deliberd [command]\n\nExamples:\n%s\n", introduction, examples)
	summaries := map[string]string{}
	for _, cmd := range root.Commands() {
		summaries[cmd.Name()] = cmd.Short
	}
	for _, group := range everyday {
		fmt.Fprintf(w, "\n%s\n", group.title)
		for _, name := range group.commands {
			fmt.Fprintf(w, "  %-9s %s\n", name, summaries[name])
		}
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, name := range everydayFlags {
		flags.AddFlag(root.PersistentFlags().Lookup(name))
	}
	fmt.Fprintf(w, "\nFlags:\n%s\n", flags.FlagUsages())
	fmt.Fprintln(w, `"deliberd help all" lists all commands and flags. "deliberd help COMMAND" explains one.`)
	fmt.Fprintln(w, `"deliberd help topics" lists the manual. "deliberd help WORD..." searches it, or explains an error code.`)
}

func completeTopic(help *cobra.Command, path []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var topics []cobra.Completion
	if len(path) == 0 {
		for _, topic := range manualTopics(openManual(help.Root()), begun) {
			if strings.HasPrefix(topic.Topic, begun) {
				topics = append(topics, cobra.CompletionWithDesc(topic.Topic, topic.Title))
			}
		}
	}
	parent, rest, err := help.Root().Find(path)
	if err != nil || len(rest) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() && strings.HasPrefix(cmd.Name(), begun) {
			topics = append(topics, cobra.CompletionWithDesc(cmd.Name(), cmd.Short))
		}
	}
	return topics, cobra.ShellCompDirectiveNoFileComp
}
