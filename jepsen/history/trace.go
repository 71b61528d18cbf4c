package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"time"
)

// Instance is one PBFT instance, which decides a contested round.
type Instance struct {
	Round   string        `json:"round"`
	At      time.Duration `json:"at_ns"` // the median of its starts, by the nodes' own clocks
	Decided bool          `json:"decided"`
	View    uint64        `json:"view"` // the lowest in which a node decided, or else the highest in which one voted
	// Steps are by node, in each node's own order. One instance of a run keeps them;
	// those of the others are in the nodes' logs only.
	Steps map[string][]Step `json:"steps,omitempty"`
}

// Step is the first time that a node did something in an instance.
type Step struct {
	Kind    string `json:"step"`
	Message string `json:"message,omitempty"` // a phase, or "certificate"
	View    uint64 `json:"view"`
	Peer    string `json:"peer,omitempty"` // the sender or the addressee; empty for a broadcast
}

// The kinds of steps.
const (
	Start   = "start"
	Send    = "send"
	Receive = "receive"
	Decide  = "decide"
)

// traceRecord is a line that package bftpath logs at level debug.
type traceRecord struct {
	Step
	Time     time.Time `json:"time"`
	Key      string    `json:"key"`
	Instance string    `json:"instance"`
}

// trace is an instance while the logs are read.
type trace struct {
	Instance
	starts []time.Duration
}

// ReadTraces sets the history's instances and promises from NAME.log of each node that has one.
// It skips all lines but whole records of these in JSON.
func (r *Recorder) ReadTraces(logs fs.FS) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	traces := map[string]*trace{}
	r.h.Promises = nil
	for _, node := range slices.Sorted(maps.Values(r.h.IDs)) {
		log, err := fs.ReadFile(logs, node+".log")
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		r.h.Promises = append(r.h.Promises, promisesIn(log, node, r.began)...)
		for line := range bytes.Lines(log) {
			var record traceRecord
			if !bytes.Contains(line, []byte(`"msg":"pbft"`)) || json.Unmarshal(line, &record) != nil {
				continue
			}
			if traces[record.Key] == nil {
				traces[record.Key] = &trace{Instance: Instance{Steps: map[string][]Step{}}}
			}
			record.Peer = cmp.Or(r.h.IDs[record.Peer], record.Peer)
			traces[record.Key].add(node, record, r.began)
		}
	}
	r.h.Instances = instancesOf(traces, r.h.Faults)
	return nil
}

func (t *trace) add(node string, r traceRecord, began time.Time) {
	if slices.Contains(t.Steps[node], r.Step) {
		return
	}
	t.Steps[node] = append(t.Steps[node], r.Step)
	switch {
	case r.Kind == Start:
		t.Round, t.starts = r.Instance, append(t.starts, r.Time.Sub(began))
	case r.Kind == Decide && (!t.Decided || r.View < t.View):
		t.Decided, t.View = true, r.View
	case r.Kind == Send && !t.Decided:
		t.View = max(t.View, r.View)
	}
}

// instancesOf lists the instances that some node started, with the steps of the best example.
func instancesOf(traces map[string]*trace, faults []Fault) (instances []Instance) {
	for _, key := range slices.Sorted(maps.Keys(traces)) {
		if t := traces[key]; len(t.starts) > 0 {
			slices.Sort(t.starts)
			t.At = t.starts[len(t.starts)/2]
			instances = append(instances, t.Instance)
		}
	}
	slices.SortStableFunc(instances, func(a, b Instance) int { return cmp.Compare(a.At, b.At) })
	best := 0
	for i := 1; i < len(instances); i++ {
		worse := i
		if slices.Compare(instances[i].rank(faults), instances[best].rank(faults)) > 0 {
			best, worse = i, best
		}
		instances[worse].Steps = nil
	}
	return instances
}

// rank orders examples: by a view change, then by a decision, then by whether a voter attacked
// at the time, then by how many nodes took part.
func (in Instance) rank(faults []Fault) []int {
	decided, attacked := 0, 0
	if in.Decided {
		decided = 1
	}
	if slices.ContainsFunc(faults, func(f Fault) bool { return f.Faulty && f.Start <= in.At && in.At <= f.End }) {
		attacked = 1
	}
	return []int{int(min(in.View, 1)), decided, attacked, len(in.Steps)}
}
