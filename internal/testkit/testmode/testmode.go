package testmode

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"

	_ "pgregory.net/rapid" // defines the flag that init sets
)

func init() {
	// Test heaps are tiny, so the default collects so often that it takes a fifth of the
	// time. A test binary that runs under another name plays a program and is left alone.
	if os.Getenv("GOGC") == "" && strings.Contains(filepath.Base(os.Args[0]), ".test") {
		debug.SetGCPercent(400)
	}
	if os.Getenv("RAPID_SEED") == "" {
		if err := flag.Set("rapid.seed", strconv.FormatInt(seed(), 10)); err != nil {
			panic(err)
		}
	}
}

// E2E skips a test that starts processes or takes long, unless the build tag e2e is set.
func E2E(t testing.TB) {
	t.Helper()
	if !hasE2ETag {
		t.Skip("starts processes or takes long: run it with -tags e2e")
	}
}

// Seed is the seed of all randomized tests: DELIBERD_SEED, or 1.
// It logs the seed, so that the output of a failing test says how to repeat it.
func Seed(t testing.TB) int64 {
	t.Helper()
	t.Logf("DELIBERD_SEED=%d", seed())
	return seed()
}

func seed() int64 { return setting("DELIBERD_SEED", 1) }

// scale is 0 for the short form of the campaigns, and otherwise the multiple of their full form.
func scale() int { return int(setting("DELIBERD_LONG", 0)) }

// setting returns the integer in an environment variable, or minimum if the variable is empty.
// It panics on any other value, so that a mistake does not silently select fewer tests.
func setting(name string, minimum int64) int64 {
	text := os.Getenv(name)
	if text == "" {
		return minimum
	}
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil || value < minimum {
		panic(fmt.Sprintf("%s is %q; set it to an integer of at least %d", name, text, minimum))
	}
	return value
}

// Long reports whether DELIBERD_LONG selects the full form of the campaigns.
func Long() bool { return scale() > 0 }

// Size returns full if DELIBERD_LONG is set, and short otherwise.
func Size[T any](short, full T) T {
	if Long() {
		return full
	}
	return short
}

// Scaled is [Size] for a campaign that finds more the longer it runs: DELIBERD_LONG=N selects N times full.
func Scaled(short, full int) int { return Size(short, scale()*full) }

// Cases lowers the number of cases that rapid draws in this test to short,
// unless DELIBERD_LONG or RAPID_CHECKS is set. The test must not be parallel.
func Cases(t testing.TB, short int) {
	t.Helper()
	if Long() || os.Getenv("RAPID_CHECKS") != "" {
		return
	}
	t.Setenv("RAPID_CHECKS", strconv.Itoa(short)) // fails a parallel test, which would share the flag
	checks := flag.Lookup("rapid.checks")
	if before := checks.Value.String(); before == checks.DefValue { // else the command line has set it
		_ = checks.Value.Set(strconv.Itoa(short)) // an integer is always accepted
		t.Cleanup(func() { _ = checks.Value.Set(before) })
	}
}

// LongOnly skips a campaign that has no short form, unless DELIBERD_LONG is set.
func LongOnly(t testing.TB) {
	t.Helper()
	if !Long() {
		t.Skip("a long campaign: run it with DELIBERD_LONG=1")
	}
}
