package bftpath

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/pbft"
)

func TestTheTraceHasEveryVoteSentBeforeItIsReceived(t *testing.T) {
	var text bytes.Buffer
	log := slog.New(slog.NewJSONHandler(&text, &slog.HandlerOptions{Level: slog.LevelDebug}))
	c := newCluster(t, 4)
	c.config = func(i int, cfg *Config) { cfg.Log = log.With("node", nodeName(i)) }
	c.startAll()
	c.open("round", 0, 1, 2, 3)
	c.awaitDecision("round", 0, 1, 2, 3)
	for i := range 4 {
		c.stop(i)
	}
	type record struct {
		Node, Step, Key, Message, Peer string
		View                           uint64
	}
	var earlier []record
	steps := map[string]int{}
	for line := range bytes.Lines(text.Bytes()) {
		var r record
		if err := json.Unmarshal(line, &r); err != nil {
			t.Fatal(err)
		}
		send := record{Node: r.Peer, Step: "send", Key: r.Key, Message: r.Message, View: r.View}
		if r.Message == "certificate" {
			send.Peer = r.Node
		}
		if r.Step == "receive" && !slices.Contains(earlier, send) {
			t.Errorf("nobody has sent %+v", r)
		}
		earlier = append(earlier, r)
		steps[r.Step]++
	}
	if steps["start"] != 4 || steps["decide"] != 4 || steps["receive"] < 8 {
		t.Error(steps)
	}
}

func TestTheTraceAllocatesNothingWhenItIsOff(t *testing.T) {
	l, in := &loop{d: &Driver{log: slog.New(slog.DiscardHandler)}}, testInstance("round")
	frame := pbft.Sign(in.Domain(), 0, []pbft.Vote{{Phase: pbft.Commit}}, testKey(0))
	start, cert := &startCommand{instance: in}, &pbft.Certificate{Instance: in}
	if n := testing.AllocsPerRun(10000, func() {
		l.traceStart(start)
		l.traceFrame("send", "", frame)
		l.traceCertificate("decide", "", cert)
	}); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
