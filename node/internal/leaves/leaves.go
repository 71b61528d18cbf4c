// Package leaves searches the decision log, whose entry numbers never decrease, and whose
// timestamps do so only where cluster time was set back.
package leaves

import (
	"errors"
	"math"
	"sort"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
)

// Since lists the leaves at which the timestamps reach a time, which they can do again after each
// time that cluster time was set back. The last is the log's size if they have not.
func Since(f *fsm.FSM, tx machine.Tx, at machine.Stamp) (starts []uint64, err error) {
	own, _, err := f.View(tx, clock.Name)
	if err != nil {
		return nil, err
	}
	setBacks, err := clock.ReadHistory(own)
	var from uint64
	for _, b := range append(setBacks, clock.SetBack{From: at, Leaf: math.MaxUint64}) {
		if b.From >= at && err == nil {
			var start uint64
			start, err = first(tx, func(r fsm.Record) bool { return r.Index >= b.Leaf || r.Index >= from && r.Stamp >= at })
			starts = append(starts, start)
		}
		from = b.Leaf
	}
	return starts, err
}

// OfEntry is the first leaf of an entry or of a later one, or the log's size if there is none.
func OfEntry(tx machine.Tx, seq uint64) (uint64, error) {
	return first(tx, func(r fsm.Record) bool { return r.Seq >= seq })
}

// first bisects the log by a condition that holds from some leaf on.
func first(tx machine.Tx, holds func(fsm.Record) bool) (uint64, error) {
	head, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		return 0, nil
	}
	index := sort.Search(int(head.Size), func(i int) (reached bool) {
		if err == nil {
			err = fsm.Records(tx, uint64(i), func(r fsm.Record) (bool, error) {
				reached = holds(r)
				return false, nil
			})
		}
		return reached
	})
	return uint64(index), err
}
