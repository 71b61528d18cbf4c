// Package raftpath orders bytes. The applier gives them their meaning through the state machine.
package core

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/arena"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
)

// applier lets raftpath drive the state machine.
type applier struct {
	f        *fsm.FSM
	cluster  string
	batch    func([]sign.Claim)
	archives *archives
}

var (
	_ raftpath.Applier      = applier{}
	_ raftpath.Checker      = applier{}
	_ raftpath.Checkpointer = applier{}
	_ raftpath.Inspector    = applier{}
)

func (a applier) Prepare(tx machine.Tx, entry []byte) any {
	p := fsm.Decode(entry)
	if err := a.f.FindKeys(tx, p); err != nil {
		return err // Apply reports it
	}
	return inParts(p, len(entry))
}

// Stamp implements raftpath.Applier.
func (applier) Stamp(entry []byte) (machine.Stamp, bool) { return fsm.EntryStamp(entry) }

// Signatures are cheaper in batches, so each core gets one part of an entry.
const (
	smallestBatch = 64
	largeAction   = 4 << 10 // has much to decode, or further signatures, and is a part by itself
)

// partedEntry is an entry and the bounds of the parts that are checked in parallel.
type partedEntry struct {
	*fsm.Prepared
	bounds []int
}

func inParts(p *fsm.Prepared, bytes int) partedEntry {
	cores := runtime.GOMAXPROCS(0)
	size := max(smallestBatch, (p.Len()+cores-1)/cores)
	if bytes > largeAction*p.Len() {
		size = 1
	}
	e := partedEntry{p, make([]int, 1, 2+p.Len()/size)}
	for end := 0; end < p.Len(); {
		end = min(end+size, p.Len())
		e.bounds = append(e.bounds, end)
	}
	return e
}

func (a applier) Checks(prepared any) int {
	e, _ := prepared.(partedEntry)
	return max(len(e.bounds)-1, 0)
}

func (a applier) Check(prepared any, i int) {
	e := prepared.(partedEntry)
	a.f.VerifyRange(e.Prepared, e.bounds[i], e.bounds[i+1], a.batch)
}

func (a applier) Apply(tx machine.Tx, prepared any) (raftpath.Outcome, error) {
	p, ok := prepared.(partedEntry)
	if !ok {
		return raftpath.Outcome{}, fmt.Errorf("prepare: %v", prepared)
	}
	out, err := a.f.Apply(tx, p.Prepared)
	if err != nil {
		return raftpath.Outcome{}, err
	}
	answers := make([][]byte, 0, len(out.Answers))
	var texts arena.Arena
	var text []byte
	for _, answer := range out.Answers {
		if text, err = (orderedAnswer{answer, out.Checkpoint}).encode(text); err != nil {
			return raftpath.Outcome{}, fmt.Errorf("encode answer: %w", err)
		}
		answers = append(answers, texts.Bytes(text))
	}
	outcome := raftpath.Outcome{Seq: out.Head.Seq, Stamp: out.Head.Stamp, Answers: answers, Settled: out.Settled, Events: out}
	if out.Dump {
		if outcome.Dump, err = a.dumpsAlike(tx); err != nil {
			return raftpath.Outcome{}, err
		}
	}
	if out.Archived != nil {
		outcome.BeforeStoring = a.archives.Stage(out.Archived)
	}
	outcome.Unpaid, outcome.Deferred = unpaidOf(out), out.Deferred
	return outcome, nil
}

// dumpsAlike reports whether all voters' snapshots of this state are the same. Those of release 0.2.0 hold
// another Raft position than those of later builds, and its voters keep signing them after the migration, so
// they would dispute a new snapshot after the same entry. That release cannot run beside later ones: it has
// applied no entry since the first announcement of a later build.
func (a applier) dumpsAlike(tx machine.Tx) (bool, error) {
	if version, err := a.Version(tx); err != nil || version != membership.FSMVersion1 {
		return err == nil, err
	}
	own, _, err := a.f.View(tx, membership.Name)
	if err != nil {
		return false, err
	}
	members, err := membership.Members(own)
	later := func(m membership.Node) bool { return m.FSMVersion() > membership.FSMVersion1 }
	return slices.ContainsFunc(members, later), err
}

func unpaidOf(out fsm.Outcome) map[int]error {
	if len(out.Unpaid) == 0 {
		return nil
	}
	unpaid := make(map[int]error, len(out.Unpaid))
	for _, i := range out.Unpaid {
		unpaid[i] = nil
		if a := out.Answers[i]; a.Refusal != nil && !a.Repeated {
			unpaid[i] = a.Refusal
		}
	}
	return unpaid
}

// encodeAnswerIn is [json.Marshal], quick for what every node encodes for every
// accepted action: an id that is a ULID, numbers, and canonical JSON.
func encodeAnswerIn(buffer []byte, a fsm.Answer) ([]byte, error) {
	if a.Refusal != nil || len(a.Result) == 0 {
		return json.Marshal(a)
	}
	out := append(append(slices.Grow(buffer[:0], len(a.Result)+128+endSize), `{"action_id":"`...), a.ActionID...)
	out = strconv.AppendUint(append(out, `","seq":`...), a.Seq, 10)
	out = strconv.AppendInt(append(out, `,"stamp_ms":`...), int64(a.Stamp), 10)
	out = append(append(out, `,"result":`...), a.Result...)
	if a.Repeated {
		out = append(out, `,"repeated":true`...)
	}
	return append(out, '}'), nil
}

func (a applier) Next(tx machine.Tx) (machine.Stamp, bool, error) { return a.f.Next(tx) }

func (a applier) Head(tx machine.Tx) (uint64, machine.Stamp, error) {
	h, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		return 0, 0, nil // a joiner before it has the state
	}
	return h.Seq, h.Stamp, err
}

func (a applier) CheckpointAt(tx machine.Tx, seq uint64) (machine.Checkpoint, bool, error) {
	return fsm.CheckpointAt(tx, seq)
}

// Epoch implements raftpath.Inspector.
func (a applier) Epoch(tx machine.Tx) (uint64, error) { return a.f.Epoch(tx) }

// Version is the state-machine version in force, also if this build lacks it; 0 without a genesis.
func (a applier) Version(tx machine.Tx) (uint64, error) {
	if epoch, err := a.f.Epoch(tx); epoch == 0 || err != nil {
		return 0, err
	}
	version, err := a.f.Version(tx)
	if errors.Is(err, &machine.Refusal{Code: fsm.CodeVersion}) {
		return version, nil
	}
	return version, err
}

// Actions implements raftpath.Inspector. Entries always name generation 0.
func (a applier) Actions(entry []byte) [][]byte {
	e, err := fsm.DecodeEntry(entry)
	if err != nil || e.Generation != 0 || hex.EncodeToString(e.Genesis[:]) != a.cluster {
		return nil
	}
	return e.Actions
}

// encoder writes this cluster's entries.
func encoder(genesis string) (raftpath.Encode, error) {
	raw, err := hex.DecodeString(genesis)
	if err != nil || len(raw) != 32 {
		return nil, fmt.Errorf("genesis hash %q is not 64 hex digits", genesis)
	}
	id := [32]byte(raw)
	return func(generation, epoch uint64, stamp machine.Stamp, actions [][]byte) []byte {
		return fsm.Entry{Genesis: id, Generation: generation, Epoch: epoch, Stamp: stamp, Actions: actions}.Encode()
	}, nil
}
