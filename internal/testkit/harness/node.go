package harness

// A node outlives its processes: its directory, its addresses and its log stay the same across restarts and builds.

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Owner is the test or script at whose end a node's processes are killed and its ports released.
type Owner interface {
	Fatal(...any)
	Cleanup(func())
}

// test is an [Owner] that shows the logs of its nodes when it has failed.
type test interface {
	Failed() bool
	Logf(format string, args ...any)
}

// Node is one node of a cluster.
type Node struct {
	Home string // holds deliberd.yaml; absolute, or relative to the directory in which the commands run
	Addresses
	*Process // the latest; nil before the first start

	owner   Owner
	logFile string
}

// NewNode reserves a node's addresses. It writes nothing to home, which may become a fixture.
func NewNode(owner Owner, home string) *Node {
	addresses, err := Reserve(owner.Cleanup)
	if err != nil {
		owner.Fatal(err)
	}
	logDir, err := os.MkdirTemp("", "deliberd-log-")
	if err != nil {
		owner.Fatal(err)
	}
	n := &Node{Home: home, Addresses: addresses, owner: owner, logFile: filepath.Join(logDir, "node.log")}
	owner.Cleanup(func() {
		defer os.RemoveAll(logDir)
		if t, ok := owner.(test); ok && t.Failed() && n.Logged() != "" {
			t.Logf("the log of %s:\n%s", home, n.Logged())
		}
	})
	return n
}

// Config returns the path of the configuration file.
func (n *Node) Config() string { return filepath.Join(n.Home, "deliberd.yaml") }

// Data returns the path of the data directory.
func (n *Node) Data() string { return filepath.Join(n.Home, "data") }

// SetupArgs completes the arguments of init, join or restore with the node's directory and addresses.
func (n *Node) SetupArgs(args ...string) []string {
	return slices.Concat(args, []string{n.Home}, n.Flags())
}

// Start starts a command as the node's process. It does not wait until the node is ready, which may need other nodes.
func (n *Node) Start(cmd *exec.Cmd) {
	p, err := Start(cmd, n.logFile, func(cmd *exec.Cmd) error {
		fmt.Fprintln(cmd.Stdout, "-- starting", cmd)
		return cmd.Start()
	})
	if err != nil {
		n.owner.Fatal(err)
	}
	n.Process = p
	n.owner.Cleanup(p.Kill)
}

// Logged returns what all of the node's processes have printed.
func (n *Node) Logged() string {
	text, _ := os.ReadFile(n.logFile) // there is no file before the first start
	return string(text)
}

// Call makes one call of a method that needs no parameters or identity, such as node.status. It does without package
// client, so that it works with every release and never retries.
func (n *Node) Call(ctx context.Context, method string, result any) error {
	call := fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":{}}`, method)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, n.URL+"/rpc", strings.NewReader(call))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	var body struct{ Result json.RawMessage }
	if err := json.Unmarshal(text, &body); err != nil || body.Result == nil {
		return fmt.Errorf("%s responds to %s with %s", n.Home, method, text)
	}
	return json.Unmarshal(body.Result, result)
}
