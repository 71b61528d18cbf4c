package deliberatic

// Weights alone cannot be safe, because a member can earn weight where a lie would change nothing, and spend it
// where it does. So under merit every overruling of the head count costs one unit of credit. It comes back if the
// head count proves wrong, and a second one if the verdict proves right.
//
// An account therefore never holds more than its start, its income, and the right verdicts that it has gained over
// the head count. It never falls below 0 either. So in T rounds it loses at most 3 + T/200 right verdicts.

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Amounts of credit, in thousandths of an overruling.
const (
	overrulingCost = 1000
	startCredit    = 3 * overrulingCost
	maxCredit      = 10 * overrulingCost
	creditIncome   = overrulingCost / 200 // for each verdict
)

// outcomeWindow is how long the inbox asks for the outcome of an overruling, in milliseconds. A later report counts too.
const outcomeWindow = 30 * 24 * 3600 * 1000

// unreported has the overrulings without a reported outcome, by the end of their outcomeWindow.
const unreported = machine.Schedule("O")

// Credit names the account of a [Merit] round. An opener cannot invent accounts, since each starts with credit.
type Credit struct {
	Claim     string `json:"claim,omitempty" doc:"The claimed domain that encloses the round's."`
	Operator  string `json:"operator,omitempty" doc:"Outside claimed domains: the opener's operator."`
	Available bool   `json:"available" doc:"Whether the account could pay for an overruling when the round was opened or last evaluated."`
}

func (c Credit) key() []byte { return key('C', c.Claim, "\x00", c.Operator) }

// balance is what an account holds.
func (b book) balance(c Credit) (int64, error) {
	balance := int64(startCredit)
	_, err := b.load(c.key(), &balance)
	return balance, err
}

func (b book) addCredit(c Credit, amount int64) error {
	balance, err := b.balance(c)
	if err != nil {
		return err
	}
	return b.save(c.key(), min(maxCredit, balance+amount))
}

// chooseAccount gives a new merit round its account.
func (s *step) chooseAccount() error {
	if s.round.Method != Merit {
		return nil
	}
	claim, err := s.claim()
	if err != nil {
		return err
	}
	opener, err := s.active(s.round.Opener)
	if err != nil {
		return err
	}
	s.round.Credit = Credit{Operator: opener.Operator}
	if claim != nil {
		s.round.Credit = Credit{Claim: claim.Claim}
	}
	return s.readCredit()
}

// readCredit notes in the round whether it could overrule the head count now.
func (s *step) readCredit() error {
	balance, err := s.balance(s.round.Credit)
	s.round.Credit.Available = s.state.Charged || balance >= overrulingCost
	return err
}

// shownBalance is the balance for an explanation; nil under other methods. A round that still collects is
// explained with today's credit.
func (s *step) shownBalance() (*int64, error) {
	if s.round.Method != Merit {
		return nil, nil
	}
	balance, err := s.balance(s.round.Credit)
	if err == nil && s.state.Phase == PhaseCollecting {
		err = s.readCredit()
	}
	return &balance, err
}

// evaluateOnCredit is [step.evaluate] where the winner may change. It charges an overruling at once, so that
// concurrent rounds cannot spend the same credit.
func (s *step) evaluateOnCredit() error {
	if s.round.Method != Merit {
		return s.evaluate()
	}
	before := s.round.Credit
	if err := s.readCredit(); err != nil {
		return err
	}
	if s.round.Credit != before {
		if err := s.save(key('d', s.round.ID), s.round); err != nil {
			return err
		}
	}
	if err := s.evaluate(); err != nil || s.state.Charged || !s.state.Outcome.HeadCount.overruled() {
		return err
	}
	s.state.Charged = true
	return s.addCredit(s.round.Credit, -overrulingCost)
}

// owesOutcome reports whether the strengths have kept the head count's winner from being the verdict. That includes
// an overruling that was rejected, or a member could stop one round after another for free.
func (v *Verdict) owesOutcome() bool {
	return v.HeadCount.overruled() && v.Winner != v.HeadCount.Winner && v.Reason != ReasonLowTurnout
}

func (v *Verdict) outcomeDeadline() Stamp { return v.DecidedAt + outcomeWindow }

// unreportedKey is where an overruling waits for its outcome.
func (v *Verdict) unreportedKey() []byte { return unreported.Key(v.outcomeDeadline(), v.Round) }

// closeCredit books the end of a round: its income, and the refund of a charge that has changed nothing.
func (s *step) closeCredit(v *Verdict) error {
	if s.round.Method != Merit {
		return nil
	}
	var amount int64
	if v.Status == PhaseVerdict {
		amount = creditIncome
	}
	if v.owesOutcome() {
		if err := s.Put(v.unreportedKey(), []byte{1}); err != nil {
			return err
		}
	} else if s.state.Charged {
		s.state.Charged = false
		amount += overrulingCost
	}
	return s.addCredit(s.round.Credit, amount)
}

// mayRepay refuses a reporter from outside the account. Otherwise the operator of a lying member could restore
// the credit that the lie has used. In a claim, everybody who may report belongs to its owners.
func (t *lesson) mayRepay() error {
	owner := t.round.Credit.Operator
	reporter, err := t.active(t.Actor)
	if err != nil || owner == "" || owner == reporter.Operator || slices.Contains(t.round.Evaluators, reporter.ID) {
		return err
	}
	return machine.Refuse(machine.CodeNotAuthorized, "ask "+owner+", or one of the round's evaluators",
		"this outcome of round %s would restore the credit of %s, so only that side reports it", t.round.ID, owner)
}

// repayCredit books the results that have just been reported. Each position's is reported once.
func (t *lesson) repayCredit() error {
	if !t.state.Charged || len(t.Results) == 0 {
		return nil
	}
	v, err := t.verdict(t.round.ID)
	if err != nil {
		return err
	}
	var amount int64
	for _, result := range t.Results {
		if result == (Result{v.Winner, true}) || result == (Result{v.HeadCount.Winner, false}) {
			amount += overrulingCost
		}
	}
	if amount > 0 {
		if err := t.mayRepay(); err != nil {
			return err
		}
	}
	known := t.state.Learned
	if known.knows(v.HeadCount.Winner) && (v.Winner == "" || known.knows(v.Winner)) {
		if err := t.Delete(v.unreportedKey()); err != nil {
			return err
		}
	}
	return t.addCredit(t.round.Credit, amount)
}

// unreportedRounds lists the overrulings for whose outcomes the inbox asks.
func (s *step) unreportedRounds() (ids []string, err error) {
	err = s.Tx.Range(unreported.Key(s.Now+1, ""), key(unreported[0]+1), func(k, _ []byte) (bool, error) {
		ids = append(ids, string(k[len(k)-idSize:]))
		return true, nil
	})
	return ids, err
}

// outcomeAsks has the request for the outcome of an ended round, if the reader is a person who may report it.
func (s *step) outcomeAsks() ([]machine.Ask, error) {
	if !s.state.Charged {
		return nil, nil
	}
	v, err := s.verdict(s.round.ID)
	if err != nil {
		return nil, err
	}
	waits, err := machine.Has(s.Tx, v.unreportedKey())
	if err != nil || !waits {
		return nil, err
	}
	report := &lesson{step: s, Learned: Learned{Telling: Telling{Source: SourceAdjudication}}}
	err = report.mayTeach(OutcomeBody{})
	if err == nil {
		err = report.mayRepay()
	}
	if _, refused := machine.IsRefusal(err); refused {
		return nil, nil
	}
	ask := s.request("outcome", string(KindOutcome))
	ask.Deadline = v.outcomeDeadline()
	return []machine.Ask{ask}, err
}
