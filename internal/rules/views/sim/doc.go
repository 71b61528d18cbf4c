// Package sim runs whole clusters of [views.Machine] under a virtual clock. It takes the
// plans of package pbft/sim, so one seed makes one schedule, the same on every machine.
//
// # The model
//
// An honest node drives its machine as package views prescribes. It has a journal, a store
// that holds only attested entries and is written late, an overlay, the log of its Raft
// group, and the entries that it applied in earlier groups until its store is attested in a later view. It
// fetches attested entries when it has no leader or lacks certified ones.
//
// Raft is abstract: each view has a group with one leader at a time. It is elected until
// a write brings version 3, which may be never or from the start, and then it is fixed.
// Its followers apply on append, also entries that reach only a minority. A
// Byzantine leader stalls, forks the log in two or for each member, censors, starves members,
// delays, pauses its heartbeats, floods, or sets wrong timestamps. Logs are a tree of numbered entries, and signatures are keyed
// hashes. So the simulation says nothing about package raftpath, the store or the real
// driver, and package attest/sim checks the proofs of equivocation.
//
// # A schedule
//
// At first there are faults. Messages are lost, repeated and delayed; partitions come and
// go; timers fire without a reason; nodes crash before, during or after any write, or all
// at once; leaders resign and restart; the voters change, and a joining node may die; journals are restored from older
// copies; survivors sign closing reports. Up to f voters are Byzantine. They sign every head,
// reveal certificates late, send low reports, two starts, invalid starts and false stops.
// Then the faults end, except for those of Byzantine voters, and a client writes once more.
// One schedule in 125 has instead overload, slow disks or only false stops, under honest leaders.
//
// # Transcripts
//
// A line begins with its time: 30.2 is tick 30 and two of its eight units, and a tick is
// half a second. 1:seen(0.2, 5#7) says that voter 1 has signed, in epoch 0 and generation 2,
// the log of 5 leaves that ends with the schedule's seventh entry. n2→n1 is an arrival.
//
// # Oracles
//
// A head counts as attested once the honest voters' journals and the faulty voters' keys
// together could make a checkpoint of it, whether or not anybody has made one.
//
//   - agreement: two attested heads are not in one log
//   - undone: a start, an epoch or a recovery begins, or could begin, without an attested head
//   - store: a node makes final what is not attested, or not in its log
//   - halted: a quorum contradicts an honest node's store, or it waits for a base that does
//   - equivocation: an honest voter signs two statements that prove equivocation, or is blamed
//   - certificate, closing, base: it signs final for a head without a certificate, signs
//     beyond the end of its epoch, or does not sign a view's base first
//   - start: a node adopts a start without a quorum's reports, or an older one
//   - journal: a signature is sent before it is in the journal
//   - restored: a key signs before it has heard a quorum, or after it was shown a statement
//     that its journal lacks; or it is disabled although its journal is whole
//   - ordered: under honest leaders a node shows an entry that no majority has synced, or
//     applies one although Raft elects; or it applies one that it has not synced itself
//   - read: a linearizable read misses what was attested before it began
//   - liveness: the last write is not attested at every honest node in time
//   - resets: load or false accusers cause repeated resets
//   - elections: Raft elects in a view with a fixed leader although no honest voter has failed
//   - refused: an honest node signs a report, or sends a message, that another one would refuse
//   - panic
//
// All of them hold with up to f Byzantine voters. With f+1, agreement must break.
//
// go test ./internal/rules/views/sim runs 400 schedules, the control with f+1, and scripted scenarios: Byzantine, slow,
// skewed, crashed and resigning leaders, an upgrade to a fixed leader, three of five voters, false accusers, overload,
// a crash at each write, two starts, restored disks, a joining node that dies, recovery by both halves, and
// linearizable reads across a fork or a handover. After a leader stalls, forks or censors, a write must be attested
// within ten seconds for each Byzantine voter, unless such a voter coordinates the next generation.
//
// The simulation does not cover throughput, the overlay's size limit, signed snapshots or PBFT rounds; tests of
// raftpath and node/embedded do.
package sim
