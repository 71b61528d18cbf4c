package decidecmd

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) evidenceSearch() *cobra.Command {
	var p deliberatic.SearchParams
	var since, before time.Time
	cmd := cli.Asks(a.App, deliberatic.QuerySearch, "search",
		"  deliberd evidence search --agent bob --vindicated --as ada\n  deliberd evidence search --rule budget --domain harbour --since 2026-01-01 --as ada",
		func([]string) (_ deliberatic.SearchParams, err error) {
			if p.From, err = moment("--since", since); err != nil {
				return p, err
			}
			p.To, err = moment("--before", before)
			return p, err
		},
		func(page deliberatic.FoundPage) {
			var rows [][]string
			for _, r := range page.Rounds {
				outcome := r.Winner
				if outcome == "" {
					outcome = r.Reason
				}
				rows = append(rows, []string{r.Round, cli.Stamp(r.Decided), r.Domain, outcome, strings.Join(r.Broken, ","), strings.Join(r.Dissents, ","), strings.Join(r.Vindicated, ","), cli.Line(r.Title, 40)})
			}
			cli.Table(a.Out, "no rounds", []string{"ROUND", "DECIDED", "DOMAIN", "WINNER", "RULES BROKEN", "DISSENTS", "VINDICATED", "TITLE"}, rows)
			cli.More(a.Out, page.Next)
		})
	f := cmd.Flags()
	f.StringVar(&p.Agent, "agent", "", "only rounds that this principal took part in, opened or reviewed")
	f.StringVar(&p.Domain, "domain", "", "only rounds in this domain")
	f.StringVar(&p.Rule, "rule", "", "only rounds in which the constitution's boundary with this ID rejected a position")
	f.BoolVar(&p.Vindicated, "vindicated", false, "only rounds with a vindicated dissent; with --agent, a dissent by that agent")
	flags.Time(f, &since, "since", "only rounds decided at or after this time, such as 2026-01-15 (midnight UTC) or 2026-01-15T08:00:00Z")
	flags.Time(f, &before, "before", "only rounds decided before this time")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

// moment is a time flag's value as a timestamp; 0 if the flag is not given.
func moment(flag string, t time.Time) (machine.Stamp, error) {
	if t.IsZero() {
		return 0, nil
	}
	if t.UnixMilli() < 0 {
		return 0, cli.Usage("%s is before 1970; write it like 2026-01-15 or 2026-01-15T08:00:00Z", flag)
	}
	return machine.Stamp(t.UnixMilli()), nil
}
