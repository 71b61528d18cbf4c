// Package core is the part of a node that must be trusted: it admits actions, has them ordered and applied, waits
// until the voters attest them, and proves the results. It serves no HTTP, and imports none of the features that
// package node mounts on it. The lint enforces that.
//
// An action passes through submit.go, admission.go, applier.go, progress.go and attested.go, and proofs.go proves its
// result. start.go and connect.go show how the parts are made, and stop.go how they end.
//
// The caller uses [New], [Core.Open], [Core.Connect] and [Core.Run] in that order. It ends with [Core.Stop] and
// [Core.Close], also after a step has failed. In between it polls [Network.Standings], from which the core learns the
// other voters' clocks.
package core
