package raftpath

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// A group's base is certified and may not be attested, so the sync stream does not carry
// the entries up to it. A node keeps its provisional entries on disk when it leaves a
// group, also those that it revokes: a later start may name them as its base. Each is
// stored under the head that it leads to, and is fetched backwards from a base.

const tailPrefix = "tail/"

func tailKey(after logHead) []byte { return after.append([]byte(tailPrefix)) }

// link is an entry and the head before it.
type link struct {
	seq    uint64
	before logHead
	entry  []byte
}

func (l link) append(b []byte) []byte {
	return appendBytes(l.before.append(binary.BigEndian.AppendUint64(b, l.seq)), l.entry)
}

func (r *reader) link() link { return link{r.position(), r.logHead(), r.bytes()} }

// Tail returns the applied entries from number from on. It refuses with [CodeCompacted]
// if they are no longer kept.
func (p *Path) Tail(from uint64) (entries [][]byte, err error) {
	for seq, last := max(from, 1), p.pos.get().seq; seq <= last; seq++ {
		entry, err := p.cfg.Store.Record(seq)
		if err != nil {
			return nil, err
		} else if entry == nil {
			return nil, compacted()
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// keepTail makes everything durable that this node has applied. The caller holds applying.
func (p *Path) keepTail() error {
	if kept, err := p.keeper.inTails(p.pos.get().head); kept || err != nil {
		return err
	}
	first := p.pos.getFinal() + 1
	entries, err := p.Tail(first)
	if err = errors.Join(err, p.cfg.Store.Flush(p.ctx)); err != nil || len(entries) == 0 {
		return err
	}
	heads := make([]logHead, len(entries)+1)
	err = p.cfg.Store.View(func(tx machine.Tx) (err error) {
		for i := 0; i < len(heads) && err == nil; i++ {
			heads[i], err = p.headAt(tx, first-1+uint64(i))
		}
		return err
	})
	if err != nil {
		return err
	}
	return p.cfg.Store.Insist(p.ctx, func() error {
		return p.cfg.Store.UpdateLocal(func(tx machine.Tx) (err error) {
			for i := 0; i < len(entries) && err == nil; i++ {
				err = tx.Put(tailKey(heads[i+1]), link{first + uint64(i), heads[i], entries[i]}.append(nil))
			}
			return err
		})
	})
}

// linkTo is the entry that leads to a head, from this node's log or its tails.
func (p *Path) linkTo(after logHead) (l link, ok bool, err error) {
	err = p.cfg.Store.Local(func(tx machine.Tx) error {
		b, err := tx.Get(tailKey(after))
		if ok = b != nil; ok {
			r := &reader{b: slices.Clone(b)}
			l, err = r.link(), r.end()
		}
		return err
	})
	if ok || err != nil {
		return l, ok, err
	}
	if l.seq, ok, err = p.find(after); !ok || err != nil || l.seq == 0 {
		return l, false, err
	}
	err = p.cfg.Store.View(func(tx machine.Tx) (err error) {
		l.before, err = p.headAt(tx, l.seq-1)
		return err
	})
	if err == nil {
		l.entry, err = p.cfg.Store.Record(l.seq)
	}
	return l, l.entry != nil, err
}

// maxPeerTails is how many requests for a tail a peer may have open. Each reads up to a batch of entries.
const maxPeerTails = 1

// serveTail returns the entries that lead to a head, the last one first.
func (p *Path) serveTail(body []byte) (reply []byte, err error) {
	r := &reader{b: body}
	head, above := r.logHead(), r.u64()
	if r.end() != nil {
		return nil, errRequest
	}
	for n := 0; n < syncBatch && len(reply) < syncBatchSize; n++ {
		l, ok, err := p.linkTo(head)
		if err != nil || !ok || l.seq <= above {
			return reply, err
		}
		reply, head = l.append(reply), l.before
	}
	return reply, nil
}

var errNoTail = machine.Refuse(CodeCompacted, "ask another node", "the node does not have the entries up to the base")

var errLongTail = machine.Refuse(CodeTooLarge, "ask another node", "the node sends more entries up to the base than this one takes")

// Entries below a base can be verified only when all have come. A holder may send firstTailBytes,
// or more once an honest one has needed that: see [allowance].
const (
	firstTailBytes = 16 << 20
	maxTailBytes   = 3 * maxStagedBytes
)

// fetchTail gets from one node, which may be this one, the entries from some head of this
// node's log to a base, and that head. It does not check them.
func (p *Path) fetchTail(ctx context.Context, from string, base logHead, limit int) (entries [][]byte, fork logHead, err error) {
	fork, size := base, 0
	for r := new(reader); len(entries) < 3*maxStaged; {
		if _, ok, err := p.find(fork); ok || err != nil {
			slices.Reverse(entries)
			return entries, fork, err
		}
		if len(r.b) == 0 {
			if size >= limit {
				return nil, fork, errLongTail
			}
			if r.b, err = p.askTail(ctx, from, fork); err != nil {
				return nil, fork, err
			}
			size += len(r.b)
		}
		l := r.link()
		if r.err != nil || l.before.size >= fork.size {
			break
		}
		entries, fork = append(entries, l.entry), l.before
	}
	return nil, fork, errNoTail
}

// allowance is a limit for each peer that this node fetches from. It doubles when more than f have
// reached it, so faulty ones cannot raise it alone.
type allowance struct {
	f         int
	doublings int
	reached   []string
}

const maxDoublings = 6

func (a *allowance) reachedBy(holder string) {
	if a.reached = distinct(append(a.reached, holder)); len(a.reached) > a.f {
		a.doublings, a.reached = min(a.doublings+1, maxDoublings), nil
	}
}

func (p *Path) askTail(ctx context.Context, from string, head logHead) ([]byte, error) {
	request := binary.BigEndian.AppendUint64(head.append([]byte{askTail}), p.pos.getFinal())
	if from == p.id {
		return p.serveTail(request[1:])
	}
	return p.cfg.Host.Call(ctx, from, p2p.Forward, request)
}

// align brings the state to the base of g, and returns the base's entry number. Final
// entries beyond the base stay: they were attested in g or later. The caller holds life,
// and raft is stopped.
func (p *Path) align(ctx context.Context, g Group) (base uint64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	p.applying.Lock()
	if err = p.contradicts(g.base()); err != nil {
		err = p.fail(err)
	} else {
		err = p.keepTail()
	}
	p.applying.Unlock()
	if err != nil {
		return 0, err
	}
	holders := p.holdersOf(g)
	f := (len(g.Voters) - 1) / 3
	wait, size := allowance{f: f}, allowance{f: f}
	tails := &offeredTails{f: f}
	var failed accusers // whose entries could not be applied
	for attempt := 0; ; attempt++ {
		holder, limit, began := holders[attempt%len(holders)], p.cfg.Timing.Heartbeat/2<<wait.doublings, time.Now()
		if err := p.keeper.recall(); err != nil { // the base may be a head that only Raft's log has
			return 0, err
		}
		base, err = p.alignWith(ctx, tails, holder, g.base(), limit, min(firstTailBytes<<size.doublings, maxTailBytes))
		switch {
		case err == nil:
			p.missing.clear()
			return base, p.keeper.recallAbove(base)
		case p.Fatal() != nil:
			p.missing.clear()
			return 0, err
		case ctx.Err() != nil:
			return 0, ctx.Err()
		case errors.As(err, new(unappliable)):
			p.log.Warn("a peer's entries up to the base cannot be applied", "from", holder, "err", err)
			if failed.add(holder, g.Voters) {
				return 0, p.fail(err)
			}
		case errors.Is(err, errLongTail):
			size.reachedBy(holder)
		case time.Since(began) >= limit:
			wait.reachedBy(holder)
		}
		if (attempt+1)%len(holders) == 0 { // meanwhile the sync stream brings what is attested
			if p.missing.note(g.base()) {
				p.log.Warn("no node has sent the entries from which the log must continue, and all are asked again", "log_size", g.Size)
			}
			select {
			case <-time.After(againMost / 4):
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		}
	}
}

// holdersOf lists whom to ask for the entries up to a base: this node, those that have signed
// the base, and then the other voters, which may have applied the entries too.
func (p *Path) holdersOf(g Group) []string {
	others := slices.DeleteFunc(slices.Clone(g.Voters), func(id string) bool { return slices.Contains(g.Holders, id) })
	return slices.Concat([]string{p.id}, p.reachableFirst(g.Holders), p.reachableFirst(others))
}

func (p *Path) alignWith(
	ctx context.Context, tails *offeredTails, holder string, base logHead, limit time.Duration, bytes int,
) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if holder == p.id {
		bytes = maxTailBytes
	}
	entries, fork, err := p.fetchTail(ctx, holder, base, bytes)
	if err != nil {
		return 0, err
	}
	p.applying.Lock()
	defer p.applying.Unlock()
	// The sync stream may have brought what another start or a later view attested. That is
	// no fault of this node, and the caller ends the attempt when it hears of the checkpoint.
	if err = p.contradicts(base); err != nil {
		return 0, err
	}
	seq, ok, err := p.find(base) // the sync stream may have brought it
	if err == nil && !ok {
		seq, ok, err = p.find(fork)
	} else {
		entries = nil
	}
	if err != nil || !ok || len(entries) > 0 && seq < p.pos.getFinal() {
		return 0, errors.Join(err, errNoTail)
	}
	if err := p.revoke(seq); err != nil {
		return 0, p.fail(err)
	}
	rules := applyRules{check: endsAt(base)}
	if holder != p.id {
		rules.giveUpAt = tails.until(holder, entries, limit)
	}
	if _, err := p.apply(entries, rules); err != nil {
		return 0, err
	}
	p.order(seq) // a quorum has signed the base
	return seq + uint64(len(entries)), p.keepTail()
}

// contradicts refuses a base that final state has passed without containing it.
func (p *Path) contradicts(base logHead) error {
	var own logHead
	err := p.cfg.Store.ViewFinal(func(tx machine.Tx) error {
		at, err := p.positionOf(tx)
		if own = base; err == nil && at.head.size >= base.size {
			_, own, err = p.lastWithin(tx, base.size)
		}
		return err
	})
	if err == nil && own != base {
		err = machine.Refuse(CodeContradicted, "the node needs the signed state of the others: see `deliberd help recovery`",
			"a quorum continues from another log than this node has stored, at %d leaves", base.size)
	}
	return err
}

// endsAt is the check that a batch leads to a head.
func endsAt(want logHead) func(machine.Tx, position) error {
	return func(_ machine.Tx, at position) error {
		if at.head == want {
			return nil
		}
		return machine.Refuse(CodeDiverged, "compare the nodes' logs", "after entry %d this node computes the decision log %x (size %d), not %x (size %d)",
			at.seq, at.head.root[:8], at.head.size, want.root[:8], want.size)
	}
}

// Replay applies this node's own Raft log above the store, up to a head that it has signed
// or seen attested, without waiting for a leader. Call it after a restart, before
// [Path.Begin]. It reports whether the log contains the head now.
func (p *Path) Replay(size uint64, root [32]byte) (bool, error) {
	p.life.Lock()
	defer p.life.Unlock()
	p.applying.Lock()
	defer p.applying.Unlock()
	want := logHead{size, root}
	if _, ok, err := p.find(want); ok || err != nil || p.running() != nil || !p.home.usable() {
		return ok, err
	}
	err := p.withDisk(func(d *disk) error { return p.replay(d, want) })
	if err != nil && !errors.As(err, new(disproven)) {
		return false, p.unlessLost(err)
	}
	_, ok, err := p.find(want)
	return ok, err
}

// maxReplayed is how many entries one replay applies at most.
const maxReplayed = 3 * maxStaged

func (p *Path) replay(d *disk, want logHead) error {
	if err := p.replayBase(d); err != nil {
		return err
	}
	state := p.pos.get()
	if state.seq < d.anchors.get().seq || state.head.size >= want.size || state.epoch > p.home.group.Epoch {
		return nil
	}
	var entries [][]byte
	var indexes []uint64
	err := d.commands(d.anchors.get(), func(at anchor, entry []byte) bool {
		if at.seq > state.seq {
			entries, indexes = append(entries, entry), append(indexes, at.index)
		}
		return uint64(len(entries)) < min(want.size-state.head.size, maxReplayed) // each adds a leaf at least
	})
	if err != nil {
		return err
	}
	// Under a fixed leader this node may have signed entries before their commit.
	leader, err := d.keys.Get(keyLeader)
	withhold := err == nil && len(leader) > 0
	outcomes, err := p.apply(entries, applyRules{oneEpoch: true, until: want.size, withhold: withhold, check: endsAt(want)})
	if len(outcomes) > 0 {
		p.keeper.replayed.Store(max(p.keeper.replayed.Load(), indexes[len(outcomes)-1]))
	}
	return err
}

// replayBase applies the kept entries between the store and the base of a directory's group.
func (p *Path) replayBase(d *disk) error {
	base, err := d.base()
	if err != nil || base.size <= p.pos.get().head.size {
		return err
	}
	entries, fork, err := p.fetchTail(p.ctx, p.id, base, maxTailBytes)
	if errors.Is(err, errNoTail) || errors.Is(err, errLongTail) || err == nil && fork != p.pos.get().head {
		return nil // the state was lost: the sync stream brings it
	} else if err != nil {
		return err
	}
	_, err = p.apply(entries, applyRules{check: endsAt(base)})
	return err
}
