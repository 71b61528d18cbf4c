package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"codeberg.org/go-pdf/fpdf"

	"github.com/deliberd/deliberd/deliberatic"
)

// MaxDrawn is how many arguments the graph shows. Of more it shows the strongest
// positions, and then those that weigh most among the arguments about what is shown.
const MaxDrawn = 60

// box is an argument as it is drawn. An argument stands right of the one it is about;
// rows count from the top.
type box struct {
	*shown
	about *box // nil for a position
	depth int
	row   float64
	below []*box
}

// drawing is the graph laid out.
type drawing struct {
	boxes []*box
	by    map[string]*box
	deep  int     // the largest depth
	rows  float64 // rows used
	apart bool    // columns have no room side by side: each box has a row of its own
}

// columns is how many boxes fit beside each other.
const columns = 4

// layOut places the arguments that are drawn.
func (r *round) layOut() *drawing {
	d := &drawing{by: map[string]*box{}}
	rest := slices.Clone(r.shown)
	for len(d.boxes) < MaxDrawn {
		best := -1
		for i, a := range rest {
			if (a.Kind == deliberatic.PositionKind || d.by[a.Target] != nil) && (best < 0 || heavier(a, rest[best])) {
				best = i
			}
		}
		if best < 0 {
			break
		}
		a := rest[best]
		rest = slices.Delete(rest, best, best+1)
		b := &box{shown: a, about: d.by[a.Target]}
		if b.about != nil {
			b.depth = b.about.depth + 1
			b.about.below = append(b.about.below, b)
		}
		d.by[a.ArgumentRecord.ID] = b
		d.boxes = append(d.boxes, b)
		d.deep = max(d.deep, b.depth)
	}
	d.apart = d.deep >= columns
	for _, b := range d.boxes {
		if b.about == nil {
			d.place(b)
		}
	}
	return d
}

// heavier reports whether an argument is drawn before another one: positions
// come first, in their order.
func heavier(a, b *shown) bool {
	position := func(s *shown) int {
		if s.Kind == deliberatic.PositionKind {
			return 0
		}
		return 1
	}
	if position(a)+position(b) < 2 {
		return position(a) < position(b)
	}
	return cmp.Or(cmp.Compare(magnitude(b.SigmaNano), magnitude(a.SigmaNano)), cmp.Compare(a.ArgumentRecord.ID, b.ArgumentRecord.ID)) < 0
}

func magnitude(n int64) int64 { return max(n, -n) }

// place gives rows to a box and all that hangs on it.
func (d *drawing) place(b *box) {
	if d.apart || len(b.below) == 0 {
		b.row = d.rows
		d.rows++
	}
	for _, c := range b.below {
		d.place(c)
	}
	if !d.apart && len(b.below) > 0 {
		b.row = (b.below[0].row + b.below[len(b.below)-1].row) / 2
	}
}

// canvas turns rows and depths into places on the page.
type canvas struct {
	*paper
	*drawing
	top, row, step, wide, high float64 // mm: of the first row, between rows and depths, of a box
}

func (c *canvas) left(b *box) float64   { return margin + float64(b.depth)*c.step }
func (c *canvas) middle(b *box) float64 { return c.top + (b.row+0.5)*c.row }

// newCanvas makes boxes as large as a page allows.
func newCanvas(p *paper, d *drawing) *canvas {
	const aside = 9.0 // for references, at the right
	c := &canvas{paper: p, drawing: d}
	c.row = min(13, (bottom-margin-20)/max(d.rows, 1))
	c.high = c.row * 0.78
	if c.wide = 62; d.apart {
		c.step = min(10, (width-aside-c.wide)/float64(d.deep))
	} else {
		c.step = (width - aside + 9) / float64(max(d.deep+1, 2))
		c.wide = min(c.wide, c.step-9)
	}
	return c
}

// graph draws the arguments, attacks and supports on one page.
func (p *paper) graph(r *round) {
	d := r.layOut()
	c := newCanvas(p, d)
	if p.pdf.GetY()+c.row*d.rows+20 > bottom {
		p.pdf.AddPage()
		p.pdf.SetY(margin)
	}
	p.heading("The arguments")
	p.legend()
	if len(d.boxes) < min(len(r.shown), MaxDrawn) {
		p.text(small, "Arguments about what was withdrawn are not drawn. All of them are listed below.")
	} else if len(d.boxes) < len(r.shown) {
		p.text(small, fmt.Sprintf("%d of %d arguments are drawn: the strongest positions, then those that weigh most. All of them are listed below.", len(d.boxes), len(r.shown)))
	}
	c.top = p.pdf.GetY() + 1
	for _, b := range d.boxes {
		if b.about != nil {
			c.edge(b)
		}
		for _, ref := range b.Refs {
			if to := d.by[ref.To]; to != nil {
				c.reference(b, to, ref.Relation)
			}
		}
	}
	for _, b := range d.boxes {
		c.box(b, b.ArgumentRecord.ID == r.Verdict.Winner)
	}
	p.pdf.SetY(c.top + c.row*d.rows + 2)
}

// pen makes lines of a relation: attacks are red and solid, supports green and dashed.
func (p *paper) pen(rel deliberatic.Relation) {
	ink, dashes := red, []float64{}
	if rel == deliberatic.Support {
		ink, dashes = green, []float64{1.4, 0.9}
	}
	p.pdf.SetDrawColor(ink[0], ink[1], ink[2])
	p.pdf.SetFillColor(ink[0], ink[1], ink[2])
	p.pdf.SetDashPattern(dashes, 0)
	p.pdf.SetLineWidth(0.3)
}

// tip ends a line that comes from this angle (0: from the right, π/2: from below).
func (p *paper) tip(x, y, angle float64) {
	const long = 1.9
	p.pdf.SetDashPattern(nil, 0)
	a, b := angle-0.4, angle+0.4
	p.pdf.Polygon([]fpdf.PointType{{X: x, Y: y}, {X: x + long*math.Cos(a), Y: y + long*math.Sin(a)}, {X: x + long*math.Cos(b), Y: y + long*math.Sin(b)}}, "F")
}

func relation(a *deliberatic.ArgumentRecord) deliberatic.Relation {
	if a.Kind == deliberatic.ChallengeKind {
		return deliberatic.Attack
	}
	return deliberatic.Support
}

// edge leads from an argument to the one it is about.
func (c *canvas) edge(b *box) {
	rel := relation(b.ArgumentRecord)
	c.pen(rel)
	x, y := c.left(b), c.middle(b)
	if !c.apart {
		to, at := c.left(b.about)+c.wide, c.middle(b.about)
		bend := (x - to) / 2
		c.pdf.CurveBezierCubic(x, y, x-bend, y, to+bend, at, to+1.5, at, "D")
		c.tip(to, at, 0)
		return
	}
	to, at := c.left(b.about)+min(1.2, c.step*0.3), c.middle(b.about)+c.high/2
	if rel == deliberatic.Support {
		to += min(1.6, c.step*0.4)
	}
	c.pdf.Line(x, y, to, y)
	c.pdf.Line(to, y, to, at+1)
	c.tip(to, at, math.Pi/2)
}

// reference is an edge that was added later. It runs around the right side.
func (c *canvas) reference(from, to *box, rel deliberatic.Relation) {
	c.pen(rel)
	c.pdf.SetLineWidth(0.2)
	x, y, at, end := c.left(from)+c.wide, c.middle(from), c.middle(to)+c.high*0.25, c.left(to)+c.wide
	out := max(x, end) + 8
	c.pdf.CurveBezierCubic(x, y, out, y, out, at, end+1.5, at, "D")
	c.tip(end, at, 0)
}

func (c *canvas) box(b *box, won bool) {
	x, y := c.left(b), c.middle(b)-c.high/2
	ink := grey
	switch {
	case b.Kind == deliberatic.PositionKind:
		ink = blue
	case b.Kind == deliberatic.ChallengeKind:
		ink = red
	case b.Kind == deliberatic.SupportKind:
		ink = green
	}
	c.pdf.SetDashPattern(nil, 0)
	c.pdf.SetDrawColor(ink[0], ink[1], ink[2])
	c.pdf.SetFillColor(255, 255, 255)
	c.pdf.SetLineWidth(0.25)
	if won {
		c.pdf.SetFillColor(222, 233, 247)
		c.pdf.SetLineWidth(0.7)
	}
	c.pdf.RoundedRect(x, y, c.wide, c.high, min(1.2, c.high/4), "1234", "FD")
	first := style{min(8, c.high*2.1), true, ink}
	text := fmt.Sprintf("%s · %s · σ %s", b.label, b.Author, number(b.SigmaNano))
	if c.high < 7.5 {
		c.one(first, text, x+1, y+(c.high-first.height())/2, c.wide-2)
		return
	}
	first.size = 7.5
	c.one(first, text, x+1.3, y+(c.high/2-first.height())/2+0.4, c.wide-2.6)
	says := b.Text
	if b.Kind == deliberatic.PositionKind {
		says = plain(b.Answer)
	}
	second := style{7, false, black}
	c.one(second, says, x+1.3, y+c.high/2+(c.high/2-second.height())/2-0.4, c.wide-2.6)
}

func (p *paper) legend() {
	y := p.pdf.GetY()
	x := margin
	for _, l := range []struct {
		rel  deliberatic.Relation
		text string
	}{{deliberatic.Attack, "attacks"}, {deliberatic.Support, "supports"}} {
		p.pen(l.rel)
		p.pdf.Line(x+1.5, y+small.height()/2, x+9, y+small.height()/2)
		p.tip(x, y+small.height()/2, 0)
		p.put(small, line{l.text, false}, x+10.5, y, 14)
		x += 27
	}
	p.put(small, line{"σ: strength. P: position, A: attack, S: support. The winner has a bold frame.", false}, x, y, width-x+margin)
	p.pdf.SetY(y + small.height() + 1)
}
