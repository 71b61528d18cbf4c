package report

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/spreadsheet"
	"github.com/deliberd/deliberd/internal/base/visible"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

// header is the first line of the table: docs/reference/evidence.md says what is in the columns.
var header = []string{"round", "row", "id", "time", "agent", "about", "result", "answer", "text", "weight", "reputation", "preferences", "strength"}

// CSV is the round as one table, a row for each thing: the round, its positions,
// challenges, supports and references, what the constitution rejected, the votes, the
// dissents, the verdict and the reported outcomes. It is in UTF-8 with a byte order mark, so that spreadsheets
// show every script, and its lines end with CR and LF. A text that a spreadsheet would
// take for a formula begins with an apostrophe, also after a semicolon, a tab or a line break.
// Control and invisible characters are written as \uXXXX.
func CSV(r *evidence.Report) ([]byte, error) {
	t := &sheet{id: r.Round.ID}
	out := prepare(r)
	t.add("round", map[string]string{"id": r.Round.ID, "time": iso(r.Round.OpenedAt), "agent": r.Round.Opener, "about": r.Round.Domain, "answer": r.Round.Title, "text": r.Round.Question})
	for _, a := range slices.Concat(out.shown, out.taken) {
		row := map[string]string{"id": a.ArgumentRecord.ID, "time": iso(a.At), "agent": a.Author, "about": a.Target, "answer": plain(a.Answer), "text": a.Text,
			"weight": decimal(a.WeightNano, 9), "reputation": decimal(a.RhoNano, 9), "strength": decimal(a.SigmaNano, 9)}
		if a.Constitution != nil {
			row["preferences"] = decimal(a.DeltaNano, 9)
		}
		if a.Withdrawn != 0 {
			row["result"] = "withdrawn"
		}
		t.add(string(a.Kind), row)
		for _, ref := range a.Refs {
			t.add("reference", map[string]string{"id": a.ArgumentRecord.ID, "time": iso(ref.At), "agent": a.Author, "about": ref.To, "result": string(ref.Relation)})
		}
	}
	for _, m := range remarks(r) {
		t.add(m.kind, map[string]string{"agent": m.agent, "about": m.about, "result": m.result, "text": m.text})
	}
	for _, v := range r.Account.Check.Violations {
		var rules []string
		for _, b := range v.Violations {
			rules = append(rules, b.ID)
		}
		t.add("rejected", map[string]string{"id": v.Action, "time": iso(v.At), "agent": v.Author, "result": strings.Join(rules, ", "), "text": breaches(v.Violations)})
	}
	for _, v := range r.Account.Vote.Votes {
		t.add("vote", map[string]string{"id": v.Action, "time": iso(v.At), "agent": v.Agent, "about": v.Winner, "result": map[bool]string{true: evidence.Confirmed, false: evidence.Rejected}[v.Accept]})
	}
	for _, d := range r.Verdict.Dissents {
		t.add("dissent", map[string]string{"agent": d.Agent, "about": d.Position, "result": settled(r, d.Agent), "text": strings.Join(d.Challenges, ", ")})
	}
	v := &r.Verdict
	result := string(v.Status)
	if v.Status != deliberatic.PhaseVerdict {
		result = v.Reason
	}
	t.add("verdict", map[string]string{"id": v.EvidenceRoot, "time": iso(v.DecidedAt), "agent": v.Author, "about": v.Winner, "result": result,
		"answer": plain(v.Answer), "text": verdictText(*r)})
	for _, o := range r.Outcomes {
		t.add("outcome", map[string]string{"time": iso(o.At), "agent": o.By, "result": string(o.Source), "answer": plain(o.Answer), "text": r.Finding(o)})
		for _, result := range o.Results {
			t.add("result", map[string]string{"time": iso(o.At), "agent": o.By, "about": result.Position, "result": proved(result)})
		}
	}
	return t.bytes(), nil
}

// verdictText has the words of release 0.5.0, which scripts may match. It lacks the reviewer's reason, and names the
// leading answer only if another one won.
func verdictText(r evidence.Report) string {
	r.Signed = nil
	if r.Verdict.Winner == "" {
		r.Verdict.Strengths = nil
	}
	return r.CarriedBy()
}

func iso(ms machine.Stamp) string { return clock(ms).Format("2006-01-02T15:04:05.000Z") }

type sheet struct {
	id   string
	rows [][]string
}

func (s *sheet) add(kind string, cells map[string]string) {
	cells["round"], cells["row"] = s.id, kind
	row := make([]string, len(header))
	for i, name := range header {
		row[i] = cells[name]
		if i < len(header)-4 { // the last four are numbers, and may be negative
			row[i] = guard(row[i])
		}
	}
	s.rows = append(s.rows, row)
}

// guard keeps spreadsheets from running a text, and terminals from obeying it.
func guard(text string) string {
	return spreadsheet.Guard(visible.Text(strings.ReplaceAll(text, "\r\n", "\n")))
}

func (s *sheet) bytes() []byte {
	out := []byte(spreadsheet.ByteOrderMark)
	for _, row := range append([][]string{header}, s.rows...) {
		cells := slices.Clone(row)
		for i, cell := range cells {
			cells[i] = strings.ReplaceAll(cell, "\n", "\r\n")
		}
		out = append(out, spreadsheet.Row(cells)...)
	}
	return out
}
