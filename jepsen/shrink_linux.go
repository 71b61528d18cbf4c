package jepsen

import (
	"iter"
	"slices"
	"time"
)

// Shrink looks for a smaller schedule that still fails: fewer faults, less time,
// fewer workloads, clients and nodes. It returns the smallest that it has found,
// also with the first error of fails.
func Shrink(s Schedule, fails func(Schedule) (bool, error)) (Schedule, error) {
	tried := map[string]bool{string(s.Encode()): true}
	for _, reduce := range []func(Schedule) iter.Seq[Schedule]{fewerFaults, lessTime, fewerOperations, fewerNodes} {
		for shrunk := true; shrunk; {
			shrunk = false
			for candidate := range reduce(s) {
				text := string(candidate.Encode())
				if tried[text] || candidate.Check() != nil {
					continue
				}
				tried[text] = true
				var err error
				if shrunk, err = fails(candidate); err != nil {
					return s, err
				}
				if shrunk {
					s = candidate
					break
				}
			}
		}
	}
	return s, nil
}

// without yields a list less all of it, less each half, less each quarter, down to single items.
func without[T any](list []T) iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		for size := len(list); size > 0; size /= 2 {
			for end := len(list); end > 0; end -= size {
				if !yield(slices.Concat(list[:max(end-size, 0)], list[end:])) {
					return
				}
			}
		}
	}
}

func fewerFaults(s Schedule) iter.Seq[Schedule] {
	return func(yield func(Schedule) bool) {
		for s.Faults = range without(s.Faults) {
			if !yield(s) {
				return
			}
		}
	}
}

// lessTime closes the gaps in which there is no fault, or halves the duration.
func lessTime(s Schedule) iter.Seq[Schedule] {
	const gap = 2 * time.Second
	packed, half := s, s
	packed.Faults = slices.Clone(s.Faults)
	var end, saved time.Duration
	for i := range packed.Faults {
		f := &packed.Faults[i]
		saved = max(saved, f.At-end-gap)
		f.At -= saved
		end = max(end, f.At+f.For)
	}
	packed.Duration = min(s.Duration, end+gap)
	half.Duration = max(packed.Duration, (s.Duration / 2).Truncate(time.Second))
	return slices.Values([]Schedule{packed, half})
}

func fewerOperations(s Schedule) iter.Seq[Schedule] {
	return func(yield func(Schedule) bool) {
		fewer := s
		for fewer.Workloads = range without(s.Workloads) {
			if !yield(fewer) {
				return
			}
		}
		s.Clients /= 2
		yield(s)
	}
}

func fewerNodes(s Schedule) iter.Seq[Schedule] {
	least, fewer := s, s
	least.Nodes, fewer.Nodes = minNodes, s.Nodes-1
	return slices.Values([]Schedule{least, fewer})
}
