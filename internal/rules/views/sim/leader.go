package sim

// conduct is what a Byzantine leader does.
type conduct int

const (
	anyConduct conduct = iota
	stalls             // sends heartbeats, and orders nothing
	forks              // gives the members two logs
	shatters           // gives each member a log of its own
	censors            // orders anything but the clients' writes
	starves            // sends entries to some members only
	dawdles            // orders every write just before the timeout
	skews              // gives its entries wrong timestamps
	pauses             // dawdles, and sends heartbeats only just often enough
	floods             // sends entries that no quota pays for
	conducts
)

func (c conduct) String() string {
	return [...]string{"does anything", "stalls", "forks in two", "forks for each", "censors", "starves", "dawdles", "skews", "pauses", "floods"}[c]
}

// reign is the state of a Byzantine leader.
type reign struct {
	conduct conduct
	sides   []int    // by seat, the log that a member gets
	tips    []*entry // by side
	filled  int      // when it last made up an entry
}

// paused reports whether the leader's last heartbeat is long ago.
func (r *run) paused(g *group) bool {
	return g.leader.byzantine != nil && g.reign.conduct == pauses && r.Now%(2*second) >= second
}

// usurp lets a Byzantine voter take the lead if the members would vote for it. They leave a
// live leader only while there are faults.
func (r *run) usurp(g *group) {
	if g.epoch.byzantine == 0 || g.leader != nil && (g.leader.byzantine != nil || !r.faulty()) || !r.luck.Chance(r.usurps) {
		return
	}
	for _, c := range g.epoch.members {
		if c.byzantine != nil && g.count(func(p *node) bool { return p.accepts(c) }) > 0 && r.wins(g, c) {
			g.leader, g.reign = c, r.drawReign(g)
			r.Result.Faults++
			r.Logf("%s leads view %s, and %s", c, viewText(g.view), g.reign.conduct)
			return
		}
	}
}

// drawReign continues some member's log, in ways that members alternate between.
func (r *run) drawReign(g *group) reign {
	out := reign{conduct: r.conduct, sides: make([]int, len(g.epoch.members))}
	if out.conduct == anyConduct {
		out.conduct = pick(r, []conduct{stalls, forks, forks, forks, shatters, censors, starves, starves, dawdles, skews, pauses, floods})
	}
	tip, ways, turn := g.base, 1, r.luck.Below(2)
	switch out.conduct {
	case forks, starves:
		ways = 2
	case shatters:
		ways = len(out.sides)
	}
	for seat, p := range g.epoch.members {
		if g.has(p) && p.raft.head.Size > tip.head.Size {
			tip = p.raft
		}
		if p.byzantine == nil {
			out.sides[seat] = turn % ways
			turn++
		}
	}
	for range ways {
		out.tips = append(out.tips, tip)
	}
	return out
}

// misrule has a Byzantine leader act.
func (r *run) misrule(g *group) {
	reign := &g.reign
	g.misled = true
	for side, tip := range reign.tips {
		switch {
		case reign.conduct == stalls || reign.conduct == floods || reign.conduct == starves && side > 0:
		case reign.conduct == dawdles || reign.conduct == pauses:
			tip = r.order(g, tip, patience/2)
		case reign.conduct != censors:
			tip = r.order(g, tip, 0)
		}
		pads := reign.conduct == censors || len(reign.tips) > 1 && r.faulty() && r.luck.Chance(200)
		if pads && g.open(tip) && r.Now >= reign.filled+second {
			tip, reign.filled = r.grow(tip, int(g.view.Epoch), tip.writes), r.Now
		}
		if tip.last && !g.open(tip) && r.faulty() && r.luck.Chance(300) { // nobody may sign this, even if it is applied
			tip = r.grow(tip, tip.epoch+1, tip.writes)
		}
		reign.tips[side] = tip
	}
	for seat, p := range g.epoch.members {
		tip := reign.tips[reign.sides[seat]]
		r.replicate(g, p, tip, tip.head.Size)
	}
}
