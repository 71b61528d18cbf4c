package sim

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
)

// weather decides what the network and the timers suffer during the next tick. Partitions
// take turns with times without one.
func (r *run) weather() {
	r.alarmed = r.faulty() && r.resets < r.alarms && r.luck.Chance(600)
	if spans := 2 * len(r.plan.Partitions); r.faulty() && spans > 0 {
		r.sides = ""
		if span := r.Now * spans / r.settle; span%2 == 1 {
			r.sides = r.plan.Partitions[span/2]
		}
	}
}

// connected reports whether two nodes can reach each other. Byzantine voters reach all.
func (r *run) connected(a, b *node) bool {
	n := len(r.sides)
	return n == 0 || !r.faulty() || a.byzantine != nil || b.byzantine != nil || r.sides[a.index%n] == r.sides[b.index%n]
}

// delay is how long a message travels.
func (r *run) delay() int {
	if !r.faulty() || r.load != nil {
		return r.luck.Below(2)
	}
	net := &r.plan.Net
	if net.Slow > 0 && r.luck.Chance(net.Slow) {
		r.Result.Faults++
		return r.luck.Below(net.SlowDelay) / 2
	}
	return r.luck.Below(net.Delay)
}

// lost reports whether a message does not arrive.
func (r *run) lost(from, to *node) bool {
	if r.faulty() && (!r.connected(from, to) || r.luck.Chance(r.plan.Net.Loss)) {
		r.Result.Faults++
		return true
	}
	return false
}

// post sends what a machine wants sent. Byzantine voters miss most of it.
func (r *run) post(p *node, parcels []views.Parcel) {
	var m views.Message
	var decoded *byte // a broadcast is decoded once
	for _, parcel := range parcels {
		to := r.named(p.epoch, parcel.To)
		if to.byzantine != nil && r.luck.Chance(700) || r.lost(p, to) {
			continue
		}
		if text := parcel.Message; decoded != &text[0] {
			var err error
			if m, err = views.Decode(text); err != nil {
				r.Violate("refused", "%s sends %s what nobody can read: %v", p, to, err)
				return
			}
			decoded = &text[0]
			r.checkSent(p, to, m)
		}
		if to.byzantine != nil {
			r.overhear(to, p, m)
			continue
		}
		r.Push(r.delay(), event{what: arrives, node: to, from: p, message: m})
		if r.faulty() && r.luck.Chance(r.plan.Net.Duplicate) {
			r.Push(r.luck.Below(4*tick), event{what: arrives, node: to, from: p, message: m})
		}
	}
}

// deliver hands a message to a machine. While timers fire without a reason, a status says
// what it would say if its sender's had: safety must not depend on them.
func (r *run) deliver(from, to *node, m views.Message) {
	if to.machine == nil {
		return
	}
	if s := m.Status; r.alarmed && r.faulty() && s != nil && s.Promised < uint64(r.alarms) && from.byzantine == nil && r.luck.Chance(900) {
		status := *s
		status.Stop, status.Ground, m.Status = max(s.Stop, s.Promised+1), views.Stall, &status
		r.Result.Faults++
	}
	r.Result.Messages++
	if r.Trace != nil {
		r.Logf("%s→%s %s", from, to, messageText(m))
	}
	err := to.machine.Step(to.epoch.nameOf(from), m)
	r.checkTaken(from, to, m, err)
	if !r.plan.Batched || r.luck.Chance(500) { // else the driver takes more before it looks
		r.drive(to)
	}
}

func viewText(v attest.View) string { return fmt.Sprintf("%d.%d", v.Epoch, v.Generation) }

func statementText(s attest.Statement) string {
	return fmt.Sprintf("%s(%s, %s)", s.Kind, viewText(s.View), headText(s.Head))
}

func claimText(c views.Claim) string { return fmt.Sprintf("%s of rank %d", headText(c.Head), c.Rank) }

func messageText(m views.Message) string {
	view := viewText(m.View())
	switch {
	case m.Status != nil:
		s := m.Status
		return fmt.Sprintf("status(%s) promised %d, stop %d (%s), attested %d, busy %t, mute %t", view, s.Promised, s.Stop, s.Ground, s.Attested, s.Busy, s.Mute)
	case m.Report != nil:
		return fmt.Sprintf("%d:report(%s, %s)", m.Report.Voter, view, claimText(m.Report.Highest))
	case m.Start != nil:
		return fmt.Sprintf("start(%s, %s)", view, claimText(m.Start.Base))
	}
	var parts []string
	if m.Attest.Ask {
		parts = append(parts, "ask("+view+")")
	}
	if m.Attest.Told {
		parts = append(parts, "told("+view+")")
	}
	for _, s := range m.Attest.Statements {
		parts = append(parts, fmt.Sprint(s.Voter, ":", statementText(s.Statement)))
	}
	return strings.Join(parts, " ")
}
