// Package jepsen tests real deliberd processes under real faults, on Linux. A
// [Schedule] describes a run, a [Harness] carries it out, and checkers judge what
// the clients and the nodes said. docs/guide/break-a-cluster.md is the guide, and
// docs/internals/testing.md says how to run it.
//
//	host, network   machines and a switch that can be made to fail
//	cluster         deliberd processes on them, and their operator
//	nemesis         the faults
//	workload        the clients
//	history         what was observed
//	check           what must hold of it
//	report          one HTML file a run
//	mutants         deliberd with one mistake at a time, which the harness must notice
//	pauses          Raft alone under leader pauses, with timeouts too short for a whole node
//
// # The generated adversary
//
// Its plan consists of rounds of 15 or 30 seconds, each with at most one episode for each protocol that the node serves.
// An episode has an operator, victims, a direction (streams that the node opens, serves, or both), a share of the frames,
// a size and a rate. It may open up to 250 more streams to each victim, and send recorded or invented frames on them.
//
// In half of the rounds the attacker also lies in every response and withholds its signatures, so that one stalled correct
// node is an outage. In the others it proposes invented entries while it leads. In place of a frame, an operator sends:
//
//	drop, delay         nothing; the frame, up to 6 s late
//	repeat, flood       2 copies; 100 copies
//	replay              an earlier frame of the protocol, its own or a peer's
//	truncate, inflate   a part of it; the frame with up to 8 MiB added to one field or to its end
//	announce            the frame behind a false length
//	change              the frame with one field changed; votes, statements, reports and starts are signed again
//	stall               the beginning of a large frame, and then at most a byte a second
//	endless             plausible frames, for as long as the peer takes them
//	any                 the result of another of these for each frame
//
// The operators, in internal/sys/adversary, know no message. A protocol's dialect tells them how to decode its frames and
// how to invent well-formed ones. A protocol without a dialect is attacked too, as bytes or JSON. The protocol "log" stands
// for the entries that a leader proposes, so that Raft's log stays consistent.
//
// The last digit of the seed chooses the attacker:
//
//   - 0, 5, 7: the leader of four voters
//   - 1, 6, 8: a follower
//   - 2: an observer beside four voters
//   - 3: a fifth voter that is removed and keeps running
//   - 4, 9: twins: two unmodified processes with the keys of the leader (4) or a follower (9). Every 1 to 12 s, each
//     other voter is connected to one of them or to neither.
//
// plan.txt in the run's directory lists its episodes, and how many frames each has handled.
//
// Some requests come only from a node that is behind or has no leader. The harness therefore restarts a correct node,
// the leader if possible, in three of four 15-second periods.
//
// The checkers require this of correct nodes:
//
//   - progress (schedule key progress: 10s): A new write is attested at least every 10 s, and each admitted action
//     within 12.5 s. The time for which a correct node is down does not count.
//   - memory (schedule key limits: {memory_mib: 512}): At most 512 MiB are resident, or allocated on the heap.
//   - disk-growth (schedule key limits: {disk_mib: 256}): The data directory grows by at most 256 MiB.
//   - log-volume (schedule key limits: {log_lines: 300}): At most 300 lines above the level debug are logged in a
//     minute.
//   - no-blame, guilt: None is cut off or named as equivocating. With progress, none is blamed as leader in a timely
//     period.
//   - attested-stays, exactly-once: A response marked attested has the entry and timestamp of the final log, and a
//     repeated action gets the same response.
//
// The seed fixes the roles, keys, plan and restarts, but not how the processes interleave, so jepsen replay DIR --times
// 5 may be needed. A change to the generator changes the plans. The attacker shares the machine's processors with the
// correct nodes, and each episode sends at most 96 MiB a second. On a busy machine, progress can fail without a bug.
//
// no-blame excuses a reset if the leader or more than f voters were faulty in the D + R = 6 s before it, or if another
// fault than a restart or an attack lasted then. Each of up to f skipped generations adds the D/2 for which the voters
// may wait for its start. The report gives the cause. A restarted voter is faulty until its attested log is at most 1 s
// behind, but for no longer than the progress bound. A voter is also faulty while it attests nothing for more than D/2
// and, by the kernel's count, waits for a processor for more than half of that time. A voter that has promised a later
// generation signs nothing, so it counts among the faulty ones, but only if a reset of this leader would have been
// excused at the time of that promise. The harness reads promises from the nodes' logs. Nothing excuses flooding. A
// reset that names no leader is not judged, and delays of the machine's disk are not measured.
//
// # Sustained attacks
//
// deliberd jepsen attacks runs every attack of the test build three times: from the leader of four voters, from a
// follower, and from both among seven. Each voter has its own operator, and the nodes use the default election timeout.
// The attack begins after 6 seconds and lasts until the clients' time is up.
//
// Besides all other checkers, two apply while the attack lasts:
//
//   - progress (schedule key progress: 10s): Correct nodes acknowledge a newly attested write at least every 10 s, or
//     20.5 s with two attackers among seven voters. Each action that a correct node has admitted gets its attested
//     response within the liveness bound: 12.5 s with four voters, and 20.5 s with seven.
//   - throughput (schedule key throughput: 0.5): After the first such period, the workload writes reaches half of its
//     rate before the attack.
//
// writes uses only correct nodes, and repeats each action until it has a response, as a client that fails over would.
// Repeated requests count from the first that a node admitted. An action may wait 4.5 s longer for each that is ahead
// of it at its node, but only until those have left. The bound assumes that the deadline has not doubled.
//
// Throughput varies on a busy machine; --throughput 0 reports it without checking it. An attack that needs leadership
// has no effect from a follower, unless that follower becomes the leader. In a schedule with progress, attackers need
// not become ready again and their logs are not read, because the other voters may distrust them for minutes.
//
// # How faults are injected
//
// The harness probes each mechanism first, and reports the nemeses that it has to leave out.
//
//   - kill, stop, pause, CPU starvation: signals
//   - memory and file descriptor starvation: prlimit
//   - join, remove, replace, restart of a removed node: the operator commands
//   - bit flips, torn writes, restoring an old backup: changes to a stopped node's data directory
//   - kill at the nth fsync, EIO, slow disk: a seccomp filter that passes each fsync to the harness (requires Linux
//     5.5)
//   - clock skew and strobe: a patched clock_gettime in the process's own vDSO (requires amd64)
//   - partitions, delay, jitter, loss, duplication, reordering, rate limits, resets: a network namespace per node,
//     connected by a switch in the harness (requires root, /dev/net/tun)
//   - full disk, power failure: an ext4 file system per node, shut down without a flush (requires root, mkfs.ext4, loop
//     devices)
//   - Byzantine voters, a partition of only Raft traffic, or only PBFT traffic and attestations: node/byzantine.go
//     (requires -tags byzantine)
//
// Clients connect to each node from inside its namespace, so they also reach partitioned nodes. A node that exits is
// restarted. Nodes use a short election_timeout and a low snapshot_entries, so that even a short run includes elections
// and snapshots.
//
// If the harness is killed, its processes and namespaces end with it, but its disks and data stay in the temporary
// directory until deliberd jepsen clean removes them. deliberd jepsen report DIR checks a saved history again, for
// example after a checker was added.
//
// # Schedules
//
// A schedule records every choice that the harness makes.
//
//   - A fault is skipped, and reported as skipped, if its target does not appear or it conflicts with another fault. If
//     all faults are skipped, the command fails with no_fault_injected.
//   - With strict: true, the command refuses to start if the machine or the build lacks a fault. The checker coverage
//     then requires an effect of every fault and, if a voter attacks, a verified certificate of a round that began and
//     ended during the attack. If the last fault is an attack, it waits for such a round for up to recovery beyond its
//     time, so that a busy machine does not fail the run.
//   - At most f voters are faulty at a time: one of four to six, two of seven. Voters are replaced one at a time, and
//     only while none is faulty.
//   - operators: N divides the voters among N operators. The membership nemeses need a single operator.
//   - deliberd jepsen shrink DIR removes faults, time, workloads, clients and nodes as long as the same checker fails,
//     and reports the failure rate of the reduced schedule.
//   - --binary selects another build for the nodes. A wrapper script must exec the binary.
//
// jepsen/schedules has four sets of schedules:
//
//   - matrix: every type of fault
//   - regressions: the conditions of fixed bugs, each described in its file. Not all of them fail reliably without the
//     fix, so each fix also has a unit test.
//   - attacks: short forms of sustained attacks, and the guide's lying voter
//   - adversary: fixed seeds of the generated adversary for repeatable runs
//
// # Interpreting verdicts
//
// The checkers follow these rules:
//
//   - A write without a definite response is unknown, and the harness looks it up in the nodes' logs afterwards. If it
//     is there, it may have taken effect at any time after the call. If not, no response may depend on it.
//   - Only the workload ordered asks for ordered responses. Such a response, or a node's unattested log, is excused
//     after a fork has begun, or if a reset came before the node's status showed it attested. Its event streams must
//     report every revocation. Nothing attested is ever excused. The generated adversary counts as a fork if it has led
//     and its plan changes or invents Raft requests.
//   - linearizable gives up on a proposal or vote after two million search steps, regardless of machine speed. That
//     does not prove a violation, but the run still fails, as linearizable (undecided).
//   - A node that the harness made Byzantine, or whose data it changed, is allowed to equivocate and to have a
//     different log root. Its responses about proposals and votes are checked like any others. Its streams, proofs,
//     verdicts and receipts are not.
//   - A node may exit if its disk fails or is full, its data is corrupt, or it runs out of memory or file descriptors.
//     Any other exit is a violation.
//   - Every checker has negative controls that it must fail (jepsen/check). Mutants test the harness as a whole.
//
// # Running attacks with the test build
//
//	./deliberd-test jepsen attacks                         # all attacks: about 40 minutes
//	./deliberd-test jepsen attacks fork censor --from leader
//	./deliberd-test dev --demo --exit --byzantine fork     # shows one attack by the leader, the reset and the proofs
//
//	sudo ./deliberd-test jepsen adversary --seed 7
//	sudo ./deliberd-test jepsen adversary --soak 2h    # consecutive seeds, from a random one
package jepsen
