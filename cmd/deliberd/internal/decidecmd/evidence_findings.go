package decidecmd

// An export proves what the checker has signed. Only a reader who has the documents can tell whether that is true.

import (
	"fmt"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof/evidence"
)

// CodeWrongFinding means that a document contradicts what the round's checker has signed about a quotation.
const CodeWrongFinding = "wrong_finding"

// verifiedRound is the result of evidence verify.
type verifiedRound struct {
	*evidence.Report
	Findings repetition `json:"findings,omitzero"`

	ReviewReason string `json:"review_reason,omitempty"`
}

// repetition counts the checker's findings.
type repetition struct {
	Repeated    int `json:"repeated"`
	NotRepeated int `json:"not_repeated"` // their documents were not given
	Missed      int `json:"missed"`       // false quotations on which the checker has signed nothing
}

func repeatFindings(r *evidence.Report, files []quotation.Document) (count repetition, _ error) {
	quotations, err := quotationsOf(&r.Round, r.Account.Arguments, files)
	if err != nil {
		return count, err
	}
	for _, q := range quotations {
		finding, given := quotation.Check(q, files)
		switch {
		case q.Status == deliberatic.ItemUnchecked:
			if given && !finding.Found {
				count.Missed++
			}
		case !given:
			count.NotRepeated++
		case finding.Found == (q.Status == deliberatic.ItemChecked):
			count.Repeated++
		default:
			return count, machine.Refuse(CodeWrongFinding, "do not rely on this verdict; decide again with another checker",
				"%s has signed %s's quotation %.100q as %s, but it is %sin %s",
				r.Round.Checker, q.Author, q.Text, q.Status, cli.Yes(!finding.Found, "not "), q.Document.Name).
				With("argument", q.Argument).With("item", q.Item)
		}
	}
	return count, nil
}

func (c repetition) facts() []string {
	return []string{
		"findings", cli.Yes(c.Repeated > 0, fmt.Sprintf("%d repeated, with the checker's results", c.Repeated)),
		"findings", cli.Yes(c.NotRepeated > 0,
			fmt.Sprintf("%d not repeated, and so only the checker's word: add --document FILE", c.NotRepeated)),
		"warning", cli.Yes(c.Missed > 0,
			fmt.Sprintf("the documents lack %d of the unchecked quotations; a check might have changed the verdict", c.Missed)),
	}
}
