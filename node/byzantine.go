//go:build byzantine

package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/raftpath"
)

// A build with the tag byzantine is a node that attacks its own cluster, for
// tests and for fault injection:
//
//	go build -tags byzantine -o hostile ./cmd/deliberd
//
// It is as honest as any other until the file "attack" in its data folder
// names attacks, separated by blanks. They run together, for as long as the
// file names them. The file "attacked" says how often each has been carried out:
// a name and a number a line.
//
// The attacks are those of pbftAttacks below and of [raftpath.Attacks], and
// "seeded:N", the generated adversary of byzantine_seeded.go. Without the tag
// nothing of this is in the program.

// Files by which a hostile node is led.
const (
	attackFile   = "attack"
	attackedFile = "attacked"
)

func init() { background = append(background, (*Node).obeyAttacks) }

// attack runs until ctx ends and calls did each time it has done harm.
type attack func(n *Node, ctx context.Context, did func())

// pbftAttacks are the attacks on contested rounds, and those on everything.
var pbftAttacks = map[string]attack{
	// Signs a second vote beside each, and sends some voters the false one first.
	"equivocate": func(n *Node, ctx context.Context, did func()) {
		n.divertVotes(ctx, func(to string, vote []byte) [][]byte {
			twin := n.contradict(vote)
			if twin == nil {
				return [][]byte{vote}
			}
			did()
			if to[len(to)-1]%2 == 0 {
				return [][]byte{vote, twin}
			}
			return [][]byte{twin, vote}
		})
	},
	// Partitions of one plane only.
	"cut-raft": cuts(p2p.Raft, p2p.Notice),
	"cut-pbft": cuts(p2p.BFT),
	// Casts no vote.
	"silence": func(n *Node, ctx context.Context, did func()) {
		n.divertVotes(ctx, func(string, []byte) [][]byte { did(); return nil })
	},
	// Sends votes with one byte changed in place of its own.
	"broken-votes": func(n *Node, ctx context.Context, did func()) {
		n.divertVotes(ctx, func(_ string, vote []byte) [][]byte {
			broken := slices.Clone(vote)
			at := noise(2)
			broken[(int(at[0])<<8|int(at[1]))%len(broken)] ^= 0x55
			did()
			return [][]byte{broken}
		})
	},
	// Sends noise on every protocol, some behind a first byte that means something.
	"garbage": func(n *Node, ctx context.Context, did func()) {
		for ctx.Err() == nil {
			for _, id := range n.others() {
				for _, proto := range p2p.Protocols {
					frame := noise(1 + int(noise(1)[0])*64)
					frame[0] %= 8
					within, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
					_, _ = n.parts.Host.Call(within, id, proto, frame)
					cancel()
				}
			}
			did()
		}
	},
}

func cuts(protocols ...string) attack {
	return func(n *Node, ctx context.Context, did func()) {
		for _, proto := range protocols {
			defer n.parts.Host.CutProtocol(proto, did)()
		}
		<-ctx.Done()
	}
}

func noise(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

func (n *Node) others() []string {
	return slices.DeleteFunc(slices.Clone(n.core.Members().Voters), func(id string) bool { return id == n.parts.Keys.ID() })
}

func (n *Node) divertVotes(ctx context.Context, f func(to string, vote []byte) [][]byte) {
	defer n.parts.Host.Divert(p2p.BFT, n.others(), f)()
	<-ctx.Done()
}

// contradict signs votes for another value in the slots of a frame; nil where
// there is nothing to contradict.
func (n *Node) contradict(vote []byte) []byte {
	frame, _, err := pbft.Decode(vote)
	if err != nil || frame == nil {
		return nil
	}
	votes := slices.Clone(frame.Votes())
	for i := range votes {
		if votes[i].Phase == pbft.ViewChange {
			return nil
		}
		votes[i].Digest[0] ^= 1
	}
	return pbft.Sign(frame.Domain(), frame.Signer(), votes, n.parts.Keys.PBFT.Private()).Encode()
}

func attackNamed(name string) attack {
	if a := seededAttack(name); a != nil {
		return a
	}
	if a := raftpath.Attacks[name]; a != nil {
		return func(n *Node, ctx context.Context, did func()) { a(n.parts.Path, ctx, did) }
	}
	return pbftAttacks[name]
}

// tally counts what each attack has done.
type tally struct {
	mu sync.Mutex
	of map[string]int
}

func (t *tally) add(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.of[name]++
}

func (t *tally) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(t.of)) {
		fmt.Fprintln(&b, name, t.of[name])
	}
	return b.String()
}

// obeyAttacks begins and ends attacks as the file says.
func (n *Node) obeyAttacks(ctx context.Context) {
	done, running := &tally{of: map[string]int{}}, map[string]func(){}
	defer func() {
		for _, end := range running {
			end()
		}
	}()
	told := ""
	for sleep.For(ctx, 50*time.Millisecond) == nil {
		text, err := os.ReadFile(n.cfg.path(attackFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			n.log.Error("reading the attacks", "err", err)
			continue
		}
		wanted := strings.Fields(string(text))
		for name, end := range running {
			if !slices.Contains(wanted, name) {
				end() // before others begin: two may want the same connections
				delete(running, name)
			}
		}
		for _, name := range wanted {
			if running[name] == nil {
				running[name] = n.begin(ctx, name, done)
			}
		}
		if now := done.String(); now != told {
			if err := n.tellAttacked(now); err != nil {
				n.log.Error("telling of the attacks", "err", err)
			}
			told = now
		}
	}
}

// begin starts an attack; the result ends it and waits for its end.
func (n *Node) begin(ctx context.Context, name string, done *tally) (end func()) {
	a := attackNamed(name)
	if a == nil {
		n.log.Error("no such attack", "name", name)
		return func() {}
	}
	n.log.Warn("attacking", "how", name)
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		a(n, ctx, func() { done.add(name) })
	}()
	return func() {
		cancel()
		<-ended
	}
}

// tellAttacked replaces the file at once, so that nobody reads half of it.
func (n *Node) tellAttacked(text string) error {
	return disk.Replace(n.cfg.path(attackedFile), []byte(text))
}
