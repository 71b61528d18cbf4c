package bftpath

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/pbft"
)

// logged is a log that tests read while it grows.
type logged struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logged) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logged) lines(what string) (out []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(l.text.String()) {
		if strings.Contains(line, what) {
			out = append(out, line)
		}
	}
	return out
}

// commitOf is a member's commit to a value of an instance, signed by key.
func commitOf(signer int, id, value string, key int) []byte {
	in := testInstance(id)
	v := pbft.Vote{Key: in.Key(), Phase: pbft.Commit, Digest: testDigest(value)}
	return pbft.Sign(in.Domain(), signer, []pbft.Vote{v}, testKey(key)).Encode()
}

func TestWhatOnePeerSendsDoesNotFillTheLogOfAnother(t *testing.T) {
	c := newCluster(t, 4)
	log := &logged{}
	c.config = func(_ int, cfg *Config) {
		cfg.Timeout = 1 << 20
		cfg.Log = slog.New(slog.NewTextHandler(log, nil))
		noTicks(0, cfg)
	}
	d := c.start(0, true)
	c.open("round", 0)
	in := testInstance("round")
	unjustified := pbft.Vote{Key: in.Key(), View: 1, Phase: pbft.ViewChange, Prepared: 1, Digest: testDigest("round"), Proof: []byte("none")}
	kinds := map[string][]byte{
		"a frame is refused":       commitOf(3, "round", "round", 2),
		"a vote is refused":        pbft.Sign(in.Domain(), 3, []pbft.Vote{unjustified}, testKey(3)).Encode(),
		"a certificate is refused": (&pbft.Certificate{Instance: in, Digest: testDigest("round")}).Encode(),
	}
	for range 2 * loglimit.Burst {
		for _, m := range kinds {
			d.Deliver(nodeName(3), m)
		}
		awaitTaken(t, d)
	}
	d.Deliver(nodeName(2), commitOf(2, "round", "round", 3))
	await(t, "another peer has a line of its own", func() bool { return len(log.lines("peer="+nodeName(2))) == 1 })
	for what := range kinds {
		if got := len(log.lines(`"` + what + `" peer=` + nodeName(3))); got != loglimit.Burst {
			t.Errorf("%q has %d lines", what, got)
		}
	}
}

func TestAPeerCausesOnlySoManySignatureChecksInASecond(t *testing.T) {
	d := still()
	d.cfg.Tick = time.Second
	if err := d.StartInstance(testInstance("x"), testCommittee(4), testDigest("x")); err != nil {
		t.Fatal(err)
	}
	d.loop.closing = true // it has no journal
	verified := func(signer, times int) uint64 {
		before, forged := d.stats.Verified, commitOf(signer, "x", "x", 1)
		for range times {
			d.Deliver(nodeName(signer), forged)
			d.loop.work()
		}
		return d.stats.Verified - before
	}
	if got := verified(3, 200); got == 0 || got > uint64(peerwork.VoteChecks.PerSecond/forgeryChecks)+1 {
		t.Errorf("%d forged frames were verified", got)
	}
	if verified(2, 1) != 1 {
		t.Error("another peer's frame was dropped")
	}
	if d.loop.tick(); verified(3, 1) != 1 {
		t.Error("the allowance was not renewed")
	}
}

func TestEarlyFramesOfManyPeersAreBoundedTogether(t *testing.T) {
	var e early
	e.init()
	e.keep(&arrival{peer: "honest", size: 100, frame: frameOf(2, "round", 0)})
	flood := frameOf(1, "unknown", 0)
	for k := range 400 {
		e.keep(&arrival{peer: fmt.Sprint("observer", k%100), size: 1 << 20, frame: flood})
	}
	if held := len(e.take(testInstance("unknown").Key())); held > maxEarlyOfAll>>20 || e.bytes != 100 {
		t.Errorf("%d MiB were held, and %d bytes of the honest peer", held, e.bytes)
	}
}

func TestCertificatesAreTakenFromVotersOnly(t *testing.T) {
	d := still()
	text := (&pbft.Certificate{Instance: testInstance("x"), Digest: testDigest("x")}).Encode()
	d.Deliver(nodeName(1), text) // no committee is known yet
	if err := d.StartInstance(testInstance("x"), testCommittee(4), testDigest("x")); err != nil {
		t.Fatal(err)
	}
	before := len(d.inbox)
	d.Deliver("observer", text)
	if s := d.Stats(); len(d.inbox) != before || s.Dropped != 2 || s.Received != 0 {
		t.Errorf("an observer's certificate is taken: %+v", s)
	}
	d.Deliver(nodeName(3), text)
	if s := d.Stats(); len(d.inbox) != before+1 || s.Dropped != 2 || s.Received != 1 {
		t.Errorf("a voter's certificate is not taken: %+v", s)
	}
}
