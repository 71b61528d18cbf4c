// Package machine is the contract between the replicated state machine and
// the protocols it hosts. A protocol is a [Machine]: it names the kinds of
// action it takes, applies them to its own keys, and says when time alone
// must act.
//
// Every method runs on every node, in log order, and must compute the same on
// all: no clock, no random source, no map-order dependence, no I/O. The only
// time is [Ctx.Now]; the only outside knowledge is [Ctx.World].
//
// The caller (package fsm) guarantees: actions are verified ([Verified]) and
// of a kind the machine named; Tx shows the machine's own keys only and is
// dropped when a method errs; Due runs before Apply whenever Next is at or
// before Now, and does a share of what is due ([Work]); events of one machine reach every other machine's React in the
// same transaction, in the order in which machines were registered.
//
// Most machines are a table: [NewTable], [DeclareAction] and [DeclareQuery] say
// once who may send what, and schemas, decoding, the SDK and the command line
// follow. [Base] makes a Machine of it, [Passive] fills in what it does not need.
//
// What machines do alike is here too, over a Tx: JSON records ([Load], [Save],
// [Each]), pages ([Page]) and what is due ([Schedule]).
package machine

import "github.com/deliberd/deliberd/internal/base/sign"

// Action is one signed request to the cluster; see design section "One write, from door to proof".
type Action = sign.Action

// Verified is an action whose signature has been checked. Only signature
// verification makes one.
type Verified = sign.Verified

// Stamp is replicated time: milliseconds since the Unix epoch as the log's
// entries carry them. It goes back only from version 3 on, when the voters' clocks were ahead
// and have been corrected. Nothing is due then, and machines hear the event clock.set_back.
type Stamp int64
