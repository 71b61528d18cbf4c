// Package guard stands between the raft transport and raft, which trusts
// whoever reaches it. A [Guard] rules on each message before raft sees it, so
// that one voter cannot stop the others from ordering.
//
// What the wire cannot express needs no rule: a sender other than the
// authenticated peer, entries with gaps, TimeoutNow, snapshot data. The rules:
//
//   - Only voters speak to raft.
//   - Where a group has a fixed leader, only that voter appends or stands for
//     election, and no response raises its term. The next two rules are for
//     groups in which Raft elects.
//   - Who appends was elected: the other voters are asked once a term.
//   - No message raises the term by more than [MaxJump]. What raises it without
//     a reason does so a few times, then once a minute and less; an answer with
//     a higher term counts once, then after a minute and less. Neither limit keeps
//     voters without a leader from electing one.
//   - A candidate that wins votes again and again without leading must pause.
//   - No entry is stamped more than [MaxAhead] ahead of this node's clock.
//   - Only the leader of the term says that a log begins above another's, and
//     hands its place over.
//
// Nothing here is signed: with more than one liar among the voters, or a liar
// that is duly elected and orders nothing, the log may stand still. It never
// forks for that reason: raft's own rules are untouched.
//
// # Further checks on a node
//
// No message changes the voters, and messages of another Raft group are refused. No entry may replace an applied
// one. If the leader says that its log starts beyond this node's, the entries up to there must be attested.
package guard
