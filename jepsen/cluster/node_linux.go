package cluster

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/host"
	"github.com/deliberd/deliberd/node"
)

// The stages of a node's life.
const (
	prepared int32 = iota
	joining        // it is restarted, and may exit when it reaches nobody
	member
	leaving // it is restarted, and exits once it learns of its removal
	removed // it is not restarted
	outside // an observer or a twin: it is restarted, and is no voter of its own
)

const (
	restartDelay = 300 * time.Millisecond // after an exit
	stopLimit    = 45 * time.Second       // between SIGTERM and SIGKILL
)

// Node is one deliberd node. Faults on it may overlap: it runs when none keeps it down.
type Node struct {
	Name string // n1, n2, …
	ID   string // peer id
	Port int    // of the switch
	URL  string // of its door, for Cluster.HTTP
	Dir  string // data folder
	Host *host.Host
	Disk *host.Disk // nil without that feature

	cluster    *Cluster
	keys       node.Keys
	listen     string
	invitation string
	door       *client.Client
	stage      atomic.Int32
	faulty     atomic.Bool
	sample     atomic.Pointer[history.Sample] // the latest; nil while it does not answer

	mu           sync.Mutex
	process      *process // nil while it is down
	down, paused int      // how many faults want it so
}

type process struct {
	*harness.Process
	ended   chan struct{} // closed once the exit is recorded
	stopped bool          // by the harness
}

// MarkFaulty notes for good that the node attacks, or that its data has been changed.
func (n *Node) MarkFaulty() { n.faulty.Store(true) }

func (n *Node) become(stage int32) {
	n.stage.Store(stage)
	n.restart()
}

func (n *Node) restart() {
	if n.stage.Load() != removed {
		n.Start()
	}
}

// Start starts the node once, unless it runs or is kept down. Only a removed node needs it.
func (n *Node) Start() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.process != nil || n.down > 0 || n.paused > 0 {
		return
	}
	cmd := n.command()
	started, err := harness.Start(cmd, n.logFile(), n.Host.Start)
	if err != nil {
		n.recordExit(history.Exit{Reason: err.Error()})
		return
	}
	p := &process{Process: started, ended: make(chan struct{})}
	n.process = p
	go func() {
		defer close(p.ended)
		_ = p.Wait() // ProcessState says the same
		n.mu.Lock()
		defer n.mu.Unlock()
		if reason, panicked := lastWords(p.Printed()); panicked || !p.stopped && n.stage.Load() == member {
			n.recordExit(history.Exit{Reason: fmt.Sprintf("%v: %.400s", cmd.ProcessState, reason)})
		}
		n.process = nil
		time.AfterFunc(restartDelay, n.restart)
	}()
}

func (n *Node) command() *exec.Cmd {
	c := n.cluster
	cmd := exec.Command(c.Binary, "run", "--json", "--log-format", "json", "--log-level", "debug", "--data", n.Dir, "--listen", n.listen, "--http", strings.TrimPrefix(n.URL, "http://"))
	if n.stage.Load() == joining {
		cmd.Args = append(cmd.Args, "--join", n.invitation)
	}
	cmd.Dir = c.workspace.Dir
	cmd.Env = append([]string{fmt.Sprint("DELIBERD_ELECTION_TIMEOUT=", c.Election), fmt.Sprint("DELIBERD_SNAPSHOT_ENTRIES=", SnapshotEntries)}, c.Env...)
	return cmd
}

var (
	panicLine = lazyregexp.New(`(?m)^(panic|fatal error): .*`)
	logLine   = lazyregexp.New(`(?m)^\{"time":.*`)
)

// lastWords finds why a process ended: its panic, or what it printed after its last log record.
func lastWords(output string) (reason string, panicked bool) {
	if line := panicLine.FindString(output); line != "" {
		return line, true
	}
	parts := logLine.Split(output, -1)
	return strings.Join(strings.Fields(parts[len(parts)-1]), " "), false
}

func (n *Node) recordExit(exit history.Exit) {
	r := n.cluster.Recorder
	r.With(func(h *history.History) {
		exit.At, exit.Node = r.Now(), n.Name
		h.Exits = append(h.Exits, exit)
	})
}

func (n *Node) logFile() string { return filepath.Join(n.cluster.LogDir, n.Name+".log") }

// Logged returns a function that reads what the node has printed from now on.
func (n *Node) Logged() func() string { return harness.Follow(n.logFile()) }

// PID is that of the node's process; 0 while it is down.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.process == nil {
		return 0
	}
	return n.process.PID()
}

// Kill ends the process at once, and keeps the node down until the result is called.
func (n *Node) Kill() (revive func()) { return n.end(unix.SIGKILL) }

// Stop is Kill with SIGTERM first.
func (n *Node) Stop() (revive func()) { return n.end(unix.SIGTERM) }

func (n *Node) end(signal unix.Signal) (revive func()) {
	n.mu.Lock()
	n.down++
	p := n.process
	if n.signal(signal); p != nil {
		p.stopped = true
	}
	n.mu.Unlock()
	if p != nil {
		defer time.AfterFunc(stopLimit, n.killHung).Stop()
		<-p.ended
	}
	return func() { n.release(&n.down) }
}

// killHung ends a process that SIGTERM has not. Unless it is paused, that is its own fault.
func (n *Node) killHung() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.signal(unix.SIGKILL); n.paused == 0 {
		n.recordExit(history.Exit{Hung: true, Reason: fmt.Sprintf("killed, since it still ran %v after it was told to stop", stopLimit)})
	}
}

// Pause stops the process until the result is called.
func (n *Node) Pause() (resume func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.paused++
	n.signal(unix.SIGSTOP)
	return func() { n.release(&n.paused) }
}

func (n *Node) release(count *int) {
	n.mu.Lock()
	if *count--; n.paused == 0 {
		n.signal(unix.SIGCONT)
	}
	n.mu.Unlock()
	n.restart()
}

func (n *Node) signal(s unix.Signal) {
	if n.process != nil {
		_ = unix.Kill(-n.process.PID(), s) // its whole group, which may just have ended
	}
}

// ShiftClock sets how many seconds the wall clock of the running process is ahead.
// It reports false if there is none, or it ends meanwhile.
func (n *Node) ShiftClock(seconds int32) bool {
	defer n.Pause()()
	pid := n.PID()
	return pid != 0 && host.ShiftClock(pid, seconds) == nil
}
