package seats

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const room = "01ARZ3NDEKTSV4RRFFQ69G5FAV"

// lab is some nodes above one state, which holds only what the exchange of keys reads.
type lab struct {
	*testing.T
	nodes map[string]*Service
	calls sync.RWMutex // read-locked by calls under way

	mu       sync.Mutex
	state    machinetest.Mem
	voters   string            // a letter for each
	replies  map[string][]byte // of nodes that answer every call alike; nil: the node is down
	unsigned error             // why nothing is attested
}

func newLab(t *testing.T) *lab {
	t.Parallel()
	l := &lab{T: t, nodes: map[string]*Service{}, state: machinetest.Mem{}, voters: "abcd", replies: map[string][]byte{}}
	l.set("room/"+room, `{}`)
	for _, name := range strings.Split("abcde", "") {
		l.start(name, t.TempDir())
	}
	t.Cleanup(func() { l.calls.Lock() }) // no later call writes to a directory that is being removed
	return l
}

func (l *lab) change(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *lab) set(key, value string) { l.change(func() { l.state[key] = []byte(value) }) }

func (l *lab) start(name, dir string) {
	s, err := Open(Config{
		Cluster: "cluster", Node: name, Dir: dir, Log: slog.New(slog.DiscardHandler),
		Read: func(f func(host.Reader) error) (err error) {
			l.change(func() { err = f(host.Reader{Tx: l.state}) })
			return err
		},
		Settled: func(context.Context) error { return l.unsigned },
		CatchUp: func(context.Context) error { return l.unsigned },
		Act: func(_ context.Context, _ string, body any) (json.RawMessage, error) {
			l.set("seatkey/"+room+"/"+name, `"`+body.(host.SeatKey).Hash+`"`)
			return nil, nil
		},
		Voters: func() (c machine.Committee, _ error) {
			l.change(func() {
				for _, v := range l.voters {
					c.Members = append(c.Members, machine.Member{Node: string(v)})
				}
			})
			return c, nil
		},
		Call: func(ctx context.Context, to string, request []byte) ([]byte, error) {
			return l.call(ctx, name, to, request)
		},
	})
	if err != nil {
		l.Fatal(err)
	}
	l.change(func() { l.nodes[name] = s })
}

func (l *lab) call(ctx context.Context, from, to string, request []byte) (reply []byte, err error) {
	if !l.calls.TryRLock() {
		return nil, errors.New("the test is over")
	}
	defer l.calls.RUnlock()
	var fixed bool
	var s *Service
	l.change(func() { reply, fixed = l.replies[to]; s = l.nodes[to] })
	switch {
	case !fixed:
		return s.Serve(ctx, from, request)
	case reply == nil:
		return nil, errors.New("down")
	}
	return reply, nil
}

// shared has node a share a key while d is down.
func (l *lab) shared() (host.SeatKey, []byte) {
	l.change(func() { l.replies["d"] = nil })
	name, key, err := l.nodes["a"].sharedKey(l.Context(), room)
	if err != nil {
		l.Fatal(err)
	}
	return name, key
}

func (l *lab) holders(name host.SeatKey, want string) {
	l.Helper()
	got := ""
	for _, node := range strings.Split("abcde", "") {
		if _, err := os.Stat(l.nodes[node].ring.path(name)); err == nil {
			got += node
		}
	}
	if got != want {
		l.Errorf("the key is at %q, want %q", got, want)
	}
}

func TestASeatWaitsUntilAQuorumHasItsKey(t *testing.T) {
	l := newLab(t)
	l.replies["c"], l.replies["d"] = nil, nil
	first, _, err := l.nodes["a"].sharedKey(t.Context(), room)
	if !refusedWith(err, "not_ready") {
		t.Fatalf("with two of four voters: %v", err)
	}
	l.change(func() { delete(l.replies, "c") })
	if name, _ := l.shared(); name != first {
		t.Error("the second attempt has made a second key")
	}
	l.holders(first, "abc")
	if name, _, err := l.nodes["d"].sharedKey(t.Context(), room); name != first || err != nil {
		t.Errorf("a voter without the key uses %v: %v", name, err)
	}
}

func TestOnlyVotersGetAKeyAndALaterOneFetchesIt(t *testing.T) {
	l := newLab(t)
	name, key := l.shared()
	for _, c := range []struct {
		from, to string
		r        request
	}{
		{"e", "a", request{SeatKey: name}},
		{"a", "e", request{name, key}},
		{"a", "d", request{name, make([]byte, keySize)}},
		{"a", "d", request{l.nodes["a"].ring.name(room, make([]byte, keySize)), make([]byte, keySize)}},
	} {
		text, _ := json.Marshal(c.r)
		if got, err := l.nodes[c.to].Serve(t.Context(), c.from, text); got != nil || err == nil {
			t.Errorf("%s has served %s: %s", c.to, c.from, text)
		}
	}
	_ = l.nodes["e"].Fetch(t.Context())
	l.holders(name, "abc")
	l.change(func() { l.voters, l.replies["a"], l.replies["b"] = "abcde", nil, make([]byte, keySize) })
	if err := l.nodes["e"].Fetch(t.Context()); err != nil || !bytes.Equal(l.nodes["e"].ring.get(name), key) {
		t.Errorf("the new voter lacks the key: %v", err)
	}
}

func TestAVoterThatWithholdsItsKeyBlocksNobody(t *testing.T) {
	l := newLab(t)
	l.set("seatkey/"+room+"/d", `"`+strings.Repeat("0", 64)+`"`)
	name, _ := l.shared()
	l.holders(name, "abc")
}

func TestADamagedKeyIsFetchedAgain(t *testing.T) {
	l := newLab(t)
	name, key := l.shared()
	ring := l.nodes["b"].ring
	if err := os.WriteFile(ring.path(name), []byte("rubbish"), 0o600); err != nil {
		t.Fatal(err)
	}
	l.start("b", ring.dir)
	l.holders(name, "ac")
	if got, err := l.nodes["b"].key(t.Context(), name); !bytes.Equal(got, key) {
		t.Errorf("the key is not back: %v", err)
	}
}

func TestAKeyIsErasedOnlyWhenTheEndIsAttested(t *testing.T) {
	l := newLab(t)
	name, _ := l.shared()
	erase := func(node, want string) {
		t.Helper()
		_ = l.nodes[node].Erase(t.Context())
		l.holders(name, want)
	}
	erase("a", "abc")
	l.unsigned = errors.New("no quorum")
	l.set("room/"+room, `{"ended":true}`)
	erase("a", "abc")
	l.unsigned = nil
	erase("a", "bc")

	// A state without the Coalition may only be behind.
	l.change(func() { delete(l.state, "room/"+room) })
	l.nodes["b"].cfg.CatchUp = func(context.Context) error { return errors.New("no leader") }
	erase("b", "bc")
	erase("c", "b")
}

func FuzzCiphertexts(f *testing.F) {
	key := make([]byte, keySize)
	good, _ := encrypt(key, "elsewhere", Values{})
	f.Add(good)
	f.Add("AAAA")
	f.Fuzz(func(t *testing.T, text string) {
		if err := decrypt(key, "here", text, new(Values)); !refusedWith(err, CodeDamaged) {
			t.Fatalf("%q: %v", text, err)
		}
	})
}
