//go:build !unix

package limits

import "math"

// Current is unlimited on a system without a descriptor limit.
func Current() int { return math.MaxInt32 }
