// Package virtual runs clusters of whole nodes in virtual time, under seeded faults and a seeded
// adversary, and checks the cluster's promises after every step. It needs the build tag byzantine.
//
// A [Plan] says what happens: [Generate] makes one from a seed, and a directed test writes one
// out. [Run] plays it. A seed fixes the plan, the keys and the distribution of delays, but not how
// goroutines interleave, so a failure prints its trace. The command in the directory seeds runs
// ranges of seeds, and the mutants that they must find. See docs/internals/testing.md.
package virtual
