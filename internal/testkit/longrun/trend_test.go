package longrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// sample is one line of samples.jsonl.
type sample struct {
	Seconds   float64              `json:"seconds"` // since the load began
	Decisions int                  `json:"decisions"`
	Failures  int                  `json:"failures"`
	Nodes     map[string]usage     `json:"nodes"`      // those that responded
	LatencyMS map[string][]float64 `json:"latency_ms"` // by kind of decision, since the last sample
	ControlMS []float64            `json:"control_ms"`
}

// usage is what one node uses.
type usage struct {
	Role        string  `json:"role"`
	HeapMiB     float64 `json:"heap_mib"`     // live at the last collection
	ResidentMiB float64 `json:"resident_mib"` // anonymous, because mapped files are the kernel's cache
	Goroutines  float64 `json:"goroutines"`
	Descriptors float64 `json:"descriptors"`
	DiskKiB     float64 `json:"disk_kib"` // growth of the data directory since the load began
	CPUSeconds  float64 `json:"cpu_seconds"`
}

// tolerance is the rise that still counts as flat: a share of the earlier level, plus an amount.
type tolerance struct{ share, amount float64 }

var (
	diskTolerance    = tolerance{share: 0.1}
	latencyTolerance = tolerance{share: 0.5}
)

// resources are those that a restart gives back.
var resources = []struct {
	name string
	of   func(usage) float64
	tolerance
}{
	{"live heap, MiB", func(u usage) float64 { return u.HeapMiB }, tolerance{share: 0.1}},
	{"anonymous RSS, MiB", func(u usage) float64 { return u.ResidentMiB }, tolerance{share: 0.15}},
	{"goroutines", func(u usage) float64 { return u.Goroutines }, tolerance{amount: 8}},
	{"descriptors", func(u usage) float64 { return u.Descriptors }, tolerance{amount: 5}},
}

// minValues is how many values make a level.
const minValues = 5

// trend is a measure in the first and in the last third of a run's second half.
type trend struct {
	name        string
	early, late []float64
	tolerance
}

// level is the lower quartile. Faults, backups and other programs raise some values, but a leak raises all.
func level(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[len(values)/4]
}

func (t trend) values() int { return min(len(t.early), len(t.late)) }

func (t trend) limit() float64 { return level(t.early)*(1+t.share) + t.amount }

const flat = "flat"

func (t trend) verdict() string {
	switch {
	case t.values() < minValues:
		return "too few samples"
	case level(t.late) > t.limit():
		return "rising"
	}
	return flat
}

// series is the samples of a run.
type series struct {
	duration time.Duration
	samples  []sample
}

func (s series) trend(name string, allowed tolerance, values func(sample) []float64) trend {
	t := trend{name: name, tolerance: allowed}
	for _, at := range s.samples {
		switch sixths := 6 * at.Seconds / s.duration.Seconds(); {
		case sixths >= 5:
			t.late = append(t.late, values(at)...)
		case sixths >= 3 && sixths < 4:
			t.early = append(t.early, values(at)...)
		}
	}
	return t
}

// trends judges the resources of the nodes that were never restarted, the disks of all nodes, and each kind's latency.
func (s series) trends(spared, all []string) (trends []trend) {
	for _, node := range spared {
		// A leader uses more than a follower, so only samples of one role compare.
		following, leading := s.resourcesOf(node, "follower"), s.resourcesOf(node, "leader")
		if leading[0].values() > following[0].values() {
			trends = append(trends, leading...)
		} else {
			trends = append(trends, following...)
		}
	}
	for _, node := range all {
		trends = append(trends, s.diskOf(node))
	}
	seen := map[string][]float64{}
	for _, at := range s.samples {
		maps.Copy(seen, at.LatencyMS)
	}
	for _, kind := range slices.Sorted(maps.Keys(seen)) {
		trends = append(trends, s.latencyOf(kind))
	}
	return trends
}

func (s series) resourcesOf(node, role string) (trends []trend) {
	for _, r := range resources {
		trends = append(trends, s.trend(fmt.Sprintf("%s as %s: %s", node, role, r.name), r.tolerance, func(at sample) []float64 {
			if u := at.Nodes[node]; u.Role == role {
				return []float64{r.of(u)}
			}
			return nil
		}))
	}
	return trends
}

func (s series) diskOf(node string) trend {
	return s.trend(node+": disk for each decision, KiB", diskTolerance, func(at sample) []float64 {
		if u, ok := at.Nodes[node]; ok && at.Decisions > 0 {
			return []float64{u.DiskKiB / float64(at.Decisions)}
		}
		return nil
	})
}

func (s series) latencyOf(kind string) trend {
	return s.trend(kind+": latency / control", latencyTolerance, func(at sample) (ratios []float64) {
		if len(at.ControlMS) == 0 {
			return nil
		}
		control := slices.Sorted(slices.Values(at.ControlMS))[len(at.ControlMS)/2]
		for _, ms := range at.LatencyMS[kind] {
			ratios = append(ratios, ms/control)
		}
		return ratios
	})
}

func table(trends []trend) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "in the second half\tfirst third\tlast third\tlimit\tverdict")
	for _, t := range trends {
		fmt.Fprintf(w, "%s\t%.1f\t%.1f\t%.1f\t%s\n", t.name, level(t.early), level(t.late), t.limit(), t.verdict())
	}
	_ = w.Flush() // a Builder takes everything
	return text.String()
}
