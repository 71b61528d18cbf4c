package raftpath

import (
	"crypto/sha256"
	"slices"
	"time"
)

// offeredTails remembers who has sent which entries for one base. Entries can be verified only by
// applying them all, and a faulty holder could send false ones that take minutes. So they get
// the holder's time, unless more than f holders have sent the same, or a holder is asked again
// because nobody else had them.
type offeredTails struct {
	f       int
	senders map[[sha256.Size]byte][]string
}

// until is the time at which applying a holder's entries is given up; zero: never.
func (t *offeredTails) until(holder string, entries [][]byte, limit time.Duration) time.Time {
	hash := sha256.New()
	for _, entry := range entries {
		hash.Write(appendBytes(nil, entry))
	}
	sum := [sha256.Size]byte(hash.Sum(nil))
	if t.senders == nil {
		t.senders = map[[sha256.Size]byte][]string{}
	}
	again := slices.Contains(t.senders[sum], holder)
	t.senders[sum] = distinct(append(t.senders[sum], holder))
	if again || len(t.senders[sum]) > t.f {
		return time.Time{}
	}
	return time.Now().Add(limit)
}
