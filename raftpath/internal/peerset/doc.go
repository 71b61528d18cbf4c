// Package peerset counts what peers do, so that faulty ones cannot decide anything alone.
//
// Invariant: a threshold is reached only by more than f distinct peers. Only Tally is safe for concurrent use.
package peerset
