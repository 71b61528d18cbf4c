package history

import "time"

// Fault is one injection of a nemesis.
type Fault struct {
	Nemesis string        `json:"nemesis"`
	Summary string        `json:"summary,omitempty"` // what the nemesis does
	Target  string        `json:"target,omitempty"`  // as the schedule names it
	Nodes   []string      `json:"nodes,omitempty"`   // whom that meant
	Start   time.Duration `json:"start_ns"`
	End     time.Duration `json:"end_ns"`
	Effect  string        `json:"effect,omitempty"`  // what it was seen to do; empty: nothing
	Skipped string        `json:"skipped,omitempty"` // why it was not injected
	Fatal   bool          `json:"fatal,omitempty"`   // a correct node may exit under it
	Faulty  bool          `json:"faulty,omitempty"`  // its nodes may sign what a correct node would not
	Forged  bool          `json:"forged,omitempty"`  // the generated adversary has changed or invented Raft requests
}

// Sample is what a node said of itself at one time. A node that does not answer leaves none.
type Sample struct {
	At         time.Duration `json:"at_ns"`
	Node       string        `json:"node"`
	Role       string        `json:"role"`
	Ready      bool          `json:"ready"`
	Term       uint64        `json:"term"`
	Epoch      uint64        `json:"epoch"`
	Generation uint64        `json:"generation,omitempty"`
	Closing    bool          `json:"closing,omitempty"` // nothing is attested in Epoch yet: role and term may be of the epoch before
	Log        Head          `json:"log"`
	Attested   Head          `json:"attested,omitzero"`
	Guilty     []string      `json:"guilty,omitempty"`   // nodes against which it holds proof
	Diverged   []string      `json:"diverged,omitempty"` // nodes that have signed another log than its own
	CutOff     []string      `json:"cut_off,omitempty"`  // peers that it has cut off for exceeding their budget
	LastReset  Reset         `json:"last_reset,omitzero"`

	// Starved is a lower bound on how long the node has waited for a processor since the run
	// began. The kernel measures it, not the node.
	Starved time.Duration `json:"starved_ns,omitempty"`
}

// Reset is the replacement of a leader.
type Reset struct {
	At     time.Duration `json:"at_ns"`
	Leader string        `json:"leader"` // that was stopped; empty if the node does not know
	Ground string        `json:"ground"`
}

// Usage is the most that a node took of its machine during a run.
type Usage struct {
	MemoryMiB int `json:"memory_mib" yaml:"memory_mib,omitempty"` // resident, or allocated on the heap if that is more
	DiskMiB   int `json:"disk_mib" yaml:"disk_mib,omitempty"`     // growth of its data directory
	LogLines  int `json:"log_lines" yaml:"log_lines,omitempty"`   // above the level debug, within one minute
}

// Max is the larger of each figure.
func (u Usage) Max(o Usage) Usage {
	return Usage{max(u.MemoryMiB, o.MemoryMiB), max(u.DiskMiB, o.DiskMiB), max(u.LogLines, o.LogLines)}
}

// Head is the size of the decision log in leaves, and its root in hex.
type Head struct {
	Size uint64 `json:"size"`
	Root string `json:"root"`
}

// Exit is the end of a member's process that the harness did not ask for.
type Exit struct {
	At     time.Duration `json:"at_ns"`
	Node   string        `json:"node"`
	Reason string        `json:"reason"`         // its panic, or its last words
	Hung   bool          `json:"hung,omitempty"` // the harness killed it, because it had ignored the signal to stop
}

// Recovery is how the cluster fared once all faults were healed.
type Recovery struct {
	Healed    time.Duration `json:"healed_ns"`
	Converged time.Duration `json:"converged_ns"` // every member was ready and had attested a later write
	Bound     time.Duration `json:"bound_ns"`
	Members   []string      `json:"members"`            // at the end
	Problems  []string      `json:"problems,omitempty"` // what did not happen within the bound
}
