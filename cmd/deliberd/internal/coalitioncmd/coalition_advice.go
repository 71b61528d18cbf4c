package coalitioncmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// Explain finds out why a host has refused a message, from what the member sees:
// codes are few, and their reasons many.
func Explain(ctx context.Context, m *member.Member, body any, only []string, err error) error {
	var no *coalition.Refusal
	if !errors.As(err, &no) || !slices.Contains([]coalition.Code{coalition.NotAuthorized, coalition.StageMismatch, coalition.ScopeViolation}, no.Code) {
		return err
	}
	v, failed := m.View(ctx)
	if failed != nil {
		return err
	}
	if say, ok := body.(coalition.Say); ok && say.To != "room" {
		only = append(slices.Clone(only), say.To)
	}
	for _, who := range only {
		if !slices.Contains(v.Members, who) {
			return cli.Advise(err, "nobody here is called %s; the members are %s", member.Printable(who, 128), member.Printable(strings.Join(v.Members, ", "), 400))
		}
	}
	id := taskOf(body)
	if at := slices.IndexFunc(v.Tasks, func(t member.Task) bool { return t.ID == id }); id != "" && at < 0 {
		return cli.Advise(err, "there is no task %s that you can see; take an id from: deliberd coalition show", member.Printable(id, 40))
	} else if id != "" && no.Code == coalition.StageMismatch {
		t := v.Tasks[at]
		return cli.Advise(err, "the task is %s and waits for %s: deliberd coalition show", t.Status, cmp.Or(t.Waits, "others"))
	}
	for _, q := range v.Questions {
		if q.Subject.Kind == coalition.SubjectCharter && q.Answer != "yes" {
			return cli.Advise(err, "accept the charter first: deliberd coalition accept")
		}
	}
	return err
}

func taskOf(body any) string {
	switch b := body.(type) {
	case coalition.Offer:
		return b.Target.ID
	case coalition.Commit:
		return b.TaskID
	case coalition.Done:
		return b.TaskID
	case coalition.Match:
		return b.TaskID
	}
	return ""
}
