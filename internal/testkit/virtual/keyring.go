//go:build byzantine

package virtual

import (
	"context"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/node/finality"
)

// keyring has every attestation key that a Byzantine voter has ever held. Its node erases them.
type keyring struct {
	mu      sync.Mutex
	byEpoch map[uint64][]finality.KeptKey // ascending by voter
}

// collect takes a Byzantine voter's key in each epoch, until ctx ends.
func (k *keyring) collect(ctx context.Context, v *voter) {
	var kept *attest.Voters
	for sleep.For(ctx, step) == nil {
		p := v.running.Load()
		if p == nil || !v.votes.Load() || p.Parts().Finality.Voters() == kept {
			continue
		}
		if key, ok := p.Parts().Finality.KeepKey(); ok {
			kept = key.Voters
			k.add(key)
		}
	}
}

func (k *keyring) add(key finality.KeptKey) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.byEpoch == nil {
		k.byEpoch = map[uint64][]finality.KeptKey{}
	}
	keys := k.byEpoch[key.Voters.Epoch()]
	at, known := slices.BinarySearchFunc(keys, key, func(a, b finality.KeptKey) int { return a.Voter - b.Voter })
	if !known {
		k.byEpoch[key.Voters.Epoch()] = slices.Insert(keys, at, key)
	}
}

// sign moves a statement to a view, and signs it with all kept keys of that epoch. Without one it returns nil.
func (k *keyring) sign(view attest.View, s attest.Statement) (voters *attest.Voters, all []attest.Signed) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s.View = view
	for _, key := range k.byEpoch[view.Epoch] {
		voters = key.Voters
		all = append(all, voters.SignWith(s, key.Voter, key.Sign).Signed())
	}
	return voters, all
}

// Backdate follows each of its statements with a false one, under all of the adversary's keys of an ended epoch.
type Backdate struct {
	Epoch uint64
	To    []int
}

func (b Backdate) play(t *turn) {
	t.messages = append(t.messages, func(to *voter, m *views.Message) bool {
		if m.Attest == nil || m.Attest.View.Epoch <= b.Epoch || !slices.Contains(b.To, to.index) {
			return true
		}
		for _, s := range m.Attest.Statements {
			if _, signed := t.keyring.sign(attest.View{Epoch: b.Epoch}, falsified(s.Statement)); signed != nil {
				t.sendLater(0, to, views.Message{Attest: &attest.Message{View: signed[0].View, Statements: signed}})
			}
		}
		return true
	})
}

// falsified is a statement with another hash.
func falsified(s attest.Statement) attest.Statement {
	if s.Kind == attest.Dump {
		s.State[0]++
	} else {
		s.Head.Root[0]++
	}
	return s
}
