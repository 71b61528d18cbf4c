package acp

import (
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

var (
	everybody = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}
	humans    = []machine.PrincipalKind{machine.Human}
	operators = []machine.PrincipalKind{machine.Operator}

	table = machine.NewTable[*step]("acp")
)

// The kinds of action.
var (
	KindSubmit    = machine.DeclareAction(table, "submit", everybody, "Submit a proposal, an observation or a hypothesis in a domain.", (*step).submit)
	KindRespond   = machine.DeclareAction(table, "respond", everybody, "Endorse or challenge a pending proposal; each participant responds once.", (*step).respond, machine.Binding)
	KindEscalate  = machine.DeclareAction(table, "escalate", everybody, "Escalate a pending proposal to a human.", (*step).escalate)
	KindResolve   = machine.DeclareAction(table, "resolve", humans, "Approve or reject an escalated proposal (humans only).", (*step).resolve, machine.Binding)
	KindConfigure = machine.DeclareAction(table, "configure", operators, "Configure escalation, clearances and hypotheses for your principals' proposals.", (*step).configure, machine.Binding)
)

// The queries.
var (
	QueryGet     = machine.DeclareQuery(table, "get", "Show a proposal with its responses and decisions.", (*step).get)
	QueryList    = machine.DeclareQuery(table, "list", "List proposals in ID order or newest first, optionally filtered by status, domain and text.", (*step).list)
	QueryLineage = machine.DeclareQuery(table, "lineage", "List the sources and requirements of a proposal, or its descendants.", (*step).lineage)
)

// Machine is ACP as a replicated state machine, named "acp". It has no state
// of its own: everything is in its keys.
type Machine struct {
	machine.Base[*step]
}

// New makes the machine.
func New() *Machine { return &Machine{Base: machine.NewBase(table, newStep)} }

// Due implements machine.Machine: it resolves what expired before now. What
// expires at now itself waits, since a response stamped now still counts (§7.4).
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx})
	err := s.sweep()
	return s.Events, err
}

// Next implements machine.Machine: one millisecond after the earliest expiry,
// or at once while a cascade or the voiding of tool calls is unfinished.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	at, ok, err := voiding.Next(tx, expiries.First)
	return at + 1, ok, err
}

// Asks implements machine.Machine: a response for every pending proposal in
// the principal's domains, a review of the escalated ones for humans.
func (*Machine) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	return newStep(&machine.Step{Tx: tx, Ctx: ctx, Actor: principal}).asks()
}

// MayRead implements machine.Machine: the events of a classified proposal are
// for those who may read its payload (§14.5).
func (*Machine) MayRead(tx machine.Tx, ctx machine.Ctx, reader, subject string) (bool, error) {
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx, Actor: reader})
	p, err := s.find(subject)
	if _, refused := machine.IsRefusal(err); refused {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return s.mayRead(p)
}

// step is one action, or one passing of time, being applied, or one read.
type step struct {
	*machine.Step
	read     *readOnce // nil until settings or a claim are read
	reviewed int32     // waiting proposals looked at so far
	sweeping bool      // in Due, where only Work bounds a cascade
}

func newStep(s *machine.Step) *step { return &step{Step: s} }
