package raftpath

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A refusal's code crosses the network and decides whether a peer retries, so all parts share these.

// Package raftpath publishes and documents these codes.
const (
	codeNoLeader     = "no_leader"
	codeUnavailable  = "unavailable"
	codeNotLeader    = "not_leader"
	codeTooLarge     = "too_large"
	codeHalted       = "halted"
	codeNotReady     = "not_ready"
	codeCompacted    = "log_compacted"
	codeDiverged     = "diverged"
	codeBusy         = "too_many_waits"
	codeContradicted = "contradicted"
)

// errStopped is the refusal of a node whose Raft does not run or is muted.
var errStopped = &machine.Refusal{Code: codeNotReady, Message: "raft is stopped here"}

// errRequest refuses a malformed request.
var errRequest = machine.Refuse("malformed", "", "not a request of the forward protocol")

// halted is the refusal of a node that has stopped for err.
func halted(err error) error {
	return fmt.Errorf("%w (%w)", machine.Refuse(codeHalted, "see this node's log; use another node",
		"this node has stopped after an error of its own"), err)
}

// notLeader refers the caller to the leader, which may be unknown.
func notLeader(leader string) error {
	return machine.Refuse(codeNotLeader, "ask the leader", "this node does not lead").With("leader", leader)
}

// noRoom is the refusal when all voters' disks are full.
func noRoom() error {
	return machine.Refuse(store.CodeDiskFull,
		"the operators free space on the disks of the data directories; the nodes continue by themselves",
		"no voter that could order this has room on its disk")
}

// compacted is the refusal for entries that are no longer kept.
func compacted() error {
	return machine.Refuse(codeCompacted, "ask again", "the log has been cut meanwhile")
}

// purgeWaits is the refusal of a purge that can succeed later.
func purgeWaits(why string) error {
	return machine.Refuse(codeNotReady, "it is tried again", "the purge waits: %s", why)
}

// codeOf is a refusal's code; empty for other errors.
func codeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}
