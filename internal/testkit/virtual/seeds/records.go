package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// records are the passing runs with the longest wait of each kind, for each size of cluster.
type records map[string]record

type record struct {
	outcome
	wait time.Duration
}

func (rs records) enter(o outcome) {
	for kind, wait := range o.waits() {
		if name := fmt.Sprintf("longest-%s-of-%d", kind, o.Voters); wait > rs[name].wait {
			rs[name] = record{o, wait}
		}
	}
}

// show prints the waits, and saves their plans if there is a directory for that.
func (rs records) show(r *runner) {
	for _, name := range slices.Sorted(maps.Keys(rs)) {
		fmt.Printf("%s: %.1f s\n", name, rs[name].wait.Seconds())
		if r.out != "" {
			r.show(name, rs[name].outcome)
		}
	}
}
