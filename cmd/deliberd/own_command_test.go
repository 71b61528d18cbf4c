package main

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

func TestTheHookFindsTheSameSubcommandAsTheProgram(t *testing.T) {
	root := (&app{&cli.App{}}).root()
	approve, _, _ := root.Find([]string{"approve"})
	leading := []string{"", "-", "--", "-x", "-xy", "--unknown"}
	for _, flags := range []*pflag.FlagSet{root.PersistentFlags(), approve.Flags()} {
		flags.VisitAll(func(f *pflag.Flag) { leading = append(leading, "--"+f.Name, "--"+f.Name+"=1") })
	}
	for _, word := range leading {
		words := []string{"deliberd", word, "reject", "approve", "01JD"}
		want, _, _ := root.Find(words[1:])
		if got := words[agentcall.OwnSubcommand(words)]; got != want.Name() {
			t.Errorf("%q runs %s, but the hook reads %s", words, want.Name(), got)
		}
	}
}
