// Package views is the state machine of finality. Package signing decides which view a node is in
// and what it signs there. This package is its pacemaker: it times the leader, and decides when a view should
// end. docs/internals/finality.md has the protocol.
//
// A view is an epoch (a set of voters) and a generation. Within a view an
// [attest.Engine] signs seen and final. A view ends by a handover, when the entry
// that changes the voters is attested, or by a reset:
//
//  1. A voter at which something has waited for the deadline, or that has another
//     [Ground], announces a stop in its [Status]. Stops are unsigned, expire, and
//     count for every generation up to their own.
//  2. With q stops for generation t, a voter signs a [Report] that names its highest
//     certificate. This promises t: it signs nothing more in earlier views.
//  3. The coordinator, voter t mod n, signs a [Start] from q reports. Its base is the
//     highest certificate among them, which extends every attested head.
//  4. Every node, observers too, brings its log to the base, and the voters sign the
//     base anew. A voter that has promised a later generation only follows.
//
// From state-machine version 3 on, the coordinator is also the view's [Fixed] leader, so
// every change of leader is a reset.
//
// A report for the generation [signing.Closed] ends a key's part in the epoch ([signing.Close]).
//
// # What the caller must do
//
// A [Machine] starts no goroutine and knows no clock, socket or file. The caller
// begins with [Machine.Enter], and then passes it, in the order in which they happen:
// the end of every applied entry ([Machine.Applied]), every loss of applied entries
// ([Machine.Revoked]), messages ([Machine.Step]), time ([Machine.Tick]) and what the
// replication path sees ([Machine.Observe]). After any of these it takes
// [Machine.Ready] while [Machine.HasReady], and in this order:
//
//  1. Sends Send. Messages may be lost, repeated or reordered.
//  2. Makes the log final up to Attested, and only then tells anybody of it.
//  3. If Contradicted is set, ends a Begin that is under way, drops what is not final
//     and follows the attested log without Raft.
//  4. Merges Journal into what it has stored ([Journal.Merge]), durably, and then
//     calls [Machine.Advance]. It may pass other input meanwhile. After a failed
//     write it must not call Advance; it may Enter again with what the disk holds.
//  5. If Begin is set, ends a Begin that is under way, brings the log to the base,
//     starts the view's Raft group, and then calls [Machine.Begun]. It goes on passing
//     input meanwhile, for the base may never come.
//  6. If Closed is set, stores Attested durably, so that [Log.Closing] returns it, and
//     enters the next epoch.
//
// After [Machine.Observe] it lets Raft elect if [Machine.NeedsElections], and has its
// replication path resign if [Machine.MustResign].
//
// After a restart the caller replays its log as far as it can, and enters the first
// epoch that it has no closing checkpoint for.
package views
