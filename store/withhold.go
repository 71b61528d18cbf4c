package store

import "github.com/deliberd/deliberd/machine"

// Withhold hides the entry that is sealed next from [Store.ViewOrdered]. It appears once it
// or a later entry is released, is final, or is staged without Withhold.
func (b *Batch) Withhold() { b.open.withheld.Store(true) }

// Release ends the withholding of staged entry seq.
func (s *Store) Release(seq uint64) {
	o := s.overlay.Load()
	if n := o.upTo(seq); n > 0 {
		o.layers[n-1].withheld.Store(false)
	}
}

// ViewOrdered is [Store.View] without the entries that are withheld.
func (s *Store) ViewOrdered(f func(machine.Tx) error) error {
	return s.viewLayers(func(file machine.Tx, o *overlay) error { return f(o.over(file, o.ordered())) })
}

// ordered is the last entry that is not withheld.
func (o *overlay) ordered() uint64 {
	for i := len(o.layers) - 1; i >= o.upTo(o.final); i-- {
		if !o.layers[i].withheld.Load() {
			return o.layers[i].seq
		}
	}
	return o.final
}
