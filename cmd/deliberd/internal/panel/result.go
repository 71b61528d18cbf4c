package panel

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// Decision is how a round has ended, or that it awaits a review.
type Decision struct {
	Round  string            `json:"round"`
	Answer *string           `json:"answer"`           // null without a verdict
	Status deliberatic.Phase `json:"status"`           // verdict, no_verdict or review; empty if the recording failed
	Reason string            `json:"reason,omitempty"` // why there is no verdict, as the round says
	Proof  *Proof            `json:"proof,omitempty"`  // once the round has ended
}

func decisionOf(view deliberatic.View) Decision {
	d := Decision{Round: view.Round.ID, Status: view.State.Phase, Reason: view.State.Reason}
	if v := view.Verdict; v != nil {
		if d.Reason = v.Reason; v.Status == deliberatic.PhaseVerdict {
			d.Answer = new(answerText(v.Answer))
		}
	}
	return d
}

// answerText is a string's content, or any other JSON value as written.
func answerText(answer json.RawMessage) string {
	var text string
	if json.Unmarshal(answer, &text) != nil {
		return string(answer)
	}
	return text
}

// Result is what a panel made of a question.
type Result struct {
	Decision
	Method   string                `json:"method"`
	Tied     []string              `json:"tied,omitempty"`     // the answers that share the lead
	Forecast *deliberatic.Forecast `json:"forecast,omitempty"` // of the leading answer, under track-record
	Ranking  []Ranked              `json:"ranking"`            // strongest first
	Turnout  Turnout               `json:"turnout"`
	Models   []*Account            `json:"models"` // in the panel's order
	Tokens   llm.Usage             `json:"tokens"`

	ChosenBy       string     `json:"chosen_by,omitempty"` // of the leading answer, unless there is a tie or too few answered
	FirstCount     []Count    `json:"first_count"`         // the independent answers, the most frequent first
	Merged         [][]string `json:"merged,omitempty"`    // wordings that count as one, the panel's first
	Minority       []Finding  `json:"minority_findings,omitempty"`
	DistinctModels int        `json:"distinct_models"` // fewer than the seats if a model is named twice

	question Question
	quorum   int
	first    *deliberatic.Forecast // of the leading answer, from the first count
	doubt    string                // why the panel has left the verdict to a human
}

// Count is an answer with the models that gave it.
type Count struct {
	Answer string   `json:"answer"`
	Models []string `json:"models"`
}

// Ranked is an answer with the models that hold it.
type Ranked struct {
	Answer   string   `json:"answer"`
	Models   []string `json:"models"`
	Strength float64  `json:"strength"` // σ
}

// Turnout counts the models.
type Turnout struct {
	Models    int `json:"models"`
	Answered  int `json:"answered"`
	Confirmed int `json:"confirmed"`
}

func newResult(rules Rules, accounts []*Account, c choice) *Result {
	r := &Result{Method: rules.Method, quorum: rules.quorum(len(accounts)), Ranking: []Ranked{}, Models: accounts, Turnout: Turnout{Models: len(accounts), Answered: len(answered(accounts))},
		ChosenBy: c.by, Tied: c.tied, FirstCount: []Count{}, Merged: c.merged, Minority: c.minority, DistinctModels: distinctModels(accounts)}
	for answer, group := range firstHolders(accounts) {
		r.FirstCount = append(r.FirstCount, Count{answer, labels(group)})
	}
	slices.SortFunc(r.FirstCount, func(a, b Count) int { return cmp.Or(len(b.Models)-len(a.Models), strings.Compare(a.Answer, b.Answer)) })
	for _, a := range accounts {
		r.Tokens = r.Tokens.Add(a.Tokens)
	}
	return r
}

// rank notes the round's ranking, and a tie: equal strength and equally many holders.
func (r *Result) rank(strengths []deliberatic.Strength) {
	held := holders(r.Models)
	var leaders []string
	for _, s := range strengths {
		author := r.Models[slices.IndexFunc(r.Models, func(a *Account) bool { return a.Agent == s.Author })]
		ranked := Ranked{author.held(), labels(held[author.held()]), float64(s.SigmaNano) / 1e9}
		r.Ranking = append(r.Ranking, ranked)
		// Only track-record lets the head count decide between equal strengths.
		if s.SigmaNano == strengths[0].SigmaNano && (r.Method != deliberatic.TrackRecord || len(ranked.Models) == len(r.Ranking[0].Models)) {
			leaders = append(leaders, ranked.Answer)
		}
	}
	if r.Turnout.Answered = len(answered(r.Models)); len(leaders) > 1 && !r.tooFew() && r.Tied == nil {
		slices.Sort(leaders)
		r.Tied = leaders
	}
	switch {
	case r.Tied != nil || r.tooFew():
		r.ChosenBy = ""
	case slices.ContainsFunc(r.Ranking[1:], func(other Ranked) bool { return len(other.Models) >= len(r.Ranking[0].Models) }):
		r.ChosenBy = ByWeight
	}
}

func (r *Result) tooFew() bool { return r.Turnout.Answered < r.quorum }

// decided takes over how the round stands.
func (r *Result) decided(view deliberatic.View) {
	r.Decision = decisionOf(view)
	if out := view.State.Outcome; out != nil && r.Tied == nil && !r.tooFew() {
		r.Forecast = out.Forecast
	}
	if f := r.Forecast; f != nil && anyMoved(r.Models) { // a changed answer is no independent evidence
		f.Probability, f.Overrules = min(f.Probability, r.first.Probability), f.Overrules || r.first.Overrules
	}
	if r.Status == deliberatic.PhaseReview && r.Reason == deliberatic.ReasonFewConfirmations {
		r.Reason = cmp.Or(r.doubt, CodeTie)
	}
	for _, m := range view.Members {
		if m.Vote != nil && m.Vote.Accept {
			r.Turnout.Confirmed++
		}
	}
	for _, a := range r.Models {
		a.Dissents = r.Answer != nil && a.Answer != "" && a.held() != *r.Answer
	}
}

// Reversed reports whether another answer led the first count than leads now.
func (r *Result) Reversed() bool { return r.first != nil && r.first.Overrules }

// required reports whether the question accepts a verdict, in any of its wordings.
func (r *Result) required(verdict string) bool {
	wordings := []string{verdict}
	if i := slices.IndexFunc(r.Merged, func(group []string) bool { return group[0] == verdict }); i >= 0 {
		wordings = r.Merged[i]
	}
	return r.question.Require == nil || slices.ContainsFunc(r.question.Require, func(wanted string) bool {
		_, ok := r.question.Type.match(wanted, wordings)
		return ok
	})
}

// Err says why there is no verdict, or that it is not the required one. Otherwise it is nil.
func (r *Result) Err() error {
	switch {
	case r.Answer != nil && r.required(*r.Answer):
		return nil
	case r.Answer != nil:
		return machine.Refuse(CodeOtherVerdict, "read the models' reasons", "the verdict is %q, and --require asks for %s", cut(*r.Answer, 60), quoted(r.question.Require, " or "))
	case r.tooFew():
		fix := "repair or replace the models that failed"
		if i := slices.IndexFunc(r.Models, func(a *Account) bool { return a.Answer == "" && a.Failure.Fix != "" }); i >= 0 {
			fix = fmt.Sprintf("for %s: %s", r.Models[i].Model, r.Models[i].Failure.Fix)
		}
		needs := "a majority"
		if r.quorum > deliberatic.MajorityOf(r.Turnout.Models) {
			needs = fmt.Sprint(r.quorum)
		}
		return machine.Refuse(CodeTooFewAnswers, fix, "%d of %s answered, and a verdict needs %s", r.Turnout.Answered, count(r.Turnout.Models, "model"), needs)
	case r.Status == deliberatic.PhaseReview:
		return machine.Refuse(CodeInReview, "decide it with `deliberd ask review`", "the round awaits a human's review: %s", strings.ReplaceAll(r.Reason, "_", " "))
	case r.Tied != nil:
		return machine.Refuse(CodeTie, "add a model, or use --review-dissent to decide such a question yourself", "a tie between %s", quoted(r.Tied, " and "))
	}
	return machine.Refuse(CodeNoVerdict, "see why with `deliberd round explain "+r.Round+"`", "the round has no verdict: %s", strings.ReplaceAll(r.Reason, "_", " "))
}

// quoted lists the beginnings of texts.
func quoted(texts []string, between string) string {
	var out []string
	for _, text := range texts {
		out = append(out, fmt.Sprintf("%q", cut(text, 60)))
	}
	return strings.Join(out, between)
}
