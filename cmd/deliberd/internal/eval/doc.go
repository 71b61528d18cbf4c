// Package eval replays recorded answers through the Deliberatic state machine and
// measures how often its verdicts are right. It needs no cluster.
//
// [Read] parses a table of answers, [Run] replays it once for each method, and the
// [Report] compares the verdicts with a plurality vote and with the best member.
// The same table and [Options] always give the same report. docs/internals/accuracy.md
// describes the method.
package eval
