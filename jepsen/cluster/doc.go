// Package cluster runs deliberd processes, each on a host of its own, and does what
// their operator would: it restarts those that exit, watches their status, and
// changes the membership. It works on Linux only.
package cluster
