// Package localnode keeps a user's own node running in the background. Any number of
// processes may ask for it at once, and one of them starts it.
package localnode

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/deliberd/deliberd/machine"
)

// CodeNotStarted is a node that could not be started or stopped.
const CodeNotStarted = "autostart_failed"

const (
	pollInterval = 20 * time.Millisecond
	claimTime    = 2 * time.Second // others hold the lock only to test it
	maxLog       = 4 << 20         // bytes, beyond which a start empties the log
)

// Node is the node that a configuration file describes. Its locks, process id and log are
// next to that file. The system releases the locks of a process that is killed.
type Node struct{ Config string }

func (n Node) file(name string) string { return filepath.Join(filepath.Dir(n.Config), name) }

// Log is the file that the node writes to when it runs in the background.
func (n Node) Log() string { return n.file("node.log") }

// Lock waits until no other process holds the lock with this name.
func (n Node) Lock(ctx context.Context, name string) (unlock func(), err error) {
	lock := flock.New(n.file(name + ".lock"))
	if _, err := lock.TryLockContext(ctx, pollInterval); err != nil {
		return nil, fmt.Errorf("lock %s: %w", lock.Path(), err)
	}
	return func() { _ = lock.Close() }, nil // exiting releases it too
}

// Claim marks this process as the one that runs the node.
func (n Node) Claim(ctx context.Context) (release func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, claimTime)
	defer cancel()
	release, err = n.Lock(ctx, "node")
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, machine.Refuse(CodeNotStarted, "stop it first with `deliberd gate stop`", "the node of %s is already running", n.Config)
	}
	if err == nil {
		if err = os.WriteFile(n.file("node.pid"), []byte(strconv.Itoa(os.Getpid())), 0o600); err != nil {
			release()
		}
	}
	return release, err
}

// Ready tells those who wait in [Node.Start] that the claimed node accepts connections.
func (n Node) Ready(ctx context.Context) (release func(), err error) { return n.Lock(ctx, "ready") }

// held reports whether a process holds a lock.
func (n Node) held(name string) (bool, error) {
	lock := flock.New(n.file(name + ".lock"))
	free, err := lock.TryLock()
	return !free, errors.Join(err, lock.Close())
}

// Start returns once the node is ready. The node outlives this process, and takes no
// setting from its environment.
func (n Node) Start(ctx context.Context) error {
	unlock, err := n.Lock(ctx, "start")
	if err != nil {
		return err
	}
	defer unlock()
	var exited <-chan error
	for {
		if ready, err := n.held("ready"); ready || err != nil {
			return err
		}
		running, err := n.held("node")
		if err == nil && !running && exited == nil {
			exited, err = n.spawn()
		}
		if err != nil {
			return n.failed(err.Error())
		}
		select {
		case <-exited:
			return n.failed(n.lastError())
		case <-ctx.Done():
			return n.failed("it is not ready yet")
		case <-time.After(pollInterval):
		}
	}
}

func (n Node) spawn() (<-chan error, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	if info, err := os.Stat(n.Log()); err == nil && info.Size() > maxLog {
		flags |= os.O_TRUNC
	}
	log, err := os.OpenFile(n.Log(), flags, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd := exec.Command(self, "run", "--config", filepath.Base(n.Config))
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = filepath.Dir(n.Config), log, log, detached()
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "DELIBERD_") })
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	return exited, nil
}

// lastError is what the program said when it exited.
func (n Node) lastError() string {
	text, _ := os.ReadFile(n.Log()) // without it, there is the advice to read it
	at := bytes.LastIndex(append([]byte{'\n'}, text...), []byte("\nerror: "))
	if at < 0 {
		return "it exited"
	}
	line, _, _ := strings.Cut(string(text[at+len("error: "):]), "\n")
	return line
}

func (n Node) failed(why string) error {
	return machine.Refuse(CodeNotStarted, fmt.Sprintf("read %s; the node's settings are in %s", n.Log(), n.Config), "the local node did not start: %s", why)
}

// Stop ends the node, and reports whether it was running.
func (n Node) Stop(ctx context.Context) (bool, error) {
	unlock, err := n.Lock(ctx, "start")
	if err != nil {
		return false, err
	}
	defer unlock()
	if running, err := n.held("node"); err != nil || !running {
		return false, err
	}
	text, err := os.ReadFile(n.file("node.pid"))
	if err != nil {
		return true, err
	}
	pid, err := strconv.Atoi(string(text))
	if err != nil || pid <= 1 {
		return true, fmt.Errorf("%s holds no process id", n.file("node.pid"))
	}
	process, err := os.FindProcess(pid)
	if err == nil {
		err = terminate(process)
	}
	if err != nil {
		return true, err
	}
	release, err := n.Lock(ctx, "node")
	if err == nil {
		release()
	}
	return true, err
}
