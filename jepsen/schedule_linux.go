package jepsen

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/jepsen/workload"
	"github.com/deliberd/deliberd/machine"
)

// CodeBadSchedule refuses a schedule that cannot be run.
const CodeBadSchedule = "bad_schedule"

// Bounds of a schedule.
const (
	minNodes, maxNodes = 3, 7
	maxClients         = 100
	maxOverlap         = 5 // faults at a time
	maxDuration        = 30 * time.Minute
)

// Schedule describes a run. It fixes what the harness does and chooses. How the
// processes interleave is up to the machine, so a failure need not show in every replay.
type Schedule struct {
	Seed      uint64        `yaml:"seed"` // of the clients, the switch and the nodes' keys
	Nodes     int           `yaml:"nodes"`
	Operators int           `yaml:"operators,omitempty"` // who own the nodes in turn; 0 is one
	Workloads []string      `yaml:"workloads,flow"`
	Clients   int           `yaml:"clients"`
	Think     time.Duration `yaml:"think"`    // a client's mean pause between two steps
	Duration  time.Duration `yaml:"duration"` // the clients work at least so long, and until all is healed
	Election  time.Duration `yaml:"election"` // the nodes' election timeout
	Recovery  time.Duration `yaml:"recovery"` // the bound on convergence after the last fault
	// Progress bounds the time without a newly attested write, from the start of the first
	// fault until a fault ends. Throughput is the share of the fault-free rate that must be
	// reached from that bound on. Zero demands nothing. With Progress, the wait of each action
	// under an attack must also meet the liveness bound of the cluster, or Progress if that is longer.
	Progress   time.Duration `yaml:"progress,omitempty"`
	Throughput float64       `yaml:"throughput,omitempty"`
	Limits     history.Usage `yaml:"limits,omitempty,flow"` // of each correct node; zero limits nothing
	// Strict fails a run in which a fault has no effect, or, if a voter attacks, no contested round
	// is certified during the attack. If the last fault is an attack, it lasts until one is, for up
	// to Recovery beyond its time.
	Strict bool            `yaml:"strict,omitempty"`
	Faults []nemesis.Fault `yaml:"faults,omitempty"`
}

// DefaultSchedule has every workload and no fault. Four nodes run it on two cores.
func DefaultSchedule() Schedule {
	s := Schedule{Nodes: 4, Clients: 16, Think: 50 * time.Millisecond, Duration: 30 * time.Second, Election: 500 * time.Millisecond, Recovery: time.Minute}
	for _, w := range workload.Workloads {
		s.Workloads = append(s.Workloads, w.Name)
	}
	return s
}

// ParseSchedule reads YAML. What it leaves out is as in [DefaultSchedule]. It refuses with [CodeBadSchedule].
func ParseSchedule(text []byte) (Schedule, error) {
	s := DefaultSchedule()
	f, err := input.Decode("", text)
	if err == nil && f.Trimmed() == "" {
		err = errors.New("the file is empty")
	}
	if err = cmp.Or(err, f.YAML(&s)); err != nil {
		return s, machine.Refuse(CodeBadSchedule, "begin with the schedule.yaml of a run", "this is no schedule: %v", err)
	}
	return s, s.Check()
}

// Encode is the schedule as YAML, with one line a fault.
func (s Schedule) Encode() []byte {
	var document yaml.Node
	_ = document.Encode(s) // numbers and strings always encode
	for _, fault := range document.Content[len(document.Content)-1].Content {
		fault.Style = yaml.FlowStyle
	}
	text, _ := yaml.Marshal(&document)
	return text
}

func unknown(what, name string) error {
	return machine.Refuse(CodeBadSchedule, "`deliberd jepsen list` shows what there is", "there is no %s %.64q", what, name)
}

func within[T int | float64 | time.Duration](name string, value, low, high T) error {
	if !(low <= value && value <= high) { // NaN too
		return machine.Refuse(CodeBadSchedule, fmt.Sprintf("choose %v to %v", low, high), "%s is %v", name, value)
	}
	return nil
}

// Check refuses with [CodeBadSchedule] unknown names and numbers out of range.
func (s Schedule) Check() error {
	for _, name := range s.Workloads {
		if !slices.ContainsFunc(workload.Workloads, func(w workload.Workload) bool { return w.Name == name }) {
			return unknown("workload", name)
		}
	}
	err := cmp.Or(
		within("nodes", s.Nodes, minNodes, maxNodes),
		within("operators", s.Operators, 0, s.Nodes),
		within("the number of workloads", len(s.Workloads), 1, maxClients),
		within("clients", s.Clients, len(s.Workloads), maxClients),
		within("think", s.Think, 0, 5*time.Second),
		within("duration", s.Duration, time.Second, maxDuration),
		within("election", s.Election, 50*time.Millisecond, 10*time.Second),
		within("recovery", s.Recovery, time.Second+10*s.Think, maxDuration), // it takes a client's write
		within("progress", s.Progress, 0, maxDuration),
		within("throughput", s.Throughput, 0, 1),
	)
	if err == nil && s.Throughput > 0 && s.Progress == 0 {
		err = machine.Refuse(CodeBadSchedule, "add progress: 10s", "throughput is measured from the progress bound on, and there is none")
	}
	var previous time.Duration
	for i, f := range s.Faults {
		name := fmt.Sprintf(" of fault %d", i+1)
		err = cmp.Or(err, checkNames(f), within("at"+name, f.At, previous, maxDuration), within("for"+name, f.For, 0, maxDuration))
		previous = f.At
		if n, _ := nemesis.Find(f.Nemesis); err == nil && (n.Group == "membership" || n.Name == "adversary-removed") && s.Operators > 1 {
			err = machine.Refuse(CodeBadSchedule, "leave out operators", "%s needs one operator who owns all voters", f.Nemesis)
		}
	}
	return err
}

var nodeName = lazyregexp.New(`^n[1-9][0-9]*$`)

func checkNames(f nemesis.Fault) error {
	if _, ok := nemesis.Find(f.Nemesis); !ok {
		return unknown("nemesis", f.Nemesis)
	}
	return checkTarget(f.Target)
}

func checkTarget(name string) error {
	if name != "" && !nodeName.MatchString(name) && !slices.ContainsFunc(nemesis.Targets, func(t nemesis.Target) bool { return t.Name == name }) {
		return unknown("target", name)
	}
	return nil
}
