// A read catches up, waits for its turn and runs for a limited time.

package core

import (
	"cmp"
	"context"
	"errors"

	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// reads gives principals the state that they ask for, in turn and for a limited time.
type reads struct {
	*attestation
	archives *archives
	turns    *turns
	catchUp  func(ctx context.Context, attested bool) error
	serving  func() error // see [Core.CheckServing]
}

// read runs f on attested state, or on ordered state if ctx asks for that. Unless stale,
// that state includes every write that any node had answered before the call, except as
// [Core.withinPatience] says. It refuses if the caller's key has ended in the meantime.
func (r *reads) read(ctx context.Context, principal string, stale bool, f func(machine.Tx) error) error {
	err := r.view(ctx, principal, stale, f)
	return cmp.Or(token.Recheck(ctx), err)
}

func (r *reads) view(ctx context.Context, principal string, stale bool, f func(machine.Tx) error) error {
	if err := r.serving(); err != nil {
		return err
	}
	if !stale {
		if err := r.catchUp(ctx, r.wantsAttested(ctx)); err != nil {
			return err
		}
	}
	if !r.wantsAttested(ctx) {
		return r.inTurn(ctx, principal, r.store.ViewOrdered, f)
	}
	if !stale {
		if err := r.settleOwn(ctx, principal); err != nil {
			return err
		}
	}
	return r.viewAttested(ctx, func(f func(machine.Tx) error) error { return r.inTurn(ctx, principal, r.store.ViewFinal, f) }, f)
}

var errRevoked = errors.New("the state of an earlier read has been revoked")

// readAfter continues a read whose state ended with end. It fails with errRevoked if
// the log no longer has that entry.
func (r *reads) readAfter(ctx context.Context, principal string, end machine.Checkpoint, f func(machine.Tx) error) error {
	return r.read(ctx, principal, true, func(tx machine.Tx) error {
		if ok, err := holds(tx, end); !ok || err != nil {
			return cmp.Or(err, errRevoked)
		}
		return f(tx)
	})
}

// inTurn runs f through view. It waits for its turn among the principals' reads and
// ends with ctx, when whoever asked is gone, or with its time.
func (r *reads) inTurn(ctx context.Context, principal string, view func(func(machine.Tx) error) error, f func(machine.Tx) error) error {
	if err := r.turns.take(ctx, principal); err != nil {
		return err
	}
	defer r.turns.give()
	limited, cancel := context.WithTimeoutCause(ctx, readTime, errReadTime)
	defer cancel()
	err := r.archives.read(view, func(tx machine.Tx) error { return f(&endingTx{tx, limited}) })
	if err != nil && errors.Is(context.Cause(limited), errReadTime) {
		return errReadTime
	}
	return err
}

// endingTx is a Tx for one caller: it errs once the caller's context has ended,
// so that machines stay free of contexts and no query outlives its reader.
type endingTx struct {
	machine.Tx
	ctx context.Context
}

func (t *endingTx) Get(k []byte) ([]byte, error) {
	if err := t.ctx.Err(); err != nil {
		return nil, err
	}
	return t.Tx.Get(k)
}

func (t *endingTx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	return t.Tx.Range(from, to, func(k, v []byte) (bool, error) {
		if err := t.ctx.Err(); err != nil {
			return false, err
		}
		return f(k, v)
	})
}
