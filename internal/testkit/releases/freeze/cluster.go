package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// cluster is the processes of one fixture, and what is recorded of them.
type cluster struct {
	release
	*session.Session
	dir          string
	operators    []string
	nodes        []*process
	silentVoters int      // voters that are lost, but still members
	env          []string // further settings of the nodes
	record       releases.Record
	cleanups     []func()
}

// process is one node, whose home is relative to the cluster's directory.
type process struct {
	*harness.Node
	record releases.Node
}

// Fatal ends the script.
func (c *cluster) Fatal(args ...any) { fatalf("%s", fmt.Sprint(args...)) }

// Cleanup adds a function for close to call.
func (c *cluster) Cleanup(f func()) { c.cleanups = append(c.cleanups, f) }

func (c *cluster) close() {
	for _, cleanup := range slices.Backward(c.cleanups) {
		cleanup()
	}
}

func (c *cluster) path(parts ...string) string {
	return filepath.Join(c.dir, filepath.Join(parts...))
}

// command prepares a command of the release, without the caller's settings.
func (c *cluster) command(args ...string) *exec.Cmd {
	cmd := harness.Command(c.Ctx, c.dir, c.binary, args...)
	cmd.Env = append(cmd.Env, "XDG_DATA_HOME="+c.path("share"), "PATH="+c.tools+string(os.PathListSeparator)+os.Getenv("PATH"))
	cmd.Env = append(cmd.Env, "CLAUDE_CONFIG_DIR=", "CLAUDE_PROJECT_DIR=", "CODEX_HOME=", "GEMINI_CLI_HOME=")
	return cmd
}

// cli runs a client command at the first node. It answers yes to any question.
func (c *cluster) cli(args ...string) string {
	cmd := c.command(append(args, "--keys", "keys", "--timeout", "2m")...)
	if len(c.URLs) > 0 {
		cmd.Args = append(cmd.Args, "--node", c.URLs[0])
	}
	if c.record.Recovery != "" {
		cmd.Env = append(cmd.Env, "DELIBERD_ACCEPT_RECOVERY="+c.record.Recovery)
	}
	cmd.Stdin = strings.NewReader("yes\n")
	return run(cmd)
}

// field runs a client command and returns a field of its JSON output, which must exist.
func (c *cluster) field(path []any, args ...string) string {
	out := c.cli(append(args, "--json")...)
	value := session.Field([]byte(out), path...)
	if value == "" {
		fatalf("the output of %q has no field %v: %s", args, path, out)
	}
	return value
}

// newProcess reserves the ports of a node.
func (c *cluster) newProcess(home string) *process {
	n := harness.NewNode(c, home)
	return &process{Node: n, record: releases.Node{Dir: n.Data(), Port: n.PeerPort, HTTP: n.HTTP}}
}

// configure runs init or join for a node.
func (c *cluster) configure(p *process, args ...string) {
	run(c.command(p.SetupArgs(args...)...))
}

func (c *cluster) start(p *process) {
	cmd := c.command("run", "--config", p.Config(), "--log-level", "error")
	cmd.Stderr = os.Stderr
	cmd.Env = append(cmd.Env, "DELIBERD_WEBHOOK_NETWORKS=127.0.0.1/32", "DELIBERD_PUBLIC_URL=http://"+c.nodes[0].HTTP)
	cmd.Env = append(cmd.Env, "DELIBERD_COALITION_START=local")
	cmd.Env = append(cmd.Env, c.env...)
	p.Start(cmd)
}

// status is the part of a node's status that the script needs.
type status struct {
	NodeID  string        `json:"node_id"`
	Cluster string        `json:"cluster_id"`
	Role    string        `json:"role"`
	Applied uint64        `json:"applied_index"`
	Voters  []string      `json:"voters"`
	Head    releases.Head `json:"decision_log"`
	Ready   bool          `json:"ready"`
}

// status asks a node, and notes its id and applied index.
func (c *cluster) status(p *process) (status, error) {
	var s status
	if err := p.Call(c.Ctx, "node.status", &s); err != nil {
		return status{}, err
	}
	if !s.Ready {
		return status{}, fmt.Errorf("%s is not ready: %+v", p.Home, s)
	}
	p.record.ID, p.record.Applied = s.NodeID, s.Applied
	return s, nil
}

// agree waits until the nodes are ready, know all voters and have applied the same entries.
func (c *cluster) agree(nodes ...*process) (first status) {
	c.Await(func() error {
		for i, p := range nodes {
			s, err := c.status(p)
			if err != nil {
				return err
			}
			if i == 0 {
				first = s
			}
			if len(s.Voters) != len(c.nodes)+c.silentVoters || s.Head != first.Head || s.Applied != first.Applied {
				return fmt.Errorf("%s has %+v, %s has %+v", p.Home, s, nodes[0].Home, first)
			}
		}
		return nil
	})
	return first
}

// adminToken is the file with the first node's admin token.
func (c *cluster) adminToken() string { return filepath.Join(c.nodes[0].Data(), "admin.token") }
