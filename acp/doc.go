// Package acp is the Agent Consensus Protocol, draft RFC v1: proposals with
// weighted responses, in exact decimals. [Workspace] serves a program of its
// own; [Machine] is the same protocol replicated, where authority and trust
// come from the registry.
//
// Where the RFC is silent or contradicts itself, this package reads it so:
//
//   - Numbers are exact decimals, the literals as written: a tie is a tie in
//     any order of responses (§13.3). Weights on the wire are recomputed and
//     never trusted; how they are rounded is not defined. Canonical JSON writes
//     a number as the nearest double, so objects carry a member "exact" too.
//   - A response at now == expires_at is accepted, and quorum is looked at
//     before the time (§7.4); a later one is refused and the expiry resolves
//     first, even if no sweep ran. One at that instant that leaves the quorum
//     unmet is the last: the proposal has expired by then (§8.1).
//   - No responses expire; responses that weigh nothing tie and escalate (§8.2).
//   - A Decision Event is emitted on every terminal state and again after a
//     human has resolved an escalation. A manual resolution keeps the votes.
//     Escalation by a policy has trigger manual and names the policy.
//   - Unanimous means everybody registered in the domain when the proposal is
//     made, except its author. A weighted quorum counts both sides and has no
//     upper bound.
//   - observation and hypothesis resolve on submission: outcome approved,
//     trigger quorum, no votes, marked auto (the table of §4.2 is lost). In a
//     cluster, operators may have hypotheses wait for one response.
//   - Decoding wants what the schemas of Appendix B want with date-time
//     asserted, and what §12.1 adds: ULIDs, UTC. Members the schemas do not
//     name are allowed.
//   - A parent (§9.3) needs its own quorum and every [Requirement]. It takes
//     responses while it waits. The first requirement that fails rejects it, with
//     trigger manual and unmet "failed"; if time runs out while one is open it
//     expires whatever the votes, with unmet "open". No human overrides either.
//   - Links name only what exists already, so lineage has no cycles.
//   - The grace period (§15.5) is fixed at submission and moves every check of
//     expires_at, not expires_at itself.
//
// In a cluster, further:
//
//   - Submitting and responding need a grant in the domain (no_grant).
//     domain_authority and trust_score are the grant's; a claim above it is
//     refused (authority_exceeds_grant), one below lowers what counts.
//   - The author, its operator, and whoever holds a grant in the domain may
//     escalate. Humans with a grant in the domain resolve; the author may not
//     resolve his own (self_resolution). Where there is no such human, answers
//     say so: waits_for is empty. Operators can narrow them to a [Party].
//   - expires_at must be in the future when the proposal is submitted, and is
//     kept to the millisecond, rounded down. A proposal is swept one
//     millisecond after it, so that responses stamped at it count.
//   - A proposal may be classified (§14.5), from 0, which is public and the
//     default, upward. Operators clear principals, or kinds of them, up to a
//     level with acp.configure. Who is below a proposal's level does not
//     respond to it, and sees its status and votes but neither payload nor
//     reasons, notes or lineage: queries leave them out, its events are
//     restricted, and nothing is asked. Its author, those who have responded
//     and, once it has been escalated, the humans who may resolve it read it
//     all the same. Only operators and those who may read it escalate it by
//     hand.
//   - A proposal has the settings of its author's operator, or of its domain's
//     record. A classified tool call is closed to other operators' principals
//     unless those settings name them. Under a domain's rule, the only entry is
//     a tool call that one of the rule's members resolves.
package acp
