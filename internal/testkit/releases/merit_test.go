package releases_test

import (
	"encoding/json"
	"strconv"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// In each stored merit round, ada holds "north" alone against cyd and eve. The release has spent all credit.

// finishMerit has the checker and the evaluator support ada. Only the stored lack of credit keeps her from winning.
func finishMerit(c *cluster, id string) {
	r := c.round(id)
	var view deliberatic.View
	c.must(json.Unmarshal(c.Read("kim", "deliberatic.get", object{"round": id}), &view))
	var findings []deliberatic.Finding
	for _, a := range view.Arguments {
		for _, quotation := range view.Round.Quotations(&a.Argument) {
			findings = append(findings, quotation.Finding(true))
		}
	}
	r.Act("kim", "check", object{"findings": findings})
	r.Act("dee", "measure", object{"answer": "north"})
	r.ConfirmWinner("ada", "cyd", "eve")
	c.wantMeritVerdict(r, "south", "lacking")
}

// finishOverruling ends the round whose credit is charged already. The outcome of an ended round then restores credit.
func finishOverruling(c *cluster, id string) {
	r := c.round(id)
	r.ConfirmWinner("cyd", "eve") // ada's confirmation is stored
	c.wantMeritVerdict(r, "north", "spent")

	balance := func() int {
		milli, err := strconv.Atoi(session.Field(c.Read("ada", "deliberatic.explain", object{"round": id}), "balance_milli"))
		c.must(err)
		return milli
	}
	before := balance()
	c.round(c.Finished["deliberatic/merit-spent-0"]).Act("kim", "outcome", object{"answer": "north"})
	if after := balance(); before >= 1000 || after != before+2000 {
		c.t.Errorf("the outcome has taken the credit from %d to %d thousandths, want it below 1000 and then 2000 higher", before, after)
	}
}

func (c *cluster) wantMeritVerdict(r session.Round, answer, credit string) {
	if r.Get("verdict", "answer") != answer || r.Get("verdict", "head_count", "credit") != credit {
		c.t.Errorf("round %s has the verdict %s, want %q with the credit %s", r.ID, r.Get("verdict"), answer, credit)
	}
	if _, err := c.verifyExport(c.Read("ada", "deliberatic.export", object{"round": r.ID})); err != nil {
		c.t.Errorf("the export of round %s does not verify: %v", r.ID, err)
	}
}
