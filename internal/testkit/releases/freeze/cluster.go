package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// cluster is the processes of one fixture, and what is recorded of them.
type cluster struct {
	release
	*session.Session
	dir       string
	operators []string
	nodes     []*process
	env       []string // further settings of the nodes
	record    releases.Record
	cleanups  []func()
}

// process is one node.
type process struct {
	releases.Node
	home string // holds deliberd.yaml; relative to the cluster's directory
	cmd  *exec.Cmd
}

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
	cmd := exec.CommandContext(c.Ctx, c.binary, args...)
	cmd.Dir = c.dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DELIBERD_") })
	cmd.Env = append(cmd.Env, "XDG_DATA_HOME="+c.path("share"), "PATH="+c.tools+string(os.PathListSeparator)+os.Getenv("PATH"))
	cmd.Env = append(cmd.Env, "HOME="+c.dir, "CLAUDE_CONFIG_DIR=", "CLAUDE_PROJECT_DIR=", "CODEX_HOME=", "GEMINI_CLI_HOME=")
	return cmd
}

// cli runs a client command at the first node. It answers yes to any question.
func (c *cluster) cli(args ...string) string {
	cmd := c.command(append(args, "--keys", "keys", "--timeout", "2m")...)
	if len(c.URLs) > 0 {
		cmd.Args = append(cmd.Args, "--node", c.URLs[0])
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
	port := func() int {
		port, reservation, err := freeport.Reserve()
		check(err)
		c.cleanups = append(c.cleanups, func() { reservation.Close() })
		return port
	}
	return &process{home: home, Node: releases.Node{Dir: home + "/data", Port: port(), HTTP: fmt.Sprintf("127.0.0.1:%d", port())}}
}

func (p *process) listen() string { return fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", p.Port) }

// configure runs init or join for a node.
func (c *cluster) configure(p *process, args ...string) {
	run(c.command(append(args, p.home, "--listen", p.listen(), "--http", p.HTTP)...))
}

func (c *cluster) start(p *process) {
	p.cmd = c.command("run", "--config", filepath.Join(p.home, "deliberd.yaml"), "--log-level", "error")
	p.cmd.Stderr = os.Stderr
	if !c.first {
		p.cmd.Env = append(p.cmd.Env, "DELIBERD_WEBHOOK_NETWORKS=127.0.0.1/32", "DELIBERD_PUBLIC_URL=http://"+c.nodes[0].HTTP)
	}
	if c.recent {
		p.cmd.Env = append(p.cmd.Env, "DELIBERD_COALITION_START=local")
	}
	p.cmd.Env = append(p.cmd.Env, c.env...)
	check(p.cmd.Start())
	c.cleanups = append(c.cleanups, func() { kill(p) })
}

// status is the part of a node's status that all releases have.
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
	call := must(json.Marshal(object{"jsonrpc": "2.0", "id": 1, "method": c.method("node.status"), "params": object{}}))
	request := must(http.NewRequestWithContext(c.Ctx, http.MethodPost, "http://"+p.HTTP+"/rpc", bytes.NewReader(call)))
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return status{}, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	var answer struct{ Result status }
	if err != nil || json.Unmarshal(text, &answer) != nil || !answer.Result.Ready {
		return status{}, fmt.Errorf("%s is not ready: %s (%v)", p.home, text, err)
	}
	p.ID, p.Applied = answer.Result.NodeID, answer.Result.Applied
	return answer.Result, nil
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
			if len(s.Voters) != len(c.nodes) || s.Head != first.Head || s.Applied != first.Applied {
				return fmt.Errorf("%s has %+v, %s has %+v", p.home, s, nodes[0].home, first)
			}
		}
		return nil
	})
	return first
}

// adminToken is the file with the first node's admin token.
func (c *cluster) adminToken() string { return filepath.Join(c.nodes[0].Dir, "admin.token") }
