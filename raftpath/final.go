package raftpath

import (
	"bytes"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// Bounds beyond which a leader refuses actions as busy.
const (
	maxStaged          = 8192     // entries in the overlay
	maxStagedBytes     = 64 << 20 // of those entries and their writes
	maxUnattestedBytes = 16 << 20 // of the entries among them that are not final
)

// backlog is how much of these bounds is used.
func (p *Path) backlog() float64 {
	return max(p.fullness(), float64(p.revocable.usage().bytes)/maxUnattestedBytes)
}

// overlayFull reports whether a follower must wait before it applies more. It holds twice what
// a leader may propose. Without resets it holds all that a leader of an earlier release does.
func (p *Path) overlayFull() bool {
	full := p.fullness()
	return full >= 8 || full >= 2 && p.resettable()
}

// fullness is how much of the overlay's bounds is used.
func (p *Path) fullness() float64 {
	entries, bytes := p.cfg.Store.Staged()
	return max(float64(entries)/maxStaged, float64(bytes)/maxStagedBytes)
}

// applied is an entry's outcome, the size of the decision log after it, and its text.
type applied struct {
	Outcome
	size  uint64
	entry []byte
}

// revocables are the applied entries that are not final.
type revocables struct {
	changing waitlock.Mutex // one finalization or revocation at a time, with its callback
	ordering waitlock.Mutex // the same for Path.order and a revocation; taken after changing

	mu      sync.Mutex
	list    []applied // ascending
	bytes   int       // of the entries in list
	baseSeq uint64    // of the present group
}

func (r *revocables) add(batch []applied) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, batch...)
	for i := range batch {
		r.bytes += len(batch[i].entry)
	}
}

func (r *revocables) usage() usage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return usage{len(r.list), r.bytes}
}

// within is the last of them that ends within size leaves; 0: none.
func (r *revocables) within(size uint64) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := sort.Search(len(r.list), func(i int) bool { return r.list[i].size > size }); n > 0 {
		return r.list[n-1].Seq
	}
	return 0
}

// between returns those after one entry and up to another.
func (r *revocables) between(after, upTo uint64) (outcomes []Outcome, entries [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := sort.Search(len(r.list), func(i int) bool { return r.list[i].Seq > after }); i < len(r.list) && r.list[i].Seq <= upTo; i++ {
		outcomes, entries = append(outcomes, r.list[i].Outcome), append(entries, r.list[i].entry)
	}
	return outcomes, entries
}

// take removes and returns those up to seq.
func (r *revocables) take(seq uint64) (out []Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.list) > 0 && r.list[0].Seq <= seq {
		out, r.bytes = append(out, r.list[0].Outcome), r.bytes-len(r.list[0].entry)
		r.list[0], r.list = applied{}, r.list[1:]
	}
	return out
}

func (r *revocables) dropAfter(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = slices.DeleteFunc(r.list, func(a applied) bool { return a.Seq > seq })
	r.bytes = 0
	for i := range r.list {
		r.bytes += len(r.list[i].entry)
	}
}

func (r *revocables) setBase(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.baseSeq = seq
}

func (r *revocables) base() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.baseSeq
}

// Finalize says that the first size leaves of this node's decision log are attested. Their
// entries can no longer be revoked, and are written to disk in the background. It calls
// [Config].OnFinal, and may wait for a call of [Config].OnApplied to end.
func (p *Path) Finalize(size uint64) {
	if p.pos.get().head.size < size { // the caller has seen the store before this package has published it
		p.applying.Lock()
		defer p.applying.Unlock()
	}
	p.finalize(p.revocable.within(size))
}

func (p *Path) finalize(seq uint64) {
	p.revocable.changing.Lock()
	defer p.revocable.changing.Unlock()
	p.order(seq)
	outcomes := p.revocable.take(seq)
	if len(outcomes) == 0 {
		return
	}
	seq = outcomes[len(outcomes)-1].Seq
	p.cfg.Store.Finalize(seq)
	p.pos.setFinal(seq)
	if x := p.running(); x != nil && x.lead.waiting() > 0 {
		x.lead.rouse()
	}
	if p.cfg.OnFinal != nil {
		p.cfg.OnFinal(outcomes)
	}
}

// revoke drops the entries after seq that are not final, and keeps them in the tails. The caller
// holds applying.
func (p *Path) revoke(seq uint64) error {
	last := p.pos.get().seq
	if max(seq, p.pos.getFinal()) >= last {
		return nil
	}
	if err := p.keepTail(); err != nil {
		return err
	}
	call(p.cfg.OnRevoking)
	p.revocable.changing.Lock()
	p.revocable.ordering.Lock()
	seq = max(seq, p.pos.getFinal())
	p.revocable.dropAfter(seq)
	err := p.cfg.Store.Revoke(seq)
	p.revocable.ordering.Unlock()
	p.revocable.changing.Unlock()
	if err == nil {
		err = p.loadPosition()
	}
	p.log.Warn("entries that were ordered and not attested are revoked", "from", seq+1, "to", last)
	call(p.cfg.OnRevoked)
	return err
}

func call(f func()) {
	if f != nil {
		f()
	}
}

// flushEvery is how long final entries stay in memory only. A restart replays them from
// raft's log.
const flushEvery = 500 * time.Millisecond

// write moves final entries to the disk, and deletes what nobody needs any more.
func (p *Path) write() {
	final := p.pos.getFinal()
	if final == p.written {
		return
	}
	end := p.gauges.work()
	err := p.cfg.Store.Flush(p.ctx)
	end()
	if err == nil {
		p.written = final
		err = p.prune(final)
	}
	if err != nil && p.ctx.Err() == nil && !store.IsFull(err) {
		p.Halt(err)
	}
}

// pruneBatch is how many records one transaction deletes at most, and a sixteenth of that at least.
const pruneBatch = 16384

// prune deletes the raw entries before the newest signed dump, except for the trailing
// ones that are not released, and the tails that no base can need.
func (p *Path) prune(written uint64) error {
	released := min(written, p.released.Load())
	keep := max(released, written-min(written, p.cfg.Timing.TrailingLogs))
	if p.cfg.Prover != nil && keep > 0 && p.makesDumps() {
		newest, _, _ := p.dumps.newest(0)
		keep = min(keep, newest.seq)
	}
	// The records are numbered without gaps, so the first says whether enough have gathered.
	least := min(pruneBatch/16, p.cfg.Timing.TrailingLogs)
	keys, err := p.localKeys(store.RecordKey(0), store.RecordKey(max(min(keep, released), keep+1-min(keep+1, least))), 1)
	if err == nil && len(keys) > 0 {
		_, err = p.keeper.dropRecords(p.ctx, keep)
	}
	if err != nil {
		return err
	}
	return p.keeper.dropTails(p.ctx)
}

func (p *Path) localKeys(from, to []byte, most int) (keys [][]byte, err error) {
	err = p.cfg.Store.Local(func(tx machine.Tx) error {
		return tx.Range(from, to, func(k, _ []byte) (bool, error) {
			keys = append(keys, bytes.Clone(k))
			return len(keys) < most, nil
		})
	})
	return keys, err
}
