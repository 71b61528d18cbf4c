package finality

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// findOutcomes lists the leaves of a round's reported outcomes, in order. The state has only
// their timestamps, which never decrease along the log.
func findOutcomes(tx machine.Tx, round string, decided uint64, times []machine.Stamp) (leaves []uint64, err error) {
	for _, at := range slices.Compact(slices.Clone(times)) {
		from, err := firstLeafAt(tx, decided, at)
		if err != nil {
			return nil, err
		}
		err = fsm.Records(tx, from, func(r fsm.Record) (bool, error) {
			if r.Stamp == at && r.Type == deliberatic.LearnedEvent && r.Subject == round {
				leaves = append(leaves, r.Index)
			}
			return r.Stamp == at, r.Archived()
		})
		if err != nil {
			return nil, err
		}
	}
	if len(leaves) != len(times) {
		return nil, fmt.Errorf("the log has %d of the %d outcomes of round %s", len(leaves), len(times), round)
	}
	return leaves, nil
}

// firstLeafAt is the first leaf from index low on whose timestamp is at or after a time.
func firstLeafAt(tx machine.Tx, low uint64, at machine.Stamp) (uint64, error) {
	head, err := fsm.ReadHead(tx)
	for high := head.Size; err == nil && low < high; {
		middle := low + (high-low)/2
		var stamp machine.Stamp
		err = fsm.Records(tx, middle, func(r fsm.Record) (bool, error) { stamp = r.Stamp; return false, nil })
		if stamp < at {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, err
}
