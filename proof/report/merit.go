package report

// A merit round has more to report: its documents, what was checked and measured, and the head count.

import (
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/proof/evidence"
)

// remark is one such thing, as a row of the table or an event of the trace.
type remark struct{ kind, agent, about, result, text string }

// remarks is empty under the other methods.
func remarks(r *evidence.Report) (out []remark) {
	for _, d := range r.Round.Documents {
		out = append(out, remark{"document", r.Round.Checker, d.SHA256, "", d.Name})
	}
	for _, i := range r.Evidence {
		out = append(out, remark{"item", i.By, i.Argument, string(i.Status), i.String()})
	}
	for _, m := range r.Round.Measurements {
		out = append(out, remark{"measurement", m.Evaluator, "", "", evidence.MeasurementText(m)})
	}
	h := r.Verdict.HeadCount
	if h == nil {
		return out
	}
	for _, agent := range h.Excluded {
		out = append(out, remark{"excluded", agent, "", "", leftCount(agent)})
	}
	text := evidence.HeadCountText(*h, func(id string) string { return id })
	return append(out, remark{"head_count", "", h.Winner, string(h.Credit), text})
}

func leftCount(agent string) string { return agent + " has left the head count for false quotations" }

func (r *round) isMerit() bool { return r.Round.Method == deliberatic.Merit }

// first describes the position that ranks first. Without credit, that is not the strongest.
func (r *round) first() string {
	if r.isMerit() {
		return "leading position"
	}
	return "strongest position"
}

// factor names what multiplies a weight.
func (r *round) factor() string {
	if r.isMerit() {
		return "Voice u"
	}
	return "Reputation ρ"
}

func (r *round) merits(p *paper) {
	h := r.Verdict.HeadCount
	if h == nil && r.Round.Documents == nil && r.Round.Measurements == nil {
		return
	}
	p.heading("Head count and checked evidence")
	if h != nil {
		p.text(body, evidence.HeadCountText(*h, r.name)+".")
		for _, agent := range h.Excluded {
			p.text(body, leftCount(agent)+".")
		}
	}
	for _, m := range r.Round.Measurements {
		p.text(body, "Measurement: "+evidence.MeasurementText(m))
	}
	for _, d := range r.Round.Documents {
		p.text(small, "Document: "+d.Name+", SHA-256 "+d.SHA256)
	}
	if r.Round.Checker != "" {
		p.text(small, "The findings on quotations are the word of "+r.Round.Checker+
			", and were not repeated for this report. To repeat them, verify with --document.")
	}
}

// evidenceLines has a line for each item of an argument.
func (r *round) evidenceLines(a *shown) (lines []string) {
	for _, e := range a.Evidence {
		lines = append(lines, item(e))
	}
	for i, labelled := range evidence.Items(&r.Round, *a.ArgumentRecord) {
		switch labelled.Kind {
		case deliberatic.MeasurementItem:
			lines = append(lines, labelled.String())
		case deliberatic.QuotationItem:
			lines[i] = labelled.String()
		default:
			labelled.Source, labelled.Text = "", lines[i] // which has the source and the numbers
			lines[i] = labelled.String()
		}
	}
	return lines
}
