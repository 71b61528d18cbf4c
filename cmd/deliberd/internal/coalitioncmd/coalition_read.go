package coalitioncmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/phrase"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/psi"
)

func (a *app) coalitionWatch() *cobra.Command {
	var vault string
	var compare []string
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Follow the Coalition's events, and answer queries from a private vault",
		Long: `Print the Coalition's events until it ends. Each event is printed once, even across
restarts of the command.

--vault names a private JSON file with the fields free, can, costs and sets. The
command uses it to answer the host's queries with yes, no or a cost, and to compare
sets with the peers that it names.

--compare starts a private set intersection with a peer, who must also be running
watch. The peer learns the common elements, or with :count only their number. You
learn the size of the peer's set.`,
		Example: "  deliberd coalition watch --vault vault.json\n  deliberd coalition watch --vault vault.json --compare 01JD0000000000000000000000:p2",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			change := func(cfg *member.Config) (err error) {
				if vault != "" {
					cfg.Vault, err = member.ReadVault(vault)
				}
				return err
			}
			return a.member(cmd, false, change, func(ctx context.Context, m *member.Member) error {
				for _, c := range compare {
					if err := begin(ctx, m, c); err != nil {
						return err
					}
				}
				names := taskNames{}
				if !a.JSON { // a restart skips the needs that it has printed before
					v, _ := m.View(ctx) // following the events reports what is wrong
					for _, t := range v.Tasks {
						names[t.ID] = t.What
					}
				}
				for e, err := range m.Events(ctx) {
					if err != nil {
						return err
					}
					if err := a.Show(e, func(w io.Writer) { showEvent(w, e, names) }); err != nil {
						return err
					}
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&vault, "vault", "", "JSON file with the owner's private data; the file itself is never sent")
	cmd.Flags().StringSliceVar(&compare, "compare", nil, "start a private set intersection: TASK:PEER or TASK:PEER:count")
	return cmd
}

// begin offers a peer to compare sets, as --compare says.
func begin(ctx context.Context, m *member.Member, what string) error {
	task, peer, ok := strings.Cut(what, ":")
	peer, count := strings.CutSuffix(peer, ":count")
	if !ok || task == "" || peer == "" {
		return cli.Usage("--compare is %q, not TASK:PEER or TASK:PEER:count", what)
	}
	reveal := psi.Overlap
	if count {
		reveal = psi.Count
	}
	return Uncompared(ctx, m, task, peer, m.Compare(ctx, task, peer, reveal))
}

// Uncompared is why a comparison could not begin.
func Uncompared(ctx context.Context, m *member.Member, task, peer string, err error) error {
	if no := (*coalition.Refusal)(nil); errors.As(err, &no) && no.Code == coalition.StageMismatch {
		return cli.Advise(err, "wait until the host has asked a member about the task, which begins its planning; whoever opened the Coalition lets it ask: deliberd coalition originate COALITION query JSON --to MEMBER")
	}
	return Explain(ctx, m, coalition.Match{TaskID: task}, []string{peer}, err)
}

// showEvent prints an event on one line. Its text is others'.
func showEvent(w io.Writer, e member.Event, names taskNames) {
	if need, ok := e.Body.(coalition.Need); ok {
		names[need.NeedID] = need.Description
	}
	fmt.Fprintf(w, "%d %s %s %s%s\n", e.Seq, member.Printable(e.From, 40), member.Printable(strings.TrimPrefix(string(e.Type), "coalition."), 40), member.Printable(gist(e), 300), names.note(taskOf(e.Body)))
	if e.Shared != nil {
		fmt.Fprintf(w, "  shared with %s: %d %s\n", member.Printable(e.Shared.Peer, 40), e.Shared.Count, member.Printable(strings.Join(e.Shared.Elements, ", "), 400))
	}
	if e.Problem != nil {
		fmt.Fprintf(w, "  not answered: %s\n", member.Printable(e.Problem.Error(), 400))
	}
}

// gist is what matters of an event to people; --json has all of it.
func gist(e member.Event) string {
	switch said := e.Body.(type) {
	case coalition.Charter:
		return fmt.Sprintf("revision %d: %s, until %s", said.Revision, said.Goal, said.Deadline)
	case coalition.Join:
		return "as " + strings.Join(said.RolesRequested, ", ")
	case coalition.Need:
		return said.NeedID + " " + said.Description
	case coalition.Say:
		return fmt.Sprintf("to %s: %s", said.To, said.Text)
	case coalition.Offer:
		return fmt.Sprintf("for %s: %s", said.Target.ID, phrase.Cost(said.Cost))
	case coalition.Decide:
		return fmt.Sprintf("%s %s: consent %t", said.Subject.Kind, said.Subject.ID, said.Consent)
	case coalition.Match:
		return fmt.Sprintf("%s to %s", said.Round, said.Peer)
	}
	return string(e.Payload)
}

func (a *app) coalitionShow() *cobra.Command {
	return &cobra.Command{
		Use:     "show",
		Short:   "Show the charter, members, tasks and the questions the owner can decide",
		Example: "  deliberd coalition show",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.member(cmd, true, nil, func(ctx context.Context, m *member.Member) error {
				r, err := roomview.Read(ctx, m)
				if err != nil {
					return err
				}
				for i, q := range r.View.Questions {
					r.View.Questions[i] = r.Reword(q)
				}
				shown := struct {
					member.View
					Room   *roomview.Overview `json:"room,omitempty"`
					Caveat string             `json:"caveat,omitempty"`
				}{r.View, r.Room, r.Warning()}
				return a.Show(shown, func(w io.Writer) {
					showRoom(w, r, r.Room.Text())
					showView(w, m, r.View)
				})
			})
		},
	}
}

func showView(w io.Writer, m *member.Member, v member.View) {
	p := member.Printable
	about := []string{"Coalition", m.Coalition(), "as", p(m.Participant(), 40), "goal", p(v.Charter.Goal, 200), "deadline", p(v.Charter.Deadline, 40)}
	for _, r := range v.Charter.Rules {
		about = append(about, "rule", p(r, 200))
	}
	cli.Facts(w, append(about, "members", p(strings.Join(v.Members, ", "), 400), "ended", p(v.Ended, 40))...)
	var tasks, questions [][]string
	for _, t := range v.Tasks {
		tasks = append(tasks, []string{p(t.ID, 26), p(t.What, 60), t.Status, p(t.Assignee, 40), cli.Number(t.Offers), p(t.Waits, 60)})
	}
	cli.Table(w, "no tasks", []string{"TASK", "WHAT", "STATUS", "ASSIGNEE", "OFFERS", "WAITS FOR"}, tasks)
	names := questionNames(v)
	for i, q := range v.Questions {
		questions = append(questions, []string{p(q.Subject.ID, 26), string(q.Subject.Kind), cli.Number(q.Subject.Revision), q.Answer, p(strings.Join(q.Decided, ", "), 60), p(strings.Join(q.Waits, ", "), 60), p(q.About, 80), names[i].Name})
	}
	cli.Table(w, "nothing to decide", []string{"QUESTION", "KIND", "REVISION", "ANSWER", "DECIDED", "WAITS FOR", "ABOUT", "NAME"}, questions)
}

func (a *app) coalitionExport() *cobra.Command {
	var out string
	var proofs bool
	cmd := &cobra.Command{
		Use:     "export",
		Short:   "Export your view of the Coalition's log for others to verify",
		Example: "  deliberd coalition export --out log.jsonl",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.member(cmd, true, nil, func(ctx context.Context, m *member.Member) error {
				export := m.Export
				if proofs {
					export = m.ExportProven
				}
				if out == "" {
					return a.ExportJSON(func(w io.Writer) error { return export(ctx, w) })
				}
				f, err := os.OpenFile(out, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
				if err != nil {
					return err
				}
				if err := errors.Join(export(ctx, f), f.Close()); err != nil {
					return err
				}
				return a.Show(map[string]any{"file": out}, func(w io.Writer) { cli.Facts(w, "wrote", out) })
			})
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "file to write (default: standard output)")
	cmd.Flags().BoolVar(&proofs, "proofs", false, "include proofs that the cluster's voters signed each event, for verify --trust")
	return cmd
}

// Verified is what verify tells.
type Verified struct {
	CoalitionID string    `json:"coalition_id"`
	Viewer      string    `json:"viewer"`
	Entries     uint64    `json:"entries"`
	HostKey     string    `json:"host_key"` // thumbprint
	Receipts    string    `json:"receipts"`
	Anchored    *anchored `json:"anchored,omitempty"`
}

func (a *app) coalitionVerify() *cobra.Command {
	var proof, trust string
	cmd := &cobra.Command{
		Use:   "verify [LOG]",
		Short: "Verify an exported log against your receipts, or a proof of host misbehavior",
		Long: `Verify an exported log offline: its hash chain from the genesis, all signatures,
and the receipts in the membership directory (--in). Without a membership, only the
log's internal consistency is checked, unless --proof supplies a member's receipts.

Any single voter can sign as the host. With --trust, also verify that a quorum of the
cluster's voters signed each event. This needs a log from "export --proofs".

With --proof and no LOG, check whether the host signed contradictory statements.
Compare the printed key with the host's key.`,
		Example: "  deliberd coalition verify log.jsonl\n  deliberd coalition verify log.jsonl --trust genesis.json\n  deliberd coalition verify --proof proof-17.json",
		Args:    cli.Maybe("LOG"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if trust != "" && len(given) == 0 {
				return cli.Usage("--trust needs a LOG")
			}
			if proof != "" {
				return a.verifyProof(proof, given, trust)
			}
			if len(given) == 0 {
				return cli.Usage("verify needs a LOG or --proof")
			}
			log, err := a.OpenLog(given[0])
			if err != nil {
				return err
			}
			defer log.Close()
			cfg := member.Config{}
			if cfg.Dir, err = cmd.Flags().GetString("in"); err != nil {
				return err
			}
			m, err := member.Open(cfg)
			if err != nil { // a reader without a membership
				head, err := coalition.CheckExport(log, coalition.Check{})
				return a.showVerified(log, trust, head, "none: the file is only consistent with itself", err)
			}
			defer m.Close()
			head, err := m.CheckLog(log)
			return a.showVerified(log, trust, head, "all kept", a.keepProof(cfg.Dir, err))
		},
	}
	cmd.Flags().StringVar(&proof, "proof", "", "proof file that a member saved when the host contradicted itself")
	cmd.Flags().StringVar(&trust, "trust", "", "the cluster's trust file or genesis file, to follow each event into the log that its voters signed")
	return cmd
}

func (a *app) showVerified(log io.ReadSeeker, trust string, head coalition.ExportHead, receipts string, err error) error {
	if err != nil {
		return ofFile(err)
	}
	key, err := head.HostKey.Public()
	if err != nil {
		return err
	}
	signed, err := a.checkAnchors(log, head.CoalitionID, trust)
	if err != nil {
		return err
	}
	v := Verified{head.CoalitionID, head.Viewer, head.Size, key.Thumbprint(), receipts, signed}
	return a.Show(v, func(w io.Writer) {
		cli.Facts(w, "verified", v.CoalitionID, "as seen by", member.Printable(v.Viewer, 40), "entries", cli.Number(v.Entries), "host key", v.HostKey, "receipts", v.Receipts, "voters signed", signed.String())
	})
}

// ofFile is the error of a file that is not as the host signed it. Whoever had the
// file may have cut or changed it: only a breach speaks against the host.
func ofFile(err error) error {
	var wrong *coalition.LogError
	var unread *coalition.Refusal
	reason := ""
	switch {
	case errors.As(err, new(*member.Breach)):
		return err
	case errors.As(err, &wrong):
		reason = string(wrong.Reason)
	case errors.As(err, &unread):
		reason = "damaged"
	default:
		return err
	}
	return machine.Refuse(reason, "get the log again: deliberd coalition export --out FILE",
		"the file is damaged, cut or changed, which proves nothing against the host: %s", member.Printable(err.Error(), 400))
}

// verifyProof holds a log against a proof's receipts, or the proof against itself.
func (a *app) verifyProof(file string, given []string, trust string) error {
	f, err := a.ReadInput(file)
	if err != nil {
		return err
	}
	var p member.Proof
	if err := json.Unmarshal(f.Unwrapped(), &p); err != nil {
		return cli.Usage("%s is no proof: %v", file, f.Locate(err))
	}
	key, err := p.HostKey.Public()
	if err != nil {
		return err
	}
	if len(given) == 0 {
		if err := p.Check(); err != nil {
			return err
		}
		return a.Show(map[string]any{"proven": true, "coalition_id": p.CoalitionID, "host_key": key.Thumbprint()}, func(w io.Writer) {
			fmt.Fprintln(w, "proven: the host signed for two logs that differ")
			cli.Facts(w, "Coalition", member.Printable(p.CoalitionID, 40), "host key", key.Thumbprint())
		})
	}
	receipts, err := p.Receipts()
	if err != nil {
		return err
	}
	log, err := a.OpenLog(given[0])
	if err != nil {
		return err
	}
	defer log.Close()
	head, err := coalition.CheckExport(log, coalition.Check{Host: &key, Receipts: receipts})
	return a.showVerified(log, trust, head, "those of the proof", err)
}
