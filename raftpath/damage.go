package raftpath

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/checked"
	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// openLogs opens the log of a group's directory. Damage, found now or later, takes the
// node out of that group.
func (p *Path) openLogs(dir string) (*walLogs, error) {
	l, err := openCheckedLogs(filepath.Join(dir, raftFile), func(err error) { p.loseVotes(dir, err) })
	if errors.Is(err, store.ErrDamaged) {
		p.loseVotes(dir, err)
	}
	if err != nil {
		return nil, err
	}
	return openWAL(l)
}

// loseVotes marks a group's directory as damaged, and stops Raft if it runs there. The
// node no longer knows what it has promised, so it follows until the next group begins.
func (p *Path) loseVotes(dir string, why error) {
	p.losing.Lock()
	defer p.losing.Unlock()
	marker := filepath.Join(dir, damagedFile)
	if _, err := os.Stat(marker); err == nil {
		return
	}
	p.log.Error("the Raft log is damaged: this node follows the attested log until the next Raft group begins", "err", why)
	if err := files.Replace(marker, []byte(why.Error())); err != nil {
		p.Halt(errors.Join(why, err))
	}
	p.spawn(func() {
		p.life.Lock()
		defer p.life.Unlock()
		if p.home.dir != dir || p.ctx.Err() != nil {
			return
		}
		if err := p.leaveDamagedLog(); err != nil && p.ctx.Err() == nil {
			p.Halt(err)
		}
	})
}

// leaveDamagedLog stops Raft, and saves the applied entries that only its log had. The caller holds life.
func (p *Path) leaveDamagedLog() error {
	if p.running() != nil {
		if err := p.leaveRaft(); err != nil {
			return err
		}
	}
	p.applying.Lock()
	defer p.applying.Unlock()
	return p.keepTail()
}

// unlessLost drops the error of opening the present directory if that has been marked as
// damaged meanwhile. The caller holds life.
func (p *Path) unlessLost(err error) error {
	if errors.Is(err, store.ErrDamaged) && !p.home.usable() {
		return nil
	}
	return err
}

// LogDamage is why this node stays out of its Raft group, or "" if its log is not damaged.
func (p *Path) LogDamage() string {
	why, err := os.ReadFile(filepath.Join(p.cfg.Store.Dir(), p.Group().dirName(), damagedFile))
	if err != nil {
		return ""
	} else if len(why) == 0 {
		return "the Raft log is unusable"
	}
	return string(why)
}

// allFinal reports whether this node has no provisional entries, and Raft delivers none.
func (p *Path) allFinal() bool { return p.running() == nil && p.pos.get().seq == p.pos.getFinal() }

// refuted counts a peer whose attested entries do not continue this node's final state.
// Once more voters than may be Byzantine have sent such entries, that state is wrong.
func (f *follower) refuted(peer string) {
	if f.refuters.add(peer, f.p.latestVoters()) && f.p.cfg.Prover != nil {
		f.p.Halt(machine.Refuse(CodeContradicted, "the node needs the signed state of the others: see `deliberd help recovery`",
			"the attested entries of the voters %s do not continue the log that this node has stored", strings.Join(f.refuters, ", ")))
	}
}

// retake makes a dump of a state that was just fetched: this node lacks the entries
// before it, and may be the next one to be asked. The caller holds applying.
func (d *dumps) retake(m stateHeader) {
	p := d.p
	if p.cfg.Prover == nil || !p.makesDumps() {
		return
	}
	err := p.cfg.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(store.RecordKey(m.seq), m.last) })
	snapshot, failed := p.cfg.Store.SnapshotFinal()
	if failed == nil {
		d.take(m.seq, snapshot)
	}
	if err = errors.Join(err, failed); err != nil {
		p.log.Warn("this node cannot serve the state that it has fetched", "err", err)
	}
}

// scrub checks the dumps, at once and then again and again, and deletes a damaged one.
// Nothing is read from a dump here, and whoever fetches one checks its signatures.
func (d *dumps) scrub() {
	pass := func() error {
		d.mu.Lock()
		list := slices.Clone(d.list)
		d.mu.Unlock()
		for _, one := range list {
			if err := d.verify(one); err != nil && d.p.ctx.Err() == nil {
				d.drop(one, err)
			}
		}
		return nil
	}
	_ = errors.Join(pass(), checked.Repeat(d.p.ctx, checked.ScrubRest, pass)) // until the Path is closed
}

func (d *dumps) verify(one dump) error {
	f, err := d.read(one)
	if err != nil {
		return nil // a newer one has replaced it, or descriptors are short
	}
	defer f.Close()
	return readDump(f, func(state io.Reader, size int64) error {
		var pace checked.Pace
		counted := &countingWriter{Writer: io.Discard}
		sum, err := store.ReadStream(io.TeeReader(state, counted), func(k, v []byte) error { return pace.Wait(d.p.ctx, len(k)+len(v)) })
		if err == nil && (sum != one.sum || int64(counted.n) != size) {
			err = fmt.Errorf("its hash is %x after %d of %d bytes", sum, counted.n, size)
		}
		return err
	})
}

func (d *dumps) drop(one dump, why error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	path := filepath.Join(d.dir, one.name())
	d.list = slices.DeleteFunc(d.list, func(other dump) bool { return other == one })
	d.p.log.Error("a signed snapshot is damaged and is deleted: other nodes serve it", "file", path, "err", errors.Join(why, files.Remove(path)))
}
