// Package releases holds what each release of deliberd stored and answered, frozen,
// so that tests can show that later builds open all of it.
//
// # Adding a release
//
// Run this in the repository's root, and commit what it writes:
//
//	go run ./internal/releases/freeze COMMIT
//
// It builds the program of that commit, drives it through its commands and HTTP API,
// and writes testdata/COMMIT. It also freezes the commit's commands, methods and routes
// (package surface) and its Go API (internal/apicheck). The tests pick all three up by
// themselves. Never regenerate or edit a release: if a test fails, repair the code or add
// a migration.
//
// The script in freeze must cover what the release stores. Extend it for a new protocol or
// file before you run it, and add each new kind of open decision to finish_test.go.
//
// # Contents of testdata/COMMIT
//
//	one.tar.zst           one node, stopped cleanly
//	four-clean.tar.zst    two founders with an operator each, grown to four voters by
//	                      invitation; a removed observer; an unused invitation; stopped cleanly
//	four-killed.tar.zst   one founder, grown to four voters by invitation; stopped by
//	                      SIGKILL under load (7ac96ee: while idle, as its migration requires)
//	unequal.tar.zst       7ac96ee only: four nodes killed at different entries, some unapplied
//	demo.tar.zst          the release's internal/demo/testdata: a recorded log and its head
//	SHA256SUMS            checksums of the above
//
// A cluster's archive holds:
//
//	nodeN/         deliberd.yaml, and the data directory in data/
//	keys/          identity files of operators, agents and humans
//	members/       the directories of Coalition members
//	files/         proofs, checkpoints and exports, as the release's commands wrote them
//	record.json    a [Record]: the decisions, and what the release answered about them
//	raft.log       the commands in the first node's Raft log (standard.EncodeRecording)
//
// The archives leave out the zeros at the end of each file; use [Unpack], which restores them.
// All keys and tokens in the archives were made for them and protect nothing.
//
// Rounds and runs stay open for 30 days at most. A test that starts nodes must set
// their clock with [Record.Clock], or open decisions time out as the nodes start.
package releases
