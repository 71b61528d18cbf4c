// Package agora is Agora: propose, vote, veto and quorum for several agents
// that decide together. [Round] serves a program of its own; [Machine] is the
// same replicated. [EncodeA2A] and [EncodeMCP] carry a round over these
// protocols, and a [State] is kept as other programs that speak Agora keep it.
//
// A round resolves when it is evaluated, by the first of these that applies:
//
//  1. A veto: vetoed, whatever the votes.
//  2. The quorum, however late: approved if the yes votes outweigh the no votes,
//     else rejected. A tie rejects.
//  3. The timeout, counted from createdAt: timed-out, with the partial tally.
//
// Until then votes and vetoes are taken, also when the quorum is met or the
// time is up. The last vote of an agent counts, and the last veto of all.
//
// The quorum is participation: it counts who has voted, abstentions included,
// and no weights. A fraction is compared exactly as it is written. A veto needs
// a reason that can be read, a choice is yes, no or abstain, and nobody is
// listed as a voter twice.
//
// A round that allows it takes delegations: see [Round.Delegate]. [DissentLog] lists
// who did not go along in the rounds of a [Store].
//
// # What an approval in a cluster means
//
// Whoever opens a round may name its voters, and be the only one. So a round
// belongs to its proposer, and its name says so: ada's round deploy-42 is
// ada/deploy-42 in every action, query and event, and nobody else can open a
// round of that name. An id holds no slash; without one the action's id serves.
// From state-machine version 2 on, the bare id deploy-42 names the round too while no
// other round has it. Whoever relies on an approval should use the full name.
//
// Where an approval should bind more than those who trust the proposer, let the
// round name a domain in place of voters. Then everybody votes who holds a
// grant in the domain when the round opens, each with weight 1, and the quorum
// must be more than half of them. Answers, events and agora.get say whose round
// it is and which of the two its electorate is: see [Origin].
//
// Further, in a cluster:
//
//   - Voters and vetoers are active agents, humans or operators, and weights are
//     whole numbers. Who is revoked later stays on the list and can no longer act.
//   - The proposer, voters, vetoers and operators may evaluate. When its time is
//     up a round is evaluated by itself, and one with autoEvaluate also after
//     every vote and veto.
//   - Dissent is a no, an abstention or a veto, with its reason. A resolution
//     writes it into a log that is never pruned: agora.dissents.
package agora
