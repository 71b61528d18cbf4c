package fsm_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// chore is the body of w.do.
type chore struct {
	Pieces []int `json:"pieces,omitempty"` // of work, each begun only if some is left
	Shut   bool  `json:"shut,omitempty"`   // it is refused for now, while w's sum is 0
	Keep   bool  `json:"keep,omitempty"`   // that refusal leaves an event
}

// worker is a rig at a version, with a machine w whose actions cost work or meet a passing refusal.
type worker struct {
	*rig
	runs int // how often w.do was asked
}

func newWorker(t *testing.T, version uint64) *worker {
	w, table, agents := new(worker), machine.NewTable[*machine.Step]("w"), []machine.PrincipalKind{machine.Agent}
	machine.DeclareAction(table, "open", agents, "Let chores in.", func(s *machine.Step, _ none) (sums, error) {
		return total(s, 1)
	})
	machine.DeclareAction(table, "do", agents, "Do a chore.", func(s *machine.Step, b chore) (sums, error) {
		w.runs++
		for _, piece := range b.Pieces {
			if err := s.Work.Busy(); err != nil {
				return sums{}, err
			}
			s.Work.Spend(piece)
		}
		open, err := total(s, 0)
		if err != nil || !b.Shut || open.Sum > 0 {
			return open, err
		}
		refusal := machine.Refuse("shut", "send the same action again", "it is shut").Passing()
		if s.Emit("w.knocked", s.Actor, b); b.Keep {
			refusal = refusal.Keep()
		}
		return open, refusal
	})
	chores := counter{Base: machine.NewBase(table, func(s *machine.Step) *machine.Step { return s })}
	w.rig = newRigAt(t, version, newCounter("a", nil), newCounter("b", nil), chores)
	w.f.SetParams(fsm.Params{IDWindow: 1000, IDFuture: 100})
	return w
}

func (w *worker) do(actor string, c chore) []byte { return w.action(actor, "w.do", c) }

// wantCharged compares how many actions ann has paid for.
func (w *worker) wantCharged(want int64) {
	w.Helper()
	accounts, err := w.f.Accounts(w.tx, "ann")
	if err != nil {
		w.Fatal(err)
	}
	if got := accounts[0].Of(accounts[0].Quota, w.now).Actions; got != want {
		w.Fatalf("ann has paid for %d actions, want %d", got, want)
	}
}

func (w *worker) wantPositions(what string, got []int, want ...int) {
	w.Helper()
	if !slices.Equal(got, want) {
		w.Fatalf("%s are %v, want %v", what, got, want)
	}
}

// admit judges an action at the state's time.
func (w *worker) admit(action []byte) (fsm.Admitted, error) {
	u, err := sign.Read(action)
	if err != nil {
		w.Fatal(err)
	}
	return w.f.Admit(w.tx, u, fsm.Admission{})
}

const wholeEntry = 500_000

func TestAnActionThatEarlierOnesLeaveNoWorkForIsDeferredAndCostsNothing(t *testing.T) {
	w := newWorker(t, fsm.Version)
	victim := w.do("ann", chore{Pieces: []int{1}})
	out := w.apply(w.do("bob", chore{Pieces: []int{wholeEntry}}), victim, w.action("bob", "a.add", add{N: 1}), victim)
	w.wantCodes(out, "", machine.CodeBusy, "", machine.CodeBusy)
	w.wantPositions("deferred", out.Deferred, 1, 3)
	w.wantPositions("unpaid", out.Unpaid, 1, 3)
	if w.wantCharged(0); w.runs != 1 {
		t.Errorf("the machine has run %d actions", w.runs)
	}
	w.wantCodes(w.apply(victim), "")
	w.wantCharged(1)
}

func TestAnActionThatBeginsHasAWholeAllowance(t *testing.T) {
	w := newWorker(t, fsm.Version)
	nearlyAll := chore{Pieces: []int{wholeEntry - 1}}
	out := w.apply(w.do("bob", nearlyAll), w.do("ann", chore{Pieces: []int{9, 9}}), w.do("bob", chore{}))
	w.wantCodes(out, "", "", machine.CodeBusy)
	w.wantPositions("deferred", out.Deferred, 2)
}

func TestAnActionThatUsesUpTheWorkItselfIsChargedAndNotDeferred(t *testing.T) {
	w := newWorker(t, fsm.Version)
	greedy := w.do("ann", chore{Pieces: []int{wholeEntry, 1}})
	for _, unpaid := range [][]int{nil, {0}} {
		out := w.apply(greedy)
		w.wantCodes(out, machine.CodeBusy)
		w.wantPositions("deferred", out.Deferred)
		w.wantPositions("unpaid", out.Unpaid, unpaid...)
		w.wantCharged(1)
	}
}

func TestAnActionIsChargedOnceHoweverOftenItIsRefusedForNow(t *testing.T) {
	w := newWorker(t, fsm.Version)
	action := w.do("ann", chore{Shut: true, Keep: true})
	out := w.apply(action, action, action)
	w.wantCodes(out, "shut", "shut", "shut")
	w.wantPositions("unpaid", out.Unpaid, 1, 2)
	w.wantRecords(out, "w.knocked")

	out = w.apply(action, w.action("bob", "w.open", none{}), action, action)
	w.wantCodes(out, "shut", "", "", "")
	w.wantPositions("unpaid", out.Unpaid, 0, 3)
	w.wantRecords(out)
	w.wantCharged(1)
}

func TestAReceiptPaysForNoOtherActionWithTheSameID(t *testing.T) {
	w := newWorker(t, fsm.Version)
	id := w.id(w.now)
	for n, c := range []chore{{Shut: true}, {Shut: true, Keep: true}, {}} {
		w.apply(w.sign(keyOf("ann"), cluster, id, "ann", "w.do", c))
		w.wantCharged(int64(n + 1))
	}
}

func TestAReceiptIsPrunedOnlyWithItsID(t *testing.T) {
	w := newWorker(t, fsm.Version)
	action, signed := w.do("ann", chore{Shut: true}), w.now
	w.apply(action)
	w.now += 1001
	for range 6 {
		w.wantCodes(w.apply(action), machine.CodeIDTooOld)
	}
	if slices.ContainsFunc(slices.Collect(maps.Keys(w.tx)), func(k string) bool { return strings.HasPrefix(k, "i") }) {
		t.Error("a receipt outlasts the window")
	}
	if head, err := fsm.ReadHead(w.tx); err != nil || head.Forgotten != signed {
		t.Errorf("ids are forgotten up to %d, want %d: %v", head.Forgotten, signed, err)
	}
}

func TestAdmissionPredictsTheRefusalOfAnActionThatIsPaidFor(t *testing.T) {
	w := newWorker(t, fsm.Version)
	action := w.do("ann", chore{Shut: true, Keep: true})
	if a, err := w.admit(action); err != nil || len(a.Payers) != 1 || w.runs != 0 {
		t.Fatalf("a new action: %+v, %v, after %d trials", a, err, w.runs)
	}
	w.apply(action)
	before := maps.Clone(w.tx)
	_, err := w.admit(action)
	if r, refused := machine.IsRefusal(err); !refused || r.Code != "shut" {
		t.Fatalf("while it would be refused again: %v", err)
	}
	if !maps.EqualFunc(before, w.tx, slices.Equal) {
		t.Error("the trial has changed the state")
	}
	w.apply(w.action("bob", "w.open", none{}))
	if a, err := w.admit(action); err != nil || a.Answered || len(a.Payers) != 0 {
		t.Errorf("once it would run: %+v, %v", a, err)
	}
}

func TestVersion3ChargesEveryCopyAndSharesTheWorkOfAnEntry(t *testing.T) {
	w := newWorker(t, 3)
	shut := w.do("ann", chore{Shut: true, Keep: true})
	out := w.apply(shut, shut, w.do("bob", chore{Pieces: []int{wholeEntry - 1}}),
		w.do("ann", chore{Pieces: []int{9, 9}}), w.do("ann", chore{}))
	w.wantCodes(out, "shut", "shut", "", machine.CodeBusy, "")
	w.wantRecords(out, "w.knocked", "w.knocked")
	w.wantPositions("deferred", out.Deferred)
	w.wantPositions("unpaid", out.Unpaid)
	w.wantCharged(4)
	if slices.ContainsFunc(slices.Collect(maps.Keys(w.tx)), func(k string) bool { return k[0] == 'i' && k[27] == ' ' }) {
		t.Error("the state has a receipt")
	}
}
