package cluster

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

func (n *Node) note(u history.Usage) {
	n.cluster.Recorder.With(func(h *history.History) { h.Usage[n.Name] = h.Usage[n.Name].Max(u) })
}

// samplesPerUsage is how many readings of the status come between two measurements, which cost more.
const samplesPerUsage = 5

// watchUsage measures a node until the cluster is closed.
func (c *Cluster) watchUsage(n *Node) {
	for disk := n.diskMiB(); Sleep(c.life, samplesPerUsage*c.sampleInterval()); {
		n.note(history.Usage{MemoryMiB: max(n.peakMemoryMiB(), n.heapMiB(c.life)), DiskMiB: n.diskMiB() - disk})
	}
}

// heapMiB also counts what is allocated and not yet touched, and so not resident. It is 0 if the node does not answer.
func (n *Node) heapMiB(ctx context.Context) int {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, n.URL+"/metrics", nil) // the URL is valid
	request.Header.Set("Authorization", "Bearer "+n.cluster.AdminToken)
	request.Header.Set("Accept-Encoding", "identity")
	response, err := n.cluster.HTTP.Do(request)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return int(numberAfter(text, "\ngo_memstats_heap_alloc_bytes ")) >> 20
}

// numberAfter is 0 if the text has none.
func numberAfter(text []byte, label string) (number float64) {
	_, rest, _ := strings.Cut(string(text), label)
	_, _ = fmt.Sscan(rest, &number)
	return number
}

// peakMemoryMiB is the most that the running process has had resident; 0 while it is down.
func (n *Node) peakMemoryMiB() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	return int(numberAfter(status, "VmHWM:")) >> 10
}

// diskMiB is the allocated size of the data directory. Files that vanish meanwhile are left out.
func (n *Node) diskMiB() int {
	var blocks int64
	_ = filepath.Walk(n.Dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			blocks += info.Sys().(*syscall.Stat_t).Blocks
		}
		return nil
	})
	return int(blocks * 512 >> 20)
}

// busiestMinute is the most records above the level debug that the node has logged within a minute.
func (n *Node) busiestMinute() (most int) {
	f, err := os.Open(n.logFile())
	if err != nil {
		return 0
	}
	defer f.Close()
	var window []time.Time
	for lines := bufio.NewReader(f); err == nil; {
		var line []byte
		var record struct {
			Time  time.Time
			Level string
		}
		if line, err = lines.ReadBytes('\n'); json.Unmarshal(line, &record) != nil || record.Level == "DEBUG" {
			continue
		}
		for window = append(window, record.Time); record.Time.Sub(window[0]) > time.Minute; {
			window = window[1:]
		}
		most = max(most, len(window))
	}
	return most
}
