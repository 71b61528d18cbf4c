package cluster

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io/fs"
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

// peakMemoryMiB is the most that the running process has had resident; 0 while it is down.
func (n *Node) peakMemoryMiB() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kib int
	_, _ = fmt.Sscan(rest, &kib)
	return kib >> 10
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
