// Package signing decides what a voter may sign, and what a node takes for attested. Agreement across views rests on
// it and on package attest, which has the rules within one view. It knows no time, and imports nothing of the
// [Pacemaker] in package views, which only chooses when to give up a view.
//
// With n voters, of which at most f are Byzantine, any two quorums of q voters share an honest one. So these rules
// keep all attested heads of an epoch on one log:
//
//  1. In a view, a voter signs heads of one log, which extends the view's base (view.go). It signs a head as final
//     only with a certificate: q voters have signed that head as seen.
//  2. A head is attested once q voters have signed it as final (checkpoints.go, receive.go).
//  3. A [Report] names the voter's highest certificate, and after it the voter signs nothing in earlier views
//     (reset.go, vote.go).
//  4. The base of a [Start] is the highest certificate of q reports (statements.go).
//  5. A statement is in the [Journal] on disk before it is sent (ready.go), and a key whose journal turns out to be
//     incomplete signs nothing more (copies.go). Only [Machine.Dump] is exempt, because it describes a final state.
//
// Take an attested head and a later start. An honest voter has signed both the head and one of the reports. By 3 it
// signed the head first, so by 1 its report names that certificate or a higher one. By 4, and by induction over the
// views between them, the base extends the head.
//
// Package views lists the caller's duties.
package signing
