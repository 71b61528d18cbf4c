package bench

import (
	"bytes"
	"fmt"
	"html"
	"strings"
)

// Sizes in pixels. Charts stand in two columns.
const (
	margin     = 16
	chartWidth = 480
	labelWidth = 240 // for the name and the median
	barWidth   = 210 // of the longest bar with its whisker
	rowHeight  = 22
)

type bar struct {
	name string
	ours bool
	Estimate
}

// end is the value at which the bar or its whisker ends.
func (b bar) end() float64 {
	if b.Interval == nil {
		return b.Median
	}
	return b.Interval[1]
}

type chart struct {
	title string
	bars  []bar
}

func (r *Report) charts() (charts []chart) {
	for k, title := range []string{"p50 in µs (lower is better)", "p99 in µs (lower is better)", "writes a second (higher is better)", "CPU per write in µs (lower is better)"} {
		for _, l := range r.Loads {
			c := chart{title: l.title() + ": " + title}
			for _, row := range l.Rows {
				c.bars = append(c.bars, bar{row.Name, row.ours(), *row.all()[k]})
			}
			charts = append(charts, c)
		}
	}
	if len(r.Verdicts) == 0 {
		return charts
	}
	c := chart{title: fmt.Sprintf("p50 in one-way delays of %s (lower is better)", r.Options.Delay)}
	for _, v := range r.Verdicts {
		ours := strings.Contains(v.Name, "verdict") || strings.HasPrefix(v.Name, attestedWrite)
		c.bars = append(c.bars, bar{v.Name, ours, v.Delays})
	}
	return append(charts, c)
}

func (r *Report) svg() []byte {
	var body bytes.Buffer
	top, bottom := 0, 2*margin
	for i, c := range r.charts() {
		if i%2 == 0 {
			top, bottom = bottom, bottom+(len(c.bars)+2)*rowHeight
		}
		c.draw(&body, margin+i%2*chartWidth, top)
	}
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img" font-family="sans-serif" font-size="12">
<title>Latency, throughput and CPU time of deliberd beside other systems</title>
<rect width="%[1]d" height="%[2]d" fill="#fff"/>
%s<text x="%d" y="%d" fill="#555">%s</text>
</svg>
`, 2*chartWidth+margin, bottom+margin, body.Bytes(), margin, bottom, r.legend("Whiskers"))
}

// draw uses a linear scale that begins at zero.
func (c chart) draw(w *bytes.Buffer, x, y int) {
	fmt.Fprintf(w, `<text x="%d" y="%d" font-size="13" font-weight="bold">%s</text>`+"\n", x, y, c.title)
	most := 1e-9 // all bars may be zero
	for _, b := range c.bars {
		most = max(most, b.end())
	}
	zero, scale := float64(x+labelWidth), barWidth/most
	for _, b := range c.bars {
		y += rowHeight
		colour := "#b8c0c8"
		if b.ours {
			colour = "#4c9be8"
		}
		fmt.Fprintf(w, `<text x="%d" y="%d">%s</text>`, x, y, html.EscapeString(b.name))
		fmt.Fprintf(w, `<rect x="%.0f" y="%d" width="%.1f" height="16" fill="%s"/>`, zero, y-12, b.Median*scale, colour)
		if b.Interval != nil {
			fmt.Fprintf(w, `<path d="M%.1f %dv8m0 -4H%.1fm0 -4v8" fill="none" stroke="#222"/>`, zero+b.Interval[0]*scale, y-8, zero+b.end()*scale)
		}
		fmt.Fprintf(w, `<text x="%.0f" y="%d" text-anchor="end">%s</text>`+"\n", zero-6, y, b.point())
	}
}
