package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// jargon maps words that a new reader would not understand to the field's own terms.
var jargon = map[string]string{
	`doors?`:                         "HTTP API",
	`guilty|proofs? of guilt`:        "equivocation",
	`liars?|hostile`:                 "Byzantine",
	`muted?`:                         "has signing disabled",
	`dumps?`:                         "signed snapshot",
	`strangers?`:                     "unauthenticated client",
	`newcomers?`:                     "joining node",
	`folders?`:                       "directory",
	`answers for`:                    "owns or manages",
	`an ask|one's|he|his|him`:        "a request, your or they",
	`stamps?|falls due`:              "timestamp or expires",
	`believes?`:                      "trust",
	`takes? (it )?back|hand(ed)? in`: "withdraw or submit",
	`go(es)? on`:                     "continue",
	`speaks?`:                        "supports or connects",
	`stands in`:                      "is included in",
	`for ever`:                       "permanently",
}

// helpTexts returns all help of the visible commands, methods and settings, by where it appears.
func helpTexts() map[string]string {
	texts := map[string]string{"deliberd.yaml": cli.ConfigText(cli.Defaults())}
	for method, d := range cli.Declared {
		texts["summary of "+method] = d.Summary
	}
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		path := c.CommandPath()
		texts["summary of "+path] = c.Short
		texts["help of "+path] = c.Use + "\n" + c.Long + "\n" + c.Example
		for _, g := range c.Groups() {
			texts["title of group "+g.ID] = g.Title
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				texts[path+" --"+f.Name] = f.Usage
			}
		})
		for _, sub := range c.Commands() {
			if sub.IsAvailableCommand() {
				walk(sub)
			}
		}
	}
	walk((&app{&cli.App{}}).root())
	return texts
}

func TestHelpIsCompleteAndFreeOfJargon(t *testing.T) {
	t.Parallel()
	texts := helpTexts()
	for where, text := range texts {
		if text == "" {
			t.Errorf("%s is empty, want a description", where)
		}
	}
	for words, plain := range jargon {
		pattern := regexp.MustCompile(`(?i)\b(` + words + `)\b`)
		for where, text := range texts {
			if found := pattern.FindString(text); found != "" {
				t.Errorf("%s says %q, want %q", where, found, plain)
			}
		}
	}
}

func TestTheHelpIsShortAndEveryCommandCanStillBeFound(t *testing.T) {
	s := newShell(t)
	short := s.ok("--help")
	if n := strings.Count(short, "\n"); n > 50 || short != s.ok("help") || short != s.ok() {
		t.Errorf("the help has %d lines, or differs from `help` or from no arguments:\n%s", n, short)
	}
	root := (&app{&cli.App{}}).root()
	for _, group := range everyday {
		for _, name := range group.commands {
			if cmd, _, _ := root.Find([]string{name}); cmd == root {
				t.Errorf("the help lists %s, which is no command", name)
			}
		}
	}
	all, completions, pages := s.ok("help", "all"), s.ok("__complete", ""), manPages(root, time.Time{})
	for _, cmd := range root.Commands() {
		listed := strings.Contains(all, "\n  "+cmd.Name()+" ") && strings.Contains(completions, cmd.Name()+"\t")
		if cmd.IsAvailableCommand() && (!listed || pages[manName(cmd)] == "") {
			t.Errorf("%s is missing from `help all`, the completions or the man pages", cmd.Name())
		}
	}
	if got, want := s.ok("help", "agora", "vote"), s.ok("agora", "vote", "--help"); got != want {
		t.Errorf("help agora vote prints\n%s\nand --help\n%s", got, want)
	}
	if got := s.ok("__complete", "help", "a"); !strings.Contains(got, "all\t") || !strings.Contains(got, "agora\t") {
		t.Errorf("help completes %q", got)
	}
}
