// Package parties holds the generated tests of who may decide. They run the whole state machine in
// memory, with honest histories and with random actions of every kind by parties that should have no say.
package parties
