package raftpath

import (
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/store"
)

// Rebuild fills a second store, which has no entry yet, with the peers' attested log. It verifies
// that as a joining node does, and leaves this Path's own state alone, so it also works after a halt.
// It returns once the second store has all that is final here, or shows that this log is not the attested one.
func (p *Path) Rebuild(ctx context.Context, into *store.Store, applier Applier) (err error) {
	prover, ok := p.cfg.Prover.(fullProver)
	if !ok {
		return errors.New("raftpath: a state cannot be rebuilt without proofs")
	}
	second, err := newPath(Config{
		Host: p.cfg.Host, Store: into, Applier: applier, Encode: p.cfg.Encode, Members: p.cfg.Members,
		Provisional: true, Prover: checkingProver{prover}, Timing: p.cfg.Timing, Logger: p.cfg.Logger,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, second.Close()) }()
	second.group = p.Group()
	for !second.fetcher.FetchToReplace(ctx, p.state) {
		if err := errors.Join(second.Fatal(), sleep.For(ctx, p.cfg.Timing.Election)); err != nil {
			return err
		}
	}
	return into.Flush(ctx)
}

type fullProver interface {
	Prover
	dumps.SizeProver
}

// checkingProver verifies peers' proofs for a state that is not the node's yet, and signs nothing of it.
type checkingProver struct{ fullProver }

func (checkingProver) Dumped(uint64, store.Sum)                 {}
func (checkingProver) DumpedWithSize(uint64, store.Sum, uint64) {}
func (checkingProver) Lacking() time.Duration                   { return 0 }
