package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Add invites a new node, starts it, and waits until it votes. It keeps trying until ctx ends.
func (c *Cluster) Add(ctx context.Context) (*Node, error) { return c.add(ctx, "voter", member) }

// AddObserver is [Cluster.Add] for an observer, which [Cluster.Members] does not list.
func (c *Cluster) AddObserver(ctx context.Context) (*Node, error) {
	return c.add(ctx, "observer", outside)
}

func (c *Cluster) add(ctx context.Context, role string, stage int32) (*Node, error) {
	n, err := c.newNode()
	if err != nil {
		return nil, err
	}
	err = c.atSomeMember(ctx, func(m *Node) (err error) {
		n.invitation, err = c.operate(ctx, m, "invite", "--role", role)
		return err
	})
	if err != nil {
		return nil, err
	}
	n.become(joining)
	err = Await(ctx, func() error {
		if st, err := n.Status(context.WithoutCancel(ctx)); err != nil || !st.Ready || st.Role != role && !slices.Contains(st.Voters, n.ID) {
			return fmt.Errorf("%s has not joined as %s (role %q, %s): see %s", n.Name, role, st.Role, st.Unready, n.logFile())
		}
		return nil
	})
	if err == nil {
		n.become(stage)
	}
	return n, err
}

// Twin starts a second process with a copy of a node's data, on another host with the same
// address. The switch sends it packets only under a rule that redirects them.
func (c *Cluster) Twin(of *Node) (*Node, error) {
	c.mu.Lock()
	n := c.newHost()
	err := errors.Join(c.connect(n, of.Port), os.MkdirAll(filepath.Dir(n.Dir), 0o700))
	c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	n.ID, n.listen = of.ID, of.listen
	n.MarkFaulty()
	resume := of.Pause()
	out, err := exec.Command("cp", "-a", of.Dir, n.Dir).CombinedOutput()
	if resume(); err != nil {
		return nil, fmt.Errorf("cp: %w: %s", err, out)
	}
	c.watching.Go(func() { c.watch(n) })
	n.become(outside)
	return n, nil
}

// Remove has the operator remove a member, and waits until the others have attested
// the log without it. It keeps trying until ctx ends.
func (c *Cluster) Remove(ctx context.Context, n *Node) error {
	n.become(leaving)
	defer n.become(removed)
	var size uint64 // of a log that holds the removal
	err := c.atSomeMember(ctx, func(m *Node) error {
		out, err := c.operate(ctx, m, "remove", n.ID)
		if err != nil && !strings.Contains(out, n.ID+" has been removed") { // by an attempt whose answer was lost
			return err
		}
		st, err := m.Status(ctx)
		size = st.DecisionLog.Size
		return err
	})
	if err != nil {
		return err
	}
	return c.atSomeMember(ctx, func(m *Node) error {
		if s := m.sample.Load(); s == nil || s.Attested.Size <= size {
			return fmt.Errorf("nothing has been attested since the removal of %s", n.Name)
		}
		return nil
	})
}

// atSomeMember tries the members in turn until one attempt succeeds.
func (c *Cluster) atSomeMember(ctx context.Context, attempt func(*Node) error) (err error) {
	for turn := 0; ; turn++ {
		members := c.Members()
		if failed := attempt(members[turn%len(members)]); failed == nil || err == nil || ctx.Err() == nil {
			err = failed
		}
		if err == nil || !Sleep(ctx, 250*time.Millisecond) {
			return err
		}
	}
}

// operate runs one of the operator's commands on a member's host. It returns what
// the command printed, to standard error if it failed.
func (c *Cluster) operate(ctx context.Context, at *Node, args ...string) (string, error) {
	var out, complaint strings.Builder
	cmd := exec.CommandContext(ctx, c.Binary, append(args, "--as", c.operatorFile(), "--node", at.URL, "--timeout", "5s")...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = c.workspace.Dir, []string{}, &out, &complaint
	err := at.Host.Start(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return complaint.String(), fmt.Errorf("deliberd %s at %s: %w: %s", args[0], at.Name, err, &complaint)
	}
	return strings.TrimSpace(out.String()), nil
}
