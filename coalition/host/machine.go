package host

import (
	"cmp"
	"fmt"
	"strconv"
	"sync"

	timeback "github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "coalition"

var (
	nodes   = []machine.PrincipalKind{machine.Node}
	openers = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator, machine.Node}

	table = machine.NewTable[*step](Name)
)

// The kinds of action.
var (
	KindCreate    = machine.DeclareAction(table, "create", openers, "Create a Coalition from a charter and invite its participants.", (*step).create, machine.Binding)
	KindInvite    = machine.DeclareAction(table, "invite", openers, "Invite more participants to a Coalition that you created.", (*step).invite, machine.Binding)
	KindOriginate = machine.DeclareAction(table, "originate", openers, "Send a host message, such as a need, a query, a plan or a dissolution, in a Coalition that you created.", (*step).originate)
	KindPlan      = machine.DeclareAction(table, "plan", openers, "Have the host propose task assignments from the offers in a Coalition that you created.", (*step).plan)
	KindAdmit     = machine.DeclareAction(table, "admit", openers, "Open a Coalition that you created to a short code or to join requests (knocks).", (*step).admit, machine.Binding)
	KindRespond   = machine.DeclareAction(table, "respond", openers, "Accept or decline a join request (knock).", (*step).respond, machine.Binding)
	KindServe     = machine.DeclareAction(table, "serve", nodes, "Propose a host key and agent card to the cluster, or share the key with a voter.", (*step).serve)
	KindConfirm   = machine.DeclareAction(table, "confirm", nodes, "Confirm that this voter holds a host key and has checked the agent card proposed with it.", (*step).confirm)
	KindRenew     = machine.DeclareAction(table, "renew", []machine.PrincipalKind{machine.Operator}, "Retire the host's key and URL; the next request for the agent card creates new ones.", (*step).renew, machine.Binding)
	KindRedeem    = machine.DeclareAction(table, "redeem", nodes, "Redeem an invitation and admit its holder as a participant.", (*step).redeem)
	KindSubmit    = machine.DeclareAction(table, "submit", nodes, "Submit a participant's signed envelope to the host.", (*step).submit)
	KindKnock     = machine.DeclareAction(table, "knock", nodes, "Submit an uninvited client's join request (knock) to the creator of a Coalition.", (*step).knock)
	KindDelivered = machine.DeclareAction(table, "delivered", nodes, "Record the log positions that members' agents have acknowledged.", (*step).delivered)
	KindRedact    = machine.DeclareAction(table, "redact", nodes, "Record that this voter's Steward redacts a message held by another node.", (*step).redact)
	KindSign      = machine.DeclareAction(table, "sign", nodes, "Add the host's signature to a pending host message.", (*step).sign)
)

// The queries.
var (
	QueryGet  = machine.DeclareQuery(table, "get", "Show the stage, members and tasks of a Coalition that you created.", (*step).get)
	QueryList = machine.DeclareQuery(table, "list", "List the Coalitions that you created.", (*step).list)
)

// Codes of this machine's refusals, besides those of packages machine, coalition
// and card.
const (
	CodeNoHostKey     = "no_host_key"
	CodeBadInvitation = "bad_invitation"
	CodeEnded         = "coalition_ended"
	CodeNoPlan        = "no_plan"
)

// Machine implements machine.Machine. It keeps nothing outside its keys.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

var checkExamples = sync.OnceValue(core.CheckExamples)

// Kinds implements machine.Machine. It panics if a policy of the Steward fails its own
// examples, so that no state machine is assembled with that mistake in the program.
func (m Machine) Kinds() []machine.Kind {
	if err := checkExamples(); err != nil {
		panic("coalition/host: " + err.Error())
	}
	return m.Base.Kinds()
}

// React implements machine.Machine: a voter that leaves takes the host's key along, and a restore all of them.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if e.Type == machine.RestoredEvent {
		s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
		err := s.restored()
		return s.Events, err
	}
	if b, ok := e.Data.(timeback.SetBack); ok {
		return nil, setHeldBack(tx, b.From-b.To)
	}
	if e.Type == "membership.upgraded" {
		s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
		return nil, cmp.Or(s.upgraded(e.Subject), s.namePacks(e.Subject))
	}
	if b, ok := e.Data.(roster.Retire); ok {
		return nil, (&step{&machine.Step{Tx: tx, Ctx: ctx}}).handOverPacks(b)
	}
	if e.Type != machine.EpochEvent {
		return nil, nil
	}
	epoch, err := strconv.ParseUint(e.Subject, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("coalition: %s names no epoch: %w", e.Type, err)
	}
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	return s.Events, s.votersChanged(epoch)
}

// MayRead implements machine.Machine: those who direct a Coalition know how its log grows.
func (*Machine) MayRead(tx machine.Tx, ctx machine.Ctx, reader, subject string) (bool, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	r, err := s.room(subject)
	if err != nil {
		return false, err
	} else if r == nil {
		return s.directedGone(subject, reader)
	}
	return s.directs(r, reader)
}
