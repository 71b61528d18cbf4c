package finality

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/leaves"
)

// findOutcomes lists the leaves of a round's reported outcomes, in order. The state has only
// their timestamps.
func findOutcomes(f *fsm.FSM, tx machine.Tx, round string, decided uint64, times []machine.Stamp) (found []uint64, err error) {
	for _, at := range slices.Compact(slices.Clone(times)) {
		starts, err := leaves.Since(f, tx, at)
		for i := 0; i < len(starts) && err == nil; i++ {
			err = fsm.Records(tx, max(starts[i], decided), func(r fsm.Record) (bool, error) {
				if r.Stamp == at && r.Type == deliberatic.LearnedEvent && r.Subject == round && !slices.Contains(found, r.Index) {
					found = append(found, r.Index)
				}
				return r.Stamp == at, r.Archived()
			})
		}
		if err != nil {
			return nil, err
		}
	}
	if len(found) != len(times) {
		return nil, fmt.Errorf("the log has %d of the %d outcomes of round %s", len(found), len(times), round)
	}
	return found, nil
}
