package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/jepsen/history"
)

const maxSteps = 120 // of one node in the diagram

// messages are the kinds that have a class in the style sheet.
var messages = []string{"pre-prepare", "prepare", "commit", "view-change", "certificate"}

// event is a step at its Lamport time.
type event struct {
	history.Step
	lane   int
	clock  int    // from 1; 0 while it is not known
	before *event // at the same node
	sent   *event // of a receive; nil if the sender's log does not have it
}

// causalOrder gives each step a time after the node's previous step and, for a receive, after the send.
func causalOrder(nodes []string, steps map[string][]history.Step) (events []*event) {
	type nodeStep struct {
		node string
		history.Step
	}
	index := map[nodeStep]*event{}
	for lane, node := range nodes {
		var last *event
		for _, s := range first(steps[node], maxSteps) {
			last = &event{Step: s, lane: lane, before: last}
			events, index[nodeStep{node, s}] = append(events, last), last
		}
	}
	for _, e := range events {
		if e.Kind == history.Receive {
			sentTo := func(addressee string) *event {
				return index[nodeStep{e.Peer, history.Step{Kind: history.Send, Message: e.Message, View: e.View, Peer: addressee}}]
			}
			e.sent = cmp.Or(sentTo(nodes[e.lane]), sentTo(""))
		}
	}
	for _, e := range events {
		e.time()
	}
	return events
}

func (e *event) time() int {
	if e == nil {
		return 0
	}
	if e.clock == 0 {
		e.clock = 1 // ends the recursion if damaged logs form a cycle
		e.clock += max(e.before.time(), e.sent.time())
	}
	return e.clock
}

type lamport struct {
	history.Instance
	Figure   *figure
	Messages []string
	Omitted  int // steps
}

// Lamport draws the instance whose steps the history has kept; nil if there is none.
func (p *page) Lamport() *lamport {
	i := slices.IndexFunc(p.History.Instances, func(in history.Instance) bool { return len(in.Steps) > 0 })
	if i < 0 {
		return nil
	}
	in := p.History.Instances[i]
	nodes := first(sortedNodes(in.Steps), maxNodes)
	events := causalOrder(nodes, in.Steps)
	l := &lamport{Instance: in, Figure: drawEvents(nodes, events), Messages: messages, Omitted: -len(events)}
	for _, steps := range in.Steps {
		l.Omitted += len(steps)
	}
	return l
}

func drawEvents(nodes []string, events []*event) *figure {
	const laneHeight, leastTick = 84, 20
	f, ticks := newFigure("Lamport diagram of a contested round"), 1
	for _, e := range events {
		ticks = max(ticks, e.clock+1)
	}
	tick := max((right-left)/float64(ticks), leastTick)
	f.Width, f.Height = figureWidth-(right-left)+tick*float64(ticks), float64(len(nodes))*laneHeight
	x := func(e *event) float64 { return left + float64(e.clock)*tick }
	y := func(lane int) float64 { return (float64(lane) + 0.5) * laneHeight }
	for lane, node := range nodes {
		f.draw("axis", line(left, y(lane), f.Width, y(lane)), "")
		f.write("end node", left-8, y(lane), node)
	}
	for _, e := range events {
		if e.sent != nil {
			f.draw("arrow "+e.class(), arrow(x(e.sent), y(e.sent.lane), x(e), y(e.lane)), e.describe())
		}
	}
	side := 15.0 // labels take turns above and below their lane
	for _, e := range events {
		if text := e.mark(f, x(e), y(e.lane)); text != "" {
			side = -side
			f.write("middle ink halo", x(e), y(e.lane)+side, text)
		}
	}
	return f
}

// mark draws an event and returns its label, if it has one.
func (e *event) mark(f *figure, x, y float64) string {
	switch e.Kind {
	case history.Start:
		f.draw("ink", box(x-1, y-6, 2, 12), "")
		return "start"
	case history.Decide:
		f.draw("ink", diamond(x, y), fmt.Sprint("decided in view ", e.View))
		return "decide"
	case history.Send:
		f.draw("point "+e.class(), dot(x, y), e.describe())
		if e.Peer == "" {
			return fmt.Sprint(e.Message, " ", e.View)
		}
	case history.Receive:
		f.draw("dots "+e.class(), dot(x, y), e.describe())
	}
	return ""
}

func (e *event) class() string {
	if slices.Contains(messages, e.Message) {
		return e.Message
	}
	return "ink"
}

func (e *event) describe() string {
	direction := "to"
	if e.Kind == history.Receive {
		direction = "from"
	}
	return clip(fmt.Sprintf("%s of view %d %s %s", e.Message, e.View, direction, cmp.Or(e.Peer, "all")), maxName)
}
