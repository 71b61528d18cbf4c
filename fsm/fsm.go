package fsm

import (
	"encoding/hex"
	"errors"
	"fmt"
	"sync"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// Version is the highest version of the state machine that this build speaks;
// it speaks all before it. The version in force is in the state, where a logged
// action raises it ([Membership.Version]). A node whose build lacks it stops.
//
// Versions 1 to 5 are released, so their rules never change. New rules go under version 6.
const Version = feature.Latest

// Config assembles a state machine.
type Config struct {
	// Machines in the order in which they react; names are distinct.
	Machines []machine.Machine
	// Directory and Membership answer for the machines with these names.
	Directory      Directory
	DirectoryName  string
	Membership     Membership
	MembershipName string
	// Verify checks one action; nil means [sign.Unverified.Verify]. A node
	// passes one that remembers what its own door has checked already.
	Verify func(sign.Unverified, sign.PublicKey) (sign.Verified, error)
	// VerifyFurther checks a signature inside a body; nil means
	// [machine.Signature.Verify].
	VerifyFurther func(machine.Signature) error
	// Speaks is the highest version this state machine speaks; 0 means [Version].
	Speaks uint64
}

// FSM applies entries. What it holds besides its assembly is a copy of what
// is in the Tx and can be found there again: everything else is in the Tx.
type FSM struct {
	machines          []machine.Machine
	prefixes          [][]byte // of their keys
	since             []uint64 // the version that brought each: that of its first kinds
	hooks             []archive.Hooks
	byName            map[string]int
	kinds             map[string]handler
	queries           map[string]question
	directory         Directory
	membership        Membership
	registry, members int // which machines they are
	verify            func(sign.Unverified, sign.PublicKey) (sign.Verified, error)
	verifyFurther     func(machine.Signature) error
	spread            func(n int, do func(i int)) // nil: one after the other
	window, future    machine.Stamp
	dumpEvery         uint64
	restored          uint64
	speaks            uint64
	deciding          sync.Mutex // Apply and the trial of a member's action take turns, so that machines need no locks
	tail              *tail      // Apply's own
	found             foundKeys  // FindKeys' own
	answerTrees       answerTrees
	heads             headCache
	isScratch         bool // it serves one preview
	isTrial           bool // it serves one judge
}

type handler struct {
	machine int
	kind    machine.Kind
	former  bool // under a former name
}

type question struct {
	machine int
	query   machine.Query
}

// New checks the assembly: distinct names, kinds and queries, each named after its machine.
func New(c Config) (*FSM, error) {
	f := &FSM{
		machines: c.Machines, byName: map[string]int{}, kinds: map[string]handler{}, queries: map[string]question{},
		directory: c.Directory, membership: c.Membership,
		verify: c.Verify, verifyFurther: c.VerifyFurther, speaks: c.Speaks, window: DefaultParams.IDWindow, future: DefaultParams.IDFuture, dumpEvery: DefaultParams.DumpEvery,
	}
	if f.verify == nil {
		f.verify = sign.Unverified.Verify
	}
	if f.verifyFurther == nil {
		f.verifyFurther = machine.Signature.Verify
	}
	if f.speaks == 0 {
		f.speaks = Version
	}
	for i, m := range c.Machines {
		if _, dup := f.byName[m.Name()]; dup {
			return nil, ucd.Errorf("two machines are named %q", m.Name())
		}
		f.byName[m.Name()] = i
		f.prefixes = append(f.prefixes, prefixOf(m.Name()))
		f.since, f.hooks = append(f.since, sinceOf(m)), append(f.hooks, archive.HooksOf(m.Name()))
		for _, k := range m.Kinds() {
			if _, dup := f.kinds[k.Name]; dup {
				return nil, ucd.Errorf("two machines take kind %q", k.Name)
			}
			f.kinds[k.Name] = handler{machine: i, kind: k}
		}
		for _, q := range m.Queries() {
			_, query := f.queries[q.Name]
			if _, kind := f.kinds[q.Name]; query || kind { // both become methods of one door
				return nil, ucd.Errorf("two things are named %q", q.Name)
			}
			f.queries[q.Name] = question{machine: i, query: q}
		}
	}
	if err := f.addFormerNames(); err != nil {
		return nil, err
	}
	for name, into := range map[string]*int{c.DirectoryName: &f.registry, c.MembershipName: &f.members} { // order: each its own
		at, ok := f.byName[name]
		if !ok {
			return nil, ucd.Errorf("no machine is named %q", name)
		}
		*into = at
	}
	return f, nil
}

// sinceOf is the version of the state machine that brought a machine. Before it
// the machine takes no action, hears nothing and does nothing, so that nodes
// with and without it compute the same.
func sinceOf(m machine.Machine) uint64 {
	var first uint64
	for _, k := range m.Kinds() {
		if first == 0 || k.Since < first {
			first = k.Since
		}
	}
	return first
}

// Params are the protocol constants a genesis fixes.
type Params struct {
	IDWindow  machine.Stamp // ms: how old an action's ULID may be
	IDFuture  machine.Stamp // ms: how far ahead it may be
	DumpEvery uint64        // entries between dumps of the whole state, at first; 0: never
	Restored  uint64        // the entry that [FSM.Restore] appended for this genesis; 0: none
}

// DefaultParams serve a genesis that names none.
var DefaultParams = Params{IDWindow: 3_600_000, IDFuture: 120_000, DumpEvery: 16384}

// SetParams replaces the protocol constants by those of the genesis. The
// caller sets them before the first Apply, alike on every node.
func (f *FSM) SetParams(p Params) {
	f.window, f.future, f.dumpEvery, f.restored = p.IDWindow, p.IDFuture, p.DumpEvery, p.Restored
}

// Head is where the state machine stands.
type Head struct {
	Genesis    string        `json:"genesis"`
	Generation uint64        `json:"generation"`
	Seq        uint64        `json:"seq"`
	Stamp      machine.Stamp `json:"stamp_ms"`
	Size       uint64        `json:"size"` // leaves of the decision log
	Root       string        `json:"root"` // of the decision log, hex
	// Forgotten is the time of the latest id whose response may no longer be kept. Such ids are
	// refused, also after cluster time was set back. It is 0 before version 3.
	Forgotten machine.Stamp `json:"forgotten_ms,omitempty"`
	// Outdated is the time of the latest id that was too old when cluster time was last set back.
	// Such ids stay refused, because their senders may have sent the actions again under new ones.
	// It is always before the new time, or senders with right clocks would be refused too.
	Outdated machine.Stamp `json:"outdated_ms,omitempty"`
}

var headKey = []byte{nsHead}

// ErrNoGenesis is a state that has not been initialised.
var ErrNoGenesis = errors.New("no_genesis")

// ReadHead reads the head. It errs with [ErrNoGenesis].
func ReadHead(tx machine.Tx) (Head, error) {
	raw, err := tx.Get(headKey)
	if err != nil {
		return Head{}, err
	}
	return decodeHead(raw)
}

func decodeHead(raw []byte) (Head, error) {
	if raw == nil {
		return Head{}, ErrNoGenesis
	}
	var h Head
	if err := canon.Unmarshal(raw, &h); err != nil {
		return Head{}, fmt.Errorf("head: %w", err)
	}
	return h, nil
}

// Epoch is the present voter epoch, whatever the version in force; 0 without a genesis.
func (f *FSM) Epoch(tx machine.Tx) (uint64, error) {
	if head, err := tx.Get(headKey); head == nil || err != nil {
		return 0, err
	}
	return f.membership.Epoch(f.scope(tx, f.members))
}

// Speaks is the highest version that this state machine speaks.
func (f *FSM) Speaks() uint64 { return f.speaks }

// CodeVersion is the refusal of a state whose version this build does not speak.
const CodeVersion = "fsm_version_unknown"

// Version is the version in force. It errs with a refusal, code
// fsm_version_unknown, when this build does not speak it.
func (f *FSM) Version(tx machine.Tx) (uint64, error) {
	v, err := f.membership.Version(f.scope(tx, f.members))
	if err == nil && v > f.speaks {
		err = machine.Refuse(CodeVersion, "install a build that supports it and start the node again; its data directory stays as it is",
			"the cluster's state machine has version %d, this build speaks up to %d", v, f.speaks).With("version", v)
	}
	return v, err
}

func writeHead(tx machine.Tx, h Head) error { return tx.Put(headKey, canon.MustMarshal(h)) }

// Init starts a state from nothing: the given functions fill the machines'
// keys from the genesis, and the log gets its first leaf.
func (f *FSM) Init(tx machine.Tx, genesis string, created machine.Stamp, fill map[string]func(machine.Tx) error) error {
	if _, err := ReadHead(tx); !errors.Is(err, ErrNoGenesis) {
		return errors.Join(err, errors.New("the state has a genesis already"))
	}
	top := newOverlay(tx)
	for i, m := range f.machines {
		if init, ok := fill[m.Name()]; ok {
			if err := init(f.scope(top, i)); err != nil {
				return fmt.Errorf("genesis of %s: %w", m.Name(), err)
			}
		}
	}
	writes, err := top.flush()
	if err != nil {
		return err
	}
	h := Head{Genesis: genesis, Stamp: created}
	data := canon.MustMarshal(EntryData{Entry: genesis, Writes: hex.EncodeToString(writes[:])})
	rec := Record{Data: data, Epoch: 1, Genesis: genesis, Stamp: created, Subject: genesis, Type: "genesis"}
	_, err = seal(tx, &h, &tail{r: newTree().NewEmptyRange(0)}, []Record{rec})
	return err
}

// seal appends an entry's records and writes its checkpoint and the new head.
func seal(tx machine.Tx, h *Head, t *tail, records []Record) (root [32]byte, err error) {
	if err := t.appendRecords(tx, records); err != nil {
		return root, err
	}
	r := t.r
	if root, err = rootOf(r); err != nil {
		return root, err
	}
	h.Size, h.Root = r.End(), hex.EncodeToString(root[:])
	value := append(seqKey(0, h.Size)[1:], root[:]...)
	if err := tx.Put(seqKey(nsCheckpoint, h.Seq), value); err != nil {
		return root, err
	}
	return root, writeHead(tx, *h)
}
