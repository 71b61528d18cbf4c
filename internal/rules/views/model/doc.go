// Package model holds the specification of finality in Promela, for the model checker Spin. Its
// tests search the models, try their mutants, and check traces of views.Machine against the same
// rules. They skip without spin and gcc. docs/internals/model.md describes the models.
//
// # Instances
//
// Times are CPU seconds on a 2.0 GHz Xeon. Heads form a tree with forks, and include the genesis.
// Every instance of cluster.pml checks that attested heads agree, and that each base extends them.
//
//   - cluster.pml (voters: 4): 5 heads, 2 generations; 46,269 states in 3 s
//   - cluster.pml (voters: 4): 3 heads, 3 generations; 39,712 states in 1 s
//   - cluster.pml (voters: 4): 4 heads, 2 epochs of 2 generations; 25,094 states in 2 s
//   - cluster.pml (voters: 4): large: 4 heads, 3 generations; 786,352 states in 32 s
//   - cluster.pml (voters: 4): large: 3 heads, 4 generations; 1,126,490 states in 43 s
//   - cluster.pml (voters: 4): large: 6 heads, 2 epochs of 2 generations; 383,630 states in 27 s
//   - cluster.pml (voters: 5): 3 heads, 2 generations; 3,680 states in 0.1 s
//   - cluster.pml (voters: 5): large: 5 heads, 2 generations; 427,432 states in 32 s
//   - cluster.pml (voters: 5): large: 3 heads, 3 generations; 316,640 states in 19 s
//   - cluster.pml (voters: 5): large: 4 heads, 2 epochs of 2 generations; 146,554 states in 13 s
//   - the same, and the second epoch replaces a voter (voters: 4): 5 heads, 2 epochs of 1 generation; 694 states in 0.1
//     s
//   - the same, and the second epoch replaces a voter (voters: 4): large: 4 heads, 2 epochs of 2 generations; 448,230
//     states in 40 s
//   - the same without a replacement, and reads are fresh (voters: 4): 3 heads, 2 generations, without and with a
//     closing entry; 7,625 and 7,916 states in 1 s
//   - the same without a replacement, and reads are fresh (voters: 4 and 5): 3 heads, 1 generation, a reader that
//     restarts; 424 and 905 states in 0.1 s
//   - the same without a replacement, and reads are fresh (voters: 4): large: 3 heads, 3 generations; 823,178 states in
//     54 s
//   - the same without a replacement, and reads are fresh (voters: 4): large: 4 heads, 2 generations, a closing entry;
//     129,553 states in 12 s
//   - the same without a replacement, and reads are fresh (voters: 5): large: 3 heads, 2 generations, a closing entry;
//     19,708 states in 3 s
//   - disk.pml: a voter's disk holds what it has signed, so an honest disk holds each certified head: 4 heads, 2
//     generations; 794,036 states in 13 s
//   - deadline.pml: an action meets the shorter bound B = 12.5 s; one voter neither lengthens D nor unseats an honest
//     leader (voters: 4 and 5): ticks of 0.5 s, any number of generations; 36,042 and 124,037 states in 2 s
//   - deadline.pml: an action meets the shorter bound B = 12.5 s; one voter neither lengthens D nor unseats an honest
//     leader (voters: 5): the Byzantine leader crashes when the action arrives; 2,174 states in 0.1 s
//   - the same, and an attested timestamp is at most 5 s + T + s + B old (voters: 4): any number of generations;
//     105,678 states in 1 s
//   - the same, and an attested timestamp is at most 5 s + T + s + B old (voters: 5): large: the same; 395,284 states
//     in 6 s
//   - epochs.pml: the end of an epoch: 3 epochs, 5 log sizes, one verifying node; 1,133 states in 0.1 s
//
// # Rules
//
// Each rule has these mutants, and this code enforces it:
//
//   - q signatures, two phases: QUORUM_IS_F_PLUS_1, ATTESTED_BY_SEEN (in Engine.weigh, Machine.collect)
//   - one log, from the base: SIGNS_TWO_LOGS, BASE_NOT_SIGNED_FIRST (in Engine.ground, Engine.next)
//   - journal before sending: SENT_BEFORE_SYNC, four *_NOT_JOURNALED (in Machine.Advance)
//   - reports: SIGNS_AFTER_REPORT, REPORTS_TOO_LOW (in Machine.mayVote, Machine.decide)
//   - starts: START_FROM_F_PLUS_1, START_BELOW_A_REPORT, BASE_WITHOUT_CERTIFICATE, RANKS_BY_SIZE, ADOPTS_OLDER_START
//     (in Start.Check, Machine.stepStart)
//   - handover: EPOCH_BY_CERTIFICATE, SIGNS_PAST_CLOSING (in Machine.attest, Machine.Applied)
//   - one voter for each seat: OLD_VOTER_STILL_COUNTS, NEW_VOTER_COUNTS_EARLY (in driver.enter, step.vacateFor)
//   - answers: ANSWERS_TOO_LOW, ANSWERS_AFTER_CLOSING, ANSWERS_WHEN_BEHIND (in Machine.answerable,
//     Machine.certificates)
//   - readers: TOO_FEW_ANSWERS, READ_IGNORES_BASE, QUESTION_REPEATS (in Machine.answerQuestions, Machine.answered)
//   - Raft's log: APPLIES_BEFORE_SYNC, OVERWRITES_APPLIED, RESTART_WITHOUT_REPLAY, CUTS_ABOVE_STORE (in keptLogs,
//     Path.Replay, Keeper.advanceAnchor)
//   - offers: OFFER_CHECKED_BEFORE_WAIT, OFFER_WITHOUT_FLUSH (in Keeper.EmptyLog)
//   - tails: REVOKED_NOT_KEPT, BASE_NOT_KEPT, DROPS_ALL_TAILS (in Aligner.Align, Keeper.DropTails)
//   - watching: ACTION_NOT_SHARED, PROGRESS_RESTARTS_TIMER, AGE_FROM_ARRIVAL (in raftpath/internal/watch, ages.pass)
//   - timing a reset: WAITS_FOR_ANY_START, START_NOT_PASSED_ON, F_PROMISES_SUFFICE (in Machine.wanted, Machine.Step,
//     Machine.decide)
//   - the wait for a start counts while q voters have promised: START_TIMED_BY_STOPS, LATER_PROMISES_NOT_TIMED (in
//     Machine.watch)
//   - joining stops, skipping generations: JOINS_F_STOPS, SKIPS_HEARD_COORDINATOR (in Machine.wanted,
//     Machine.successor)
//   - doubling D: COUNTS_MISSES_NOT_LEADERS (in deadline.miss)
//   - timestamps: SIGNS_OLD_TIMESTAMPS, NO_DEMAND (in Machine.doubts, Timestamps.Demand)
//   - whose signatures count: ANY_KNOWN_EPOCH_COUNTS, END_NOT_CHECKED, SNAPSHOT_CLOSES, CLOSING_IS_REFUSED (in
//     Trust.signers)
//   - when an epoch ends for a node: OWN_LOG_ENDS_NO_EPOCH, SIGNATURES_END_NO_EPOCH, LINK_ENDS_AN_EPOCH,
//     PEERS_LINKS_STAY (in the callers of Trust.Since)
//
// # Ended epochs and traces
//
// In epochs.pml the adversary has every key of each ended epoch. A node has reached an epoch once its own log is in
// it, or it has verified a checkpoint or snapshot of it. A link is the leaf that names the next voters, under a
// checkpoint of the previous ones. As long as a node has followed no forged link:
//
//   - It accepts no forged checkpoint, snapshot or link of an epoch before the one that it has reached.
//   - Once it has an epoch's link, it accepts nothing of that epoch beyond the closing checkpoint.
//   - It accepts all true links, and all true proofs from the reached epoch on.
//
// A node that has not reached the next epoch accepts forgeries of the ended one, which the tests find as the goal
// LAGGING_NODE_IS_DECEIVED. Once its own log is in the running epoch, it accepts none, whichever links it has
// followed before.
//
// sim.Player.Record records what the real views.Machine does in a seeded schedule, with up to seven voters, crashes,
// resets, handovers and reads. trace.pml checks each step with the guards of rules.pml, which cluster.pml searches.
// So a change that lets the code do what the model forbids fails TestTracesOfTheMachineFollowTheRules, which plays
// 200 schedules, or 2,000 with DELIBERD_LONG=1. It skips the few with more than 31 heads or 12 generations. Forged
// traces must be rejected at the forged step.
package model
