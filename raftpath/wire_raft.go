package raftpath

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
	kindAppend byte = 1
	kindVote   byte = 2
	kindOffer  byte = 3
)

// First byte of a reply.
const (
	replyOK     byte = 0
	replyRefuse byte = 1
)

func encodeAppend(m *guard.Append) []byte {
	n := 64
	for _, e := range m.Entries {
		n += 32 + len(e.Data)
	}
	b := append(make([]byte, 0, n), kindAppend)
	for _, v := range []uint64{m.Term, m.Prev, m.PrevTerm, m.Commit} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	b = binary.AppendUvarint(b, uint64(len(m.Entries)))
	for _, e := range m.Entries {
		b = appendEntry(b, e)
	}
	return b
}

// decodeAppend reads what follows the kind. Only commands and raft's no-ops
// are let in: a group's voters never change.
func decodeAppend(b []byte) (*guard.Append, error) {
	r := newReader(b)
	m := &guard.Append{Term: r.position(), Prev: r.position(), PrevTerm: r.position(), Commit: r.position()}
	n := r.uvarint(maxEntriesAwire)
	term := m.PrevTerm
	for i := uint64(0); i < n && r.err == nil; i++ {
		e := r.entry(m.Prev + 1 + i)
		if r.err != nil || e.Term < term || e.Term > m.Term || !knownEntry(e) {
			return nil, errFrame
		}
		term = e.Term
		m.Entries = append(m.Entries, e)
	}
	if err := r.end(); err != nil {
		return nil, err
	}
	if m.Term == 0 || (m.Prev == 0) != (m.PrevTerm == 0) || m.PrevTerm > m.Term {
		return nil, errFrame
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

func encodeAppendReply(r *raft.AppendEntriesResponse) []byte {
	b := binary.BigEndian.AppendUint64([]byte{replyOK}, r.Term)
	b = binary.BigEndian.AppendUint64(b, r.LastLog)
	return appendBool(appendBool(b, r.Success), r.NoRetryBackoff)
}

func decodeAppendReply(b []byte) (*raft.AppendEntriesResponse, error) {
	r := newReader(b)
	m := &raft.AppendEntriesResponse{Term: r.position(), LastLog: r.position(), Success: r.bool(), NoRetryBackoff: r.bool()}
	return m, r.end()
}

func encodeVote(m *guard.Vote) []byte {
	b := []byte{kindVote}
	for _, v := range []uint64{m.Term, m.LastIndex, m.LastTerm} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	return appendBool(b, m.Pre)
}

func decodeVote(b []byte) (*guard.Vote, error) {
	r := newReader(b)
	m := &guard.Vote{Term: r.position(), LastIndex: r.position(), LastTerm: r.position(), Pre: r.bool()}
	return m, r.end()
}

func encodeVoteReply(term uint64, granted bool) []byte {
	return appendBool(binary.BigEndian.AppendUint64([]byte{replyOK}, term), granted)
}

func decodeVoteReply(b []byte) (term uint64, granted bool, err error) {
	r := newReader(b)
	term, granted = r.position(), r.bool()
	return term, granted, r.end()
}

// offer is InstallSnapshot without data: "I lead in this term, and my log continues after
// this anchor".
type offer struct {
	term uint64
	anchor
}

func (m offer) encode() []byte {
	return m.anchor.append(binary.BigEndian.AppendUint64([]byte{kindOffer}, m.term))
}

func decodeOffer(b []byte) (offer, error) {
	r := newReader(b)
	m := offer{r.position(), r.anchor()}
	if m.anchor.term == 0 || m.anchor.term > m.term {
		r.fail()
	}
	return m, r.end()
}

// refusalReply carries a refusal's code and message; other errors stay at home.
func refusalReply(err error) []byte {
	r, ok := machine.IsRefusal(err)
	if !ok {
		r = &machine.Refusal{Code: codeNotReady, Message: "the message could not be handled"}
	}
	return appendBytes(appendBytes([]byte{replyRefuse}, []byte(r.Code)), []byte(r.Message))
}

// parseReply splits a reply into its body or the refusal it carries.
func parseReply(b []byte) ([]byte, error) {
	if len(b) == 0 {
		return nil, errFrame
	}
	if b[0] == replyOK {
		return b[1:], nil
	}
	r := newReader(b[1:])
	code, message := string(r.bytes()), string(r.bytes())
	if err := r.end(); err != nil || code == "" {
		return nil, errFrame
	}
	return nil, &machine.Refusal{Code: code, Message: message}
}
