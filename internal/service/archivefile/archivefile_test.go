package archivefile

import (
	"bytes"
	"encoding/json"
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
