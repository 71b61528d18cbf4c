package raftpath

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// The voters' signatures cover what entries do, not where raft keeps them: its
// indexes, terms and configurations. A node that takes entries from one member
// therefore has enough voters tell it where it stands before raft runs on them.

// place is where raft's log stands after so many commands: the head, and the
// hash of the entry there.
type place struct {
	head Head
	sum  [sha256.Size]byte
}

func (l place) encode() []byte { return append(l.sum[:], l.head.encode()...) }

func decodePlace(b []byte) (l place, err error) {
	if len(b) < len(l.sum) {
		return l, errFrame
	}
	l.head, err = decodeHead(b[copy(l.sum[:], b):])
	return l, err
}

// sumOf is the same at all nodes, unlike the time at which they took the entry.
func sumOf(l *raft.Log) [sha256.Size]byte {
	return sha256.Sum256(append([]byte{byte(l.Type)}, l.Data...))
}

// farthestPlace is how many entries back a voter looks for a place: who asks is
// level, as good as, and any member may ask for the farthest again and again.
const farthestPlace = cachedEntries

// servePlace tells where this node's log stood after its first seq commands.
func (p *Path) servePlace(body []byte) ([]byte, error) {
	r := &reader{b: body}
	seq := r.position()
	if r.end() != nil {
		return nil, errRequest
	}
	x := p.running()
	if x == nil {
		return nil, errStopped
	}
	head, now, _ := p.pos.get()
	if seq == 0 || seq > now {
		return nil, machine.Refuse(CodeNotReady, "ask another node", "this node has applied %d commands, not %d", now, seq)
	}
	p.placing.Lock()
	defer p.placing.Unlock()
	l := place{head: Head{Generation: head.Generation}}
	for index := head.Index; index > 0 && index+farthestPlace > head.Index; index-- {
		entry := new(raft.Log)
		if err := x.disk.logs.GetLog(index, entry); err != nil {
			break
		}
		if entry.Type != raft.LogCommand && entry.Type != raft.LogConfiguration {
			continue
		}
		if now == seq && l.head.Index == 0 {
			l.head.Index, l.head.Term, l.sum = entry.Index, entry.Term, sumOf(entry)
			if head.ConfigIndex <= index {
				l.head.Config, l.head.ConfigIndex = head.Config, head.ConfigIndex
			}
		}
		if now <= seq && l.head.ConfigIndex == 0 && entry.Type == raft.LogConfiguration {
			l.head.Config, l.head.ConfigIndex = entry.Data, index
		}
		if l.head.ConfigIndex > 0 {
			return l.encode(), nil
		}
		if entry.Type == raft.LogCommand {
			now--
		}
	}
	return nil, compacted()
}

// unplacedKey is where the store's local space says that this node has applied
// entries whose place only one member has told.
var unplacedKey = []byte("raft place unknown")

func (p *Path) placed() (bool, error) {
	var mark []byte
	err := p.cfg.Store.Local(func(tx machine.Tx) (err error) {
		mark, err = tx.Get(unplacedKey)
		return err
	})
	return len(mark) == 0, err
}

// setPlaced notes whether the place is known: not before the first such entry is
// applied, and again once voters have told it or a state has come, signed with it.
func (p *Path) setPlaced(known bool) error {
	if was, err := p.placed(); was == known || err != nil {
		return err
	}
	return p.cfg.Store.UpdateLocal(func(tx machine.Tx) error {
		if known {
			return tx.Delete(unplacedKey)
		}
		return tx.Put(unplacedKey, []byte{1})
	})
}

// settle asks the voters where raft has what this node has applied, and writes
// that into the state. It serves with a [Prover] only: else peers are believed.
func (p *Path) settle(ctx context.Context) (l place, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timing.RPC)
	defer cancel()
	seq, _ := p.Applied()
	for {
		if l, err = p.askPlace(ctx, seq); err == nil {
			break
		}
		if isCompacted(err) {
			return l, err // waiting would only leave this node further behind
		}
		select {
		case <-time.After(againFirst):
		case <-ctx.Done():
			return l, err
		}
	}
	p.applying.Lock()
	defer p.applying.Unlock()
	before := p.Head()
	if now, _ := p.Applied(); now != seq || l.head.Generation != before.Generation {
		return l, machine.Refuse(CodeNotReady, "", "the state has changed meanwhile")
	}
	if err := p.cfg.Store.Update(func(tx machine.Tx) error { return tx.Put(headKey, l.head.encode()) }); err != nil {
		return l, err
	}
	if err := errors.Join(p.setPlaced(true), p.loadHead()); err != nil {
		return l, err
	}
	if before.Index != l.head.Index {
		p.log.Info("the voters say where raft's log stands", "entry", seq, "index", l.head.Index, "told before", before.Index)
	}
	if before.ConfigIndex != l.head.ConfigIndex {
		p.configured(before, l.head)
	}
	return l, nil
}

// askPlace is what more voters than may lie answer alike. Failing that, it refuses
// with log_compacted if as many have left the entry too far behind.
func (p *Path) askPlace(ctx context.Context, seq uint64) (place, error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.Timing.Heartbeat)
	defer cancel()
	request := binary.BigEndian.AppendUint64([]byte{askPlace}, seq)
	p.mu.Lock()
	whom := p.target
	p.mu.Unlock()
	if whom == nil {
		whom = p.electorate()
	}
	var forgotten atomic.Int32
	replies := make(chan []byte, len(whom))
	for _, id := range whom {
		go func() {
			var reply []byte
			if id != p.id {
				var err error // who does not answer does not count
				if reply, err = p.cfg.Host.Call(ctx, id, p2p.Forward, request); isCompacted(err) {
					forgotten.Add(1)
				}
			}
			replies <- reply
		}()
	}
	said := map[string]int{}
	for range whom {
		reply := string(<-replies)
		if said[reply]++; reply != "" && said[reply] > (len(whom)-1)/3 {
			return decodePlace([]byte(reply))
		}
	}
	if int(forgotten.Load()) > (len(whom)-1)/3 {
		return place{}, compacted()
	}
	return place{}, machine.Refuse(CodeNotReady, "", "too few voters say where raft has entry %d", seq)
}

func isCompacted(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == CodeCompacted
}
