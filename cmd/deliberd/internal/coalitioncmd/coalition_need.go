package coalitioncmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

func (a *app) coalitionNeed() *cobra.Command {
	var from, until string
	var to, requirements []string
	cmd := &cobra.Command{
		Use:   "need COALITION SENTENCE",
		Short: "Add a task, described in one sentence",
		Long: `Add a task to a Coalition that your node created. The sentence is its name.

English day words set its window, in your time zone: "on Friday" is that day, and
"by Friday" lasts from now until its end. Without --from and --until, "on Friday at
14:00" is that hour, unless the sentence gives an end or a length.
By default the window lasts from now until the Coalition's deadline.`,
		Example: `  deliberd coalition need dinner "cook for five on Friday"
  deliberd coalition need dinner "buy wine" --until "2027-01-08 17:00"`,
		Args: cli.Args("COALITION", "SENTENCE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			sentence := strings.TrimSpace(given[1])
			if sentence == "" {
				return cli.Usage("the sentence is empty")
			}
			window, err := needWindow(sentence, from, until, func() (string, error) {
				c, err := hostedView[host.Shown](cli.IDLookup{App: a.App, Cmd: cmd, Given: given}, given[0])
				return c.Deadline, err
			})
			if err != nil {
				return err
			}
			if ignoresHour(sentence, from, until) && !a.JSONErrors() {
				fmt.Fprintln(a.Err, "warning: the sentence's time of day is not used; set it with --from and --until")
			}
			scope := &coalition.Scope{Audience: coalition.Everybody}
			if len(to) > 0 {
				scope = &coalition.Scope{Audience: coalition.Participants, Participants: to}
			}
			payload, _ := json.Marshal(map[string]any{"description": sentence, "requirements": append([]string{}, requirements...), "window": window}) // strings
			return a.Operator(cmd, func(ctx context.Context, o *member.Operator) error {
				m, err := o.Originate(ctx, given[0], coalition.TypeNeed, payload, scope)
				if err != nil {
					return err
				}
				need, _ := m.Body().(coalition.Need)
				return a.Show(need, func(w io.Writer) {
					cli.Facts(w, "task", need.NeedID, "what", member.Printable(need.Description, 200), "from", window.Start, "until", window.End)
				})
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&from, "from", "", "start of the task's window: RFC 3339, or a local YYYY-MM-DD HH:MM")
	f.StringVar(&until, "until", "", "end of the task's window, in the same forms")
	f.StringArrayVar(&requirements, "require", nil, "something that the task requires (repeatable)")
	f.StringSliceVar(&to, "to", nil, "show the task only to these participants")
	return cli.AdminFlag(cmd)
}

// needWindow takes each end from its flag, or else from the sentence. The last resort for
// the end is the Coalition's deadline, or a day where the host does not tell that.
func needWindow(sentence, from, until string, deadline func() (string, error)) (w coalition.Window, err error) {
	now := time.Now().Truncate(time.Second)
	start, end, dated := coalitionstart.Window(sentence, now)
	if first, last, timed := coalitionstart.Hours(sentence, now); timed && from+until == "" {
		start, end, dated = first, last, true
	}
	if !dated {
		start = now
	}
	if from != "" {
		if start, err = localTime("--from", from); err != nil {
			return w, err
		}
	}
	if until != "" {
		if end, err = localTime("--until", until); err != nil {
			return w, err
		}
	} else if !dated {
		text, err := deadline()
		if err != nil {
			return w, err
		}
		if end, err = coalition.ParseTime(text); err != nil {
			end = start.Add(24 * time.Hour)
		}
	}
	if w = (coalition.Window{Start: start.Format(time.RFC3339), End: end.Format(time.RFC3339)}); !end.After(start) {
		return w, &cli.UsageError{Message: "the task would start at " + w.Start + " and end at " + w.End, Fix: "give both --from and --until"}
	}
	return w, nil
}

// ignoresHour reports whether a sentence has a time of day that is neither read nor replaced by both flags.
func ignoresHour(sentence, from, until string) bool {
	if _, _, timed := coalitionstart.Hours(sentence, time.Now()); timed && from+until == "" {
		return false
	}
	return (from == "" || until == "") && coalitionstart.NamesHour(sentence)
}

func localTime(flag, text string) (time.Time, error) {
	for _, layout := range []string{time.RFC3339, "2006-01-02 15:04", "2006-01-02T15:04", time.DateTime} {
		if at, err := time.ParseInLocation(layout, strings.TrimSpace(text), time.Local); err == nil {
			return at, nil
		}
	}
	return time.Time{}, cli.Usage("%s is %q, not a time such as 2027-01-08 17:00 or 2027-01-08T17:00:00Z", flag, text)
}
