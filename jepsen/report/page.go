package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"html/template"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
)

// Bounds of the page, whatever the length of the run. The JSON file has everything.
const (
	maxNodes    = 32
	maxRows     = 400 // of a table
	maxName     = 60  // characters
	maxText     = 600
	maxSchedule = 64 << 10
)

var (
	//go:embed page.html
	pageHTML string
	//go:embed page.css
	pageCSS template.CSS
)

var pageTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New(HTMLFile).Funcs(template.FuncMap{
		"style":       func() template.CSS { return pageCSS },
		"name":        func(s string) string { return clip(s, maxName) },
		"text":        func(s string) string { return clip(s, maxText) },
		"schedule":    func(s string) string { return clip(s, maxSchedule) },
		"list":        func(s []string) string { return clip(strings.Join(s, ", "), maxText) },
		"frameHeight": func(rows int) int { return min(170+45*rows, 720) },
		"brief":       brief,
		"seconds":     seconds,
	}).Parse(pageHTML))
})

// page is what the template sees of a run.
type page struct {
	*Run
	Length   time.Duration // of the time axis
	Nodes    table[string]
	FaultLog table[history.Fault] // by start
	Exits    table[history.Exit]
}

// table is the beginning of a list, and the length of the rest.
type table[T any] struct {
	Rows []T
	More int
}

func tableOf[T any](rows []T, limit int) table[T] {
	return table[T]{first(rows, limit), max(0, len(rows)-limit)}
}

func (r *Run) html() ([]byte, error) {
	var text bytes.Buffer
	err := pageTemplate().Execute(&text, newPage(r))
	return text.Bytes(), err
}

func newPage(r *Run) *page {
	h, nodes := r.History, map[string]bool{}
	p := &page{Run: r, Length: time.Second, Exits: tableOf(h.Exits, maxRows)}
	include := func(at time.Duration, names ...string) {
		p.Length = max(p.Length, at)
		for _, name := range names {
			nodes[name] = true
		}
	}
	for _, op := range h.Ops {
		include(op.Return, op.Node)
	}
	for _, s := range h.Samples {
		include(s.At, s.Node)
	}
	for _, f := range h.Faults {
		include(f.End, f.Nodes...)
	}
	for _, e := range h.Exits {
		include(e.At, e.Node)
	}
	if h.Recovery != nil {
		include(h.Recovery.Converged)
	}
	p.Nodes = tableOf(sortedNodes(nodes), maxNodes)
	p.FaultLog = tableOf(slices.SortedStableFunc(slices.Values(h.Faults), func(a, b history.Fault) int { return cmp.Compare(a.Start, b.Start) }), maxRows)
	return p
}

// sortedNodes puts n2 before n10.
func sortedNodes[T any](byNode map[string]T) []string {
	return slices.SortedFunc(maps.Keys(byNode), func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
}

type verdictRow struct {
	check.Verdict
	Property string
}

// VerdictRows lists violated properties first, then undecided ones, and unchecked ones last.
func (p *page) VerdictRows() (rows []verdictRow) {
	properties := map[string]string{}
	for _, c := range check.Checkers {
		properties[c.Name] = c.Property
	}
	for _, v := range p.Verdicts {
		rows = append(rows, verdictRow{v, properties[v.Checker]})
	}
	slices.SortStableFunc(rows, func(a, b verdictRow) int {
		return cmp.Or(min(b.Violations, 1)-min(a.Violations, 1), len(b.Undecided)-len(a.Undecided), min(b.Checked, 1)-min(a.Checked, 1))
	})
	return rows
}

// Porcupine is nil if there is no key to draw.
func (p *page) Porcupine() *check.Visualization {
	const style = `html { font-size: 13px } .history-rect { fill: #dcebf8; stroke: #8fb6da }`
	v := check.Visualize(p.History)
	if v != nil {
		v.HTML = strings.NewReplacer("</style>", style+"</style>", ">Clients<", ">Rows<").Replace(v.HTML)
	}
	return v
}
