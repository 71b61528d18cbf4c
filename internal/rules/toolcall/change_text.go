package toolcall

// Lists and messages have one line for a change. These words enter the state of version 5 through activity, and
// web/src/ui/change.ts agrees with them.

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// namedInSummary is how many refs, and how many files, a summary names.
const namedInSummary = 3

// Change returns what a hook or exec says that a shell call or an edit changes. It is nil for any other call, whose
// arguments a model chooses, and for a value with unknown fields, which must be shown as it was sent.
func (c Call) Change(held *machine.Held) *Change {
	if c.Tool != "shell" && c.Tool != "edit" || c.Agent(held) == "" {
		return nil
	}
	var arguments map[string]json.RawMessage // a struct would also take "CHANGE"
	var change *Change
	if json.Unmarshal(c.Arguments, &arguments) != nil || canon.Decode(arguments[ChangeArgument], &change) != nil {
		return nil
	}
	return change
}

// Headline is [Call.Title], led by the part of a shell line that was held. That part is only the requester's word,
// so the whole title follows it.
func (c Call) Headline(held *machine.Held) string {
	title, change := c.Title(held), c.Change(held)
	if change == nil || c.Tool != "shell" {
		return title
	}
	part := oneLine(shownText(change.Held))
	if strings.HasPrefix(title, Escape(part)) {
		return title
	}
	return Escape(Cut(part, partLength)) + " — from: " + title
}

// Summary is one escaped line, such as "pushes 2 commits to main at origin". It is empty if c is nil, or neither
// pushes nor loses anything.
func (c *Change) Summary() string {
	if c == nil {
		return ""
	}
	var shared, own, lost []string
	for _, push := range c.Pushes {
		for _, u := range push.Updates {
			if u.Shared {
				shared = append(shared, u.Summary()+push.place())
			} else {
				own = append(own, u.Summary()+push.place())
			}
		}
	}
	for _, loss := range c.Lost {
		lost = append(lost, Escape(lastOf(loss.Path)))
	}
	var clauses []string
	if slices.ContainsFunc(c.Pushes, func(p Push) bool { return p.Unknown != "" }) {
		clauses = append(clauses, "pushes to an unknown target")
	}
	if updates := append(shared, own...); len(updates) > 0 {
		clauses = append(clauses, some(updates, 0))
	}
	if len(lost) > 0 {
		clauses = append(clauses, "loses "+some(lost, c.MoreLost))
	} else if c.MoreLost > 0 {
		clauses = append(clauses, "loses "+counted(c.MoreLost, "file"))
	}
	return strings.Join(clauses, "; ")
}

// place tells a push to a fork from one to its upstream. Chats show it, so it never has the address.
func (p Push) place() string {
	switch {
	case p.Remote != "":
		return " at " + Escape(Cut(p.Remote, partLength))
	case p.URL != "":
		return " at an unnamed remote"
	}
	return ""
}

// Summary says in a few escaped words what happens to the ref.
func (u Update) Summary() string {
	verb, gained := "pushes", uint64(len(u.Commits))+u.MoreCommits
	if dropped := uint64(len(u.Dropped)) + u.MoreDropped; u.Forced && dropped > 0 {
		verb = "drops " + counted(dropped, "commit") + " and force-pushes"
	} else if u.Forced { // the requester has not fetched them
		verb = "may drop commits and force-pushes"
	}
	switch {
	case u.Deletes():
		return "deletes " + u.Name()
	case u.Creates() && gained == 0:
		return "creates " + u.Name()
	case u.Creates():
		return "creates " + u.Name() + " with " + counted(gained, "commit")
	case gained == 0:
		return verb + " to " + u.Name()
	}
	return verb + " " + counted(gained, "commit") + " to " + u.Name()
}

// Name is the ref as people say it, escaped: "main" or "tag v1".
func (u Update) Name() string {
	name := strings.TrimPrefix(u.Ref, "refs/heads/")
	if tag, is := strings.CutPrefix(u.Ref, "refs/tags/"); is {
		name = "tag " + tag
	}
	return Escape(Cut(name, partLength))
}

// Creates reports whether the ref is new.
func (u Update) Creates() bool { return allZeros(u.Old) }

// Deletes reports whether the ref is removed.
func (u Update) Deletes() bool { return allZeros(u.New) }

func allZeros(id string) bool { return id != "" && strings.Trim(id, "0") == "" }

// ShortID is the escaped beginning of a commit's id.
func ShortID(id string) string { return Escape(fmt.Sprintf("%.8s", id)) }

// some names the first of a list, and counts the rest together with the unlisted ones.
func some(list []string, unlisted uint64) string {
	named := list[:min(len(list), namedInSummary)]
	text := strings.Join(named, ", ")
	if more := uint64(len(list)-len(named)) + unlisted; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

func counted(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
