// Package leaves searches the decision log, whose timestamps and entry numbers never decrease.
package leaves

import (
	"errors"
	"sort"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// Since is the first leaf with a timestamp at or after a time, or the log's size if there is none.
func Since(tx machine.Tx, at machine.Stamp) (uint64, error) {
	return first(tx, func(r fsm.Record) bool { return r.Stamp >= at })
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
