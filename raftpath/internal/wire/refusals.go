package wire

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
)

// A refusal's code crosses the network and decides whether a peer retries, so all parts share these.

// Package raftpath publishes and documents these codes.
const (
	CodeNoLeader     = "no_leader"
	CodeUnavailable  = "unavailable"
	CodeNotLeader    = "not_leader"
	CodeTooLarge     = "too_large"
	CodeHalted       = "halted"
	CodeNotReady     = "not_ready"
	CodeCompacted    = "log_compacted"
	CodeDiverged     = "diverged"
	CodeBusy         = "too_many_waits"
	CodeContradicted = "contradicted"
)

// ErrStopped is the refusal of a node whose Raft does not run or is muted.
var ErrStopped = &machine.Refusal{Code: CodeNotReady, Message: "raft is stopped here"}

// ErrRequest refuses a malformed request.
var ErrRequest = machine.Refuse("malformed", "", "not a request of the forward protocol")

// Halted is the refusal of a node that has stopped for err.
func Halted(err error) error {
	return fmt.Errorf("%w (%w)", machine.Refuse(CodeHalted, "see this node's log; use another node",
		"this node has stopped after an error of its own"), err)
}

// NotLeader refers the caller to the leader, which may be unknown.
func NotLeader(leader string) error {
	return machine.Refuse(CodeNotLeader, "ask the leader", "this node does not lead").With("leader", leader)
}

// Compacted is the refusal for entries that are no longer kept.
func Compacted() error {
	return machine.Refuse(CodeCompacted, "ask again", "the log has been cut meanwhile")
}

// PurgeWaits is the refusal of a purge that can succeed later.
func PurgeWaits(why string) error {
	return machine.Refuse(CodeNotReady, "it is tried again", "the purge waits: %s", why)
}

// CodeOf is a refusal's code; empty for other errors.
func CodeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}
