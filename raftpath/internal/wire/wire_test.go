package wire

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
)

// These tests check that peers may send any bytes, and that sound frames survive a round trip.

func sampleAppend() *guard.Append {
	return &guard.Append{Term: 3, Prev: 7, PrevTerm: 2, Commit: 6, Entries: []*raft.Log{
		{Index: 8, Term: 2, Type: raft.LogCommand, Data: []byte("x"), AppendedAt: time.Unix(0, 99)},
		{Index: 9, Term: 3, Type: raft.LogNoop, Data: []byte{}},
		{Index: 10, Term: 3, Type: raft.LogCommand, Data: []byte("y")},
	}}
}

func TestWhatTheWireCannotSay(t *testing.T) {
	good := sampleAppend()
	if m, err := DecodeAppend(EncodeAppend(good)[1:]); err != nil || !reflect.DeepEqual(m, good) {
		t.Fatalf("%v\n%+v\n%+v", err, m, good)
	}
	for name, spoil := range map[string]func(*guard.Append){
		"term 0":                          func(m *guard.Append) { m.Term = 0 },
		"a term beyond all bounds":        func(m *guard.Append) { m.Term = 1<<64 - 1 },
		"a previous entry without a term": func(m *guard.Append) { m.PrevTerm = 0 },
		"a previous term above the term":  func(m *guard.Append) { m.PrevTerm = 4; m.Entries = nil },
		"an entry of a later term":        func(m *guard.Append) { m.Entries[2].Term = 4 },
		"terms that go back":              func(m *guard.Append) { m.Entries[0].Term = 1 },
		"a deprecated type of entry":      func(m *guard.Append) { m.Entries[0].Type = raft.LogAddPeerDeprecated },
		"an unknown type of entry":        func(m *guard.Append) { m.Entries[0].Type = 200 },
		"a noop with data":                func(m *guard.Append) { m.Entries[1].Data = []byte("x") },
		"a change of the voters": func(m *guard.Append) {
			m.Entries[2].Type, m.Entries[2].Data = raft.LogConfiguration, raft.EncodeConfiguration(ConfigurationOf([]string{"a"}))
		},
		"an entry that is too large": func(m *guard.Append) { m.Entries[0].Data = make([]byte, MaxEntryBytes+1) },
	} {
		m := sampleAppend()
		spoil(m)
		if _, err := DecodeAppend(EncodeAppend(m)[1:]); err == nil {
			t.Errorf("%s was taken", name)
		}
	}
	if _, err := DecodeAppend(append(EncodeAppend(good)[1:], 0)); err == nil {
		t.Error("a byte too many was taken")
	}
	// Indexes are not part of it: a gap cannot be said.
	gap := sampleAppend()
	gap.Entries[1].Index = 12
	if m, err := DecodeAppend(EncodeAppend(gap)[1:]); err != nil || m.Entries[1].Index != 9 {
		t.Errorf("a gap: %v", err)
	}
}

func TestRepliesAndRefusalsComeBackAsTheyWere(t *testing.T) {
	a := &raft.AppendEntriesResponse{Term: 3, LastLog: 9, Success: true, NoRetryBackoff: true}
	if b, err := ParseReply(EncodeAppendReply(a)); err != nil {
		t.Error(err)
	} else if got, err := DecodeAppendReply(b); err != nil || !reflect.DeepEqual(got, a) {
		t.Errorf("%+v, %v", got, err)
	}
	if b, err := ParseReply(EncodeVoteReply(3, true)); err != nil {
		t.Error(err)
	} else if term, granted, err := DecodeVoteReply(b); err != nil || term != 3 || !granted {
		t.Errorf("%d, %v, %v", term, granted, err)
	}
	_, err := ParseReply(RefusalReply(machine.Refuse("some_code", "", "because")))
	if r, ok := machine.IsRefusal(err); !ok || r.Code != "some_code" || r.Message != "because" {
		t.Errorf("%v", err)
	}
	if _, err := ParseReply(RefusalReply(ErrFrame)); code(err) != CodeNotReady {
		t.Errorf("%v", err)
	}
}

// FuzzRaftFrames: no frame does more than fail, and what is accepted has one
// spelling.
func FuzzRaftFrames(f *testing.F) {
	f.Add(EncodeAppend(sampleAppend()))
	f.Add(EncodeAppend(&guard.Append{Term: 1}))
	f.Add(EncodeVote(&guard.Vote{Term: 2, LastIndex: 1, LastTerm: 1, Pre: true}))
	f.Add(Offer{2, Anchor{3, 1, 2}}.Encode())
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) == 0 {
			return
		}
		var again []byte
		switch b[0] {
		case KindAppend:
			if m, err := DecodeAppend(b[1:]); err == nil {
				again = EncodeAppend(m)
				if m2, err := DecodeAppend(again[1:]); err != nil || !reflect.DeepEqual(m, m2) {
					t.Fatalf("%+v became %+v, %v", m, m2, err)
				}
				return // varints may be longer than need be
			}
		case KindVote:
			if m, err := DecodeVote(b[1:]); err == nil {
				again = EncodeVote(m)
				if m2, err := DecodeVote(again[1:]); err != nil || !reflect.DeepEqual(m, m2) {
					t.Fatalf("%+v became %+v, %v", m, m2, err)
				}
				return
			}
		case KindOffer:
			if m, err := DecodeOffer(b[1:]); err == nil && !bytes.Equal(m.Encode(), b) {
				t.Fatalf("%+v has another spelling", m)
			}
		}
		_, _ = ParseReply(b)
		_, _ = DecodeAppendReply(b)
		_, _, _ = DecodeVoteReply(b)
	})
}

// FuzzSyncFrames: the same for the sync and forward protocols and for what is kept.
func FuzzSyncFrames(f *testing.F) {
	f.Add(SyncRequest{1, 2}.Encode())
	f.Add(StateHeader{5, 4, []byte("x"), []byte("proof")}.Encode()[1:])
	f.Add(EntriesFrame{BeatFrame{Target: 9, Leader: "n"}, [][]byte{[]byte("x")}, 4, LogHead{Size: 8},
		[]byte("proof")}.Encode()[1:])
	f.Add(BeatFrame{9, "n", PlainGroup{2, 7, []string{"n"}}}.Append(nil))
	f.Add(Link{4, LogHead{Size: 8}, []byte("x")}.Append(nil))
	f.Add(Head{1, 2, 3, []byte("c"), 1}.Encode())
	f.Add(EncodeResults([]Result{{Answer: []byte("a"), Seq: 4}, {Err: machine.Refuse("x", "", "y")}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = DecodeSyncRequest(b)
		_, _ = DecodeStateHeader(b)
		_, _ = DecodeBeatFrame(b)
		_ = DecodeResults(b, make([]Result, 2))
		if m, err := DecodeStanding(b); err == nil {
			if m2, err := DecodeStanding(m.Encode()); err != nil || m != m2 {
				t.Fatalf("%+v became %+v, %v", m, m2, err)
			}
		}
		if m, err := DecodeEntriesFrame(b); err == nil {
			m2, err := DecodeEntriesFrame(m.Encode()[1:])
			if err != nil || !reflect.DeepEqual(m, m2) {
				t.Fatalf("%+v became %+v, %v", m, m2, err)
			}
		}
		r := NewReader(b)
		if l := r.Link(); r.Err == nil && !reflect.DeepEqual(l, (NewReader(l.Append(nil))).Link()) {
			t.Fatalf("%+v does not survive encoding", l)
		}
		if m, err := decodeHead(b); err == nil {
			if m2, err := decodeHead(m.Encode()); err != nil || !reflect.DeepEqual(m, m2) {
				t.Fatalf("%+v became %+v, %v", m, m2, err)
			}
		}
	})
}
