package machine

import (
	"encoding/binary"
	"errors"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Schedule is the prefix of keys that say when something is due: the stamp in
// 8 bytes, big endian, so that keys sort by it, then the id of what is due.
type Schedule string

// Key is the key of one id at a stamp, which is not negative.
func (s Schedule) Key(at Stamp, id string) []byte {
	return append(binary.BigEndian.AppendUint64([]byte(s), uint64(at)), id...)
}

// Settle does what is due before a stamp, the earliest first, for as long as
// the entry's work lasts: the next entries go on. do takes the id off the
// schedule, or moves it behind that stamp, or leaves it when it has used up the work.
func (s Schedule) Settle(tx Tx, end Stamp, work *Work, do func(id string) error) error {
	for !work.Over() {
		ids, err := s.next(tx, end, settleAtOnce)
		if err != nil || len(ids) == 0 {
			return err
		}
		for _, id := range ids {
			if work.Over() {
				return nil
			}
			if err := do(id); err != nil {
				return err
			}
		}
		if work.Over() {
			return nil
		}
		if still, err := s.next(tx, end, settleAtOnce); err != nil || len(still) > 0 && still[0] == ids[0] {
			return errors.Join(err, ucd.Errorf("%q stays due however often it is settled", ids[0]))
		}
	}
	return nil
}

// settleAtOnce is how many ids are read ahead of doing them.
const settleAtOnce = 64

// next lists the first ids that are due before a stamp; all of them if limit is negative.
func (s Schedule) next(tx Tx, end Stamp, limit int) (ids []string, err error) {
	err = tx.Range([]byte(s), s.Key(end, ""), func(k, _ []byte) (bool, error) {
		_, id, err := s.split(k)
		ids = append(ids, id)
		return err == nil && len(ids) != limit, err
	})
	return ids, err
}

// First is the earliest stamp at which something is due; false when nothing is.
func (s Schedule) First(tx Tx) (at Stamp, ok bool, err error) {
	err = tx.Range([]byte(s), above(s), func(k, _ []byte) (bool, error) {
		at, _, err = s.split(k)
		ok = err == nil
		return false, err
	})
	return at, ok, err
}

func (s Schedule) split(k []byte) (Stamp, string, error) {
	rest := k[len(s):]
	if len(rest) <= 8 {
		return 0, "", ucd.Errorf("local state is corrupt: key %q is no stamp with an id", k)
	}
	return Stamp(binary.BigEndian.Uint64(rest)), string(rest[8:]), nil
}
