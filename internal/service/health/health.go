// Package health has the problems that both a node and doctor recognize: doctor needs
// them for a node that is stopped, or that runs a release which lists no problems.
package health

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

// Codes that are read outside the place that reports them.
const (
	CodeDiskStalled = "disk_stalled"
	CodeNotSigning  = "not_signing"
	CodeRaftLost    = "raft_lost"
	CodeLinkBroken  = "link_broken"
	CodeLinkRelayed = "link_relayed"
	CodeUpgradeDue  = "upgrade_due"

	CodeCertificateChanged  = "certificate_changed"
	CodeCertificateExpiring = "certificate_expiring"
	CodeCertificateInvalid  = "certificate_invalid"
	CodeClockOffset         = "clock_offset"
	CodeDiskLow             = "disk_low"
	CodeDiskSlow            = "disk_slow"
	CodeFilePermissions     = "file_permissions"
)

// Reported are the problems that follow from a status's Damaged, Copied, CutOff, Guilty and Diverged.
func Reported(st api.Status) (out []api.Problem) {
	if st.Damaged != "" {
		out = append(out, api.Problem{Code: "raft_log_damaged", Node: st.NodeID, Message: "damaged: " + st.Damaged,
			Fix: "check the disk, and see `deliberd help recovery`"})
	}
	for _, c := range st.Copied {
		out = append(out, api.Problem{Code: "identity_copied", Message: "two processes run as node " + Short(c.NodeID),
			Fix: "stop the process that runs from a copied data directory"})
	}
	for _, c := range st.CutOff {
		until := time.UnixMilli(c.UntilMS).UTC().Format(time.RFC3339)
		out = append(out, api.Problem{Code: "peer_cut_off", Fix: "contact its operator, and remove the node if this repeats",
			Message: fmt.Sprintf("node %s exceeded its budget and is cut off until %s: %q", Short(c.NodeID), until, c.Reason)})
	}
	for _, id := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(st.Guilty, st.Diverged)))) {
		out = append(out, api.Problem{Code: "voter_equivocated", Node: id, Message: "voter " + Short(id) + " has equivocated or signed another log",
			Fix: "run `deliberd status` and `deliberd guilt`, and contact its operator"})
	}
	return out
}

// HasRaft reports whether a data directory has a Raft group's directory.
func HasRaft(dir string) bool {
	found, _ := fs.Glob(os.DirFS(dir), "raft-*") // the pattern is valid
	return len(found) > 0
}

// RaftLost refuses a data directory whose node has voted, and which has no Raft directory.
func RaftLost(dir string) error {
	return machine.Refuse(CodeRaftLost, "remove this node from the cluster and join again with a new data directory",
		"the directory with Raft's log and votes is missing from %s", dir)
}

// Short is the end of a node ID, as logs and `deliberd peers` show it.
func Short(id string) string { return id[max(0, len(id)-8):] }
