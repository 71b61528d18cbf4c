// Package attest makes the decision log final. Raft orders entries; here the
// voters of an epoch sign, in two phases, where the log stands after them. What
// a quorum has signed twice is attested: no liar, and no leader, can replace it,
// and anybody can check it offline.
//
// # The protocol
//
// After some entries, the same for all voters, each voter signs the log's head
// as it computed it ([Seen]). The statements of q = ⌈(n+f+1)/2⌉ voters for one
// head are its certificate. Who holds one for a head of its own log signs that
// ([Final]), and q of these attest the head with all that is before it. Two
// quorums share an honest voter, who signs one chain of heads only, so all
// attested heads lie on one chain.
//
// Which sizes are signed matters: if each voter signed what it has just applied,
// signatures would rarely meet under load. A voter signs the highest applied
// entry whose number is divisible by 2^k, k being how many heads it has signed
// since the last certificate, and the very last entry when no more come.
//
// Who lacks something asks, and only who is asked answers ([Engine.Asked]). Nodes
// whose logs differ tell each other who signed theirs, so that one of them finds the
// two statements of whoever signed both ([Guilt]). A node whose own log a quorum
// contradicts signs nothing more ([Ready].Contradicted).
//
// # Epochs
//
// The entry that changes the voters is the last that the old voters sign. Their
// note over it and its leaf, which lists the new voters with their keys, lead a
// verifier from epoch to epoch ([Link]), beginning with the genesis ([Trust]).
//
// # What the caller must do
//
// An [Engine] starts no goroutine and knows no clock, socket or file. Whoever
// drives it passes it the end of every entry ([Engine.Applied]), what others sent
// ([Engine.Step] for each statement, then [Engine.Told] or [Engine.Asked] as the
// message is marked), and ticks; and after each of these takes [Engine.Ready] while
// [Engine.HasReady], and in this order: signs Sign, stores the signed statements
// with Proof so that they survive a crash, returns them by [Engine.Advance], and
// sends them to all. When storing fails it stops for good. After a restart it
// passes what was stored as [Config].Restored. A key whose store is lost or is a
// copy must not sign: a started engine first asks the others what they have from
// it, and stays mute when shown what it lacks.
//
// Package attest/sim plays whole networks of engines, with liars and crashes;
// pbft/mutants/README.md lists the mistakes that it would find.
package attest
