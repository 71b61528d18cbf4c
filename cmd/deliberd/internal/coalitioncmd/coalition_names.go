package coalitioncmd

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/member"
)

// The Coalition commands take names wherever they take IDs.

// idOrName is a kind whose things list finds. If the list is not whole it cannot show that a
// name is unambiguous, and the text is left for the command to refuse.
func idOrName(what string, list func(cli.IDLookup) (all []shortid.Named, whole bool, err error)) cli.IDKind {
	return func(l cli.IDLookup, text string) (string, error) {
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

var CoalitionID = idOrName("Coalition", func(l cli.IDLookup) (all []shortid.Named, whole bool, err error) {
	if l.Cmd.Flags().Lookup("admin-token-file") == nil {
		return openCoalitions(l)
	}
	listed, err := hostedView[host.Listed](l, "")
	for _, c := range listed.Coalitions {
		all = append(all, shortid.Named{ID: c.Coalition, Name: c.Goal, Past: c.Stage == lifecycle.StageDissolve})
	}
	return all, listed.Next == "", err
})

// openCoalitions are those that accept join requests.
func openCoalitions(l cli.IDLookup) (all []shortid.Named, whole bool, err error) {
	h, err := l.HTTP()
	if err != nil {
		return nil, false, err
	}
	ctx, cancel := context.WithTimeout(l.Cmd.Context(), l.Timeout)
	defer cancel()
	for after := ""; ; {
		page, err := member.List(ctx, member.Config{Nodes: l.Cfg.Node, HTTP: h}, after)
		for _, c := range page.Coalitions {
			all = append(all, shortid.Named{ID: c.CoalitionID, Name: c.Goal})
		}
		if after = page.Next; err != nil || after == "" {
			return all, true, err
		}
	}
}

// KnockID takes only a whole name, since strangers choose theirs. A part of a key comes first.
func KnockID(l cli.IDLookup, text string) (string, error) {
	if len(text) == 43 && !strings.Contains(text, " ") { // a whole key
		return text, nil
	}
	c, err := hostedView[host.Shown](l, l.Given[0])
	if err != nil {
		return "", err
	}
	var named []shortid.Named
	for _, k := range c.Knocks {
		if strings.EqualFold(k.Name, text) {
			named = append(named, shortid.Named{ID: k.Knock, Name: k.Name})
		}
	}
	if id, err := shortid.Complete(text, cli.IDsOf(c.Knocks, func(k host.ShownKnock) string { return k.Knock })); id != text || named == nil {
		return id, err
	}
	return shortid.Find(text, "join request", named)
}

// shownTasks is the most tasks that a host shows of a Coalition.
const shownTasks = 100

var HostedTaskID = idOrName("task", func(l cli.IDLookup) (all []shortid.Named, whole bool, err error) {
	c, err := hostedView[host.Shown](l, l.Given[0])
	for _, t := range c.Tasks {
		all = append(all, shortid.Named{ID: t.Task, Name: t.Description, Past: t.Status == lifecycle.StatusDone})
	}
	return all, len(c.Tasks) < shownTasks, err
})

// inView is a kind of thing that coalition show lists.
func inView(what string, list func(member.View) []shortid.Named) cli.IDKind {
	return idOrName(what, func(l cli.IDLookup) (all []shortid.Named, whole bool, err error) {
		err = (&app{l.App}).member(l.Cmd, true, nil, func(ctx context.Context, m *member.Member) error {
			v, err := m.View(ctx)
			all = list(v)
			return err
		})
		return all, true, err
	})
}

var MemberTaskID = inView("task", func(v member.View) (all []shortid.Named) {
	for _, t := range v.Tasks {
		all = append(all, shortid.Named{ID: t.ID, Name: t.What, Past: t.Status == "done"})
	}
	return all
})

var QuestionID = inView("question", questionNames)

var CommitmentID = inView("commitment", func(v member.View) []shortid.Named {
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
	return cli.Yes(n[id] != "", fmt.Sprintf(" %q", member.Printable(n[id], 80)))
}

// note names a task at the end of a line.
func (n taskNames) note(id string) string { return cli.Yes(n[id] != "", " (task"+n.after(id)+")") }

// hostedTaskNames are only for display, so a host that does not tell them is no error.
func hostedTaskNames(l cli.IDLookup) taskNames {
	c, _ := hostedView[host.Shown](l, l.Given[0])
	names := taskNames{}
	for _, t := range c.Tasks {
		names[t.Task] = t.Description
	}
	return names
}

// hostedView reads the node's list of Coalitions, or one of them.
func hostedView[T any](l cli.IDLookup, id string) (view T, err error) {
	err = l.Operator(l.Cmd, func(ctx context.Context, o *member.Operator) error {
		raw, err := o.Coalitions(ctx, id)
		if err != nil {
			return err
		}
		return json.Unmarshal(raw, &view)
	})
	return view, err
}
