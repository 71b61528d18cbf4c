// Package testmode tells tests how long to run and which seed to use.
//
// By default every run of the tests is the same: campaigns take their short
// form and the seed is 1. DELIBERD_LONG=1 selects the full form of every
// campaign, and DELIBERD_SEED=N another seed. Importing the package also seeds
// the property tests of pgregory.net/rapid; its own flag and variable win.
//
// .ci/long finds the campaigns in the source, so call [Size], [Cases] and
// [LongOnly] in the body of the Test function itself, not in a helper.
//
// # Writing fast tests
//
// These habits keep the suite short:
//
//   - Wait for conditions, not for a fixed time, and call t.Parallel().
//   - In a package of the quick tier, a slow test skips if testing.Short() is true. .ci/run runs it in its next step.
//     newLab and follow in cmd/deliberd skip by themselves.
//   - Size a campaign with testmode.Size(short, full), a slow property test with testmode.Cases(t, short), or skip it
//     with testmode.LongOnly(t). Make the call in the body of the test function, where .ci/long finds it.
//   - Draw random values from testmode.Seed(t), which logs the seed. Import internal/testkit/testmode in a package that
//     uses rapid or allocates much. It seeds rapid, keeps the number of cases the same with -short, and makes the
//     garbage collector run less often.
//   - For clusters of processes use internal/testkit/harness, as deliberd jepsen does. It reserves ports, and prints
//     the nodes' logs when a test fails.
//   - Start clusters with testcluster.Start(t, cfg), or with testcluster.Open for one that outlives a test. With the
//     default timing each start waits at least two seconds for an election.
//   - If the node imports a package, put that package's tests with running nodes into its subdirectory integration.
//     Beside tests that use the package's private names, they would make go test, vet and staticcheck process the whole
//     node again.
//   - In cmd/deliberd the test binary doubles as the program (buildOnce). Tests with newShell change the working
//     directory and so run serially; begin a slow one with if ranAlone(t) { return }.
//   - Write small fixtures of your own. Only other projects' data belongs in ../shared, and vectors.Reference finds it
//     there.
package testmode

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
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
	if undoesShort() {
		multiplyDefault("rapid.checks", shortChecksDivisor)
		multiplyDefault("rapid.steps", shortStepsDivisor)
	}
}

// With -short, rapid divides the number of cases and of steps by these.
const (
	shortChecksDivisor = 5
	shortStepsDivisor  = 2
)

// undoesShort reports whether property tests must keep their size although go test was given -short.
// The quick tier uses -short, and .ci/run does not run its property tests again.
// It reads the arguments because init runs before they are parsed.
func undoesShort() bool {
	return slices.Contains(os.Args, "-test.short=true") && os.Getenv("RAPID_CHECKS") == ""
}

func multiplyDefault(name string, factor int) {
	f := flag.Lookup(name)
	f.DefValue = strconv.Itoa(f.Value.(flag.Getter).Get().(int) * factor)
	_ = f.Value.Set(f.DefValue) // an integer is always accepted
}

// Seed is the seed of all randomized tests: DELIBERD_SEED, or 1.
// It logs the seed, so that the output of a failing test says how to repeat it.
func Seed(t testing.TB) int64 {
	t.Helper()
	t.Logf("DELIBERD_SEED=%d", seed())
	return seed()
}

// seed panics if the variable is not a positive integer.
func seed() int64 {
	text := os.Getenv("DELIBERD_SEED")
	if text == "" {
		return 1
	}
	seed, err := strconv.ParseInt(text, 10, 64)
	if err != nil || seed < 1 {
		panic(fmt.Sprintf("DELIBERD_SEED is %q; set it to a positive integer", text))
	}
	return seed
}

// Size returns full when DELIBERD_LONG=1, and short otherwise.
func Size[T any](short, full T) T {
	if os.Getenv("DELIBERD_LONG") == "1" {
		return full
	}
	return short
}

// Cases lowers the number of cases that rapid draws in this test to short,
// unless DELIBERD_LONG=1 or RAPID_CHECKS is set. The test must not be parallel.
func Cases(t testing.TB, short int) {
	t.Helper()
	if Size(false, true) || os.Getenv("RAPID_CHECKS") != "" {
		return
	}
	if undoesShort() {
		short *= shortChecksDivisor
	}
	t.Setenv("RAPID_CHECKS", strconv.Itoa(short)) // fails a parallel test, which would share the flag
	checks := flag.Lookup("rapid.checks")
	if before := checks.Value.String(); before == checks.DefValue { // else the command line has set it
		_ = checks.Value.Set(strconv.Itoa(short)) // an integer is always accepted
		t.Cleanup(func() { _ = checks.Value.Set(before) })
	}
}

// LongOnly skips a campaign that has no short form, unless DELIBERD_LONG=1.
func LongOnly(t testing.TB) {
	t.Helper()
	if Size(true, false) {
		t.Skip("a long campaign: run it with DELIBERD_LONG=1")
	}
}

// Extended reports whether DELIBERD_EXTENDED=1 asks for the measurements that take
// minutes. .ci/extended runs those, and .ci/long does not.
func Extended() bool { return os.Getenv("DELIBERD_EXTENDED") == "1" }
