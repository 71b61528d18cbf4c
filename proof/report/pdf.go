package report

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/semantics"
)

// PDF is the compliance report: outcomes, parties, constitutional checks, strengths, the graph
// of arguments, votes, dissents, signatures, and how to verify it. A TrueType font may
// be given for scripts that DejaVu Sans lacks. It refuses with bad_font.
func PDF(r *evidence.Report, file []byte) ([]byte, error) {
	f, err := newFont(file)
	if err != nil {
		return nil, err
	}
	ready := prepare(r)
	ready.why = viewOf(r).Summary()
	pages := ready.draw(f, 0).pdf.PageNo() // the first draft tells how many there are
	p := ready.draw(f, pages)
	var out bytes.Buffer
	err = p.pdf.Output(&out)
	return out.Bytes(), err
}

func (r *round) draw(f *font, pages int) *paper {
	p := newPaper(f)
	p.pdf.SetCreationDate(clock(r.Verdict.DecidedAt))
	p.pdf.SetModificationDate(clock(r.Verdict.DecidedAt))
	p.pdf.SetTitle(r.Round.Title, true)
	p.pdf.SetProducer("deliberd", false)
	p.pdf.SetFooterFunc(func() {
		y := pageHeight - 13
		p.put(small, line{"Round " + r.Round.ID + ", evidence " + r.Verdict.EvidenceRoot[:16] + "…", false}, margin, y, width/2)
		p.put(small, line{fmt.Sprintf("Page %d of %d", p.pdf.PageNo(), pages), true}, margin+width/2, y, width/2)
	})
	for _, section := range []func(*paper){r.summary, r.outcomes, r.parties, r.checks, r.merits, r.strengths, r.arguments, r.dissents, r.signatures, r.verify} {
		section(p)
	}
	return p
}

func (r *round) summary(p *paper) {
	v := &r.Verdict
	p.room(100)
	p.text(style{8.5, true, grey}, "COMPLIANCE REPORT")
	p.gap(1)
	p.text(style{18, true, black}, r.Round.Title)
	p.gap(2.5)
	head, says, tint := "Verdict", plain(v.Answer), colour{226, 240, 231}
	by := "Stated by " + v.Author
	if v.Reviewer != "" {
		by += ", chosen by the reviewer " + v.Reviewer
	}
	if v.Status != deliberatic.PhaseVerdict {
		head, says, tint = "No verdict", "No answer was chosen", colour{247, 234, 226}
		by = "The round ended without a decision."
	}
	p.panel(tint, head, says, by)
	p.gap(3)
	p.text(body, strings.Join(r.why, " "))
	p.gap(3)
	question := r.Round.Question
	var options []string
	for _, o := range r.Round.Options {
		options = append(options, plain(o))
	}
	law := ""
	if c := r.Constitution; c != nil {
		law = fmt.Sprintf("%s, version %d", c.Name, c.Version)
	}
	why := strings.ReplaceAll(string(v.Why), "_", " ")
	carried := strings.Replace(r.CarriedBy(), "("+string(v.Why)+")", "("+why+")", 1)
	if v.Status != deliberatic.PhaseVerdict {
		carried = strings.TrimSuffix("nothing: "+carried, ": ")
	}
	path := map[deliberatic.Path]string{deliberatic.PathFast: "fast: the strongest position was clearly ahead", deliberatic.PathConflict: "conflict: " + why,
		deliberatic.PathReview: "a human's review, after the participants' vote on the " + r.first()}[v.Path]
	gap := ""
	if v.GapNano != nil {
		gap = fmt.Sprintf("%s between the two strongest positions; above %s a winner is clear", number(*v.GapNano), number(v.TauNano))
		if v.HeadCount != nil && v.HeadCount.Credit == deliberatic.CreditLacking {
			gap = number(*v.GapNano) + " between the head count's winner and the strongest position"
		}
	}
	p.facts("Question", question, "Options", strings.Join(options, "; "), "Domain", r.Round.Domain, "Asked by", r.Round.Opener, "Opened", when(r.Round.OpenedAt), "Decided", when(v.DecidedAt),
		"Path", path, "Carried by", carried, "Gap", gap, "Constitution", law, "Cluster", r.Name)
}

// panel is a coloured field with what matters most.
func (p *paper) panel(tint colour, head, says, besides string) {
	const pad = 4.0
	large, note := style{14, true, black}, style{8.5, false, black}
	lines := p.wrap(large, says, width-2*pad)
	if len(lines) > 8 { // all of it stands below, with the position
		lines = append(lines[:8], line{"…", false})
	}
	notes := p.wrap(note, besides, width-2*pad)
	height := 2*pad + small.height() + 1.5 + float64(len(lines))*large.height() + 1.5 + float64(len(notes))*note.height()
	p.room(height)
	y := p.pdf.GetY()
	p.fill(tint, margin, y, width, height)
	y += pad
	p.put(style{7.5, true, grey}, line{strings.ToUpper(head), false}, margin+pad, y, width)
	y += small.height() + 1.5
	for _, l := range lines {
		p.put(large, l, margin+pad, y, width-2*pad)
		y += large.height()
	}
	y += 1.5
	for _, l := range notes {
		p.put(note, l, margin+pad, y, width-2*pad)
		y += note.height()
	}
	p.pdf.SetY(y + pad)
}

func when(ms machine.Stamp) string { return clock(ms).Format("2 January 2006, 15:04:05 UTC") }

func (r *round) outcomes(p *paper) {
	if len(r.Outcomes) > 0 {
		p.heading("Outcome")
	}
	for _, o := range r.Outcomes {
		p.text(body, when(o.At)+": "+r.Finding(o)+".")
	}
}

func (r *round) parties(p *paper) {
	p.heading("Parties")
	var rows [][]cell
	for i, m := range r.Participants {
		of := r.Round.Participants[i]
		did := []string{}
		if m.Position != "" {
			did = append(did, "stated "+r.name(m.Position))
		}
		if m.Challenges > 0 {
			did = append(did, fmt.Sprintf("attacked %d×", m.Challenges))
		}
		if m.Supports > 0 {
			did = append(did, fmt.Sprintf("supported %d×", m.Supports))
		}
		if m.Withdrew > 0 {
			did = append(did, fmt.Sprintf("withdrew %d×", m.Withdrew))
		}
		if m.Moderated {
			did = append(did, "moderated")
		}
		if slices.Contains(r.Verdict.ShutOut, m.Agent) {
			did = append(did, "shut out by the moderator")
		}
		vote := m.Vote
		if m.Ahead {
			vote += ", in advance"
		}
		factor := of.Rho
		if r.isMerit() {
			factor = float64(of.VoiceMicro) / 1e6
		}
		rows = append(rows, cells(m.Agent, string(of.Kind), fmt.Sprintf("%.0f", float64(of.DomainMicro)/1e6), fmt.Sprintf("%.3f", factor), "", strings.Join(did, ", "), vote))
	}
	voteHead := "Vote on the strongest"
	if r.isMerit() {
		voteHead = "Vote on P1"
	}
	p.table([]column{{"Participant", 32, false}, {"Kind", 13, false}, {"Rating", 13, true}, {r.factor(), 21, true}, {"", 3, false},
		{"In the round", 46, false}, {voteHead, 38, false}}, rows)
	for _, other := range []struct{ who, did string }{{r.Round.Opener, "opened the round"}, {r.Verdict.Reviewer, "reviewed it"}} {
		if _, part := r.Round.Participant(other.who); other.who != "" && !part {
			p.text(small, other.who+" "+other.did+" and took no part.")
		}
	}
	if on := r.Verdict.AnswersFor; len(on) > 0 {
		p.text(small, r.Verdict.Reviewer+" answers for "+strings.Join(on, ", ")+".")
	}
}

func (r *round) checks(p *paper) {
	p.heading("Constitutional checks")
	law := r.Constitution
	if law == nil {
		p.text(body, "No constitution was in force when the round was opened.")
		return
	}
	p.text(body, fmt.Sprintf("%s, version %d, with %s and %s. Its rules were applied again for this report, with the same results.", law.Name, law.Version, many(len(law.Boundaries), "boundary", "boundaries"), many(len(law.Preferences), "preference", "preferences")))
	if law.Quorum != nil {
		p.text(body, "It demands of every round at least: "+law.Quorum.String()+".")
	}
	p.text(small, "SHA-256 of its text: "+r.Round.Constitution.Hash)
	p.gap(1.5)
	rows := [][]cell{}
	for _, a := range r.shown {
		if c := a.Constitution; c != nil {
			moves := []string{}
			for _, m := range c.Preferences {
				moves = append(moves, m.ID+" "+signed(m.Delta))
			}
			rows = append(rows, cells(a.label+" by "+a.Author, "keeps all boundaries", strings.Join(moves, ", "), needs(c.Needs)))
		}
	}
	for _, v := range r.Account.Check.Violations {
		row := cells("by "+v.Author, "REJECTED: "+breaches(v.Violations), "", "")
		row[1].ink = red
		rows = append(rows, row)
	}
	if len(rows) > 0 {
		p.table([]column{{"Position", 30, false}, {"Boundaries", 68, false}, {"Preferences", 38, false}, {"A verdict for it takes", 38, false}}, rows)
	}
}

func many(n int, one, more string) string {
	if n == 1 {
		more = one
	}
	return fmt.Sprintf("%d %s", n, more)
}

// number is one at 1e-9 as people read it.
func number(nano int64) string { return strings.Replace(decimal(nano, 3), "-", "−", 1) }

func signed(nano int64) string {
	if nano > 0 {
		return "+" + number(nano)
	}
	return number(nano)
}

func needs(n constitution.Needs) string {
	out := []string{"a majority"}
	if n.Supermajority {
		out[0] = "two thirds"
	}
	if n.ConflictPath {
		out = append(out, "the voters' certificate")
	}
	if n.HumanReview {
		out = append(out, "a human's review")
	}
	return strings.Join(out, ", ")
}

func breaches(all []constitution.Violation) string {
	var out []string
	for _, b := range all {
		out = append(out, breach(b))
	}
	return strings.Join(out, "\n")
}

// breach is a broken boundary with the facts that it saw.
func breach(b constitution.Violation) string {
	var seen []string
	for _, f := range b.Facts {
		if f.Fault != "" {
			seen = append(seen, f.Name+" is "+strings.ReplaceAll(string(f.Fault), "_", " "))
		} else {
			seen = append(seen, fmt.Sprintf("%s = %v", f.Name, f.Value))
		}
	}
	text := b.ID
	if b.Description != "" {
		text += " (" + b.Description + ")"
	}
	return text + ": " + b.Rule + "; " + strings.Join(seen, ", ")
}

func (r *round) strengths(p *paper) {
	if len(r.shown) == 0 {
		return
	}
	p.graph(r)
	p.heading("Strengths")
	var rows [][]cell
	for _, a := range r.shown {
		about, delta := "", ""
		if a.Target != "" {
			about = map[deliberatic.ArgumentKind]string{deliberatic.ChallengeKind: "attacks ", deliberatic.SupportKind: "supports "}[a.Kind] + r.name(a.Target)
		} else {
			about = "says " + brief(plain(a.Answer), 60)
		}
		for _, ref := range a.Refs {
			about += ", " + string(ref.Relation) + "s " + r.name(ref.To)
		}
		if a.DeltaNano != 0 {
			delta = signed(a.DeltaNano)
		}
		row := cells(a.label, a.Author, about, number(a.WeightNano), number(a.RhoNano), delta, number(a.SigmaNano))
		if a.ArgumentRecord.ID == r.Verdict.Winner {
			for i := range row {
				row[i].bold = true
			}
		}
		rows = append(rows, row)
	}
	p.table([]column{{"", 10, false}, {"Author", 30, false}, {"Argument", 59, false}, {"Weight w", 17, true}, {r.factor(), 22, true}, {"Rules", 14, true}, {"Strength σ", 20, true}}, rows)
	g := &r.Account.Graded
	formula := ""
	if g.Method == string(semantics.FixedPoint) {
		formula = fmt.Sprintf("σ = w·ρ + %g·σ of each support − %g·σ of each attack; ", g.GammaPlus, g.GammaMinus)
	}
	if r.isMerit() {
		formula = fmt.Sprintf("σ of a position = w·u of each holder + %g·σ of each other support − %g·σ of each attack, "+
			"once for each author; w rises only with checked evidence; ", g.GammaPlus, g.GammaMinus)
	}
	if r.Round.Influence == deliberatic.OneVote {
		formula += "w: the argument's part of its author's one vote; "
	}
	if len(g.Arguments) > len(r.shown) {
		formula += "a cross-reference counts as a separate argument by its author; "
	}
	p.text(small, fmt.Sprintf("%srules: what the constitution's preferences add. Method %s, weights %s, status %s. Computed again for this report, with the same results.", formula, g.Method, g.WeightMethod, g.Status))
}

func brief(text string, most int) string {
	if r := []rune(text); len(r) > most {
		return string(r[:most-1]) + "…"
	}
	return text
}

// arguments are what everybody said, in full.
func (r *round) arguments(p *paper) {
	if len(r.by) == 0 {
		return
	}
	p.heading("What was said")
	for _, a := range slices.Concat(r.shown, r.taken) {
		p.room(3 * body.height())
		head := a.label + "  " + a.Author + ", " + when(a.At)
		if a.Target != "" {
			head += ", on " + r.name(a.Target)
		}
		if a.Withdrawn != 0 {
			head += ", withdrawn " + when(a.Withdrawn)
		}
		p.text(strong, head)
		if a.Kind == deliberatic.PositionKind {
			p.text(body, plain(a.Answer))
		}
		if a.Text != "" {
			p.text(body, a.Text)
		}
		if len(a.Facts) > 0 {
			p.text(small, "Declared: "+string(a.Facts))
		}
		for _, line := range r.evidenceLines(a) {
			p.text(small, "Evidence: "+line)
		}
		p.gap(2.2)
	}
}

// item is a piece of evidence in words.
func item(e deliberatic.Evidence) string {
	text := e.Type
	for _, n := range []struct {
		value *float64
		form  string
	}{{e.Value, " %g"}, {e.Confidence, ", uncertainty %g"}, {e.Tokens, ", %g tokens"}, {e.LatencyMS, ", %g ms"}} {
		if n.value != nil {
			text += fmt.Sprintf(n.form, *n.value)
		}
	}
	if samples := max(e.SampleSize, e.N); samples > 0 {
		text += fmt.Sprintf(", %d samples", samples)
	}
	for _, more := range []string{e.Output, e.Source, e.Timestamp} {
		if more != "" {
			text += ", " + more
		}
	}
	return text
}

func (r *round) dissents(p *paper) {
	if len(r.Account.Vote.Votes) > 0 {
		p.heading("Votes")
		var rows [][]cell
		for _, v := range r.Account.Vote.Votes {
			word := "rejects "
			if v.Accept {
				word = "confirms "
			}
			rows = append(rows, cells(v.Agent, word+r.name(v.Winner), clock(v.At).Format("2006-01-02 15:04:05.000"), v.Action))
		}
		p.table([]column{{"Participant", 38, false}, {"Last word", 32, false}, {"Counted (UTC)", 44, false}, {"Signed action", 60, false}}, rows)
	}
	if r.Verdict.Status != deliberatic.PhaseVerdict {
		return
	}
	p.heading("Dissents")
	if len(r.Verdict.Dissents) == 0 {
		p.text(body, "Nobody stood against the winner.")
	}
	for _, d := range r.Verdict.Dissents {
		var how []string
		if d.Position != "" {
			how = append(how, "stood for "+r.name(d.Position))
		}
		for _, c := range d.Challenges {
			how = append(how, "attacked the winner with "+r.name(c))
		}
		if d.Rejected {
			how = append(how, "rejected the winner")
		}
		text := d.Agent + " " + strings.Join(how, ", ") + "."
		if status := settled(r.Report, d.Agent); status != "" {
			text += " The dissent was " + status + "."
		}
		p.text(body, text)
	}
}

func (r *round) signatures(p *paper) {
	p.heading("Signatures")
	p.text(body, fmt.Sprintf("%d actions of the parties, each signed with its author's own key, say what this report tells of them. The nodes have signed the log that holds the decision.", r.Actions))
	p.gap(1.5)
	contested := "none: the participants carried the verdict"
	if c := r.Certificate; c != nil {
		contested = quorum(c)
	} else if r.Verdict.Status != deliberatic.PhaseVerdict || r.Verdict.Reviewer != "" {
		contested = "none"
	}
	p.facts("Log attested by", quorum(&r.Attested), "Certificate", contested, "In the log", fmt.Sprintf("leaf %d, entry %d", r.Leaf, r.Seq), "Log", fmt.Sprintf("size %d, root %s", r.Size, r.Root),
		"Evidence root", r.Verdict.EvidenceRoot, "Cluster", r.Cluster)
	for _, recovered := range r.Recoveries {
		p.text(small, fmt.Sprintf("Epoch %d was opened without a quorum by recovery %s, signed by %s.", recovered.Epoch, recovered.Hash, recovered.Signers()))
	}
	for _, e := range r.Erased {
		p.text(small, fmt.Sprintf("The names of %s were erased (erasure %d).", e.Principal, e.Erasure))
	}
	if r.Faults == 0 {
		p.text(small, "The cluster had fewer than four voters on the way: one of them could have lied about what nobody else signed.")
	}
}

func quorum(q *evidence.Quorum) string {
	return fmt.Sprintf("%d of %d voters of epoch %d:\n%s", len(q.Signers), q.Voters, q.Epoch, strings.Join(q.Signers, "\n"))
}

func (r *round) verify(p *paper) {
	p.room(78) // all of it stands on one page, so that nobody signs an empty one
	p.heading("How to verify this report")
	p.text(body, "The report was made from a file of evidence, which proves it to anybody who has the cluster's genesis. No network and no trust in whoever gave you the file are needed:")
	p.gap(1)
	p.text(strong, "deliberd evidence verify FILE --trust genesis.json\ndeliberd evidence report FILE --trust genesis.json --out again.pdf")
	p.gap(1)
	p.text(body, "The first command says what is proven, or which byte is wrong. The second makes this report again, byte for byte.")
	p.gap(1)
	p.facts("SHA-256 of FILE", r.SHA256)
	if p.font.numbered {
		p.text(small, "Characters that the font lacks, or that it would draw wrongly, stand as their Unicode numbers, such as [U+4E2D]. The file of evidence has them as they were signed.")
	}
	p.gap(15)
	y := p.pdf.GetY()
	p.pdf.SetDrawColor(black[0], black[1], black[2])
	p.pdf.SetLineWidth(0.2)
	for i, what := range []string{"Checked by", "Date", "Signature"} {
		x := margin + float64(i)*(width+6)/3
		p.pdf.Line(x, y, x+(width-12)/3, y)
		p.put(small, line{what, false}, x, y+1, 40)
	}
}
