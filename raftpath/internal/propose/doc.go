// Package propose turns the actions that reach a leader into entries.
//
// Invariant: each queued offer gets exactly one result, and is told that it was not ordered only if that is
// certain. At most maxFlights entries are under way. Followers check all that a leader proposes, so neither
// agreement nor durability rests on this package.
package propose
