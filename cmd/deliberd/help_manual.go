package main

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/manual"
)

const (
	listTopics = "topics"
	maxHits    = 10
)

// lists are the topics that are neither commands nor in the manual.
var lists = []manual.Entry{
	{Topic: "all", Title: "List all commands and flags"},
	{Topic: listTopics, Title: "List the manual's pages"},
}

// openManual reserves the names of commands, which had them before the manual was in the program.
func openManual(root *cobra.Command) *manual.Manual {
	var taken []string
	for _, list := range lists {
		taken = append(taken, list.Topic)
	}
	for _, cmd := range root.Commands() {
		taken = append(append(taken, cmd.Name()), cmd.Aliases...)
	}
	return manual.Open(taken)
}

func manualTopics(m *manual.Manual, begun string) []manual.Entry {
	return slices.Concat(lists, m.Topics(begun))
}

// pointToPages ends the help of a top-level command with the pages that have its name, or the plural of it.
func pointToPages(cmd *cobra.Command) {
	if cmd.Parent() != cmd.Root() {
		return
	}
	m := openManual(cmd.Root())
	pages := slices.Concat(m.Named(cmd.Name()), m.Named(cmd.Name()+"s"))
	if len(pages) > 0 {
		fmt.Fprintln(cmd.OutOrStdout(), "\nIn the manual:")
	}
	for _, p := range pages {
		fmt.Fprintf(cmd.OutOrStdout(), "  %s%s   # %s\n", manual.Command, m.Topic(p, ""), p.Title)
	}
}

// consultManual answers a topic that is no command: with the list of pages, a text, or the result of a search.
func (a *app) consultManual(topic []string, unknown cli.UnknownTopic) error {
	m := openManual(unknown.Parent.Root())
	if len(topic) == 1 && topic[0] == listTopics {
		return a.showTopics(m)
	}
	if entry, ok := m.Find(topic[0], cli.TextWidth(a.Out)); ok && len(topic) == 1 {
		return a.Show(entry, func(w io.Writer) { fmt.Fprint(w, entry.Text) })
	}
	if name, anchor, ok := strings.Cut(topic[0], "#"); ok && len(topic) == 1 && m.Named(name) != nil {
		return unknownSection(m, name, anchor)
	}
	found := searchResult{Kind: "search", Query: strings.Join(topic, " "), Commands: []string{}}
	for _, name := range unknown.Commands() {
		found.Commands = append(found.Commands, manual.Command+name)
	}
	mistypedSubcommand := unknown.Parent.HasParent() && cli.ResemblesSubcommand(unknown.Parent, unknown.Word)
	if !mistypedSubcommand {
		found.Results = m.Search(found.Query, maxHits)
	}
	if found.Total > 0 {
		return a.Show(found, found.print)
	}
	var others []string
	for _, other := range manualTopics(m, "") {
		others = append(others, other.Topic)
	}
	return unknown.Err(topic, others)
}

// unknownSection is the error for PAGE#SECTION if no page of that name has the section, or several have.
func unknownSection(m *manual.Manual, name, anchor string) error {
	var pages []string
	for _, p := range m.Named(name) {
		pages = append(pages, "`"+manual.Command+m.Topic(p, "")+"`")
	}
	return &cli.UsageError{
		Message: fmt.Sprintf("%.80q does not name one section of the manual", name+"#"+anchor),
		Fix:     "print the whole page with " + strings.Join(pages, " or "),
	}
}

func (a *app) showTopics(m *manual.Manual) error {
	type topic struct {
		Topic string `json:"topic"`
		Title string `json:"title"`
	}
	var topics []topic
	var rows [][]string
	for _, part := range []string{".", "guide", "reference", "internals"} { // in the order of reading
		for _, p := range m.Pages {
			if path.Dir(p.Name) == part {
				topics, rows = append(topics, topic{p.Name, p.Title}), append(rows, []string{p.Name, p.Title})
			}
		}
	}
	return a.Show(map[string]any{"kind": listTopics, "topics": topics}, func(w io.Writer) {
		cli.Table(w, "", []string{"TOPIC", "TITLE"}, rows)
		fmt.Fprintln(w, "\n"+`"deliberd help TOPIC" prints a page. "deliberd help manual" lists the pages by task.`)
	})
}

// searchResult is what `help WORD...` has found.
type searchResult struct {
	Kind     string   `json:"kind"`
	Query    string   `json:"query"`
	Commands []string `json:"commands"` // those that explain the commands that resemble the query
	manual.Results
}

func (r searchResult) print(w io.Writer) {
	if len(r.Commands) > 0 {
		fmt.Fprintf(w, "If you mean a command: %s\n\n", strings.Join(r.Commands, ", or "))
	}
	what := fmt.Sprintf("%q", cli.Line(r.Query, 80))
	if r.Partial {
		what = "only a part of " + what
	}
	fmt.Fprintf(w, "Found %s in %s of the manual", what, cli.Counted(r.Total, "section"))
	if r.Total > len(r.Hits) {
		fmt.Fprintf(w, "; these are the best %d", len(r.Hits))
	}
	fmt.Fprintln(w, ":")
	width := cli.TextWidth(w)
	for _, hit := range r.Hits {
		fmt.Fprintf(w, "\n%s\n", hit.Title)
		if hit.Excerpt != "" {
			fmt.Fprintf(w, "  %s\n", cli.Line(hit.Excerpt, width-2))
		}
		fmt.Fprintf(w, "  %s\n", hit.Command)
	}
}
