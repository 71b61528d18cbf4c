package bench

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// Report is the result of a run.
type Report struct {
	Date     string    `json:"date"`    // UTC, like 2026-12-25
	Machine  string    `json:"machine"` // processor where known, cores, platform and Go version
	Options  Options   `json:"options"`
	Loads    [2]Load   `json:"loads"` // one client, and many
	Verdicts []Verdict `json:"verdicts,omitempty"`

	Paced       Load     `json:"paced,omitzero"`        // at Options.Rate; its Clients is 0
	FastVerdict Relative `json:"fast_verdict,omitzero"` // p50 in microseconds without a delay, against bare Raft
	Coalition   Relative `json:"coalition,omitzero"`    // envelopes a second, against the one-core ingest floor
	// CoalitionLibraries is the same against a floor without deliberd's code.
	CoalitionLibraries Relative `json:"coalition_libraries,omitzero"`
	Sizes              []Size   `json:"sizes,omitempty"`
	StateBytes         Estimate `json:"state_bytes,omitzero"` // for one Agora decision at one node
	Targets            []Target `json:"targets,omitempty"`
	// Distant is at Options.Rate, with Options.Distance between the nodes and clients at each; its Clients is 0.
	Distant Load `json:"distant,omitzero"`
	// Unsteady are the sizes of Options.Voters that are missing from Sizes.
	Unsteady []UnsteadySize `json:"unsteady,omitempty"`
}

// Relative is one figure of deliberd beside that of a baseline.
type Relative struct {
	Subject  Estimate `json:"subject"`
	Baseline Estimate `json:"baseline"`
	Ratio    Estimate `json:"ratio"`
}

func (r *Relative) add(subject, baseline float64) {
	r.Subject.add(subject)
	r.Baseline.add(baseline)
	r.Ratio.add(subject / baseline)
}

// Load compares the systems under one number of clients. deliberd is the first row.
type Load struct {
	Clients int   `json:"clients"`
	Rows    []Row `json:"rows"`
}

// Row is one [Writer] under one load.
type Row struct {
	Name string `json:"name"`
	Figures
	// Ratios are deliberd's figures divided by this row's, restart by restart. They
	// have no units, and deliberd's own row has none.
	Ratios Figures `json:"ratios,omitzero"`
}

// Figures are what is measured of writes.
type Figures struct {
	P50        Estimate `json:"p50"`        // microseconds
	P99        Estimate `json:"p99"`        // microseconds
	Throughput Estimate `json:"throughput"` // writes a second
	CPU        Estimate `json:"cpu"`        // microseconds a write, all nodes and clients together

	Allocations Estimate `json:"allocations,omitzero"` // heap objects a write, likewise; no ratio is taken
	Allocated   Estimate `json:"allocated,omitzero"`   // their bytes
}

func (f *Figures) all() [4]*Estimate { return [4]*Estimate{&f.P50, &f.P99, &f.Throughput, &f.CPU} }

// figures are in the order of [Figures].
func (t tally) figures() [4]float64 {
	n := float64(len(t.latencies))
	return [4]float64{t.latencies.percentile(50), t.latencies.percentile(99), n / t.elapsed.Seconds(), micros(t.cpu) / n}
}

// Verdict is the median latency of one operation under the injected delay.
type Verdict struct {
	Name   string   `json:"name"`
	Delays Estimate `json:"delays"` // in units of Options.Delay
}

func newReport(o Options) *Report {
	host := fmt.Sprintf("%d cores, %s/%s, %s", runtime.GOMAXPROCS(0), runtime.GOOS, runtime.GOARCH, runtime.Version())
	info, _ := os.ReadFile("/proc/cpuinfo") // only Linux has it
	if model := regexp.MustCompile(`model name\s*: (.+)`).FindSubmatch(info); model != nil {
		host = string(model[1]) + ", " + host
	}
	return &Report{Date: time.Now().UTC().Format(time.DateOnly), Machine: host, Options: o, Loads: [2]Load{{Clients: 1}, {Clients: o.Clients}}}
}

// addWrites takes in the tallies of one restart, in the order of [Options.loads].
func (r *Report) addWrites(loads [][]tally, fast [2]series) {
	for i, tallies := range loads {
		[]*Load{&r.Loads[0], &r.Loads[1], &r.Paced}[i].add(tallies)
	}
	if len(fast[0]) > 0 {
		r.FastVerdict.add(fast[0].percentile(50), fast[1].percentile(50))
	}
}

func (r *Report) addVerdicts(verdicts []delayed) {
	for i, v := range verdicts {
		if i == len(r.Verdicts) {
			r.Verdicts = append(r.Verdicts, Verdict{Name: v.name})
		}
		r.Verdicts[i].Delays.add(v.latencies.percentile(50) / micros(r.Options.Delay))
	}
}

func (l *Load) add(tallies []tally) {
	ours := tallies[0].figures()
	for i, t := range tallies {
		if i == len(l.Rows) {
			l.Rows = append(l.Rows, Row{Name: t.name})
		}
		l.Rows[i].Allocations.add(float64(t.allocations) / float64(len(t.latencies)))
		l.Rows[i].Allocated.add(float64(t.allocated) / float64(len(t.latencies)))
		for k, v := range t.figures() {
			l.Rows[i].all()[k].add(v)
			if i > 0 {
				l.Rows[i].Ratios.all()[k].add(ours[k] / v)
			}
		}
	}
}

// A run replaces what stands between these marks in bench.md.
const (
	beginMark = "<!-- begin results -->"
	endMark   = "<!-- end results -->"
)

// openPage makes the folder if need be, and returns what its bench.md has around the results.
func openPage(dir string) (before, after []byte, err error) {
	name := filepath.Join(dir, "bench.md")
	var page []byte
	if err = os.MkdirAll(dir, 0o755); err == nil {
		if page, err = os.ReadFile(name); errors.Is(err, fs.ErrNotExist) {
			return nil, []byte("\n"), nil
		}
	}
	if err != nil {
		return nil, nil, machine.Refuse("usage", "name a writable directory with --out", "%v", err)
	}
	before, rest, _ := bytes.Cut(page, []byte(beginMark))
	_, after, found := bytes.Cut(rest, []byte(endMark))
	if !found {
		return nil, nil, machine.Refuse("usage", "add the lines "+beginMark+" and "+endMark+", or choose another --out", "%s has no place for the results", name)
	}
	return before, after, nil
}

func (r *Report) save(dir string) error {
	before, after, err := openPage(dir)
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	page := fmt.Appendf(nil, "%s%s\n\n%s\n![The tables as bar charts](bench.svg)\n\n%s%s", before, beginMark, r.Tables(), endMark, after)
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "bench.json"), append(text, '\n'), 0o644),
		os.WriteFile(filepath.Join(dir, "bench.svg"), r.svg(), 0o644),
		os.WriteFile(filepath.Join(dir, "bench.md"), page, 0o644))
}
