package deliberatic

import "github.com/deliberd/deliberd/machine"

// FrozenInAnyEpoch is [Frozen] for all epochs, the earliest first.
//
// Deprecated: Use [Frozen]; only rounds of the present epoch can be certified.
func FrozenInAnyEpoch(tx machine.Tx) ([]FrozenRound, error) {
	var out []FrozenRound
	err := machine.EachRecord(tx, []byte(certifying), "", func(_ string, f *FrozenRound) (bool, error) { out = append(out, *f); return true, nil })
	return out, err
}
