package pauses

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// prover stands in for the voters' signatures. The test compares the nodes' logs and
// tells each node how much is attested. No node lies, so proofs are empty.
type prover struct{ signed atomic.Uint64 }

func (p *prover) Signed(ctx context.Context, above uint64) uint64 {
	for p.signed.Load() <= above && ctx.Err() == nil {
		time.Sleep(5 * time.Millisecond)
	}
	return p.signed.Load()
}

func (*prover) Begin() error                              { return nil }
func (*prover) Known() uint64                             { return 1 }
func (*prover) Lacking() time.Duration                    { return 0 }
func (*prover) Dumped(uint64, store.Sum)                  {}
func (*prover) ProveState(uint64, uint64) ([]byte, bool)  { return nil, false }
func (*prover) CheckLog([]byte, machine.Checkpoint) error { return nil }

func (*prover) ProveLog(context.Context, machine.Checkpoint, uint64) ([]byte, error) {
	return nil, nil
}

func (*prover) CheckState([]byte, store.Sum, machine.Tx, []byte) error {
	return errors.New("these nodes take no snapshots")
}
