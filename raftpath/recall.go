package raftpath

import "errors"

// A node whose state was repaired has signed entries that it has not applied: only its journal
// names their head, and only Raft's log has them. The keeper deletes nothing above the anchor
// until the state has caught up far enough to apply them again.

// remind tells the keeper of the last head that this node has signed.
func (k *keeper) remind(signed logHead) {
	if signed.size > 0 {
		k.forgotten.Store(&signed)
	}
}

// recall applies the entries up to the forgotten head, if it can by now. The caller holds life.
func (k *keeper) recall() error {
	p, signed := k.p, k.forgotten.Load()
	if signed == nil {
		return nil
	}
	p.applying.Lock()
	defer p.applying.Unlock()
	done, err := k.accountsFor(*signed)
	if err == nil && !done {
		done, err = k.replayTo(*signed)
	}
	if err == nil && done {
		k.forgotten.Store(nil)
	}
	return err
}

// accountsFor reports whether Raft's log need not be replayed for a signed head.
func (k *keeper) accountsFor(signed logHead) (bool, error) {
	final, err := k.p.finalPosition()
	if err != nil || final.head.size >= signed.size || !k.p.home.usable() {
		return true, err
	}
	if _, applied, err := k.p.find(signed); applied || err != nil {
		return true, err
	}
	return k.inTails(signed)
}

// replayTo reports false if the state is still too far behind. Otherwise the head is applied,
// or Raft's log does not lead from this state to it.
func (k *keeper) replayTo(signed logHead) (done bool, err error) {
	p := k.p
	replay := func(d *disk) error {
		a, seq := d.anchors.get(), p.pos.get().seq
		last, err := d.logs.LastIndex()
		if done = seq >= a.seq && last <= a.index+(seq-a.seq)+maxReplayed; !done || err != nil {
			return err
		}
		if err := p.replay(d, signed); !errors.As(err, new(disproven)) {
			return err
		}
		return nil
	}
	if x := p.running(); x != nil {
		err = replay(x.disk)
	} else {
		err = p.unlessLost(p.withDisk(replay))
	}
	return done, err
}

// recallLater is recall for a node that has caught up since its group began. Call it at intervals.
func (k *keeper) recallLater() {
	p := k.p
	if k.forgotten.Load() == nil || !p.life.TryLock() {
		return
	}
	defer p.life.Unlock()
	if err := k.recall(); err != nil && p.ctx.Err() == nil {
		p.log.Warn("entries that this node has signed could not be applied again", "err", err)
	}
}

// recallAbove ends the wait for a forgotten head, once the state has reached the base of a later
// group. If the head continues that base, the start has revoked it, and it goes to the tails. The
// caller holds life.
func (k *keeper) recallAbove(base uint64) error {
	if k.forgotten.Load() == nil {
		return nil
	}
	if err := k.recall(); err != nil {
		return err
	}
	k.p.applying.Lock()
	defer k.p.applying.Unlock()
	if err := k.p.revoke(base); err != nil {
		return k.p.fail(err)
	}
	k.forgotten.Store(nil)
	return nil
}
