package coalitioncmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

// ownerPrompt asks the owner once. In a room it shows the overview, and a yes covers all parts of its plan.
type ownerPrompt struct {
	member *member.Member
	out    io.Writer
	ask    member.Ask
	// others are the further questions that the owner's yes has covered.
	others []member.Question
}

func (p *ownerPrompt) reply(ctx context.Context, q member.Question) (member.Reply, error) {
	same := func(other member.Question) bool { return other.Subject == q.Subject }
	if slices.ContainsFunc(p.others, same) {
		return member.Yes, nil
	}
	shown, err := roomview.Read(ctx, p.member)
	if err != nil {
		return member.Undecided, err
	}
	others := slices.DeleteFunc(shown.Covered(q), same)
	showRoom(p.out, shown, append(shown.Background(q), shown.Signatures(others)...))
	reply, err := p.ask(ctx, shown.Reword(q))
	if err != nil || reply == member.Undecided || shown.Room == nil {
		return reply, err
	}
	now, err := roomview.Read(ctx, p.member)
	if err != nil {
		return member.Undecided, err
	}
	if now.Basis(now.Covered(q)) != shown.Basis(shown.Covered(q)) {
		return member.Undecided, machine.Refuse(string(coalition.StaleSubject), "run the command again",
			"the room has changed since the owner was asked, so nothing was signed")
	}
	if reply == member.Yes {
		p.others = others
	}
	return reply, nil
}

// showRoom prints facts of a room, and how far they are checked. It prints nothing for other Coalitions.
func showRoom(w io.Writer, r roomview.Reading, facts roomview.Facts) {
	if r.Room != nil {
		fmt.Fprintf(w, "%s\n%s\n\n", facts, roomview.HostsWord)
	} else if r.Doubt != "" {
		fmt.Fprintf(w, "%s\n\n", r.Warning())
	}
}

// decided waits for the owner as long as it takes. An empty id stands for the charter.
func (a *app) decided(cmd *cobra.Command, id string, options ...string) error {
	prompt := &ownerPrompt{out: a.Err, ask: member.Terminal(a.In, a.Err)}
	change := func(cfg *member.Config) (err error) {
		*cfg, err = a.memberConfig(cmd, prompt.reply)
		return err
	}
	return a.member(cmd, false, change, func(ctx context.Context, m *member.Member) error {
		prompt.member = m
		if id == "" {
			id = m.Coalition()
		}
		at, err := m.Decide(ctx, id, options...)
		if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeNotFound {
			err = cli.Advise(err, "take an id from the questions of: deliberd coalition show")
		} else if ok && r.Code == member.CodeAnswered {
			now, _ := roomview.Read(ctx, m) // after an error the refusal stands
			if e := now.Agreed(id); e != nil {
				at, err = member.Accepted{EventID: e.ID, Seq: e.Seq}, nil
			}
		}
		for _, q := range prompt.others {
			if err == nil {
				_, err = m.Decide(ctx, q.Subject.ID)
			}
		}
		return a.sent("answered", at, err)
	})
}
