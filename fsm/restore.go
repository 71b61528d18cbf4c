package fsm

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Restore appends the entry that hands the state of a backup to a new genesis. refound
// changes the membership machine's keys, and the other machines react to its events.
// Like the genesis of an empty state the entry is never ordered: the founders compute
// it, and later nodes fetch a signed snapshot. After an error the caller drops tx.
func (f *FSM) Restore(tx machine.Tx, genesis string, created machine.Stamp, refound func(machine.Tx, machine.Ctx) ([]machine.Event, error)) error {
	head, err := ReadHead(tx)
	if err != nil {
		return err
	}
	r, err := rangeAt(tx, head.Size)
	if err != nil {
		return fmt.Errorf("decision log: %w", err)
	}
	version, err := f.Version(tx)
	if err != nil {
		return err
	}
	head.Genesis, head.Seq, head.Stamp = genesis, head.Seq+1, max(head.Stamp, created)
	head.Forgotten, head.Outdated = 0, 0 // the actions of the old genesis are refused anyway
	run := newRun(f, tx, head, version)
	if err := run.refound(refound); err != nil {
		return err
	}
	epoch, err := f.membership.Epoch(f.scope(run.top, f.members))
	if err != nil {
		return err
	}
	writes, err := run.top.flush()
	if err != nil {
		return err
	}
	data := canon.MustMarshal(EntryData{Entry: genesis, Writes: hex.EncodeToString(writes[:])})
	records := append([]Record{run.record(EntryRecord, fmt.Sprint(head.Seq), nil, data, epoch)}, run.records...)
	for i := range records {
		records[i].Index = r.End() + uint64(i)
	}
	_, err = seal(tx, &head, &tail{r: r}, records)
	return err
}

// refound runs the membership machine's part of a restore and publishes its events.
func (r *run) refound(change func(machine.Tx, machine.Ctx) ([]machine.Event, error)) error {
	ctx, err := r.ctx(r.top)
	if err != nil {
		return err
	}
	ctx.Work = machine.NewWork(actionWork)
	events, err := change(r.f.scope(r.top, r.f.members), ctx)
	if err != nil {
		return err
	}
	if r.version, err = r.f.Version(r.top); err != nil { // the new genesis may raise it
		return err
	}
	ctx.Version = r.version
	if err := r.publish(r.top, ctx, r.f.members, events); err != nil {
		return err
	}
	if err := r.chargeTime(); err != nil {
		return err
	}
	return r.ledger.write(r.top, r.head.Seq)
}

// joinedEvent is the type of membership's event that admits a node.
const joinedEvent = "membership.joined"

// snapshotWanted reports whether a restored cluster signs a snapshot after this entry. Its
// log cannot be replayed from its genesis, so it makes one at once, and another for each
// joining node in case a crash interrupted the first.
func (r *run) snapshotWanted() bool {
	return r.f.restored > 0 && (r.head.Seq == r.f.restored+1 || slices.ContainsFunc(r.records, func(r Record) bool { return r.Type == joinedEvent }))
}
