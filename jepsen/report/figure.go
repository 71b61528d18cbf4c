package report

import (
	"fmt"
	"math"
	"time"
)

// The horizontal layout of all figures, in SVG units.
const (
	figureWidth = 1120.0
	left        = 64.0
	right       = figureWidth - 16
	charWidth   = 6.0 // of a label, on average
)

// figure is an SVG image as data, so that the template escapes every string in it.
type figure struct {
	Name          string
	Width, Height float64
	Shapes        []shape
	Labels        []label
}

type shape struct{ Class, Path, Tooltip string }

type label struct {
	Class, Text string
	X, Y        int
}

func newFigure(name string) *figure { return &figure{Name: name, Width: figureWidth} }

func (f *figure) draw(class, path, tooltip string) {
	if path != "" {
		f.Shapes = append(f.Shapes, shape{class, path, clip(tooltip, maxText)})
	}
}

func (f *figure) write(class string, x, y float64, text string) {
	f.Labels = append(f.Labels, label{class, clip(text, maxName), int(math.Round(x)), int(math.Round(y))})
}

// gridLine draws a horizontal line, with a label on the vertical axis.
func (f *figure) gridLine(y float64, text string) {
	f.draw("grid", line(left, y, right, y), "")
	f.write("end", left-8, y, text)
}

func box(x, y, w, h float64) string { return fmt.Sprintf("M%.1f %.1fh%.1fv%.1fh%.1fz", x, y, w, h, -w) }

func line(x1, y1, x2, y2 float64) string { return fmt.Sprintf("M%.1f %.1fL%.1f %.1f", x1, y1, x2, y2) }

// dot gets its size from the width of its stroke.
func dot(x, y float64) string { return fmt.Sprintf("M%.0f %.0fh0", x, y) }

func diamond(x, y float64) string { return fmt.Sprintf("M%.1f %.1fl7 7l-7 7l-7 -7z", x, y-7) }

func arrow(x1, y1, x2, y2 float64) string {
	sin, cos := math.Sincos(math.Atan2(y2-y1, x2-x1))
	x, y := x2-7*cos, y2-7*sin
	return line(x1, y1, x2, y2) + fmt.Sprintf("M%.1f %.1fL%.1f %.1fL%.1f %.1fz", x2, y2, x-2*sin, y+2*cos, x+2*sin, y-2*cos)
}

func textWidth(text string) float64 { return charWidth*float64(min(len(text), maxName)) + 8 }

// roundUp is the least of 1, 2, 5, 10, 20, … that is at least v.
func roundUp(v float64) float64 {
	for power := 1.0; ; power *= 10 {
		for _, digit := range []float64{1, 2, 5} {
			if digit*power >= v {
				return digit * power
			}
		}
	}
}

// brief rounds a duration for a reader.
func brief(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%.4g ms", d.Round(100*time.Microsecond).Seconds()*1000)
	}
	return fmt.Sprint(math.Round(d.Seconds()*100)/100, " s")
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2f s", d.Seconds()) }

// clip shortens a text to so many characters.
func clip(text string, limit int) string {
	for i := range text {
		if limit--; limit < 0 {
			return text[:i] + "…"
		}
	}
	return text
}

func first[T any](list []T, n int) []T { return list[:min(n, len(list))] }
