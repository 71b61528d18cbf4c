package wire

import (
	"encoding/binary"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
)

// Raft's messages have their own encoding, which cannot express a sender, a gap between entries or a change of the
// voters. A Byzantine peer therefore cannot forge those.

// Kinds of request on the raft plane: the first byte of a frame.
const (
	KindAppend byte = 1
	KindVote   byte = 2
	KindOffer  byte = 3
)

// First byte of a reply.
const (
	ReplyOK     byte = 0
	replyRefuse byte = 1
)

func EncodeAppend(m *guard.Append) []byte {
	n := 64
	for _, e := range m.Entries {
		n += 32 + len(e.Data)
	}
	b := append(make([]byte, 0, n), KindAppend)
	for _, v := range []uint64{m.Term, m.Prev, m.PrevTerm, m.Commit} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	b = binary.AppendUvarint(b, uint64(len(m.Entries)))
	for _, e := range m.Entries {
		b = AppendEntry(b, e)
	}
	return b
}

// DecodeAppend reads what follows the kind. Only commands and raft's no-ops
// are let in: a group's voters never change.
func DecodeAppend(b []byte) (*guard.Append, error) {
	r := NewReader(b)
	m := &guard.Append{Term: r.Position(), Prev: r.Position(), PrevTerm: r.Position(), Commit: r.Position()}
	n := r.Uvarint(maxEntriesAwire)
	term := m.PrevTerm
	for i := uint64(0); i < n && r.Err == nil; i++ {
		e := r.Entry(m.Prev + 1 + i)
		if r.Err != nil || e.Term < term || e.Term > m.Term || !knownEntry(e) {
			return nil, ErrFrame
		}
		term = e.Term
		m.Entries = append(m.Entries, e)
	}
	if err := r.End(); err != nil {
		return nil, err
	}
	if m.Term == 0 || (m.Prev == 0) != (m.PrevTerm == 0) || m.PrevTerm > m.Term {
		return nil, ErrFrame
	}
	return m, nil
}

func knownEntry(e *raft.Log) bool {
	switch e.Type {
	case raft.LogCommand:
		return true
	case raft.LogNoop:
		return len(e.Data) == 0
	}
	return false
}

func EncodeAppendReply(r *raft.AppendEntriesResponse) []byte {
	b := binary.BigEndian.AppendUint64([]byte{ReplyOK}, r.Term)
	b = binary.BigEndian.AppendUint64(b, r.LastLog)
	return AppendBool(AppendBool(b, r.Success), r.NoRetryBackoff)
}

func DecodeAppendReply(b []byte) (*raft.AppendEntriesResponse, error) {
	r := NewReader(b)
	m := &raft.AppendEntriesResponse{Term: r.Position(), LastLog: r.Position(), Success: r.Bool(), NoRetryBackoff: r.Bool()}
	return m, r.End()
}

func EncodeVote(m *guard.Vote) []byte {
	b := []byte{KindVote}
	for _, v := range []uint64{m.Term, m.LastIndex, m.LastTerm} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return AppendBool(b, m.Pre)
}

func DecodeVote(b []byte) (*guard.Vote, error) {
	r := NewReader(b)
	m := &guard.Vote{Term: r.Position(), LastIndex: r.Position(), LastTerm: r.Position(), Pre: r.Bool()}
	return m, r.End()
}

func EncodeVoteReply(term uint64, granted bool) []byte {
	return AppendBool(binary.BigEndian.AppendUint64([]byte{ReplyOK}, term), granted)
}

func DecodeVoteReply(b []byte) (term uint64, granted bool, err error) {
	r := NewReader(b)
	term, granted = r.Position(), r.Bool()
	return term, granted, r.End()
}

// Offer is InstallSnapshot without data: "I lead in this term, and my log continues after
// this anchor".
type Offer struct {
	Term uint64
	Anchor
}

func (m Offer) Encode() []byte {
	return m.Anchor.Append(binary.BigEndian.AppendUint64([]byte{KindOffer}, m.Term))
}

func DecodeOffer(b []byte) (Offer, error) {
	r := NewReader(b)
	m := Offer{r.Position(), r.Anchor()}
	if m.Anchor.Term == 0 || m.Anchor.Term > m.Term {
		r.fail()
	}
	return m, r.End()
}

// RefusalReply carries a refusal's code and message; other errors stay at home.
func RefusalReply(err error) []byte {
	r, ok := machine.IsRefusal(err)
	if !ok {
		r = &machine.Refusal{Code: CodeNotReady, Message: "the message could not be handled"}
	}
	return AppendBytes(AppendBytes([]byte{replyRefuse}, []byte(r.Code)), []byte(r.Message))
}

// ParseReply splits a reply into its body or the refusal it carries.
func ParseReply(b []byte) ([]byte, error) {
	if len(b) == 0 {
		return nil, ErrFrame
	}
	if b[0] == ReplyOK {
		return b[1:], nil
	}
	r := NewReader(b[1:])
	code, message := string(r.Bytes()), string(r.Bytes())
	if err := r.End(); err != nil || code == "" {
		return nil, ErrFrame
	}
	return nil, &machine.Refusal{Code: code, Message: message}
}
