// Package finality is one node's part in making the cluster's log final. One goroutine
// drives the state machine of finality (docs/internals/finality.md): it journals what the node
// signs, begins the Raft group of each view, finalizes what is attested, and keeps the
// checkpoint that closed each epoch. The [Service] also makes the proofs that go with
// responses and exports (package proof).
//
// The entry that changes the voters is the last of its epoch. Its checkpoint leads
// verifiers to the next voters, so the next epoch begins only after it is attested.
//
// A voter has a new attestation key for each epoch, if it had time to name one
// before the voters changed; else the one before serves on. Keys that can sign
// nothing any more are deleted.
//
// The latest signed checkpoint and the equivocation proofs are kept in files of the
// data directory, and verified again when they are loaded.
//
// # Wiring
//
//  1. [Open], with [Config].Election set to Raft's election timeout (never 0).
//  2. Pass every frame for which [attest.Is] holds to [Service.Deliver].
//  3. [raftpath.New], with Provisional set, the service as Prover (nil with [Config].Off),
//     and these callbacks: OnStaged calls [Service.Applied], and [Service.SkipSignatures]
//     with the ending epoch if a removal with unsigned ends it; OnRevoking calls
//     [Service.Revoking]; OnReplaced calls [Service.Restart]. None of them blocks. Nothing
//     else needs a Restart: the service notices a genesis, fetched closing checkpoints and a
//     recovery by itself.
//  4. [Service.Drive], also with [Config].Off. The path calls OnApplied and OnFinal from
//     within it, and the service [Config].OnAttested. Then start the path.
//  5. [Service.Run] in a goroutine.
//  6. To stop: end the context of [Config].Insist, and close the path, the service, and
//     then the store.
//
// [Config].OnAttested, [Config].OnContradicted and the path's OnApplied and OnFinal are called from the
// service's goroutine, and must not wait for the service.
//
// A service without Election and without a path only attests: it treats the store as
// final, and takes part in no reset.
//
// # Pacing
//
// A certificate needs q signatures of the same head. Under load the voters are at different entries at any moment, so
// if each always signed the entry that it had just applied, their signatures would rarely match. After each
// certificate, a voter therefore signs its latest entry only for its next two statements. If those bring no new
// certificate, it picks heads that the others are more likely to pick too: the highest applied entry whose number is
// divisible by 2, then by 4, and so on. So that the end of a burst is attested, it also signs the latest entry if no
// new one arrives for twice the time that a certificate takes.
//
// Attesting an entry costs more than ordering it. While no request or subscriber waits for attested results, the voters
// attest only the first entry of every 25 ms of cluster time, and the last entry before a pause. A node where somebody
// waits tells the voters, which then attest every entry at once for 300 ms. Followers of a fixed leader learn of
// commits from that attestation, so the leader announces only one in 100 ms.
//
// The leader makes only as many entries as the network's delay requires (raftpath/internal/propose/gather.go). It takes
// that delay from its heartbeats, as the shortest recent round trip to the nearest quorum. While the honest followers
// respond, f others cannot raise it by feigning distance. A near follower that does not sign can make long links pass
// for short ones, which costs at most the longest wait below.
//
//   - On short links it gathers actions until its last entry is attested, so that all voters sign the same heads. It
//     waits at most 50 ms for each unattested entry. It stops waiting once the queued actions fill half an entry.
//     ordered writes share this wait.
//   - On long links it proposes an entry every half round trip, but at least 10 ms apart, and followers forward small
//     batches at even intervals. It gathers as on short links once attestation is more than two round trips behind.
//   - Both times are for four voters, and grow in proportion with more. No wait exceeds 250 ms, or 1 s on a very slow
//     node, so that the leader does not count as slow.
//   - A watched action waits for all uncommitted entries. Their cost is unknown until they are applied, so the leader
//     has at most two. With more, one burst of expensive actions could make an honest leader miss the deadline.
//
// A node does not verify a statement about its own log that a complete certificate covers, unless the statement is of
// its own key, or the node has seen a fork. Such a statement counts toward no certificate.
//
// # Invariants
//
// Each invariant is followed by the code that enforces it.
//
//   - Two conflicting checkpoints cannot be produced, and no reset loses one. (Engine.weigh, Start.Check)
//   - In one view an honest voter signs heads of only one log, even across crashes. (Engine.ground, Machine.Revoked)
//   - A crash loses no promise, start, key or closing checkpoint. (signing.Journal, driver.write)
//   - An entry that a voter may have signed stays on its disk until final state covers it. (Keeper.drop)
//   - A base is signed only once the log has it. (Machine.Begun)
//   - Only the old voters' checkpoint opens an epoch. (driver.handOver)
//   - A leader that misses the deadline is replaced. (raftpath/internal/watch/watchlist.go,
//     internal/rules/views/ages.go)
//   - No backdated entry is attested. (raftpath/internal/watch/timestamps.go, internal/rules/views/timely.go)
//   - Only a reset replaces a fixed leader, and a planned one revokes nothing. (raftpath/fixed.go, resign.go,
//     internal/rules/views/leader.go)
//   - A follower applies only what it has synced, and shows only what a majority has. (views.Commits,
//     raftpath/commits.go)
//   - The deadline grows for a slow cluster, and not for f slow leaders. (internal/rules/views/deadline.go)
//   - A restart loses neither the latest checkpoint nor an equivocation proof, and a damaged one is not used.
//     (node/finality/checkpoint.go, equivocations.go)
//   - Voters sign the same heads under load, and the last entry is attested. (Engine.next)
//   - A copied or restored key does not sign. (Machine.vouched, Machine.mute)
//   - Both sides detect a fork, and get a proof against any voter that signed both logs, but against no honest one.
//     (attest/guilt.go)
//   - Neither a leader nor a reset can starve a node's reads. (internal/rules/views/signing/fresh.go,
//     node/internal/core/catchup.go)
//   - A node whose log a quorum contradicts continues, unless that log is final. (driver.contradicted)
//   - No forged state or entries are installed. (raftpath.Prover)
//   - Proofs stay valid after the voters change, and any flipped bit is detected. (proof)
//   - An exported round is self-verifying, and a flipped byte is located. (proof/evidence)
//   - Neither a success nor a refusal is taken for final without its proof. (client.Proven)
package finality
