// Package retention is the machine that carries out what the operators have approved about
// old data. It decides when a segment of the log is archived and works off erasures, each in
// bounded steps; package fsm moves the data. Nodes report here that their files are purged.
package retention

import (
	"cmp"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "retention"

var table = machine.NewTable[*step](Name)

// The action and the query.
var (
	KindPurged = machine.DeclareAction(table, "purged", []machine.PrincipalKind{machine.Node},
		"Report that this node's files no longer hold what was erased.", (*step).purged, machine.Since(feature.Retention))
	QueryStatus = machine.DeclareQuery(table, "status", "Show the retention age, what is archived, and the progress of erasures.", (*step).status)
)

// Keys of the machine. N is a number in 20 digits.
const (
	keyState      = "state" // [State]
	prefixSegment = "s/"    // N: [Logged]
	prefixErasure = "e/"    // N: [archive.Erasure]
	prefixPurged  = "p/"    // node: the last erasure that it has purged
)

func numbered(prefix string, n uint64) string { return fmt.Sprintf("%s%020d", prefix, n) }

// State is the machine's one changing record.
type State struct {
	AfterMS    int64         `json:"after_ms,omitempty"`    // 0: nothing is archived
	ArchiveDue machine.Stamp `json:"archive_due,omitempty"` // 0: no ended decision is left
	Segments   uint64        `json:"segments,omitempty"`
	Decisions  uint64        `json:"decisions,omitempty"`
	Leaves     uint64        `json:"leaves,omitempty"`     // archived, from the first on
	LeavesSeq  uint64        `json:"leaves_seq,omitempty"` // the entry of the last of them
	Snapshot   uint64        `json:"snapshot,omitempty"`   // leaves before the last snapshot that this machine asked for

	Approved  uint64           `json:"approved,omitempty"` // erasures
	Erased    uint64           `json:"erased,omitempty"`   // those of them that have left the state
	Progress  archive.Progress `json:"progress,omitzero"`  // of the next one
	EraseDue  machine.Stamp    `json:"erase_due,omitempty"`
	ErasedAt  machine.Stamp    `json:"erased_ms,omitempty"`  // of the last one
	RemindDue machine.Stamp    `json:"remind_due,omitempty"` // 0: some voter has a signed snapshot without it
}

// Read reads the state. tx is the machine's.
func Read(tx machine.Tx) (st State, err error) {
	_, err = machine.Read(tx, keyState, &st)
	return st, err
}

// Machine implements machine.Machine.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{s} })}
}

type step struct{ *machine.Step }

// whole is the state of all machines. Only package fsm can run this machine.
func (s *step) whole() archive.State { return s.World.(archive.State) }

// change runs f on the state, and saves that.
func (s *step) change(f func(*State) error) error {
	st, err := Read(s.Tx)
	if err == nil {
		err = f(&st)
	}
	if err != nil {
		return err
	}
	return machine.Save(s.Tx, keyState, st)
}

// React implements machine.Machine: it hears of approvals, of decisions that end, and of time that is set back.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if policy, ok := e.Data.(archive.Policy); ok && e.Type == archive.PolicyEvent {
		return nil, newStep(tx, ctx).setPolicy(policy)
	}
	if subject, ok := e.Data.(archive.Subject); ok && e.Type == archive.EraseEvent {
		return nil, newStep(tx, ctx).queueErasure(subject)
	}
	if _, ok := e.Data.(clock.SetBack); ok {
		return nil, newStep(tx, ctx).setBack()
	}
	if ctx.World.(archive.State).Ends(e.Type) {
		return nil, newStep(tx, ctx).noteEnd()
	}
	return nil, nil
}

// setBack brings forward what was scheduled by the old time.
func (s *step) setBack() error {
	return s.change(func(st *State) error {
		st.ArchiveDue, st.EraseDue = min(st.ArchiveDue, s.Now+pause), min(st.EraseDue, s.Now+pause)
		st.ErasedAt, st.RemindDue = min(st.ErasedAt, s.Now), min(st.RemindDue, s.Now+remindAfter)
		return nil
	})
}

func newStep(tx machine.Tx, ctx machine.Ctx) *step { return &step{&machine.Step{Tx: tx, Ctx: ctx}} }

// Due implements machine.Machine. Archiving waits for erasures, so no text moves behind their backs.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := newStep(tx, ctx)
	due := func(at machine.Stamp) bool { return at != 0 && at <= s.Now }
	err := s.change(func(st *State) error {
		switch {
		case due(st.EraseDue):
			return s.erase(st)
		case st.EraseDue != 0:
			return nil
		case due(st.RemindDue):
			return s.remind(st)
		case due(st.ArchiveDue):
			return s.archive(st)
		}
		return nil
	})
	return s.Events, err
}

// Next implements machine.Machine.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	st, err := Read(tx)
	next := st.ArchiveDue
	if machine.CompareDeadlines(st.RemindDue, next) < 0 {
		next = st.RemindDue
	}
	next = cmp.Or(st.EraseDue, next)
	return next, next != 0, err
}

// pause is the time between two steps of a backlog, which leaves room for other writes.
const pause machine.Stamp = 50

// askForSnapshot has the voters sign the state after this entry.
func (s *step) askForSnapshot(st *State, event string, data any) (err error) {
	s.Emit(event, Name, data)
	st.Snapshot, err = s.whole().Size()
	return err
}
