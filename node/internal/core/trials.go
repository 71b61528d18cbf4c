// Trying an action costs processor time that no quota covers, so that time is rationed.

package core

import (
	"maps"
	"sync"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
)

// trials rations the time that this node spends on finding that an action which is paid for would
// be refused again. No quota is charged for that, and anybody can repeat the action.
type trials struct {
	turn waitlock.Mutex // held from the check of a share to its charge, so at most one trial is ahead of apply

	mu   sync.Mutex
	owed map[trialPayer]time.Time // until when each has spent its share
}

// trialPayer is an action or an account.
type trialPayer struct {
	action  [32]byte
	account string
}

// The shares of one core, as divisors. An action's is the smallest, so that whoever repeats one
// action leaves time for its sender's others.
const (
	actionShare    = 100
	principalShare = 20
	operatorShare  = 10

	trialBurst = 10 * time.Second // whose share can be spent at once
	// mostOwed caps a debt. A stalled process makes a trial look long, and anybody can have caused that trial.
	mostOwed = 2 * trialBurst
)

var errTrialsSpent = machine.Refuse(machine.CodeBusy, "send the same action again after data.wait_ms",
	"refused actions of this sender are repeated too often").With("wait_ms", int64(1000)).Passing()

// run runs the trial of an action, unless the action or one of its sender's accounts has spent its share.
func (t *trials) run(action [32]byte, accounts []fsm.Account, trial func(begun func()) error) error {
	shares := map[trialPayer]time.Duration{{action: action}: actionShare}
	for i, a := range accounts {
		shares[trialPayer{account: a.ID}] = principalShare
		if i > 0 {
			shares[trialPayer{account: a.ID}] = operatorShare
		}
	}
	if t.spent(shares, time.Now()) { // a flood does not even queue
		return errTrialsSpent
	}
	t.turn.Lock()
	defer t.turn.Unlock()
	began := time.Now()
	if t.spent(shares, began) {
		return errTrialsSpent
	}
	err := trial(func() { began = time.Now() })
	if err == nil { // the accounts have paid for ordering the action, but not for its copies
		shares = map[trialPayer]time.Duration{{action: action}: actionShare}
	}
	t.charge(shares, began, time.Since(began))
	return err
}

func (t *trials) spent(shares map[trialPayer]time.Duration, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for payer := range shares {
		if t.owed[payer].After(now.Add(trialBurst)) {
			return true
		}
	}
	return false
}

func (t *trials) charge(shares map[trialPayer]time.Duration, now time.Time, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.owed == nil {
		t.owed = map[trialPayer]time.Time{}
	}
	if len(t.owed) > maxMetered {
		maps.DeleteFunc(t.owed, func(_ trialPayer, until time.Time) bool { return until.Before(now) })
	}
	for payer, share := range shares {
		debt := max(t.owed[payer].Sub(now), 0) + took*share
		t.owed[payer] = now.Add(min(debt, mostOwed))
	}
}
