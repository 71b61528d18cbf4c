// Package nemesis injects faults into a cluster and heals them. Each reports the
// effect that it observed, so that a fault which does nothing is not mistaken for
// one that was survived. It works on Linux only.
package nemesis
