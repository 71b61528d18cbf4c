package sim

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// admit passes what somebody sends through its encoding and the voters, as a
// driver does with what comes from the network. It is nil when refused.
func (r *run) admit(out attest.Message, from int) *message {
	m := &message{text: out.Encode(), from: from}
	var err error
	if m.Message, err = attest.Decode(m.text); err != nil {
		return nil
	}
	m.verified = make([]attest.Verified, len(m.Statements))
	for i, s := range m.Statements {
		known, ok := r.verified[s]
		if !ok {
			if known, err = r.voters[s.View.Epoch%epochs].Verify(s); err != nil {
				return nil
			}
			r.verified[s] = known
		}
		m.verified[i] = known
	}
	return m
}

// post sends what an engine wants sent, which needs no disk: it is stored.
func (r *run) post(v *voice, parcel attest.Parcel) {
	r.checkTraffic(v, parcel)
	m := r.admit(parcel.Message, v.node.seat)
	if m == nil {
		r.Violate("refused", "what %s sends is refused", v)
		return
	}
	if m.Told && v.node.honest {
		m.owed = v.owes[parcel.To]
		delete(v.owes, parcel.To)
	}
	r.unforged(m)
	r.Logf("%s sends %v", v, m)
	if parcel.To == attest.Everybody {
		r.broadcast(v, m)
		return
	}
	for _, to := range r.seats[parcel.To] {
		r.send(v, to, m)
	}
	if m.Ask {
		r.askLiar(v, parcel.To)
	}
}

func (r *run) broadcast(v *voice, m *message) {
	for _, to := range r.nodes {
		if to.seat != v.node.seat {
			r.send(v, to, m)
		}
	}
	r.overheard(v, m)
	if m.Ask {
		for _, l := range r.liars {
			r.askLiar(v, l.seat)
		}
	}
}

// send lets a message travel: what the plan allows it to suffer it suffers.
func (r *run) send(v *voice, to *node, m *message) {
	net := &r.plan.Net
	delay := 1 + r.luck.Below(net.Delay)
	if r.Now < r.settle {
		if r.parted(v.node, to) || r.luck.Chance(net.Loss) {
			r.Result.Faults++
			return
		}
		if r.luck.Chance(net.Slow) {
			r.Result.Faults++
			delay += r.luck.Below(net.SlowDelay)
		}
		if r.luck.Chance(net.Duplicate) {
			r.Result.Faults++
			r.Push(delay+r.luck.Below(64), event{what: arrives, at: to.idx, message: m})
		}
	}
	r.Push(delay, event{what: arrives, at: to.idx, message: m})
}

// parted reports whether two nodes are kept apart now. Partitions take turns
// with times without one.
func (r *run) parted(a, b *node) bool {
	spans := 2 * len(r.plan.Partitions)
	span := r.Now * spans / max(r.settle, 1)
	if span%2 == 0 && spans > 0 {
		part := r.plan.Partitions[span/2]
		return part[a.idx%len(part)] != part[b.idx%len(part)]
	}
	return false
}

// deliver hands a message to a node as a driver does.
func (r *run) deliver(p *node, m *message) {
	if !p.up || m.View.Epoch >= uint64(len(p.voices)) {
		return
	}
	v := p.voices[m.View.Epoch]
	missing := r.lacks(v, m)
	for i, s := range m.verified {
		if refusal, ok := machine.IsRefusal(v.Step(s)); ok && refusal.Code != pbft.CodeDuplicate && refusal.Code != pbft.CodeOtherDomain {
			r.Violate("refused", "%s refuses %v: %v", v, m, refusal)
		}
		r.learn(v, m.Statements[i])
	}
	if m.Told {
		v.told |= 1 << m.from
		v.Told(m.from)
	}
	if m.Ask {
		if _, waits := v.owes[m.from]; !waits {
			v.owes[m.from] = v.heard[m.from]
		}
		v.asked++
		v.Asked(m.from)
	}
	r.Result.Messages++
	if r.Trace != nil {
		r.Logf("%d→%s %v", m.from, v, m)
	}
	r.checkMemory(v)
	if r.plan.Batched && r.luck.Chance(500) {
		return // the driver takes more before it looks
	}
	r.settleVoice(v)
	if missing && p.up && !v.muted {
		r.Violate("copy", "%s goes on although %v shows what its journal lacks", v, m)
	}
}

func (m *message) String() string {
	var parts []string
	if m.Ask {
		parts = append(parts, "ask")
	}
	if m.Told {
		parts = append(parts, "told")
	}
	for i, s := range m.Statements {
		if i == 8 {
			parts = append(parts, fmt.Sprintf("and %d more", len(m.Statements)-i))
			break
		}
		parts = append(parts, describe(s))
	}
	return strings.Join(parts, " ")
}

func describe(s attest.Signed) string {
	return fmt.Sprintf("%d:%s(%d, %.6s)", s.Voter, s.Kind, s.Head.Size, s.Head.Root)
}
