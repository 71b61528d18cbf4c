package demo_test

import (
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

var record = flag.Bool("record", false, "record the demo's log anew in testdata")

const (
	recordedLog  = "testdata/demo.log"
	recordedHead = "testdata/demo.head.json"
)

// readLog reads the first entries that a stopped node has stored.
func readLog(t *testing.T, s *store.Store, count uint64) (entries [][]byte) {
	t.Helper()
	for seq := uint64(1); seq <= count; seq++ {
		entry, err := s.Record(seq)
		if err != nil || entry == nil {
			t.Fatalf("entry %d is not stored (%v)", seq, err)
		}
		entries = append(entries, entry)
	}
	return entries
}

// replayed checks that the log of a stopped node replays to the head of its
// state, and records it if asked to.
func replayed(t *testing.T, dir string) {
	t.Helper()
	s, err := store.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var want fsm.Head
	if err := s.View(func(tx machine.Tx) (err error) { want, err = fsm.ReadHead(tx); return err }); err != nil {
		t.Fatal(err)
	}
	g, err := node.LoadGenesis(dir)
	if err != nil {
		t.Fatal(err)
	}
	entries := readLog(t, s, want.Seq)
	head, err := standard.Replay(standard.NewMemory(), g, entries)
	if err != nil {
		t.Fatal(err)
	}
	if head != want {
		t.Fatalf("the log replays to %+v, the node had %+v", head, want)
	}
	if !*record {
		return
	}
	text, err := json.MarshalIndent(head, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll("testdata", 0o755); err != nil {
		t.Fatal(err)
	}
	for path, content := range map[string][]byte{recordedLog: standard.EncodeRecording(g, entries), recordedHead: append(text, '\n')} {
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestARecordedLogReplaysToTheSameHead(t *testing.T) {
	if *record {
		t.Skip("being recorded")
	}
	raw, err := os.ReadFile(recordedLog)
	if err != nil {
		t.Fatal(err)
	}
	g, entries, err := standard.DecodeRecording(raw)
	if err != nil {
		t.Fatal(err)
	}
	head, err := standard.Replay(standard.NewMemory(), g, entries)
	if err != nil {
		t.Fatal(err)
	}
	var want fsm.Head
	text, err := os.ReadFile(recordedHead)
	if err == nil {
		err = json.Unmarshal(text, &want)
	}
	if err != nil {
		t.Fatal(err)
	}
	if head != want {
		t.Fatalf("got %+v, want %+v; if the rules were changed on purpose, raise fsm.Version and run with -record", head, want)
	}
}
