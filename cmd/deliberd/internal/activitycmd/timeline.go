package activitycmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
)

const titleWidth = 100

// section is the items under one heading, oldest first.
type section struct {
	heading string
	items   []activity.Item
}

func (t *Timeline) print(w io.Writer) {
	all := sections(t.Items)
	if len(all) == 0 {
		fmt.Fprintln(w, "no activity since", cli.Stamp(max(t.Filter.SinceMS, 1)), "that you may read and the filters match")
	}
	for i, s := range all {
		fmt.Fprint(w, cli.Yes(i > 0, "\n"), s.heading, "\n")
		for _, it := range s.items {
			printItem(w, it)
		}
	}
	if len(t.Silent) > 0 {
		fmt.Fprintln(w, "\nSilent agents")
	}
	for _, agent := range t.Silent {
		fmt.Fprintf(w, "  %s has sent nothing since %s\n", cli.Cell(named(agent.ID, agent.Owner)), cli.Stamp(agent.LastMS))
	}
	if t.More {
		fmt.Fprintf(w, "\nThese are the newest %d items. Narrow the filters, raise --limit, or use --export.\n", len(t.Items))
	}
	if t.ArchivedMS != 0 {
		fmt.Fprintln(w, "\n"+archivedNote(t.ArchivedMS))
	}
}

// printItem gives each change in a title a line of its own.
func printItem(w io.Writer, it activity.Item) {
	parts := []string{it.Title}
	if it.Kind == activity.KindDecision || it.Kind == activity.KindStanding {
		parts = strings.Split(it.Title, activity.ChangeMark)
	}
	fmt.Fprintln(w, strings.TrimRight(fmt.Sprintf("  %s  %-9s  %s  %s", clock(it.TimeMS), cli.Cell(verdict(it)),
		cli.Line(parts[0], 2*titleWidth), remark(it)), " "))
	for _, change := range parts[1:] {
		fmt.Fprintln(w, "      the requester says it", cli.Line(change, 5*titleWidth))
	}
}

func archivedNote(at machine.Stamp) string {
	return "Calls and decisions up to " + cli.Stamp(at) + " are archived, and left out."
}

func clock(at machine.Stamp) string { return time.UnixMilli(int64(at)).UTC().Format("Jan 02 15:04:05") }

func named(actor, owner string) string {
	return actor + cli.Yes(owner != "" && owner != actor, " of "+owner)
}

// verdict has the results of decisions only for the cluster's own items.
func verdict(it activity.Item) string {
	if it.Hearsay() {
		return "reported"
	}
	return cmp.Or(it.Result, it.Actor, "-")
}

// claimed quotes an agent's text unless that is one plain word, so that it cannot pose as another part of a line.
func claimed(text string) string {
	if text = cli.Line(text, titleWidth); strings.ContainsAny(text, ` ,;()"`) {
		return strconv.Quote(text)
	}
	return text
}

// remark ends a line with who or what has decided. That of a row begins with "reported".
func remark(it activity.Item) string {
	var parts []string
	if it.Kind == activity.KindCall {
		parts = append(parts, "reported"+cli.Yes(it.Hearsay(), " as "+it.Result))
	} else if len(it.By) > 0 {
		parts = append(parts, "by "+strings.Join(it.By, ", "))
	}
	if len(it.Passkeys) > 0 {
		parts = append(parts, "with a passkey: "+strings.Join(it.Passkeys, ", "))
	}
	if len(it.Against) > 0 {
		parts = append(parts, "against: "+strings.Join(it.Against, ", "))
	}
	if it.Call != nil && it.Call.Rule != "" {
		parts = append(parts, "rule: "+claimed(it.Call.Rule))
	}
	if it.Kind == activity.KindDecision || it.Kind == activity.KindStanding {
		parts = append(parts, it.Subject)
	} else if it.Call != nil && it.Call.Subject != "" {
		parts = append(parts, "subject: "+claimed(it.Call.Subject))
	}
	return cli.Yes(len(parts) > 0, "("+cli.Cell(strings.Join(parts, "; "))+")")
}

// sections has one for each run, by their beginnings, and then the changes and the gaps.
func sections(newestFirst []activity.Item) (all []*section) {
	items := joined(newestFirst)
	slices.Reverse(items)
	slices.SortStableFunc(items, func(a, b activity.Item) int { return cmp.Compare(a.TimeMS, b.TimeMS) })
	changes, gaps := &section{heading: "Changes to people, rules and nodes"}, &section{heading: "Gaps"}
	runs := map[[3]string]*section{}
	for _, it := range items {
		key := [3]string{it.Actor, it.Run, cli.Yes(it.Run == "", it.Project)}
		switch {
		case it.Kind == activity.KindAdmin:
			changes.items = append(changes.items, it)
		case it.Kind == activity.KindGap:
			gaps.items = append(gaps.items, it)
		case runs[key] == nil:
			runs[key] = &section{items: []activity.Item{it}}
			all = append(all, runs[key])
		default:
			runs[key].items = append(runs[key].items, it)
		}
	}
	for _, s := range all {
		s.heading = headingOf(s.items)
	}
	return slices.DeleteFunc(append(all, changes, gaps), func(s *section) bool { return len(s.items) == 0 })
}

func headingOf(run []activity.Item) string {
	var owner, agent string
	var projects []string
	for _, it := range run {
		if owner = cmp.Or(owner, it.Owner); it.Call != nil {
			agent = cmp.Or(agent, it.Call.Agent)
		}
		if it.Project != "" && !slices.Contains(projects, claimed(it.Project)) {
			projects = append(projects, claimed(it.Project))
		}
	}
	return cli.Cell(named(cmp.Or(run[0].Actor, "Others"), owner) + cli.Yes(agent != "", ", "+claimed(agent)) +
		cli.Yes(len(projects) > 0, ", in "+strings.Join(projects, " and ")) + cli.Yes(run[0].Run != "", ", run "+claimed(run[0].Run)))
}
