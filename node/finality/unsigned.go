package finality

import (
	"encoding/binary"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
)

// signingGrace is how long the end of an epoch waits for signatures that it can do without.
const signingGrace = 5 * time.Second

// unsignedKey holds, in the store's local space, the last epoch that was left unsigned.
var unsignedKey = []byte("unsigned")

// unsigned is the state of a log that goes on without signatures: everything that is
// applied is final, each epoch has one group, and there are no resets.
type unsigned struct {
	skipping  bool
	skipFrom  time.Time // from when on entries are final without signatures
	waived    uint64    // the epoch of [Service.SkipSignatures]
	waivedAt  time.Time
	lastGroup uint64 // epoch
}

// SkipSignatures says that the entry which ends an epoch may stay unsigned, as after a
// removal with unsigned. If it is not attested within five seconds, the log goes on
// without signatures. From state-machine version 4 the state must allow that too. It does not block.
func (s *Service) SkipSignatures(epoch uint64) {
	s.mail.post(func(d *driver) { d.waived, d.waivedAt = epoch, time.Now() })
}

// checkUnsigned decides, on entering an epoch, whether the log has left it without
// signatures. The grace is for a node that has only lost the closing checkpoint.
func (d *driver) checkUnsigned() {
	skipping := false
	if present, err := d.presentEpoch(d.cfg.Store.ViewFinal); d.path != nil && err == nil && present > d.epoch && d.shownNote(d.epoch) == "" {
		mark, _ := d.getLocal(unsignedKey) // unreadable: the group tells
		group := d.path.Group().Epoch
		skipping = group > d.epoch && group <= present || len(mark) == 8 && binary.BigEndian.Uint64(mark) >= d.epoch
	}
	if skipping && !d.skipping {
		d.skipFrom, d.lastGroup = time.Now().Add(signingGrace), 0
	}
	d.setSkipping(skipping)
}

// Unsigned reports whether the log goes on without signatures, and so without resets.
func (s *Service) Unsigned() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unsigning
}

func (d *driver) setSkipping(skipping bool) {
	d.skipping = skipping
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unsigning = skipping
}

// followUnsigned finalizes what is applied, and begins the group of the log's present epoch.
func (d *driver) followUnsigned() {
	if d.path == nil {
		return
	}
	if !d.skipping && !d.cfg.Off && !d.waive() {
		return
	}
	present, err := d.presentEpoch(d.cfg.Store.View)
	if err != nil {
		return // a joining node has no state yet
	}
	last, err := d.lastOf(present)
	if err != nil {
		return
	}
	if !time.Now().Before(d.skipFrom) {
		d.finalize(last.Head.Size)
	}
	if present == d.lastGroup {
		return
	}
	t, err := d.term(present)
	if err != nil {
		return
	}
	g := raftpath.Group{Epoch: present, Size: t.base.Head.Size, Root: t.base.Head.Root}
	for i := range t.voters.N() {
		g.Voters = append(g.Voters, t.voters.Node(i))
	}
	g.Holders, d.lastGroup = g.Voters, present
	d.launch(g)
}

// waive begins to skip signatures if a waiver for this epoch is old enough. The mark is
// stored first: once the entry is final, a restart does not apply it again.
func (d *driver) waive() bool {
	if !d.entered || d.waived != d.epoch || time.Since(d.waivedAt) < signingGrace {
		return false
	}
	if last, err := d.lastOf(d.epoch); err != nil || !last.Last {
		if err == nil {
			d.waived = 0 // it was revoked before the waiver came
		}
		return false
	}
	if !d.mayEndUnsigned(d.epoch) {
		return false
	}
	if err := d.putLocal(unsignedKey, binary.BigEndian.AppendUint64(nil, d.epoch)); err != nil {
		d.complain.Do(func() { d.log.Error("the end of the epoch cannot be left unsigned yet", "err", err) })
		return false
	}
	d.log.Warn("the end of an epoch stays unsigned: from now on nothing is attested, and there are no resets", "epoch", d.epoch)
	d.skipFrom, d.lastGroup = time.Time{}, 0
	d.setSkipping(true)
	return true
}

// mayEndUnsigned reports whether the state allows a waiver. For an entry before version 4 it does
// not say, and the caller of [Service.SkipSignatures] decides.
func (s *Service) mayEndUnsigned(epoch uint64) (may bool) {
	err := s.members(s.cfg.Store.View, func(_, own machine.Tx) error {
		unsigned, recorded, err := membership.EndsUnsigned(own, epoch)
		may = unsigned || !recorded
		return err
	})
	return may && err == nil
}
