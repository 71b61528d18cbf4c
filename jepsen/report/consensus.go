package report

import (
	"fmt"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// A sample stands until the node's next if that comes within sampleGap, and else for sampleLife.
const (
	sampleGap  = time.Second
	sampleLife = 200 * time.Millisecond
)

// period is a time in which a node kept giving the same role and term and, unless it led, readiness.
type period struct {
	history.Sample // the first
	until          time.Duration
}

// periods merges a node's samples. It leaves out changes that come too fast to be drawn.
func (p *page) periods(node string) (periods []period) {
	for _, s := range p.History.Samples {
		if s.Node != node {
			continue
		}
		if len(periods) > 0 {
			last := &periods[len(periods)-1]
			continuous := s.At-(last.until-sampleLife) <= sampleGap
			if continuous && s.Role == last.Role && s.Term == last.Term && (s.Ready == last.Ready || s.Role == "leader") || p.x(s.At) < p.x(last.At)+2 {
				last.until = s.At + sampleLife
				continue
			}
			if continuous {
				last.until = s.At
			}
		}
		periods = append(periods, period{s, s.At + sampleLife})
	}
	return periods
}

// Terms shows each node's Raft role and term.
func (p *page) Terms() *figure {
	const laneHeight = 26
	bottom := float64(len(p.Nodes.Rows))*laneHeight + plotTop
	f := p.banded("Raft roles and terms by node", bottom)
	for i, node := range p.Nodes.Rows {
		y, labelled := plotTop+float64(i)*laneHeight, ""
		f.write("end node", left-8, y+9, node)
		for _, s := range p.periods(node) {
			class, ink, term := "unready", "ink", fmt.Sprint(s.Term)
			if s.Role == "leader" {
				class, ink = "leader", "inverse"
			} else if s.Ready {
				class = "follower"
			}
			f.draw(class, p.span(s.At, s.until, y, 18), fmt.Sprintf("%s in term %s from %s", clip(s.Role, maxName), term, seconds(s.At)))
			if term != labelled && p.x(s.until)-p.x(s.At) >= textWidth(term)-4 {
				labelled = term
				f.write(ink, p.x(s.At)+2, y+9, term)
			}
		}
	}
	return p.timeAxis(f, bottom)
}

type views struct {
	Changed, Undecided int // instances
	Figure             *figure
}

// Views shows the view that each PBFT instance reached, at the time of its start.
func (p *page) Views() (v views) {
	const topView, rowHeight, bottom = 3, 22, 90
	f := p.banded("PBFT views of contested rounds", bottom)
	y := func(view uint64) float64 { return plotTop + float64(topView-min(view, topView))*rowHeight }
	for view := range uint64(topView) {
		f.gridLine(y(view), fmt.Sprint("view ", view))
	}
	f.gridLine(y(topView), "higher")
	drawn := map[string]bool{}
	for _, in := range p.History.Instances {
		class := "decided"
		if !in.Decided {
			class = "undecided"
			v.Undecided++
		}
		if in.View > 0 {
			v.Changed++
		}
		if path := dot(p.x(in.At), y(in.View)); !drawn[class+path] {
			drawn[class+path] = true
			f.draw("point "+class, path, fmt.Sprintf("%s: %s in view %d", clip(in.Round, maxName), class, in.View))
		}
	}
	v.Figure = p.timeAxis(f, bottom)
	return v
}
