//go:build byzantine

package virtual

import (
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
)

// ledger is the attested log, as the first voter to attest each entry had it.
type ledger struct {
	entries []attested // entry n is at n-1
	honest  uint64     // the last one that an honest voter has attested
	checked map[*process]uint64
}

type attested struct {
	end  machine.Checkpoint
	text []byte
}

func (l *ledger) last() uint64 { return uint64(len(l.entries)) }

// read compares a voter's final state with the ledger, and shows the checkers what is new.
func (l *ledger) read(c *checks, v *voter, parts node.Parts) error {
	_, final := parts.Path.Positions()
	p := v.running.Load()
	if final == l.checked[p] {
		return nil
	}
	if l.checked == nil {
		l.checked = map[*process]uint64{}
	}
	l.checked[p] = final
	for seq := l.last() + 1; seq <= final; seq++ {
		text, err := parts.Store.Record(seq)
		if err != nil {
			return err
		}
		l.entries = append(l.entries, attested{text: text})
	}
	c.result.Entries = len(l.entries)
	return parts.Store.ViewFinal(func(tx machine.Tx) error {
		for seq := final; seq > 0; seq-- {
			end, _, err := fsm.CheckpointAt(tx, seq)
			if err != nil {
				return err
			}
			if known := l.compare(c, v, end); known {
				break
			}
		}
		if v.byzantine || final <= l.honest {
			return nil
		}
		from := l.honest + 1
		l.honest = final
		return c.attested(parts.FSM, tx, from)
	})
}

// compare notes a voter's head after an entry, or else compares it with the one that is known.
func (l *ledger) compare(c *checks, v *voter, end machine.Checkpoint) (known bool) {
	e := &l.entries[end.Seq-1]
	if known = e.end.Seq != 0; !known {
		e.end = end
	} else if e.end != end {
		c.violated(Agreement, "%v has attested another entry %d than an earlier voter", v, end.Seq)
	}
	return known
}

// attested checks the entries that an honest voter is the first to have attested. tx is its final state.
func (c *checks) attested(f *fsm.FSM, tx machine.Tx, from uint64) error {
	var leaf uint64
	if from > 1 {
		leaf = c.ledger.entries[from-2].end.Size
	}
	err := fsm.Records(tx, leaf, func(r fsm.Record) (bool, error) {
		if r.Type == fsm.EntryRecord && r.Seq >= from && r.Seq <= c.ledger.honest && !skipped(r) {
			c.stamps.check(c, r.Seq, r.Stamp)
		}
		if r.Type == machine.EpochEvent {
			c.forgetRemoved()
		}
		c.once.ran(c, r)
		return true, nil
	})
	if err == nil {
		err = errors.Join(c.waits.decide(c, tx), c.due.read(f, tx))
	}
	if err == nil {
		err = c.once.charged(c, f, tx, from)
	}
	return err
}

// skipped reports whether the state machine has ignored an entry, which then shows the time of the one before.
func skipped(entry fsm.Record) bool {
	var data fsm.EntryData
	return json.Unmarshal(entry.Data, &data) == nil && data.Code != ""
}

// forgetRemoved is for the end of an epoch: a removed voter's faults no longer count.
func (c *checks) forgetRemoved() {
	for _, v := range c.voters {
		if v.removed.Load() {
			c.health.forget(v)
		}
	}
}
