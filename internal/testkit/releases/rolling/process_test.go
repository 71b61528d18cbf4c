//go:build e2e

package rolling_test

import (
	"fmt"
	"os/exec"
	"syscall"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/harness"
)

// process is one node, whose home is relative to the cluster's directory.
type process struct {
	*harness.Node
	client  *client.Client
	build   build
	stopped bool // by the test
}

func (p *process) String() string { return fmt.Sprintf("%s (%s)", p.Home, p.build) }

// command prepares a command that sees none of the caller's settings or files.
func (c *cluster) command(b build, args ...string) *exec.Cmd {
	return harness.Command(c.Ctx, c.dir, b.path, args...)
}

// addNode sets up a node with the release's init or join, and starts it.
func (c *cluster) addNode(setup ...string) { c.addNodeOf(c.old, setup...) }

func (c *cluster) addNodeOf(b build, setup ...string) *process {
	p := &process{Node: harness.NewNode(c.t, fmt.Sprint("node", len(c.nodes)+1))}
	var err error
	p.client, err = client.New([]string{p.URL})
	c.must(err)
	harness.MustOutput(c.t, c.command(b, p.SetupArgs(setup...)...))
	c.nodes = append(c.nodes, p)
	c.URLs = append(c.URLs, p.URL)
	c.start(p, b)
	return p
}

// start runs a node, and waits until all nodes are ready.
func (c *cluster) start(p *process, b build) {
	p.Start(c.command(b, "run", "--config", p.Config()))
	p.build, p.stopped = b, false
	c.leader()
}

// stop signals a node and waits for its end, which must be clean unless it was killed.
func (c *cluster) stop(p *process, signal syscall.Signal) {
	c.must(p.Signal(signal))
	if err := p.Wait(); err != nil && signal != syscall.SIGKILL {
		c.t.Fatalf("%s has stopped with %v", p, err)
	}
	p.stopped = true
}

// running lists the nodes that were started and not stopped. It fails the test if one has ended.
func (c *cluster) running() (nodes []*process) {
	for _, p := range c.nodes {
		if p.stopped {
			continue
		}
		if p.Ended() {
			c.t.Fatalf("%s has ended with the error %v (the test's context: %v)", p, p.Wait(), c.Ctx.Err())
		}
		nodes = append(nodes, p)
	}
	return nodes
}
