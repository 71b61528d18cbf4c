// Package doctor checks a node's machine, files and peers, and writes debug bundles.
// It works whether the node runs or not, and changes nothing in the data directory.
// It contacts only the node's own addresses and those of the cluster's members.
package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/registry"
)

// Level is how serious a finding is.
type Level string

// The levels.
const (
	OK      Level = "ok"
	Skipped Level = "skipped" // the check does not apply, or lacks its input
	Warning Level = "warning" // the node works, but needs attention
	Problem Level = "problem" // the node cannot work, or a secret is exposed
)

// Finding is one result of a check. Every warning and problem has a Fix.
type Finding struct {
	Check   string `json:"check"`
	Level   Level  `json:"level"`
	Message string `json:"message"`
	Fix     string `json:"fix,omitempty"`
}

func found(level Level, fix, format string, args ...any) Finding {
	return Finding{Level: level, Message: fmt.Sprintf(format, args...), Fix: fix}
}

// Report is the result of [Examine].
type Report struct {
	NodeID   string    `json:"node_id,omitempty"`
	Running  bool      `json:"running"`
	Findings []Finding `json:"findings"`

	// For the bundle.
	data    string
	status  *api.Status
	peers   []api.Peer
	metrics []byte
}

// Count is the number of findings of a level.
func (r *Report) Count(level Level) (n int) {
	for _, f := range r.Findings {
		if f.Level == level {
			n++
		}
	}
	return n
}

// Subject is the node to examine.
type Subject struct {
	Node   node.Config
	Keys   string   // directory of identity files
	CACert string   // PEM file that clients trust; may be empty
	URLs   []string // where clients are configured to connect
	// Peers asks a running node for its members, which takes an identity; nil without one.
	Peers func(context.Context) ([]api.Peer, error)
	// Shared asks it for the domains that several operators share; nil without an identity.
	Shared func(context.Context) (registry.SharedList, error)
	// Records asks it for the domains' records, and for those whom they pin; nil without an identity.
	Records func(context.Context) ([]registry.DomainView, []registry.DomainDefect, error)
}

// exam holds what the checks share.
type exam struct {
	Subject
	Report
	now        time.Time
	genesis    membership.Genesis
	keys       node.Keys
	unreadable error  // why the genesis or the keys cannot be loaded
	silent     error  // why a running node gave no status
	served     []byte // the certificate that a running node presents, in DER
	members    []member
}

// patience bounds each wait for the node or a peer.
const patience = 10 * time.Second

// Examine runs all checks. A check that cannot run is a finding too.
func Examine(ctx context.Context, s Subject) *Report {
	e := &exam{Subject: s, Report: Report{data: s.Node.Dir}}
	if e.genesis, e.unreadable = node.LoadGenesis(s.Node.Dir); e.unreadable == nil {
		e.keys, e.unreadable = node.LoadKeys(s.Node.Dir)
	}
	if e.unreadable == nil {
		e.NodeID, e.Running = e.keys.ID(), locked(s.Node.Dir)
		if e.Running {
			e.silent = e.askNode(ctx)
		}
		e.findMembers(ctx)
	}
	e.now = time.Now()
	e.add("node", e.checkNode())
	e.add("clock", e.checkClock())
	e.add("disk", e.checkDisk())
	e.add("descriptors", checkDescriptors(limits.Current()))
	e.add("ports", e.checkPorts(ctx))
	e.add("peers", e.checkPeers())
	e.add("voters", e.checkVoters())
	e.add("certificate", e.checkCertificate())
	e.add("keys", e.checkKeys())
	e.add("domains", e.checkDomains(ctx))
	return &e.Report
}

func (e *exam) add(check string, findings []Finding) {
	for _, f := range findings {
		f.Check = check
		e.Findings = append(e.Findings, f)
	}
}

// orElse returns the findings, or the one that says that there are none.
func orElse(findings []Finding, format string, args ...any) []Finding {
	if len(findings) > 0 {
		return findings
	}
	return []Finding{found(OK, "", format, args...)}
}

// locked reports whether a process has the data directory open. It never creates the
// lock file: one that belongs to another user would stop the node.
func locked(dir string) bool {
	lock := flock.New(filepath.Join(dir, "lock"), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()
	free, err := lock.TryRLock()
	return err == nil && !free
}

// holdsCluster reports whether dir is that of an embedded cluster, with a directory for each node.
func holdsCluster(dir string) bool {
	_, own := os.Stat(filepath.Join(dir, "genesis.json"))
	_, plan := os.Stat(filepath.Join(dir, "cluster.json"))
	return plan == nil && errors.Is(own, fs.ErrNotExist)
}

func (e *exam) checkNode() []Finding {
	switch {
	case errors.Is(e.unreadable, fs.ErrPermission):
		return []Finding{found(Problem, "run doctor as the user that runs the node", "%v", e.unreadable)}
	case e.unreadable != nil && holdsCluster(e.Node.Dir):
		return []Finding{found(Warning, "run `deliberd status` and `deliberd peers` with this configuration",
			"%s holds a development cluster, whose nodes doctor does not check", e.Node.Dir)}
	case e.unreadable != nil:
		return []Finding{refused(e.unreadable, "correct the data setting, or see `deliberd help recovery`")}
	case !e.Running && e.keys.VotedRaft && !health.HasRaft(e.Node.Dir):
		return []Finding{refused(health.RaftLost(e.Node.Dir), "")}
	case !e.Running:
		return []Finding{found(OK, "", "stopped; the genesis and the keys are intact")}
	case e.silent != nil:
		return []Finding{found(Warning, "give doctor the configuration and flags of the running node; if it has them, read the node's log",
			"running, but its status is unknown: %v", e.silent)}
	}
	return checkStatus(*e.status)
}

// refused turns an error into a problem; fix is for errors that bring none.
func refused(err error, fix string) Finding {
	if r, ok := machine.IsRefusal(err); ok {
		return found(Problem, cmp.Or(r.Fix, fix), "%s (%s)", r.Message, r.Code)
	}
	return found(Problem, fix, "%v", err)
}

// checkStatus shows the node's own problems.
func checkStatus(st api.Status) (out []Finding) {
	for _, p := range st.Problems {
		if slices.Contains(checkedHere, p.Code) {
			continue
		}
		if p.Unready {
			p.Message = "running, but not ready: " + p.Message
		}
		out = append(out, found(Problem, p.Fix, "%s (%s)", p.Message, p.Code))
	}
	out = orElse(out, "running and ready as %s, version %s", st.Role, st.Version)
	if knownvoters.Of(st.ClusterID).Outdates(st.Epoch) {
		out = append(out, found(Warning, "if it does not catch up, see `deliberd help reference/trust`", "the node %s", knownvoters.Outdated))
	}
	for _, w := range st.Warnings {
		if !slices.Contains(checkedHere, w.Code) {
			out = append(out, found(Warning, w.Fix, "%s (%s)", w.Message, w.Code))
		}
	}
	return out
}

// checkedHere are the codes of a node's status that doctor's own checks report, in more detail.
var checkedHere = []string{
	health.CodeCertificateChanged, health.CodeCertificateExpiring,
	health.CodeClockOffset, health.CodeDiskLow, health.CodeDiskSlow, health.CodeFilePermissions,
}

func checkDescriptors(limit int) []Finding {
	if warning := limits.Warning(limit); warning != "" {
		return []Finding{found(Warning, limits.Fix, "for a node started from here, %s", warning)}
	}
	return orElse(nil, "a node started from here keeps up to %d HTTP connections", limits.Connections(limit))
}
