package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// climbs are the episodes whose waits the search tries to lengthen, by the kind of wait.
type climbs map[string][]*climb

type climb struct {
	plan    json.RawMessage
	episode int
	wait    time.Duration
	cpu     time.Duration
	tries   int
}

// enter takes a run's waits. One that has come from a climb only continues that, so that no single move takes all turns.
func (cs climbs) enter(o outcome, from *climb) {
	for kind, wait := range o.waits() {
		found := &climb{plan: o.Plan, episode: o.Peaks[kind], wait: wait, cpu: o.cpu}
		if from == nil && wait > time.Second {
			cs[kind] = append(cs[kind], found)
		} else if slices.Contains(cs[kind], from) && wait > from.wait+from.wait/10 {
			*from = *found
		}
	}
}

// choose prefers long waits of cheap runs that have had few tries. It returns nil while there is none.
func (cs climbs) choose(dice *rand.Rand) *climb {
	if len(cs) == 0 {
		return nil
	}
	kind := slices.Sorted(maps.Keys(cs))[dice.IntN(len(cs))]
	best := slices.MaxFunc(cs[kind], func(a, b *climb) int { return cmp.Compare(a.promise(), b.promise()) })
	best.tries++
	return best
}

func (c *climb) promise() float64 {
	return c.wait.Seconds() / math.Sqrt(max(c.cpu.Seconds(), 4)*float64(1+c.tries))
}
