package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/internal/testkit/releases/surface"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// withFullHelp runs the program in this process. Its help shows hidden commands
// and flags too, and each flag's type instead of a word from its description.
func withFullHelp(ctx context.Context, in io.Reader, out io.Writer, args ...string) error {
	var errs bytes.Buffer
	root := (&app{&cli.App{In: in, Out: out, Err: &errs}}).root()
	unhide(root)
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(&errs)
	if err := root.ExecuteContext(ctx); err != nil {
		return fmt.Errorf("%w: %s", err, &errs)
	}
	return nil
}

func unhide(c *cobra.Command) {
	c.Hidden, c.Deprecated = false, ""
	for _, flags := range []*pflag.FlagSet{c.Flags(), c.PersistentFlags()} {
		flags.VisitAll(func(f *pflag.Flag) { f.Hidden, f.Usage = false, "text" })
	}
	for _, child := range c.Commands() {
		unhide(child)
	}
}

func TestEveryReleasedCommandFlagMethodRouteToolAndSettingStillExists(t *testing.T) {
	t.Parallel()
	today, err := surface.Read(t.Context(), withFullHelp)
	if err != nil {
		t.Fatal(err)
	}
	releases, err := surface.Releases()
	if err != nil {
		t.Fatal(err)
	}
	for name, release := range releases {
		breaks := surface.Breaks(release, today)
		for _, e := range surface.Exceptions {
			if e.Release != name {
				continue
			}
			before := len(breaks)
			if breaks = slices.DeleteFunc(breaks, func(b string) bool { return strings.HasPrefix(b, e.Break) }); len(breaks) == before {
				t.Errorf("release %s: the exception %q matches no break; remove it", name, e.Break)
			}
		}
		if len(breaks) > 0 {
			t.Errorf("programs written against release %s break; keep the old names beside the new ones:\n%s", name, strings.Join(breaks, "\n"))
		}
	}
}
