package deliberatic

// A quotation is evidence that others can check. The round names its documents by their hashes. Nodes do not have
// them, so a checker signs whether it has found each quotation, and whoever has a document can repeat that.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// maxQuotations is shared out equally among the participants, so one action can hold the findings on all of them.
const maxQuotations = 1024

// Document is a file from which the participants of a round may quote.
type Document struct {
	Name   string `json:"name" is:"line" minLength:"1" maxLength:"256" doc:"The name by which quotations refer to it."`
	SHA256 string `json:"sha256" is:"sha256" doc:"SHA-256 of the file's bytes."`
}

// CheckBody has a checker's findings.
type CheckBody struct {
	Round    string    `json:"round" is:"ulid" doc:"The round's id."`
	Findings []Finding `json:"findings" minItems:"1" maxItems:"1024"`
}

// Finding says whether one quotation is in its document.
type Finding struct {
	Argument string `json:"argument" is:"ulid" doc:"Id of the argument that has the quotation."`
	Item     int    `json:"item" minimum:"0" maximum:"63" doc:"Index of the quotation in the argument's evidence, from 0."`
	Found    bool   `json:"found" doc:"Whether the document has the text, apart from white space."`
	// The checker has read the quotation from a node, which could have shown it another text.
	SHA256 string `json:"sha256" is:"sha256" doc:"What you have looked for: SHA-256 of the document's sha256 in hex, followed by the quoted text."`
}

// SignedFinding is a finding with the id of the action that holds it.
type SignedFinding struct {
	Finding
	Action string `json:"action"`
}

// Checked is the data of deliberatic.checked.
type Checked struct {
	Round    string        `json:"round"`
	Checker  string        `json:"checker"`
	Findings []Finding     `json:"findings"`
	Outcome  *OutcomeBrief `json:"outcome,omitempty"` // as in [EvidenceAdded]
}

// Quotation is what a checker or a verifier needs to look for a quoted text.
type Quotation struct {
	Argument string     `json:"argument"`
	Item     int        `json:"item"`
	Author   string     `json:"author"`
	Document Document   `json:"document"`
	Text     string     `json:"text"`
	Status   ItemStatus `json:"status"`
}

// Finding is what a checker signs about the quotation.
func (q Quotation) Finding(found bool) Finding {
	return Finding{Argument: q.Argument, Item: q.Item, Found: found, SHA256: sumOf([]byte(q.Document.SHA256 + q.Text))}
}

func (r *Round) quotation(a *Argument, item int) Quotation {
	e := a.Evidence[item]
	document, _ := r.document(e.Document)
	return Quotation{a.ID, item, a.Author, document, e.Quote, a.status(item)}
}

// Quotations lists the quotations of these arguments, in their order.
func (r *Round) Quotations(args ...*Argument) (all []Quotation) {
	for _, a := range args {
		for i, e := range a.Evidence {
			if e.Quote != "" {
				all = append(all, r.quotation(a, i))
			}
		}
	}
	return all
}

// unchecked lists the quotations that wait for the checker.
func (r *Round) unchecked(args []*Argument) []Quotation {
	return slices.DeleteFunc(r.Quotations(args...), func(q Quotation) bool { return q.Status != ItemUnchecked })
}

// document finds a document by its name. The only one needs none.
func (r *Round) document(name string) (Document, bool) {
	for _, d := range r.Documents {
		if d.Name == name || (name == "" && len(r.Documents) == 1) {
			return d, true
		}
	}
	return Document{}, false
}

// status is what the checker has found of one item.
func (a *Argument) status(item int) ItemStatus {
	i := slices.IndexFunc(a.Findings, func(f SignedFinding) bool { return f.Item == item })
	switch {
	case i < 0:
		return ItemUnchecked
	case a.Findings[i].Found:
		return ItemChecked
	}
	return ItemFalse
}

func (a *Argument) quotesTruly() bool {
	return slices.ContainsFunc(a.Findings, func(f SignedFinding) bool { return f.Found })
}

// checkDocuments refuses documents that nobody would check, or that a quotation could not tell apart.
func (b OpenBody) checkDocuments() error {
	if (b.Documents == nil) != (b.Checker == "") {
		return machine.Refuse(machine.CodeMalformed, "give both, or neither", "documents need a checker, and a checker needs documents")
	}
	for i, d := range b.Documents {
		if slices.ContainsFunc(b.Documents[:i], func(earlier Document) bool { return earlier.Name == d.Name }) {
			return machine.Refuse(machine.CodeMalformed, "give each document its own name", "documents[%d] has the name of an earlier one", i)
		}
	}
	return nil
}

// admitQuotations refuses quotations that could not be checked, and counts the others against their author's share.
func (s *step) admitQuotations(m *Member, items []Evidence) error {
	for i, e := range items {
		_, known := s.round.document(e.Document)
		switch {
		case e.Quote == "" && e.Document == "":
			continue
		case ucd.TrimSpace(e.Quote) == "":
			return machine.Refuse(machine.CodeMalformed, "give the quoted text as quote", "evidence[%d] quotes nothing", i)
		case s.round.Documents == nil:
			return machine.Refuse(CodeUnknownDocument, "put the quotation into the argument's text", "round %s has no documents", s.round.ID)
		case !known:
			return s.quoting(machine.Refuse(CodeUnknownDocument, "give the name of one of them as document",
				"evidence[%d] names none of the round's documents", i).With("documents", s.round.Documents))
		}
		m.Quotations++
	}
	if share := s.round.Share(maxQuotations); m.Quotations > share {
		return tooMany("quotations of one participant in this round", share)
	}
	return nil
}

// check records the checker's findings.
func (s *step) check(body CheckBody) (Answer, error) {
	if err := s.touch(body.Round); err != nil {
		return Answer{}, err
	}
	if s.Actor != s.round.Checker {
		return Answer{}, machine.Refuse(machine.CodeNotAuthorized, "deliberatic.get shows the checker, who was named at the opening",
			"%s is not the checker of round %s", s.Actor, s.round.ID)
	}
	if err := s.in(PhaseCollecting, PhasePrepare); err != nil {
		return Answer{}, err
	}
	if err := s.saveFindings(body.Findings); err != nil {
		return Answer{}, err
	}
	if err := s.witnessed(s.ID, len(body.Findings)); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.checked", Checked{s.round.ID, s.Actor, body.Findings, s.brief()})
	if err := s.advance(); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// saveFindings also takes findings on withdrawn arguments, so that a withdrawal cannot spoil those on the others.
func (s *step) saveFindings(findings []Finding) (err error) {
	changed := map[string]*Argument{}
	for _, f := range findings {
		if changed[f.Argument] == nil {
			changed[f.Argument], err = s.argument(s.round.ID, f.Argument)
			if err != nil {
				return err
			}
		}
		s.Work.Spend(50)
		if err := s.round.addFinding(changed[f.Argument], SignedFinding{f, s.ID}); err != nil {
			return err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(changed)) {
		if err := s.saveArgument(changed[id]); err != nil {
			return err
		}
	}
	return nil
}

// addFinding refuses a finding on anything but an unchecked quotation of the argument, which may be nil.
func (r *Round) addFinding(a *Argument, f SignedFinding) error {
	const fix = "the checker's request in the inbox lists the unchecked quotations"
	switch {
	case a == nil || f.Item < 0 || f.Item >= len(a.Evidence) || a.Evidence[f.Item].Quote == "":
		return machine.Refuse(machine.CodeNotFound, fix, "the round has no quotation as item %d of argument %s", f.Item, f.Argument)
	case f.Finding != r.quotation(a, f.Item).Finding(f.Found):
		return machine.Refuse(machine.CodeNotFound, "read the round from another node, and check again",
			"item %d of argument %s has another text or document than the finding's sha256 names", f.Item, f.Argument)
	case a.status(f.Item) != ItemUnchecked:
		return machine.Refuse(machine.CodeAlreadyExists, fix, "item %d of argument %s has been checked, and a finding is final", f.Item, f.Argument)
	}
	a.Findings = append(a.Findings, f)
	return nil
}

// traceFindings compares the findings that the arguments show with those that the checker has signed.
func (a *Account) traceFindings(next Next) error {
	told := map[string][]Finding{}
	for _, arg := range a.Arguments {
		for _, f := range arg.Findings {
			told[f.Action] = append(told[f.Action], f.Finding)
		}
	}
	for _, action := range slices.Sorted(maps.Keys(told)) {
		_, id, err := said(next, KindCheck, a.Round.Checker, action, func(b CheckBody) bool {
			return b.Round == a.Round.ID && slices.Equal(inOrder(b.Findings), inOrder(told[action]))
		})
		if err != nil {
			return err
		}
		if id != action {
			return notSigned(a.Round.Checker, string(KindCheck), id)
		}
	}
	return nil
}

func inOrder(findings []Finding) []Finding {
	return slices.SortedFunc(slices.Values(findings), func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.Argument, b.Argument), cmp.Compare(a.Item, b.Item))
	})
}
