// Package longrun tests that a cluster does not wear out. Four real processes decide with every
// protocol at a steady rate, with retention, backups and occasional faults, and what they use must
// be flat in the second half of the run.
//
//	go test -tags e2e -timeout 0 -v ./internal/testkit/longrun -args -duration 2h
//
// The run has 24 periods, and the retention age is one of them. Each period has a verified backup and a fault: the
// leader or a follower is killed, stopped or paused for 8 seconds. Two nodes are only ever paused, because a restart
// would hide a leak. Snapshots are more frequent than by default, so that the run has many.
//
// The test compares the first and the last third of the second half. It takes the lower quartile of each, because a
// fault raises some samples and a leak raises all. These rises are allowed:
//
//   - 10% of the live heap and 15% of the anonymous resident memory of those two nodes
//   - 8 of their goroutines and 5 of their file descriptors
//   - 10% of the growth of each data directory, divided by the decisions so far
//   - 50% of the time of each kind of decision, divided by that of fixed work that measures how busy the machine is
//
// Each kind of operation must succeed in every quarter of the run, and at most 5% may fail. Archiving must keep up, and
// at the end each node's archive files must prove every acknowledged decision. A much shorter run can fail because it has
// too few samples, or because caches are still filling.
//
// The flag -rate sets the decisions a second (0.4), -program names a program that is already built, and -faults=false
// leaves the faults out. The directory -out receives samples.jsonl and the nodes' logs as the run proceeds.
package longrun
