package check

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Bounds of a visualization.
const (
	maxDrawnOperations = 1000
	maxDrawnBytes      = 1 << 20
)

// renderLater has the picture drawn once its page has a layout. porcupine measures its
// labels, and in a frame that has just been created they all have no width.
var renderLater = strings.NewReplacer("render(data)\n", ";(function draw() { innerWidth ? render(data) : setTimeout(draw, 10) })()\n")

// Visualization is porcupine's picture of the operations on one key.
type Visualization struct {
	Key          string
	Operations   int
	Linearizable bool
	Undecided    bool // the search gave up; nothing is drawn
	Rows         int
	HTML         string // a whole page with a script; empty if the key has too much to draw
}

// Visualize draws the smallest key that is not linearizable, or else names an undecided one, or else
// draws the one on which most operations overlap. It returns nil if the history has no key to check.
func Visualize(h *history.History) *Visualization {
	byKey := registers(h)
	maps.DeleteFunc(byKey, func(_ string, ops []porcupine.Operation) bool { return len(ops) == 0 })
	var v *Visualization
	var best []int
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		ops := byKey[key]
		result, rank := search(ops), []int{0}
		slices.SortStableFunc(ops, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
		switch {
		case result == porcupine.Illegal:
			rank = []int{3, -len(ops)}
		case result == porcupine.Unknown:
			rank = []int{2}
		case len(ops) <= maxDrawnOperations:
			rank = []int{1, overlaps(ops)}
		}
		if slices.Compare(rank, best) > 0 {
			v, best = &Visualization{Key: key, Operations: len(ops), Linearizable: result == porcupine.Ok, Undecided: result == porcupine.Unknown}, rank
		}
	}
	if v != nil && !v.Undecided && v.Operations <= maxDrawnOperations {
		v.draw(byKey[v.Key])
	}
	return v
}

// overlaps counts the concurrent pairs among operations that are sorted by call.
func overlaps(ops []porcupine.Operation) (pairs int) {
	for i, op := range ops {
		for j := i + 1; j < len(ops) && ops[j].Call <= op.Return; j++ {
			pairs++
		}
	}
	return pairs
}

// draw puts each operation into the first free row. With a row for each client, a
// write of unknown outcome would cover that client's later operations.
func (v *Visualization) draw(ops []porcupine.Operation) {
	var busyUntil []int64
	for i, op := range ops {
		ops[i].Return = max(op.Call, op.Return) // porcupine cannot draw a return before its call
		row := slices.IndexFunc(busyUntil, func(t int64) bool { return t < op.Call })
		if row < 0 {
			row, busyUntil = len(busyUntil), append(busyUntil, 0)
		}
		busyUntil[row], ops[i].ClientId, ops[i].Metadata = op.Return, row, fmt.Sprint("client ", op.ClientId)
	}
	escaping := model // porcupine's script inserts states as HTML
	escaping.DescribeState = func(state any) string { return html.EscapeString(model.DescribeState(state)) }
	m, _ := bounded()
	_, info := porcupine.CheckOperationsVerbose(m, ops, 0)
	var page strings.Builder
	if porcupine.Visualize(escaping, info, &page) == nil && page.Len() <= maxDrawnBytes {
		v.HTML, v.Rows = renderLater.Replace(page.String()), len(busyUntil)
	}
}
