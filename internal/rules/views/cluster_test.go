package views

import (
	"crypto/sha256"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/pbft"
)

const (
	step     = 50 * time.Millisecond
	patience = DefaultPatience
)

var opening = attest.Head{Size: 1, Root: pbft.Digest{1}}

// chain is a log with one leaf an entry: its roots by size, from 1.
type chain []pbft.Digest

func (c chain) head() attest.Head { return attest.Head{Size: uint64(len(c)), Root: c[len(c)-1]} }

// member is a node with a perfect disk, and a replication path that does as it is told.
type member struct {
	*Machine
	epoch  Epoch
	log    chain
	sees   Observation
	down   bool
	stale  uint64 // see [Config].Stale
	groups []Group
	resets []Reset
	fresh  []Fresh
	final  *attest.Certificate
}

func (p *member) Root(size uint64) (pbft.Digest, bool) {
	if size == 0 || size > uint64(len(p.log)) {
		return pbft.Digest{}, false
	}
	return p.log[size-1], true
}

func (p *member) Consistency(uint64, uint64) ([]pbft.Digest, bool) { return nil, false }
func (p *member) Closing(uint64) *attest.Certificate               { return nil }
func (p *member) Last(uint64) attest.Entry {
	return attest.Entry{Seq: uint64(len(p.log)) - 1, Head: p.log.head()}
}

// cluster is n voters and, last, an observer. Messages arrive at once.
type cluster struct {
	t       *testing.T
	voters  *attest.Voters
	members []*member
	logs    map[attest.Head]chain
	now     time.Duration
	drops   func(from, to int, m Message) bool
}

func newCluster(t *testing.T, n int) *cluster {
	t.Parallel()
	ring := simrand.New(1, n)
	c := &cluster{t: t, voters: attest.NewVoters("genesis", pbft.NewSimulatedCommittee(1, ring)), logs: map[attest.Head]chain{opening: {opening.Root}}}
	for i := range n + 1 {
		e := Epoch{Voters: c.voters, Self: i, Opening: opening, Sign: func(b []byte) pbft.Signature { return ring.Sign(i, b) }}
		if i == n {
			e.Self = pbft.Observer
		}
		c.members = append(c.members, &member{epoch: e, log: chain{opening.Root}, sees: Observation{Leader: c.voters.Node(1), Alive: true}})
		c.restart(i)
	}
	c.run(time.Second)
	return c
}

func (c *cluster) name(i int) string {
	if i == c.voters.N() {
		return "observer"
	}
	return c.voters.Node(i)
}

func (c *cluster) restart(i int) {
	p := c.members[i]
	p.Machine, p.down = New(Config{Log: p, Resend: 2, Stale: func(attest.View) uint64 { return p.stale }}), false
	p.epoch.Attested = p.final
	p.Enter(p.epoch)
}

// write appends an entry to the logs of some members, or of all that are up.
func (c *cluster) write(text string, to ...int) {
	for i, p := range c.members {
		if !p.down && (len(to) == 0 || slices.Contains(to, i)) {
			p.log = append(slices.Clip(p.log), sha256.Sum256(append(p.log[len(p.log)-1][:], text...)))
			c.logs[p.log.head()] = p.log
			p.Applied(p.Last(1))
		}
	}
}

// see changes what every member observes.
func (c *cluster) see(change func(*Observation)) {
	for _, p := range c.members {
		change(&p.sees)
	}
}

func (c *cluster) run(d time.Duration) { c.runWith(d, func() {}) }

// runWith calls each before every step.
func (c *cluster) runWith(d time.Duration, each func()) {
	for end := c.now + d; c.now < end; c.now += step {
		each()
		for _, p := range c.members {
			if !p.down {
				p.Observe(p.sees)
				p.Tick(step)
			}
		}
		c.settle()
	}
}

func (c *cluster) settle() {
	for busy := true; busy; {
		busy = false
		for i, p := range c.members {
			if !p.down && p.HasReady() {
				busy = true
				c.do(i, p.Ready())
			}
		}
	}
}

func (c *cluster) do(i int, r Ready) {
	p := c.members[i]
	for _, parcel := range r.Send {
		c.deliver(i, parcel)
	}
	if r.Attested != nil {
		p.final = r.Attested
	}
	if r.Contradicted != nil && p.final != nil {
		p.log = p.log[:p.final.Head.Size]
	}
	if r.Reset != nil {
		p.resets = append(p.resets, *r.Reset)
	}
	if r.Fresh != nil {
		p.fresh = append(p.fresh, *r.Fresh)
	}
	if r.Journal != nil {
		p.epoch.Journal.Merge(*r.Journal)
		p.Advance()
	}
	if g := r.Begin; g != nil {
		if len(p.groups) > 0 && p.groups[len(p.groups)-1].View != g.View {
			p.log, p.sees.Leader, p.sees.Alive, p.sees.Waiting, p.sees.Overdue = c.logs[g.Base], g.First, true, 0, 0
			if p.stale = 0; p.sees.Upgraded {
				p.sees = Observation{Leader: g.Leader, Alive: true, Leadership: Fixed, Upgraded: true, Cramped: p.sees.Cramped}
			}
		}
		p.groups = append(p.groups, *g)
		p.Begun(g.View)
	}
}

func (c *cluster) deliver(from int, parcel Parcel) {
	to := c.voters.Index(parcel.To)
	if to == pbft.Observer {
		to = c.voters.N()
	}
	m, err := Decode(parcel.Message)
	if err == nil && !c.members[to].down && (c.drops == nil || !c.drops(from, to, m)) {
		err = c.members[to].Step(c.name(from), m)
	}
	if err != nil {
		c.t.Fatalf("%d to %d: %v", from, to, err)
	}
}

// wantResets checks the grounds of all resets, as every running voter has seen them.
func (c *cluster) wantResets(want ...Ground) {
	c.t.Helper()
	for i, p := range c.members[:c.voters.N()] {
		var got []Ground
		for _, r := range p.resets {
			got = append(got, r.Ground)
		}
		if !p.down && !slices.Equal(got, want) {
			c.t.Fatalf("after %v voter %d has seen resets for %v, want %v", c.now, i, got, want)
		}
	}
}

// wantProgress checks that a new entry is attested on every running member.
func (c *cluster) wantProgress() {
	c.t.Helper()
	c.write("progress")
	c.run(time.Second)
	for i, p := range c.members {
		if !p.down && (p.final == nil || p.final.Head != p.log.head()) {
			c.t.Fatalf("member %d in %s has attested %+v of %d leaves", i, p.View(), p.final, len(p.log))
		}
	}
}
