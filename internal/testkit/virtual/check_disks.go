//go:build byzantine

package virtual

import (
	"bytes"
	"errors"
	"os"
	"slices"

	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// durability checks that a power cut of all voters, now, would leave every attested entry on f+1
// honest disks. So many honest voters are in any quorum, and each keeps what it has signed.
type durability struct {
	settled uint64 // the last entry that enough state files have reached; those never go back
}

// place is where a voter's disk has an entry.
type place int

const (
	nowhere place = iota
	inLog         // Raft's, or a tail in the state file
	inState
)

func (d *durability) check(c *checks) error {
	if c.growing { // the fault model does not hold yet
		d.settled = c.ledger.last()
	}
	needed := c.electorate.f + 1
	for seq := d.settled + 1; seq <= c.ledger.last(); seq++ {
		var holders []int
		settled := 0
		for _, thorough := range []bool{false, true} { // the first pass reads no Raft log, and mostly suffices
			for _, v := range c.honest() {
				if !v.votes.Load() && !v.removed.Load() || slices.Contains(holders, v.index) || thorough && len(holders) >= needed {
					continue
				}
				at, err := c.find(v, seq, thorough)
				if err != nil {
					return err
				}
				if at != nowhere {
					holders = append(holders, v.index)
				}
				if at == inState {
					settled++
				}
			}
		}
		if len(holders) < needed {
			c.violated(Durability, "entry %d is attested, and of the honest voters only %v have it on disk", seq, holders)
			return nil
		}
		if settled >= needed && seq == d.settled+1 {
			d.settled = seq
		}
	}
	return nil
}

// find looks for an attested entry among the durable bytes of a voter.
func (c *checks) find(v *voter, seq uint64, thorough bool) (place, error) {
	if seq <= v.lost.Load() { // the promise assumes that disks keep what they have
		return inState, nil
	}
	entry := c.ledger.entries[seq-1].text
	if p := v.running.Load(); p != nil {
		if at, err := inStateFile(p.Parts().Store, seq, entry); at != nowhere || err != nil {
			return at, err
		}
	}
	if v.drive.has(entry) {
		return inLog, nil
	}
	if !thorough {
		return nowhere, nil
	}
	return c.findInImage(v, seq, entry)
}

// findInImage opens what a power cut would leave, as a start does.
func (c *checks) findInImage(v *voter, seq uint64, entry []byte) (place, error) {
	dir, down, prefix := c.newDir(), v.running.Load() == nil, "raft-"
	defer os.RemoveAll(dir)
	if down {
		prefix = ""
	}
	if err := v.drive.image(dir, prefix); err != nil {
		return nowhere, err
	}
	entries, err := raftpath.LoggedEntries(dir)
	if err != nil {
		return nowhere, err
	}
	at := nowhere
	if down {
		s, err := store.Open(dir)
		if err != nil {
			return nowhere, err
		}
		at, err = inStateFile(s, seq, entry)
		if err = errors.Join(err, s.Close()); err != nil {
			return nowhere, err
		}
	}
	if at != nowhere {
		entries = append(entries, entry)
	}
	if v.drive.remember(entries); at == nowhere && v.drive.has(entry) {
		at = inLog
	}
	return at, nil
}

func inStateFile(s *store.Store, seq uint64, entry []byte) (place, error) {
	switch reached, inTail, err := raftpath.InStateFile(s, seq, entry); {
	case reached:
		return inState, err
	case inTail:
		return inLog, err
	default:
		return nowhere, err
	}
}

// has reports whether an entry is known to be durable, without reading a file.
func (d *drive) has(entry []byte) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return bytes.Contains(d.appended, entry) || slices.ContainsFunc(d.found, func(e []byte) bool { return bytes.Equal(e, entry) })
}

// remember notes entries that an image had.
func (d *drive) remember(entries [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.found = append(d.found, entries...)
}
