//go:build !linux

package store

import "math"

// addressLimit is not known here; a map that fails is retried with a smaller one.
func addressLimit() uint64 { return math.MaxUint64 }
