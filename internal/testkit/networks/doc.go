// Package networks tests clusters of real processes on broken links and behind NAT. Each organization has its own
// Linux network namespace, and none of them is connected to the machine's network. The tests need root, iproute2
// and nftables. Run them with ".ci/extended node-tests".
package networks
