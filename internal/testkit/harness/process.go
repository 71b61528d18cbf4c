package harness

// A process writes straight to its log file, so the log can be read while it runs and is complete after a kill.

import (
	"cmp"
	"errors"
	"io"
	"math"
	"os"
	"os/exec"
)

// Process is one run of a program. It is safe for concurrent use.
type Process struct {
	cmd     *exec.Cmd
	printed func() string
	ended   chan struct{}
	err     error // set before ended is closed
}

// Start has launch start a command. It appends standard output to a log file, and standard error too unless the
// command redirects it.
func Start(cmd *exec.Cmd, logFile string, launch func(*exec.Cmd) error) (*Process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, cmp.Or[io.Writer](cmd.Stderr, log)
	p := &Process{cmd: cmd, printed: Follow(logFile), ended: make(chan struct{})}
	if err := launch(cmd); err != nil {
		return nil, err
	}
	go func() {
		p.err = cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Printed returns what the log file has received since this process started.
func (p *Process) Printed() string { return p.printed() }

// Signal sends a signal without waiting. It fails if the process has ended.
func (p *Process) Signal(signal os.Signal) error { return p.cmd.Process.Signal(signal) }

// Ended reports whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// Wait waits until the process has ended. It fails unless the exit status is 0.
func (p *Process) Wait() error {
	<-p.ended
	return p.err
}

// Stop sends a signal and waits. It fails unless the process was running and then exits with status 0.
func (p *Process) Stop(signal os.Signal) error { return errors.Join(p.Signal(signal), p.Wait()) }

// Kill ends the process as a crash would, if it still runs, and waits.
func (p *Process) Kill() { _ = p.Stop(os.Kill) }

// Follow returns a function that reads what a log file receives from now on. The file need not exist yet.
func Follow(logFile string) func() string {
	var from int64
	if info, err := os.Stat(logFile); err == nil {
		from = info.Size()
	}
	return func() string {
		f, err := os.Open(logFile)
		if err != nil {
			return ""
		}
		defer f.Close()
		text, _ := io.ReadAll(io.NewSectionReader(f, from, math.MaxInt64-from)) // a part is better than nothing
		return string(text)
	}
}
