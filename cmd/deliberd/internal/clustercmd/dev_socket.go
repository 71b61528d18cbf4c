package clustercmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/machine"
)

const (
	devSocket     = "dev.sock" // where a running development cluster takes requests, in its directory
	maxSocketPath = 100        // bytes; macOS allows 103, and Linux 107
)

// codeNoDevCluster is the refusal when no development cluster runs in a directory.
const codeNoDevCluster = "no_dev_cluster"

// withDevSocket calls use with a path of the directory's socket that is short enough for the
// system. For a deep directory, that path leads through a temporary symbolic link.
func withDevSocket(dir string, use func(path string) error) error {
	if path := filepath.Join(dir, devSocket); len(path) <= maxSocketPath {
		return use(path)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return fmt.Errorf("find the cluster's directory: %w", err)
	}
	short, err := os.MkdirTemp("", "dev")
	if err != nil {
		return fmt.Errorf("shorten the path of %s: %w", devSocket, err)
	}
	defer os.RemoveAll(short)
	link := filepath.Join(short, "d")
	if err := os.Symlink(dir, link); err != nil {
		return fmt.Errorf("shorten the path of %s: %w", devSocket, err)
	}
	return use(filepath.Join(link, devSocket))
}

// devListen replaces a socket that an earlier process has left behind. The caller holds the
// directory's claim, so that process no longer runs.
func devListen(dir string) (l net.Listener, err error) {
	if err := os.Remove(filepath.Join(dir, devSocket)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("remove the old socket: %w", err)
	}
	err = withDevSocket(dir, func(path string) error {
		l, err = net.Listen("unix", path)
		return err
	})
	return l, err
}

// devRequest sends one request to the process that runs the cluster of a directory.
func devRequest(ctx context.Context, dir, route string, response any) error {
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (conn net.Conn, err error) {
		err = withDevSocket(dir, func(path string) error {
			conn, err = new(net.Dialer).DialContext(ctx, "unix", path)
			return err
		})
		return conn, err
	}}
	defer transport.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://dev"+route, nil)
	if err != nil {
		return err
	}
	resp, err := (&http.Client{Transport: transport}).Do(req)
	if err != nil {
		return machine.Refuse(codeNoDevCluster, "start one with `deliberd dev`, or name its directory with --dir",
			"no development cluster runs in %s", dir)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(response); err != nil {
		return fmt.Errorf("read the response of the cluster's process: %w", err)
	}
	return nil
}
