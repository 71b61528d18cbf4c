package pbft

import "github.com/deliberd/deliberd/internal/simkey"

// SimulatedKeys stands in for the keys of a committee in simulations. Its signatures are fast and not secure.
type SimulatedKeys = simkey.Ring

// NewSimulatedKeys derives the keys of n members from a seed.
func NewSimulatedKeys(seed uint64, n int) *SimulatedKeys { return simkey.New(seed, n) }
