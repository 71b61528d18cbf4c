package toolcmd

import (
	"fmt"
	"io"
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
	fmt.Fprintf(w, "\n%s\n", headline(r))
	var held, dissent []string
	for _, ranked := range r.Ranking {
		text := fmt.Sprintf("%q by %s (strength %.2f)", cli.Line(ranked.Answer, 40), strings.Join(ranked.Models, ", "), ranked.Strength)
		if r.Answer == nil || *r.Answer == ranked.Answer {
			held = append(held, text)
		} else {
			dissent = append(dissent, text)
		}
	}
	if r.Answer != nil && dissent == nil {
		dissent = []string{"none"}
	}
	tokens := "not reported"
	if t := r.Tokens; t.Total() > 0 {
		tokens = fmt.Sprintf("%d (%d read, %d written)", t.Total(), t.PromptTokens, t.CompletionTokens)
	}
	cli.Facts(w, "  held", strings.Join(held, "; "), "  dissent", strings.Join(dissent, "; "), "  probability", chance(r.Forecast), "  note", caveat(r),
		"  turnout", fmt.Sprintf("%d of %d answered, %d confirmed", r.Turnout.Answered, r.Turnout.Models, r.Turnout.Confirmed),
		"  tokens", tokens, "  round", r.Round, "  proof", proofFile(r.Proof))
	if r.Turnout.Answered == 0 {
		next = ""
	}
	printNext(w, r.Decision, next)
}

func proofFile(p *panel.Proof) string {
	if p == nil {
		return ""
	}
	return p.File
}

func headline(r *panel.Result) string {
	switch {
	case r.Answer != nil:
		return "Verdict: " + indented(*r.Answer)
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
	if r.Answer == nil && r.Status != deliberatic.PhaseReview || len(r.Ranking) == 0 {
		return ""
	}
	heads, rival := len(r.Ranking[0].Models), 0
	for _, other := range r.Ranking[1:] {
		rival = max(rival, len(other.Models))
	}
	switch {
	case rival > heads:
		return "more models hold another answer; this one leads by weight"
	case rival == heads:
		return "the head count is tied; this answer leads by weight"
	case r.Turnout.Models == 1:
		return "one model is no panel: nobody checked its answer"
	case 2*heads <= r.Turnout.Models:
		return "no majority of the models holds this answer"
	}
	return ""
}

func printAccount(w io.Writer, m *panel.Account) {
	if m.Answer == "" {
		fmt.Fprintf(w, "\n%s did not answer\n", m.Model)
	} else {
		var notes []string
		if p := m.Statements[len(m.Statements)-1].Probability; p != nil {
			notes = append(notes, fmt.Sprintf("claims %.0f%%", 100**p))
		}
		if m.Changed {
			notes = append(notes, fmt.Sprintf("at first %q", cli.Line(m.Statements[0].Answer, 40)))
		}
		if m.Dissents {
			notes = append(notes, "dissents")
		}
		fmt.Fprintf(w, "\n%s: %s%s\n", m.Model, indented(m.Answer), cli.Yes(notes != nil, " ("+strings.Join(notes, ", ")+")"))
		paragraph(w, m.Reasons)
		for _, c := range m.Objections() {
			paragraph(w, fmt.Sprintf("Challenges %q: %s", cli.Line(c.Answer, 40), c.Reason))
		}
	}
	if f := m.Failure; f != nil {
		paragraph(w, cli.Yes(m.Answer != "", "Left the debate: ")+f.Error())
		paragraph(w, cli.Yes(f.Fix != "", "Try: "+f.Fix))
	}
}

// paragraph wraps and indents a model's text, so that none of it can pass for the program's own lines.
func paragraph(w io.Writer, text string) {
	const width = 76
	var row []rune
	for word := range strings.FieldsSeq(text) {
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

// indented is an answer whose further lines are indented, for the same reason.
func indented(answer string) string {
	return strings.NewReplacer("\n", "\n    | ", "\t", "    ").Replace(answer)
}

func printNext(w io.Writer, d panel.Decision, next string) {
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
