//go:build byzantine

package virtual

import (
	"reflect"
	"slices"
)

// Refine returns a plan that tries neighbours of one episode, in order to make its wait longer. It leaves out
// the faults that come after the moves have begun, because the time of those counts toward no bound.
func Refine(p Plan, episode int, seed uint64) Plan {
	e := p.Episodes[episode]
	e.Length, e.Faults = 0, slices.DeleteFunc(slices.Clone(e.Faults), func(f Timed) bool { return f.At >= 0 })
	p.Seed, p.Episodes = seed, nil
	x := newExplorer(p, seed)
	for range max(2, smallEpisodes-2*(p.Voters-3)) { // larger clusters cost more
		x.plan.Episodes = append(x.plan.Episodes, x.neighbour(e))
	}
	return x.plan
}

// neighbour differs in one thing.
func (x *explorer) neighbour(e Episode) Episode {
	e.Moves = slices.Clone(e.Moves)
	switch {
	case len(e.Moves) == 0 || x.chance(15):
		e.Moves = append(e.Moves, x.move())
	case len(e.Moves) > 1 && x.chance(30):
		e.Moves = withoutOne(x.dice, e.Moves)
	default:
		at := x.below(len(e.Moves))
		e.Moves[at] = x.withOtherField(e.Moves[at])
	}
	return e
}

// withOtherField draws one of a move's values again. It gives up on a move that has no choice.
func (x *explorer) withOtherField(m Move) Move {
	changed := reflect.New(reflect.TypeOf(m)).Elem()
	changed.Set(reflect.ValueOf(m))
	for tries := 0; tries < 10 && reflect.DeepEqual(changed.Interface(), m); tries++ {
		field := x.below(changed.NumField())
		changed.Field(field).Set(reflect.ValueOf(x.like(m)).Field(field))
	}
	return changed.Interface().(Move)
}
