package links

import (
	"fmt"
	"maps"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/membership"
)

// network is the truth about a cluster whose first nodes vote. Sets of nodes are bit masks.
type network struct {
	voters, observers int
	old, down         uint
	cut               func(low, high int) bool
}

func name(i int) string { return fmt.Sprintf("n%02d", i) }

func (w network) direct(a, b int) bool {
	return a != b && w.down&(1<<a|1<<b) == 0 && !w.cut(min(a, b), max(a, b))
}

func (w network) route(a, b int) (via string, ok bool) {
	for r := 0; r < w.voters+w.observers && !w.direct(a, b); r++ {
		if w.old&(1<<a|1<<b|1<<r) == 0 && w.direct(a, r) && w.direct(r, b) {
			return name(r), true
		}
	}
	return "", w.direct(a, b)
}

func (w network) poll() (members []Member, v Voters) {
	for a := range w.voters + w.observers {
		m := Member{ID: name(a), Voter: a < w.voters, Responds: w.down&(1<<a) == 0}
		report := Report{}
		for b := range w.voters + w.observers {
			if via, ok := w.route(a, b); ok && a != b {
				report.Add(name(b), via)
			}
		}
		if m.Responds && w.old&(1<<a) == 0 {
			m.Report = Decode(report.Encode())
		}
		if m.Voter {
			v.All = append(v.All, m.ID)
		}
		if m.Voter && !m.Responds {
			v.Down = append(v.Down, m.ID)
		}
		members = append(members, m)
	}
	v.Failed, v.Quorum = v.Down, membership.Quorum(w.voters)
	return members, v
}

func settled(members []Member) *Graph { return New(members, New(members, nil)) }

func (w network) hasQuorum() bool {
	for group := range uint(1) << w.voters {
		works := bits.OnesCount(group) == membership.Quorum(w.voters)
		for a := 0; a < w.voters && works; a++ {
			for b := 0; b < a && works; b++ {
				if group>>a&(group>>b)&1 == 1 {
					_, works = w.route(a, b)
				}
			}
		}
		if works {
			return true
		}
	}
	return false
}

// mayFail tries every set of failures.
func (w network) mayFail() int {
	fewest := w.voters
	for failed := range uint(1) << w.voters {
		after := w
		after.down |= failed
		if count := bits.OnesCount(failed); count < fewest && !after.hasQuorum() {
			fewest = count
		}
	}
	return fewest - 1
}

// randomNetwork has at most one old node, because nobody reports on a link between two.
func randomNetwork(r *rand.Rand, voters int, loss float64) network {
	cut := make([]bool, (voters+1)*(voters+1))
	for i := range cut {
		cut[i] = r.Float64() < loss
	}
	return network{voters, r.IntN(2), 1 << r.IntN(2*voters), 1 << r.IntN(3*voters), func(a, b int) bool { return cut[a*(voters+1)+b] }}
}

func TestMayFailEqualsAnExhaustiveSearch(t *testing.T) {
	for seed := range uint64(1500) {
		r := rand.New(rand.NewPCG(seed, 0))
		w := randomNetwork(r, 3+r.IntN(8), 0.6*r.Float64())
		members, v := w.poll()
		g, want := settled(members), w.mayFail()
		if got := g.MayFail(v); max(got, -1) != want {
			t.Fatalf("seed %d: %d may fail, want %d", seed, got, want)
		}
		if got := g.newSearch(v, r.IntN(100)).run(); got > want {
			t.Fatalf("seed %d: an unfinished search lets %d fail, and only %d may", seed, got, want)
		}
	}
}

func TestALiarCannotRaiseMayFailOrNameAStranger(t *testing.T) {
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 1))
		w := randomNetwork(r, 4+r.IntN(10), 0.5*r.Float64())
		w.old, w.down = 0, w.down&^1
		members, v := w.poll()
		honest := settled(members).MayFail(v)
		members[0].Report = Report{}
		for _, m := range members {
			members[0].Report.Add(m.ID, []string{"", name(r.IntN(w.voters)), "stranger"}[r.IntN(1+int(seed%3))])
		}
		g := settled(members)
		if got := g.MayFail(v); got > honest || honest > 0 && got < honest-1 {
			t.Fatalf("seed %d: a liar turns %d into %d", seed, honest, got)
		}
		if slices.ContainsFunc(g.Faults(), func(l api.Link) bool { return l.Via == "stranger" || l.Via == l.A || l.Via == l.B }) {
			t.Fatalf("seed %d: %v", seed, g.Faults())
		}
	}
}

// behindNAT cuts the links among the first nodes.
func behindNAT(count int) func(int, int) bool { return func(_, high int) bool { return high < count } }

func TestCommonFaults(t *testing.T) {
	for what, c := range map[string]struct {
		network         network
		faults, mayFail int
	}{
		"a voter is down":       {network{voters: 4, down: 1, cut: behindNAT(0)}, 0, 0},
		"old nodes":             {network{voters: 4, old: 0b0111, cut: behindNAT(0)}, 0, 1},
		"two behind NAT":        {network{voters: 4, cut: behindNAT(2)}, 1, 1},
		"one of the two is old": {network{voters: 4, old: 0b0001, cut: behindNAT(2)}, 1, 0},
		"one relay is old":      {network{voters: 4, old: 0b1000, cut: behindNAT(2)}, 1, 0},
		"three behind NAT":      {network{voters: 4, cut: behindNAT(3)}, 3, 0},
		"an observer relays":    {network{voters: 4, observers: 1, cut: behindNAT(3)}, 3, 1},
		"27 of 31 behind NAT":   {network{voters: 31, cut: behindNAT(27)}, 351, 3},
		"the largest cluster":   {network{voters: membership.MaxVoters, cut: behindNAT(membership.MaxVoters - 10)}, 4005, 9},
	} {
		members, v := c.network.poll()
		if g := settled(members); len(g.Faults()) != c.faults || g.MayFail(v) != c.mayFail {
			t.Errorf("%s: %d faults and %d may fail, want %d and %d", what, len(g.Faults()), g.MayFail(v), c.faults, c.mayFail)
		}
	}
}

func TestAVoterThatIsStillConnectingBreaksNoLink(t *testing.T) {
	stopped, _ := network{voters: 4, down: 1, cut: behindNAT(0)}.poll()
	starting, _ := network{voters: 4, old: 1, cut: behindNAT(2)}.poll()
	if faults := New(starting, settled(stopped)).Faults(); len(faults) > 0 {
		t.Error(faults)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add(Report{1: 2, 3: 3}.Encode())
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		if r := Decode(b); r != nil && !maps.Equal(r, Decode(r.Encode())) {
			t.Errorf("%x changes when it is encoded again", b)
		}
	})
}

func BenchmarkPoll(b *testing.B) {
	for _, voters := range []int{31, 100} {
		for _, loss := range []float64{0, 0.05, 0.5} {
			members, v := randomNetwork(rand.New(rand.NewPCG(1, 2)), voters, loss).poll()
			before := settled(members)
			b.Run(fmt.Sprintf("voters=%d/cut=%v", voters, loss), func(b *testing.B) {
				for b.Loop() {
					New(members, before).MayFail(v)
				}
			})
		}
	}
}

func TestAnObserverCannotMakeAStoppedVoterSeemCutOff(t *testing.T) {
	members, _ := network{voters: 4, observers: 1, down: 1, cut: behindNAT(0)}.poll()
	members[4].Report.Add(name(0), "")
	if faults := settled(members).Faults(); len(faults) > 0 {
		t.Error(faults)
	}
}
