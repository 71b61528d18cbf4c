package transport

import (
	"os/exec"
	"syscall"
	"time"
)

// Command starts a server and connects to its standard input and output. Close ends it
// as MCP says: by closing its input, then by SIGTERM, then by force. Unless cmd has its
// own SysProcAttr, that includes the processes that it has started, as npx and sh do.
func Command(cmd *exec.Cmd) (Conn, error) { return command(cmd, 2*time.Second) }

// command is Command with the time that the server gets after each step of Close.
func command(cmd *exec.Cmd, patience time.Duration) (Conn, error) {
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.WaitDelay = patience
	server, err := startGroup(cmd)
	if err != nil {
		return nil, err
	}
	return newLines(out, in, func() error {
		defer server.release()
		_ = in.Close() // it fails only if the server has ended already
		exited := make(chan error, 1)
		go func() { exited <- cmd.Wait() }()
		ended := func() bool { return len(exited) > 0 && server.empty() }
		for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
			if !within(patience, ended) {
				server.signal(signal)
			}
		}
		return <-exited
	}), nil
}

// within polls a condition, and reports whether it came to hold in time.
func within(limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); !holds(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}
