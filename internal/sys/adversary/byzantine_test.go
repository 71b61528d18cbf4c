//go:build byzantine

package adversary

import (
	"bytes"
	"context"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"golang.org/x/time/rate"
)

func firstEpisodes(seed uint64, protocols ...string) []episode {
	for r := range plan(seed, protocols, nil) {
		return r.episodes
	}
	return nil
}

func TestASeedFixesThePlanAndSeedsReachEveryOperatorOnEveryProtocol(t *testing.T) {
	protocols, seen := []string{"raft", "unlisted"}, map[[2]string]bool{}
	for seed := range uint64(500) {
		episodes := firstEpisodes(seed, protocols...)
		if !slices.Equal(episodes, firstEpisodes(seed, protocols...)) {
			t.Fatalf("seed %d gives two plans", seed)
		}
		for _, e := range episodes {
			seen[[2]string{e.protocol, e.operator}] = true
		}
	}
	for _, protocol := range protocols {
		for name := range operators {
			if !seen[[2]string{protocol, name}] {
				t.Errorf("no seed applies %s to %s", name, protocol)
			}
		}
	}
}

func TestSomeRoundsWithholdSignaturesAndTheOthersUseTheLocalProtocol(t *testing.T) {
	dialects := map[string]Dialect{"votes": {Signatures: true}, "log": {Local: func([]byte) error { return nil }}}
	seen := map[string]int{}
	for seed := range uint64(200) {
		for r := range plan(seed, []string{"votes", "log"}, dialects) {
			for _, e := range r.episodes {
				if e.direction == "opened" && e.victims == everybody && e.share == 1 {
					seen[e.protocol+" "+e.operator]++
				}
			}
			break
		}
	}
	if seen["votes drop"] < 40 || seen["log endless"] < 30 {
		t.Errorf("200 seeds begin with %v", seen)
	}
}

// recorder ends the episode once it has been written to often enough.
type recorder struct {
	local
	wire   bytes.Buffer
	writes int
	end    context.CancelFunc
}

func (r *recorder) Write(b []byte) (int, error) {
	if r.writes--; r.writes == 0 {
		r.end()
	}
	return r.wire.Write(b)
}

// sent is what a stream carries after its hello if the node writes one frame in small pieces.
func sent(t *testing.T, operator, direction string, f frame) []byte {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	a, conn := new(Adversary), &recorder{writes: 4, end: cancel}
	if operator == "stall" {
		conn.writes = 3
	}
	a.corpus.add("p", true, frame{body: []byte("earlier")})
	a.active.Store("p", &performance{
		episode: episode{protocol: "p", direction: direction, victims: everybody, operator: operator, share: 1, size: 200, seed: 1},
		Config:  &Config{Peers: func() []string { return nil }, Did: func() {}},
		corpus:  &a.corpus, ctx: ctx, filler: make([]byte, 200), frames: rate.NewLimiter(rate.Inf, 1), bytes: rate.NewLimiter(rate.Inf, 1),
	})
	tap, hello := a.Tap(conn, "peer", "p", true), frame{body: []byte("hello")}.encode()
	for piece := range slices.Chunk(slices.Concat(hello, f.encode()), 3) {
		_, _ = tap.Write(piece) // some operators end the stream
	}
	rest, greeted := bytes.CutPrefix(conn.wire.Bytes(), hello)
	if !greeted {
		t.Errorf("%s has changed the hello", operator)
	}
	return rest
}

func TestEveryOperatorChangesWhatIsSentAndOnlyInItsDirection(t *testing.T) {
	f := frame{body: []byte(`{"seq":7}`)}
	for _, name := range operatorNames {
		if got := sent(t, name, "opened", f); !bytes.Equal(got, f.encode()) {
			t.Errorf("%s on opened streams made a served one carry %q", name, got)
		}
		if name == "delay" || name == "replay" { // which may send the same bytes
			continue
		}
		if got := sent(t, name, "served", f); bytes.Equal(got, f.encode()) {
			t.Errorf("%s changes nothing", name)
		}
	}
}

func TestAFrameThatIsTooLargeToRememberIsSkipped(t *testing.T) {
	s, small := splitter{limit: 20}, frame{body: []byte("small")}
	var got []string
	for piece := range slices.Chunk(slices.Concat(small.encode(), frame{body: make([]byte, 100)}.encode(), small.encode()), 7) {
		_ = s.split(piece, func(f frame) error { got = append(got, string(f.body)); return nil })
	}
	if !slices.Equal(got, []string{"small", "small"}) {
		t.Errorf("got %q", got)
	}
}

func TestEveryFieldOfAMessageIsChangedBySomeSeed(t *testing.T) {
	type message struct {
		term    uint64
		granted bool
		root    [4]byte
		entries []*struct{ data []byte }
		at      time.Time
	}
	fresh := func() *message { return &message{entries: []*struct{ data []byte }{{[]byte("x")}}} }
	changed := map[string]bool{}
	for seed := range uint64(100) {
		m := fresh()
		changeField(rand.New(rand.NewPCG(seed, 0)), m)
		for name, differs := range map[string]bool{
			"term": m.term != 0, "granted": m.granted, "root": m.root != [4]byte{}, "count": len(m.entries) != 1,
			"data": len(m.entries) == 1 && !reflect.DeepEqual(m.entries, fresh().entries), "at": !m.at.IsZero(),
		} {
			changed[name] = changed[name] || differs
		}
	}
	if want := map[string]bool{"term": true, "granted": true, "root": true, "count": true, "data": true, "at": false}; !maps.Equal(changed, want) {
		t.Errorf("changed: %v", changed)
	}
}
