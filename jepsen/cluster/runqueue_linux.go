package cluster

import (
	"fmt"
	"io/fs"
	"os"
	"time"
)

// runQueue adds up for how long the kernel has kept a node waiting for a processor.
type runQueue struct {
	threads map[string]time.Duration // the wait of each, at the last reading
	total   time.Duration
}

// threadsOf has a directory for each thread of a process, and none for the id 0.
func threadsOf(pid int) fs.FS { return os.DirFS(fmt.Sprintf("/proc/%d/task", pid)) }

// read returns the total, which stays 0 on a kernel without scheduler statistics. Threads wait
// at the same time, so only the longest wait since the last reading counts.
func (q *runQueue) read(threads fs.FS) time.Duration {
	entries, _ := fs.ReadDir(threads, ".") // none while the node is down
	waits := map[string]time.Duration{}
	var longest time.Duration
	for _, thread := range entries {
		text, _ := fs.ReadFile(threads, thread.Name()+"/schedstat") // empty if it has just ended
		var ran, waited time.Duration
		if _, err := fmt.Sscan(string(text), &ran, &waited); err != nil {
			continue
		}
		waits[thread.Name()] = waited
		longest = max(longest, waited-q.threads[thread.Name()])
	}
	q.threads = waits
	q.total += longest
	return q.total
}
