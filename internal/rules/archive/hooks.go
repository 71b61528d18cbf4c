package archive

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// Hooks are what retention, erasure and the release of a call need of a protocol. Each function gets the
// protocol's own keys, and may be nil.
type Hooks struct {
	// Ends is the type of the event that may end a decision. Without Ended, only its leaf is archived.
	Ends string
	// Ended finds an ended decision by the subject of its events. It refuses with
	// not_found, not_ended, archived or erased.
	Ended func(tx machine.Tx, subject string) (*Ended, error)
	// Vacate runs before a decision is archived. It writes what stays of it, and may add keys.
	// If the decision does not fit in a file, it changes nothing, and the decision stays.
	Vacate func(tx machine.Tx, e *Ended) (fits bool, err error)
	// Erase does one entry's share of erasing a decision's records, archived or not. Without
	// it, the keys of Ended are deleted.
	Erase func(tx machine.Tx, id string) (done bool, err error)
	// FormerIDs are the other subjects under which a decision's events were logged.
	FormerIDs func(tx machine.Tx, id string) ([]string, error)
	// Notes are the keys with which this protocol follows a decision of another.
	Notes func(tx machine.Tx, of Subject) ([]string, error)
	// Heads are the entries under whose heads the leaves that stay must remain provable.
	Heads func(tx machine.Tx) ([]uint64, error)
	// EraseNames removes a principal's names from its records.
	EraseNames func(tx machine.Tx, id string) error
	// Reporters are a person's agents that have logged batches, for the one machine that takes those.
	Reporters func(tx machine.Tx, w machine.World, owner string) ([]string, error)
	// Withdraw is [approval.Withdrawer] for its decisions.
	Withdraw func(s *machine.Step, w approval.Withdrawal) error
	// Grounds is [approval.GroundsReader] for its decisions.
	Grounds func(s *machine.Step, subject string, ended *machine.Approval) (approval.Grounds, error)
	// Carries reports whether an [approval.Grounds.Tally] of its own still approves without these approvers.
	Carries func(tally []byte, without []string) (bool, error)
	// CheckRequest is [approval.RequestChecker], for the one machine that keeps requests.
	CheckRequest func(s *machine.Step, name machine.RequestName, action []byte) error
}

// declared are the protocols' hooks, by name. They are no methods, which would make them public API.
var declared = map[string]Hooks{}

// Declare sets a protocol's hooks. Its package calls that once, when it is initialized.
func Declare(protocol string, h Hooks) { declared[protocol] = h }

// HooksOf is what a protocol has declared, if anything.
func HooksOf(protocol string) Hooks { return declared[protocol] }

// Ended is a decision and its keys. Some of the keys may be absent.
type Ended struct {
	ID   string
	At   machine.Stamp // 0 if only one event can end it
	Keys []string
}

// Add adds keys.
func (e *Ended) Add(keys ...string) { e.Keys = append(e.Keys, keys...) }

// AddUnder adds all keys with one of the prefixes.
func (e *Ended) AddUnder(tx machine.Tx, prefixes ...string) error {
	for _, prefix := range prefixes {
		err := machine.Each(tx, prefix, "", func(rest string, _ []byte) (bool, error) {
			e.Add(prefix + rest)
			return true, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
