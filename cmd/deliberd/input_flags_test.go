package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
)

func eachFlag(c *cobra.Command, visit func(*cobra.Command, *pflag.Flag)) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) { visit(c, f) })
	for _, child := range c.Commands() {
		eachFlag(child, visit)
	}
}

func TestNoFlagHasARawType(t *testing.T) {
	t.Parallel()
	eachFlag((&app{&cli.App{}}).root(), func(c *cobra.Command, f *pflag.Flag) {
		if flags.Raw(f) && !slices.Contains([]string{"string", "stringArray"}, f.Value.Type()) {
			t.Errorf("%s --%s is a raw %s; declare it with package cmd/deliberd/internal/flags", c.CommandPath(), f.Name, f.Value.Type())
		}
	})
}

// enumeration matches the help of a flag that lists its keywords, as in "format: pdf, csv or otel".
var enumeration = regexp.MustCompile(`: ((?:[a-z_-]+, )*[a-z_-]+,? or [a-z_-]+)(?:$|;| \()`)

func TestEveryKeywordThatHelpListsIsTakenInCapitals(t *testing.T) {
	t.Parallel()
	checked := 0
	eachFlag((&app{&cli.App{}}).root(), func(c *cobra.Command, f *pflag.Flag) {
		m := enumeration.FindStringSubmatch(f.Usage)
		if m == nil || slices.ContainsFunc(cli.Knobs, func(k cli.Knob) bool { return k.Flag() == f.Name }) { // settings fold their own
			return
		}
		for _, word := range strings.Fields(strings.NewReplacer(",", "", " or ", " ").Replace(m[1])) {
			if err := c.ParseFlags([]string{"--" + f.Name, strings.ToUpper(word)}); err != nil {
				t.Fatal(err)
			}
			if cli.FoldKeywords(c, nil); !strings.Contains(f.Value.String(), word) {
				t.Errorf("%s --%s does not take %s; declare its keywords with flags.Keywords", c.CommandPath(), f.Name, strings.ToUpper(word))
			}
			checked++
		}
	})
	if checked < 50 {
		t.Errorf("only %d keywords were found in the help", checked)
	}
}
