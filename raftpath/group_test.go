package raftpath

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/align"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestOnlyFinalEntriesReachTheDiskAndARestartReplaysTheRest(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 3, quick)
	final := d.attest("final", d.nodes...)
	signed := d.order("signed", d.nodes...)
	d.order("later", d.nodes...)
	for _, x := range d.nodes {
		if !x.finalHas("final") || x.finalHas("signed") {
			t.Errorf("node %d: the final state ends at another entry", x.i)
		}
		x.kill()
	}
	x := d.nodes[0]
	if x.open(); x.head() != final {
		t.Fatalf("the store holds %d entries, want %d", x.head().Size, final.Size)
	}
	if x.replays(wire.LogHead{Size: signed.Size, Root: final.Root}) || x.head() != final {
		t.Errorf("a head that is not in the log was replayed up to entry %d", x.head().Size)
	}
	if !x.replays(signed) || x.head() != signed || x.finalHas("signed") {
		t.Errorf("replayed up to entry %d, want %d and not final", x.head().Size, signed.Size)
	}
	d.begin(d.group(1, 0, wire.LogHead{}), x)
	index := x.path.running().floor()
	if index <= x.path.running().disk.Anchors.Get().Index {
		t.Errorf("only entries up to index %d are safe from a leader, and no replayed one", index)
	}
	other := &guard.Append{Entries: []*raft.Log{{Index: index, Term: 9, Data: []byte("other")}}}
	if err := x.path.running().keepsApplied("leader", other); code(err) != CodeDiverged || x.head() != signed {
		t.Errorf("a leader may replace a replayed entry, or Begin has revoked it: %v", err)
	}
	for _, y := range d.nodes {
		y.start()
		d.begin(d.group(1, 0, wire.LogHead{}), y)
	}
	if d.order("after", d.nodes...); x.get("a/later") == "" || d.revoked[0].Load() != 0 {
		t.Error("the restart has lost an ordered action")
	}
}

func TestAResetBringsEveryForkToTheBaseAndOrdersRevokedActionsAgain(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	a, b, c := d.nodes[0], d.nodes[1], d.nodes[2]
	base := a.forge("kept 1", "kept 2")
	a.forge("above the base")
	b.forge("kept 1", "other fork", "junk")
	c.forge("short fork")
	g := d.group(1, 1, base)
	g.First = d.nodes[3].id
	d.begin(g, d.nodes...)
	for _, action := range []string{"above the base", "other fork", "short fork"} {
		eventually(t, action+" to be ordered again", func() bool { return d.nodes[3].get("a/"+action) != "" })
	}
	d.attest("two", d.nodes...)
	for _, x := range d.nodes {
		if _, ok, err := x.path.state.Find(base); !ok || err != nil || x.get("a/junk") != "" {
			t.Errorf("node %d: has the base %v (%v), has junk %q", x.i, ok, err, x.get("a/junk"))
		}
		if got, want := d.revoked[x.i].Load(), int64(min(3-x.i, 1)); got != want {
			t.Errorf("node %d reported %d revocations, want %d", x.i, got, want)
		}
		if dirs, _ := filepath.Glob(filepath.Join(x.dir, "raft-*")); len(dirs) != 1 || filepath.Base(dirs[0]) != g.dirName() {
			t.Errorf("node %d has the directories %q", x.i, dirs)
		}
		eventually(t, "the tails to be deleted", func() bool {
			keys, err := x.path.keeper.LocalKeys([]byte(apply.TailPrefix), []byte(apply.TailPrefix+"\xff"), 1)
			return err == nil && len(keys) == 0
		})
	}
}

// Generation 1 starts below a certified head and attests nothing. Generation 2 may start at that head.
func TestRevokedEntriesAndThoseOfABaseSurviveARestart(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	holder := d.nodes[0]
	low := holder.forge("junk")
	certified := holder.forge("junk", "junk")
	d.begin(d.group(1, 1, low), d.nodes...)
	for _, x := range d.nodes {
		x.kill()
	}
	for _, x := range d.nodes {
		if x.open(); !x.replays(low) || x.replays(certified) {
			t.Fatalf("node %d replays up to entry %d, want the base %d", x.i, x.head().Size, low.Size)
		}
		x.start()
	}
	d.begin(d.group(1, 2, certified), d.nodes...)
	d.order("two", d.nodes...)
	if _, ok, err := holder.path.state.Find(certified); !ok || err != nil {
		t.Errorf("the log does not continue the certified head: %v", err)
	}
}

func TestAResumedGroupKeepsRevokedEntriesUntilItHasAttestedOneOfItsOwn(t *testing.T) {
	d := newDriven(t, 4, patient)
	x := d.nodes[0]
	low := x.forge("junk")
	revoked := x.forge("junk")
	g := d.group(1, 1, low)
	d.begin(g, d.nodes...)
	x.kill()
	x.open()
	x.replays(low)
	d.begin(g, x)
	x.path.Finalize(low.Size)
	x.path.flusher.Write()
	if _, kept, err := x.path.state.LinkTo(revoked); !kept || err != nil {
		t.Errorf("the revoked entry is kept: %t, %v", kept, err)
	}
}

func TestEntriesThatDoNotLeadToTheBaseAreFetchedElsewhere(t *testing.T) {
	d := newDriven(t, 4, patient)
	before := d.attest("one", d.nodes...)
	x, liar, holder := d.nodes[0], d.nodes[1], d.nodes[2]
	base := holder.forge("true")
	liar.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) {
		return wire.Link{Seq: base.Size, Before: before,
			Entry: encodeEntry(0, 0, x.path.state.At().Stamp, [][]byte{[]byte("false")})}.Append(nil), nil
	})
	x.host.Cut(liar.id) // streams from before
	x.host.Heal(liar.id)
	eventually(t, "the false entry", func() bool {
		_, err := x.path.aligner.AlignWith(t.Context(), new(align.OfferedTails), liar.id, base, patience,
			apply.FirstTailBytes)
		return errors.As(err, new(apply.Disproven))
	})
	g := d.group(1, 1, base)
	g.Holders = []string{liar.id, holder.id}
	if d.begin(g, x); x.head() != base || x.get("a/false") != "" || x.path.Fatal() != nil {
		t.Errorf("the node is at entry %d (%v)", x.head().Size, x.path.Fatal())
	}
}

func TestABaseThatContradictsFinalStateHaltsTheNode(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	head := d.attest("one", x)
	head.Root[0]++
	if err := x.path.Begin(t.Context(), d.group(1, 1, head)); err == nil || code(x.path.Fatal()) != CodeContradicted || !x.finalHas("one") {
		t.Errorf("Begin: %v; halted by %v", err, x.path.Fatal())
	}
}

// cutSink notes what is final when Raft is allowed to cut its log.
type cutSink struct {
	raft.DiscardSnapshotSink
	path  *Path
	final uint64
}

func (s *cutSink) Write(b []byte) (int, error) {
	s.final = s.path.state.Final()
	return len(b), nil
}

func TestRaftsLogIsCutOnlyBelowWhatIsFinal(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	d.order("provisional", x)
	seq, sink, done := x.path.state.At().Seq, &cutSink{path: x.path}, make(chan error, 1)
	go func() { done <- fsmSnapshot{x.path.running(), seq}.Persist(sink) }()
	d.attest("later", x)
	if err := <-done; err != nil || sink.final < seq {
		t.Errorf("the log is cut at entry %d while %d is final: %v", seq, sink.final, err)
	}
}

func TestABaseThatIsOvertakenWhileItIsFetchedHaltsNoNode(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	lost := d.attest("one", x)
	lost.Root[0]++
	if _, err := x.path.aligner.AlignWith(t.Context(), new(align.OfferedTails), x.id, lost, time.Minute,
		apply.FirstTailBytes); err == nil || x.path.Fatal() != nil {
		t.Errorf("fetching: %v; halted by %v", err, x.path.Fatal())
	}
}

func TestANodeNeverReturnsToAnEarlierGroupOrEntersOneTwice(t *testing.T) {
	d := newDriven(t, 1, quick)
	x := d.nodes[0]
	first := d.attest("one", x)
	second := d.attest("two", x)
	d.begin(d.group(1, 2, second), x)
	for name, g := range map[string]Group{"an earlier one": d.group(1, 1, first), "another start of the same": d.group(1, 2, first)} {
		x.kill()
		x.start()
		if d.begin(g, x); x.path.running() != nil {
			t.Errorf("Raft runs in %s", name)
		}
	}
	x.kill()
	if err := os.Remove(filepath.Join(x.dir, d.group(1, 2, second).dirName(), raftlog.RaftFile)); err != nil {
		t.Fatal(err)
	}
	x.start()
	if d.begin(d.group(1, 2, second), x); x.path.running() != nil {
		t.Error("Raft runs without its votes")
	}
	d.begin(d.group(1, 3, second), x)
	d.order("three", x)
}

func TestNothingIsAppliedInAGroupAfterItsLastEntry(t *testing.T) {
	d := newDriven(t, 3, patient)
	d.attest("one", d.nodes...)
	l := d.leader()
	r, stamp := l.path.running(), l.path.cfg.Clock()
	l.path.state.Applying.Lock() // so that one batch may hold both
	closing, after := r.lead.Propose([]*propose.Pending{propose.NewPending([]byte("close"))},
		stamp), r.lead.Propose([]*propose.Pending{propose.NewPending([]byte("after"))}, stamp)
	l.path.state.Applying.Unlock()
	if err := errors.Join(closing.Error(), after.Error()); err != nil {
		t.Fatal(err)
	}
	d.same(d.nodes...)
	if l.get("a/close") == "" || l.get("a/after") != "" || after.Response() != errGroupEnded {
		t.Fatalf("after the last entry: %q, %v", l.get("a/after"), after.Response())
	}
	waiting := make(chan string, 1)
	go func() {
		answer, _, _ := l.path.Submit(t.Context(), []byte("waits"))
		waiting <- string(answer)
	}()
	base := l.head()
	d.begin(d.group(2, 0, base), d.nodes...)
	if got, want := <-waiting, fmt.Sprint("waits at ", base.Size+1); got != want {
		t.Errorf("the action that waited: %q, want %q", got, want)
	}
}

func TestMessagesOfAnotherGroupAndVotesForAStoppedLeaderAreRefused(t *testing.T) {
	d := newDriven(t, 4, patient)
	base := d.attest("one", d.nodes...)
	stopped, x := d.nodes[0], d.nodes[1]
	old := x.path.running().t.Tagged(wire.EncodeAppend(&guard.Append{Term: 1 << 10}))
	g := d.group(1, 1, base)
	g.Shunned = []string{stopped.id}
	d.begin(g, x)
	r := x.path.running()
	vote := r.t.Tagged(wire.EncodeVote(&guard.Vote{Term: 2, LastIndex: 1 << 20, LastTerm: 1, Pre: true}))
	for _, c := range []struct {
		from  *node
		frame []byte
		want  string
	}{{d.nodes[2], old, p2p.CodeWrongGeneration}, {d.nodes[2], vote, ""}, {stopped, vote, guard.CodeNotLed}} {
		_, err := wire.ParseReply(x.path.receive(c.from.id, c.frame)())
		if wire.CodeOf(err) != c.want {
			t.Errorf("from node %d: %v, want %q", c.from.i, err, c.want)
		}
	}
}

func TestANodeOnALosingForkFollowsTheAttestedLog(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x := d.followers()[0]
	rest := d.without(x)
	for _, y := range rest {
		y.host.Cut(x.id)
	}
	x.forge("lost")
	d.attest("two", rest...)
	d.attest("three", rest...)
	for _, y := range rest {
		y.host.Heal(x.id)
	}
	eventually(t, "the attested log", func() bool { return x.finalHas("three") })
	if x.get("a/lost") != "" || d.revoked[x.i].Load() != 1 || x.path.Fatal() != nil {
		t.Errorf("the fork stays: %d revocations, %v", d.revoked[x.i].Load(), x.path.Fatal())
	}
	d.begin(d.group(1, 1, x.head()), d.nodes...)
	if rest[0] == d.leader() { // under these timings nobody would succeed it
		slices.Reverse(rest)
	}
	rest[0].kill()
	d.order("with its vote", rest[1], rest[2], x)
}

func TestOneVotersEntriesCannotMakeANodeRevokeItsOwn(t *testing.T) {
	d := newDriven(t, 4, patient)
	x := d.nodes[0]
	d.order("ordered", d.nodes...)
	f := &catchup.Follower{Client: x.path.fetcher}
	for _, peer := range []string{d.nodes[1].id, d.nodes[1].id, "an observer"} {
		f.Disproved(peer, wire.ErrFrame)
	}
	if x.get("a/ordered") == "" {
		t.Fatal("one voter was enough")
	}
	eventually(t, "the revocation", func() bool {
		f.Disproved(d.nodes[1].id, wire.ErrFrame)
		f.Disproved(d.nodes[2].id, wire.ErrFrame)
		return x.get("a/ordered") == ""
	})
}

func TestAnObserverGetsOnlyWhatIsAttested(t *testing.T) {
	d := newDriven(t, 1, quick)
	d.attest("one", d.nodes...)
	d.order("two", d.nodes...)
	x := d.add()
	x.open()
	if err := x.path.CatchUp(t.Context(), d.nodes[0].id); err != nil || !x.finalHas("one") || x.get("a/two") != "" {
		t.Errorf("the observer has %d entries: %v", x.entries(), err)
	}
}

func TestALeaderRefusesActionsWhileTheOverlayIsFull(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 1, quick)
	x := d.leader()
	// Raft syncs once for all entries that wait, so a single caller would cost a sync each.
	var callers errgroup.Group
	callers.SetLimit(256)
	for range apply.MaxStaged {
		callers.Go(func() error { return x.path.running().r.Apply(encodeEntry(0, 0, 1, nil), 0).Error() })
	}
	if err := callers.Wait(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := x.path.Submit(t.Context(), []byte("more")); code(err) != machine.CodeBusy {
		t.Fatalf("with a full overlay: %v", err)
	}
	x.path.Finalize(apply.MaxStaged)
	eventually(t, "room", func() bool {
		_, _, err := x.path.Submit(t.Context(), []byte("more"))
		return err == nil
	})
}

func TestAForcedEntryIsFinalAndIsAppliedOnce(t *testing.T) {
	d := newDriven(t, 3, quick)
	x := d.nodes[0]
	base := d.order("certified", d.nodes...)
	d.order("above", d.nodes...)
	entry := encodeEntry(0, 0, x.path.cfg.Clock(), [][]byte{[]byte("close")})
	accept := func(machine.Tx) error { return nil }
	if err := x.path.Force(t.Context(), d.group(1, 0, base), entry, func(machine.Tx) error {
		return wire.ErrRequest
	}); code(err) != code(wire.ErrRequest) || x.entries() != base.Size {
		t.Fatalf("%d entries after a base of %d and a refused entry: %v", x.entries(), base.Size, err)
	}
	for range 2 {
		if err := x.path.Force(t.Context(), d.group(1, 0, base), entry, accept); err != nil {
			t.Fatal(err)
		}
		x.kill()
		if x.start(); x.entries() != base.Size+1 || !x.finalHas("close") || x.get("a/above") != "" {
			t.Fatalf("%d entries after a base of %d", x.entries(), base.Size)
		}
	}
	if err := x.path.Force(t.Context(), d.group(1, 0, base), encodeEntry(0, 0, 1, nil), accept); code(err) != CodeContradicted {
		t.Errorf("another entry at its place: %v", err)
	}
}

func TestAnOfferCannotEraseAppliedEntriesOrSkipUnattestedOnes(t *testing.T) {
	timing := quick
	timing.CatchUp = 50 * time.Millisecond
	d := newDriven(t, 3, timing)
	head := d.order("one", d.nodes...)
	d.underOneLeader(func(l *node, term uint64) error {
		x := d.without(l)[0].path
		for seq, want := range map[uint64]string{head.Size: CodeDiverged, head.Size + 1: CodeNotReady} {
			_, err := wire.ParseReply(x.takeOffer(x.running(), l.id,
				wire.Offer{Term: term, Anchor: wire.Anchor{Index: 1 << 20, Term: term, Seq: seq}}))
			if code(err) != want || x.running().disk.Anchors.Get().Index != 1 {
				return fmt.Errorf("an offer of entry %d: %w, want %s", seq, err, want)
			}
		}
		return nil
	})
}

// After a migration from data format 2, a leader's log reaches back before the group's first anchor. On a refusal it
// would send the same entries for ever, and never offer its anchor to a voter that has missed the epoch's start.
func TestALeaderWithEntriesBeforeTheFirstAnchorIsTurnedBack(t *testing.T) {
	d := newDriven(t, 3, quick)
	d.begin(d.group(1, 1, d.attest("one", d.nodes...)), d.nodes...)
	head := d.order("two", d.nodes...)
	d.underOneLeader(func(l *node, term uint64) error {
		to := d.without(l)[0]
		x := to.path.running()
		first, last := x.disk.Anchors.Get().Index, x.r.LastIndex()
		m := &guard.Append{Term: term, Prev: first - 1, PrevTerm: term,
			Entries: []*raft.Log{{Index: first, Term: term, Type: raft.LogNoop}}}
		reply, err := wire.ParseReply(x.takeAppend(l.id, m))
		if err != nil {
			return err
		}
		if r, err := wire.DecodeAppendReply(reply); err != nil || r.Success {
			return fmt.Errorf("the response is %+v, %v", r, err)
		}
		if x.r.LastIndex() < last || to.head() != head {
			return fmt.Errorf("the log has been cut from %d to %d", last, x.r.LastIndex())
		}
		return nil
	})
}
