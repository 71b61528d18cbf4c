package panel

import (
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

func newResult(method string, accounts []*Account) *Result {
	r := &Result{Method: method, Ranking: []Ranked{}, Models: accounts, Turnout: Turnout{Models: len(accounts), Answered: len(answered(accounts))}}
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
		ranked := Ranked{Answer: author.Answer, Strength: float64(s.SigmaNano) / 1e9}
		for _, a := range held[author.Answer] {
			ranked.Models = append(ranked.Models, a.Model)
		}
		r.Ranking = append(r.Ranking, ranked)
		// Only track-record lets the head count decide between equal strengths.
		if s.SigmaNano == strengths[0].SigmaNano && (r.Method != deliberatic.TrackRecord || len(ranked.Models) == len(r.Ranking[0].Models)) {
			leaders = append(leaders, ranked.Answer)
		}
	}
	if r.Turnout.Answered = len(answered(r.Models)); len(leaders) > 1 && !r.tooFew() {
		slices.Sort(leaders)
		r.Tied = leaders
	}
}

func (r *Result) tooFew() bool { return r.Turnout.Answered < deliberatic.MajorityOf(r.Turnout.Models) }

// decided takes over how the round stands.
func (r *Result) decided(view deliberatic.View) {
	r.Decision = decisionOf(view)
	if out := view.State.Outcome; out != nil && r.Tied == nil && !r.tooFew() {
		r.Forecast = out.Forecast
	}
	for _, m := range view.Members {
		if m.Vote != nil && m.Vote.Accept {
			r.Turnout.Confirmed++
		}
	}
	for _, a := range r.Models {
		a.Dissents = r.Answer != nil && a.Answer != "" && a.Answer != *r.Answer
	}
}

// Err says why there is no verdict, and is nil if there is one.
func (r *Result) Err() error {
	switch {
	case r.Answer != nil:
		return nil
	case r.tooFew():
		fix := "repair or replace the models that failed"
		if i := slices.IndexFunc(r.Models, func(a *Account) bool { return a.Answer == "" && a.Failure.Fix != "" }); i >= 0 {
			fix = fmt.Sprintf("for %s: %s", r.Models[i].Model, r.Models[i].Failure.Fix)
		}
		return machine.Refuse(CodeTooFewAnswers, fix, "%d of %s answered, and a verdict needs a majority", r.Turnout.Answered, count(r.Turnout.Models, "model"))
	case r.Tied != nil:
		var quoted []string
		for _, answer := range r.Tied {
			quoted = append(quoted, fmt.Sprintf("%q", cut(answer, 60)))
		}
		return machine.Refuse(CodeTie, "add a model, or list the allowed answers with --option; reported outcomes make ties rare", "a tie between %s", strings.Join(quoted, " and "))
	case r.Status == deliberatic.PhaseReview:
		return machine.Refuse(CodeInReview, "decide it with `deliberd ask review`", "the round awaits a human's review: %s", strings.ReplaceAll(r.Reason, "_", " "))
	}
	return machine.Refuse(CodeNoVerdict, "see why with `deliberd round explain "+r.Round+"`", "the round has no verdict: %s", strings.ReplaceAll(r.Reason, "_", " "))
}
