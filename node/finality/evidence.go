package finality

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof/evidence"
	"github.com/deliberd/deliberd/registry"
)

// signTime is how long an export waits for the voters' signatures.
const signTime = 10 * time.Second

// Evidence adds to a round's exported evidence chain what proves it. While the log
// is not attested so far, the chain is all there is. It reads the state by view.
func (s *Service) Evidence(ctx context.Context, chain []byte, view func(func(machine.Tx) error) error) ([]byte, error) {
	if s.cfg.Off {
		return chain, nil
	}
	e := &exporter{service: s, signed: &evidence.Signed{Keys: []evidence.Key{}}}
	if err := view(func(tx machine.Tx) error { return e.read(tx, chain) }); err != nil {
		return nil, err
	}
	if e.signed.Actions == nil { // the first release opened the round
		return chain, nil
	}
	limited, cancel := context.WithTimeout(ctx, signTime)
	defer cancel()
	var err error
	if e.under, err = s.Await(limited, slices.Max(append(e.outcomes, e.decided))+1); err != nil {
		return chain, ctx.Err()
	}
	e.signed.Note = e.under.Note()
	if e.signed.Links, err = s.Links(1); err != nil {
		return nil, err
	}
	if err := view(e.prove); err != nil {
		return nil, err
	}
	return evidence.Join(chain, e.signed)
}

// exporter gathers what proves one chain.
type exporter struct {
	service  *Service
	account  *deliberatic.Account
	decided  uint64   // leaf
	outcomes []uint64 // leaves
	under    *Attested
	signed   *evidence.Signed
}

// read finds the signed actions and the leaves of the decision and the outcomes.
func (e *exporter) read(tx machine.Tx, text []byte) error {
	chain, err := merkle.Parse(text)
	if err != nil {
		return err
	}
	if e.account, err = deliberatic.ReadChain(chain); err != nil {
		return err
	}
	own, _, err := e.service.cfg.FSM.View(tx, deliberatic.Name)
	if err != nil {
		return err
	}
	var seq uint64
	if e.signed.Actions, seq, err = deliberatic.Signed(own, e.account); err != nil {
		return err
	}
	if e.signed.Constitution, err = deliberatic.ConstitutionText(own, e.account.Round.Constitution); err != nil {
		return err
	}
	e.decided, err = find(tx, seq, func(r fsm.Record) bool {
		return r.Type == deliberatic.DecidedEvent && r.Subject == e.account.Round.ID
	})
	if err != nil || e.signed.Actions == nil {
		return err
	}
	times, err := deliberatic.OutcomeTimes(own, e.account.Round.ID)
	if err == nil {
		e.outcomes, err = findOutcomes(e.service.cfg.FSM, tx, e.account.Round.ID, e.decided, times)
	}
	return err
}

// prove shows that the decision, the outcomes, the keys and the freeze are in the attested log.
func (e *exporter) prove(tx machine.Tx) (err error) {
	e.signed.Outcomes, e.signed.Keys = nil, []evidence.Key{} // it runs again for each archive file that it needs
	if e.signed.Decided, err = e.leaf(tx, e.decided); err != nil {
		return err
	}
	for _, index := range e.outcomes {
		l, err := e.leaf(tx, index)
		if err != nil {
			return err
		}
		e.signed.Outcomes = append(e.signed.Outcomes, l)
	}
	if err := e.restored(tx); err != nil {
		return err
	}
	own, _, err := e.service.cfg.FSM.View(tx, registry.Name)
	if err != nil {
		return err
	}
	seen := map[string]bool{}
	for _, text := range e.signed.Actions {
		a, err := sign.Decode(text)
		if err != nil {
			return err
		}
		if !seen[a.KID] {
			seen[a.KID] = true
			err = e.key(tx, own, a.KID)
		}
		if err != nil {
			return err
		}
	}
	if f := e.account.Vote.Freeze; f != nil {
		e.signed.Freeze, err = e.freeze(tx, f.Seq)
	}
	return err
}

func (e *exporter) leaf(tx machine.Tx, index uint64) (evidence.Leaf, error) {
	l, err := e.service.leaf(tx, e.service.as(""), index, e.under.Head.Size, "")
	return evidence.Leaf{Index: l.Index, Path: l.Path, Text: json.RawMessage(l.Text)}, err
}

// key proves who was given a key, unless the genesis says so.
func (e *exporter) key(tx, registered machine.Tx, kid string) error {
	key, index, logged, err := findKey(tx, registered, kid)
	if !logged {
		return err
	}
	l, err := e.leaf(tx, index)
	e.signed.Keys = append(e.signed.Keys, evidence.Key{Leaf: l, X: key.X()})
	return err
}

// freeze proves the log's head after an entry.
func (e *exporter) freeze(tx machine.Tx, seq uint64) (*evidence.Freeze, error) {
	at, _, err := fsm.CheckpointAt(tx, seq)
	if err != nil {
		return nil, err
	}
	path, err := consistency(tx, at.Size, e.under.Head.Size)
	return &evidence.Freeze{Path: path, Root: pbft.Digest(at.Root), Size: at.Size}, err
}
