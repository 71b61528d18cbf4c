package report

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
)

func TestAReviewersChoiceDoesNotGetTheLeadersVotes(t *testing.T) {
	r := verified(t, "clear")
	v := &r.Verdict
	v.Winner, v.Author, v.Reviewer = v.Strengths[1].Position, v.Strengths[1].Author, "zoe"
	v.Dissents = []deliberatic.Dissent{{Agent: "ada", Position: v.Strengths[0].Position, Challenges: []string{"A1"}}}
	r.Signed = append(r.Signed, sign.Action{Kind: string(deliberatic.KindReview), Body: []byte(`{"reason":"max_flow"}`)})

	const carried = `the review of zoe; before, 3 of 4 participants confirmed the leading answer ("pump A" by ada), ` +
		`1 rejected it`
	text := strings.Join(strings.Fields(pdf(t, "overruled", r)), " ")
	for _, want := range []string{carried + `; the reviewer's reason: "max_flow"`,
		"chosen by the reviewer zoe", "ada stood for P1, attacked the winner with A1."} {
		if !strings.Contains(text, want) {
			t.Errorf("the report does not say %q:\n%s", want, text)
		}
	}
	table, err := CSV(r)
	if err != nil || !strings.Contains(string(table), strings.ReplaceAll(carried, `"`, `""`)+`",`) {
		t.Errorf("the table does not say %q: %v\n%s", carried, err, table)
	}
}

func TestTheTableKeepsItsReleasedWordsForARoundWithoutAVerdict(t *testing.T) {
	table, err := CSV(verified(t, "ruled"))
	if err != nil || !strings.Contains(string(table), `,"0 of 3 participants confirmed it, 2 rejected it",`) {
		t.Errorf("%v\n%s", err, table)
	}
}
