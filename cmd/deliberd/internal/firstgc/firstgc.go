// Package firstgc postpones the first garbage collection of a program that imports it.
//
// The runtime first collects at a heap of 4 MB, which package initialization alone
// reaches. With the first collection at 20 MB, a short command ends without one. After
// that collection the usual rate applies. Setting GOGC disables the package.
//
// The package must keep to few standard imports, so that it is initialized before the
// dependencies that allocate most.
package firstgc

import (
	"os"
	"runtime"
	"runtime/debug"
)

// startPercent is the GC percentage until the first collection. The runtime scales its
// minimum heap of 4 MB by it.
const startPercent = 500

func init() {
	if os.Getenv("GOGC") == "" {
		postpone()
	}
}

func postpone() {
	garbage := new(*byte) // holds a pointer, so it shares its allocation with no live object
	runtime.AddCleanup(garbage, restore, debug.SetGCPercent(startPercent))
}

// restore returns to the earlier percentage, unless the program has since chosen its own.
func restore(earlier int) {
	if current := debug.SetGCPercent(earlier); current != startPercent {
		debug.SetGCPercent(current)
	}
}
