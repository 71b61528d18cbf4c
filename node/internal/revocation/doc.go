// Package revocation has only tests. They check every way of reading and acting against
// every way in which a key can end, at both nodes of a cluster.
package revocation
