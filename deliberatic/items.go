package deliberatic

// Readers must be able to tell an author's claim from what somebody else has checked. This file labels the items
// of evidence for explanations and reports.

// OpinionSource is the source of an item that only records a language model's opinion.
const OpinionSource = "urn:deliberd:model-opinion"

// ItemKind is what an item of evidence rests on.
type ItemKind string

// The kinds of item.
const (
	ClaimItem       ItemKind = "claim"       // its author's word
	OpinionItem     ItemKind = "opinion"     // a model's word: see [OpinionSource]
	QuotationItem   ItemKind = "quotation"   // one of the round's documents
	MeasurementItem ItemKind = "measurement" // an evaluator's signature
)

// ItemStatus says whether somebody other than its author vouches for an item.
type ItemStatus string

// The statuses.
const (
	ItemUnchecked ItemStatus = "unchecked"
	ItemChecked   ItemStatus = "checked"
	ItemFalse     ItemStatus = "false" // a quotation that the checker has not found
)

// Item is an item of evidence as readers see it.
type Item struct {
	Kind   ItemKind   `json:"kind" enum:"claim,opinion,quotation,measurement"`
	Status ItemStatus `json:"status" enum:"checked,unchecked,false"`
	By     string     `json:"by,omitempty" doc:"The checker or the evaluator, unless the item is unchecked."`
	Text   string     `json:"text,omitempty" doc:"The quoted text, or what was measured."`
	Source string     `json:"source,omitempty" doc:"The name of the quoted document, or else the item's source."`
}

// Items labels an argument's evidence, in its order. For a position, the measurements of its answer follow.
func (r *Round) Items(a *Argument) (items []Item) {
	for i, e := range a.Evidence {
		item := Item{Kind: ClaimItem, Status: a.status(i), Source: e.Source}
		if item.Status != ItemUnchecked {
			item.By = r.Checker
		}
		switch {
		case e.Quote != "":
			item.Kind, item.Text, item.Source = QuotationItem, e.Quote, r.quotation(a, i).Document.Name
		case e.Source == OpinionSource:
			item.Kind = OpinionItem
		}
		items = append(items, item)
	}
	for _, m := range r.Measurements {
		if a.Kind == PositionKind && m.AnswerHash == a.AnswerHash {
			items = append(items, Item{MeasurementItem, ItemChecked, m.Evaluator, m.Text, m.Source})
		}
	}
	return items
}
