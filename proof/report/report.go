// Package report turns a verified round into what people and other tools read: a
// compliance report (PDF), a table for spreadsheets (CSV) and a trace
// (OpenTelemetry). Each is a pure function of the [evidence.Report]: the same round
// gives the same bytes.
package report

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

// round is a verified round, made ready to be shown.
type round struct {
	*evidence.Report
	shown []*shown          // positions first, the strongest at the top; then the others as they came
	taken []*shown          // back by their authors: on record only
	by    map[string]*shown // id
	why   []string          // the summary, which only the PDF has
}

// shown is an argument with its strength.
type shown struct {
	*deliberatic.ArgumentRecord
	deliberatic.GradedArgument
	label string // P1 is the strongest position; A1 the first attack, S1 the first support, W1 the first withdrawn
}

func prepare(r *evidence.Report) *round {
	out := &round{Report: r, by: map[string]*shown{}}
	grades := map[string]deliberatic.GradedArgument{}
	for _, g := range r.Account.Graded.Arguments {
		grades[g.ID] = g
	}
	for i := range r.Account.Arguments {
		a := &r.Account.Arguments[i]
		out.by[a.ID] = &shown{ArgumentRecord: a, GradedArgument: grades[a.ID]}
		switch {
		case a.Withdrawn != 0:
			out.taken = append(out.taken, out.by[a.ID])
			out.by[a.ID].label = fmt.Sprintf("W%d", len(out.taken))
		case a.Kind != deliberatic.PositionKind:
			out.shown = append(out.shown, out.by[a.ID])
		}
	}
	slices.SortFunc(out.shown, func(a, b *shown) int { return strings.Compare(a.ArgumentRecord.ID, b.ArgumentRecord.ID) })
	var positions []*shown
	for _, id := range r.Account.Graded.Ranking {
		positions = append(positions, out.by[id])
	}
	out.shown = append(positions, out.shown...)
	count := map[deliberatic.ArgumentKind]int{}
	for _, a := range out.shown {
		count[a.Kind]++
		a.label = fmt.Sprintf("%s%d", map[deliberatic.ArgumentKind]string{deliberatic.PositionKind: "P", deliberatic.ChallengeKind: "A", deliberatic.SupportKind: "S"}[a.Kind], count[a.Kind])
	}
	return out
}

// viewOf is as much of a round's view as its summary needs.
func viewOf(r *evidence.Report) deliberatic.View {
	view := deliberatic.View{Round: &r.Round, Arguments: r.Account.Arguments, Verdict: &r.Verdict}
	for _, v := range r.Account.Vote.Votes {
		view.Members = append(view.Members, &deliberatic.Member{Agent: v.Agent, Vote: &v.Vote})
	}
	return view
}

// name is an argument's label, or its id when it is not part of the round.
func (r *round) name(id string) string {
	if a := r.by[id]; a != nil {
		return a.label
	}
	return id
}

// settled is "vindicated" or "refuted", or empty for a dissent that is still open.
func settled(r *evidence.Report, agent string) string {
	if status := r.DissentStatus(agent); status != deliberatic.DissentOpen {
		return string(status)
	}
	return ""
}

func proved(r deliberatic.Result) string {
	if r.Right {
		return "right"
	}
	return "wrong"
}

// plain is an answer as people write it: a text without its quotes, anything else as JSON.
func plain(answer json.RawMessage) string {
	var text string
	if json.Unmarshal(answer, &text) == nil && len(answer) > 0 && answer[0] == '"' {
		return text
	}
	return string(answer)
}

// decimal writes an integer at 1e-9 with so many places, rounded half away from zero.
func decimal(nano int64, places int) string {
	unit := int64(1)
	for range 9 - places {
		unit *= 10
	}
	sign := ""
	if nano < 0 {
		sign, nano = "-", -nano
	}
	n := (nano + unit/2) / unit
	whole := 1_000_000_000 / unit
	if n == 0 {
		sign = ""
	}
	return fmt.Sprintf("%s%d.%0*d", sign, n/whole, places, n%whole)
}

func clock(ms machine.Stamp) time.Time { return time.UnixMilli(int64(ms)).UTC() }
