package deliberatic

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// Source is how somebody knows what turned out right (§6.2).
type Source string

// The sources.
const (
	SourceTool         Source = "tool"         // a tool's result, at once
	SourceEvaluation   Source = "evaluation"   // an offline evaluation, later
	SourceAdjudication Source = "adjudication" // a human has judged
)

// OutcomeBody tells what turned out right: the answer, or how single positions
// did, or which dissents were right.
type OutcomeBody struct {
	Round      string          `json:"round" is:"ulid" doc:"The round's id."`
	Answer     json.RawMessage `json:"answer,omitempty" maxBytes:"16384" doc:"The answer that proved correct; all others count as wrong. Must be one of the round's options, if it has any."`
	Unstated   bool            `json:"unstated,omitempty" doc:"True if no position gave that answer, so that all positions were wrong."`
	Results    []Result        `json:"results,omitempty" minItems:"1" maxItems:"256" uniqueItems:"true" doc:"Results of individual positions, for when the correct answer is unknown."`
	Vindicated []string        `json:"vindicated,omitempty" is:"principal" minItems:"1" maxItems:"256" uniqueItems:"true" doc:"Dissenters who proved correct, as judged by a human."`
	Source     Source          `json:"source,omitempty" enum:"tool,evaluation,adjudication" doc:"How the outcome was established; adjudication by default. Agents must name another source."`
	Reference  string          `json:"reference,omitempty" is:"line" minLength:"1" maxLength:"1024" doc:"Supporting reference, such as the URL of a report. Required for the sources tool and evaluation."`

	_ struct{} `atMostOne:"answer,results" atLeastOne:"answer,results,vindicated"`
}

// Result is how one position turned out.
type Result struct {
	Position string `json:"position" is:"ulid" doc:"The position's id."`
	Right    bool   `json:"right"`
}

// Telling is one word on how a round turned out.
type Telling struct {
	By         string          `json:"by"`
	Source     Source          `json:"source"`
	Reference  string          `json:"reference,omitempty"`
	Answer     json.RawMessage `json:"answer,omitempty"`
	AnswersFor []string        `json:"answers_for,omitempty"` // participants whose operator tells it, or answers for who does
	At         Stamp           `json:"at_ms"`
}

// LearnedEvent is the type of the event that reports an outcome; its data are a [Learned].
const LearnedEvent = "deliberatic.learned"

// Learned is what has been learned from a round, and the data of
// deliberatic.learned, which lists only what is new.
type Learned struct {
	Round string `json:"round"`
	Telling
	Results    []Result  `json:"results,omitempty"`    // positions of which it is known, each once
	Calibrated []string  `json:"calibrated,omitempty"` // agents whose probability has been scored
	Vindicated []string  `json:"vindicated,omitempty"` // dissenters found right, each once
	Refuted    []string  `json:"refuted,omitempty"`    // dissenters found wrong, each once; authors of positions have paid at the verdict
	Open       []string  `json:"open,omitempty"`       // whom the teller may not judge any more: others still may
	Told       []Telling `json:"told,omitempty"`       // in a round's state: all of them, in order
}

// learn scores stated probabilities and dissents (§6.1, §6.2), each once: whoever
// tells first is heard.
func (s *step) learn(body OutcomeBody) (Answer, error) {
	if err := s.touch(body.Round); err != nil {
		return Answer{}, err
	}
	t := &lesson{step: s, counted: map[string]bool{}, Learned: Learned{Round: s.round.ID, Telling: Telling{By: s.Actor, Source: body.Source, Reference: body.Reference, Answer: body.Answer, At: s.Now}}}
	if t.Source == "" {
		t.Source = SourceAdjudication
	}
	if err := t.mayTeach(body); err != nil {
		return Answer{}, err
	}
	if !s.state.Phase.Ended() {
		return Answer{}, machine.Refuse(CodeNotEnded, "wait for the verdict", "round %s is in phase %s", s.round.ID, s.state.Phase).With("phase", s.state.Phase)
	}
	if s.state.Learned == nil {
		s.state.Learned = &Learned{Round: s.round.ID}
	}
	truth, err := t.truth(body)
	if err != nil {
		return Answer{}, err
	}
	if err := t.score(truth, body.Vindicated); err != nil {
		return Answer{}, err
	}
	if err := t.close(); err != nil {
		return Answer{}, err
	}
	if err := t.repayCredit(); err != nil {
		return Answer{}, err
	}
	s.emit(LearnedEvent, &t.Learned)
	return s.answer("")
}

// lesson is what one action makes known of a round.
type lesson struct {
	*step
	Learned
	mine    string          // the operator of an agent that tells it, whose word on others' agents is bounded
	counted map[string]bool // participants for whom this report has been counted against that bound
	free    Stamp           // when it may judge all again whom it may not judge now
}

// score settles the positions and dissents that the report decides, by the round's rules.
func (t *lesson) score(truth map[string]bool, named []string) error {
	if t.round.Rules < feature.SharedWeight {
		if err := t.positions(truth); err != nil {
			return err
		}
		return t.dissents(truth, named, nil)
	}
	args, err := t.arguments()
	if err != nil {
		return err
	}
	held := holders(args)
	if err := t.heldPositions(truth, held); err != nil {
		return err
	}
	if err := t.learnVoices(); err != nil {
		return err
	}
	if err := t.dissents(findingsOf(t.state.Learned, &t.Learned).results, named, held); err != nil {
		return err
	}
	return t.rescore(held)
}

// truth is which positions turned out right and which wrong, as far as it is told.
func (t *lesson) truth(body OutcomeBody) (map[string]bool, error) {
	truth := map[string]bool{}
	args, err := t.arguments()
	if err != nil {
		return nil, err
	}
	if body.Answer != nil {
		hash, err := AnswerHash(body.Answer)
		if err == nil {
			err = t.quoting(t.round.allows(hash)) // a slip would find everybody wrong for good
		}
		if err != nil {
			return nil, err
		}
		stated := false
		for _, a := range args {
			if a.canWin() {
				truth[a.ID] = a.AnswerHash == hash
				stated = stated || truth[a.ID]
			}
		}
		if !stated && !body.Unstated && t.round.Options == nil { // as a slip would
			return nil, machine.Refuse(CodeUnstated, "write it as its position does, or say that it is unstated: then all were wrong", "no position gives this answer")
		}
	}
	for _, r := range body.Results {
		if !slices.ContainsFunc(args, func(a *Argument) bool { return a.ID == r.Position && a.canWin() }) {
			return nil, machine.Refuse(CodeMissingArgument, "deliberatic.get lists the positions", "there is no position %q in round %s", r.Position, t.Learned.Round).With("argument", r.Position)
		}
		if _, twice := truth[r.Position]; twice || t.state.Learned.knows(r.Position) {
			return nil, machine.Refuse(CodeAlreadyLearned, "what became of a position is told once", "it is known of position %s", r.Position).With("argument", r.Position)
		}
		truth[r.Position] = r.Right
	}
	return truth, nil
}

// knows reports whether it is known how a position turned out.
func (l *Learned) knows(position string) bool {
	return slices.ContainsFunc(l.Results, func(r Result) bool { return r.Position == position })
}

// positions scores the probabilities that were stated with positions.
func (t *lesson) positions(truth map[string]bool) error {
	args, err := t.arguments()
	if err != nil {
		return err
	}
	for _, a := range args { // ascending
		right, told := truth[a.ID]
		if !told || t.state.Learned.knows(a.ID) {
			continue
		}
		if may, err := t.mayJudge(a.Author); err != nil || !may {
			if err != nil {
				return err
			}
			continue
		}
		t.Results = append(t.Results, Result{a.ID, right})
		if a.Probability == nil {
			continue
		}
		c := Change{Reason: ChangeWrong, Probability: millionths(*a.Probability)}
		if right {
			c.Reason = ChangeRight
		}
		for _, domain := range slices.Compact([]string{"", t.round.Domain}) {
			r, _, err := t.rating(a.Author, domain)
			if err != nil {
				return err
			}
			if err := t.change(a.Author, domain, r, c); err != nil {
				return err
			}
		}
		t.Calibrated = append(t.Calibrated, a.Author)
	}
	slices.Sort(t.Calibrated)
	return nil
}

// dissents settles those that are open: of whom is named as right, of positions, and
// of who had none, who was right if the winner was not. held is nil under version 1 rules.
func (t *lesson) dissents(truth map[string]bool, named []string, held map[string]holding) error {
	records, err := t.dissentsOf(t.Learned.Round)
	if err != nil {
		return err
	}
	for _, id := range named {
		i := slices.IndexFunc(records, func(d *DissentRecord) bool { return d.Agent == id })
		if i < 0 {
			return machine.Refuse(CodeNotADissent, "the verdict lists the dissents", "%s did not dissent in round %s", id, t.Learned.Round).With("agent", id)
		}
		if records[i].Status != DissentOpen {
			return machine.Refuse(CodeAlreadyLearned, "what became of a dissent is told once", "the dissent of %s in round %s is settled", id, t.Learned.Round).With("agent", id)
		}
	}
	for _, d := range records { // ascending by agent
		right, told := truth[d.Position]
		if d.Position == "" {
			right, told = truth[d.Winner]
			right = !right
		}
		if slices.Contains(named, d.Agent) {
			right, told = true, true
		}
		if !told || d.Status != DissentOpen {
			continue
		}
		concerned := []string{d.Agent}
		if _, known := truth[d.Winner]; right && !known && t.round.zeroSum() { // the winner's holders pay for it
			concerned = append(concerned, t.holdersOf(d.Winner, held)...)
		}
		may, err := t.mayJudge(concerned...)
		if err == nil && may {
			err = t.settleDissent(d, right)
		}
		if err != nil {
			return err
		}
	}
	return t.vindicated()
}

// vindicated has the round be found by dissents that have just been found right, and
// counts them towards a vote on the constitution.
func (t *lesson) vindicated() error {
	if t.Vindicated == nil {
		return nil
	}
	v, err := t.verdict(t.Learned.Round)
	if err == nil {
		err = t.indexVindicated(v, t.Vindicated)
	}
	if err != nil {
		return err
	}
	operators, err := t.World.Operators()
	if err != nil {
		return err
	}
	counted := t.Vindicated
	if operators > 1 {
		// Else one operator would open votes on the constitution as often as he likes, and in
		// the cooldown after each refuse alone what the others amend by hand.
		counted = slices.DeleteFunc(slices.Clone(counted), func(id string) bool { return slices.Contains(t.AnswersFor, id) })
	}
	return t.countVindicated(counted)
}

// settleDissent moves a dissenter's rating in the round's domain. A position that
// was wrong has cost its author K·E already. Under the zero-sum rule, rescore moves the ratings.
func (t *lesson) settleDissent(d *DissentRecord, right bool) error {
	d.Status, d.By, d.SettledAt = DissentRefuted, t.By, t.Now
	by, reason, told := reputation.Refute, ChangeRefuted, &t.Refuted
	if right {
		by, reason, told = reputation.Vindicate, ChangeVindicated, &t.Vindicated
		d.Status = DissentVindicated
	}
	*told = append(*told, d.Agent)
	free := !right && (d.Position != "" || t.round.literalElo()) // §6.1 has no penalty
	if err := t.saveDissent(d); err != nil || free || t.round.zeroSum() {
		return err
	}
	r, _, err := t.rating(d.Agent, d.Domain)
	if err != nil {
		return err
	}
	after, err := by(r.Standing.Rating, cmp.Or(d.K, r.Standing.K(d.Domain == "")), float64(d.ExpectedNano)/nanoPerUnit)
	if err != nil {
		return corrupt(err)
	}
	return t.change(d.Agent, d.Domain, r, Change{Reason: reason, Step: int64(after - r.Standing.Rating), ExpectedNano: d.ExpectedNano})
}

// close adds the lesson to what is known of the round. It refuses one that tells
// nothing new.
func (t *lesson) close() error {
	all, settled := t.state.Learned, len(t.Results)+len(t.Vindicated)+len(t.Refuted) > 0
	first := t.Answer != nil && all.Answer == nil
	if !settled && t.Open != nil {
		return t.overLimit()
	}
	if !settled && !first {
		return machine.Refuse(CodeAlreadyLearned, "the outcome of a round is told once", "the answer of round %s is known", t.Learned.Round)
	}
	answer := all.Answer
	if answer == nil {
		answer = t.Answer
	}
	concerned := union(all.AnswersFor, t.AnswersFor)
	all.Told = append(all.Told, t.Telling)
	all.Telling = t.Telling
	all.Answer, all.AnswersFor = answer, concerned
	all.Results = append(all.Results, t.Results...)
	all.Calibrated, all.Vindicated, all.Refuted = union(all.Calibrated, t.Calibrated), union(all.Vindicated, t.Vindicated), union(all.Refuted, t.Refuted)
	return nil
}

// OutcomeTimes lists when the outcomes of a round were reported, in order: each has a
// [LearnedEvent] with that timestamp in the log. tx is this machine's.
func OutcomeTimes(tx machine.Tx, round string) (times []Stamp, err error) {
	_, state, err := book{tx}.round(round)
	if err != nil || state == nil || state.Learned == nil {
		return nil, err
	}
	for _, told := range state.Learned.Told {
		times = append(times, told.At)
	}
	return times, nil
}

// union is what is in either list, ascending; nil when nothing is.
func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
