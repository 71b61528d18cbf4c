//go:build byzantine

package virtual

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// once checks that an action runs once, and that an honest agent pays once for it.
type once struct {
	events   map[event]uint64 // the leaf of each
	accounts map[string]*account
}

// event is something that happens at most once to an observation, whose action's id is the subject.
type event struct{ kind, subject string }

// account is what an honest agent has ordered and paid.
type account struct {
	ordered map[string]bool // the ids of its actions in attested entries
	charges int64
	full    int64 // when its quota will be whole again, in microseconds
}

// ran takes the leaves of the attested log.
func (o *once) ran(c *checks, r fsm.Record) {
	if !strings.HasPrefix(r.Type, "acp.") {
		return
	}
	if o.events == nil {
		o.events = map[event]uint64{}
	}
	e := event{r.Type, r.Subject}
	if first, known := o.events[e]; known && first != r.Index {
		c.violated(Once, "%s of %s is in the leaves %d and %d", r.Type, r.Subject, first, r.Index)
	}
	o.events[e] = r.Index
}

// charged compares the honest agents' accounts in a final state with their actions in its entries.
func (o *once) charged(c *checks, f *fsm.FSM, tx machine.Tx, from uint64) error {
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return err
	}
	for _, e := range c.ledger.entries[from-1 : min(head.Seq, c.ledger.last())] {
		entry, _ := fsm.DecodeEntry(e.text) // one that cannot be decoded has no actions
		for _, text := range slices.CompactFunc(entry.Actions, slices.Equal) {
			if a, err := sign.Decode(text); err == nil {
				o.account(a.Actor).ordered[a.ID] = true
			}
		}
	}
	for _, v := range c.honest() {
		accounts, err := f.Accounts(tx, v.agent.id)
		if err != nil {
			return err
		}
		if len(accounts) > 0 {
			o.compare(c, accounts[0], head.Stamp)
		}
	}
	return nil
}

func (o *once) account(id string) *account {
	if o.accounts == nil {
		o.accounts = map[string]*account{}
	}
	if o.accounts[id] == nil {
		o.accounts[id] = &account{ordered: map[string]bool{}}
	}
	return o.accounts[id]
}

// compare counts the charges that a stored account must have had since it was last seen.
func (o *once) compare(c *checks, stored fsm.Account, now machine.Stamp) {
	a, cost := o.account(stored.ID), time.Hour.Microseconds()/stored.Quota.Actions
	if rise := stored.Actions - max(a.full, int64(now)*1000); rise > 0 {
		a.charges += (rise + cost - 1) / cost
	}
	if a.full = stored.Actions; a.charges > int64(len(a.ordered)) {
		c.violated(Once, "%s has paid for %d actions, and %d are in the log", stored.ID, a.charges, len(a.ordered))
	}
}
