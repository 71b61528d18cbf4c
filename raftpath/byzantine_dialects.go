//go:build byzantine

package raftpath

import (
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/sys/adversary"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Dialects describes this package's protocols to the seeded adversary. The protocol "log" has no
// streams: its frames are entries that this node proposes while it leads, so Raft's log stays consistent.
func (p *Path) Dialects() map[string]adversary.Dialect {
	return map[string]adversary.Dialect{
		p2p.Raft:    {Edit: editRaft, Invent: p.inventRaft},
		p2p.Notice:  {Edit: editRaft, Invent: p.inventRaft},
		p2p.Sync:    {Edit: editSync, Invent: p.inventSync},
		p2p.Forward: {Invent: inventForward},
		"log":       {Invent: p.inventEntries, Local: p.proposeRaw},
	}
}

// edited returns nil if the frame cannot be decoded.
func edited[M any](body []byte, decode func([]byte) (M, error), encode func(M) []byte, edit func(any)) []byte {
	m, err := decode(body)
	if err != nil {
		return nil
	}
	edit(&m)
	return encode(m)
}

func editRaft(frame []byte, served bool, edit func(any)) []byte {
	type ballot struct {
		term    uint64
		granted bool
	}
	if served {
		if r, err := wire.DecodeAppendReply(frame[1:]); err == nil {
			edit(&struct{ term, last, success any }{&r.Term, &r.LastLog, &r.Success})
			return wire.EncodeAppendReply(r)
		}
		return edited(frame[1:], func(b []byte) (m ballot, err error) {
			m.term, m.granted, err = wire.DecodeVoteReply(b)
			return m, err
		}, func(m ballot) []byte { return wire.EncodeVoteReply(m.term, m.granted) }, edit)
	}
	end := max(len(frame)-len(wire.Tag{}), 1)
	var out []byte
	switch body := frame[1:end]; frame[0] {
	case wire.KindAppend:
		out = edited(body, wire.DecodeAppend, wire.EncodeAppend, edit)
	case wire.KindVote:
		out = edited(body, wire.DecodeVote, wire.EncodeVote, edit)
	case wire.KindOffer:
		out = edited(body, wire.DecodeOffer, wire.Offer.Encode, edit)
	}
	if out == nil {
		return nil
	}
	return append(out, frame[end:]...)
}

func editSync(frame []byte, served bool, edit func(any)) []byte {
	switch {
	case !served:
		return edited(frame, wire.DecodeSyncRequest, wire.SyncRequest.Encode, edit)
	case frame[0] == wire.SyncState:
		return edited(frame[1:], wire.DecodeStateHeader, wire.StateHeader.Encode, edit)
	case frame[0] == wire.SyncEntries:
		return edited(frame[1:], wire.DecodeEntriesFrame, wire.EntriesFrame.Encode, edit)
	case frame[0] == wire.SyncBeat:
		return edited(frame[1:], wire.DecodeBeatFrame, func(m wire.BeatFrame) []byte {
			return m.Append([]byte{wire.SyncBeat})
		}, edit)
	}
	return nil
}

// series yields the frames number 0, 1, … until one is nil.
func series(frame func(i uint64) []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for i := uint64(0); ; i++ {
			if b := frame(i); b == nil || !yield(b) {
				return
			}
		}
	}
}

// entryOf is a well-formed entry with one action that nobody has signed.
func (p *Path) entryOf(action []byte) []byte {
	action = action[max(len(action)-wire.MaxEntryBytes+1<<10, 0):]
	return p.cfg.Encode(0, p.cfg.Epoch(), p.cfg.Clock(), [][]byte{action})
}

// inventRaft continues this node's log and terms.
func (p *Path) inventRaft(o adversary.Occasion) iter.Seq[[]byte] {
	x, kind, step := p.running(), o.Random.IntN(7), o.Random.Uint64N(2)
	if x == nil {
		return slices.Values([][]byte{})
	}
	term, last, commit := x.r.CurrentTerm(), x.r.LastIndex(), x.r.CommitIndex()
	lastTerm, _ := x.termAt(last) // 0 makes the frames malformed
	return series(func(i uint64) []byte {
		switch {
		case o.Served:
			return wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: term + step*i, LastLog: last + i,
				Success: kind > 1})
		case kind == 0:
			return x.t.Tagged(wire.EncodeVote(&guard.Vote{Term: term + 1 + i, LastIndex: adversary.Near(o.Random, last),
				LastTerm: term + i, Pre: step == 0}))
		case kind == 1:
			return x.t.Tagged(wire.Offer{Term: term,
				Anchor: wire.Anchor{Index: last + 1 + i, Term: term, Seq: x.cursor.Load().Seq + 1 + i}}.Encode())
		case kind == 2: // heartbeats of rising terms
			return x.t.Tagged(wire.EncodeAppend(&guard.Append{Term: term + 1 + i}))
		case kind == 3: // one of a later term, then stale ones
			return x.t.Tagged(wire.EncodeAppend(&guard.Append{Term: term + 1 - min(i, 1)}))
		}
		entry := &raft.Log{Term: term, Type: raft.LogNoop}
		if kind > 4 {
			entry = &raft.Log{Term: term, Data: p.entryOf(o.Filler)}
		}
		m := &guard.Append{Term: term, Prev: last + i, PrevTerm: lastTerm, Commit: commit + step*i, Entries: []*raft.Log{entry}}
		lastTerm = term
		return x.t.Tagged(wire.EncodeAppend(m))
	})
}

// inventSync asks for any position, or gives one of the three kinds of response.
func (p *Path) inventSync(o adversary.Occasion) iter.Seq[[]byte] {
	own := p.state.At()
	if !o.Served {
		return series(func(uint64) []byte {
			return wire.SyncRequest{Seq: o.Random.Uint64N(2) * o.Random.Uint64N(own.Seq+1)}.EncodeAs(wire.SyncVersion + byte(o.Random.IntN(2)))
		})
	}
	request, _ := wire.DecodeSyncRequest(o.Request) // else as if the peer had nothing
	beat := wire.BeatFrame{Target: adversary.Near(o.Random, own.Seq) % wire.MaxPosition, Leader: p.id}
	switch o.Random.IntN(3) {
	case 0:
		return series(func(uint64) []byte { return beat.Append([]byte{wire.SyncBeat}) })
	case 1:
		return series(func(i uint64) []byte {
			return wire.EntriesFrame{BeatFrame: beat, Entries: [][]byte{p.entryOf(o.Filler)}, Seq: request.Seq + 1 + i,
				Head: own.Head}.Encode()
		})
	}
	m := wire.StateHeader{Size: int64(adversary.Near(o.Random, 1<<20) % wire.MaxPosition),
		Seq: max(beat.Target, own.Seq+1000)}
	var opening [][]byte
	if d, proof, ok := p.dumps.Newest(request.Known); ok { // true proofs get furthest
		m.Proof = proof
		m.Last, _ = p.cfg.Store.Record(d.Seq)
		if sizer, ok := p.cfg.Prover.(dumps.SizeProver); ok && o.Random.IntN(2) == 0 {
			opening = append(opening, append([]byte{wire.SyncSize}, sizer.ProveSize(d.Seq)...))
		}
	}
	opening = append(opening, m.Encode())
	return series(func(i uint64) []byte {
		if i < uint64(len(opening)) {
			return opening[i]
		}
		return append([]byte{wire.SyncData}, statePiece(i-uint64(len(opening)), o.Filler)...)
	})
}

// statePiece is piece i of a state's stream (see package store) that has one pair in each piece.
func statePiece(i uint64, value []byte) (b []byte) {
	if i == 0 {
		b = []byte("deliberd/state/1\n")
	}
	return wire.AppendBytes(wire.AppendBytes(b, binary.BigEndian.AppendUint64(nil, i)),
		value[:min(len(value), wire.SyncPiece/2)])
}

// inventForward makes requests of one kind, whose argument is a byte string or a list of one.
func inventForward(o adversary.Occasion) iter.Seq[[]byte] {
	kind := byte(o.Random.IntN(int(wire.AskWitness) + 1))
	return series(func(i uint64) []byte {
		payload := binary.BigEndian.AppendUint64(slices.Clip(o.Filler), i)
		switch {
		case o.Served:
			return wire.EncodeResults([]wire.Result{{Seq: adversary.Near(o.Random, i), Answer: payload}})
		case kind <= wire.AskSubmit:
			return wire.AppendBytes([]byte{wire.AskSubmit, 1}, payload)
		}
		return append([]byte{kind}, payload...)
	})
}

// inventEntries repeats the log's last entry, or makes new ones. It mostly waits until the
// earlier ones are attested, because a leader that stalls attestation is replaced for that.
func (p *Path) inventEntries(o adversary.Occasion) iter.Seq[[]byte] {
	repeats, waits := o.Random.IntN(4) == 0, o.Random.IntN(4) > 0
	return series(func(i uint64) []byte {
		if waits {
			p.awaitBacklog()
		}
		if last, _ := p.cfg.Store.Record(p.state.At().Seq); repeats && last != nil {
			return last
		}
		return p.entryOf(binary.BigEndian.AppendUint64(slices.Clip(o.Filler), i))
	})
}

// awaitBacklog waits, for a second at most, until all entries but the last few are attested.
func (p *Path) awaitBacklog() {
	const few = 2
	for range 200 {
		x := p.running()
		if x == nil || x.r.LastIndex()+p.state.At().Seq <= x.cursor.Load().Index+p.state.Final()+few {
			return
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// proposeRaw drops an entry while many are not applied, so that they do not fill this node's own memory.
func (p *Path) proposeRaw(entry []byte) error {
	const maxUnapplied = 64
	if x := p.running(); x != nil && len(entry) <= wire.MaxEntryBytes &&
		x.r.LastIndex() < x.cursor.Load().Index+maxUnapplied {
		x.r.Apply(entry, time.Second) // a follower fails at once, and may lead later
	}
	return nil
}
