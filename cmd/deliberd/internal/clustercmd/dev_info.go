package clustercmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/node/embedded"
)

// devPerson is the human whom the console's link signs in.
const devPerson = "kim"

// devInfo is what a user needs to know of a running development cluster.
type devInfo struct {
	Dir          string          `json:"dir"`
	Config       string          `json:"config"`
	Keys         string          `json:"keys"`
	Nodes        []devNode       `json:"nodes"` // those that run
	Console      string          `json:"console,omitempty"`
	ConsoleError string          `json:"console_error,omitempty"`
	PID          int             `json:"pid"`
	Log          string          `json:"log,omitempty"`
	Demo         json.RawMessage `json:"demo,omitempty"`
	Unchanged    bool            `json:"unchanged,omitempty"`
}

type devNode struct {
	Number int    `json:"number"`
	ID     string `json:"id"`
	HTTP   string `json:"http"`
	Leader bool   `json:"leader"`
}

// devDescription is the response to /describe.
type devDescription struct {
	Info  devInfo `json:"info"`
	Story string  `json:"story"` // what the demo has narrated
}

// devCluster is the development cluster that this process runs.
type devCluster struct {
	*embedded.Cluster
	dir      string // absolute
	attacked bool
	story    strings.Builder
	report   json.RawMessage // of the demo
}

func (c *devCluster) config() string { return filepath.Join(c.dir, "deliberd.yaml") }

func (c *devCluster) nodes(ctx context.Context) (running []devNode) {
	leader := c.Leader(ctx)
	for i := range c.Len() {
		if n := c.Node(i); n != nil {
			running = append(running, devNode{Number: i + 1, ID: n.ID(), HTTP: n.URL(), Leader: i == leader})
		}
	}
	return running
}

// describe also makes a sign-in link. The cluster is useful without one, so a failure is only reported.
func (c *devCluster) describe(ctx context.Context, limit time.Duration) devInfo {
	info := devInfo{
		Dir: c.dir, Config: c.config(), Keys: filepath.Join(c.dir, filepath.Base(c.KeysDir())),
		Nodes: c.nodes(ctx), PID: os.Getpid(), Demo: c.report,
	}
	if c.attacked { // the link could take as long as a reset
		return info
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var link SignInLink
	operator, err := c.Client(c.Operator())
	if err == nil {
		link, err = ConsoleLink(ctx, operator, info.Nodes[0].HTTP, devPerson, time.Hour)
	}
	if err != nil {
		info.ConsoleError = err.Error()
	}
	info.Console = link.URL
	return info
}

func printDevNodes(w io.Writer, nodes []devNode) {
	if len(nodes) == 1 {
		fmt.Fprintln(w, "1 node runs:")
	} else {
		fmt.Fprintf(w, "%d nodes agree on a leader:\n", len(nodes))
	}
	for _, n := range nodes {
		mark := ""
		if n.Leader {
			mark = " (leads)"
		}
		fmt.Fprintf(w, "  node %d  %s  %s%s\n", n.Number, n.ID, n.HTTP, mark)
	}
}

// printDevUse says how to use the cluster. dir is its directory as the user has named it.
func (a *app) printDevUse(w io.Writer, info devInfo, dir string) {
	if info.ConsoleError != "" {
		fmt.Fprintf(a.Err, "no link to the console (%s); try `deliberd console --as %s` later\n", info.ConsoleError, devPerson)
	}
	if info.Console != "" {
		fmt.Fprintf(w, "\nconsole, as %s (the link works once, within an hour):\n  %s\n", devPerson, info.Console)
	}
	fmt.Fprintf(w, "\nkeys of the operator, the agents and the people: %s\n", filepath.Join(dir, filepath.Base(info.Keys)))
	fmt.Fprintf(w, "try next:\n  export DELIBERD_CONFIG=%s\n  deliberd agent list\n",
		agentcall.Quote(filepath.Join(dir, filepath.Base(info.Config))))
	if len(info.Nodes) >= 3 { // fewer nodes do not tolerate the loss of one
		fmt.Fprintf(w, "  deliberd dev kill %d --dir %s\n", info.Nodes[1].Number, agentcall.Quote(dir))
	}
}
