package fsm

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// maxDepth bounds how far reactions may set off reactions. It is a bound on
// programs, not on input: how many things fall due at once, or how many a
// reaction concerns, is up to the state and not limited here.
const maxDepth = 16

// Outcome is what an entry came to.
type Outcome struct {
	Head    Head
	Answers []Answer // one per action, in order
	Records []Record // the leaves it added
	// Checkpoint is the decision log's head at the end of the entry.
	Checkpoint machine.Checkpoint
	// Settled reports whether something that had fallen due was done.
	Settled bool
	// Dump: all voters keep a copy of the state as it is after this entry, and sign it.
	Dump bool
	// Archived is the encoded segment that the entry has moved out of the state, or nil. A node
	// writes it to a file before it stores the entry.
	Archived []byte
	// Unpaid has the positions of the actions that no quota has paid for, ascending. They have changed nothing
	// but, for a refused sender who is no member, the kept responses.
	Unpaid []int
	// Deferred has the positions of those of them that earlier actions have left no work for, ascending.
	// They have not run, and still wait to be ordered. It is empty before version 4, and never holds 0.
	Deferred []int
}

// Apply applies one entry inside the caller's transaction. An error is local
// corruption: the caller drops the transaction and stops.
func (f *FSM) Apply(tx machine.Tx, p *Prepared) (Outcome, error) {
	f.deciding.Lock()
	defer f.deciding.Unlock()
	head, err := f.heads.read(tx)
	if err != nil {
		return Outcome{}, err
	}
	t, err := f.takeTail(tx, head)
	if err != nil {
		return Outcome{}, fmt.Errorf("decision log: %w", err)
	}
	head.Seq++
	version, err := f.Version(tx) // one that this entry brings holds from the next on
	if err != nil {
		return Outcome{}, err
	}
	before, err := f.membership.Epoch(f.scope(tx, f.members))
	if err != nil {
		return Outcome{}, err
	}
	run := newRun(f, tx, head, version)
	run.tail, run.records = t, make([]Record, 1, 1+len(p.items)) // the first is the entry's own
	run.expect(len(p.items))
	data := EntryData{Entry: hashEntry(p.raw), Actions: len(p.items)}
	if data.Code = run.accepts(p); data.Code == "" {
		if err := run.advance(p.entry.Stamp); err != nil {
			return Outcome{}, err
		}
		if err := run.entry(p); err != nil {
			return Outcome{}, err
		}
	} else {
		run.refuseAll(p, data.Code)
	}
	for _, a := range run.answers {
		if a.Refusal != nil {
			data.Refused++
		}
	}
	epoch, err := f.membership.Epoch(f.scope(run.top, f.members))
	if err != nil {
		return Outcome{}, err
	}
	writes, err := run.top.flush()
	if err != nil {
		return Outcome{}, err
	}
	data.Writes = hex.EncodeToString(writes[:])
	if data.Answers, err = saveAnswers(tx, run.head.Seq, run.kept); err != nil {
		return Outcome{}, err
	}
	data.Kept = len(run.kept) / 32
	records := run.records
	records[0] = run.record(EntryRecord, strconv.FormatUint(run.head.Seq, 10), nil, canon.MustMarshal(data), epoch)
	for i := range records {
		records[i].Index = t.r.End() + uint64(i)
	}
	root, err := seal(tx, &run.head, t, records)
	if err != nil {
		return Outcome{}, err
	}
	f.keepTail(t, run.head, run.top)
	asked := slices.ContainsFunc(run.records, func(r Record) bool {
		return r.Type == upgradedEvent || r.Type == archive.SnapshotEvent || r.Type == archive.ErasedEvent
	})
	return Outcome{Head: run.head, Answers: run.answers, Records: records, Checkpoint: machine.Checkpoint{Seq: run.head.Seq, Size: run.head.Size, Root: root}, Settled: run.settled,
		Archived: run.archived, Unpaid: run.unpaid, Deferred: run.deferred,
		Dump: f.dumpDue(run.head, epoch != before || asked || run.snapshotWanted())}, nil
}

// upgradedEvent is the type of membership's event that raises the version.
const upgradedEvent = "membership.upgraded"

// dumpDue reports whether the state is dumped after this entry. The interval
// doubles as the log grows, so that a dump costs little against what has come
// since the last one. It is dumped too when the voters change: those who hold the
// log from its beginning, with which nodes join until then, may all leave. And it is
// dumped at an upgrade, because a migration may leave no earlier entries to replay.
func (f *FSM) dumpDue(h Head, forced bool) bool {
	every := f.dumpEvery
	if every == 0 || forced {
		return every > 0
	}
	for every < h.Size/16 {
		every *= 2
	}
	return h.Seq%every == 0
}

// run is one entry being applied.
type run struct {
	f        *FSM
	tail     *tail
	top      *overlay // the entry's writes
	tx       *overlay // those of the action or deadline being decided, above top
	react    *overlay // those of one reaction, above tx or top
	acting   world    // what an action sees of other machines
	heard    world    // what a reaction sees of other machines
	version  uint64   // in force
	head     Head
	answers  []Answer
	unpaid   []int    // positions in answers
	deferred []int    // likewise
	kept     []byte   // hashes of the answers that are kept, one after the other
	hash     [32]byte // of the action whose answer is being kept
	digest   [32]byte // of the history, see [run.Digest]
	digested int      // bytes of kept that it covers
	records  []Record
	work     []*machine.Work // of each machine's actions
	ledger   ledger
	bill     bill
	archived []byte // the segment that it has moved out of the state
	settled  bool   // time alone has changed something
}

// What one entry may spend, in microseconds as [machine.Work] counts them, for
// each machine. Writes wait behind an entry, so what falls due at once is
// spread over many.
const (
	dueWork    = 20_000
	actionWork = 500_000 // beyond it, actions are refused as busy: see [run.allowance]
)

func newRun(f *FSM, tx machine.Tx, head Head, version uint64) *run {
	top := newOverlay(tx)
	react := newOverlay(top)
	own := newOverlay(top)
	return &run{f: f, tail: new(tail), ledger: newLedger(world{f, top}), top: top, tx: own, acting: world{f, own}, react: react, heard: world{f, react}, version: version, head: head, work: make([]*machine.Work, len(f.machines))}
}

// expect makes room in a new run for what so many actions usually leave behind.
func (r *run) expect(actions int) {
	r.answers, r.kept = slices.Grow(r.answers, actions), slices.Grow(r.kept, sha256.Size*actions)
	writes := 3*actions + 2 // an answer, an account and a record each
	r.top.writes, r.top.fresh = make(map[string][]byte, writes), make([]string, 0, writes)
	r.ledger.accounts, r.ledger.payers = make(map[string]*Account, actions+1), make(map[string][]*Account, actions)
}

// accepts says why the whole entry is a no-op, or "".
func (r *run) accepts(p *Prepared) string {
	switch {
	case p.err != nil:
		return "undecodable_entry"
	case hex.EncodeToString(p.entry.Genesis[:]) != r.head.Genesis:
		return machine.CodeWrongCluster
	case p.entry.Generation != r.head.Generation:
		return "stale_generation"
	}
	return ""
}

func (r *run) refuseAll(p *Prepared, code string) {
	for i, it := range p.items {
		r.unpaid = append(r.unpaid, i)
		r.answers = append(r.answers, Answer{ActionID: it.action().ID, Seq: r.head.Seq, Stamp: r.head.Stamp,
			Refusal: machine.Refuse(code, "send it again", "the entry that carried the action was not accepted")})
	}
}

func (r *run) entry(p *Prepared) error {
	// A call whose deadline has passed in an outage may have run in the lost entries. The recovery must void it
	// before a timeout ends it, so its entry leaves the deadlines to the next one.
	recovers := r.version >= feature.RecoveryFirst && len(p.items) == 1 && p.items[0].action().Kind == recoverKind
	if !recovers {
		if err := r.due(); err != nil {
			return err
		}
	}
	for i := range p.items {
		answer, cost, err := r.action(&p.items[i])
		if err != nil {
			return fmt.Errorf("action %d of entry %d: %w", i, r.head.Seq, err)
		}
		if cost != paid {
			r.unpaid = append(r.unpaid, i)
		}
		if cost == deferred {
			r.deferred = append(r.deferred, i)
		}
		answer.ActionID = p.items[i].action().ID
		if answer.Seq == 0 {
			answer.Seq, answer.Stamp = r.head.Seq, r.head.Stamp
		}
		r.answers = append(r.answers, answer)
	}
	// A leader must not put off a deadline with a recovery that is refused or repeated.
	if recovers && (r.answers[0].Refusal != nil || r.answers[0].Seq != r.head.Seq) {
		if err := r.due(); err != nil {
			return err
		}
	}
	if err := r.ledger.write(r.top, r.head.Seq); err != nil {
		return err
	}
	return r.prune(2*len(p.items) + 16)
}

// ctx is the machines' context above tx.
func (r *run) ctx(tx machine.Tx) (machine.Ctx, error) {
	epoch, err := r.f.membership.Epoch(r.f.scope(tx, r.f.members))
	return machine.Ctx{
		Genesis: r.head.Genesis, Generation: r.head.Generation, Epoch: epoch,
		Seq: r.head.Seq, Now: r.head.Stamp, Version: r.version, World: r.worldOf(tx),
	}, err
}

func (r *run) worldOf(tx machine.Tx) machine.World {
	if o, ok := tx.(*overlay); ok && o == r.tx {
		return &r.acting
	}
	return world{r.f, tx}
}

// due runs every machine whose time has come. What is left after the entry's
// share is for the next one.
func (r *run) due() error {
	for i, m := range r.f.machines {
		if r.f.since[i] > r.version {
			continue
		}
		next, ok, err := r.next(i)
		if err != nil {
			return err
		}
		if !ok || next > r.head.Stamp {
			continue
		}
		ctx, err := r.ctx(r.tx)
		if err != nil {
			return err
		}
		ctx.Work, r.settled = machine.NewWork(dueWork), true
		events, err := m.Due(r.f.scope(r.tx, i), ctx)
		if err != nil {
			return fmt.Errorf("%s is due: %w", m.Name(), err)
		}
		if err := r.publish(r.tx, ctx, i, events); err != nil {
			return err
		}
		if err := errors.Join(r.settle(), r.chargeTime()); err != nil {
			return err
		}
	}
	return nil
}

// action decides one action: who sent it, whether it was seen before, who pays, and
// what its machine says. Its writes reach the entry only if it is accepted.
func (r *run) action(it *prepared) (Answer, payment, error) {
	if it.err != nil {
		refusal := machine.Refuse(machine.CodeMalformed, "see the action format", "not a signed action: %v", it.err)
		return Answer{Refusal: refusal}, unpaid, nil
	}
	now := r.head.Stamp
	s := screen{world: world{r.f, r.top}, head: r.head, version: r.version, early: now, late: now, buffer: r.tail.buffer}
	h, answer, settled, err := s.check(it, func() { it.checkAt(r.f, r.version) })
	if settled || err != nil {
		return answer, unpaid, err
	}
	if r.version >= feature.ChargeOnce && r.work[h.machine].Over() {
		return Answer{Refusal: noWorkLeft()}, deferred, nil
	}
	if it.paid, err = s.paidBefore(it); err != nil {
		return Answer{}, unpaid, err
	}
	it.remedy, err = r.ledger.w.isRemedy(it)
	if err != nil {
		return Answer{}, unpaid, err
	}
	charged := false
	if !it.paid {
		var refusal *machine.Refusal
		charged, refusal, err = r.ledger.charge(it, now)
		if refusal != nil || err != nil {
			return Answer{Refusal: refusal}, unpaid, err
		}
	}
	switch answer, err = r.decide(h, it); {
	case err != nil:
		return answer, unpaid, err
	case charged && answer.passes() && r.version >= feature.ChargeOnce:
		return answer, paid, r.keepReceipt(it)
	case charged, it.paid && !answer.passes(), answer.Refusal == nil: // an invitation pays for a node that joins
		return answer, paid, nil
	}
	return answer, unpaid, nil
}

func noWorkLeft() *machine.Refusal {
	return machine.Refuse(machine.CodeBusy, "send the same action again", "earlier actions have used up the entry's work").
		With("wait_ms", 100).Passing()
}

// allowance is the work that an action of machine i may do; call done after it. From version 4 an
// action that begins gets a whole allowance, whatever came before it. So a leader cannot make it
// fail halfway, and one that is deferred has done nothing. An entry then does less than twice actionWork
// for each machine, plus a last piece.
func (r *run) allowance(i int) (work *machine.Work, done func()) {
	if r.work[i] == nil {
		r.work[i] = machine.NewWork(actionWork)
	}
	if r.version < feature.ChargeOnce {
		return r.work[i], func() {}
	}
	own := machine.NewWork(actionWork)
	return own, func() { r.work[i].Spend(actionWork - own.Left()) }
}

// decide applies a new, authentic action and keeps its answer. A refusal drops
// what the action has written and emitted, unless it keeps that as a trace.
func (r *run) decide(h handler, it *prepared) (Answer, error) {
	answer := Answer{ActionID: it.action().ID, Seq: r.head.Seq, Stamp: r.head.Stamp}
	tx := r.tx
	defer tx.drop()
	result, err := r.apply(tx, h, it)
	refusal, refused := machine.IsRefusal(err)
	if err != nil && !refused {
		return answer, err
	}
	if !refused || it.leavesTrace(refusal) {
		if err := r.settle(); err != nil {
			return answer, err
		}
	}
	answer.Result, answer.Refusal = result, refusal
	switch {
	case answer.passes() && it.paid: // it has stored nothing
		return answer, nil
	case answer.passes():
		return answer, r.chargeAction(it)
	}
	return answer, errors.Join(r.keep(&it.verified, answer), r.reserve(it.action(), refusal), r.chargeAction(it))
}

// apply runs an action's machine and publishes its events; the result is
// canonical JSON.
func (r *run) apply(tx *overlay, h handler, it *prepared) (json.RawMessage, error) {
	it.decode(r.f, h.kind)
	body, err := it.body, it.bodyErr
	older := r.version < Version && h.kind.ChangedAfter(r.version) || r.version < feature.UnicodeDomains && mayHaveOtherDomain(it.action().Body, err)
	if older || err != nil && h.kind.Former != nil { // decoding ahead did not know the version
		body, err = h.kind.DecodeAt(r.version, it.action().Body)
	}
	if err != nil {
		return nil, err
	}
	ctx, err := r.ctx(tx)
	if err != nil {
		return nil, err
	}
	work, done := r.allowance(h.machine)
	defer done()
	ctx.Proofs, ctx.Work, ctx.Cause, ctx.History = it.proofs, work, &it.verified, r
	result, events, decided := r.f.machines[h.machine].Apply(r.f.scope(tx, h.machine), ctx, machine.Call{Verified: it.verified, Body: body})
	if refusal, ok := machine.IsRefusal(decided); decided != nil && !(ok && it.leavesTrace(refusal)) {
		return nil, decided
	}
	if err := r.ledger.room(events); err != nil {
		return nil, err
	}
	if err := r.affordable(it, result, events); err != nil {
		return nil, err
	}
	if err := r.publish(tx, ctx, h.machine, events); err != nil {
		return nil, err
	}
	if decided != nil {
		return nil, decided
	}
	return canon.Marshal(result)
}

// RefusedRecord is the type of the leaf that notes a refused reaction: another
// machine's event stands, and this machine did not follow it.
const RefusedRecord = "reaction.refused"

// RefusedReaction is its data.
type RefusedReaction struct {
	Machine string `json:"machine"`
	Event   string `json:"event"` // the type that it heard
	Code    string `json:"code"`
}

// publish records events and lets the other machines react, in order.
func (r *run) publish(tx *overlay, ctx machine.Ctx, from int, events []machine.Event) error {
	type item struct {
		from, depth int
		event       machine.Event
	}
	queue := make([]item, 0, 4)
	for _, e := range events {
		queue = append(queue, item{from, 0, e})
	}
	for n := 0; n < len(queue); n++ {
		e := queue[n].event
		if err := r.log(ctx, e); err != nil {
			return err
		}
		for i, m := range r.f.machines {
			if i == queue[n].from || r.f.since[i] > r.version {
				continue
			}
			more, err := r.reaction(tx, ctx, i, e)
			if err != nil {
				return fmt.Errorf("%s reacts to %s: %w", m.Name(), e.Type, err)
			}
			if len(more) > 0 && queue[n].depth == maxDepth {
				return fmt.Errorf("machines react to each other more than %d deep, last %s to %s", maxDepth, m.Name(), e.Type)
			}
			for _, e := range more {
				queue = append(queue, item{i, queue[n].depth + 1, e})
			}
		}
	}
	return nil
}

// reaction lets machine i hear an event. A refusal drops what it has written
// and is noted; it neither undoes the event nor stops the node.
func (r *run) reaction(tx *overlay, ctx machine.Ctx, i int, e machine.Event) ([]machine.Event, error) {
	own := r.react
	own.base = tx
	defer own.drop()
	ctx.World, ctx.Proofs = &r.heard, nil
	events, err := r.f.machines[i].React(r.f.scope(own, i), ctx, e)
	if refusal, ok := machine.IsRefusal(err); ok {
		data := RefusedReaction{Machine: r.f.machines[i].Name(), Event: e.Type, Code: refusal.Code}
		return nil, r.log(ctx, machine.Event{Type: RefusedRecord, Subject: e.Subject, To: e.To, Restricted: e.Restricted, Data: data})
	}
	if err == nil {
		own.settle()
	}
	return events, err
}

// log records one event.
func (r *run) log(ctx machine.Ctx, e machine.Event) error {
	data, err := canon.Marshal(e.Data)
	if err == nil && ctx.Cause != nil && r.version >= feature.Activity {
		data, err = activity.Attribute(e.Type, data, ctx.Cause.Action().Actor)
	}
	if err != nil {
		return fmt.Errorf("event %s: %w", e.Type, err)
	}
	if moved, ok := e.Data.(*archive.Archived); ok {
		r.archived = moved.Content
	}
	rec := r.record(e.Type, e.Subject, e.To, data, ctx.Epoch)
	rec.Restricted = e.Restricted
	r.records = append(r.records, rec)
	if r.version >= feature.StoredQuotas {
		r.bill.add(e, leafSize(e, data))
	}
	return errors.Join(r.ledger.count(e), r.ledger.follow(e))
}

func (r *run) record(typ, subject string, to []string, data []byte, epoch uint64) Record {
	return Record{Data: data, Epoch: epoch, Generation: r.head.Generation, Genesis: r.head.Genesis,
		Seq: r.head.Seq, Stamp: r.head.Stamp, Subject: subject, To: to, Type: typ}
}
