package backup

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klauspost/compress/zstd"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// cluster is the state of one voter after one empty entry, and the header of its backup.
type cluster struct {
	testing.TB
	store  *store.Store
	header Header
	head   attest.Head
	files  iter.Seq[[]byte]
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func key(name string) sign.Key {
	sum := canon.Hash([]byte(name))
	return must(sign.KeyFromSeed(sum[:]))
}

func newCluster(t testing.TB) *cluster {
	g := membership.Genesis{V: 1, Name: "test", CreatedAt: "2026-01-01T00:00:00.000Z",
		Nonce: membership.Nonce(fsm.Version, make([]byte, 16)), Params: membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: key("op").Public().JWK()}},
		Voters:    []membership.Voter{{Node: key("node").Public().PeerID(), Operator: "op", PBFTKey: key("pbft").Public().X(), AttestKey: key("attest").Public().X()}}}
	if err := g.SignBy(key("op")); err != nil {
		t.Fatal(err)
	}
	c := &cluster{TB: t, store: must(store.Open(t.TempDir()))}
	t.Cleanup(func() { _ = c.store.Close() })
	f := must(standard.New(nil, nil, 0))
	c.update(func(tx machine.Tx) error {
		if err := standard.Init(f, tx, g); err != nil {
			return err
		}
		out, err := f.Apply(tx, fsm.Decode(fsm.Entry{Genesis: [32]byte(must(hex.DecodeString(g.Hash()))), Epoch: 1}.Encode()))
		c.head = attest.Head{Size: out.Checkpoint.Size, Root: out.Checkpoint.Root}
		return err
	})
	c.header = Header{Genesis: g, Log: proof.Log{Path: []pbft.Digest{}}}
	c.attest(c.head, "attest")
	return c
}

func (c *cluster) update(f func(machine.Tx) error) {
	c.Helper()
	if err := c.store.Update(f); err != nil {
		c.Fatal(err)
	}
}

// attest puts a checkpoint into the header, signed with the named key.
func (c *cluster) attest(head attest.Head, by string) {
	voters := attest.NewVoters(c.header.Genesis.Hash(), must(pbft.NewCommittee(must(membership.Attesters(1, c.header.Genesis.Voters)))))
	s := attest.Statement{View: attest.View{Epoch: 1}, Kind: attest.Final, Head: head}
	c.header.Log.Note = voters.Note(&attest.Certificate{Statement: s, Votes: []attest.Vote{{Signature: voters.Sign(s, 0, key(by).Private()).Signed().Signature}}})
}

// file is a backup that the named key signs.
func (c *cluster) file(by string) []byte {
	snapshot := must(c.store.Snapshot())
	defer snapshot.Release()
	var out bytes.Buffer
	if err := Write(&out, c.header, key(by), snapshot.Stream, c.files); err != nil {
		c.Fatal(err)
	}
	return out.Bytes()
}

// refusal is the message with which Verify refuses a file as bad_backup, or "".
func refusal(file []byte) string {
	_, err := Verify(bytes.NewReader(file))
	if r, ok := machine.IsRefusal(err); ok && r.Code == CodeBadBackup {
		return r.Message
	}
	return ""
}

func segment(number uint64) *archive.Segment {
	return &archive.Segment{Number: number, Leaves: []archive.Item{archive.ItemOf([]byte("leaf"))}}
}

// archive logs a [segment] for each of the files that the backup is to hold. nil is a missing file.
func (c *cluster) archive(segments ...*archive.Segment) {
	files := make([][]byte, len(segments))
	for i, s := range segments {
		c.update(func(tx machine.Tx) error {
			return machine.Save(tx, fmt.Sprintf("%s%020d", segmentKey, i+1), retention.Logged{Archived: segment(uint64(i + 1)).Describe()})
		})
		if s != nil {
			files[i] = must((&archivefile.File{Segment: s}).Encode())
		}
	}
	c.files = slices.Values(files)
}

func TestANodeCannotSignABackupWithAnotherArchiveFile(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.archive(segment(2))
	if got := refusal(c.file("node")); !strings.Contains(got, "archive file 1") {
		t.Errorf("got %q, want a refusal of the file", got)
	}
}

func TestCompressedBackupsAreReadOrNamed(t *testing.T) {
	t.Parallel()
	file := newCluster(t).file("node")
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	must(w.Write(file))
	must(0, w.Close())
	for _, packed := range [][]byte{zipped.Bytes(), must(zstd.NewWriter(nil)).EncodeAll(file, nil)} {
		if _, err := Verify(bytes.NewReader(packed)); err != nil || refusal(packed[:len(packed)-1]) == "" {
			t.Errorf("%.4q: got %v, want it read, and refused when it is cut", packed, err)
		}
	}
	if got := refusal([]byte("\xfd7zXZ\x00\x00\x04")); got != "the file is compressed with xz" {
		t.Errorf("got %q, want the format's name", got)
	}
}

func TestEveryChangedMissingOrExtraByteFailsVerification(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.archive(segment(1), nil)
	file := c.file("node")
	v, err := Verify(bytes.NewReader(file))
	if err != nil || len(v.Archived) != 2 || len(v.Needs) != 1 || v.Needs[0].Segment != 2 || v.Head.Size != c.head.Size || v.Epoch != 1 || v.Signers != 1 {
		t.Fatalf("the unchanged backup: %+v, %v", v, err)
	}
	for i := range file {
		changed := bytes.Clone(file)
		changed[i] ^= 1 << (i % 8)
		if refusal(changed) == "" || refusal(file[:i]) == "" {
			t.Fatalf("a backup that is changed or cut at byte %d of %d is not refused", i, len(file))
		}
	}
	for _, extra := range []string{"\n", "x", strings.Repeat("\n", 2*maxSignature)} {
		if refusal(append(bytes.Clone(file), extra...)) == "" {
			t.Errorf("a backup followed by %.8q is not refused", extra)
		}
	}
}

// rewrite changes the first value under a prefix of the state's keys.
func (c *cluster) rewrite(prefix, old, now string) {
	c.update(func(tx machine.Tx) error {
		keys, _, err := machine.Page(tx, prefix, "", 1)
		if err != nil {
			return err
		}
		k := []byte(prefix + keys[0])
		return tx.Put(k, bytes.Replace(must(tx.Get(k)), []byte(old), []byte(now), 1))
	})
}

func TestANodeCannotSignABackupWithAnotherLog(t *testing.T) {
	t.Parallel()
	for want, forge := range map[string]func(*cluster){
		"the log's root":     func(c *cluster) { c.rewrite("e", "genesis", "genesys") },
		"stored Merkle tree": func(c *cluster) { c.rewrite("n", "", "x") },
		"leaf 0 is missing": func(c *cluster) {
			c.update(func(tx machine.Tx) error { return tx.Delete([]byte("e\x00\x00\x00\x00\x00\x00\x00\x00")) })
		},
		"last entry":             func(c *cluster) { c.rewrite("h", `"seq":1`, `"seq":2`) },
		"of this cluster":        func(c *cluster) { c.header.Genesis.Name = "another" },
		"did not have this root": func(c *cluster) { c.attest(attest.Head{Size: c.head.Size}, "attest") },
		"signature":              func(c *cluster) { c.attest(c.head, "node") },
	} {
		c := newCluster(t)
		forge(c)
		if got := refusal(c.file("node")); !strings.Contains(got, want) {
			t.Errorf("got %q, want a refusal with %q", got, want)
		}
	}
}

func TestTheStaleMarkCannotBeRemoved(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	fresh := c.file("node")
	c.header.Stale = true
	stale := c.file("node")
	signature := func(file []byte) int { return bytes.LastIndex(file, []byte("eyJhbGciOi")) }
	if refusal(stale) != "" || refusal(append(fresh[:signature(fresh)], stale[signature(stale):]...)) == "" {
		t.Error("want the stale backup verified, and its signature refused under another header")
	}
}

func TestOnlyAMemberCanSignABackup(t *testing.T) {
	t.Parallel()
	if got := refusal(newCluster(t).file("stranger")); !strings.Contains(got, "not a member") {
		t.Errorf("a stranger's backup: %q", got)
	}
	scan := newLeafScan(Header{Node: "n"})
	for _, step := range []struct {
		leaf   fsm.Record
		member bool
	}{
		{fsm.Record{Type: "agora.proposed", Subject: "n"}, false},
		{fsm.Record{Type: "membership.joined", Subject: "m", Data: []byte(`{"subject":"n"}`)}, false},
		{fsm.Record{Type: "membership.joined", Subject: "n"}, true},
		{fsm.Record{Type: "membership.removed", Subject: "n"}, false},
	} {
		if scan.add(canon.MustMarshal(step.leaf)); scan.member != step.member {
			t.Errorf("after %s of %s: member is %v", step.leaf.Type, step.leaf.Subject, scan.member)
		}
	}
}

func TestAFailedReadIsNotBlamedOnTheBackup(t *testing.T) {
	t.Parallel()
	file, broken := newCluster(t).file("node"), errors.New("input/output error")
	if _, err := Verify(io.MultiReader(bytes.NewReader(file[:len(file)/2]), iotest.ErrReader(broken))); !errors.Is(err, broken) {
		t.Errorf("got %v, want %v", err, broken)
	}
}

func FuzzVerify(f *testing.F) {
	c := newCluster(f)
	c.archive(segment(1), nil)
	file := c.file("node")
	f.Add(file)
	f.Add([]byte("\x1f\x8b\x08"))
	f.Add([]byte("\x28\xb5\x2f\xfd"))
	f.Add([]byte(magic + "\x00\x00\x00\x05{}\n{}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		var plain []byte
		if r, err := decompress(bufio.NewReader(bytes.NewReader(text))); err == nil {
			if plain, err = io.ReadAll(io.LimitReader(r, 1<<20)); err != nil {
				plain = nil
			}
		}
		if refused := refusal(text) != ""; refused == bytes.Equal(plain, file) {
			t.Errorf("refused: %v, but only the original is a backup", refused)
		}
	})
}
