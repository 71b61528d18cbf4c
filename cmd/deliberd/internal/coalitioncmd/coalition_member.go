package coalitioncmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
)

func (a *app) coalitionJoin() *cobra.Command {
	var roles []string
	var way linkParts
	cmd := &cobra.Command{
		Use:   "join [LINK]",
		Short: "Join a Coalition with an invitation or a short code",
		Long: `Join a Coalition with an invitation link, or a file that contains one. The command
generates keys for the agent and its owner in the membership directory (--in), and
pins the host's key.

Other hosts hand out a link whose fragment is the invitation, or a bare invitation.
Give a bare one in place of LINK, with the host's --card or --node. These, like a
short code (--code), do not identify the host: unless you add --host-key, the key
that the host presents is trusted without verification. If the command is
interrupted, run it again to resume.`,
		Example: `  deliberd coalition join "https://node.example:7700/.well-known/agent-card.json#invitation=…&check=…"
  deliberd coalition join "https://host.example/join#INVITATION"
  deliberd coalition join --card https://host.example/.well-known/agent-card.json --host-key KEY -- INVITATION
  deliberd coalition join --code K7QM-2XWP --node https://node.example:7700`,
		Args: cli.Maybe("LINK"),
		RunE: func(cmd *cobra.Command, given []string) error {
			link, err := a.linkOf(cmd, given, way)
			if err != nil {
				return err
			}
			cfg, err := a.memberConfig(cmd, nil)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			m, err := member.Join(ctx, cfg, link, roles...)
			if no := (*coalition.Refusal)(nil); errors.As(err, &no) && no.Code == coalition.NotAuthorized {
				return cli.Advise(err, "name a role of the charter with --role; whoever invited you knows them")
			}
			if err != nil {
				return a.keepProof(cfg.Dir, err)
			}
			defer m.Close()
			skills := a.remember(ctx, m)
			return a.Show(map[string]any{"coalition_id": m.Coalition(), "participant": m.Participant(), "agent_key": m.Key(), "folder": cfg.Dir}, func(w io.Writer) {
				cli.Facts(w, "joined", m.Coalition(), "as", m.Participant(), "directory", cfg.Dir)
				if len(skills) > 0 {
					fmt.Fprintf(w, "skills and lessons: %d; deliberd coalition skills prints them\n", len(skills))
				}
				next := "deliberd coalition accept"
				if cmd.Flags().Changed("in") {
					next += " --in " + cfg.Dir
				}
				fmt.Fprintln(w, "next:", next)
			})
		},
	}
	cmd.Flags().StringSliceVar(&roles, "role", []string{"member"}, "roles to request")
	cmd.Flags().StringVar(&way.code, "code", "", "short code to join with, instead of LINK")
	cmd.Flags().StringVar(&way.card, "card", "", "URL of the host's agent card, for a bare invitation or a short code (default: the card of the first --node)")
	cmd.Flags().StringVar(&way.hostKey, "host-key", "", "the host's public key to pin: its JWK, or the JWK's x")
	return cmd
}

// linkIn finds a link in a text such as what "deliberd coalition create" prints.
var linkIn = lazyregexp.New(`https?://[^\s"'<>]+#[^\s"'<>]+`)

// invitationIn is a link, or what a file of this name holds, with or without @.
func invitationIn(given string) (string, error) {
	if strings.Contains(given, "://") {
		return given, nil
	}
	name := strings.TrimPrefix(given, "@")
	if _, err := os.Stat(name); err != nil && name == given {
		return given, nil // what it is instead, the parser says
	}
	f, err := input.Read(name, input.MaxValue)
	if err != nil {
		return "", err
	}
	switch links := linkIn.FindAllString(f.WithWholeLinks(), -1); len(links) {
	case 0:
		return "", cli.Usage("%s holds no invitation", name)
	case 1:
		return links[0], nil
	}
	return "", &cli.UsageError{Message: name + " holds several invitations", Fix: "paste the link that is for you, in quotes"}
}

func (a *app) coalitionAccept() *cobra.Command {
	var agreed bool
	cmd := &cobra.Command{
		Use:   "accept",
		Short: "Accept the charter, which is required before offers and commitments count",
		Long: `Accept the Coalition's charter. Your offers and commitments count only after you
accept it, and you must accept each new revision.

The command prompts the owner and signs with the owner's key. --yes skips the
prompt; no other decision can be made without one.`,
		Example: "  deliberd coalition accept",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !agreed {
				return a.decided(cmd, "")
			}
			change := func(cfg *member.Config) (err error) {
				*cfg, err = a.memberConfig(cmd, func(_ context.Context, q member.Question) (member.Reply, error) {
					if q.Subject.Kind != coalition.SubjectCharter {
						return member.Undecided, nil
					}
					if !a.JSON {
						fmt.Fprintf(a.Err, "accepted with --yes:\n  %s\n", strings.Join(q.Lines(), "\n  "))
					}
					return member.Yes, nil
				})
				return err
			}
			return a.member(cmd, false, change, func(ctx context.Context, m *member.Member) error {
				at, err := m.AcceptCharter(ctx)
				return a.sent("answered", at, err)
			})
		},
	}
	cmd.Flags().BoolVar(&agreed, "yes", false, "accept without a prompt; the owner has already read the charter")
	return cmd
}

// sent tells what became of something that a member sent.
func (a *app) sent(what string, at member.Accepted, err error) error {
	if err != nil {
		return err
	}
	return a.Show(at, func(w io.Writer) { cli.Facts(w, what, at.EventID, "entry", cli.Number(at.Seq)) })
}

// sends makes a command that sends one message.
func (a *app) sends(use, short, example string, body func(given []string) (any, error)) *cobra.Command {
	var only []string
	cmd := &cobra.Command{
		Use: use, Short: short, Example: example, Args: cli.Args(strings.Fields(use)[1:]...),
		RunE: func(cmd *cobra.Command, given []string) error {
			b, err := body(given)
			if err != nil {
				return err
			}
			return a.member(cmd, true, nil, func(ctx context.Context, m *member.Member) error {
				_, at, err := sendAboutTask(ctx, m, b, only...)
				return a.sent("accepted", at, Explain(ctx, m, b, only, err))
			})
		},
	}
	cmd.Flags().StringSliceVar(&only, "only", nil, "show the message only to these participants (default: all members)")
	return cmd
}

// sendAboutTask is [member.Member.Repeat]. A message about a task for some roles only, as a pack's
// template can be, goes to those roles.
func sendAboutTask(ctx context.Context, m *member.Member, body any, only ...string) (any, member.Accepted, error) {
	said, at, err := m.Repeat(ctx, body, only...)
	if no, ok := errors.AsType[*coalition.Refusal](err); !ok || no.Code != coalition.ScopeViolation || len(only) > 0 {
		return said, at, err
	}
	if v, failed := m.View(ctx); failed == nil {
		if t := v.Task(taskOf(body)); t != nil && t.Scope.Audience == coalition.Roles {
			return m.RepeatScoped(ctx, t.Scope, body)
		}
	}
	return said, at, err
}

func (a *app) coalitionSay() *cobra.Command {
	b := coalition.Say{}
	cmd := a.sends("say TEXT", "Send a message to all members or to one participant", `  deliberd coalition say "Wednesday is hard for me" --intent caveat`, func(given []string) (any, error) {
		b.Text = given[0]
		return b, nil
	})
	cmd.Flags().StringVar(&b.To, "to", "room", "addressee: room (all members) or a participant; others still see the message unless you use --only")
	cmd.Flags().StringVar(&b.Intent, "intent", "answer", "intent of the message: ask, answer, trade, caveat, agree or disagree")
	flags.Keywords(cmd.Flags(), "intent", "ask", "answer", "trade", "caveat", "agree", "disagree")
	cmd.Flags().StringVar(&b.Re, "re", "", "ID of the event that the message replies to")
	return cmd
}

func (a *app) coalitionOffer() *cobra.Command {
	b := coalition.Offer{}
	var life time.Duration
	var ext string
	cmd := a.sends("offer TASK", "Offer to do a task", "  deliberd coalition offer cook --minutes 90 --money 1200 --effort medium", func(given []string) (any, error) {
		b.Target.ID = given[0]
		b.ValidUntil = time.Now().Add(life).UTC().Format(time.RFC3339)
		var err error
		if ext != "" {
			b.Ext, err = a.JSONValue("--ext", ext, false)
		}
		return b, err
	})
	f := cmd.Flags()
	f.StringVar(&ext, "ext", "", "fields that the Coalition's pack adds to offers, as a JSON object or @FILE")
	f.Uint64Var(&b.Cost.Minutes, "minutes", 0, "time cost, in minutes")
	f.Uint64Var(&b.Cost.Money, "money", 0, "monetary cost, in minor units such as cents")
	f.StringVar(&b.Cost.Effort, "effort", "low", "effort: low, medium or high")
	flags.Keywords(f, "effort", "low", "medium", "high")
	f.Uint64Var(&b.Capacity, "capacity", 1, "maximum number of tasks that the offer can win")
	f.DurationVar(&life, "for", 24*time.Hour, "how long the offer is valid")
	return cmd
}

func (a *app) coalitionDecide() *cobra.Command {
	var option string
	cmd := &cobra.Command{
		Use:   "decide ID",
		Short: "Ask the owner to decide on a plan, a tension or another question",
		Long: `Prompt the owner for yes or no, and sign the answer with the owner's key. The
answer applies only to the current revision of the question.

"deliberd coalition show" lists the questions with their IDs and names. For a
tension, --option selects the option that the owner decides on.`,
		Example: "  deliberd coalition decide plan\n  deliberd coalition decide \"plan 2\"\n  deliberd coalition decide tension --option a",
		Args:    cli.Args("ID"),
		RunE: func(cmd *cobra.Command, given []string) error {
			var options []string
			if option != "" {
				options = []string{option}
			}
			return a.decided(cmd, given[0], options...)
		},
	}
	cmd.Flags().StringVar(&option, "option", "", "for a tension: ID of the option to decide on")
	return cmd
}

func (a *app) coalitionCommit() *cobra.Command {
	var withdraw string
	cmd := &cobra.Command{
		Use:   "commit TASK",
		Short: "Commit to a task assigned to you by a decided plan; the owner must then approve",
		Example: `  deliberd coalition commit cook
  deliberd coalition commit cook --withdraw cook`,
		Args: cli.Args("TASK"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.member(cmd, true, nil, func(ctx context.Context, m *member.Member) error {
				c, err := commitment(ctx, m, given[0], withdraw)
				if err != nil {
					return err
				}
				said, at, err := sendAboutTask(ctx, m, c)
				if err != nil {
					return Explain(ctx, m, c, nil, err)
				}
				c = said.(coalition.Commit)
				return a.Show(c, func(w io.Writer) {
					cli.Facts(w, c.Status, c.CommitmentID, "entry", cli.Number(at.Seq))
					if withdraw == "" {
						fmt.Fprintf(w, "next, the owner: deliberd coalition approve %s\n", c.CommitmentID)
					}
				})
			})
		},
	}
	cmd.Flags().StringVar(&withdraw, "withdraw", "", "withdraw the commitment with this ID instead")
	return cmd
}

// commitment is a new one, or the withdrawal of an old one at its revision.
func commitment(ctx context.Context, m *member.Member, task, old string) (coalition.Commit, error) {
	if old == "" {
		return coalition.Commit{CommitmentID: ulid.Make().String(), TaskID: task, Status: "pending"}, nil
	}
	v, err := m.View(ctx)
	for _, q := range v.Questions {
		if q.Subject.ID == old && q.Subject.Kind == coalition.SubjectCommitment {
			return coalition.Commit{CommitmentID: old, TaskID: task, Status: "withdrawn", Revision: q.Subject.Revision}, err
		}
	}
	return coalition.Commit{}, errors.Join(err, cli.Usage("%s is no commitment of this member", old))
}

func (a *app) coalitionApprove() *cobra.Command {
	return &cobra.Command{
		Use:     "approve COMMITMENT",
		Short:   "Ask the owner to approve a commitment, and sign the answer",
		Example: "  deliberd coalition approve cook",
		Args:    cli.Args("COMMITMENT"),
		RunE:    func(cmd *cobra.Command, given []string) error { return a.decided(cmd, given[0]) },
	}
}

func (a *app) coalitionDone() *cobra.Command {
	var evidence []string
	cmd := a.sends("done TASK", "Report a task as done", "  deliberd coalition done cook --evidence photo:IMG_17:p2", func(given []string) (any, error) {
		d := coalition.Done{TaskID: given[0]}
		for _, e := range evidence {
			parts := strings.SplitN(e, ":", 3)
			if len(parts) != 3 {
				return nil, cli.Usage("--evidence is %q, not KIND:REF:VERIFIED-BY", e)
			}
			d.Evidence = append(d.Evidence, coalition.Evidence{Kind: parts[0], Ref: parts[1], VerifiedBy: parts[2]})
		}
		return d, nil
	})
	cmd.Flags().StringArrayVar(&evidence, "evidence", nil, "evidence of completion, as KIND:REF:VERIFIED-BY (repeatable)")
	return cmd
}

func (a *app) coalitionLeave() *cobra.Command {
	return a.sends("leave", "Leave the Coalition permanently; no reason is sent", "  deliberd coalition leave", func([]string) (any, error) { return coalition.Leave{}, nil })
}

// member opens the membership in --in and runs f with the time limit of the command
// line, or without one if it follows events.
func (a *app) member(cmd *cobra.Command, limited bool, change func(*member.Config) error, f func(context.Context, *member.Member) error) error {
	cfg, err := a.memberConfig(cmd, nil)
	if err == nil && change != nil {
		err = change(&cfg)
	}
	if err != nil {
		return err
	}
	m, err := member.Open(cfg)
	if err != nil {
		return err
	}
	defer m.Close()
	ctx := cmd.Context()
	if limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, a.Timeout)
		defer cancel()
	}
	if err := m.Resume(ctx); err != nil {
		return a.keepProof(cfg.Dir, err)
	}
	err = f(ctx, m)
	a.tellResent(m)
	return a.keepProof(cfg.Dir, err)
}

// tellResent says what earlier commands have left to be sent, so that nobody does it
// again.
func (a *app) tellResent(m *member.Member) {
	for _, r := range m.Resent() {
		what := strings.TrimPrefix(string(r.Message.Type), "coalition.")
		switch {
		case a.JSONErrors():
		case r.Refused != nil:
			fmt.Fprintf(a.Err, "sent first: the %s of an earlier command; it was refused (%s)\n", what, r.Refused.Code)
		default:
			fmt.Fprintf(a.Err, "sent first: the %s of an earlier command, now entry %d; do not repeat it\n", what, r.Seq)
		}
	}
}

// memberConfig is a membership's configuration. Its owner is asked at the terminal,
// unless ask says otherwise.
func (a *app) memberConfig(cmd *cobra.Command, ask member.Ask) (member.Config, error) {
	dir, err := cmd.Flags().GetString("in")
	if err != nil {
		return member.Config{}, err
	}
	key, err := member.OwnerKey(filepath.Join(dir, "owner.json"))
	if err != nil {
		return member.Config{}, err
	}
	if ask == nil {
		ask = member.Terminal(a.In, a.Err)
	}
	cfg := member.Config{Dir: dir, Owner: member.NewOwner(key, ask)}
	if cmd.Flags().Changed("node") { // those of the settings may belong to another cluster
		cfg.Nodes = a.Cfg.Node
	}
	cfg.HTTP, err = a.HTTP()
	return cfg, err
}

// keepProof writes down what a host signed that broke its word.
func (a *app) keepProof(dir string, err error) error {
	var b *member.Breach
	if !errors.As(err, &b) || len(b.Proof.Said) == 0 {
		return err
	}
	text, bad := json.Marshal(b.Proof)
	return errors.Join(err, bad, os.WriteFile(filepath.Join(dir, fmt.Sprintf("proof-%d.json", b.Seq)), text, 0o600))
}
