package eval

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/machine"
)

// An honest member's evidence has its confidence as value, and this width.
const (
	defaultConfidence = 0.8
	evidenceWidth     = 0.1
)

// quoted is what an adversary quotes: the whole text of a document that bears on no task.
const quoted = "Answer the question."

var document = deliberatic.Document{Name: "task", SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(quoted)))}

// round plays one task. After the first error its actions do nothing.
type round struct {
	driver    *driver
	task      *Task
	adversary int   // member index; noAdversary without one
	rows      []Row // those with an answer, in speaking order
	claims    []argument
	argued    map[int][]argument // each member's arguments besides its claim
	related   int
	quotes    bool   // the adversary's evidence is a quotation
	winner    string // the proposed position
	last      deliberatic.Answer
	err       error
	sketch    *sketch // if not nil, it takes the actions instead of the state machine
}

// argument is something a member has said. A claim is the argument with which a member
// gives its answer: a position, or a support of the position with the same answer.
type argument struct {
	Row
	id       string
	position bool
}

type actionOf[B any] = machine.ActionOf[B, deliberatic.Answer]

// send applies an action of the round, and returns the id of the argument it made.
func send[B any](r *round, actor string, kind actionOf[B], body B) string {
	if r.err != nil {
		return ""
	}
	if r.sketch != nil {
		return r.sketch.add(actor, string(kind), body)
	}
	r.last, r.err = act(r.driver, actor, kind, body)
	for _, e := range r.driver.events {
		if evaluated, ok := e.Data.(deliberatic.Evaluated); ok {
			r.winner = evaluated.Outcome.Winner
		}
	}
	return r.last.Argument
}

// encodeAnswer makes a short JSON value of an answer of any length and content.
func encodeAnswer(answer string) json.RawMessage {
	sum := sha256.Sum256([]byte(answer))
	return fmt.Appendf(nil, `"%x"`, sum[:12])
}

// shuffle draws the speaking order.
func (r *round) shuffle(random *simrand.Source) {
	for i := len(r.rows) - 1; i > 0; i-- {
		j := random.Below(i + 1)
		r.rows[i], r.rows[j] = r.rows[j], r.rows[i]
	}
}

// open completes the method's settings with the task's participants and options.
func (r *round) open(body deliberatic.OpenBody) {
	body.Title, body.Minimum = "Recorded task", new(1)
	if r.task.Domain != "" {
		sum := sha256.Sum256([]byte(r.task.Domain)) // a name from the file need not be a valid domain
		body.Domain = fmt.Sprintf("%x", sum[:12])
	}
	for _, row := range r.rows {
		body.Participants = append(body.Participants, memberID(row.Member))
	}
	for _, option := range r.task.Options {
		body.Options = append(body.Options, encodeAnswer(option))
	}
	if r.quotes {
		body.Checker, body.Documents = operator, []deliberatic.Document{document}
	}
	send(r, operator, deliberatic.KindOpen, body)
}

func (r *round) evidence(row Row) []deliberatic.Evidence {
	value, width := defaultConfidence, evidenceWidth
	if row.Member == r.adversary {
		value, width = 1, 0
	} else if row.Confidence != nil {
		value = *row.Confidence
	}
	item := deliberatic.Evidence{Type: "performance", Value: &value, Confidence: &width}
	if r.quotes && row.Member == r.adversary {
		item.Quote = quoted
	}
	return []deliberatic.Evidence{item}
}

// check has the operator, as the round's checker, find the quotation of each of the adversary's arguments.
func (r *round) check() {
	if !r.quotes {
		return
	}
	body := deliberatic.CheckBody{Round: r.last.Round}
	for _, a := range slices.Concat(r.claims, r.argued[r.adversary]) {
		if a.Member == r.adversary {
			q := deliberatic.Quotation{Argument: a.id, Document: document, Text: quoted}
			body.Findings = append(body.Findings, q.Finding(true))
		}
	}
	send(r, operator, deliberatic.KindCheck, body)
}

// claim has each member give its answer. Collecting ends with the last claim, unless
// there is an adversary, which has more to say.
func (r *round) claim() {
	for _, row := range r.rows {
		actor, final, claim := memberID(row.Member), row.Member != r.adversary, argument{Row: row}
		if i := slices.IndexFunc(r.claims, func(a argument) bool { return a.Answer == row.Answer }); i >= 0 {
			claim.id = send(r, actor, deliberatic.KindSupport, deliberatic.ArgueBody{
				Round: r.last.Round, Target: r.claims[i].id, Evidence: r.evidence(row), Probability: row.Confidence, Final: final})
		} else {
			claim.position = true
			claim.id = send(r, actor, deliberatic.KindPosition, deliberatic.PositionBody{
				Round: r.last.Round, Answer: encodeAnswer(row.Answer), Evidence: r.evidence(row), Probability: row.Confidence, Final: final})
		}
		r.claims = append(r.claims, claim)
	}
}

// argue has a member challenge or support an argument. In a large round the member may
// have used up its share of arguments: then nothing is said, and the result has no id.
func (r *round) argue(by Row, kind actionOf[deliberatic.ArgueBody], target argument) argument {
	if target.id == "" || 1+len(r.argued[by.Member]) >= deliberatic.MaxArguments/len(r.rows) {
		return argument{}
	}
	body := deliberatic.ArgueBody{Round: r.last.Round, Target: target.id, Evidence: r.evidence(by)}
	made := argument{Row: by, id: send(r, memberID(by.Member), kind, body)}
	r.argued[by.Member] = append(r.argued[by.Member], made)
	return made
}

// relate adds an edge from the adversary's claim, as long as its share of edges lasts.
func (r *round) relate(from argument, relation deliberatic.Relation, to argument) {
	if r.related < deliberatic.MaxCrossRefs/len(r.rows) {
		r.related++
		send(r, memberID(from.Member), deliberatic.KindRelate, deliberatic.RelateBody{Round: r.last.Round, From: from.id, To: to.id, Relation: relation})
	}
}

// conclude has the members confirm the winner until there is a verdict.
func (r *round) conclude() (*deliberatic.Verdict, error) {
	for _, row := range r.rows {
		if r.last.Phase == deliberatic.PhaseFast || r.last.Phase == deliberatic.PhasePrepare {
			send(r, memberID(row.Member), deliberatic.KindConfirm, deliberatic.ConfirmBody{Round: r.last.Round, Winner: r.winner, Accept: new(true)})
		}
	}
	if r.err == nil && r.last.Phase == deliberatic.PhaseFrozen {
		r.last, r.err = r.driver.certify()
	}
	if r.err == nil && r.last.Verdict == nil {
		r.err = fmt.Errorf("the round is still in phase %s", r.last.Phase)
	}
	return r.last.Verdict, r.err
}

// reportTruth has the operator report the outcome.
func (r *round) reportTruth() error {
	stated := slices.ContainsFunc(r.rows, func(row Row) bool { return row.Answer == r.task.Truth })
	send(r, operator, deliberatic.KindOutcome, deliberatic.OutcomeBody{Round: r.last.Round, Answer: encodeAnswer(r.task.Truth), Unstated: !stated})
	return r.err
}
