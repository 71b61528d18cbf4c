package deliberatic

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "deliberatic"

var (
	voices  = []machine.PrincipalKind{machine.Agent, machine.Human}
	people  = []machine.PrincipalKind{machine.Human, machine.Operator}
	openers = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	nodes   = []machine.PrincipalKind{machine.Node}
	rulers  = []machine.PrincipalKind{machine.Operator}

	table = machine.NewTable[*step](Name)
)

// The kinds of action.
var (
	KindOpen      = machine.DeclareAction(table, "open", openers, "Open a round with a question, participants and rules.", (*step).openRound)
	KindPosition  = machine.DeclareAction(table, "position", voices, "Submit a position: an answer with reasons, facts and evidence.", (*step).position)
	KindChallenge = machine.DeclareAction(table, "challenge", voices, "Submit an argument that attacks another argument.", (*step).challenge)
	KindSupport   = machine.DeclareAction(table, "support", voices, "Submit an argument that supports another argument.", (*step).support)
	KindRelate    = machine.DeclareAction(table, "relate", voices, "Make one of your existing arguments attack or support another argument.", (*step).relate)
	KindWithdraw  = machine.DeclareAction(table, "withdraw", voices, "Withdraw one of your arguments; it remains in the record.", (*step).withdraw)
	KindEvidence  = machine.DeclareAction(table, "evidence", voices, "Add evidence to one of your arguments.", (*step).addEvidence)
	KindDone      = machine.DeclareAction(table, "done", voices, "Declare that you have nothing more to add in this phase.", (*step).done)
	KindDecline   = machine.DeclareAction(table, "decline", voices, "Say why you cannot answer in a round, so that no phase waits for you.",
		(*step).decline, machine.Since(feature.SharedWeight))
	KindCheck = machine.DeclareAction(table, "check", openers, "Sign whether quotations are in their documents (checker only).",
		(*step).check, machine.Since(feature.Merit))
	KindMeasure = machine.DeclareAction(table, "measure", []machine.PrincipalKind{machine.Agent},
		"Sign a measurement that supports an answer (evaluators only).", (*step).measure, machine.Since(feature.Merit))
	KindResolve = machine.DeclareAction(table, "resolve", voices, "End the collecting phase (moderator only).", (*step).resolve, machine.Binding)
	KindConfirm = machine.DeclareAction(table, "confirm", voices,
		"Confirm or reject the proposed winner, or confirm a winner in advance.", (*step).confirm, machine.Binding)
	KindCertify = machine.DeclareAction(table, "certify", nodes, "Submit the voters' PBFT certificate for a frozen round.", (*step).certify)
	KindReview  = machine.DeclareAction(table, "review", people,
		"Decide an escalated round: choose the winning position, or end it without a verdict.",
		(*step).review, machine.Binding)
	KindOutcome = machine.DeclareAction(table, "outcome", openers, "Report which answer proved correct, to update ratings and calibration.", (*step).learn)
	KindRatify  = machine.DeclareAction(table, "ratify", rulers,
		"Ratify a constitution; it takes effect once more than half of the operators have.",
		(*step).ratify, machine.Binding)
	KindAmend = machine.DeclareAction(table, "amend", openers,
		"Submit a candidate text for an amendment vote opened by vindicated dissents.", (*step).suggest)
	KindVote = machine.DeclareAction(table, "vote", rulers, "Vote for one candidate text of an amendment, or for none.", (*step).vote, machine.Binding)
)

// The queries.
var (
	QueryGet    = machine.DeclareQuery(table, "get", "Show a round with its arguments and, if decided, its verdict.", (*step).show)
	QueryList   = machine.DeclareQuery(table, "list", "List rounds, oldest or newest first, optionally filtered by phase, domain and text.", (*step).list)
	QuerySearch = machine.DeclareQuery(table, "search",
		"Search ended rounds by agent, domain, time, violated rule or vindicated dissent, earliest end first.",
		(*step).search)
	QueryExplain = machine.DeclareQuery(table, "explain",
		"Explain a round's result: weights, contributions, path, and what would change the winner.", (*step).explain)
	_ = machine.DeclareQuery(table, "preview",
		"Show how an argument, evidence or a withdrawal of yours would change a round's ranking.", (*step).preview)
	QueryExport     = machine.DeclareQuery(table, "export", "Export the evidence chain of an ended round for offline verification.", (*step).export)
	QueryReputation = machine.DeclareQuery(table, "reputation", "Show an agent's rating and calibration, overall or in one domain.", (*step).reputation)

	QueryHistory = machine.DeclareQuery(table, "history",
		"List the changes to an agent's rating and calibration, each with its round and reason.", (*step).history)
	QueryLeaders  = machine.DeclareQuery(table, "leaders", "Rank agents by rating, overall or in one domain.", (*step).leaders)
	QueryDissents = machine.DeclareQuery(table, "dissents", "List dissents and their status: open, vindicated or refuted.", (*step).listDissents)

	QueryConstitution = machine.DeclareQuery(table, "constitution",
		"Show the current constitution or another version, with earlier and pending versions.", (*step).constitution)
)

// Machine is the round as a replicated machine. It holds no state of its own:
// voters are keys made ready, and the library constitutions read, which can be
// done again.
type Machine struct {
	machine.Base[*step]
	machine.Passive
	voters  committees
	library library
}

// New makes the machine.
func New() *Machine {
	m := &Machine{}
	m.Base = machine.NewBase(table, m.step)
	return m
}

func (m *Machine) step(s *machine.Step) *step {
	return &step{Step: s, book: book{s.Tx}, voters: &m.voters, library: &m.library}
}

// Next implements machine.Machine.
func (*Machine) Next(tx machine.Tx) (Stamp, bool, error) { return voiding.Next(tx, deadlines.First) }

// Due implements machine.Machine: it ends the phases whose windows are over,
// earliest first, and acts in place of silent moderators (§3.3). Before them
// come voided rounds, and frozen rounds whose voters' epoch has ended.
func (m *Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	all := &machine.Step{Tx: tx, Ctx: ctx}
	if err := voiding.Continue(tx, ctx.Work, m.voider(all), allRounds); err != nil {
		return nil, err
	}
	err := deadlines.Settle(tx, ctx.Now+1, ctx.Work, func(id string) error {
		switch id {
		case outdated:
			return m.step(all).refreezeOutdated()
		case reforming:
			return m.step(all).turnReform()
		}
		return m.step(all).expire(id)
	})
	if err == nil {
		err = voiding.ContinueRevoked(tx, ctx.Work, m.voider(all), allRounds)
	}
	return all.Events, err
}

// spendOnPhase counts the work of ending a phase of the round.
func (s *step) spendOnPhase() {
	s.Work.Spend(500 + 10*len(s.round.Participants) + 20*s.state.Arguments + s.state.Bytes/50)
}

// expire ends a voided round, or else the phase whose window is over.
func (s *step) expire(id string) error {
	if err := s.openStored(id); err != nil {
		return err
	}
	s.spendOnPhase()
	reason, err := s.voided()
	if err != nil {
		return err
	} else if reason != "" {
		return s.void(id, reason)
	}
	switch s.state.Phase {
	case PhaseCollecting:
		err = s.decide(ClosedWindow)
	case PhaseFast:
		err = s.contest(WhySilence)
	case PhasePrepare:
		err = s.closeEvidence()
	case PhaseRevote:
		err = s.freeze()
	case PhaseCertified:
		err = s.unratified()
	case PhaseReview:
		err = s.end(&Verdict{Status: PhaseNoVerdict, Reason: ReasonReviewExpired})
	default:
		err = fmt.Errorf("deliberatic: round %s has a deadline in phase %s", id, s.state.Phase)
	}
	if err != nil {
		return corrupt(err)
	}
	return s.store()
}

// React implements machine.Machine: a new voter epoch has the undecided frozen
// rounds frozen again, since the voters of the old one sign no more. Thousands
// may wait, so this only says that they are due. An operator that is retired or
// re-keyed loses its votes on the constitution. A restore or a recovery voids the open tool calls,
// and a revocation those of the revoked.
func (m *Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if voiding.Triggers(ctx, e) {
		return nil, voiding.Begin(tx, ctx)
	}
	if voiding.Revokes(ctx, e) {
		return nil, voiding.BeginRevoked(tx)
	}
	switch data := e.Data.(type) {
	case clock.SetBack:
		return nil, book{tx}.dropStanding(data.From)
	case roster.Retire:
		return nil, dropVotes(tx, data.ID)
	case roster.Rekey:
		return nil, dropVotes(tx, data.ID)
	}
	if e.Type != machine.EpochEvent {
		return nil, nil
	}
	if _, waiting, err := certifying.First(tx); err != nil || !waiting {
		return nil, err
	}
	return nil, tx.Put(deadlines.Key(0, outdated), []byte{1})
}

// dropVotes withdraws an operator's pending ratification and its vote on an amendment.
func dropVotes(tx machine.Tx, operator string) error {
	if err := tx.Delete(key('p', operator)); err != nil {
		return err
	}
	return tx.Delete(key('V', operator))
}

var _ machine.Machine = (*Machine)(nil)

// openStored points the step at a round that an index names.
func (s *step) openStored(id string) error { return corrupt(s.open(id)) }

// corrupt turns a refusal that stored state should have made impossible into
// a plain error, which stops the node.
func corrupt(err error) error {
	if r, ok := machine.IsRefusal(err); ok {
		return fmt.Errorf("deliberatic: stored state is refused: %s", r.Code)
	}
	return err
}
