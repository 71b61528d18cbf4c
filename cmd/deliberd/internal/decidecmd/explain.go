package decidecmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/semantics"
)

// printExplanation takes a round apart for people. σ, w, ρ and shares are
// exact to 1e-9. The figures are about the leader, which need not be the winner after a review.
func printExplanation(w io.Writer, e *deliberatic.Explanation, reviewed review) {
	for _, sentence := range e.Summary {
		fmt.Fprintln(w, cli.Cell(sentence))
	}
	reviewed.print(w)
	first, probability := "winner", "probability"
	if reviewed.passedOver {
		first, probability = "leader", "leader's probability"
	}
	if len(e.Summary) > 0 {
		fmt.Fprintln(w)
	}
	var rows [][]string
	for _, arg := range e.Arguments {
		rows = append(rows, []string{arg.ID, string(arg.Kind), arg.Author, cli.Nano(arg.WeightNano), cli.Nano(arg.RhoNano), cli.Nano(arg.BaseNano), cli.Nano(arg.SigmaNano), arg.Status})
		for _, s := range arg.Shares {
			rows = append(rows, []string{"  " + s.From, string(s.Relation) + "s it" + cli.Yes(s.CrossReference, " (cross-reference)"), "", "", "", "", signed(s.ShareNano), ""})
		}
		for _, pref := range arg.Preferences {
			rows = append(rows, []string{"  " + pref.ID, preferenceText(pref), "", "", "", "", signed(pref.Delta), ""})
		}
	}
	explained(w, e.Method, rows)
	fmt.Fprintln(w)
	printExplainedItems(w, e)
	printSharing(w, e)
	printMovers(w, e)
	pairs := []string{}
	for i, p := range e.Ranking {
		name := ""
		if i == 0 {
			name = "ranking"
		}
		pairs = append(pairs, name+" ", strings.TrimSpace(fmt.Sprintf("%d. %s  σ %s  %s", i+1, p.Position, cli.Nano(p.SigmaNano), p.Author)))
	}
	pairs = append(pairs, "gap", gapText(e), "path", pathText(e), "semantics", e.Method+", "+e.Status, probability, forecastText(e.Forecast))
	pairs = append(pairs, headCountFacts(e.HeadCount, e.Ranking)...)
	if e.BalanceMilli != nil {
		pairs = append(pairs, "credit", fmt.Sprintf("%g now in the account of %s; an overruling costs 1",
			float64(*e.BalanceMilli)/1000, e.Credit.Claim+e.Credit.Operator))
	}
	if e.Phase != "" {
		pairs = append(pairs, "phase", string(e.Phase)+cli.Yes(e.Provisional, ", more may still come"), "moderator", e.Moderator, "waiting for", strings.Join(e.Waiting, ", "))
	}
	if e.Constitution != nil {
		pairs = append(pairs, "constitution", fmt.Sprintf("version %d", e.Constitution.Version), "quorum", quorumText(e.Quorum), "asks of the "+first, needsText(e.Needs))
	}
	for _, r := range e.Rejected {
		pairs = append(pairs, "rejected", fmt.Sprintf("%s by %s: %s", r.Action, r.Author, violated(r.Violations)))
	}
	cli.Facts(w, append(pairs, "to change the "+first, flipText(e, e.Flip), "to change the path", flipText(e, e.PathFlip))...)
}

// printExplainedItems prints nothing for a bare graph, which has no phase, and whose items only stand for weights.
func printExplainedItems(w io.Writer, e *deliberatic.Explanation) {
	var items []evidence.Item
	for _, arg := range e.Arguments {
		for _, item := range arg.Evidence {
			items = append(items, evidence.Item{Argument: arg.ID, Author: arg.Author, Item: item})
		}
	}
	if e.Phase != "" && len(items)+len(e.Measurements) > 0 {
		printItems(w, items, e.Measurements)
		fmt.Fprintln(w)
	}
}

// printSharing says where the bound on an author's influence has changed a weight or an edge.
func printSharing(w io.Writer, e *deliberatic.Explanation) {
	var notes []string
	if e.Influence == deliberatic.OneVote {
		notes = append(notes, "Under one-vote, w is the argument's part of its author's vote, and not the weight of its evidence.")
	}
	for _, arg := range e.Arguments {
		if arg.OwnWeightNano != 0 && e.Influence != deliberatic.OneVote {
			notes = append(notes, fmt.Sprintf("The evidence of %s weighs %s, which it shares with %s's other arguments and edges.", arg.ID, cli.Nano(arg.OwnWeightNano), arg.Author))
		}
		for _, ref := range arg.Uncounted {
			notes = append(notes, fmt.Sprintf("The cross-reference from %s to %s does not count: it would multiply other authors' strength.", arg.ID, ref.To))
		}
	}
	if notes != nil {
		fmt.Fprint(w, strings.Join(notes, "\n"), "\n\n")
	}
}

// printMovers says in words who has raised or lowered each position.
func printMovers(w io.Writer, e *deliberatic.Explanation) {
	byID := map[string]deliberatic.ArgumentExplained{}
	for _, arg := range e.Arguments {
		byID[arg.ID] = arg
	}
	own := "its own evidence"
	if sumsVoices(e.Method) {
		own = "its author's voice" + cli.Yes(e.Method == deliberatic.Merit, " times w")
	}
	for _, m := range e.MovedBy {
		position := byID[m.Position]
		name := m.Position
		if m.Answer != nil {
			name = cli.Line(string(m.Answer), 60) + " (" + name + ")"
		}
		fmt.Fprintf(w, "σ of %s is %s:\n", name, cli.Nano(position.SigmaNano))
		for _, by := range m.By {
			verb, size := "raised", by.EffectNano
			if size < 0 {
				verb, size = "lowered", -size
			}
			if by.Argument == m.Position {
				fmt.Fprintf(w, "  %s from %s%s\n", cli.Nano(by.EffectNano), own, cli.Yes(by.EffectNano != position.BaseNano, ", also through others"))
				continue
			}
			fmt.Fprintf(w, "  %s by %s: %s%s %s\n", verb, cli.Nano(size), cli.Yes(by.Author != "", by.Author+"'s "), byID[by.Argument].Kind, by.Argument)
		}
		for _, pref := range position.Preferences {
			if pref.Delta != 0 {
				fmt.Fprintf(w, "  %s from the constitution: %s\n", signed(pref.Delta), pref.ID)
			}
		}
	}
	if len(e.MovedBy) > 0 {
		fmt.Fprintln(w)
	}
}

// preferenceText says which facts a preference has missed, or why else it does the
// least it could.
func preferenceText(a constitution.Adjustment) string {
	if len(a.Facts) == 0 {
		return "preference" + cli.Yes(a.Reason != "", ", "+strings.ReplaceAll(string(a.Reason), "_", " "))
	}
	names := make([]string, len(a.Facts))
	for i, f := range a.Facts {
		names[i] = f.Name
	}
	return "preference without " + strings.Join(names, ", ")
}

// needsText is what a constitution asks for a verdict besides a majority, and by
// which boundaries.
func needsText(n *constitution.Needs) string {
	if n == nil || len(n.Rules) == 0 {
		return ""
	}
	var parts []string
	for _, p := range []struct {
		asked bool
		text  string
	}{
		{n.ConflictPath, "a certificate of the voters"},
		{n.Majority, "a majority of the participants"},
		{n.Supermajority, "two thirds of the participants"},
		{n.HumanReview, "a human's review"},
	} {
		if p.asked {
			parts = append(parts, p.text)
		}
	}
	return fmt.Sprintf("%s (%s)", strings.Join(parts, ", "), strings.Join(n.Rules, ", "))
}

// quorumText is empty without a quorum block.
func quorumText(q *constitution.Quorum) string {
	if q == nil {
		return ""
	}
	return q.String()
}

// violated names boundaries with their rules.
func violated(list []constitution.Violation) string {
	parts := make([]string, len(list))
	for i, v := range list {
		parts[i] = v.ID + ": " + v.Rule + cli.Yes(v.Reason == constitution.ReasonNoQuorum, " (too few participants)")
	}
	return strings.Join(parts, "; ")
}

// explained prints the table of strengths; a share's row leaves out what it has not.
func explained(w io.Writer, method string, rows [][]string) {
	width := make([]int, 8)
	head := []string{"ARGUMENT", "KIND", "AUTHOR", "w", "ρ", "w·ρ", "σ", "STATUS"}
	if method == deliberatic.Merit {
		head[4], head[5] = "u", "w·u"
	}
	all := append([][]string{head}, rows...)
	for _, row := range all {
		for i, cell := range row {
			row[i] = cli.Cell(cell)
			width[i] = max(width[i], len([]rune(row[i])))
		}
	}
	if len(rows) == 0 {
		fmt.Fprintln(w, "no arguments")
		return
	}
	for _, row := range all {
		var b strings.Builder
		for i, cell := range row {
			b.WriteString(cell)
			b.WriteString(strings.Repeat(" ", width[i]-len([]rune(cell))+2))
		}
		fmt.Fprintln(w, strings.TrimRight(b.String(), " "))
	}
}

func signed(n int64) string {
	if n >= 0 {
		return "+" + cli.Nano(n)
	}
	return cli.Nano(n)
}

func gapText(e *deliberatic.Explanation) string {
	if e.GapNano == nil {
		return "none: fewer than two positions"
	}
	if e.Reason == deliberatic.WhyNoCredit {
		return cli.Nano(*e.GapNano) + ": the head count's winner against the strongest position"
	}
	word := "within"
	if *e.GapNano > e.TauNano {
		word = "above"
	}
	return fmt.Sprintf("%s, %s τ %s", cli.Nano(*e.GapNano), word, cli.Nano(e.TauNano))
}

func pathText(e *deliberatic.Explanation) string {
	why := string(e.Why)
	if why == "" {
		why = string(e.Reason)
	}
	if e.Path == "" {
		return why
	}
	return string(e.Path) + ": " + strings.ReplaceAll(why, "_", " ")
}

// flipText is what would turn a result. Where strengths are linear in the
// weights it is solved for, elsewhere searched for.
func flipText(e *deliberatic.Explanation, f *deliberatic.Flip) string {
	if e.GapNano == nil || sumsVoices(e.Method) {
		return ""
	}
	var status semantics.Status
	solved := e.Method == string(semantics.FixedPoint) && status.UnmarshalText([]byte(e.Status)) == nil && status.Stable()
	if f == nil {
		return "no change of one weight was found that does"
	}
	if f.ChangeNano == 0 {
		return fmt.Sprintf("it stands on the edge: the slightest change of w of %s, then %s", f.Argument, f.Then)
	}
	word := "to"
	if solved {
		word = "beyond"
	}
	return fmt.Sprintf("move w of %s from %s %s %s (%s): then %s", f.Argument, cli.Nano(f.FromNano), word, cli.Nano(f.ToNano), signed(f.ChangeNano), f.Then)
}
