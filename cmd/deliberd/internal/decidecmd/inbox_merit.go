package decidecmd

// A merit round also asks for findings, measurements and outcomes. None of them approves anything.

import (
	"encoding/json"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// reportingStep says how to answer such a request. It is empty for any other.
func (r request) reportingStep() string {
	id := toolcall.Escape(agentcall.Quote(r.Subject))
	switch r.Kind {
	case string(deliberatic.KindCheck):
		return "look for the quotations with `deliberd round check " + id + " FILE...`"
	case string(deliberatic.KindMeasure):
		return "sign your result with `deliberd round measure " + id + " ANSWER`, or without ANSWER if it is inconclusive"
	case string(deliberatic.KindOutcome):
		return "once you know the right answer, report it with `deliberd round outcome " + id + " --answer ANSWER`"
	}
	return ""
}

func (r request) meritFacts() []string {
	var positions []deliberatic.Strength
	for _, p := range r.round.Positions {
		positions = append(positions, deliberatic.Strength{Position: p.ID, Author: p.Author})
	}
	facts := append(headCountFacts(r.round.HeadCount, positions), documentFacts(r.round.Documents)...)
	for _, q := range r.round.Quotations {
		facts = append(facts, "unchecked", toolcall.Escape(cli.Line(q.Author+": "+q.Text, 200)))
	}
	step := r.reportingStep()
	if step != "" && len(r.round.Options) > 0 {
		options, _ := json.Marshal(r.round.Options) // they were read as JSON
		facts = append(facts, "options", toolcall.Escape(string(options)))
	}
	return append(facts, "to do", step)
}
