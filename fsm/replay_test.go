package fsm_test

import (
	"bytes"
	"maps"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

func TestAnEntryWhoseTransactionIsDroppedLeavesNoTrace(t *testing.T) {
	r := newRig(t)
	one, two := r.f, r.machine()
	for n := range uint64(5) {
		r.f = one
		r.apply(r.add(n))
		before := maps.Clone(r.tx)
		r.apply(r.add(100 + n))
		r.tx, r.log = before, r.log[:len(r.log)-1]
		r.f = two // the log grows as much as it did in what was dropped
		r.apply(r.add(200 + n))
	}
	r.f = one
	last := r.apply(r.add(7))
	other := newRig(t)
	for _, entry := range r.log {
		if out := other.raw(entry); out.Head.Seq == last.Head.Seq && (out.Head != last.Head || out.Checkpoint != last.Checkpoint) {
			t.Fatalf("%+v, without what was dropped %+v", last.Head, out.Head)
		}
	}
}

// However an entry has been prepared, and wherever a node has its state from,
// it computes the same answers, leaves and keys.
func TestEveryNodeComputesTheSame(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.SampledFrom([]uint64{fsm.Version, 1}).Draw(t, "first version")
		r := newRigAt(t, first,
			newCounter("a", nil), newCounter("b", answering("a.added", "b.heard")), newCounter("c", answering("b.heard", "c.heard")))
		prepared, plain, restored := r.tx, maps.Clone(r.tx), maps.Clone(r.tx)
		second, third := r.machine(), r.machine()
		entries := randomEntries(t, r)
		restart := rapid.IntRange(0, len(entries)-1).Draw(t, "restart")
		ahead := make([]*fsm.Prepared, len(entries))
		for i, entry := range entries {
			if i == restart {
				third, restored = r.machine(), maps.Clone(plain)
			}
			for n := i; n < min(i+3, len(entries)); n++ { // as soon as they come, above an older state
				if ahead[n] == nil {
					ahead[n] = r.inParallel(entries[n])
				}
			}
			var outs [3]string
			for n, node := range []struct {
				f  *fsm.FSM
				tx machine.Tx
				p  *fsm.Prepared
			}{{r.f, prepared, ahead[i]}, {second, plain, fsm.Decode(entry)}, {third, restored, fsm.Decode(entry)}} {
				out, err := node.f.Apply(node.tx, node.p)
				if err != nil {
					t.Fatal(err)
				}
				outs[n] = text(t, out)
			}
			if outs[0] != outs[1] || outs[0] != outs[2] {
				t.Fatalf("entry %d\nprepared %s\nplain    %s\nrestored %s", i, outs[0], outs[1], outs[2])
			}
		}
		if !maps.EqualFunc(prepared, plain, bytes.Equal) || !maps.EqualFunc(prepared, restored, bytes.Equal) {
			t.Fatal("the nodes hold other keys")
		}
	})
}

// inParallel is prepare with all signatures checked at once.
func (r *rig) inParallel(entry []byte) *fsm.Prepared {
	p := fsm.Decode(entry)
	if err := r.f.FindKeys(r.tx, p); err != nil {
		r.Fatal(err)
	}
	var all sync.WaitGroup
	for i := range p.Len() {
		all.Go(func() { r.f.Verify(p, i) })
	}
	all.Wait()
	return p
}

// randomEntries are some of all that a log may hold: good and bad actions,
// retries, used ids, ticks, entries for other clusters.
func randomEntries(t *rapid.T, r *rig) (entries [][]byte) {
	some := bodies(t, fsm.Version)
	number := rapid.SampledFrom([]uint64{1, 2, 17, 404})
	var ids []string
	var sent [][]byte
	for range rapid.IntRange(1, 12).Draw(t, "entries") {
		r.now += machine.Stamp(rapid.SampledFrom([]int{-20, 0, 1, 30, 900, 3000}).Draw(t, "ms"))
		var actions [][]byte
		for range rapid.IntRange(0, 5).Draw(t, "actions") {
			actor := rapid.SampledFrom([]string{"ann", "ann", "bob", "hal", "eve", "gone"}).Draw(t, "actor")
			ids = append(ids, r.id(r.now))
			id := ids[len(ids)-1]
			kind, body := "a.add", any(add{N: number.Draw(t, "n")})
			switch rapid.IntRange(0, 8).Draw(t, "what") {
			case 0:
				id = rapid.SampledFrom(ids).Draw(t, "id")
			case 1:
				c := rapid.SampledFrom(some).Draw(t, "body")
				kind, body = c.kind, c.body
			case 2:
				kind, body = "a.fail", fail{N: 5, Keep: rapid.Bool().Draw(t, "keep")}
			case 3:
				name := rapid.SampledFrom([]string{"a.add", "b.add", "c.add"}).Draw(t, "machine")
				kind, body = name, add{N: 3, ClearAt: r.now + machine.Stamp(rapid.IntRange(0, 50).Draw(t, "clear"))}
			case 4:
				kind, body = "b.set", rapid.SampledFrom([]set{{"version", 2}, {"version", fsm.Version}, {"epoch", 2}}).Draw(t, "setting")
			case 5:
				if len(sent) > 0 {
					actions = append(actions, rapid.SampledFrom(sent).Draw(t, "retry"))
					continue
				}
			}
			sent = append(sent, r.sign(keyOf(actor), cluster, id, actor, kind, body))
			actions = append(actions, sent[len(sent)-1])
		}
		entry := r.entry(actions...)
		if rapid.IntRange(0, 19).Draw(t, "foreign") == 0 {
			entry[1]++
		}
		entries = append(entries, entry)
	}
	return entries
}
