package activity

// From state-machine version 5 a title says what its call changes. That is in the title, and not in a field, so that
// the search, the table, and the exports and verifiers of release 0.5.0 all have it.

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// ChangeMark precedes each change in a title. Pages begin a new line there.
const ChangeMark = " ⇒ "

// What a title names of a push. Its decision has the rest.
const (
	titledUpdates = 5
	titledCommits = 3
	titledLength  = 60 // characters of a commit's subject
)

// changeTitle is the title of a call that has a change, and is empty for any other.
func changeTitle(c toolcall.Call, held *machine.Held) string {
	change := c.Change(held)
	if change == nil {
		return ""
	}
	parts := append([]string{c.Headline(&machine.Held{Agent: c.Agent(held)})}, updateTitles(change.Pushes)...)
	if lost := (&toolcall.Change{Lost: change.Lost, MoreLost: change.MoreLost}).Summary(); lost != "" {
		parts = append(parts, lost)
	}
	for i, part := range parts {
		parts[i] = unmarked(part)
	}
	return strings.Join(parts, ChangeMark)
}

// unmarked keeps a command or a commit's subject from posing as a change.
func unmarked(text string) string { return strings.ReplaceAll(text, "⇒", `\u21d2`) }

// updateTitles begins with the shared refs. Others search for those, so the later ones are shortened, but still named.
func updateTitles(pushes []toolcall.Push) (titles []string) {
	var own []string
	for _, push := range pushes {
		if push.Unknown != "" {
			titles = append(titles, "pushes to an unknown target")
		}
		for _, u := range push.Updates {
			switch title := updateTitle(cmp.Or(push.Repository, push.URL), u); {
			case !u.Shared:
				own = append(own, title)
			case len(titles) < titledUpdates:
				titles = append(titles, title)
			default:
				titles = append(titles, u.Summary()+" "+span(u))
			}
		}
	}
	named := min(max(len(titles), titledUpdates), titledRefs)
	if titles = append(titles, own...); len(titles) > named {
		return append(titles[:named], fmt.Sprintf("updates %d more", len(titles)-named))
	}
	return titles
}

// span is the range of commits, as git log takes it.
func span(u toolcall.Update) string {
	return "(" + toolcall.ShortID(u.Old) + ".." + toolcall.ShortID(u.New) + ")"
}

func updateTitle(url string, u toolcall.Update) string {
	title := u.Summary() + " " + span(u) + " at " + line(url)
	var subjects []string
	for _, commit := range u.Commits[:min(len(u.Commits), titledCommits)] {
		subjects = append(subjects, toolcall.Name(toolcall.Cut(commit.Subject, titledLength)))
	}
	if len(subjects) == 0 {
		return title
	}
	if len(u.Commits) > titledCommits || u.MoreCommits > 0 {
		subjects = append(subjects, "…")
	}
	return title + ": " + strings.Join(subjects, ", ")
}
