package longrun

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// moment is a sample of a synthetic run, before noise is added.
type moment struct {
	usage
	minutes, latency, control float64
}

// synthetic is two hours of one healthy node, as change alters them. A fifth of the samples have a spike.
func synthetic(change func(*moment)) series {
	random := rand.New(rand.NewPCG(1, 1))
	noisy := func(value float64) float64 {
		if random.IntN(5) == 0 {
			return 3 * value
		}
		return value * (1 + 0.05*random.Float64())
	}
	s := series{duration: 2 * time.Hour}
	for seconds := 10.0; seconds <= s.duration.Seconds(); seconds += 10 {
		m := moment{minutes: seconds / 60, latency: 40, control: 4}
		m.usage = usage{Role: "follower", HeapMiB: 20, ResidentMiB: 60, Goroutines: 120, Descriptors: 30, DiskKiB: 5 * seconds}
		change(&m)
		for _, value := range []*float64{&m.HeapMiB, &m.ResidentMiB, &m.Goroutines, &m.Descriptors, &m.DiskKiB, &m.latency} {
			*value = noisy(*value)
		}
		s.samples = append(s.samples, sample{
			Seconds: seconds, Decisions: int(seconds), Nodes: map[string]usage{"n1": m.usage},
			LatencyMS: map[string][]float64{"agora": {m.latency}}, ControlMS: []float64{m.control},
		})
	}
	return s
}

func after(minutes float64, change func(*moment)) func(*moment) {
	return func(m *moment) {
		if m.minutes > minutes {
			change(m)
		}
	}
}

func TestOnlyWhatLeaksIsNotFlat(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*moment)
		want   string // part of the names of the measures that must fail
	}{
		{"a healthy node", func(*moment) {}, ""},
		{"a cache that fills in the first half", func(m *moment) { m.HeapMiB += min(m.minutes, 55) }, ""},
		{"a machine that gets busy", after(90, func(m *moment) { m.latency, m.control = 200, 20 }), ""},
		{"a follower that takes the lead", after(103, func(m *moment) { m.Role, m.Goroutines = "leader", 150 }), ""},
		{"2 KiB of heap a second", func(m *moment) { m.HeapMiB += m.minutes * 60 * 2 / 1024 }, "live heap"},
		{"a leak at a permanent leader", func(m *moment) { m.Role, m.HeapMiB = "leader", 20+m.minutes }, "live heap"},
		{"a leak that begins late", after(90, func(m *moment) { m.HeapMiB += m.minutes - 90 }), "live heap"},
		{"memory outside the heap", func(m *moment) { m.ResidentMiB += m.minutes / 2 }, "RSS"},
		{"a goroutine every four minutes", func(m *moment) { m.Goroutines += m.minutes / 4 }, "goroutines"},
		{"a descriptor for each backup", func(m *moment) { m.Descriptors += m.minutes / 5 }, "descriptors"},
		{"snapshots that are never deleted", func(m *moment) { m.DiskKiB += 3 * m.minutes * m.minutes }, "disk"},
		{"decisions that slow down", after(60, func(m *moment) { m.latency += m.minutes - 60 }), "latency"},
		{"a node that stops responding", after(90, func(m *moment) { m.Role = "" }), "n1 as"},
	} {
		t.Run(c.name, func(t *testing.T) {
			trends := synthetic(c.change).trends([]string{"n1"}, []string{"n1"})
			if want := len(resources) + 2; len(trends) != want {
				t.Fatalf("%d measures are judged, want %d", len(trends), want)
			}
			for _, got := range trends {
				if leaks := c.want != "" && strings.Contains(got.name, c.want); leaks == (got.verdict() == flat) {
					t.Errorf("wrong verdict on %q:\n%s", got.name, table(trends))
				}
			}
		})
	}
}
