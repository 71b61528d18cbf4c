package decidecmd

// A call's change is printed in full, after its command. Every line begins with our own words or an indent, so no
// subject or path can pose as another line.

import (
	"fmt"
	"io"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func printCallChange(w io.Writer, c *toolcall.Change) {
	if c == nil {
		return
	}
	fmt.Fprintln(w, "\nWhat it changes, as the requester says (the cluster cannot check this):")
	if c.Held != "" {
		printBlock(w, "held part", c.Held)
	}
	for _, push := range c.Pushes {
		printPush(w, push)
	}
	if lost := uint64(len(c.Lost)) + c.MoreLost; lost > 0 {
		fmt.Fprintf(w, "  loses what git cannot restore, in %s:\n", cli.Counted(lost, "file"))
	}
	for _, loss := range c.Lost {
		fmt.Fprintf(w, "    %s (%s, %s)\n", toolcall.Name(loss.Path), toolcall.Name(loss.State), cli.Size(loss.Bytes))
	}
	fmt.Fprint(w, cli.Yes(c.MoreLost > 0, "    and "+cli.Counted(c.MoreLost, "unlisted file")+"\n"))
	fmt.Fprint(w, cli.Yes(c.MayLoseMore, "    This list may be incomplete.\n"))
	const cut = " (only the beginning)"
	for _, s := range c.Scripts {
		name := "script " + toolcall.Name(s.Path) + ", SHA-256 " + toolcall.Name(s.SHA256)
		if s.Text == "" {
			fmt.Fprintf(w, "  %s: its text is not shown\n", name)
		} else {
			printBlock(w, name+cli.Yes(s.Cut, cut), strings.TrimSuffix(s.Text, "\n"))
		}
	}
	for _, d := range c.Diffs {
		printBlock(w, "difference in "+toolcall.Name(d.Path)+cli.Yes(d.Cut, cut), strings.TrimSuffix(d.Text, "\n"))
	}
}

func printPush(w io.Writer, p toolcall.Push) {
	if p.Unknown != "" {
		fmt.Fprintf(w, "  git cannot tell what this pushes, and it may move any branch: %s\n", toolcall.Escape(p.Unknown))
	}
	if p.Remote != "" || p.URL != "" {
		fmt.Fprintf(w, "  remote %s%s\n", cli.Yes(p.Remote != "", toolcall.Name(p.Remote)+", "), toolcall.Escape(p.URL))
	}
	if p.Server != "" || p.Repository != "" {
		fmt.Fprintf(w, "  valid for %s on the server %s\n", toolcall.Name(p.Repository), toolcall.Name(p.Server))
	}
	for _, u := range p.Updates {
		fmt.Fprintf(w, "    %s%s\n", u.Summary(), cli.Yes(u.Shared, " (shared)"))
		fmt.Fprintf(w, "      ref %s: %s → %s\n", toolcall.Name(u.Ref), toolcall.Name(u.Old), toolcall.Name(u.New))
		printCommits(w, "REMOVES", u.Dropped, u.MoreDropped)
		printCommits(w, "adds", u.Commits, u.MoreCommits)
		printCommits(w, "points to", u.PointsTo, 0)
	}
}

func printCommits(w io.Writer, verb string, commits []toolcall.Commit, more uint64) {
	for _, c := range commits {
		fmt.Fprintf(w, "      %s %s %s%s\n", verb, toolcall.ShortID(c.ID), toolcall.Name(c.Subject),
			cli.Yes(c.Author != "", " by "+toolcall.Name(c.Author)))
		for _, file := range c.Files {
			fmt.Fprintf(w, "        %s\n", toolcall.Name(file))
		}
		fmt.Fprint(w, cli.Yes(c.MoreFiles > 0, "        and "+cli.Counted(c.MoreFiles, "unlisted file")+"\n"))
	}
	fmt.Fprint(w, cli.Yes(more > 0, "      "+verb+" "+cli.Counted(more, "unlisted commit")+"\n"))
}
