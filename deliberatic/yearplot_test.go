package deliberatic_test

import (
	"bytes"
	"fmt"
)

// panel is one diagram of the plot, with its ranges.
type panel struct {
	*bytes.Buffer
	left           int
	x0, x1, y0, y1 float64
}

const (
	panelWidth, panelHeight = 250, 210
	blue, orange            = "#2563a8", "#d9730d"
)

// at is a point in the picture, to the pixel: a last digit may differ between machines.
func (p panel) at(x, y float64) (int, int) {
	return p.left + int((x-p.x0)/(p.x1-p.x0)*panelWidth+0.5), 50 + panelHeight - int((y-p.y0)/(p.y1-p.y0)*panelHeight+0.5)
}

func (p panel) text(x, y int, anchor, color, text string) {
	fmt.Fprintf(p, "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n", x, y, anchor, color, text)
}

func (p panel) dot(x, y float64, radius int, color string) {
	px, py := p.at(x, y)
	fmt.Fprintf(p, "<circle cx=\"%d\" cy=\"%d\" r=\"%d\" fill=\"%s\"/>\n", px, py, radius, color)
}

// frame draws axes with their ranges, and says what they are.
func (p panel) frame(title, below string, ticks ...float64) {
	fmt.Fprintf(p, "<path d=\"M%d 50v%dh%d\" fill=\"none\" stroke=\"#888\"/>\n", p.left, panelHeight, panelWidth)
	p.text(p.left, 30, "start", "#111", title)
	p.text(p.left+panelWidth/2, 50+panelHeight+32, "middle", "#555", below)
	for _, x := range []float64{p.x0, p.x1} {
		px, py := p.at(x, p.y0)
		p.text(px, py+15, "middle", "#555", fmt.Sprint(x))
	}
	for _, y := range ticks {
		px, py := p.at(p.x0, y)
		p.text(px-5, py+4, "end", "#555", fmt.Sprint(y))
		fmt.Fprintf(p, "<path d=\"M%d %dh%d\" stroke=\"#ddd\"/>\n", px, py, panelWidth)
	}
}

// plotYears draws what the years made of the agents: ratings and weights over skill.
func plotYears(years [][]*fellow) []byte {
	out := &bytes.Buffer{}
	fmt.Fprintf(out, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 650 330\" font-family=\"sans-serif\" font-size=\"12\">\n<rect width=\"650\" height=\"330\" fill=\"#fff\"/>\n")
	ratings := panel{out, 50, 0, 100, 1000, 1400}
	weights := panel{out, 370, 0, 100, 0.5, 1.25}
	ratings.frame("Rating after a year", "right answers, %", 1000, 1200, 1400)
	weights.frame("Weight ρ, mean of the domains", "right answers, %", 0.5, 0.75, 1, 1.25)
	for i := range years[0] {
		color := []string{blue, orange}[i%2]
		var rating, rho float64
		for _, all := range years {
			ratings.dot(float64(all[i].skill), all[i].rating, 2, color)
			weights.dot(float64(all[i].skill), all[i].rho, 2, color)
			rating, rho = rating+all[i].rating, rho+all[i].rho
		}
		n := float64(len(years))
		ratings.dot(float64(years[0][i].skill), rating/n, 5, color)
		weights.dot(float64(years[0][i].skill), rho/n, 5, color)
	}
	ratings.text(50, 320, "start", blue, "● states its true chance")
	ratings.text(210, 320, "start", orange, "● states 30 % more")
	out.WriteString("</svg>\n")
	return out.Bytes()
}
