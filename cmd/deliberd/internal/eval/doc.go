// Package eval replays recorded answers through the Deliberatic state machine and
// measures how often its verdicts are right. It needs no cluster.
//
// [Read] parses a table of answers, [Run] replays it once for each method, and the
// [Report] compares the verdicts with a plurality vote and with the best member.
// The same table and [Options] always give the same report. docs/internals/accuracy.md
// describes the method.
//
// # Method
//
// The methods replay the file in parallel, each in its own state and from fresh ratings. The registry and Deliberatic
// machines apply signed actions as in a cluster, without Raft, the decision log or quotas. Ended rounds are dropped, so
// memory holds only the file's rows, the ratings and one result for each task.
//
//   - An operator opens a round for the agents that answered, with default settings and a minimum of one participant.
//     If a domain has at most 26 distinct answers and truths, and at least five tasks for each, they become the round's
//     options.
//   - Members answer in shuffled order. The first to give an answer takes the position, and later ones support it. Each
//     states its confidence as its probability, and brings evidence with that value (0.8 if there is none) and the
//     width 0.1.
//   - Members confirm the winner. A close round takes the conflict path, and ends with a real PBFT certificate from a
//     committee of one voter.
//   - The operator reports the truth, if it is due. A verdict never depends on the truth of its own or a later task,
//     except through the list of options.
package eval
