// Package interrupt makes SIGINT and SIGTERM end every command.
//
// The first signal cancels the command's context. Most commands then return by themselves, but a blocked read or a long
// computation never looks at a context, so the process is ended after a short grace period. A command that has
// something to finish declares that with [CleansUp], and gets minutes instead. A second signal ends the process
// in either case.
//
// Signals belong to the process, so the state is global. Until [Watch] is called, declarations have no effect.
package interrupt

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const (
	// Grace is how long a command may run after the first signal, or after the end of its clean-up.
	Grace = 2 * time.Second
	// cleanUpLimit ends a clean-up that hangs, as on a full pipe, for callers that send only one signal.
	cleanUpLimit = 5 * time.Minute
	// Repeat is the time within which a further signal is part of the first. timeout(1) signals both its child and
	// the process group, and wrappers such as npx forward a Ctrl-C that the terminal has already delivered.
	Repeat = 500 * time.Millisecond
	// reportLimit bounds the last message, whose stream may be the very thing that blocks.
	reportLimit = time.Second
)

// bySignal is in place of an exit status.
const bySignal = -1

var process = newWatcher()

// Watch returns the context that the first signal cancels. Only main calls it. If the process has to be ended, report
// is called first. If a clean-up outlasts the grace period, waiting is called once, with its description.
func Watch(report func(), waiting func(cleanUp string)) context.Context {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	EndWith(bySignal, report)
	go func() {
		last := process.await(signals, waiting)
		process.end(last)
	}()
	return process.ctx
}

// Requested is closed by the first signal. It is for code that has no context.
func Requested() <-chan struct{} { return process.ctx.Done() }

// CleansUp declares that, until done is called, the command has work to finish after a signal, so that the grace
// period does not end it. what completes "deliberd is still ...". Read the user's input first, because that can block.
func CleansUp(what string) (done func()) { return process.declare(&duty{what: what}) }

// Forwards declares that, until done is called, the command passes signals on to a child and ends when the child does.
// Not even a second signal ends the process then, because the child decides what a signal means.
func Forwards() (done func()) { return process.declare(&duty{forwards: true}) }

// EndWith sets the exit status and the last message for the case that the process has to be ended. It is for commands
// whose exit status has a meaning of its own. Other commands die by the signal, as is conventional.
func EndWith(status int, report func()) {
	process.mu.Lock()
	defer process.mu.Unlock()
	process.status, process.report = status, report
}

// RaiseAtExit makes [Exit] die by SIGINT, if the process has got that signal.
// After Ctrl-C, a shell stops its script only if the running command dies by the signal.
func RaiseAtExit() { process.raises.Store(true) }

// Exit ends the process once its command has returned. Only main calls it.
func Exit(status int) {
	if process.raises.Load() {
		select {
		case <-process.ctx.Done():
		case <-time.After(Repeat): // a child may have got the terminal's signal first
		}
		if context.Cause(process.ctx) == (signalled{os.Interrupt}) {
			raise(os.Interrupt)
		}
	}
	os.Exit(status)
}

// end does not return.
func (w *watcher) end(cause os.Signal) {
	w.mu.Lock()
	status, report := w.status, w.report
	w.mu.Unlock()

	reported := make(chan struct{})
	go func() {
		defer close(reported)
		report()
	}()
	select {
	case <-reported:
	case <-time.After(reportLimit):
	}
	if status == bySignal {
		raise(cause)
		status = 128 + int(cause.(syscall.Signal))
	}
	os.Exit(status)
}

// raise dies by a signal, which tells a shell to stop its script too. It returns where that is impossible: on Windows,
// as the first process of a container, and if the signal was ignored when the process started.
func raise(cause os.Signal) {
	self, err := os.FindProcess(os.Getpid())
	if err != nil || self.Pid == 1 {
		return
	}
	signal.Reset(cause)
	if self.Signal(cause) == nil {
		time.Sleep(200 * time.Millisecond) // the signal may be delivered to another thread
	}
}
