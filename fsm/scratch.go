package fsm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"sync"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// A preview applies unsigned actions to an overlay. Package standard gives it new machines, so it takes no lock that
// Apply needs. In another assembly it uses the same machines, and takes turns with Apply.

// maxScratchActions bounds the actions of one preview. Each has an action's allowance of work, and all end with
// the query's time.
const maxScratchActions = 256

// scratchState implements [scratch.State].
type scratchState struct {
	world
	present world
	turn    *sync.Mutex // of the machines
	standIn string      // the kid of a [keylessDirectory]
	applied int
	records []Record
}

// scratchDirectory is a [Directory] that can make the machines of its assembly anew.
type scratchDirectory interface {
	ScratchMachines() []machine.Machine
}

// keylessDirectory wraps a directory that cannot name primary keys. In it, everybody also holds a stand-in.
type keylessDirectory struct {
	Directory
	standIn sign.PublicKey
}

func (d keylessDirectory) Key(tx machine.Tx, actor, kid string) (_ sign.PublicKey, active, ok bool, _ error) {
	if kid != d.standIn.KID() {
		return d.Directory.Key(tx, actor, kid)
	}
	p, ok, err := d.Lookup(tx, actor)
	return d.standIn, p.Active, ok, err
}

// IsScratch implements [scratch.World].
func (w world) IsScratch() bool { return w.f.isScratch }

// Scratch implements [scratch.World].
func (w world) Scratch() (scratch.State, error) {
	s, err := w.newScratch()
	if err != nil {
		return nil, err
	}
	s.f.isScratch = true
	return s, nil
}

func (w world) newScratch() (*scratchState, error) {
	s := &scratchState{present: w, turn: &w.f.deciding}
	c := Config{
		Machines: w.f.machines, Speaks: w.f.speaks,
		Directory: w.f.directory, DirectoryName: w.f.machines[w.f.registry].Name(),
		Membership: w.f.membership, MembershipName: w.f.machines[w.f.members].Name(),
	}
	if d, ok := c.Directory.(scratchDirectory); ok {
		c.Machines, s.turn = d.ScratchMachines(), new(sync.Mutex)
	}
	if roster.KeyringOf(w) == nil {
		key, err := sign.KeyFromSeed(make([]byte, 32))
		if err != nil {
			return nil, err
		}
		c.Directory, s.standIn = keylessDirectory{c.Directory, key.Public()}, key.Public().KID()
	}
	f, err := New(c)
	if err != nil {
		return nil, err
	}
	s.world = world{f, newOverlay(w.tx)}
	return s, nil
}

func (s *scratchState) View(name string) (machine.Tx, machine.Ctx, error) {
	return s.f.View(s.tx, name)
}

func (s *scratchState) Apply(a scratch.Action) (json.RawMessage, error) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.applied++
	if s.applied > maxScratchActions {
		return nil, machine.Refuse(machine.CodeOutOfRange, "preview it again when more have approved",
			"a preview applies at most %d actions", maxScratchActions)
	}
	checks, err := s.f.screenOf(s.tx, 0, 0)
	if err != nil {
		return nil, err
	}
	it, err := s.prepare(a, checks.head)
	if err != nil {
		return nil, err
	}
	h, err := checks.admitPreview(it)
	if err != nil {
		return nil, err
	}
	it.decode(s.f, h.kind)
	for i := 0; a.Unproven && i < len(it.proofs); i++ {
		it.proofs[i].Err = nil
	}
	r := checks.trial(checks.late)
	answer, err := r.decide(h, it)
	if err != nil {
		return nil, err
	}
	if answer.Refusal != nil {
		return nil, answer.Refusal
	}
	r.top.settle()
	s.records = append(s.records, r.records...)
	return answer.Result, writeHead(s.tx, r.head)
}

// prepare gives an action its key and an id. The id depends on the log's root, so nobody can have taken it.
func (s *scratchState) prepare(a scratch.Action, head Head) (*prepared, error) {
	a.KID = cmp.Or(a.KID, s.standIn)
	body, err := canon.Marshal(a.Body)
	if keys := roster.KeyringOf(s.world); err == nil && keys != nil && a.KID == "" {
		a.KID, err = keys.Primary(a.Actor)
	}
	if err != nil {
		return nil, err
	}
	entropy := canon.Hash(canon.MustMarshal(head))
	id, err := ulid.New(uint64(head.Stamp), bytes.NewReader(entropy[:]))
	if err != nil {
		return nil, err
	}
	text, err := canon.Marshal(sign.Action{
		V: sign.Version, Cluster: head.Genesis, ID: id.String(), Actor: a.Actor, KID: a.KID, Kind: a.Kind, Body: body,
	})
	var read sign.Unverified
	if err == nil {
		read, err = sign.Read(text)
	}
	if err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "give a kind and its body", "not an action: %v", err)
	}
	return &prepared{read: read, verified: sign.Assume(read)}, nil
}

// admitUnsigned makes the checks of an action's key and sender.
func (s *screen) admitUnsigned(it *prepared) (h handler, _ error) {
	a := it.action()
	refusal, err := s.authenticate(it, func() {})
	if err == nil && it.key.IsZero() {
		refusal = machine.Refuse(machine.CodeNotFound, "give signer, as registry.keys lists it", "%s has no such key", a.Actor)
	}
	if refusal == nil && err == nil {
		h, refusal, err = s.permit(a)
	}
	if refusal != nil && err == nil {
		return h, refusal
	}
	return h, err
}

// admitPreview admits only administration: the preview of a protocol's action would let its caller try secrets and
// see outcomes without a trace.
func (s *screen) admitPreview(it *prepared) (handler, error) {
	a := it.action()
	h, err := s.admitUnsigned(it)
	switch {
	case err != nil:
		return h, err
	case h.machine != s.f.members && h.machine != s.f.registry:
		return h, machine.Refuse(machine.CodeUnknownKind, "name an action of membership or registry", "%s has no preview", a.Kind)
	}
	return h, checkBody(h.kind, s.version, a.Body)
}

func (s *scratchState) Events(reader string) (events []scratch.Event, _ error) {
	for _, r := range s.records {
		may, err := s.present.f.MayRead(s.present.tx, reader, r)
		if err != nil {
			return nil, err
		}
		if may {
			events = append(events, scratch.Event{Type: r.Type, Subject: r.Subject, Data: r.Data})
		}
	}
	return events, nil
}
