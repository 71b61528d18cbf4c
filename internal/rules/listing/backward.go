package listing

import (
	"math/big"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// probe is how many keys are read ahead.
const probe = 32

// backward visits, descending, what follows a prefix in the keys below prefix+before, or in
// all if before is empty. A [machine.Tx] ranges upward only, so this bisects the key space:
// the work grows with the keys visited, and with the logarithm of all.
func backward(tx machine.Tx, prefix, before string, visit func(rest string) (bool, error)) error {
	end := prefix + before
	if before == "" {
		end = prefix + "\xff" // above every id, name and timestamp
	}
	_, err := descend(tx, prefix, end, func(key string) (bool, error) { return visit(key[len(prefix):]) })
	return err
}

// descend visits the keys in [from, to), and reports whether visit wants more.
func descend(tx machine.Tx, from, to string, visit func(string) (bool, error)) (more bool, err error) {
	for {
		keys, err := first(tx, from, to, probe)
		if err != nil {
			return false, err
		}
		if len(keys) < probe {
			return visitReversed(keys, visit)
		}
		var middle string
		if middle, to, err = split(tx, keys[probe/2], to); err != nil {
			return false, err
		}
		if more, err := descend(tx, middle, to, visit); err != nil || !more {
			return false, err
		}
		to = middle
	}
}

// split halves the range from an existing key on, until its upper half [middle, end) has a key.
func split(tx machine.Tx, key, to string) (middle, end string, err error) {
	for end = to; ; end = middle {
		middle = between(key, end)
		if found, err := first(tx, middle, end, 1); err != nil || len(found) > 0 || middle == key {
			return middle, end, err
		}
	}
}

// between is halfway from one key to a higher one, or the lower one if nothing of their length is.
func between(low, high string) string {
	width := max(len(low), len(high))
	number := func(key string) *big.Int {
		return new(big.Int).SetBytes(append([]byte(key), make([]byte, width-len(key))...))
	}
	a := number(low)
	half := number(high)
	if half.Rsh(half.Add(half, a), 1); half.Cmp(a) == 0 {
		return low
	}
	return string(half.FillBytes(make([]byte, width)))
}

func first(tx machine.Tx, from, to string, most int) (keys []string, err error) {
	err = tx.Range([]byte(from), []byte(to), func(k, _ []byte) (bool, error) {
		keys = append(keys, string(k))
		return len(keys) < most, nil
	})
	return keys, err
}

func visitReversed(keys []string, visit func(string) (bool, error)) (bool, error) {
	for _, key := range slices.Backward(keys) {
		if more, err := visit(key); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}
