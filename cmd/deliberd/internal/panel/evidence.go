package panel

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/modelargument"
)

// A statement may quote the context, and has the facts that the constitution wants. Mistakes in either can cost
// a model its vote, so it gets one chance to correct them.

// maxQuotations bounds those of one statement, so that all of a debate fit a participant's share in the round.
const maxQuotations = 4

// quotations reads a list, or a single string, and looks for each text in the context.
func (r reader) quotations(f map[string]json.RawMessage) []modelargument.Quotation {
	list := json.RawMessage(cmp.Or(string(f["quotes"]), string(f["quotations"]), string(f["quote"])))
	if r.files == nil || len(list) == 0 {
		return nil
	}
	var items []json.RawMessage
	if json.Unmarshal(list, &items) != nil {
		items = []json.RawMessage{list}
	}
	all := []modelargument.Quotation{}
	for _, item := range items[:min(len(items), maxQuotations)] {
		text := cmp.Or(r.text(item), r.text(fieldsOf(item)["quote"]), r.text(fieldsOf(item)["text"]))
		if !hasWords(text) || noFinding.MatchString(text) {
			continue
		}
		q := modelargument.Quote(text, r.files)
		if isFalse(q) && !isFalse(modelargument.Quote(text, r.shown)) { // the panel has changed that text
			q.Status = deliberatic.ItemUnchecked
		}
		all = append(all, q)
	}
	return all
}

func isFalse(q modelargument.Quotation) bool { return q.Status == deliberatic.ItemFalse }

// statedFacts reads twice, because escapes could hide an API key from the masking.
func (r reader) statedFacts(said json.RawMessage) json.RawMessage {
	return r.facts.Read([]byte(r.clean(string(r.facts.Read(said)))))
}

// quotationsFor are those that a model has given for an answer. Later silence does not take one back.
func (a *Account) quotationsFor(answer string) (all []modelargument.Quotation) {
	for _, s := range a.Statements {
		for _, q := range s.Quotations {
			if s.counted == answer && !slices.Contains(all, q) {
				all = append(all, q)
			}
		}
	}
	return all
}

// flaws says what a model should correct in a statement; empty if nothing.
func (p *Panel) flaws(q Question, a *Account, s Statement) string {
	var texts, facts, flaws []string
	for _, quoted := range s.Quotations {
		if isFalse(quoted) && !slices.Contains(a.Quotations, quoted) {
			texts = append(texts, llm.Quote(cut(quoted.Text, 200)))
		}
	}
	for _, v := range p.assess(q, a, s).Violations {
		for _, f := range v.Facts {
			if f.Fault != "" {
				facts = append(facts, f.Name)
			}
		}
	}
	if texts != nil {
		flaws = append(flaws, "these quotes were not found in the documents, and must be copied exactly or left out: "+
			strings.Join(texts, ", "))
	}
	if facts != nil {
		flaws = append(flaws, `"facts" lacks a valid `+strings.Join(facts, ", "))
	}
	return strings.Join(flaws, "; ")
}

// corrected asks again for a statement that has flaws. If that fails, the statement stands as it is.
func (p *Panel) corrected(ctx context.Context, a *Account, r reader, asked []llm.Message, s Statement) Statement {
	flaws := p.flaws(r.Question, a, s)
	if flaws == "" || s.Answer == "" {
		return s
	}
	better, failure := p.statement(ctx, a, r, correction(asked, s.reply, flaws))
	if failure != nil || better.prose || better.reply == s.reply {
		return s
	}
	a.Unusable = append(a.Unusable, Unusable{Text: s.reply, Problem: flaws})
	if better.Quotations == nil && r.key(better.formal()) == r.key(s.formal()) {
		better.Quotations = slices.DeleteFunc(slices.Clone(s.Quotations), isFalse)
	}
	return r.withFactsOf(s, better)
}

// withFactsOf lets a statement that keeps an earlier one's answer keep its facts too.
func (r reader) withFactsOf(earlier, s Statement) Statement {
	if s.Facts == nil && earlier.Facts != nil && r.key(s.formal()) == r.key(earlier.formal()) {
		s.Facts = earlier.Facts
	}
	return s
}
