package guard

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
)

// voter is one of a cluster whose raft is only a term and a vote.
type voter struct {
	id, candidate string
	term, voted   uint64
	leads         bool
	down          atomic.Bool // asked after the test has gone on
	word          *Word       // what a liar says
	now           time.Time
	clock, last   machine.Stamp
	*Guard
}

type cluster map[string]*voter

// elect makes n voters, of whom those in votes have elected the first in term 5.
func elect(n int, votes ...int) (cluster, []string) {
	c, ids := cluster{}, []string{}
	for i := range n {
		ids = append(ids, fmt.Sprint(i))
	}
	for i, id := range ids {
		v := &voter{id: id, term: 4, now: time.Unix(1000, 0), clock: 1_000_000}
		if i == 0 || slices.Contains(votes, i) {
			v.term, v.voted, v.candidate = 5, 5, "0"
		}
		v.leads = i == 0
		v.Guard = New(Node{
			ID: id, Voters: func() []string { return ids },
			Term:  func() uint64 { return v.term },
			Leads: func(term uint64) bool { return v.leads && v.term == term },
			Last:  func() (uint64, uint64) { return 10, 4 },
			Voted: func() (string, uint64) { return v.candidate, v.voted },
			Ask: func(voter, candidate string, term uint64) (Word, error) {
				switch x := c[voter]; {
				case x.down.Load():
					return Unknown, errors.New("no answer")
				case x.word != nil:
					return *x.word, nil
				default:
					return x.Elected(candidate, term), nil
				}
			},
			Stamp: func(b []byte) (machine.Stamp, bool) {
				if len(b) == 0 {
					return 0, false
				}
				var s machine.Stamp
				_, err := fmt.Sscan(string(b), &s)
				return s, err == nil
			},
			Clock: func() machine.Stamp { return v.clock }, Applied: func() machine.Stamp { return v.last },
			Now: func() time.Time { return v.now },
		})
		c[id] = v
	}
	return c, ids
}

func code(err error) string {
	if err == nil {
		return ""
	}
	r, ok := machine.IsRefusal(err)
	if !ok {
		return err.Error()
	}
	return r.Code
}

func TestOnlyAnElectedVoterAppends(t *testing.T) {
	no, yes := No, Yes
	for _, x := range []struct {
		name   string
		n      int
		votes  []int
		from   string
		change func(cluster)
		code   string
	}{
		{"this node voted for it", 4, []int{1, 3}, "0", nil, ""},
		{"the others voted for it", 4, []int{1, 2}, "0", nil, ""},
		{"one of them lies", 4, []int{1, 2}, "0", func(c cluster) { c["1"].word = &no }, ""},
		{"one of them is down", 4, []int{1, 2}, "0", func(c cluster) { c["1"].down.Store(true) }, ""},
		{"three voters", 3, []int{1}, "0", nil, ""},
		{"three voters, and a liar who was not elected", 3, nil, "1", nil, CodeNotLed},
		{"nobody voted for it", 4, []int{1, 2}, "2", nil, CodeNotLed},
		{"nobody voted at all", 4, nil, "1", func(c cluster) { c["0"].term, c["0"].voted, c["0"].leads = 4, 0, false }, CodeNotLed},
		{"one of seven", 7, []int{1, 2, 3}, "5", nil, CodeNotLed},
		{"nobody can tell", 4, nil, "1", func(c cluster) { c["0"].down.Store(true); c["2"].down.Store(true) }, CodeNotLed},
		{"one cannot tell and the other denies it", 4, nil, "1", func(c cluster) { c["2"].down.Store(true) }, CodeNotLed},
		{"nobody can tell, and nobody may lie", 3, nil, "1", func(c cluster) { c["0"].down.Store(true) }, ""},
		{"two voters cannot tell", 2, nil, "0", nil, ""},
		{"a confederate of seven", 7, []int{1, 2, 3}, "5", func(c cluster) { c["4"].word = &yes }, ""}, // the price of f who may lie
		{"a stranger", 4, []int{1, 2}, "x", nil, CodeNotVoter},
	} {
		t.Run(x.name, func(t *testing.T) {
			c, ids := elect(x.n, x.votes...)
			if x.change != nil {
				x.change(c)
			}
			me := c[ids[x.n-1]]
			m := &Append{Term: 5}
			if err := me.CheckLeader(x.from, m.Term); code(err) != x.code {
				t.Fatalf("got %v, want %q", err, x.code)
			}
			me.term = 5
			if got := me.Leader(x.from, 5); got != (x.code == "") {
				t.Errorf("it leads: %v", got)
			}
			if err := me.JudgeAppend(x.from, m); (err == nil) != (x.code == "") {
				t.Errorf("judged: %v", err)
			}
		})
	}
}

func TestATermHasOneLeader(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	if err := me.CheckLeader("0", 5); err != nil {
		t.Fatal(err)
	}
	me.term = 5
	for _, id := range []string{"0", "1", "2"} {
		c[id].down.Store(true) // so that nobody could object
	}
	if err := me.CheckLeader("1", 5); code(err) != CodeNotLed {
		t.Errorf("a second leader: %v", err)
	}
	if err := me.HandOver("1", "1", 5); code(err) != CodeNotLed {
		t.Errorf("it names a successor: %v", err)
	}
	if err := me.HandOver("0", "2", 5); err != nil {
		t.Errorf("the leader names one: %v", err)
	}
	if err := me.HandOver("0", "2", 4); code(err) != CodeNotLed {
		t.Errorf("a former leader names one: %v", err)
	}
	if !me.Heir("2", 6) || me.Heir("2", 5) || me.Heir("1", 6) {
		t.Error("the successor is not known")
	}
	if err := c["0"].HandOver("0", "2", 5); err != nil {
		t.Errorf("the leader itself: %v", err)
	}
	if err := c["1"].HandOver("1", "1", 5); code(err) != CodeNotLed {
		t.Errorf("a follower itself: %v", err)
	}
	if err := c["0"].CheckLeader("1", 5); code(err) != CodeNotLed {
		t.Errorf("the leader was told of another: %v", err)
	}
	// What is old goes to raft, which answers with the term.
	if err := errors.Join(me.CheckLeader("1", 4), me.JudgeAppend("1", &Append{Term: 4})); err != nil {
		t.Errorf("an old leader does not learn the term: %v", err)
	}
}

func TestElectionsAreToldOf(t *testing.T) {
	c, _ := elect(4, 1)
	for _, x := range []struct {
		who, about string
		term       uint64
		want       Word
	}{{"1", "0", 5, Yes}, {"2", "0", 5, No}, {"1", "2", 5, No}, {"1", "2", 4, Unknown}, {"1", "0", 6, No}} {
		if got := c[x.who].Elected(x.about, x.term); got != x.want {
			t.Errorf("%s about %s in term %d: %d, want %d", x.who, x.about, x.term, got, x.want)
		}
	}
	if err := c["2"].CheckLeader("0", 5); err != nil {
		t.Fatal(err)
	}
	if c["2"].Elected("0", 5) != Yes {
		t.Error("who follows a leader does not say so")
	}
}

func TestTermsDoNotJump(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	for name, raise := range map[string]func(term uint64) error{
		"an append": func(term uint64) error { return me.CheckLeader("0", term) },
		"a vote":    func(term uint64) error { return me.JudgeVote("0", &Vote{Term: term}) },
		"an answer": func(term uint64) error {
			_ = me.Answered("0", me.term, me.term+1) // the first is not believed
			me.now = me.now.Add(slowestFill)
			return me.Answered("0", me.term, term)
		},
	} {
		if err := raise(me.term + MaxJump + 1); code(err) != CodeTerm {
			t.Errorf("%s beyond the bound: %v", name, err)
		}
		if err := raise(me.term + MaxJump); code(err) == CodeTerm {
			t.Errorf("%s at the bound: %v", name, err)
		}
	}
}

// stand is a request for a vote that raises the term and wins no vote.
func (v *voter) stand(from string) error {
	before := v.term
	if err := v.JudgeVote(from, &Vote{Term: before + 1}); err != nil {
		return err
	}
	v.term++
	v.Voted(from, before, false)
	return nil
}

func (v *voter) retorts(from string) error { return v.Answered(from, v.term, v.term+1) }

// insists has a voter do something every second for a day and counts how often
// it is believed.
func (v *voter) insists(do func() error) (believed int) {
	for range 24 * 3600 {
		v.now = v.now.Add(time.Second)
		if do() == nil {
			believed++
		}
	}
	return believed
}

// A voter may stand for election in vain five times, then once a minute, and
// ever more rarely when it goes on.
func TestElectionsInVainAreRationed(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	five := func(when string) {
		t.Helper()
		for i := range raises {
			if err := me.stand("0"); err != nil {
				t.Fatalf("election %d %s: %v", i+1, when, err)
			}
		}
	}
	five("at first")
	if err := me.stand("0"); code(err) != CodeTerm {
		t.Fatalf("one more: %v", err)
	}
	if err := me.stand("1"); err != nil {
		t.Errorf("another voter pays for it: %v", err)
	}
	if n := me.insists(func() error { return me.stand("0") }); n > 40 {
		t.Errorf("believed %d times in a day", n)
	}
	me.now = me.now.Add(24 * time.Hour)
	five("after a day's rest")
	me.now = me.now.Add(refill)
	if err := me.stand("0"); err != nil {
		t.Errorf("a minute later: %v", err)
	}
}

// An answer with a higher term unseats a leader: it is believed of a voter once,
// then after a minute, and ever more rarely when it goes on.
func TestAnswersWithHigherTermsAreRationed(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	for _, x := range []struct {
		after time.Duration
		code  string
	}{{0, ""}, {refill - 1, CodeTerm}, {1, ""}, {refill, CodeTerm}, {4 * refill, ""}, {time.Second, CodeTerm}} {
		me.now = me.now.Add(x.after)
		if err := me.retorts("0"); code(err) != x.code {
			t.Fatalf("%v later: %v, want %q", x.after, err, x.code)
		}
	}
	if n := me.insists(func() error { return me.retorts("0") }); n > 30 || n < 20 {
		t.Errorf("believed %d times in a day", n)
	}
	me.now = me.now.Add(24 * time.Hour)
	if err := me.retorts("0"); err != nil {
		t.Errorf("after a day's rest: %v", err)
	}
}

func TestUsedUpAllowancesDoNotKeepVotersFromElecting(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	for me.stand("0") == nil || me.retorts("0") == nil {
	}
	for last, want := range map[[2]uint64]string{{10, 4}: "", {2, 5}: "", {9, 4}: CodeTerm, {11, 3}: CodeTerm} {
		if err := me.JudgeVote("0", &Vote{Term: me.term + 1, LastIndex: last[0], LastTerm: last[1]}); code(err) != want {
			t.Errorf("a candidate whose log ends at %v: %v", last, err)
		}
	}
	for i := 1; i <= 12; i++ {
		if err := me.PreVoteAnswered("0", me.term, me.term+maxStep); (err == nil) != (i%4 == 0) {
			t.Errorf("answer %d: %v", i, err)
		}
		if me.PreVoteAnswered("0", me.term, me.term+maxStep+1) == nil {
			t.Error("a long step is believed")
		}
	}
}

func TestWhatNeedsNoAllowance(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	for range 10 * raises {
		if err := errors.Join(me.Answered("0", 7, 7), me.Answered("0", 7, 3), me.JudgeVote("0", &Vote{Term: me.term + 1, Pre: true})); err != nil {
			t.Fatal(err)
		}
		if err := me.JudgeVote("0", &Vote{Term: me.term + 1}); err != nil {
			t.Fatal(err)
		}
		before := me.term
		me.term++
		me.Voted("0", before, true) // won
		me.Voted("0", me.term, false)
		me.candidate, me.voted = "0", me.term
		if err := me.CheckLeader("0", me.term); err != nil {
			t.Fatal(err)
		}
	}
}

func TestACandidateThatNeverLeadsMustPause(t *testing.T) {
	c, _ := elect(4, 1, 2)
	me := c["3"]
	asks := func(id string) error { return me.JudgeVote(id, &Vote{Term: me.term + 1, LastIndex: 10, LastTerm: 4}) }
	for range 3 {
		for range raises {
			if err := asks("0"); err != nil {
				t.Fatal(err)
			}
			me.term++
			me.Voted("0", me.term-1, true)
		}
		me.now = me.now.Add(candidatePause - 1)
		if own, other := asks("0"), asks("1"); code(own) != CodeTerm || other != nil {
			t.Fatalf("during the pause: %v; another candidate: %v", own, other)
		}
		me.now = me.now.Add(1)
	}
}

func TestEntriesFromTheFuture(t *testing.T) {
	entry := func(stamp machine.Stamp) *Append {
		return &Append{Term: 5, Entries: []*raft.Log{{Type: raft.LogNoop}, {Type: raft.LogCommand}, {Type: raft.LogCommand, Data: fmt.Append(nil, stamp)}}}
	}
	led := func() *voter {
		c, _ := elect(4, 1, 3)
		if err := c["3"].CheckLeader("0", 5); err != nil {
			t.Fatal(err)
		}
		return c["3"]
	}
	me := led()
	if err := me.JudgeAppend("0", entry(me.clock+MaxAhead)); err != nil {
		t.Errorf("at the bound: %v", err)
	}
	me.last = me.clock + MaxAhead + 1
	if err := me.JudgeAppend("0", entry(me.last)); err != nil {
		t.Errorf("not beyond what is applied: %v", err)
	}
	me = led()
	if err := me.JudgeAppend("0", entry(me.clock+MaxAhead+1)); code(err) != CodeClock {
		t.Fatalf("beyond the bound: %v", err)
	}
	// Its heartbeats no longer hold this node, so that another can be elected.
	if err := me.JudgeAppend("0", &Append{Term: 5}); code(err) != CodeClock {
		t.Errorf("its heartbeat: %v", err)
	}
	if err := me.JudgeVote("0", &Vote{Term: 6, Pre: true}); code(err) != CodeClock {
		t.Errorf("it stands for election again: %v", err)
	}
	if err := me.JudgeVote("1", &Vote{Term: 6, Pre: true}); err != nil {
		t.Errorf("another stands for election: %v", err)
	}
	me.now = me.now.Add(distrust)
	if err := me.JudgeAppend("0", entry(me.clock)); err != nil {
		t.Errorf("after a while: %v", err)
	}
	if err := me.JudgeVote("0", &Vote{Term: 6}); err != nil {
		t.Errorf("an election after a while: %v", err)
	}
}
