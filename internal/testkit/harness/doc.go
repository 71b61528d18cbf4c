// Package harness runs deliberd nodes of any release as processes. It reserves their ports, starts and ends them,
// keeps their logs, and waits for conditions.
//
// A test makes a [Node] for each node, and founds the cluster with the commands that it wants to test. A supervisor
// that restarts nodes by itself, such as package jepsen/cluster, uses the parts: [Addresses] and [Process].
//
// The program links this package for "deliberd jepsen", so it must not import package testing.
package harness
