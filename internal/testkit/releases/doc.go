// Package releases holds what each release of deliberd stored and answered, frozen,
// so that tests can show that later builds open all of it.
//
// Without a build tag, the tests replay every stored log, verify every proof, and continue each
// release's single nodes. With the tag e2e they also continue the clusters of several nodes, and
// disturb their switch to state-machine version 5.
//
// # Adding a release
//
// Run this in the repository's root, and commit what it writes:
//
//	go run ./internal/testkit/releases/freeze COMMIT
//
// It builds the program of that commit, drives it through its commands and HTTP API,
// and writes testdata/COMMIT, which the tests pick up by themselves. Never regenerate or
// edit a release: if a test fails, repair the code or add a migration.
//
// The script in freeze must cover what the release stores. Extend it for a new protocol or
// file before you run it, and add each new kind of open decision to finish_test.go. A test
// fails unless a replayed log accepts each kind of action of the release; freeze/actions.go
// records the rarer ones. To try a change of the script, add -out DIR and -only ARCHIVE;
// -binary and -source save the builds. The script drives only the program of its own time,
// so it needs no branch for an earlier release.
//
// # Contents of testdata/COMMIT
//
//	one.tar.zst           one node, stopped cleanly
//	four-clean.tar.zst    two founders with an operator each, grown to four voters by
//	                      invitation; a removed observer; an unused invitation; stopped cleanly
//	four-killed.tar.zst   one founder, grown to four voters by invitation; stopped by
//	                      SIGKILL under load (7ac96ee: while idle, as its migration requires)
//	recovered.tar.zst     since 9907120: two founders that have recovered from the loss of two
//	                      further voters, with a voided request, proofs, exports and a backup
//	unsigned.tar.zst      since 9907120: three of five voters that continue without signatures
//	                      after remove --unsigned; stopped by SIGKILL under load
//	unequal.tar.zst       7ac96ee only: four nodes killed at different entries, some unapplied
//	archived.tar.zst      since 7a5c163: one node with archive files, an erased name, an
//	                      erased round and a backup; it has no raft.log
//	home.tar.zst          since 7a5c163: a user's files, with the data directory in share/:
//	                      the nodes of gate init and ask, minted things and a signed pack
//	actions.tar.zst       since 7a5c163: logs (NAME.log) with the kinds of action that the
//	                      clusters lack, and the heads that the release reported (NAME.head.json)
//	hook.tar.zst          since a946225: a home directory with the hook in the settings of three
//	                      agents, an edited policy, and the local node with encrypted identities
//	restored.tar.zst      since a946225: a backup, and the one node that was restored from it after
//	                      two key changes, so that its genesis has a key succession; it holds a
//	                      push subscription, since 09c0903 also a voided request, and has no raft.log
//	team.tar.zst          since 09c0903: one node with claimed domains, pins, a pending change and a
//	                      pending reset; a passkey and its approval; requests with ids in each state;
//	                      a team with activity and its export; a quarantine; and a room with late
//	                      answers. Its root is also the home directory of a developer who has joined
//	                      the team, and sso/ has the keys of a single sign-on service. Since 9907120 it
//	                      also has a policy with the marks #after-0.5.0, a team's channel, approvals
//	                      of pushes, approvals that lapse, EdDSA and RS256 passkeys, and a full room
//	demo.tar.zst          the release's internal/demo/testdata: a recorded log and its head
//	SHA256SUMS            checksums of the above
//
// A cluster's archive holds:
//
//	nodeN/         deliberd.yaml, and the data directory in data/
//	keys/          identity files of operators, agents, humans and devices, and spare keys
//	members/       the directories of Coalition members
//	gate/          a gate's policy and audit file
//	files/         proofs, checkpoints, exports and a backup, as the release's commands wrote them
//	record.json    a [Record]: the decisions, and what the release answered about them
//	raft.log       the entries that the first node has stored (standard.EncodeRecording)
//
// Since 7a5c163 the clusters one, four-clean and four-killed also hold a gate's consumed,
// approved and waiting calls, devices, an OAuth grant, a pack and an open room. Of these
// clusters, four-clean has the backup. Since a946225 they also hold a standing approval, a revoked
// one, and an open and an ended round under one-vote. Since 9907120 they hold open and ended
// merit rounds that have spent all credit, and a trust file; four-clean holds a pending change
// of the membership.
//
// The archives leave out the zeros at the end of each file; use [Unpack], which restores them.
// They keep no file modes.
// All keys and tokens in the archives were made for them and protect nothing.
//
// Rounds, runs and standing approvals stay open for 30 days at most. A test that starts nodes must
// set their clock with [Record.Clock], or open decisions time out as the nodes start.
// A gate's actions, the expiry of OAuth tokens and the tool calls in an inbox follow the
// system's clock instead; gate_test.go and oauth_test.go allow for that.
package releases
