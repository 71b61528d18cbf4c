//go:build e2e

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"runtime"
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
	release, err := surface.Released()
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "linux" { // the jepsen commands exist only there
		maps.DeleteFunc(release, func(item string, _ surface.Facts) bool {
			return strings.HasPrefix(item, "command deliberd jepsen")
		})
	}
	if breaks := surface.Breaks(release, today); len(breaks) > 0 {
		t.Errorf("programs that follow the last release's docs would break:\n%s\n"+
			"If that is deliberate, give the upgrade step in CHANGELOG.md and edit %s.",
			strings.Join(breaks, "\n"), surface.ReleasedFile)
	}
}
