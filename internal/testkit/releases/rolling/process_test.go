package rolling_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// process is one node. Its directory and addresses stay the same across restarts.
type process struct {
	home   string // holds deliberd.yaml; relative to the cluster's directory
	http   string // host:port
	client *client.Client

	build build
	cmd   *exec.Cmd     // nil while the node is stopped
	ended chan struct{} // closed when cmd has ended
}

func (p *process) String() string { return fmt.Sprintf("%s (%s)", p.home, p.build) }

func (p *process) url() string { return "http://" + p.http }

// command prepares a command that sees none of the caller's settings or files.
func (c *cluster) command(b build, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(c.Ctx, b.path, args...)
	cmd.Dir = c.dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "DELIBERD_") || strings.HasPrefix(v, "XDG_")
	})
	cmd.Env = append(cmd.Env, "HOME="+c.dir, "XDG_DATA_HOME=")
	return cmd
}

// addNode sets up a node with the release's init or join, and starts it.
func (c *cluster) addNode(setup ...string) { c.addNodeOf(c.old, setup...) }

func (c *cluster) addNodeOf(b build, setup ...string) *process {
	p := &process{
		home: fmt.Sprint("node", len(c.nodes)+1),
		http: fmt.Sprint("127.0.0.1:", freeport.Find(c.t)),
	}
	var err error
	p.client, err = client.New([]string{p.url()})
	c.must(err)
	listen := fmt.Sprint("/ip4/127.0.0.1/tcp/", freeport.Find(c.t))
	output(c.t, c.command(b, append(setup, p.home, "--listen", listen, "--http", p.http)...))
	c.nodes = append(c.nodes, p)
	c.URLs = append(c.URLs, p.url())
	c.t.Cleanup(func() {
		if p.cmd != nil {
			_ = p.cmd.Process.Kill() // it may have ended
			<-p.ended
		}
		if c.t.Failed() {
			c.printLog(p)
		}
	})
	c.start(p, b)
	return p
}

// start runs a node, and waits until all nodes are ready.
func (c *cluster) start(p *process, b build) {
	log, err := os.OpenFile(c.logFile(p), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	c.must(err)
	defer log.Close()
	fmt.Fprintln(log, "-- starting", b)
	cmd := c.command(b, "run", "--config", filepath.Join(p.home, "deliberd.yaml"))
	cmd.Stdout, cmd.Stderr = log, log
	c.must(cmd.Start())
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // the result is in cmd.ProcessState
		close(ended)
	}()
	p.build, p.cmd, p.ended = b, cmd, ended
	c.leader()
}

// stop signals a node and waits for its end, which must be clean unless it was killed.
func (c *cluster) stop(p *process, signal syscall.Signal) {
	c.must(p.cmd.Process.Signal(signal))
	<-p.ended
	if state := p.cmd.ProcessState; signal != syscall.SIGKILL && !state.Success() {
		c.t.Fatalf("%s has stopped with %s", p, state)
	}
	p.cmd = nil
}

// running lists the nodes that were started and not stopped. It fails the test if one has ended.
func (c *cluster) running() (nodes []*process) {
	for _, p := range c.nodes {
		if p.cmd == nil {
			continue
		}
		select {
		case <-p.ended:
			c.t.Fatalf("%s has ended with %s (the test's context: %v)", p, p.cmd.ProcessState, c.Ctx.Err())
		default:
			nodes = append(nodes, p)
		}
	}
	return nodes
}

func (c *cluster) logFile(p *process) string { return filepath.Join(c.dir, p.home+".log") }

func (c *cluster) printLog(p *process) {
	const shown = 40
	text, err := os.ReadFile(c.logFile(p))
	if err != nil {
		c.t.Log(err)
		return
	}
	lines := strings.SplitAfter(string(text), "\n")
	c.t.Logf("the log of %s ends with:\n%s", p, strings.Join(lines[max(len(lines)-shown, 0):], ""))
}
