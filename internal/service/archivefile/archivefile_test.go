package archivefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func refused(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == CodeBadArchive
}

// segment has the events and the records of the Agora rounds ada/a and ada/b, and a proposal with the id of the first.
func segment() *archive.Segment {
	s := &archive.Segment{Number: 1, First: 5}
	for _, subject := range []archive.Subject{{Kind: "agora", ID: "ada/a"}, {Kind: "agora", ID: "ada/b"}, {Kind: "acp", ID: "ada/a"}} {
		s.Leaves = append(s.Leaves, archive.ItemOf(canon.MustMarshal(fsm.Record{Type: subject.Kind + ".ended", Subject: subject.ID, Data: json.RawMessage(`"text"`)})))
		d := archive.Decision{Subject: subject, Ended: 7, Pairs: []archive.Pair{{Key: []byte("key"), Value: []byte("text")}, {Key: []byte("empty"), Value: []byte{}}}}
		s.Decisions = append(s.Decisions, archive.ItemOf(d.Encode()))
	}
	return s
}

var anyProof = (&proof.Proof{V: proof.Version, Links: []proof.Leaf{}}).Encode()

// logs is a check that finds every proof to show this event.
func logs(eventType string, data any) func(*proof.Proof) (*proof.Checked, error) {
	return func(*proof.Proof) (*proof.Checked, error) {
		return &proof.Checked{Record: &fsm.Record{Type: eventType, Data: canon.MustMarshal(data)}}, nil
	}
}

func TestOnlyTheLoggedSegmentVerifies(t *testing.T) {
	t.Parallel()
	check := logs(archive.ArchivedEvent, segment().Describe())
	_, err := (&File{anyProof, segment()}).Verify(check)
	must(t, err)
	for name, change := range map[string]func(*File){
		"a changed leaf":     func(f *File) { f.Segment.Leaves[0] = archive.ItemOf([]byte("other")) },
		"a missing decision": func(f *File) { f.Segment.Decisions = f.Segment.Decisions[1:] },
		"another number":     func(f *File) { f.Segment.Number++ },
		"other indexes":      func(f *File) { f.Segment.First++ },
		"no proof":           func(f *File) { f.Proof = nil },
		"a decision as a leaf": func(f *File) {
			f.Segment.Leaves, f.Segment.Decisions = append(f.Segment.Leaves, f.Segment.Decisions[0]), f.Segment.Decisions[1:]
		},
	} {
		f := &File{anyProof, segment()}
		change(f)
		if _, err := f.Verify(check); !refused(err) {
			t.Errorf("%s: got %v, want bad_archive", name, err)
		}
	}
	if _, err := (&File{anyProof, segment()}).Verify(logs("acp.submitted", segment().Describe())); !refused(err) {
		t.Errorf("another event with the same data: got %v, want bad_archive", err)
	}
}

func TestADirectoryErasesOneDecisionAndKeepsTheRoot(t *testing.T) {
	t.Parallel()
	d, logged := At(t.TempDir()+"/archive"), segment().Describe()
	if _, err := d.Load(logged); !errors.Is(err, fs.ErrNotExist) || d.Has(1) {
		t.Fatalf("got %v, want no file", err)
	}
	logged.Content = segment().Encode()
	write := d.Stage(logged.Content)
	_, err := d.Load(logged)
	must(t, errors.Join(err, write(), d.Prove(logged, anyProof)))
	leftover := d.file(1, true) + ".new"
	must(t, os.WriteFile(leftover, nil, 0o600))

	must(t, d.Erase([]archive.Erasure{{Subject: archive.Subject{Kind: "agora", ID: "ada/x"}, FormerIDs: []string{"none"}}, {Subject: archive.Subject{Kind: "agora", ID: "ada/a"}}}))
	text, err := d.Load(logged)
	must(t, err)
	s, err := archive.DecodeSegment(text)
	must(t, err)
	texts := func(items []archive.Item) (has []bool) {
		for _, item := range items {
			has = append(has, item.Text != nil)
		}
		return has
	}
	if want := []bool{false, true, true}; !slices.Equal(texts(s.Leaves), want) || !slices.Equal(texts(s.Decisions), want) {
		t.Errorf("texts of leaves %v and decisions %v, want %v", texts(s.Leaves), texts(s.Decisions), want)
	}
	if unproven, _ := d.Unproven(); len(unproven) > 0 {
		t.Errorf("%v still wait for a proof", unproven)
	}
	if _, err := os.Stat(leftover); err == nil {
		t.Error("an interrupted write is still there")
	}
	partial := &File{Segment: s}
	if partial.Complete(&File{Segment: segment()}); !bytes.Equal(partial.Segment.Encode(), logged.Content) {
		t.Error("a whole copy did not complete the file")
	}
}

func TestADamagedOrForeignFileIsNotLoaded(t *testing.T) {
	t.Parallel()
	other := segment()
	other.Leaves = other.Leaves[1:]
	d := At(t.TempDir())
	must(t, d.Add(other))
	if _, err := d.Load(segment().Describe()); !refused(err) || !refused(d.Prove(segment().Describe(), anyProof)) {
		t.Errorf("another segment: got %v, want bad_archive", err)
	}
	text, err := d.Bytes(1)
	must(t, err)
	text[len(text)/2] ^= 1
	must(t, os.WriteFile(d.file(1, false), text, 0o600))
	if _, err := d.Load(other.Describe()); !refused(err) || !refused(d.Erase(nil)) {
		t.Errorf("a changed bit: got %v, want bad_archive from reads and erasures", err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(segment().Encode())
	f.Fuzz(func(t *testing.T, content []byte) {
		_, _ = Read(bytes.NewReader(content))
		s, err := archive.DecodeSegment(content)
		if err != nil {
			return
		}
		if !bytes.Equal(s.Encode(), content) {
			t.Error("a segment has two encodings")
		}
		file := &File{Segment: s}
		_, _ = file.Events()
		_, _ = file.Decisions()
	})
}

func TestAnErasureLeavesLaterEventsAlone(t *testing.T) {
	t.Parallel()
	s := &archive.Segment{Number: 1}
	for _, seq := range []uint64{9, 10} {
		s.Leaves = append(s.Leaves, archive.ItemOf(canon.MustMarshal(fsm.Record{Seq: seq, Type: "registry.device_added", Subject: "pat", Data: json.RawMessage(`{"name":"phone"}`)})))
	}
	(&File{Segment: s}).Erase([]archive.Erasure{{Subject: archive.Subject{Kind: archive.Principal, ID: "pat"}, Seq: 9}})
	if s.Leaves[0].Text != nil || s.Leaves[1].Text == nil {
		t.Errorf("got %q and %q, want the later text only", s.Leaves[0].Text, s.Leaves[1].Text)
	}
}
