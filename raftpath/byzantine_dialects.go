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
		if r, err := decodeAppendReply(frame[1:]); err == nil {
			edit(&struct{ term, last, success any }{&r.Term, &r.LastLog, &r.Success})
			return encodeAppendReply(r)
		}
		return edited(frame[1:], func(b []byte) (m ballot, err error) {
			m.term, m.granted, err = decodeVoteReply(b)
			return m, err
		}, func(m ballot) []byte { return encodeVoteReply(m.term, m.granted) }, edit)
	}
	end := max(len(frame)-len(tag{}), 1)
	var out []byte
	switch body := frame[1:end]; frame[0] {
	case kindAppend:
		out = edited(body, decodeAppend, encodeAppend, edit)
	case kindVote:
		out = edited(body, decodeVote, encodeVote, edit)
	case kindOffer:
		out = edited(body, decodeOffer, offer.encode, edit)
	}
	if out == nil {
		return nil
	}
	return append(out, frame[end:]...)
}

func editSync(frame []byte, served bool, edit func(any)) []byte {
	switch {
	case !served:
		return edited(frame, decodeSyncRequest, syncRequest.encode, edit)
	case frame[0] == syncState:
		return edited(frame[1:], decodeStateHeader, stateHeader.encode, edit)
	case frame[0] == syncEntries:
		return edited(frame[1:], decodeEntriesFrame, entriesFrame.encode, edit)
	case frame[0] == syncBeat:
		return edited(frame[1:], decodeBeatFrame, func(m beatFrame) []byte { return m.append([]byte{syncBeat}) }, edit)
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
	action = action[max(len(action)-maxEntryBytes+1<<10, 0):]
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
			return encodeAppendReply(&raft.AppendEntriesResponse{Term: term + step*i, LastLog: last + i, Success: kind > 1})
		case kind == 0:
			return x.t.tagged(encodeVote(&guard.Vote{Term: term + 1 + i, LastIndex: adversary.Near(o.Random, last), LastTerm: term + i, Pre: step == 0}))
		case kind == 1:
			return x.t.tagged(offer{term, anchor{last + 1 + i, term, x.cursor.Load().seq + 1 + i}}.encode())
		case kind == 2: // heartbeats of rising terms
			return x.t.tagged(encodeAppend(&guard.Append{Term: term + 1 + i}))
		case kind == 3: // one of a later term, then stale ones
			return x.t.tagged(encodeAppend(&guard.Append{Term: term + 1 - min(i, 1)}))
		}
		entry := &raft.Log{Term: term, Type: raft.LogNoop}
		if kind > 4 {
			entry = &raft.Log{Term: term, Data: p.entryOf(o.Filler)}
		}
		m := &guard.Append{Term: term, Prev: last + i, PrevTerm: lastTerm, Commit: commit + step*i, Entries: []*raft.Log{entry}}
		lastTerm = term
		return x.t.tagged(encodeAppend(m))
	})
}

// inventSync asks for any position, or gives one of the three kinds of response.
func (p *Path) inventSync(o adversary.Occasion) iter.Seq[[]byte] {
	own := p.state.get()
	if !o.Served {
		return series(func(uint64) []byte {
			return syncRequest{seq: o.Random.Uint64N(2) * o.Random.Uint64N(own.seq+1)}.encodeAs(syncVersion + byte(o.Random.IntN(2)))
		})
	}
	request, _ := decodeSyncRequest(o.Request) // else as if the peer had nothing
	beat := beatFrame{target: adversary.Near(o.Random, own.seq) % maxPosition, leader: p.id}
	switch o.Random.IntN(3) {
	case 0:
		return series(func(uint64) []byte { return beat.append([]byte{syncBeat}) })
	case 1:
		return series(func(i uint64) []byte {
			return entriesFrame{beatFrame: beat, entries: [][]byte{p.entryOf(o.Filler)}, seq: request.seq + 1 + i, head: own.head}.encode()
		})
	}
	m := stateHeader{size: int64(adversary.Near(o.Random, 1<<20) % maxPosition), seq: max(beat.target, own.seq+1000)}
	var opening [][]byte
	if d, proof, ok := p.dumps.newest(request.known); ok { // true proofs get furthest
		m.proof = proof
		m.last, _ = p.cfg.Store.Record(d.seq)
		if sizer, ok := p.cfg.Prover.(sizeProver); ok && o.Random.IntN(2) == 0 {
			opening = append(opening, append([]byte{syncSize}, sizer.ProveSize(d.seq)...))
		}
	}
	opening = append(opening, m.encode())
	return series(func(i uint64) []byte {
		if i < uint64(len(opening)) {
			return opening[i]
		}
		return append([]byte{syncData}, statePiece(i-uint64(len(opening)), o.Filler)...)
	})
}

// statePiece is piece i of a state's stream (see package store) that has one pair in each piece.
func statePiece(i uint64, value []byte) (b []byte) {
	if i == 0 {
		b = []byte("deliberd/state/1\n")
	}
	return appendBytes(appendBytes(b, binary.BigEndian.AppendUint64(nil, i)), value[:min(len(value), syncPiece/2)])
}

// inventForward makes requests of one kind, whose argument is a byte string or a list of one.
func inventForward(o adversary.Occasion) iter.Seq[[]byte] {
	kind := byte(o.Random.IntN(int(askWitness) + 1))
	return series(func(i uint64) []byte {
		payload := binary.BigEndian.AppendUint64(slices.Clip(o.Filler), i)
		switch {
		case o.Served:
			return encodeResults([]result{{seq: adversary.Near(o.Random, i), answer: payload}})
		case kind <= askSubmit:
			return appendBytes([]byte{askSubmit, 1}, payload)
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
		if last, _ := p.cfg.Store.Record(p.state.get().seq); repeats && last != nil {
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
		if x == nil || x.r.LastIndex()+p.state.get().seq <= x.cursor.Load().index+p.state.getFinal()+few {
			return
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// proposeRaw drops an entry while many are not applied, so that they do not fill this node's own memory.
func (p *Path) proposeRaw(entry []byte) error {
	const maxUnapplied = 64
	if x := p.running(); x != nil && len(entry) <= maxEntryBytes && x.r.LastIndex() < x.cursor.Load().index+maxUnapplied {
		x.r.Apply(entry, time.Second) // a follower fails at once, and may lead later
	}
	return nil
}
