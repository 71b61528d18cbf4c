package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Operations are counted in a fixed number of intervals, which bounds a chart's size.
const (
	buckets     = 130
	bucketWidth = (right - left) / buckets
	plotTop     = 10.0
)

// x places a time. One outside the run is put at its edge.
func (p *page) x(t time.Duration) float64 {
	return left + (right-left)*float64(min(max(t, 0), p.Length))/float64(p.Length)
}

func (p *page) bucket(t time.Duration) int { return min(int((p.x(t)-left)/bucketWidth), buckets-1) }

// span is a box from one time to another, wide enough to be seen.
func (p *page) span(from, to time.Duration, y, height float64) string {
	return box(p.x(from), y, max(p.x(to)-p.x(from), 2), height)
}

// timeAxis ends a figure at y, and marks when all faults were healed.
func (p *page) timeAxis(f *figure, y float64) *figure {
	f.draw("axis", line(left, y, right, y), "")
	length := p.Length.Seconds()
	for s := 0.0; s <= length; s += roundUp(length / 14) {
		x := left + (right-left)*s/length
		f.draw("axis", line(x, y, x, y+4), "")
		f.write("middle", x, y+14, fmt.Sprint(s, " s"))
	}
	if r := p.History.Recovery; r != nil {
		f.draw("healed", line(p.x(r.Healed), 0, p.x(r.Healed), y), "all faults healed at "+seconds(r.Healed))
	}
	f.Height = y + 26
	return f
}

func describeFault(f history.Fault) string {
	return fmt.Sprintf("%s %s, %s to %s: %s", f.Nemesis, strings.Join(f.Nodes, " "), seconds(f.Start), seconds(f.End), cmp.Or(f.Effect, "no effect seen"))
}

// banded begins a figure with a band for each fault, down to bottom.
func (p *page) banded(name string, bottom float64) *figure {
	f := newFigure(name)
	for _, fault := range p.FaultLog.Rows {
		if fault.Skipped == "" {
			f.draw("band", p.span(fault.Start, fault.End, 0, bottom), describeFault(fault))
		}
	}
	return f
}

type histogram [buckets]tally

// histogram counts the chosen operations by the time of their return.
func (p *page) histogram(chosen func(node string) bool) (h histogram, peak int) {
	for _, op := range p.History.Ops {
		if chosen(op.Node) {
			t := &h[p.bucket(op.Return)]
			t.add(op)
			peak = max(peak, t.total())
		}
	}
	return h, peak
}

// stack draws a histogram upwards from base, at a height of unit for each operation.
func (f *figure) stack(h histogram, base, unit float64) {
	var paths [len(outcomes)]strings.Builder
	for b, t := range h {
		y := base
		for i, count := range t {
			if count > 0 {
				height := max(float64(count)*unit, 1) // a single error stays visible
				y -= height
				paths[i].WriteString(box(left+float64(b)*bucketWidth, y, bucketWidth-1, height))
			}
		}
	}
	for i, outcome := range outcomes {
		f.draw(string(outcome), paths[i].String(), string(outcome))
	}
}

// Timeline has a lane for each node, with its faults above its operations.
func (p *page) Timeline() *figure {
	const barsHeight = 36
	f, y := newFigure("Operations, faults and exits by node"), 0.0
	histograms, highest := map[string]histogram{}, 1
	for _, node := range p.Nodes.Rows {
		h, peak := p.histogram(func(n string) bool { return n == node })
		histograms[node], highest = h, max(highest, peak)
	}
	for _, node := range p.Nodes.Rows {
		top := y + 10
		y = p.faultBars(f, node, top) + barsHeight
		f.write("end node", left-8, (top+y)/2, node)
		f.draw("lane", box(left, top, right-left, y-top), "")
		f.stack(histograms[node], y, (barsHeight-3)/float64(highest))
		for _, e := range p.Exits.Rows {
			if e.Node == node {
				f.draw("exit", diamond(p.x(e.At), y-barsHeight/2), "exit at "+seconds(e.At)+": "+e.Reason)
			}
		}
	}
	return p.timeAxis(f, y)
}

// faultBars draws a node's faults from y down, in as many rows as their names need,
// and returns where they end. What fits no row goes below them, without its name.
func (p *page) faultBars(f *figure, node string, y float64) (bottom float64) {
	const rowHeight = 17
	var taken [6]float64 // up to which x
	bottom = y
	for _, fault := range p.FaultLog.Rows {
		if !slices.Contains(fault.Nodes, node) {
			continue
		}
		x := min(p.x(fault.Start), figureWidth-textWidth(fault.Nemesis))
		row := slices.IndexFunc(taken[:], func(end float64) bool { return end <= x })
		if row < 0 {
			row = len(taken)
		} else {
			taken[row] = max(p.x(fault.End), x+textWidth(fault.Nemesis))
			f.write("ink", x+3, y+float64(row)*rowHeight+7, fault.Nemesis)
		}
		f.draw("fault", p.span(fault.Start, fault.End, y+float64(row)*rowHeight, rowHeight-2), describeFault(fault))
		bottom = max(bottom, y+float64(row+1)*rowHeight)
	}
	return bottom
}

// Rate shows the operations that returned, per second.
func (p *page) Rate() *figure {
	const bottom = 170.0
	f := p.banded("Operations per second", bottom)
	h, peak := p.histogram(func(string) bool { return true })
	perSecond := buckets / p.Length.Seconds()
	highest := max(float64(peak)*perSecond, 1)
	scale := (bottom - plotTop) / highest
	for rate := 0.0; rate <= highest; rate += roundUp(highest / 5) {
		f.gridLine(bottom-rate*scale, fmt.Sprint(rate, "/s"))
	}
	f.stack(h, bottom, perSecond*scale)
	return p.timeAxis(f, bottom)
}

// The latency chart is logarithmic between two bounds.
const (
	leastLatency  = 100 * time.Microsecond
	mostLatency   = 10 * time.Second
	latencyBottom = 250.0
)

func latencyY(d time.Duration) float64 {
	share := math.Log(float64(min(max(d, leastLatency), mostLatency))/float64(leastLatency)) / math.Log(float64(mostLatency/leastLatency))
	return latencyBottom - share*(latencyBottom-plotTop)
}

// Latency has a dot for each operation at the time of its call. Those in one cell of a grid share theirs.
func (p *page) Latency() *figure {
	const cell = 3
	f := p.banded("Latency of each operation", latencyBottom)
	for d := leastLatency; d <= mostLatency; d *= 10 {
		f.gridLine(latencyY(d), brief(d))
	}
	for _, outcome := range outcomes {
		var path strings.Builder
		drawn := map[[2]int]bool{}
		for _, op := range p.History.Ops {
			x, y := p.x(op.Call), latencyY(op.Return-op.Call)
			if at := [2]int{int(x / cell), int(y / cell)}; op.Outcome == outcome && !drawn[at] {
				drawn[at] = true
				path.WriteString(dot(x, y))
			}
		}
		f.draw("dots "+string(outcome), path.String(), string(outcome))
	}
	f.draw("median", p.medianLatency(), "median of acknowledged operations")
	return p.timeAxis(f, latencyBottom)
}

// medianLatency is a line, broken where nothing was acknowledged.
func (p *page) medianLatency() string {
	var byBucket [buckets]latencies
	for _, op := range p.History.Ops {
		if b := p.bucket(op.Call); op.Outcome == history.Acknowledged {
			byBucket[b] = append(byBucket[b], op.Return-op.Call)
		}
	}
	var path strings.Builder
	for b := 1; b < buckets; b++ {
		if before, now := byBucket[b-1], byBucket[b]; before != nil && now != nil {
			x := left + (float64(b)+0.5)*bucketWidth
			path.WriteString(line(x-bucketWidth, latencyY(before.Percentile(50)), x, latencyY(now.Percentile(50))))
		}
	}
	return path.String()
}
