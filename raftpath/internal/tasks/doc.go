// Package tasks gives all parts of one Path a common lifetime.
//
// Invariant: no goroutine starts after Stop, and a node that has halted stays halted with its first error. The
// runner's lock is never held while another is taken.
package tasks
