//go:build e2e

package networks

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/testkit/harness"
)

var program = flag.String("program", "deliberd", "the program to test")

// patience bounds every wait.
const patience = 2 * time.Minute

// organization is an operator with one voter. Its commands run at its own site, and reach only its own node.
type organization struct {
	*site
	node     *harness.Node // listens at the default addresses, since the site is its own
	name, id string
}

type cluster struct {
	*internet
	dir     string
	members []*organization
	writes  int
}

// found starts a cluster as docs/guide/deploy.md describes, with one founder for each element of behindNAT.
func found(t *testing.T, behindNAT ...bool) *cluster {
	c := &cluster{internet: newInternet(t), dir: t.TempDir()}
	genesis := []string{"genesis", "new", "--name", "networks", "--dump-every", "16", "--out", "../genesis.json"}
	for _, hidden := range behindNAT {
		o := c.addOrganization(hidden)
		c.must(o, "agent", "new", o.name)
		founder := c.must(o, "genesis", "founder", "--as", o.name, "--announce", "/ip4/"+o.public+"/tcp/7701")
		c.check(os.WriteFile(o.node.Home+".founder", []byte(founder), 0o600))
		genesis = append(genesis, o.node.Home+".founder")
	}
	c.must(c.members[0], genesis...)
	for _, o := range c.members {
		c.must(o, "genesis", "sign", "../genesis.json", "--as", o.name)
	}
	for _, o := range c.members {
		c.must(o, "init", ".", "--genesis", "../genesis.json")
		c.start(o)
	}
	c.awaitReady()
	return c
}

func (c *cluster) check(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *cluster) addOrganization(behindNAT bool) *organization {
	name := fmt.Sprint("org", len(c.members))
	o := &organization{site: c.addSite(len(c.members), behindNAT), name: name, node: harness.NewNode(c, filepath.Join(c.dir, name))}
	c.check(os.Mkdir(o.node.Home, 0o700))
	c.members = append(c.members, o)
	c.Cleanup(func() {
		if c.Failed() {
			c.Logf("%s is the node %s", name, o.id)
		}
	})
	return o
}

func (o *organization) command(args ...string) *exec.Cmd {
	cmd := exec.Command("ip", append([]string{"netns", "exec", o.host, *program}, args...)...)
	cmd.Dir = o.node.Home
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + o.node.Home, "DELIBERD_SNAPSHOT_ENTRIES=16"}
	return cmd
}

func (o *organization) try(args ...string) (string, error) {
	out, err := harness.Output(o.command(args...))
	if err != nil {
		err = fmt.Errorf("%s: %w", o.name, err)
	}
	return out, err
}

func (c *cluster) must(o *organization, args ...string) string {
	c.Helper()
	out, err := o.try(args...)
	c.check(err)
	return out
}

func (c *cluster) start(o *organization) {
	cmd := o.command("run")
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	o.node.Start(cmd)
}

// await waits until "status --json" at an organization's node satisfies a condition.
func (c *cluster) await(o *organization, what string, ok func(api.Status) bool) api.Status {
	c.Helper()
	ctx, cancel := context.WithTimeout(c.Context(), patience)
	defer cancel()
	var status api.Status
	c.check(harness.Await(ctx, 300*time.Millisecond, func() error {
		status = api.Status{}
		out, err := o.try("status", "--json")
		if json.Unmarshal([]byte(out), &status) == nil && ok(status) {
			return nil
		}
		return errors.Join(fmt.Errorf("%s never showed %s: %s", o.name, what, out), err)
	}))
	return status
}

func (c *cluster) awaitReady() {
	c.Helper()
	for _, o := range c.members {
		o.id = c.await(o, "that all vote", func(s api.Status) bool { return s.Ready && len(s.Voters) == len(c.members) }).NodeID
	}
}

func (c *cluster) leader() *organization {
	c.Helper()
	id := c.await(c.members[0], "a leader", func(s api.Status) bool { return s.Ready && s.Leader != "" }).Leader
	return c.members[slices.IndexFunc(c.members, func(o *organization) bool { return o.id == id })]
}

func (c *cluster) follower() *organization { return c.members[(c.leader().number+1)%len(c.members)] }

// makeLeader has one leader after another resign.
func (c *cluster) makeLeader(o *organization) {
	c.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		leader := c.leader()
		if leader == o {
			return
		}
		if _, err := leader.try("peers", "resign", "--as", leader.name); time.Since(began) > patience {
			c.Fatalf("%s never led: %v", o.name, err)
		}
	}
}

func (c *cluster) tryWrite(o *organization) error {
	c.writes++
	_, err := o.try("agent", "register", fmt.Sprint("person", c.writes), "--no-key", "--as", o.name, "--timeout", patience.String())
	return err
}

// write is one command, which must succeed.
func (c *cluster) write(o *organization) {
	c.Helper()
	c.check(c.tryWrite(o))
}

// awaitReturn waits for a site that has lost all its connections. No relay can help it, so it refuses writes until it has reconnected.
func (c *cluster) awaitReturn(o *organization) {
	c.Helper()
	began := time.Now()
	c.await(o, "that it takes writes again", func(api.Status) bool { return c.tryWrite(o) == nil })
	c.Logf("%s writes again after %.1f s", o.name, time.Since(began).Seconds())
}

func (c *cluster) everybodyWrites(situation string) {
	c.Helper()
	began := time.Now()
	for _, o := range c.members {
		c.write(o)
	}
	c.Logf("%s: every organization has written after %.1f s", situation, time.Since(began).Seconds())
}

// awaitHealth waits until every node gives this may_fail, and names just this pair as relayed, or no pair.
func (c *cluster) awaitHealth(mayFail int, pair ...*organization) (relay string) {
	c.Helper()
	for _, o := range c.members {
		c.await(o, fmt.Sprintf("may_fail %d and %d relayed pairs", mayFail, len(pair)/2), func(s api.Status) bool {
			if s.MayFail == nil || *s.MayFail != mayFail || len(s.BrokenLinks) != len(pair)/2 {
				return false
			}
			if len(pair) == 0 {
				return true
			}
			link := s.BrokenLinks[0]
			relay = link.Via
			runs := slices.ContainsFunc(c.members, func(o *organization) bool { return o.id == relay })
			return runs && link.A == min(pair[0].id, pair[1].id) && link.B == max(pair[0].id, pair[1].id)
		})
	}
	return relay
}
