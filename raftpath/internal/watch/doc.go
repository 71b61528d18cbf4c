// Package watch measures how long the leader lets requests wait, and how old its timestamps are.
//
// Invariant: a voter times at most one action of each voter and one of all observers, and keeps timing it across
// resets. This package only reports: the caller decides what to sign and when to ask for a reset.
package watch
