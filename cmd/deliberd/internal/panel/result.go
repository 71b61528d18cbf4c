package panel

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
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

	Summary []string `json:"summary,omitempty"` // see [deliberatic.View.Summary]

	Synthesized   bool `json:"synthesized,omitempty"` // the answer is a [Synthesis]
	AwaitsAnother bool `json:"-"`                     // the review is the constitution's, which the asker cannot give
}

func decisionOf(view deliberatic.View) Decision {
	d := Decision{Round: view.Round.ID, Status: view.State.Phase, Reason: view.State.Reason, Summary: view.Summary()}
	d.AwaitsAnother = d.Status == deliberatic.PhaseReview && d.Reason == deliberatic.ReasonConstitution &&
		view.State.Version >= feature.Authority
	if v := view.Verdict; v != nil {
		if d.Reason = v.Reason; v.Status == deliberatic.PhaseVerdict {
			d.Answer, d.Synthesized = new(wholeText(view, v.Answer)), markOf(v.Answer).Synthesis != ""
		}
	}
	return d
}

// Result is what a panel made of a question.
type Result struct {
	Decision
	Method   string                `json:"method"`
	Tied     []string              `json:"tied,omitempty"`     // the answers that share the lead
	Forecast *deliberatic.Forecast `json:"forecast,omitempty"` // of the leading answer, under merit and track-record
	Ranking  []Ranked              `json:"ranking"`            // strongest first
	Turnout  Turnout               `json:"turnout"`
	Models   []*Account            `json:"models"` // in the panel's order
	Tokens   llm.Usage             `json:"tokens"`

	ChosenBy       string     `json:"chosen_by,omitempty"` // of the leading answer, unless there is a tie or too few answered
	FirstCount     []Count    `json:"first_count"`         // the independent answers, the most frequent first
	Merged         [][]string `json:"merged,omitempty"`    // wordings that count as one, the panel's first
	Minority       []Finding  `json:"minority_findings,omitempty"`
	DistinctModels int        `json:"distinct_models"` // fewer than the seats if a model is named twice

	Influence deliberatic.Influence `json:"influence,omitempty"` // if the panel names one
	Synthesis *Synthesis            `json:"synthesis,omitempty"` // the last that was written

	HeadCount   *HeadCount   `json:"head_count,omitempty"` // under merit
	Measurement *Measurement `json:"measurement,omitempty"`

	question     Question
	synthesizes  bool
	quorum       int
	byQuotations bool                  // see [restsOnQuotations]
	first        *deliberatic.Forecast // of the leading answer, from the first count
	doubt        string                // why the panel has left the verdict to a human
}

// HeadCount is [deliberatic.HeadCount] with answers and models in place of IDs.
type HeadCount struct {
	Winner   string                `json:"winner"`
	Tied     bool                  `json:"tied,omitempty"`
	Weighted string                `json:"weighted"`
	Credit   deliberatic.CreditUse `json:"credit,omitempty"`
	Excluded []string              `json:"excluded,omitempty"`
	// Unreported are the latest overrulings whose outcomes could restore lacking credit.
	Unreported []string `json:"unreported,omitempty"`
}

// countHeads notes the head count of a merit round. Only credit lets the weights break a tie in it.
func (r *Result) countHeads(count *deliberatic.HeadCount, strengths []deliberatic.Strength, credit deliberatic.Credit) {
	if count == nil {
		return
	}
	excluded := func(a *Account) bool { return slices.Contains(count.Excluded, a.Agent) }
	heads, votes := voters(slices.DeleteFunc(slices.Clone(r.Models), excluded)), map[string]vote{}
	for _, s := range strengths {
		votes[s.Position] = r.voteOf(s)
	}
	winner := votes[count.Winner]
	r.HeadCount = &HeadCount{Winner: winner.text, Tied: count.Tied, Weighted: votes[count.Weighted].text,
		Credit: count.Credit, Excluded: labels(where(r.Models, excluded))}
	unpaid := count.Credit == deliberatic.CreditLacking || count.Credit == "" && !credit.Available
	if !count.Tied || !unpaid || r.Tied != nil || len(answered(r.Models)) < r.quorum {
		return
	}
	for v, group := range heads {
		if len(group) == len(heads[winner]) {
			r.Tied = append(r.Tied, v.text)
		}
	}
	slices.Sort(r.Tied)
}

func (r *Result) voteOf(s deliberatic.Strength) vote {
	return r.Models[slices.IndexFunc(r.Models, func(a *Account) bool { return a.Agent == s.Author })].vote()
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

	PreferredBy []string `json:"preferred_by,omitempty"` // those that hold another, and ranked this one first
	Votes       int      `json:"votes"`
	Synthesis   bool     `json:"synthesis,omitempty"` // then Models are its writer and those that accepted it
}

// Turnout counts the models.
type Turnout struct {
	Models    int `json:"models"`
	Answered  int `json:"answered"`
	Confirmed int `json:"confirmed"`
}

func newResult(rules Rules, accounts []*Account, c choice) *Result {
	r := &Result{Method: rules.Method, quorum: rules.quorum(len(accounts)), Ranking: []Ranked{}, Models: accounts, Turnout: Turnout{Models: len(accounts), Answered: len(answered(accounts))},
		ChosenBy: c.by, Tied: c.tied, FirstCount: []Count{}, Merged: c.merged, Minority: c.minority, DistinctModels: distinctModels(accounts),
		Influence: rules.Influence, Synthesis: c.synthesis, synthesizes: rules.Synthesize}
	for answer, group := range firstHolders(accounts) {
		r.FirstCount = append(r.FirstCount, Count{answer, labels(group)})
	}
	slices.SortFunc(r.FirstCount, func(a, b Count) int { return cmp.Or(len(b.Models)-len(a.Models), strings.Compare(a.Answer, b.Answer)) })
	for _, a := range accounts {
		r.Tokens = r.Tokens.Add(a.Tokens)
	}
	return r
}

// rank notes the round's ranking, and a tie: equal strength and equally many votes.
func (r *Result) rank(strengths []deliberatic.Strength) {
	var leaders []string
	// Only these let the head count decide between equal strengths.
	byHeads := ByVoices(r.Method) || r.Influence == deliberatic.OneVote
	r.Ranking = r.Ranking[:0]
	for _, s := range strengths {
		ranked := r.ranked(r.voteOf(s), float64(s.SigmaNano)/1e9)
		r.Ranking = append(r.Ranking, ranked)
		if s.SigmaNano == strengths[0].SigmaNano && (!byHeads || ranked.Votes == r.Ranking[0].Votes) {
			leaders = append(leaders, ranked.Answer)
		}
	}
	votes := voters(r.Models)
	for _, answer := range slices.Sorted(maps.Keys(holders(r.Models))) {
		if own := (vote{text: answer}); votes[own] == nil { // still held, although its votes went to another text
			r.Ranking = append(r.Ranking, r.ranked(own, 0))
		}
	}
	if r.Turnout.Answered = len(answered(r.Models)); len(leaders) > 1 && !r.tooFew() && r.Tied == nil {
		slices.Sort(leaders)
		r.Tied = leaders
	}
	switch {
	case r.Tied != nil || r.tooFew():
		r.ChosenBy = ""
	case slices.ContainsFunc(r.Ranking[1:], func(other Ranked) bool { return other.Votes >= r.Ranking[0].Votes }):
		r.ChosenBy = ByWeight
	case r.HeadCount != nil && r.HeadCount.Excluded != nil && 2*len(votes[r.voteOf(strengths[0])]) <= r.Turnout.Answered:
		r.ChosenBy = ByEvidence
	}
}

func (r *Result) ranked(v vote, strength float64) Ranked {
	group := voters(r.Models)[v]
	ranked := Ranked{Answer: v.text, Models: labels(group), Strength: strength, Votes: len(group), Synthesis: v.synthesis}
	if h := r.HeadCount; h != nil {
		ranked.Votes = len(where(group, func(a *Account) bool { return !slices.Contains(h.Excluded, a.Model) }))
	}
	if !v.synthesis {
		ranked.Models = labels(holders(r.Models)[v.text])
		ranked.PreferredBy = labels(where(group, func(a *Account) bool { return a.Backs }))
	}
	return ranked
}

func (r *Result) tooFew() bool { return r.Turnout.Answered < r.quorum }

// decided takes over how the round stands.
func (r *Result) decided(view deliberatic.View) {
	r.byQuotations = restsOnQuotations(view)
	r.Decision = decisionOf(view)
	if out := view.State.Outcome; out != nil && r.Tied == nil && !r.tooFew() {
		r.Forecast = out.Forecast
		if out.HeadCount != nil && out.HeadCount.Credit != r.HeadCount.Credit { // another round has moved the credit
			r.ChosenBy = ByPlurality
			r.countHeads(out.HeadCount, out.Strengths, view.Round.Credit)
			r.rank(out.Strengths)
		}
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
	if r.Answer == nil {
		return
	}
	for _, a := range answered(r.Models) {
		won := bytes.Equal(a.vote().position(), view.Verdict.Answer)
		if a.Dissents = !won || a.Backs; won {
			r.Answer = new(a.vote().text) // the round may hold only its start
		}
	}
}

// Reversed reports whether another answer led the first count than leads now.
func (r *Result) Reversed() bool { return r.first != nil && r.first.Overrules && !r.Synthesized }

// names reports whether a text is an answer, in any wording that counts as it.
func (q Question) names(wanted, answer string, accounts []*Account) bool {
	if q.Options != nil {
		option, _ := q.Type.match(wanted, q.Options)
		return option == answer
	}
	counted := map[string]string{}
	for _, a := range accounts {
		for _, s := range a.Statements {
			counted[s.formal()] = s.counted
		}
	}
	counted[answer] = answer
	wordings := slices.Sorted(maps.Keys(counted))
	if i := slices.IndexFunc(wordings, func(text string) bool { return q.key(text) == q.key(wanted) }); i >= 0 {
		return counted[wordings[i]] == answer
	}
	return slices.ContainsFunc(wordings, func(text string) bool { return counted[text] == answer && q.Type.resembles(wanted, text) })
}

// Err says why there is no verdict, or that it is not the required one. Otherwise it is nil.
func (r *Result) Err() error {
	switch {
	case r.Answer != nil:
		return r.unmet(*r.Answer)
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
	case r.AwaitsAnother:
		return machine.Refuse(CodeInReview,
			"the asker cannot give it: have its operator run `deliberd ask review`; if you asked as an operator, ask again as one of your agents",
			"the round awaits a human's review: constitution")
	case r.Status == deliberatic.PhaseReview:
		return machine.Refuse(CodeInReview, "decide it with `deliberd ask review`", "the round awaits a human's review: %s", strings.ReplaceAll(r.Reason, "_", " "))
	case r.Tied != nil:
		fix := "add a model, or use --review-dissent to decide such a question yourself"
		if r.question.open() && !r.synthesizes {
			fix = "use --synthesize to have the models combine their answers, " + fix
		}
		if slices.ContainsFunc(answered(r.Models), func(a *Account) bool { return a.window.refusal != nil }) {
			fix = "the answers together do not fit the models' windows: ask for shorter answers, seat fewer models, " +
				"or raise the servers' context size"
		}
		return machine.Refuse(CodeTie, fix, "a tie between %s", quoted(r.Tied, " and "))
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
