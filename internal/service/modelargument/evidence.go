// Package modelargument turns what a language model says into the evidence and the facts of a Deliberatic
// argument. `deliberd ask` and `deliberd agent run` share it, so that a round records all models alike.
package modelargument

import (
	"cmp"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/service/quotation"
)

// Opinion labels an argument as a model's opinion under a state-machine version, and adds no weight.
func Opinion(version uint64) deliberatic.Evidence {
	e := deliberatic.Evidence{Type: "external", Source: deliberatic.OpinionSource}
	if version < feature.Merit { // an item needs more than a source there
		e.Output = deliberatic.OpinionSource
	}
	return e
}

// WeightedOpinion is [Opinion] for a round in which an argument without a value would weigh nothing. All models
// get the same, so two that agree outweigh one however sure it sounds. A challenge gets less, so that one
// model's challenge does not cancel another's support.
func WeightedOpinion(kind deliberatic.ArgumentKind) deliberatic.Evidence {
	e := deliberatic.Evidence{Type: "external", Source: deliberatic.OpinionSource, Value: new(0.8), Confidence: new(0.2)}
	if kind == deliberatic.ChallengeKind {
		e.Value = new(0.25)
	}
	return e
}

// maxQuote is the bound of [deliberatic.Evidence.Quote].
const maxQuote = 2048

// Quotation is a text that a model says it has copied from a document.
type Quotation struct {
	Text     string                 `json:"text"`
	Document string                 `json:"document,omitempty"` // that has it
	Status   deliberatic.ItemStatus `json:"status"`
}

// Quote looks for a text in all documents, so that a model need not name one. Only the start of a long text counts.
func Quote(text string, documents []quotation.Document) Quotation {
	text = strings.ToValidUTF8(text[:min(len(text), maxQuote)], "")
	for _, d := range documents {
		if d.Has(text) {
			return Quotation{text, d.Name, deliberatic.ItemChecked}
		}
	}
	return Quotation{Text: text, Status: deliberatic.ItemFalse}
}

// Quotations are the items for those that a round's checker can judge. A false one names the first document.
func Quotations(round *deliberatic.Round, all []Quotation) (items []deliberatic.Evidence) {
	for _, q := range all {
		if len(round.Documents) > 0 && q.Status != deliberatic.ItemUnchecked {
			document := cmp.Or(q.Document, round.Documents[0].Name)
			items = append(items, deliberatic.Evidence{Type: "external", Quote: q.Text, Document: document})
		}
	}
	return items
}
