package eval

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"math"
)

// Sizes in pixels.
const (
	plotWidth, plotHeight = 1000, 320
	chartTop, chartHeight = 68, 200
	maxCurvePoints        = 250
)

// colors are from the Okabe-Ito palette, which color-blind readers can tell apart.
var colors = map[string]string{
	Plurality: "#666666", BestMember: "#e69f00",
	Default: "#0072b2", OneVote: "#d55e00", TrackRecord: "#009e73", PerArgument: "#cc79a7", Merit: "#000000",
}

// Plot draws the report as SVG: accuracy, the gain over plurality as tasks go by, and calibration.
func (r *Report) Plot(title string) []byte {
	var heading, out bytes.Buffer
	_ = xml.EscapeText(&heading, fmt.Appendf(nil, "%.60s: %s", title, r.Summary())) // a bytes.Buffer does not fail
	fmt.Fprintf(&out, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img" font-family="sans-serif" font-size="12">
<title>%s</title>
<rect width="%[1]d" height="%[2]d" fill="#fff"/>
<text x="16" y="24" font-size="14" font-weight="bold">%[3]s</text>
`, plotWidth, plotHeight, &heading)
	r.plotAccuracy(&chart{out: &out, left: 105, width: 235})
	r.plotGain(&chart{out: &out, left: 440, width: 270})
	r.plotCalibration(&chart{out: &out, left: 780, width: 200})
	out.WriteString("</svg>\n")
	return out.Bytes()
}

func (r *Report) plotAccuracy(c *chart) {
	names, low, high := r.Names(), 1.0, 0.0
	for _, interval := range r.Intervals {
		low, high = min(low, interval[0]), max(high, interval[1])
	}
	c.x, c.y = niceAxis(100*low, 100*high, 0), axis{low: -0.5, high: float64(len(names)) - 0.5}
	c.frame("Accuracy, with 95% intervals", "right, %")
	for i, name := range names {
		y, interval := float64(len(names)-1-i), r.Intervals[name]
		c.line(colors[name], 2, point{100 * interval[0], y}, point{100 * interval[1], y})
		c.dot(colors[name], 4, point{100 * r.Accuracy[name], y})
		at := c.pixel(point{100 * r.Accuracy[name], y})
		c.text(at.x, at.y-9, "middle", "#111", fmt.Sprintf("%.1f", 100*r.Accuracy[name]))
		c.text(c.left-12, at.y+4, "end", colors[name], Label(name))
	}
}

func (r *Report) plotGain(c *chart) {
	names, low, high := r.Names(), 0.0, 1.0
	curves := make([][]point, len(names))
	for i, name := range names {
		curves[i] = r.gainCurve(name)
		for _, p := range curves[i] {
			low, high = min(low, p.y), max(high, p.y)
		}
	}
	c.x, c.y = niceAxis(0, float64(r.Scored), 1), niceAxis(low, high, 1)
	c.frame("Right answers beyond plurality", "scored tasks")
	for i, name := range names {
		c.line(colors[name], 1.5, curves[i]...)
	}
}

// gainCurve is the running total of credit beyond that of plurality.
func (r *Report) gainCurve(name string) []point {
	curve, total, every := []point{{}}, 0.0, 1+r.Scored/maxCurvePoints
	for n, i := range r.scored {
		total += r.credit[name][i] - r.credit[Plurality][i]
		if (n+1)%every == 0 || n+1 == r.Scored {
			curve = append(curve, point{float64(n + 1), total})
		}
	}
	return curve
}

// plotCalibration draws a reliability diagram. A dot grows with the size of its bin.
func (r *Report) plotCalibration(c *chart) {
	if r.Merit == nil || r.Merit.Calibration == nil {
		return
	}
	c.x, c.y = axis{0, 100, 25}, axis{0, 100, 25}
	c.frame("Calibration of merit: right, %", fmt.Sprintf("probability, %% (error %.1f points)", 100*r.Merit.Calibration.Error))
	c.line(colors[Plurality], 1, point{0, 0}, point{100, 100})
	for _, b := range r.Merit.Calibration.Bins {
		c.dot(colors[Merit], 2+9*math.Sqrt(float64(b.Tasks)/float64(r.Scored)), point{100 * b.Probability, 100 * b.Accuracy})
	}
}

type point struct{ x, y float64 }

// axis is a linear scale with a tick at every step, or with none if step is 0.
type axis struct{ low, high, step float64 }

// niceAxis covers low to high, with low < high, in steps of 1, 2 or 5 times a power of ten.
func niceAxis(low, high, minStep float64) axis {
	wanted := max((high-low)/5, minStep)
	step := math.Pow(10, math.Floor(math.Log10(wanted)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if step*factor >= wanted {
			step *= factor
			break
		}
	}
	return axis{math.Floor(low/step) * step, math.Ceil(high/step) * step, step}
}

func (a axis) ticks() (values []float64) {
	for i := 0.0; a.step > 0 && a.low+i*a.step < a.high+a.step/2; i++ {
		values = append(values, a.low+i*a.step)
	}
	return values
}

func (a axis) fraction(value float64) float64 { return (value - a.low) / (a.high - a.low) }

// chart is one diagram of the plot. Its texts are not escaped: none comes from the user.
type chart struct {
	out         *bytes.Buffer
	left, width float64
	x, y        axis
}

func (c *chart) pixel(p point) point {
	return point{c.left + c.width*c.x.fraction(p.x), chartTop + chartHeight*(1-c.y.fraction(p.y))}
}

func (c *chart) frame(title, xLabel string) {
	c.text(c.left, chartTop-14, "start", "#111", title)
	c.text(c.left+c.width/2, chartTop+chartHeight+36, "middle", "#555", xLabel)
	for _, x := range c.x.ticks() {
		c.line("#e4e4e4", 1, point{x, c.y.low}, point{x, c.y.high})
		c.text(c.pixel(point{x, 0}).x, chartTop+chartHeight+17, "middle", "#555", fmt.Sprintf("%.7g", x))
	}
	for _, y := range c.y.ticks() {
		c.line("#e4e4e4", 1, point{c.x.low, y}, point{c.x.high, y})
		c.text(c.left-6, c.pixel(point{0, y}).y+4, "end", "#555", fmt.Sprintf("%.7g", y))
	}
}

func (c *chart) text(x, y float64, anchor, color, text string) {
	fmt.Fprintf(c.out, `<text x="%.0f" y="%.0f" text-anchor="%s" fill="%s">%s</text>`+"\n", x, y, anchor, color, text)
}

func (c *chart) line(color string, width float64, points ...point) {
	fmt.Fprintf(c.out, `<polyline fill="none" stroke="%s" stroke-width="%g" points="`, color, width)
	for _, p := range points {
		at := c.pixel(p)
		fmt.Fprintf(c.out, "%.1f,%.1f ", at.x, at.y)
	}
	c.out.WriteString("\"/>\n")
}

func (c *chart) dot(color string, radius float64, p point) {
	at := c.pixel(p)
	fmt.Fprintf(c.out, `<circle cx="%.1f" cy="%.1f" r="%.1f" fill="%s"/>`+"\n", at.x, at.y, radius, color)
}
