// Package clock is the machine with which the voters set cluster time back after their
// clocks were ahead. Each voter reports its clock. Once a quorum has, package fsm gives the
// next entry an earlier timestamp, and the other machines hear [SetBackEvent].
package clock

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// Name is the machine's name and the first word of its kinds.
const Name = "clock"

var table = machine.NewTable[*step](Name)

// KindReport is the action.
var KindReport = machine.DeclareAction(table, "report", []machine.PrincipalKind{machine.Node},
	"Report that cluster time is ahead of this voter's clock.", (*step).report, machine.Since(feature.ClockReports))

// Report is the body and the result of clock.report.
type Report struct {
	Cluster machine.Stamp `json:"cluster_ms" minimum:"1" doc:"Cluster time as the voter has seen it."`
	Clock   machine.Stamp `json:"clock_ms" minimum:"1" doc:"The voter's clock."`
}

// SetBackEvent is the first event of an entry whose timestamp is before that of the last one.
// Nothing was due at the old time. A machine that compares an expiry with the time, instead
// of scheduling it, must react, so that what has expired stays so.
const SetBackEvent = "clock.set_back"

// SetBack is the data of [SetBackEvent].
type SetBack struct {
	From machine.Stamp `json:"from_ms"`
	To   machine.Stamp `json:"to_ms"`
	Leaf uint64        `json:"leaf"` // the first with the new time
}

// Keys of the machine.
const (
	keyReports    = "reports" // [reports]
	prefixSetBack = "b/"      // the leaf in 20 digits: [SetBack]
)

// reports are those about one cluster time, which stands still while it is ahead.
type reports struct {
	Cluster machine.Stamp            `json:"cluster_ms"`
	Clocks  map[string]machine.Stamp `json:"clocks"`              // by node
	Agreed  machine.Stamp            `json:"agreed_ms,omitempty"` // 0: no quorum yet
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

func (s *step) report(b Report) (Report, error) {
	voters, _, err := s.World.Committee(s.Epoch)
	switch {
	case err != nil:
		return b, err
	case !slices.ContainsFunc(voters.Members, func(m machine.Member) bool { return m.Node == s.Actor }):
		return b, machine.Refuse(machine.CodeNotAuthorized, "leave it to the voters", "node %s is no voter", s.Actor)
	case b.Cluster != s.Now || b.Clock >= s.Now:
		return b, machine.Refuse(machine.CodeOutOfRange, "report again if it is still ahead", "cluster time is %d now", s.Now)
	}
	var r reports
	if _, err := machine.Read(s.Tx, keyReports, &r); err != nil {
		return b, err
	}
	if r.Cluster != s.Now {
		r = reports{Cluster: s.Now, Clocks: map[string]machine.Stamp{}}
	}
	r.Clocks[s.Actor] = b.Clock
	r.agree(voters)
	return b, machine.Save(s.Tx, keyReports, r)
}

// agree takes the latest clock but f, which lies between those of two honest voters.
func (r *reports) agree(voters machine.Committee) {
	var clocks []machine.Stamp
	for _, m := range voters.Members {
		if at, ok := r.Clocks[m.Node]; ok {
			clocks = append(clocks, at)
		}
	}
	if slices.Sort(clocks); len(clocks) >= quorum.Q(voters.N()) {
		r.Agreed = clocks[len(clocks)-1-quorum.F(voters.N())]
	}
}

// Next implements machine.Machine: an agreement asks for an entry at once.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	var r reports
	_, err := machine.Read(tx, keyReports, &r)
	return r.Cluster, r.Agreed != 0, err
}

// Due implements machine.Machine: it drops an agreement that the next entry could not use.
func (*Machine) Due(tx machine.Tx, _ machine.Ctx) ([]machine.Event, error) {
	return nil, tx.Delete([]byte(keyReports))
}

// Agreed is the earliest time to which the voters allow a cluster time to be set back. It is
// that time itself if they do not. tx is the machine's, here and below.
func Agreed(tx machine.Tx, cluster machine.Stamp) (machine.Stamp, error) {
	var r reports
	if _, err := machine.Read(tx, keyReports, &r); err != nil || r.Cluster != cluster || r.Agreed == 0 {
		return cluster, err
	}
	return r.Agreed, nil
}

// Record uses up the agreement.
func Record(tx machine.Tx, b SetBack) error {
	if err := tx.Delete([]byte(keyReports)); err != nil {
		return err
	}
	return machine.Save(tx, fmt.Sprintf("%s%020d", prefixSetBack, b.Leaf), b)
}

// History is every time that cluster time was set back, in the order of the log.
type History []SetBack

// ReadHistory reads it.
func ReadHistory(tx machine.Tx) (h History, err error) {
	err = machine.EachRecord(tx, prefixSetBack, "", func(_ string, b *SetBack) (bool, error) {
		h = append(h, *b)
		return true, nil
	})
	return h, err
}

// Latest is the latest time at which a leaf with this timestamp can really have been written.
func (h History) Latest(leaf uint64, stamp machine.Stamp) machine.Stamp {
	for _, b := range h {
		if leaf < b.Leaf {
			stamp = min(stamp, b.To)
		}
	}
	return stamp
}
