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
//
// # Leaders and timers
//
// D is the deadline after which a voter asks for a reset, and T its first value; see docs/internals/finality.md.
//
//   - A follower takes Raft messages only from the leader, asks for no votes, and never replaces an entry.
//   - The leader ignores responses with a higher term. After a restart or a lost majority it stands for election at
//     once. It wins, because Raft syncs an entry before sending it.
//
// A guard (raftpath/guard) limits, where Raft elects, how often a voter may raise the term. After a reset the
// coordinator stands first, and the last f stopped leaders get no vote for ten election timeouts.
//
// One function, fsm.Admit, makes the first checks of apply, and decides for voters and leader alike whether an
// action must be ordered. So an honest leader never drops what the voters time.
//
// A leader's own entry can become too old, if it waits for a quorum to return. The leader then resigns, and the
// entry's actions run again with a new timestamp.
//
// Actions. A node sends an action that has waited for a tenth of an election timeout to all voters, one at a time.
// Operators take turns in that, and so do the actors of each. Every voter that admits the action forwards it to the
// leader in a separate lane. The leader serves all lanes in turn, so a watched action does not wait behind the load.
// If an entry has no work left for it, it begins the next entry.
//
// Demands. A leader could get one honest signature for an entry in time, and show the entry to the others much
// later. So a voter with an unattested entry makes all voters demand a recent timestamp whenever attested time is
// too old. An honest leader then proposes an empty entry, at most one in T.
//
// D also times a reset. Once q voters have promised a generation, they wait D/2 for its start, or D/4 if the
// coordinator is silent or was the leader, and then ask for the next one. Stops do not start that timer, because
// they can be withdrawn. A voter without a ground joins f+1 stops once they have lasted for D with nothing attested,
// and reports at once if f+1 voters say that they have promised. While Raft elects and has no leader, ages count
// half, so that the election comes first.
//
// The first leader that attests nothing beyond a new base does not count towards doubling D, because its predecessor
// may have kept entries from it.
//
// A node that is in an earlier view, observers included, gets the start or the epoch's closing checkpoint in
// response to its status.
//
// At start, the node verifies the signatures of a stored checkpoint and compares its root with its own log. It
// verifies stored equivocation proofs too. What fails is ignored with a warning in the node's log.
//
// # Voters that stop signing
//
//   - Cause: A quorum has signed another log, or the node's entries were revoked. Effect: It drops its overlay and
//     follows the attested log without Raft. It keeps asking for a reset. Ends with: the next view.
//   - Cause: It has promised a generation that never started. Effect: It follows the current view. Ends with: the
//     next view that it has not promised to skip.
//   - Cause: A peer shows a statement of its key that its journal lacks: the journal was restored or copied. Effect:
//     The key signs nothing more. After a start, a key signs only once q voters, itself included, have said what
//     they hold of it. Ends with: its next key.
//   - Cause: Its journal cannot be read or written. Effect: It follows as an observer does. After a full disk it
//     tries again each second. Ends with: a restart, or its next key.
//   - Cause: It has signed the closing report of a recovery. Effect: The key signs nothing more in the epoch. Ends
//     with: the next epoch.
//
// A voter gets its next key with any new epoch.
package views
