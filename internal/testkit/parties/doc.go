// Package parties holds the generated tests of who may decide. They run the whole state machine in
// memory, with honest histories and with random actions of every kind by parties that should have no say.
//
// These tests and two elsewhere cover the subject:
//
//   - internal/testkit/parties, outsiders: The test generates honest histories, with and without random actions of
//     every kind by operators that have no part. The honest parties get the same responses and decisions, and no
//     outsider reads a classified call.
//   - the same, administrators: The test generates random actions by operators, with every key that they can install. A
//     pinned rule needs its members' own answers, and one operator's late keys count once.
//   - the same, versions: The test generates histories of one operator, and of several in a shared domain. Versions 3
//     and 4 give the same results.
//   - deliberatic/opener_test.go: The test generates every field of deliberatic.open. No opening lets fewer parties
//     meet a constitution's boundary than it names.
//   - fsm/standard: The test generates invitations, joins and confirmations. No node is shown as an operator's without
//     that operator's signature.
//
// A new kind of action, or a new field of deliberatic.open, fails these tests until it is classified.
package parties
