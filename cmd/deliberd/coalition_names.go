package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/member"
)

// The Coalition commands take names wherever they take IDs.

// idOrName is a kind whose things list finds. If the list is not whole it cannot show that a
// name is unambiguous, and the text is left for the command to refuse.
func idOrName(what string, list func(idLookup) (all []shortid.Named, whole bool, err error)) idKind {
	return func(l idLookup, text string) (string, error) {
		if !shortid.IsName(text) {
			return text, nil
		}
		all, whole, err := list(l)
		if err != nil || !whole {
			return text, err
		}
		return shortid.Find(text, what, all)
	}
}

var coalitionID = idOrName("Coalition", func(l idLookup) (all []shortid.Named, whole bool, err error) {
	if l.cmd.Flags().Lookup("admin-token-file") == nil {
		return l.openCoalitions()
	}
	listed, err := hostedView[host.Listed](l, "")
	for _, c := range listed.Coalitions {
		all = append(all, shortid.Named{ID: c.Coalition, Name: c.Goal, Past: c.Stage == lifecycle.StageDissolve})
	}
	return all, listed.Next == "", err
})

// openCoalitions are those that accept join requests.
func (l idLookup) openCoalitions() (all []shortid.Named, whole bool, err error) {
	h, err := l.http()
	if err != nil {
		return nil, false, err
	}
	ctx, cancel := context.WithTimeout(l.cmd.Context(), l.timeout)
	defer cancel()
	for after := ""; ; {
		page, err := member.List(ctx, member.Config{Nodes: l.cfg.Node, HTTP: h}, after)
		for _, c := range page.Coalitions {
			all = append(all, shortid.Named{ID: c.CoalitionID, Name: c.Goal})
		}
		if after = page.Next; err != nil || after == "" {
			return all, true, err
		}
	}
}

// knockID takes only a whole name, since strangers choose theirs. A part of a key comes first.
func knockID(l idLookup, text string) (string, error) {
	if len(text) == 43 && !strings.Contains(text, " ") { // a whole key
		return text, nil
	}
	c, err := hostedView[host.Shown](l, l.given[0])
	if err != nil {
		return "", err
	}
	var named []shortid.Named
	for _, k := range c.Knocks {
		if strings.EqualFold(k.Name, text) {
			named = append(named, shortid.Named{ID: k.Knock, Name: k.Name})
		}
	}
	if id, err := shortid.Complete(text, idsOf(c.Knocks, func(k host.ShownKnock) string { return k.Knock })); id != text || named == nil {
		return id, err
	}
	return shortid.Find(text, "join request", named)
}

// shownTasks is the most tasks that a host shows of a Coalition.
const shownTasks = 100

var hostedTaskID = idOrName("task", func(l idLookup) (all []shortid.Named, whole bool, err error) {
	c, err := hostedView[host.Shown](l, l.given[0])
	for _, t := range c.Tasks {
		all = append(all, shortid.Named{ID: t.Task, Name: t.Description, Past: t.Status == lifecycle.StatusDone})
	}
	return all, len(c.Tasks) < shownTasks, err
})

// inView is a kind of thing that coalition show lists.
func inView(what string, list func(member.View) []shortid.Named) idKind {
	return idOrName(what, func(l idLookup) (all []shortid.Named, whole bool, err error) {
		err = l.member(l.cmd, true, nil, func(ctx context.Context, m *member.Member) error {
			v, err := m.View(ctx)
			all = list(v)
			return err
		})
		return all, true, err
	})
}

var memberTaskID = inView("task", func(v member.View) (all []shortid.Named) {
	for _, t := range v.Tasks {
		all = append(all, shortid.Named{ID: t.ID, Name: t.What, Past: t.Status == "done"})
	}
	return all
})

var questionID = inView("question", questionNames)

var commitmentID = inView("commitment", func(v member.View) []shortid.Named {
	return slices.DeleteFunc(questionNames(v), func(n shortid.Named) bool { return !strings.HasPrefix(n.Name, string(coalition.SubjectCommitment)) })
})

// questionNames has one for each question. Plans and tensions are numbered in the order in which the member saw them.
func questionNames(v member.View) (all []shortid.Named) {
	seen := map[coalition.SubjectKind]int{}
	for _, q := range v.Questions {
		name := strings.TrimSuffix(string(q.Subject.Kind), "_option")
		if seen[q.Subject.Kind]++; q.Subject.Kind == coalition.SubjectPlan || q.Subject.Kind == coalition.SubjectTension {
			name = fmt.Sprint(name, " ", seen[q.Subject.Kind])
		}
		all = append(all, shortid.Named{ID: q.Subject.ID, Name: name, About: q.About, Past: q.Closed || q.Answer != ""})
	}
	return all
}

// taskNames are descriptions by task ID.
type taskNames map[string]string

// after is the name to print after a task's ID; empty if it is not known.
func (n taskNames) after(id string) string {
	return yes(n[id] != "", fmt.Sprintf(" %q", member.Printable(n[id], 80)))
}

// note names a task at the end of a line.
func (n taskNames) note(id string) string { return yes(n[id] != "", " (task"+n.after(id)+")") }

// hostedTaskNames are only for display, so a host that does not tell them is no error.
func hostedTaskNames(l idLookup) taskNames {
	c, _ := hostedView[host.Shown](l, l.given[0])
	names := taskNames{}
	for _, t := range c.Tasks {
		names[t.Task] = t.Description
	}
	return names
}
