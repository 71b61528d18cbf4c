// Package testmode tells tests whether to run, for how long, and with which seed.
//
//   - Plain go test runs the fast tests, which need only Go.
//   - The build tag e2e adds the tests that start processes or take long.
//   - DELIBERD_LONG=1 selects the full form of every campaign. A campaign repeats one check many times, such as a
//     crash at every write, and by default runs a fixed sample. A larger number multiplies the size of those that use
//     [Scaled].
//   - DELIBERD_SEED=N selects another seed than 1. Importing this package also seeds the property tests of
//     pgregory.net/rapid; its own flag and variable win.
//
// # Writing fast tests
//
//   - Wait for conditions, not for a fixed time, and call t.Parallel().
//   - If a test starts a process, needs a program other than Go, or takes more than about a second, put it in a file
//     with the build tag e2e. Among fast tests, begin it with [E2E] instead. If that applies to all tests of a package,
//     tag every file, so that plain go test does not link a test binary for it.
//   - Size a campaign with [Size] or [Scaled], and a slow property test with [Cases]. If a campaign has no short form,
//     begin it with [LongOnly].
//   - Draw random values from [Seed], which logs the seed. Import this package wherever tests use rapid or allocate
//     much. It seeds rapid, and makes the garbage collector run less often.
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
