package toolcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/deliberatic"
)

// printResult ends with the verdict and the commands, which are what stays on the screen.
func printResult(w io.Writer, r *panel.Result, next string) {
	for _, m := range r.Models {
		printAccount(w, m)
	}
	if m := r.Measurement; m != nil && m.Output != "" {
		fmt.Fprintln(w, "\nThe measurement's output ends with:")
		paragraph(w, m.Output)
	}
	printMinority(w, r.Minority)
	printVerdict(w, r, next)
}

func printMinority(w io.Writer, findings []panel.Finding) {
	if findings != nil {
		fmt.Fprintln(w, "\nFindings that only a minority made:")
	}
	for _, f := range findings {
		paragraph(w, "- "+strings.Join(f.Models, ", ")+": "+f.Text)
	}
}

// printVerdict prints the winner in full, how it was chosen, and the commands that follow.
func printVerdict(w io.Writer, r *panel.Result, next string) {
	fmt.Fprintf(w, "\n%s\n", headline(r))
	held, dissent := standings(r)
	var first, merged []string
	for _, c := range r.FirstCount {
		first = append(first, fmt.Sprintf("%d for %s", len(c.Models), excerpt(c.Answer)))
	}
	for _, group := range r.Merged {
		merged = append(merged, excerpts(group, " = "))
	}
	seats := cli.Yes(r.DistinctModels < r.Turnout.Models, fmt.Sprintf("; %d seats, %d model%s", r.Turnout.Models, r.DistinctModels, cli.Yes(r.DistinctModels > 1, "s")))
	tokens := "not reported"
	if t := r.Tokens; t.Total() > 0 {
		tokens = fmt.Sprintf("%d (%d read, %d written)", t.Total(), t.PromptTokens, t.CompletionTokens)
	}
	cli.Facts(w, "  held", strings.Join(held, "; "), "  dissent", strings.Join(dissent, "; "), "  chosen", chosen(r),
		"  first count", strings.Join(first, ", "), "  merged", strings.Join(merged, "; "), "  probability", chance(r.Forecast), "  note", caveat(r),
		"  measured", measured(r.Measurement), "  not counted", notCounted(r.HeadCount), "  credit", credit(r.HeadCount), "  advice", advice(r),
		"  turnout", fmt.Sprintf("%d of %d answered, %d confirmed", r.Turnout.Answered, r.Turnout.Models, r.Turnout.Confirmed)+seats,
		"  tokens", tokens, "  round", r.Round, "  proof", proofFile(r.Proof))
	if r.Turnout.Answered == 0 {
		next = ""
	}
	printClosing(w, r.Decision, next)
	quotes := slices.ContainsFunc(r.Models, func(m *panel.Account) bool { return m.Quotations != nil })
	if quotes && r.Proof != nil && r.Method == deliberatic.Merit {
		fmt.Fprintln(w, "To check the quotations again, verify with --document FILE for each context file.")
	}
}

func measured(m *panel.Measurement) string {
	switch {
	case m == nil:
		return ""
	case m.Failure != nil:
		return "inconclusive: " + m.Failure.Message + cli.Yes(m.Failure.Fix != "", "; "+m.Failure.Fix)
	case len(m.HeldBy) == 0:
		return excerpt(m.Answer) + ", which no model holds, so it cannot win"
	}
	return excerpt(m.Answer) + ", held by " + strings.Join(m.HeldBy, ", ")
}

func notCounted(h *panel.HeadCount) string {
	if h == nil || h.Excluded == nil {
		return ""
	}
	return strings.Join(h.Excluded, ", ") + ": left the head count, because all their quotations are false"
}

// credit says how the credit has decided between the weights and the head count.
func credit(h *panel.HeadCount) string {
	switch {
	case h == nil || h.Credit == "":
		return ""
	case h.Credit == deliberatic.CreditLacking:
		return "lacking: the weights favor " + excerpt(h.Weighted) + ", but the head count stands" +
			cli.Yes(h.Unreported != nil, "; to regain credit, report the outcomes of "+strings.Join(h.Unreported, ", ")) +
			cli.Yes(h.Unreported == nil, "; credit returns with further verdicts, and with overrulings that prove right")
	default:
		return "spent to overrule the head count's " + excerpt(h.Winner) + "; report the outcome, or the credit runs out"
	}
}

// standings say who holds each answer. A model that only preferred the winner still holds its own.
func standings(r *panel.Result) (held, dissent []string) {
	for i, ranked := range r.Ranking {
		text := fmt.Sprintf("%s by %s", excerpt(ranked.Answer), strings.Join(ranked.Models, ", "))
		if ranked.Synthesis {
			text = "the synthesis, accepted by " + strings.Join(ranked.Models, ", ")
		}
		if ranked.PreferredBy != nil {
			text += ", preferred by " + strings.Join(ranked.PreferredBy, ", ")
		}
		text += cli.Yes(ranked.Votes > 0, fmt.Sprintf(" (strength %.2f)", ranked.Strength))
		won := r.Answer != nil && *r.Answer == ranked.Answer
		if r.Synthesized {
			won = i == 0 || ranked.Votes == 0 // all that hold it have accepted the synthesis
		}
		if r.Answer == nil || won {
			held = append(held, text)
		} else {
			dissent = append(dissent, text)
		}
	}
	if r.Synthesized && dissent == nil {
		dissent = []string{"none from the synthesis"}
	} else if r.Answer != nil && dissent == nil {
		dissent = []string{"none" + cli.Yes(len(r.FirstCount) > 1, " in the end")}
	}
	return held, dissent
}

// chosen says how the leading answer was found.
func chosen(r *panel.Result) string {
	switch r.ChosenBy {
	case panel.ByRanking:
		return fmt.Sprintf("by ranking: %d wrote it, %d preferred it to the other answers besides their own",
			len(r.Ranking[0].Models), len(r.Ranking[0].PreferredBy))
	case panel.BySynthesis:
		return fmt.Sprintf("by synthesis: no answer won, so %s combined them, and %d of the others accepted that",
			r.Synthesis.By, len(r.Synthesis.AcceptedBy))
	}
	return chosenBy[r.ChosenBy]
}

// advice offers one-vote where a dishonest member could have turned the verdict: weights have
// decided it, or the method lets challenges count against a rival.
func advice(r *panel.Result) string {
	contested := r.Method != deliberatic.TrackRecord && len(r.Ranking) > 1
	if r.Method == deliberatic.Merit || r.Influence == deliberatic.OneVote || r.ChosenBy != panel.ByWeight && !contested {
		return ""
	}
	return "if a member may be dishonest, ask with --influence one-vote"
}

var chosenBy = map[string]string{
	panel.ByMajority:  "by a majority of the answers",
	panel.ByMerging:   "by a majority, after answers that mean the same were merged",
	panel.ByPlurality: "by the most models, without a majority",
	panel.ByEvidence:  "by the most models, without those whose quotations are false",
	panel.ByWeight:    "by the models' weights, not by their number",
}

// excerpt quotes the beginning of an answer, as `ask outcome` and `ask review` read it.
func excerpt(answer string) string { return fmt.Sprintf("%q", cli.Line(answer, 40)) }

func excerpts(answers []string, between string) string {
	var all []string
	for _, answer := range answers {
		all = append(all, excerpt(answer))
	}
	return strings.Join(all, between)
}

func proofFile(p *panel.Proof) string {
	if p == nil {
		return ""
	}
	return p.File
}

func verdictLine(d panel.Decision) string {
	return "Verdict" + cli.Yes(d.Synthesized, " (a synthesis, no model's own answer)") + ": " + indented(*d.Answer)
}

func headline(r *panel.Result) string {
	switch {
	case r.Answer != nil:
		return verdictLine(r.Decision)
	case r.Status == "":
		return "No verdict: the round could not be completed"
	}
	return "No verdict: " + cli.Describe(r.Err()).Message
}

func chance(f *deliberatic.Forecast) string {
	switch {
	case f == nil:
		return ""
	case f.Outcomes == 0:
		return fmt.Sprintf("%.0f%% that it is right; a guess until you report outcomes", 100*f.Probability)
	}
	return fmt.Sprintf("%.0f%% that it is right; reported outcomes per model: %d", 100*f.Probability, f.Outcomes)
}

// caveat warns of a leading answer that the head count does not carry.
func caveat(r *panel.Result) string {
	if r.Answer == nil && r.Status != deliberatic.PhaseReview || len(r.Ranking) == 0 || r.ChosenBy == panel.BySynthesis {
		return ""
	}
	heads, rival := len(r.Ranking[0].Models), 0
	for _, other := range r.Ranking[1:] {
		rival = max(rival, len(other.Models))
	}
	switch {
	case r.ChosenBy == panel.ByRanking, r.ChosenBy == panel.ByEvidence:
		return "no majority of the models holds this answer"
	case rival > heads:
		return "more models hold another answer; this one leads by weight"
	case rival == heads:
		return "the head count is tied; this answer leads by weight"
	case r.Reversed():
		return "more models gave another answer at first"
	case r.Turnout.Models == 1:
		return "one model is no panel: nobody checked its answer"
	case 2*heads <= r.Turnout.Models:
		return "no majority of the models holds this answer"
	}
	return ""
}

// printAccount prints everything that a model said.
func printAccount(w io.Writer, m *panel.Account) {
	if m.Answer == "" {
		fmt.Fprintf(w, "\n%s did not answer\n", m.Model)
	} else {
		fmt.Fprintf(w, "\n%s: %s%s\n", m.Model, indented(m.Last().Answer), remarks(m))
	}
	printStatements(w, m)
	if len(m.Statements) > 0 && m.Last().Facts != nil {
		paragraph(w, "Facts: "+string(m.Last().Facts))
	}
	for _, b := range m.Ballots {
		paragraph(w, "It "+b.String())
	}
	if m.Draft != nil {
		fmt.Fprintln(w, "    Its synthesis of all answers: "+indented(m.Draft.Answer))
	}
	if f := m.Failure; f != nil {
		paragraph(w, cli.Yes(m.Answer != "", "Left the debate: ")+f.Error())
		paragraph(w, cli.Yes(f.Code == panel.CodeDeclined, m.Reasons))
		paragraph(w, cli.Yes(f.Fix != "", "Try: "+f.Fix))
	}
	for i, u := range m.Unusable {
		if i == 0 || u.Text != m.Unusable[i-1].Text {
			paragraph(w, "Reply that was not used, because "+u.Problem+":\n"+u.Text)
		}
	}
}

func remarks(m *panel.Account) string {
	var notes []string
	if p := m.Last().Probability; p != nil {
		notes = append(notes, fmt.Sprintf("claims %.0f%%", 100**p))
	}
	if m.Changed {
		notes = append(notes, "at first "+excerpt(m.Statements[0].Answer))
	}
	if m.Answer != m.Last().Answer {
		notes = append(notes, "counts as "+excerpt(m.Answer))
	}
	if m.Backs {
		notes = append(notes, "of the other answers it preferred the winner")
	}
	if m.Dissents {
		notes = append(notes, "dissents")
	}
	return cli.Yes(notes != nil, " ("+strings.Join(notes, ", ")+")")
}

// printStatements prints a model's first reasons, and what each debate added.
func printStatements(w io.Writer, m *panel.Account) {
	said := map[string]bool{"": true}
	if m.Answer != "" {
		said[m.Last().Answer] = true
	}
	for i, s := range m.Statements {
		when := cli.Yes(i > 0, fmt.Sprintf("After debate %d: ", i))
		if !said[s.Answer] && (i > 0 || m.Answer == "" || !m.Changed || cli.Line(s.Answer, 40) != s.Answer) {
			fmt.Fprintln(w, "    "+cmp.Or(when, "First answer: ")+indented(s.Answer))
		}
		if !said[s.Reasons] {
			paragraph(w, when+s.Reasons)
		}
		said[s.Answer], said[s.Reasons] = true, true
		for _, q := range s.Quotations {
			// The smaller indentation keeps a model's own text from passing for this line.
			line := fmt.Sprintf("  quotation, %s%s: %q\n", q.Status, cli.Yes(q.Document != "", " in "+q.Document), q.Text)
			fmt.Fprint(w, cli.Yes(!said[line], line))
			said[line] = true
		}
	}
	for _, finding := range m.Findings() {
		paragraph(w, "- "+finding)
	}
	for _, c := range m.Objections() {
		paragraph(w, "Challenges "+excerpt(c.Answer)+": "+c.Reason)
	}
}

// paragraph wraps and indents a model's text, so that none of it can pass for the program's own lines.
func paragraph(w io.Writer, text string) {
	const width = 76
	for line := range strings.Lines(text) {
		var row []rune
		for word := range strings.FieldsSeq(line) {
			if len(row) > 0 && len(row)+1+len([]rune(word)) > width {
				fmt.Fprintln(w, "   "+string(row))
				row = nil
			}
			row = append(row, []rune(" "+cli.Visible(word))...)
		}
		if len(row) > 0 {
			fmt.Fprintln(w, "   "+string(row))
		}
	}
}

// indented is an answer whose further lines are indented, for the same reason.
func indented(answer string) string {
	return strings.ReplaceAll(answer, "\n", "\n    | ")
}

// printClosing prints why the round ended so, and the commands that follow.
func printClosing(w io.Writer, d panel.Decision, next string) {
	if d.Summary != nil {
		fmt.Fprintln(w, "\nWhy:")
	}
	for _, sentence := range d.Summary {
		fmt.Fprintln(w, "  "+cli.Cell(sentence))
	}
	if d.Proof != nil {
		fmt.Fprintf(w, "\nVerify the proof offline:\n  %s\n", d.Proof.Verify)
	}
	switch {
	case d.Status == deliberatic.PhaseReview:
		fmt.Fprintf(w, "\nDecide it within a day, or use --reject instead of ANSWER:\n  %s\n", next)
	case next != "":
		fmt.Fprintf(w, "When you know the right answer, report it:\n  %s\n", next)
	}
}
