package activitycmd

import (
	"math"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const usualSpan = 7 * 24 * time.Hour

var (
	kinds   = []string{activity.KindCall, activity.KindDecision, activity.KindStanding, activity.KindAdmin, activity.KindGap}
	results = []string{
		activity.Allowed, activity.Deferred, activity.Denied, activity.Approved, activity.Standing, activity.Rejected,
		activity.TimedOut, activity.Failed, activity.Emergency, activity.Withdrawn, activity.Decided, activity.Given, activity.Ended,
		activity.Accepted,
	}
)

func (r *review) declare(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&r.since, "since", "", "from this long ago, such as 24h, or from this date or time (default: 7 days before --until)")
	f.StringVar(&r.until, "until", "", "before this long ago, or before this date or time (default: now)")
	f.StringVar(&r.filter.Owner, "person", "", "only this person and their agents")
	f.StringVar(&r.filter.Actor, "agent", "", "only this principal, such as kim-laptop")
	f.StringVar(&r.filter.Project, "project", "", "only this project")
	f.StringVar(&r.filter.Run, "run", "", "only this run of an agent")
	f.StringVar(&r.filter.Domain, "domain", "", "only this domain")
	f.StringVar(&r.filter.Result, "result", "", "only this result: "+strings.Join(results, ", "))
	f.StringVar(&r.filter.Kind, "kind", "", "only this kind of item: "+strings.Join(kinds, ", "))
	f.StringVar(&r.filter.Search, "search", "", "only items with this text in their title or subject")
	f.IntVar(&r.limit, "limit", 500, "most items to show, the newest; an export has all")
	f.StringVar(&r.export, "export", "", "write the items with their proofs to FILE.jsonl, or to FILE.csv with the proofs in FILE.jsonl")
	flags.Keywords(f, "result", results...)
	flags.Keywords(f, "kind", kinds...)
}

// settle completes the filter, and refuses flags that cannot work, before anything is sent.
func (r *review) settle(cmd *cobra.Command, now time.Time) (err error) {
	switch {
	case r.limit < 1 || r.limit > math.MaxInt32:
		return cli.Usage("--limit is %d, and must be a positive number of items", r.limit)
	case cmd.Flags().Changed("export") && cmd.Flags().Changed("limit"):
		return &cli.UsageError{Message: "an export has all matching items", Fix: "leave out --limit, and narrow it with --since"}
	case cmd.Flags().Changed("export"):
		if err := checkExportName(r.export); err != nil {
			return err
		}
	}
	until := now
	if r.until != "" {
		if until, err = pointInTime("--until", r.until, now); err != nil {
			return err
		}
		r.filter.UntilMS = machine.Stamp(max(until.UnixMilli(), 1))
	}
	since := until.Add(-usualSpan)
	if until.After(now) {
		since = now.Add(-usualSpan)
	}
	if r.since != "" {
		if since, err = pointInTime("--since", r.since, now); err != nil {
			return err
		}
	}
	if r.filter.SinceMS = machine.Stamp(max(since.UnixMilli(), 0)); !since.Before(until) {
		return &cli.UsageError{
			Message: "--since is not before --until, which is now by default",
			Fix:     "a date means the start of that day in UTC, so name the next day for --until",
		}
	}
	return nil
}

// pointInTime reads a date, a time, or a duration before now.
func pointInTime(flag, text string, now time.Time) (time.Time, error) {
	if ago, err := input.Duration(text); err == nil {
		return now.Add(-ago.Abs()), nil
	}
	at, err := input.Time(text)
	if err != nil {
		return at, &cli.UsageError{
			Message: flag + " " + cli.Line(text, 60) + ": " + err.Error(),
			Fix:     "write a duration such as 24h or 7d, or a date such as 2026-01-15",
		}
	}
	return at, nil
}
