package main

// elsewhere ends the document that -write writes.
const elsewhere = `
## Rules outside the state machine

The simulation has its own model of the driver, the store and Raft, so it cannot catch
bugs in the real ones. This command does not try the following mutants. Each was
applied once as an edit of the named function, and the named test failed.

| Bug | Edited | Test that fails |
|---|---|---|
| Entries that a reset drops are deleted. | raftpath/internal/apply, KeepTail | TestRevokedEntriesAndThoseOfABaseSurviveARestart |
| A new group begins without the entries up to its base on disk. | raftpath/internal/align, AlignWith | TestRevokedEntriesAndThoseOfABaseSurviveARestart |
| After a restart a leader may replace replayed entries. | raftpath, floor | TestOnlyFinalEntriesReachTheDiskAndARestartReplaysTheRest |
| A restart does not replay up to the last signed head. | node/finality, replay | TestARestartReplaysWhatWasAttestedCertifiedAndSeen |
| Raft's log is cut above what is final. | raftpath/internal/raftlog, advanceAnchor | TestNoDeletionTakesASignedEntryUntilItIsFinalAndOnDisk |
| An offer empties a log that has signed entries. | raftpath/internal/raftlog, LastSigned | TestAnOfferKeepsTheEntriesThatWereAppliedWhileItWaited |
| A recovery needs fewer than n−q+1 closing reports. | internal/rules/recovery, the check of a record | TestFewerReportsThanIntersectEveryQuorumAreRefused |

These have no mutant:

| Bug | Why not |
|---|---|
| Raft's log is cut below what is final, but before the store is flushed. | No test is known to catch it. |
| A start is journaled before its group's directory exists. | That is the order in use: a restart begins the group again. TestACrashAtAnyWriteOfAResetLosesNoPromiseAndNoStart crashes at each write of the driver. |
| A handover needs only a quorum of the new voters to be ready. | There is no such count: voters change one at a time, and a joining node votes once it is ready itself. |
`
