package attest_test

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

func TestEveryHeadIsAttestedOnceNoMoreComes(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 5, 7} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			w := newNet(t, n)
			w.deliver()
			for entry := range 20 {
				w.applyAll(fmt.Sprint("entry ", entry))
				if entry%3 == 0 {
					w.deliver()
				}
			}
			w.run(5)
			for i := range w.nodes {
				w.attestedAt(i, 21)
			}
		})
	}
}

func TestAnEntryAloneNeedsNoTick(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for entry := range 5 {
		w.applyAll(fmt.Sprint("entry ", entry))
		w.deliver()
		for i := range w.nodes {
			w.attestedAt(i, uint64(entry)+2)
		}
	}
}

// Nodes apply at their own pace and messages take longer than entries: their
// signatures have to meet all the same.
func TestSignaturesMeetUnderLoad(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for round := range 400 {
		for i := range w.nodes {
			for range []int{3, 1, 4, 2}[(round+i)%4] {
				if n := w.nodes[i]; n.log.seq < uint64(round*5/2) {
					w.apply(i, fmt.Sprint("entry ", n.log.seq))
				}
			}
		}
		if round%7 == 0 { // a letter takes seven rounds
			under := w.flying
			w.flying = nil
			for _, l := range under {
				w.receive(l)
			}
		}
		if behind := w.nodes[0].log.tree.Size(); round > 50 && (w.nodes[0].attested == nil || w.nodes[0].attested.Head.Size+200 < behind) {
			t.Fatalf("after %d rounds %d leaves are in the log, attested is %+v", round, behind, w.nodes[0].attested)
		}
	}
	if n := w.nodes[0]; n.signed > int(n.log.seq) {
		t.Errorf("%d statements were signed for %d entries", n.signed, n.log.seq)
	}
}

func TestAVoterThatMissedAllCatchesUp(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.blocked = func(from, to int) bool { return from == 3 || to == 3 }
	for entry := range 300 {
		w.applyAll(fmt.Sprint("entry ", entry))
		w.deliver()
	}
	w.attestedAt(0, 301)
	w.blocked = func(int, int) bool { return false }
	w.run(40)
	w.attestedAt(3, 301)
}

func TestAVoterThatIsBehindDoesNotLookUpRootsThatItHasNotReached(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for entry := range 50 {
		for i := range 3 {
			w.apply(i, fmt.Sprint("entry ", entry))
		}
		w.deliver()
	}
	before := w.nodes[3].log.asked
	for entry := range 50 {
		w.apply(3, fmt.Sprint("entry ", entry))
	}
	if asked := w.nodes[3].log.asked - before; asked > 50*10 {
		t.Errorf("%d roots were looked up for 50 entries", asked)
	}
}

func TestTheLastEntryOfAnEpochIsSignedAndNoneAfterIt(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for i, n := range w.nodes {
		for entry := range 6 {
			end := n.log.append(fmt.Sprint("entry ", entry))
			end.Last = entry == 2
			n.Applied(end)
			w.pump(i)
		}
	}
	w.run(100)
	for i := range w.nodes {
		w.attestedAt(i, 4)
		if !w.nodes[i].Idle() {
			t.Errorf("node %d waits for something", i)
		}
	}
}

func TestWhoRestartsSignsOnWithWhatItStored(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for entry := range 9 {
		w.applyAll(fmt.Sprint("entry ", entry))
	}
	w.deliver()
	for i := range w.nodes { // all at once: nothing is held in memory
		w.crash(i)
	}
	w.flying = nil
	for i := range w.nodes {
		w.start(i)
	}
	w.run(40)
	for i, n := range w.nodes {
		w.attestedAt(i, 10)
		if n.stored.Muted || len(n.guilt) > 0 {
			t.Errorf("node %d: muted %v, %d proofs of guilt", i, n.stored.Muted, len(n.guilt))
		}
	}
}

func TestAKeyWithAnOldJournalStaysMute(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.applyAll("one")
	w.deliver()
	old := w.nodes[2].stored
	w.applyAll("two")
	w.deliver()
	w.crash(2)
	w.nodes[2].stored = old
	signed := w.nodes[2].signed
	w.start(2)
	w.run(40)
	w.applyAll("three")
	w.run(40)
	if n := w.nodes[2]; !n.stored.Muted || n.signed != signed {
		t.Errorf("muted: %v; it signed %d statements after its journal was put back", n.stored.Muted, n.signed-signed)
	}
	w.attestedAt(0, 4)
	w.crash(2)
	w.start(2)
	w.run(40)
	if w.nodes[2].signed != signed {
		t.Error("it signs again after another restart")
	}
}

// newNetWithCrashedVoter has attested one entry. Voter 3 has crashed since, and will reach only voter 0.
func newNetWithCrashedVoter(t *testing.T) *net {
	w := newNet(t, 4)
	w.deliver()
	w.applyAll("one")
	w.deliver()
	w.crash(3)
	w.blocked = func(from, to int) bool { return from == 3 && to != 0 || to == 3 && from != 0 }
	return w
}

func TestAVoterSignsOnlyOnceAQuorumHasRemindedIt(t *testing.T) {
	w := newNetWithCrashedVoter(t)
	signed := w.nodes[3].signed
	w.start(3)
	w.apply(3, "two")
	w.run(60)
	if w.nodes[3].signed != signed {
		t.Fatal("it signs after one other voter's answer")
	}
	w.blocked = func(from, to int) bool { return from == 3 && to == 1 || to == 3 && from == 1 }
	w.run(60)
	if w.nodes[3].signed == signed {
		t.Fatal("it does not sign after two other voters' answers")
	}
}

func TestAVoterThatKnowsTheCheckpointAsksUntilAQuorumHasRemindedIt(t *testing.T) {
	w := newNetWithCrashedVoter(t)
	w.start(3)
	w.run(60)
	if p := w.nodes[3]; p.Attested() == nil || p.Idle() {
		t.Fatalf("after one other voter's answer, it has attested %v, and Idle is %v", p.Attested(), p.Idle())
	}
	w.blocked = func(int, int) bool { return false }
	w.run(120)
	if !w.nodes[3].Idle() {
		t.Fatal("it is not idle after all answers")
	}
	signed := w.nodes[3].signed
	w.applyAll("two")
	w.deliver()
	if w.nodes[3].signed == signed {
		t.Error("it does not sign the next entry")
	}
}

// A leader gives half of the voters another log. No head of either is attested,
// and both halves find the one who signed both.
func TestAForkIsSeenAndItsAuthorProven(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.applyAll("common")
	w.deliver()
	const liar = 3
	for entry := range 4 {
		w.apply(0, fmt.Sprint("left ", entry))
		w.apply(1, fmt.Sprint("left ", entry))
		w.apply(2, fmt.Sprint("right ", entry))
		w.deliver()
	}
	left, right := w.nodes[0].log, w.nodes[2].log
	for to, of := range map[int]*log{0: left, 1: left, 2: right} {
		head := of.head(map[int]uint64{0: 4, 1: 4, 2: 5}[to])
		lie := w.voters.Sign(attest.Statement{View: w.view, Kind: attest.Seen, Head: head}, liar, w.keys[liar])
		w.flying = append(w.flying, letter{liar, to, attest.Message{View: w.view, Statements: []attest.Signed{lie.Signed()}}})
	}
	w.crash(liar)
	w.run(60)
	for i := range 3 {
		n := w.nodes[i]
		if len(n.diverged) == 0 {
			t.Errorf("node %d does not see the fork", i)
		}
		w.attestedAt(i, 2)
		for _, g := range n.guilt {
			if g.Smaller.Voter != liar {
				t.Errorf("honest voter %d is proven guilty", g.Smaller.Voter)
			}
			if err := w.voters.CheckGuilt(&g); err != nil {
				t.Error(err)
			}
		}
	}
	if len(w.nodes[0].guilt)+len(w.nodes[1].guilt)+len(w.nodes[2].guilt) == 0 {
		t.Error("nobody proves the liar guilty")
	}
}

func TestWhomAQuorumContradictsStops(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	for i := range w.nodes {
		if i == 2 {
			w.apply(i, "doctored")
		} else {
			w.apply(i, "true")
		}
	}
	w.run(20)
	n := w.nodes[2]
	if n.contradicted == nil || n.contradicted.Head != w.nodes[0].log.head(2) {
		t.Fatalf("contradicted: %+v", n.contradicted)
	}
	w.attestedAt(0, 2)
	signed := n.signed
	w.applyAll("more")
	w.run(20)
	if n.signed != signed {
		t.Error("it goes on signing")
	}
	w.attestedAt(0, 3)
}

// Guarding what was signed is raftpath's duty. Should its log be lost as well, a
// voter must not sign another one.
func TestALostLogIsNotReplacedByAnother(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.applyAll("common")
	w.deliver()
	w.apply(2, "signed by this voter only")
	w.run(5)
	n := w.nodes[2]
	if n.stored.Seen.Head != n.log.head(3) {
		t.Fatalf("it has signed %s", n.stored.Seen.Head)
	}
	w.crash(2)
	n.log = newLog("common")
	signed := n.signed
	w.start(2)
	w.run(5)
	for entry := range 4 {
		w.apply(2, fmt.Sprint("another ", entry))
		w.run(5)
	}
	if n.signed != signed || !n.stored.Muted {
		t.Errorf("it signed %d statements on another log; muted: %v", n.signed-signed, n.stored.Muted)
	}
}

// The proof of what is attested may need the vote of a liar who has flooded the
// node that lacks it with larger heads.
func TestALiarWhoSignsLargeHeadsIsStillCounted(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.blocked = func(from, to int) bool { return from == 3 || to == 3 }
	w.applyAll("one")
	w.run(5)
	w.attestedAt(0, 2)
	for size := range uint64(200) {
		lie := attest.Statement{View: w.view, Kind: attest.Seen, Head: attest.Head{Size: 100 + size, Root: pbft.Digest{1}}}
		w.receive(letter{2, 3, attest.Message{View: w.view, Statements: []attest.Signed{w.voters.Sign(lie, 2, w.keys[2]).Signed()}}})
	}
	w.blocked = func(int, int) bool { return false }
	w.run(40)
	w.attestedAt(3, 2)
}

// The shorter log does not show that the other differs: its node tells what it has all
// the same, and the other proves who signed both, however many heads that one signs besides.
func TestALongerForkFindsItsAuthor(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.applyAll("common")
	w.deliver()
	const liar = 3
	w.crash(liar)
	w.blocked = func(int, int) bool { return true }
	w.apply(0, "left")
	for range 3 {
		w.apply(2, "right")
	}
	w.run(5)
	w.blocked = func(int, int) bool { return false }
	for to, size := range map[int]uint64{0: 3, 2: 5} {
		lie := w.voters.Sign(attest.Statement{View: w.view, Kind: attest.Seen, Head: w.nodes[to].log.head(size)}, liar, w.keys[liar])
		w.receive(letter{liar, to, attest.Message{View: w.view, Statements: []attest.Signed{lie.Signed()}}})
		for more := range uint64(200) {
			lie := w.voters.Sign(attest.Statement{View: w.view, Kind: attest.Seen, Head: attest.Head{Size: 100 + more, Root: pbft.Digest{1}}}, liar, w.keys[liar])
			w.receive(letter{liar, to, attest.Message{View: w.view, Statements: []attest.Signed{lie.Signed()}}})
		}
	}
	w.run(60)
	if g := w.nodes[2].guilt; len(g) != 1 || g[0].Smaller.Voter != liar {
		t.Errorf("node 2 holds %d proofs", len(g))
	}
}

func TestNothingThatWaitsIsSignedAgainstAQuorum(t *testing.T) {
	w := newNet(t, 4)
	w.deliver()
	w.apply(0, "true")
	n := w.nodes[2]
	n.Applied(n.log.append("doctored")) // its head waits to be signed
	for _, voter := range []int{0, 1, 3} {
		seen := attest.Statement{View: w.view, Kind: attest.Seen, Head: w.nodes[0].log.head(2)}
		if err := n.Step(w.voters.Sign(seen, voter, w.keys[voter])); err != nil {
			t.Fatal(err)
		}
	}
	if r := n.Ready(); r.Contradicted == nil || len(r.Sign) > 0 {
		t.Errorf("contradicted by %v, it signs %v", r.Contradicted, r.Sign)
	}
}

// A node that signs nothing hears what the voters sign, and applies all of it only later.
func TestWhoAppliesLateHasAllAttestedAlthoughNothingMoreComes(t *testing.T) {
	w := newNet(t, 4)
	late := newLog()
	e, err := attest.New(attest.Config{View: w.view, Voters: w.voters, Self: pbft.Observer, Base: attest.Entry{Head: late.head(1)}, Log: late})
	if err != nil {
		t.Fatal(err)
	}
	hear := func(statements []attest.Signed) {
		for _, s := range statements {
			v, err := w.voters.Verify(s)
			if err != nil {
				t.Fatal(err)
			}
			_ = e.Step(v) // repetitions
		}
	}
	w.deliver()
	for entry := range 300 {
		w.applyAll(fmt.Sprint("entry ", entry))
		for len(w.flying) > 0 {
			l := w.flying[0]
			hear(l.message.Statements)
			w.flying = w.flying[1:]
			w.receive(l)
		}
	}
	for entry := range 300 {
		e.Applied(late.append(fmt.Sprint("entry ", entry)))
	}
	hear(w.nodes[0].Attested().Statements()) // the answer to its question
	if a := e.Attested(); a == nil || a.Head != late.head(301) {
		t.Errorf("attested is %+v, want %s", a, late.head(301))
	}
}

// unreadable is a log that cannot be read for a while.
type unreadable struct {
	*log
	now bool
}

func (u *unreadable) Root(size uint64) (pbft.Digest, bool) {
	root, ok := u.log.Root(size)
	return root, ok && !u.now
}

func TestALogThatCannotBeReadForAMomentMutesNoKey(t *testing.T) {
	w := newNet(t, 1)
	w.applyAll("entry")
	n := w.nodes[0]
	log := &unreadable{n.log, true}
	e, err := attest.New(attest.Config{View: w.view, Voters: w.voters, Self: 0, Base: attest.Entry{Head: n.log.head(1)}, Log: log, Restored: n.stored})
	if err != nil {
		t.Fatal(err)
	}
	e.Applied(n.log.end())
	if e.Ready().Muted {
		t.Fatal("the key is mute for good")
	}
	log.now = false
	n.Engine = e
	w.apply(0, "another")
	w.run(5)
	w.attestedAt(0, 3)
}
