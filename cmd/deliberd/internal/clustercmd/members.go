package clustercmd

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/membership"
)

// Invited is what invite tells.
type Invited struct {
	Invitation string                    `json:"invitation"` // a secret: hand it over safely
	State      membership.InvitationView `json:"state"`

	addrs []string // in it
}

func (a *app) inviteCommand() *cobra.Command {
	var body membership.Invite
	var file cli.SecretFile
	var expires time.Duration
	var addrs []string
	cmd := &cobra.Command{
		Use:         "invite",
		Annotations: map[string]string{cli.MethodNote: string(membership.KindInvite)},
		Short:       "Create a single-use invitation for a new node",
		Long: `Create a single-use invitation for a new node (operators only). The printed line
contains a secret, so send it to the node's operator over a secure channel.

In a cluster with several operators, an invitation for a voter becomes usable once
enough operators have approved it. So does one for an observer, if you own no voter.
A node that you invite for another operator counts as yours until that one confirms it.

With --replace, the new node takes a voter's seat once it has caught up, and that voter
is removed in the same step. The seat keeps its operator, unless --operator names another.
` + votersRule,
		Example: "  deliberd invite --role voter --expires 24h --out invitation.txt --as ops\n" +
			"  deliberd invite --replace RCyrCAAS --out invitation.txt --as ops # the short ID from deliberd peers",
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if expires < time.Millisecond || expires.Milliseconds() > membership.MaxExpiryMS {
				return cli.Usage("--expires is %s; an invitation can be used for 7 days (168h) at most", expires)
			}
			body.ExpiresInMS = expires.Milliseconds()
			earlier, err := file.Earlier()
			if err != nil {
				return err
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				if earlier != "" {
					return a.ReuseInvitation(ctx, c, file, earlier, body)
				}
				out, err := a.invite(ctx, c, body, addrs)
				if err != nil {
					return err
				}
				a.warnLoopback(out.addrs, "the invitation can be used on this machine only: it names loopback addresses; have members announce others, or name them with --addr")
				if out.State.State != membership.Open {
					fmt.Fprintf(a.Err, "not open yet: other operators run `deliberd approve %s`\n", out.State.Change)
				}
				if file.Path != "" {
					if err := cli.WriteSecret(file.Path, out.Invitation); err != nil {
						return err
					}
				}
				fmt.Fprintln(a.Err, "note: whoever runs the node can read all that the cluster holds, private messages in Coalitions included")
				if file.Path != "" {
					return a.Show(out.State, func(w io.Writer) {
						cli.Facts(w, "wrote", file.Path, "role", string(out.State.Role), "replaces", out.State.Replaces,
							"expires", cli.Stamp(out.State.ExpiresMS))
					})
				}
				return a.Show(out, func(w io.Writer) { fmt.Fprintln(w, out.Invitation) })
			})
		},
	}
	f := cmd.Flags()
	f.StringVar((*string)(&body.Role), "role", "voter", "role of the new node: voter or observer")
	file.Flags(f, "invitation")
	f.StringVar(&body.Operator, "operator", "", "operator that will own the node (default: the replaced voter's, or else the inviter)")
	f.StringVar(&body.Replaces, "replace", "", "ID of a voter whose seat the new node takes")
	f.DurationVar(&expires, "expires", 24*time.Hour, "how long the invitation is valid, at most 168h (7 days)")
	f.StringSliceVar(&addrs, "addr", nil, "member addresses to include in the invitation, as multiaddrs with /p2p/ID (default: those the cluster knows)")
	cmd.AddCommand(a.uninviteCommand(), a.invitationsCommand())
	unsent := func([]string) (membership.Invite, error) { // with a key that is thrown away
		key, err := sign.NewKey(rand.Reader)
		b := body
		b.Key, b.ExpiresInMS = key.Public().X(), expires.Milliseconds()
		return b, err
	}
	return a.withPreview(cmd, stepOf(membership.KindInvite, unsent), func([]string) (p membership.PreviewParams) {
		if body.Role == membership.RoleVoter {
			p.What, p.Operator, p.Subject = "invite", body.Operator, body.Replaces
		}
		return p
	})
}

func (a *app) invitationsCommand() *cobra.Command {
	var p membership.InvitationsParams
	cmd := cli.Asks(a.App, membership.QueryInvitations, "list", "  deliberd invite list --state open --as ops",
		func([]string) (membership.InvitationsParams, error) { return p, nil },
		func(list membership.InvitationsAnswer) {
			var rows [][]string
			for _, i := range list.Invitations {
				role := string(i.Role) + cli.Yes(i.Replaces != "", ", replaces "+cli.ShortID(i.Replaces))
				rows = append(rows, []string{i.Key, role, i.Operator, i.By, strings.ReplaceAll(string(i.State), "_", " "), cli.Stamp(i.ExpiresMS), i.Node})
			}
			cli.Table(a.Out, "no invitations", []string{"KEY", "ROLE", "OPERATOR", "INVITED BY", "STATE", "EXPIRES", "USED BY"}, rows)
		})
	cmd.Flags().StringVar((*string)(&p.State), "state", "", "filter by state: open, pending_approval, used, expired or withdrawn")
	return cmd
}

func (a *app) uninviteCommand() *cobra.Command {
	const use, example = "withdraw INVITATION", "  deliberd invite withdraw @invitation.txt --as ops\n  deliberd invite withdraw KEY --as ops # KEY from deliberd invite list"
	withdrawn := func(key string) { fmt.Fprintf(a.Out, "withdrawn: nobody can join by %s\n", key) }
	cmd := cli.Does(a.App, membership.KindUninvite, use, example, a.invitationNamed, func(i membership.InvitationView) { withdrawn(i.Key) })
	byQuorum := cli.Does(a.App, membership.KindRevokeInvitation, use, example, a.invitationNamed, func(p membership.Proposal) {
		if p.Done {
			withdrawn(p.Subject)
			return
		}
		a.printProposed(p)
	})
	propose := cmd.Flags().Bool("propose", false, "ask a quorum of the operators to withdraw another operator's invitation")
	cmd.Annotations[cli.MethodNote] += " " + string(membership.KindRevokeInvitation)
	own := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if *propose {
			return byQuorum.RunE(cmd, given)
		}
		return own(cmd, given)
	}
	return cmd
}

// invitationNamed reads an invitation, or its key as invite list shows it.
func (a *app) invitationNamed(given []string) (membership.Uninvite, error) {
	line, err := a.TokenValue("INVITATION", given[0])
	if err != nil {
		return membership.Uninvite{}, err
	}
	if key, err := sign.ParseX(line); err == nil {
		return membership.Uninvite{Key: key.X()}, nil
	}
	i, err := membership.ParseInvitation(line)
	if err != nil {
		return membership.Uninvite{}, err
	}
	key, err := i.Key()
	return membership.Uninvite{Key: key.Public().X()}, err
}

func (a *app) invite(ctx context.Context, c *client.Client, body membership.Invite, addrs []string) (Invited, error) {
	if err := checkGivenAddrs(addrs); err != nil {
		return Invited{}, err
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return Invited{}, err
	}
	if len(addrs) == 0 {
		if addrs, err = a.memberAddrs(ctx); err != nil {
			return Invited{}, err
		}
	}
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		return Invited{}, err
	}
	body.Key = key.Public().X()
	if err := body.Prove(cluster, c.Me().ID, key); err != nil {
		return Invited{}, err
	}
	state, _, err := client.Do(ctx, c, membership.KindInvite, body)
	if err != nil {
		return Invited{}, err
	}
	out := Invited{State: state, addrs: addrs}
	out.Invitation = membership.Invitation{Genesis: cluster, Seed: base64.RawURLEncoding.EncodeToString(key.Seed()),
		Role: body.Role, ExpiresMS: out.State.ExpiresMS, Addrs: addrs}.Encode()
	return out, nil
}

// unsignedFlag lets a voter be removed without signatures of the log.
func unsignedFlag(cmd *cobra.Command, unsigned *bool) {
	cmd.Flags().BoolVar(unsigned, "unsigned", false, "remove a voter even if too few voters are signing the log; attestation then stops, and no node can join")
}

// unsignedToo is the flag that other operators must give as well, if this command has it.
func (a *app) unsignedToo() string {
	if a.Unsigned {
		return " --unsigned"
	}
	return ""
}

func (a *app) removeCommand() *cobra.Command {
	body := func(given []string) (membership.Remove, error) {
		return membership.Remove{Node: given[0], Unsigned: a.Unsigned}, nil
	}
	cmd := cli.Does(a.App, membership.KindRemove, "remove NODE", "  deliberd remove RCyrCAAS --as ops # the short ID from deliberd peers, or the full ID",
		body,
		func(r membership.RemoveAnswer) {
			if r.Done {
				fmt.Fprintf(a.Out, "removed %s\n", r.Node)
				return
			}
			fmt.Fprintf(a.Out, "asked to remove %s: %d of %d voters' operators\n", r.Node, r.Weight, r.Needed)
			fmt.Fprintf(a.Out, "next, other operators: deliberd approve %s%s\n", r.Change, a.unsignedToo())
		})
	cmd.Long = `Remove a node permanently. Removing a voter, or any node of another operator, needs
the approval of enough operators. You can remove your own joining nodes and observers
without approval. To exchange a voter for a new node, use "deliberd invite --replace".

A voter can be removed only while enough voters are running to sign the change, so
bring failed voters back first. If they are permanently lost, use "deliberd recover".
` + votersRule
	unsignedFlag(cmd, &a.Unsigned)
	return a.withPreview(cmd, stepOf(membership.KindRemove, body), func(given []string) membership.PreviewParams {
		return membership.PreviewParams{What: "remove", Subject: given[0]}
	})
}

func (a *app) renewCommand() *cobra.Command {
	cmd := cli.Does(a.App, membership.KindRenew, "renew NODE", "  deliberd renew RCyrCAAS --as ops",
		func(given []string) (membership.Renew, error) { return membership.Renew{Node: given[0]}, nil },
		func(p membership.Proposal) {
			if p.Done {
				fmt.Fprintf(a.Out, "%s signs with a new attestation key\n", p.Subject)
				return
			}
			a.printWaiting(p.Change, p.Standing)
		})
	cmd.Long = `Let a voter sign again after its data directory was restored from a copy, or its
attest/ directory was lost. The cluster begins a new epoch with the same voters and
new attestation keys, so the voter cannot contradict what it signed before.

The voter must be running, and a quorum of the voters must still sign.`
	return cmd
}

func (a *app) upgradeCommand() *cobra.Command {
	var without []string
	body := func(given []string) (membership.Upgrade, error) {
		version, err := versionOf(given[0])
		return membership.Upgrade{Version: version, Without: without}, err
	}
	cmd := cli.Does(a.App, membership.KindUpgrade, "upgrade [VERSION]", fmt.Sprintf("  deliberd upgrade\n  deliberd upgrade %d --as ops", fsm.Version),
		body,
		func(u membership.UpgradeAnswer) {
			if u.Done {
				fmt.Fprintf(a.Out, "the state machine has version %d\n", u.Version)
				return
			}
			fmt.Fprintf(a.Out, "asked for version %d%s\n", u.Version, cli.Yes(u.Replaces != "", ", in place of request "+u.Replaces))
			a.printWaiting(u.Change, u.Standing)
		}, cli.UpgradedAlready)
	cmd.Long = `Upgrade the cluster to a later state-machine version. First install the new build on
each node in turn. The upgrade takes effect once enough operators have approved it
and every voter's build supports the version. It is refused if no voter's does.

Without VERSION, upgrade the local node: restart it with this program, and switch it to
the latest version. If its keys are only in a browser, that browser makes the switch.

In a cluster of several operators, the command first lists the grants that will count
for less. --dry-run shows that and sends nothing.

--without proceeds without waiting for an unresponsive voter. That voter stops until
it runs a build that supports the version.

A request expires after 7 days. An operator can replace or withdraw its own request.
The other operators' approvals then stay.`
	cmd.Flags().StringSliceVar(&without, "without", nil, "node IDs of voters not to wait for")
	cmd.AddCommand(cli.Does(a.App, membership.KindWithdraw, "withdraw VERSION", fmt.Sprintf("  deliberd upgrade withdraw %d --as ops", fsm.Version),
		func(given []string) (membership.Withdraw, error) {
			version, err := versionOf(given[0])
			return membership.Withdraw{Version: version}, err
		},
		func(w membership.ExpiredData) {
			if w.Remains {
				fmt.Fprintf(a.Out, "withdrew your request; other operators still ask for version %s\n", w.Subject)
				return
			}
			fmt.Fprintf(a.Out, "withdrawn: nobody waits for version %s\n", w.Subject)
		}))
	return a.orLocalUpgrade(a.withPreview(cmd, stepOf(membership.KindUpgrade, body), func(given []string) membership.PreviewParams {
		version, _ := versionOf(given[0]) // the command itself refuses what is no version
		return membership.PreviewParams{What: "upgrade", Subject: cli.Number(version)}
	}))
}

func versionOf(text string) (uint64, error) {
	version, err := input.Uint(text, 53)
	if err != nil {
		return 0, cli.Usage("VERSION is %q, not a whole number", text)
	}
	return version, nil
}
