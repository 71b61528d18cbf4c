package finality

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/internal/sys/disk/disktest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// pair is a founder on a disk that crashes, and a node that joins it and is removed.
type pair struct {
	*single
	disk  *disktest.Disk
	loss  disktest.Loss
	other *single

	mu      sync.Mutex
	running map[string]*Service
	wg      sync.WaitGroup
	stop    map[string]context.CancelFunc
	crashes int
}

// send delivers a message in its own time.
func (p *pair) send(from string) func(peer string, message []byte) {
	return func(peer string, message []byte) {
		p.wg.Go(func() {
			p.mu.Lock()
			to := p.running[peer]
			p.mu.Unlock()
			if to != nil {
				p.check(to.Deliver(from, message))
			}
		})
	}
}

func (p *pair) check(err error) {
	if err != nil {
		p.t.Error(err)
	}
}

// run has a service go from epoch to epoch.
func (p *pair) run(s *single) {
	ctx, cancel := context.WithCancel(context.Background())
	service, id := s.Service, s.cfg.Self
	ended := make(chan struct{})
	go func() { defer close(ended); service.Run(ctx) }()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running[id], p.stop[id] = service, func() { cancel(); <-ended }
}

// end stops a service; one whose disk has crashed errs.
func (p *pair) end(s *single) error {
	p.mu.Lock()
	stop := p.stop[s.cfg.Self]
	delete(p.running, s.cfg.Self)
	p.mu.Unlock()
	stop()
	return s.Close()
}

// restart brings the founder back after a crash, if one has come.
func (p *pair) restart() {
	p.t.Helper()
	if !p.disk.Crashed() {
		return
	}
	p.crashes++
	_ = p.end(p.single) // its last words did not reach the disk
	p.disk.Restart(p.loss)
	p.reopen()
}

func (p *pair) reopen() {
	p.t.Helper()
	var err error
	p.Service, err = Open(p.cfg)
	p.must(err)
	p.run(p.single)
}

// await waits for a condition, through a crash.
func (p *pair) await(what string, met func() bool) {
	p.t.Helper()
	for began := time.Now(); ; time.Sleep(time.Millisecond) {
		if p.restart(); met() && !p.disk.Crashed() {
			return
		}
		if time.Since(began) > time.Minute {
			p.t.Fatalf("it never came: %s", what)
		}
	}
}

// attested waits until services have the whole log attested.
func (p *pair) attested(nodes ...*single) {
	p.t.Helper()
	for _, s := range nodes {
		p.await("the log to be attested", func() bool { a := s.Attested(); return a != nil && a.Head == s.now() })
	}
}

// now is the head of a node's log.
func (s *single) now() (h attest.Head) {
	s.must(s.cfg.Store.View(func(tx machine.Tx) error {
		t, err := s.readTerm(tx, 1)
		h = t.now
		return err
	}))
	return h
}

// log has both nodes apply an entry.
func (p *pair) log(actions ...[]byte) {
	p.t.Helper()
	for _, s := range []*single{p.single, p.other} {
		s.Applied(s.apply(actions...))
	}
}

// renew names the founder's key for the next epoch.
func (p *pair) renew() {
	p.t.Helper()
	var x string
	p.await("a new key", func() bool {
		var err error
		if x, err = p.NextKey(); err != nil && !errors.Is(err, disktest.ErrCrashed) {
			p.t.Fatal(err)
		}
		return err == nil
	})
	p.log(p.action(p.node, p.cfg.Self, string(membership.KindAnnounce), membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, AttestKey: x, AttestProof: p.KeyProof()}))
}

// A cluster goes through three epochs, and its founder crashes once, at any change
// of its disk, with one loss or another. It signs on in each epoch, and can still
// lead a verifier through all.
func TestACrashAtAnyWriteLosesNoEpoch(t *testing.T) {
	for change, crashed := 0, true; crashed; change += testmode.Size(7, 1) {
		loss := disktest.Losses[change%len(disktest.Losses)]
		if !t.Run(fmt.Sprintf("%s in place of change %d", loss, change), func(t *testing.T) { crashed = threeEpochs(t, loss, change) }) {
			return
		}
		if !crashed && change < 50 {
			t.Errorf("%d changes are too few for three epochs", change)
		}
	}
}

func threeEpochs(t *testing.T, loss disktest.Loss, change int) (crashed bool) {
	p := &pair{single: &single{t: t, stamp: machine.Stamp(time.Now().UnixMilli())}, disk: disktest.New(t), loss: loss, running: map[string]*Service{}, stop: map[string]context.CancelFunc{}}
	p.found(filepath.Join(p.disk.Dir(), "attest"), p.disk.Dir())
	p.must(p.Close())
	p.cfg.Send = p.send(p.cfg.Self)
	p.other = &single{t: t, stamp: p.stamp, operator: p.operator, node: p.key()}
	keys := t.TempDir()
	attests, err := bftpath.NewAttestKey(rand.Reader, keys)
	p.must(err)
	p.other.begin(p.cfg.Founded, keys, t.TempDir(), p.send(p.other.node.Public().PeerID()))
	p.run(p.other)
	p.disk.CrashAfter(change)
	p.reopen()
	first := p.cfg.Founded.Voters[0].AttestKey

	p.log()
	p.attested(p.single)
	p.renew()
	invited, id := p.key(), p.other.cfg.Self
	p.log(p.action(p.operator, "op", string(membership.KindInvite), membership.Invite{Key: invited.Public().X(), Role: membership.RoleVoter, ExpiresInMS: 60_000}))
	inv := membership.Invitation{Genesis: p.cfg.Genesis, Seed: base64.RawURLEncoding.EncodeToString(invited.Seed()), Role: membership.RoleVoter}
	body, err := inv.Join(p.other.node.Public(), p.key().Public(), attests.X(), []string{"/ip4/127.0.0.1/tcp/2"})
	p.must(err)
	p.log(p.action(p.other.node, id, string(membership.KindJoin), body))
	p.log(p.action(p.other.node, id, string(membership.KindReady), membership.Ready{}))
	p.log()
	p.attested(p.single, p.other)
	second, _, err := p.keysInState()
	p.must(err)
	p.renew()
	p.log(p.action(p.operator, "op", string(membership.KindRemove), membership.Remove{Node: id}))
	p.log()
	p.attested(p.single)
	crashed = p.crashes > 0

	p.must(p.end(p.single)) // a node that stops in order starts again
	p.reopen()
	p.attested(p.single)
	head := p.now()
	at := machine.Checkpoint{Size: head.Size, Root: head.Root}
	text, err := p.ProveLog(t.Context(), at, 1)
	p.must(err)
	// The other node also learns of epochs from its own log, so the proof goes to one that has only the genesis.
	newcomer := &single{t: t, node: p.key()}
	newcomer.begin(p.cfg.Founded, t.TempDir(), t.TempDir(), func(string, []byte) {})
	p.must(newcomer.CheckLog(text, at))
	if epoch := newcomer.Known(); epoch != 3 {
		t.Errorf("the proof leads to epoch %d", epoch)
	}
	p.must(newcomer.Close())
	left, err := bftpath.AttestKeys(p.cfg.Keys)
	p.must(err)
	if slices.Contains(left, first) || slices.Contains(left, second) {
		t.Error("a key of a closed epoch is still there")
	}
	for _, s := range []*single{p.single, p.other} {
		if _, diverged := s.Standing(0); len(diverged) > 0 || len(s.Guilt()) > 0 {
			t.Errorf("%v are said to have another log, and %v to be guilty", diverged, s.Guilt())
		}
		p.must(p.end(s))
	}
	p.wg.Wait()
	return crashed
}
