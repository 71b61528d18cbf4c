package panel

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/datahome"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

// asker is the operator of a local node: the user who asks.
const asker = "asker"

// DefaultDir is where the local node and the proofs are kept: deliberd/ask in the user's
// data directory.
func DefaultDir() (string, error) {
	dir, ok := datahome.Dir("ask")
	if !ok {
		return "", machine.Refuse(CodeNoDataDir, "set HOME or XDG_DATA_HOME, or name a directory with --dir (with a cluster: --proofs)", "there is no home directory to keep data in")
	}
	return dir, nil
}

// Local is a cluster of one node that runs inside this process, only while it is used.
// Processes that share its directory take turns.
type Local struct {
	Dir string
	// Patience bounds the wait for another process, and the start of the node.
	Patience time.Duration
}

func (l Local) nodeDir() string   { return filepath.Join(l.Dir, "node") }
func (l Local) askerFile() string { return filepath.Join(l.Dir, asker+".json") }

// Prepare implements [Venue].
func (l Local) Prepare(ctx context.Context) error {
	if err := makeDir(l.nodeDir(), "--dir"); err != nil {
		return err
	}
	unlock, err := lock(ctx, l.nodeDir(), l.Patience)
	if err != nil {
		return err
	}
	defer unlock()
	_, err = node.LoadGenesis(l.nodeDir())
	if r, ok := machine.IsRefusal(err); ok && r.Code == node.CodeNotFounded {
		return l.found()
	}
	if err == nil {
		_, err = client.ReadIdentity(l.askerFile())
	}
	return err
}

// found writes the genesis last, so the next call completes a founding that was interrupted.
func (l Local) found() error {
	me, err := ensureIdentity(l.askerFile(), asker)
	if err != nil {
		return err
	}
	keys, err := node.EnsureKeys(l.nodeDir(), rand.Reader)
	if err != nil {
		return err
	}
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "deliberd ask", Params: membership.DefaultParameters(),
		CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), Nonce: membership.Nonce(fsm.Version, []byte(rand.Text())),
		Operators: []membership.Operator{{ID: me.ID, JWK: me.PublicJWK()}},
		Voters:    []membership.Voter{{Node: keys.ID(), Operator: me.ID, PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest}},
	}
	if err := g.SignBy(me.Key()); err != nil {
		return err
	}
	return node.Found(l.nodeDir(), g)
}

// Use implements [Venue]. The node listens on loopback ports that the system chooses.
func (l Local) Use(ctx context.Context, do func(*Cluster) error) (err error) {
	if _, err := os.Stat(l.nodeDir()); err != nil {
		return machine.Refuse(machine.CodeNotFound, "ask a question first, or name the directory with --dir", "nothing has been asked in %s", l.Dir)
	}
	unlock, err := lock(ctx, l.nodeDir(), l.Patience)
	if err != nil {
		return err
	}
	defer unlock()
	me, err := client.ReadIdentity(l.askerFile())
	if err != nil {
		return err
	}
	defer interrupt.CleansUp("stopping the local node")()
	n, err := node.Start(ctx, node.Config{Dir: l.nodeDir(), HTTP: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	err = poll(ctx, l.Patience, func(ctx context.Context) (bool, error) {
		if trouble := n.Trouble(); trouble != nil {
			return false, trouble
		}
		status, err := n.Status(ctx)
		return status.Ready, err
	})
	if err != nil {
		return fmt.Errorf("the node in %s is not ready: %w", l.nodeDir(), err)
	}
	return do(&Cluster{
		Asker: client.IdentityOf(n.Cluster(), me.ID, me.Key()), Keys: l.Dir, Patience: l.Patience, private: true,
		Dial: func(as *client.Identity) (*client.Client, error) { return client.New([]string{n.URL()}, client.As(as)) },
	})
}

// lock waits until no other process uses a directory. The system releases the lock of a
// process that is killed.
func lock(ctx context.Context, dir string, patience time.Duration) (unlock func(), err error) {
	file := flock.New(filepath.Join(dir, "ask.lock"))
	err = poll(ctx, patience, func(context.Context) (bool, error) { return file.TryLock() })
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, machine.Refuse(store.CodeFolderInUse, "wait for the other `deliberd ask`, or wait longer with --timeout", "another process has used %s for more than %s", dir, patience)
	case err != nil && ctx.Err() == nil:
		return nil, machine.Refuse(CodeNoDataDir, "use a directory that you can write to", "cannot keep data in %s: %v", dir, err)
	}
	return func() { _ = file.Close() }, err // exiting releases it too
}

// poll calls done at growing intervals until it reports true or fails, or patience ends.
func poll(ctx context.Context, patience time.Duration, done func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for pause := 2 * time.Millisecond; ; pause = min(pause*5/4, 100*time.Millisecond) {
		if ok, err := done(ctx); ok || err != nil {
			return err
		}
		if err := sleep.For(ctx, pause); err != nil {
			return err
		}
	}
}
