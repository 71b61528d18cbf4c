package raftpath

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// spoil changes a text wherever a file has it, in place.
func spoil(t *testing.T, path, text string) {
	t.Helper()
	file, err := os.ReadFile(path)
	if noError(t, err); !bytes.Contains(file, []byte(text)) {
		t.Fatalf("%s lacks %q", path, text)
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	noError(t, err)
	_, err = f.Write(bytes.ReplaceAll(file, []byte(text), []byte(strings.ToUpper(text))))
	noError(t, err, f.Close())
}

func TestAVoterWithADamagedLogFollowsUntilTheNextGroup(t *testing.T) {
	for _, found := range []string{"by Replay", "by Begin", "while Raft runs"} {
		t.Run(found, func(t *testing.T) {
			d := newDriven(t, 3, quick)
			d.attest("attested", d.nodes...)
			ordered := d.order("payment", d.nodes...)
			x, first := d.followers()[0], d.group(1, 0, wire.LogHead{})
			path := filepath.Join(x.dir, first.dirName(), raftlog.RaftFile)
			if found == "while Raft runs" {
				l := x.path.running().disk.Logs
				last, _ := l.LastIndex()
				noError(t, l.DeleteRange(0, 0)) // moves the entries to raft.db, and out of the cache
				spoil(t, path, "payment")
				_ = l.GetLog(last, new(raft.Log))
				eventually(t, "Raft to stop", func() bool { return x.path.running() == nil })
			} else {
				x.kill()
				spoil(t, path, "payment")
				if x.start(); found == "by Replay" && x.replays(ordered) {
					t.Error("a damaged entry was replayed")
				}
				d.begin(first, x)
			}
			if why := x.path.LogDamage(); x.path.running() != nil || !strings.Contains(why, "checksum") {
				t.Fatalf("Raft runs, or the reason is %q", why)
			}
			d.attested.Store(ordered.Size)
			for _, y := range d.nodes {
				y.path.Finalize(ordered.Size)
			}
			eventually(t, "the attested entry to be fetched", func() bool { return x.finalHas("payment") })
			d.begin(d.group(1, 1, ordered), d.nodes...)
			if d.order("later", d.nodes...); x.path.running() == nil || x.path.LogDamage() != "" || x.path.Fatal() != nil {
				t.Errorf("the next group has not healed the node: %q, %v", x.path.LogDamage(), x.path.Fatal())
			}
		})
	}
}

func TestADamagedDumpIsDeletedAndASoundOneStays(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	for seq, action := range []string{"sound", "payment"} {
		d.attest(action, x)
		snapshot, err := x.store.SnapshotFinal()
		noError(t, err)
		resume := x.path.dumps.Stall()
		noError(t, x.path.dumps.Write(&dumps.Dump{Seq: uint64(seq)}, snapshot))
		resume()
		snapshot.Release()
	}
	x.kill()
	paths, _ := filepath.Glob(filepath.Join(x.dir, "dumps", "*"))
	file, err := os.ReadFile(paths[1])
	noError(t, err)
	file[len(file)-16]++ // in the hash, which does not compress
	noError(t, os.WriteFile(paths[1], file, 0o600))
	x.start()
	eventually(t, "the damaged dump to be deleted", func() bool { _, err := os.Stat(paths[1]); return err != nil })
	sound, err := os.Open(paths[0])
	noError(t, err)
	defer sound.Close()
	var stream []byte
	noError(t, dumps.ReadStream(sound, func(r io.Reader, size int64) (err error) {
		if stream, err = io.ReadAll(r); size != int64(len(stream)) {
			t.Errorf("the header says %d bytes, the stream has %d", size, len(stream))
		}
		return err
	}))
	noError(t, os.WriteFile(paths[0], stream, 0o600)) // as data format 2 stored it
	kept, _ := dumps.ParseDump(filepath.Base(paths[0]))
	noError(t, x.path.dumps.Verify(kept))
}

func TestOnlyMoreVotersThanMayLieRefuteFinalState(t *testing.T) {
	d := newDriven(t, 4, patient)
	f := &catchup.Follower{Client: d.nodes[0].path.fetcher}
	for _, peer := range []string{d.nodes[1].id, d.nodes[1].id, "an observer"} {
		f.Refuted(peer)
	}
	if err := d.nodes[0].path.Fatal(); err != nil {
		t.Fatalf("one voter was enough: %v", err)
	}
	if f.Refuted(d.nodes[2].id); code(d.nodes[0].path.Fatal()) != CodeContradicted {
		t.Errorf("got %v, want %s", d.nodes[0].path.Fatal(), CodeContradicted)
	}
}
