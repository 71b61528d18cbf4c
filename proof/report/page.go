package report

import (
	"strings"

	"codeberg.org/go-pdf/fpdf"
)

// An A4 page, in millimetres.
const (
	pageWidth, pageHeight = 210.0, 297.0
	margin                = 18.0
	bottom                = pageHeight - 20 // where text ends
	width                 = pageWidth - 2*margin
)

// colour is red, green and blue.
type colour [3]int

var (
	black = colour{25, 25, 25}
	grey  = colour{110, 110, 110}
	pale  = colour{236, 238, 241}
	red   = colour{176, 42, 42}
	green = colour{30, 112, 68}
	blue  = colour{32, 74, 135}
)

// paper is a document to which blocks of text are added from top to bottom.
type paper struct {
	pdf  *fpdf.Fpdf
	font *font
}

func newPaper(f *font) *paper {
	p := &paper{fpdf.New("P", "mm", "A4", ""), f}
	p.pdf.AddUTF8FontFromBytes("text", "", f.plain)
	p.pdf.AddUTF8FontFromBytes("text", "B", f.bold)
	p.pdf.SetMargins(margin, margin, margin)
	p.pdf.SetAutoPageBreak(false, 0)
	p.pdf.SetCellMargin(0)
	p.pdf.SetCatalogSort(true)
	return p
}

// style is how a text looks: its size in points, and perhaps bold.
type style struct {
	size float64
	bold bool
	ink  colour
}

var (
	body   = style{9, false, black}
	small  = style{7.5, false, grey}
	strong = style{9, true, black}
)

func (s style) height() float64 { return s.size * 0.49 } // of a line, in mm

func (p *paper) use(s style) {
	weight := ""
	if s.bold {
		weight = "B"
	}
	p.pdf.SetFont("text", weight, s.size)
	p.pdf.SetTextColor(s.ink[0], s.ink[1], s.ink[2])
}

// room goes to the next page unless so much is left of this one.
func (p *paper) room(height float64) bool {
	if p.pdf.PageNo() > 0 && p.pdf.GetY()+height <= bottom {
		return false
	}
	p.pdf.AddPage()
	p.pdf.SetY(margin)
	return true
}

// line is one line as it is drawn.
type line struct {
	text  string
	right bool // it is read from right to left, and ends at the right
}

// wrap breaks a text into lines that fit.
func (p *paper) wrap(s style, text string, width float64) (out []line) {
	p.use(s)
	for paragraph := range strings.SplitSeq(strings.TrimRight(p.font.clean(text), "\n "), "\n") {
		right := fromRight(paragraph)
		lines := p.pdf.SplitText(paragraph, width)
		if len(lines) == 0 {
			lines = []string{""}
		}
		for _, l := range lines {
			out = append(out, line{visual(l, right), right})
		}
	}
	return out
}

// put draws a line with its upper left corner at a place.
func (p *paper) put(s style, l line, x, y, width float64) {
	p.use(s)
	align := "LM"
	if l.right {
		align = "RM"
	}
	p.pdf.SetXY(x, y)
	p.pdf.CellFormat(width, s.height(), l.text, "", 0, align, false, 0, "")
}

// one draws a text on one line, cut where it does not fit.
func (p *paper) one(s style, text string, x, y, width float64) {
	lines := p.wrap(s, strings.Join(strings.Fields(text), " "), width)
	l := lines[0]
	if len(lines) > 1 {
		l = p.wrap(s, strings.Join(strings.Fields(text), " "), width-p.pdf.GetStringWidth("…"))[0]
		if l.right {
			l.text = "…" + l.text
		} else {
			l.text += "…"
		}
	}
	p.put(s, l, x, y, width)
}

// text adds a paragraph.
func (p *paper) text(s style, text string) {
	for _, l := range p.wrap(s, text, width) {
		p.room(s.height())
		y := p.pdf.GetY()
		p.put(s, l, margin, y, width)
		p.pdf.SetY(y + s.height())
	}
}

func (p *paper) gap(height float64) { p.pdf.SetY(p.pdf.GetY() + height) }

// heading begins a section, never at the foot of a page.
func (p *paper) heading(text string) {
	if !p.room(28) && p.pdf.GetY() > margin {
		p.gap(5)
	}
	p.text(style{12, true, blue}, text)
	y := p.pdf.GetY() + 0.8
	p.pdf.SetDrawColor(blue[0], blue[1], blue[2])
	p.pdf.SetLineWidth(0.2)
	p.pdf.Line(margin, y, pageWidth-margin, y)
	p.pdf.SetY(y + 1.6)
}

// column is one of a table: its title and its share of the width.
type column struct {
	title string
	share float64
	right bool // numbers
}

// cell is a text in a table.
type cell struct {
	text string
	style
}

func cells(texts ...string) (out []cell) {
	for _, t := range texts {
		out = append(out, cell{t, style{8, false, black}})
	}
	return out
}

// table adds rows of cells that wrap, with the titles on each page.
func (p *paper) table(columns []column, rows [][]cell) {
	total := 0.0
	for _, c := range columns {
		total += c.share
	}
	const pad = 1.2
	xs, widths := make([]float64, len(columns)), make([]float64, len(columns))
	at := margin
	for i, c := range columns {
		widths[i] = width * c.share / total
		xs[i] = at
		at += widths[i]
	}
	title := style{7.5, true, grey}
	head := func() {
		y := p.pdf.GetY()
		p.fill(pale, margin, y, width, title.height()+2*pad)
		for i, c := range columns {
			p.put(title, line{p.font.clean(c.title), c.right}, xs[i]+pad, y+pad, widths[i]-2*pad)
		}
		p.pdf.SetY(y + title.height() + 2*pad)
	}
	p.room(20)
	head()
	for _, row := range rows {
		lines, most := make([][]line, len(row)), 0
		for i, c := range row {
			lines[i] = p.wrap(c.style, c.text, widths[i]-2*pad)
			most = max(most, len(lines[i]))
		}
		height := row[0].height()
		if p.room(min(float64(most), 6)*height + 2*pad) { // short rows stay together
			head()
		}
		p.gap(pad)
		for n := range most {
			if p.room(height) {
				head()
				p.gap(pad)
			}
			y := p.pdf.GetY()
			for i, c := range row {
				if n < len(lines[i]) {
					lines[i][n].right = lines[i][n].right || columns[i].right
					p.put(c.style, lines[i][n], xs[i]+pad, y, widths[i]-2*pad)
				}
			}
			p.pdf.SetY(y + height)
		}
		p.gap(pad)
		p.pdf.SetDrawColor(pale[0], pale[1], pale[2])
		p.pdf.SetLineWidth(0.2)
		p.pdf.Line(margin, p.pdf.GetY(), pageWidth-margin, p.pdf.GetY())
	}
	p.gap(1.5)
}

func (p *paper) fill(c colour, x, y, w, h float64) {
	p.pdf.SetFillColor(c[0], c[1], c[2])
	p.pdf.Rect(x, y, w, h, "F")
}

// facts adds names with what belongs to them; without a value a name is left out.
func (p *paper) facts(pairs ...string) {
	const first = 34.0
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] == "" {
			continue
		}
		for n, l := range p.wrap(body, pairs[i+1], width-first) {
			p.room(body.height())
			y := p.pdf.GetY()
			if n == 0 {
				p.put(style{9, false, grey}, line{pairs[i], false}, margin, y, first)
			}
			p.put(body, l, margin+first, y, width-first)
			p.pdf.SetY(y + body.height())
		}
		p.gap(0.6)
	}
}
