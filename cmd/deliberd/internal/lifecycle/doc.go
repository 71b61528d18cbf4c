// Package lifecycle holds a seeded model test of a cluster's operation, and no other code.
//
// A seed draws what an operator does and what happens to the machines. The test runs the
// real commands in process against real nodes. Its model knows only what the operator knows:
// what was acknowledged, erased and backed up, and which keys and disks are left.
// After every step, these invariants must come to hold:
//
//   - Every acknowledged decision is provable offline, or was erased on purpose.
//   - No erased text is in any file of a node.
//   - doctor is clean exactly when the cluster can bear the faults that it claims.
//
// A seed fixes the steps. It does not fix keys, or the interleaving of goroutines.
//
// A restore returns the model to the backup's moment, and an archive disk that survives must still prove all that it
// did. With DELIBERD_LONG=1 it runs four seeds, and .ci/extended lifecycle also fresh ones. A failure prints its steps
// and a command like this one. Without the right to mount, the test unmounts archive disks by renaming them, and fills
// no disk.
//
//	DELIBERD_LONG=1 DELIBERD_SEED=7 go test -tags e2e -count=1 ./cmd/deliberd/internal/lifecycle -args -seeds 1
package lifecycle
