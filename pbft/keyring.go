package pbft

import "github.com/deliberd/deliberd/internal/base/simrand"

// SimulatedKeys stands in for the keys of a committee in simulations. Its signatures are fast and not secure.
type SimulatedKeys = simrand.Ring

// NewSimulatedKeys derives the keys of n members from a seed.
func NewSimulatedKeys(seed uint64, n int) *SimulatedKeys { return simrand.New(seed, n) }
