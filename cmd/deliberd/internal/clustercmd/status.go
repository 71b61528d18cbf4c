package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func (a *app) statusCommand() *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:         "status",
		Annotations: map[string]string{cli.MethodNote: "node.status"},
		Short:       "Show the status of nodes and their view of the cluster; needs no identity",
		Long: `Show the status of each node in --node (or the configuration) and its view of the
cluster. The command fails only if no node responds. With several nodes, --json prints
a list of {node, status} and {node, error} objects.

With --wait, the command first waits until each of these nodes responds and is ready,
and fails if one is not by then. A node that joins as a voter must also have become one.`,
		Example: "  deliberd status\n  deliberd status --wait 1m\n  deliberd status --node http://127.0.0.1:7700,http://127.0.0.1:7710 --json",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return cli.Usage("--wait is %s; use a duration such as 1m", wait)
			}
			read := a.statuses
			if wait > 0 {
				read = func(ctx context.Context) ([]nodeStatus, error) { return a.readyStatuses(ctx, wait) }
			}
			all, err := read(cmd.Context())
			if err != nil {
				return err
			}
			for _, s := range all {
				if s.Status != nil {
					a.WarnIfOutdated(s.Node, *s.Status)
				}
			}
			if len(all) == 1 {
				return a.Show(all[0].Status, func(w io.Writer) { printStatus(w, *all[0].Status) })
			}
			return a.Show(all, func(w io.Writer) { printStatuses(w, all) })
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait up to this long until the nodes respond and are ready")
	return cmd
}

// nodeStatus is what one node answered, or why it did not.
type nodeStatus struct {
	Node   string         `json:"node"` // URL
	Status *client.Status `json:"status,omitempty"`
	Error  *client.Error  `json:"error,omitempty"`
}

// statuses asks all nodes at once; it errs when none answers.
func (a *app) statuses(ctx context.Context) ([]nodeStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	all, errs := make([]nodeStatus, len(a.Cfg.Node)), make([]error, len(a.Cfg.Node))
	var wg sync.WaitGroup
	for i, url := range a.Cfg.Node {
		wg.Go(func() {
			all[i].Node = url
			c, err := a.DialTo([]string{url}, true)
			if err == nil {
				var st client.Status
				if st, err = c.Status(ctx); err == nil {
					all[i].Status = &st
					return
				}
			}
			all[i].Error, errs[i] = a.DescribeTyped(err), err
		})
	}
	wg.Wait()
	for _, s := range all {
		if s.Error == nil {
			return all, nil
		}
	}
	if len(errs) == 0 {
		_, err := client.New(nil)
		return nil, err
	}
	return nil, errs[0]
}

func printStatuses(w io.Writer, all []nodeStatus) {
	for i, s := range all {
		if i > 0 {
			fmt.Fprintln(w)
		}
		if s.Error != nil {
			cli.Facts(w, "at", s.Node, "error", fmt.Sprintf("%s (%s)", strings.TrimSuffix(s.Error.Message, "."), s.Error.Code))
			continue
		}
		fmt.Fprintf(w, "at %s\n", s.Node)
		printStatus(w, *s.Status)
	}
}

// attestWorth is the lag of signatures that is worth a word, in ms.
const attestWorth = 2000

func printStatus(w io.Writer, st client.Status) {
	ready := "yes"
	if !st.Ready {
		ready = "no: " + cmp.Or(st.Unready, "it does not say why")
	}
	guilty, clock, attested, diverged := "", "", "nothing yet", ""
	if log := st.Attested; log != nil {
		attested = fmt.Sprintf("size %d, by the voters of epoch %d", log.Size, log.Epoch)
		if log.LagMS >= attestWorth {
			attested += fmt.Sprintf("; for %v nothing more has been signed", (time.Duration(log.LagMS) * time.Millisecond).Round(time.Second))
		}
	}
	if len(st.Diverged) > 0 {
		diverged = strings.Join(st.Diverged, " ") + " signed another log than this node's; compare their logs"
	}
	var copied []string
	if len(st.Guilty) > 0 {
		guilty = strings.Join(st.Guilty, " ") + "; `deliberd guilt` lists the proofs"
	}
	for _, c := range st.Copied {
		copied = append(copied, fmt.Sprintf("%s: two processes run under one identity, since %s, last seen %s; stop the one that was copied",
			c.NodeID, cli.Stamp(machine.Stamp(c.SinceMS)), cli.Stamp(machine.Stamp(c.LastMS))))
	}
	if off := time.Duration(st.ClockAheadMS) * time.Millisecond; off.Abs() >= clockWorth {
		clock = fmt.Sprintf("%v %s the median of the voters'", off.Abs(), map[bool]string{true: "ahead of", false: "behind"}[off > 0])
	}
	cli.Facts(w,
		"node", st.NodeID, "cluster", st.ClusterID, "role", st.Role, "leader", st.Leader, "ready", ready,
		"voters", votersText(len(st.Voters), st.MayFail, st.BrokenLinks...),
		"term", cli.Number(st.Term), "generation", cli.Number(st.Generation), "epoch", cli.Number(st.Epoch),
		"equivocated", guilty, "copied", strings.Join(copied, "; "), "applied index", cli.Number(st.AppliedIndex), "decision log", fmt.Sprintf("size %d, root %s", st.DecisionLog.Size, st.DecisionLog.Root),
		"attested", attested, "last reset", resetText(st.Attested), "cut off", cutOffText(st.CutOff), "diverged", diverged, "damaged", st.Damaged,
		"disk free", diskText(st.DiskFree, st.DiskFull), "clock", clock, "version", st.Version)
	for _, u := range st.Unconfirmed {
		fmt.Fprintf(w, "\nunconfirmed: %s\n    try: %s\n", cli.Visible(health.UnconfirmedText(u, st.ByzantineTolerance)), cli.Visible(health.ConfirmFix(u)))
	}
	for _, p := range st.Problems {
		fmt.Fprintf(w, "\nproblem: %s (%s)\n    try: %s\n", cli.Visible(p.Message), cli.Visible(p.Code), cli.Visible(p.Fix))
	}
	for _, p := range st.Warnings {
		fmt.Fprintf(w, "\nwarning: %s (%s)\n    try: %s\n", cli.Visible(p.Message), cli.Visible(p.Code), cli.Visible(p.Fix))
	}
}

func cutOffText(peers []api.CutOff) string {
	var each []string
	for _, c := range peers {
		each = append(each, fmt.Sprintf("%s until %s: %q", c.NodeID, cli.Stamp(machine.Stamp(c.UntilMS)), c.Reason))
	}
	return strings.Join(each, "; ")
}

// resetText describes the last reset that a node has seen since it started; "" without one.
func resetText(a *api.AttestedLog) string {
	if a == nil || a.LastReset == nil {
		return ""
	}
	r := a.LastReset
	text := fmt.Sprintf("%s, %s", cli.Stamp(machine.Stamp(r.AtMS)), strings.ReplaceAll(r.Ground, "_", " "))
	if r.Leader != "" {
		text += " under leader " + r.Leader
	}
	return fmt.Sprintf("%s; %d since this node started", text, a.Resets)
}

// votersText says how many voters there are, and how many of them may be down or Byzantine.
// mayFail is as in the status; without it, all voters count as working.
func votersText(n int, mayFail *int, broken ...api.Link) string {
	none := func(n int) string {
		if n == 0 {
			return "none"
		}
		return cli.Number(n)
	}
	spare := max(0, n-membership.Quorum(n))
	down := none(spare) + " may be down"
	switch {
	case mayFail == nil:
	case *mayFail < 0:
		down = fmt.Sprintf("no quorum, %d more must work", -*mayFail)
	case *mayFail < spare && len(broken) > 0:
		down = "with the broken links " + none(*mayFail) + " of the working ones may be down"
	case *mayFail < spare:
		down = fmt.Sprintf("%d failed, %s of the others may be down", spare-*mayFail, none(*mayFail))
	}
	return fmt.Sprintf("%d: %s, %s may lie", n, down, none(membership.Faults(n)))
}

// clockWorth is the least difference between clocks that is worth a line:
// below it lies what a question on its way takes.
const clockWorth = 100 * time.Millisecond

// diskText writes what a disk has free; "" when not known.
func diskText(free *uint64, full bool) string {
	if free == nil {
		return ""
	}
	return cli.Size(*free) + cli.Yes(full, " (disk_full: free some space)")
}

func (a *app) peersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:         "peers",
		Annotations: map[string]string{cli.MethodNote: "node.peers " + string(membership.QueryMembers)},
		Short:       "List the cluster's nodes and their status, as one node sees them",
		Long: `List the cluster's nodes, as the queried node sees them.

  NODE                      last 8 characters of the node ID
  ROLE, OPERATOR, ADDRESS   from the replicated state; ROLE also has the codes of a node's problems
  CONTACT                   when the queried node last heard from this node, and through which relay
  LAG, DISK FREE, VERSION   self-reported and unverified; LAG is in log entries

A node that one operator has invited for another is listed as the inviter's until the
other runs "operator confirm".

--json prints IDs and addresses in full.`,
		Example: "  deliberd peers --as ops",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				peers, err := c.Peers(ctx)
				if err != nil {
					return err
				}
				return a.Show(peers, func(w io.Writer) { printPeers(w, peers) })
			})
		},
	}
	cmd.AddCommand(a.resignCommand())
	return cmd
}

func printPeers(w io.Writer, peers []client.Peer) {
	var rows [][]string
	for _, p := range peers {
		contact := "never"
		switch {
		case p.Self:
			contact = "self"
		case p.Answers:
			contact = "now" + cli.Yes(p.Via != "", ", via "+cli.ShortID(p.Via))
		case p.Connected && p.Says == nil:
			contact = "no reply yet"
		case p.LastContactMS != 0:
			contact = "lost " + time.UnixMilli(p.LastContactMS).UTC().Format("2006-01-02 15:04Z")
		}
		operator := p.Operator + cli.Yes(p.UnconfirmedFor != "", " (unconfirmed for "+p.UnconfirmedFor+")")
		row := []string{cli.ShortID(p.NodeID), p.Role + cli.Yes(p.Leader, ", leads"), operator, contact, "", "", "", ""}
		for _, problem := range p.Problems {
			row[1] += ", " + problem.Code
		}
		if s := p.Says; s != nil && p.Answers {
			row[4], row[6] = cli.Number(s.Lag), s.Version
			if s.DiskFree != nil {
				row[5] = cli.Size(*s.DiskFree) + cli.Yes(s.DiskFull, ", full")
			}
		}
		if n := len(p.Addresses); n > 0 {
			row[7] = cli.Line(p.Addresses[0], 27) + cli.Yes(n > 1, fmt.Sprintf(" +%d", n-1))
		}
		rows = append(rows, row)
	}
	cli.Table(w, "no nodes", []string{"NODE", "ROLE", "OPERATOR", "CONTACT", "LAG", "DISK FREE", "VERSION", "ADDRESS"}, rows)
}

func (a *app) guiltCommand() *cobra.Command {
	return &cobra.Command{
		Use:         "guilt",
		Annotations: map[string]string{cli.MethodNote: "node.guilt"},
		Short:       "List a node's equivocation proofs: voters that signed conflicting messages",
		Long: `List the equivocation proofs that the queried node holds. Each consists of two
conflicting messages signed with one voter's key. There are two kinds:

  PBFT        two different votes for the same round, view and phase.
  Forked log  signatures on two conflicting heads of the decision log.

The node stores the first proof of each kind for each voter and epoch on disk, so
they survive restarts. --json prints the proofs in full. The Go packages pbft and
attest verify them against the voters of their epoch.

An honest voter equivocates only if its data directory was restored from an older
copy, or if its key is in use in two places. No voter is removed automatically:
contact the voter's operator, and remove the voter with "deliberd remove".`,
		Example: "  deliberd guilt\n  deliberd guilt --as ops --json",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				proofs, err := c.Guilt(ctx)
				if err != nil {
					return err
				}
				return a.Show(proofs, func(w io.Writer) { printGuilt(w, proofs) })
			})
		},
	}
}

func printGuilt(w io.Writer, proofs []client.Guilt) {
	var rows [][]string
	for _, g := range proofs {
		if g.Logs != nil {
			rows = append(rows, []string{g.NodeID, cli.Number(g.Logs.Larger.View.Epoch), "two logs", "", "", ""})
			continue
		}
		in, v := g.Proof.Instance, g.Proof.A
		rows = append(rows, []string{g.NodeID, cli.Number(in.Epoch), in.Purpose, in.ID, cli.Number(v.View), v.Phase.String()})
	}
	cli.Table(w, "no proof against any voter", []string{"NODE", "EPOCH", "DECISION", "ID", "VIEW", "PHASE"}, rows)
}
