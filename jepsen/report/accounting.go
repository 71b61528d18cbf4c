package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// outcomes are in the order in which charts stack them. Each is a class of the style sheet.
var outcomes = [...]history.Outcome{history.Acknowledged, history.Refused, history.Failed, history.Unknown}

// tally counts operations in the order of outcomes.
type tally [len(outcomes)]int

func (t *tally) add(op history.Op) {
	if i := slices.Index(outcomes[:], op.Outcome); i >= 0 {
		t[i]++
	}
}

func (t tally) total() (n int) {
	for _, count := range t {
		n += count
	}
	return n
}

type latencies []time.Duration

// Percentile is by nearest rank. It sorts the list, which must not be empty.
func (l latencies) Percentile(p int) time.Duration {
	slices.Sort(l)
	return l[(len(l)*p+99)/100-1]
}

type methodRow struct {
	Method    string
	Tally     tally
	Latencies latencies // of acknowledged operations
}

// Methods accounts for the operations by method.
func (p *page) Methods() table[methodRow] {
	rows := map[string]methodRow{}
	for _, op := range p.History.Ops {
		row := rows[op.Method]
		row.Method = op.Method
		row.Tally.add(op)
		if op.Outcome == history.Acknowledged {
			row.Latencies = append(row.Latencies, op.Return-op.Call)
		}
		rows[op.Method] = row
	}
	return tableOf(slices.SortedFunc(maps.Values(rows), func(a, b methodRow) int { return cmp.Compare(a.Method, b.Method) }), maxRows)
}

type errorRow struct {
	Outcome, Code string
	Count         int
	InLog         int // how many left an event in some node's log
}

// Errors accounts for the operations that were not acknowledged, the unknown ones first.
func (p *page) Errors() table[errorRow] {
	rows, ordered := map[[2]string]errorRow{}, p.History.Ordered()
	for _, op := range p.History.Ops {
		if op.Outcome == history.Acknowledged {
			continue
		}
		key := [2]string{string(op.Outcome), op.Code}
		row := rows[key]
		row.Outcome, row.Code = key[0], key[1]
		if row.Count++; ordered[op.ActionID] {
			row.InLog++
		}
		rows[key] = row
	}
	return tableOf(slices.SortedFunc(maps.Values(rows), func(a, b errorRow) int {
		return cmp.Or(cmp.Compare(b.Outcome, a.Outcome), b.Count-a.Count, cmp.Compare(a.Code, b.Code))
	}), maxRows)
}
