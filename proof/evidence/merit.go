package evidence

// Commands and reports describe checked evidence and the credit in the same words, which this file has.

import (
	"fmt"

	"github.com/deliberd/deliberd/deliberatic"
)

// Item is an item of evidence with the argument that it backs.
type Item struct {
	Argument string `json:"argument"`
	Author   string `json:"author"` // of the argument
	deliberatic.Item
}

// Items lists the evidence of a merit round's arguments. It is nil under the other methods, which check nothing.
func Items(r *deliberatic.Round, arguments ...deliberatic.ArgumentRecord) (items []Item) {
	if r.Method != deliberatic.Merit {
		return nil
	}
	for _, a := range arguments {
		for _, item := range r.Items(&a.Argument) {
			items = append(items, Item{a.ID, a.Author, item})
		}
	}
	return items
}

// String has the author's own words last, so that they cannot pass for the status.
func (i Item) String() string {
	text := fmt.Sprintf("%s, %s", i.Kind, i.Status)
	if i.By != "" {
		text += " (signed by " + i.By + ")"
	}
	return text + cited(i.Source, i.Text)
}

func cited(source, text string) (out string) {
	if source != "" {
		out = ", from " + source
	}
	if text != "" {
		out += ": " + text
	}
	return out
}

// MeasurementText says what an evaluator has measured.
func MeasurementText(m deliberatic.Measurement) string {
	text := m.Evaluator + " has no conclusive result"
	if m.Answer != nil {
		text = fmt.Sprintf("%s supports %s", m.Evaluator, m.Answer)
	}
	if m.Value != nil {
		text += fmt.Sprintf(", value %g", *m.Value)
	}
	if m.Confidence != nil {
		text += fmt.Sprintf(", width %g", *m.Confidence)
	}
	return text + cited(m.Source, m.Text)
}

// HeadCountText says whether the credit has decided which position ranks first. name labels a position.
func HeadCountText(h deliberatic.HeadCount, name func(id string) string) string {
	most := name(h.Winner) + " has the most holders"
	if h.Tied {
		most = name(h.Winner) + " wins a tie by lot"
	}
	switch h.Credit {
	case deliberatic.CreditSpent:
		return most + "; the stronger " + name(h.Weighted) + " overrules it on credit"
	case deliberatic.CreditLacking:
		return most + "; the stronger " + name(h.Weighted) + " lacks the credit to overrule it"
	}
	return most + ", and no position is stronger"
}
