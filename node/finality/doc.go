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
package finality
