package longrun

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

// sampler measures a run. It writes each sample at once, so that an interrupted run leaves them too.
type sampler struct {
	series
	r       *run
	control *control
	file    *json.Encoder
	emptyAt map[string]float64 // each data directory before the load, in KiB

	seen, decisions, failures int // operations
}

func (r *run) newSampler() *sampler {
	file, err := os.Create(filepath.Join(*out, "samples.jsonl"))
	r.must(err)
	r.t.Cleanup(func() { r.must(file.Close()) })
	s := &sampler{r: r, control: r.newControl(), file: json.NewEncoder(file), emptyAt: map[string]float64{}}
	s.duration = *duration
	for _, n := range r.All() {
		s.emptyAt[n.Name] = allocatedKiB(n.Dir)
		_, err := s.measure(n)
		r.must(err)
	}
	return s
}

func (s *sampler) take(int) {
	now := sample{
		Seconds: time.Since(s.r.began).Round(time.Second).Seconds(), ControlMS: s.control.drain(),
		Nodes: map[string]usage{}, LatencyMS: map[string][]float64{},
	}
	for _, op := range s.r.operations()[s.seen:] {
		s.seen++
		if op.failed {
			s.failures++
		} else if op.id != "" {
			s.decisions++
			now.LatencyMS[op.kind] = append(now.LatencyMS[op.kind], milliseconds(op.took))
		}
	}
	now.Decisions, now.Failures = s.decisions, s.failures
	for _, n := range s.r.All() {
		if u, err := s.measure(n); err == nil { // else it is down or paused; too many gaps fail its trends
			now.Nodes[n.Name] = u
		}
	}
	s.samples = append(s.samples, now)
	if err := s.file.Encode(now); err != nil {
		s.r.t.Error(err)
	}
}

func (s *sampler) measure(n *cluster.Node) (usage, error) {
	status, err := n.Status(s.r.t.Context())
	if err != nil {
		return usage{}, err
	}
	response, err := (&http.Client{Timeout: 5 * time.Second}).Get(n.URL + "/metrics")
	if err != nil {
		return usage{}, err
	}
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	if err != nil {
		return usage{}, err
	}
	process, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	number := func(text []byte, label string) (value float64) {
		_, rest, _ := strings.Cut(string(text), "\n"+label)
		if _, missing := fmt.Sscan(rest, &value); missing != nil {
			err = errors.Join(err, fmt.Errorf("%s of %s: %w", label, n.Name, missing))
		}
		return value
	}
	// The collector sets its next goal from what it has found alive.
	live := number(metrics, "go_memstats_next_gc_bytes") / (1 + number(metrics, "go_gc_gogc_percent")/100)
	u := usage{
		Role: status.Role, HeapMiB: live / (1 << 20), ResidentMiB: number(process, "RssAnon:") / 1024,
		Goroutines: number(metrics, "go_goroutines"), Descriptors: number(metrics, "process_open_fds"),
		DiskKiB: allocatedKiB(n.Dir) - s.emptyAt[n.Name], CPUSeconds: number(metrics, "process_cpu_seconds_total"),
	}
	return u, err
}

// allocatedKiB counts blocks, because a database file's length grows in large, sparse steps.
func allocatedKiB(dir string) (size float64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil { // else the file has just been removed
			size += float64(info.Sys().(*syscall.Stat_t).Blocks) / 2
		}
		return nil
	})
	return size
}
