package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// typo is a usage error whose advice is a suggestion. [App.Fail] prints it on one line.
type typo struct{ *UsageError }

func (t typo) Unwrap() error { return t.UsageError }

// suggest is the error for an unknown word. Each of meant is shown after prefix; without any, fix is the advice.
func suggest(message, fix, prefix string, meant []string) error {
	if len(meant) == 0 {
		return &UsageError{Message: message, Fix: fix}
	}
	return typo{&UsageError{Message: message, Fix: "did you mean `" + prefix + strings.Join(meant, "` or `"+prefix) + "`?"}}
}

// UnknownCommand returns an error if a command line has a word where only a subcommand may stand.
// It is checked before the flags, which belong to the command that was meant.
func UnknownCommand(root *cobra.Command, args []string) error {
	cmd, word, ok := afterCommand(root, args)
	if !ok || takesArguments(cmd) || strings.HasPrefix(word, cobra.ShellCompRequestCmd) {
		return nil
	}
	return unknownCommand(cmd, word)
}

// OrMistypedCommand replaces the usage error of a command that takes both arguments and
// subcommands, if its first argument resembles a subcommand.
func OrMistypedCommand(err error, root *cobra.Command, args []string) error {
	cmd, word, ok := afterCommand(root, args)
	if _, usage := errors.AsType[*UsageError](err); !usage || !ok || !ResemblesSubcommand(cmd, word) {
		return err
	}
	return unknownCommand(cmd, word)
}

// UnknownTopic is a word after the command help that stands where only a subcommand of Parent could.
type UnknownTopic struct {
	Parent *cobra.Command
	Word   string
}

// FindUnknownTopic is [UnknownCommand] for the arguments of the command help.
func FindUnknownTopic(root *cobra.Command, topic []string) (UnknownTopic, bool) {
	cmd, word, ok := afterCommand(root, topic)
	return UnknownTopic{cmd, word}, ok
}

// Commands returns the commands that may be meant, without the program's name.
func (u UnknownTopic) Commands() (meant []string) {
	for _, name := range meantBelow(u.Parent, u.Word) {
		meant = append(meant, u.path()+name)
	}
	return meant
}

func (u UnknownTopic) path() string {
	return strings.TrimPrefix(u.Parent.CommandPath()+" ", u.Parent.Root().Name()+" ")
}

// Err is the error if the manual has nothing on the topic either. It suggests a command, or else one of others.
func (u UnknownTopic) Err(topic, others []string) error {
	help := u.Parent.Root().Name() + " help "
	meant := u.Commands()
	if meant == nil && !u.Parent.HasParent() {
		meant = nearest(u.Word, others)
	}
	message := fmt.Sprintf("unknown command or topic %.80q", strings.Join(topic, " "))
	fix := "search with fewer or other words; `" + help + "topics` lists the manual's pages, and " + listAdvice(u.Parent)
	return suggest(message, fix, help, meant)
}

func unknownCommand(parent *cobra.Command, word string) error {
	prefix := parent.CommandPath() + " "
	typed := strings.TrimPrefix(prefix, parent.Root().Name()+" ") + word
	return suggest(fmt.Sprintf("unknown command %.80q", typed), listAdvice(parent), prefix, meantBelow(parent, word))
}

func listAdvice(parent *cobra.Command) string {
	if !parent.HasParent() {
		return "`" + parent.Name() + " help all` lists the commands"
	}
	return "`" + parent.CommandPath() + " --help` lists its commands"
}

// EverydayNote is the annotation that lists a command's most used subcommands, separated by spaces.
const EverydayNote = "everyday"

// ResemblesSubcommand reports whether an argument may be a mistyped subcommand of cmd.
func ResemblesSubcommand(cmd *cobra.Command, word string) bool {
	return nearest(word, subcommands(cmd)) != nil
}

// meantBelow also finds a command whose group was left out, such as "agora vote" for "vote".
// If too many groups have it, only the everyday ones count.
func meantBelow(parent *cobra.Command, word string) []string {
	var nested []string
	for _, group := range parent.Commands() {
		if group.IsAvailableCommand() && slices.Contains(subcommands(group), word) {
			nested = append(nested, group.Name()+" "+word)
		}
	}
	if len(nested) > maxSuggestions {
		all := nested
		nested = nil
		for group := range strings.FieldsSeq(parent.Annotations[EverydayNote]) {
			if slices.Contains(all, group+" "+word) {
				nested = append(nested, group+" "+word)
			}
		}
	}
	meant := append(nested, nearest(word, subcommands(parent))...)
	return meant[:min(len(meant), maxSuggestions)]
}

func subcommands(parent *cobra.Command) (names []string) {
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() || cmd.Name() == "help" {
			names = append(names, cmd.Name())
		}
	}
	return names
}

// takesArguments reports whether a command's usage line names an argument before "--".
func takesArguments(cmd *cobra.Command) bool {
	before, _, _ := strings.Cut(strings.ReplaceAll(cmd.Use, "[flags]", ""), " -- ")
	return len(strings.Fields(before)) > 1
}

// afterCommand returns the command that a line names, if it has subcommands, and the first
// argument after it. An unknown flag ends the search, because that word may be its value.
func afterCommand(root *cobra.Command, args []string) (cmd *cobra.Command, word string, ok bool) {
	cmd, rest, _ := root.Find(args) // its error is what this file reports better
	if !cmd.HasSubCommands() {
		return nil, "", false
	}
	cmd.InitDefaultHelpFlag() // which also merges the inherited flags
	for i := 0; i < len(rest); i++ {
		if !strings.HasPrefix(rest[i], "-") {
			return cmd, rest[i], !slices.Contains(subcommands(cmd), rest[i]) // Find overlooks one that follows --help
		}
		name, _, hasValue := strings.Cut(strings.TrimPrefix(rest[i], "--"), "=")
		flag := cmd.Flags().Lookup(name)
		if flag == nil {
			break
		}
		if !hasValue && flag.NoOptDefVal == "" {
			i++
		}
	}
	return nil, "", false
}

// FlagError suggests a flag for an unknown one, and says what a flag wants instead of how Go
// failed to read its value.
func FlagError(cmd *cobra.Command, err error) error {
	if wrong, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return Usage("--%s is %q, %s", wrong.GetFlag().Name, wrong.GetValue(), wrong.Unwrap())
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return Usage("%s", err)
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	if letters := unknown.GetSpecifiedShortnames(); letters != "" { // such as -json
		word, _, _ := strings.Cut(letters, "=")
		const fix = "add --help to see the flags; an argument that begins with - goes after all flags and --"
		if len(word) == 1 {
			names = nil // one letter is a typo away from too many names
		}
		return suggest(err.Error(), fix, "--", nearest(word, names))
	}
	return suggest(err.Error(), "", "--", nearest(unknown.GetSpecifiedName(), names))
}
