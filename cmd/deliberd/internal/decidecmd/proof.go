package decidecmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

func (a *app) proofCommand() *cobra.Command {
	return cli.Group("proof", "Get inclusion proofs for the signed log, and verify them offline",
		"  deliberd proof get 4711 --out verdict.proof --as ada\n  deliberd proof verify verdict.proof --trust genesis.json",
		a.proofGet(), a.proofTrust(), a.proofNote(), a.proofVerify(), a.proofKey(), a.proofPreReceive())
}

func (a *app) proofGet() *cobra.Command {
	var out, under, decision, renew string
	var standing bool
	cmd := &cobra.Command{
		Use:   "get [EVENT|ACTION]",
		Short: "Get a proof for an event in the log, or for the response to one of your actions",
		Long: `Get a proof for an event, given by its log index as shown by event streams and watch
commands, or for the response to one of your own actions, given by the action's ID.
A response can be proven for as long as the cluster retains it. With --decision,
get the proof of the event that ended an Agora round, an ACP proposal or a Deliberatic
round instead, and with --standing too, that of the standing approval which it gave.

The proof leads from the cluster's genesis, through every change of the voter set, to
a log head signed by a quorum. If the verifier trusts a signed checkpoint instead of
the genesis file, pass that checkpoint with --under.

A trust file refuses proofs that earlier voters have signed. --renew gives such a proof
a path to a checkpoint of the current voters.`,
		Example: "  deliberd proof get 4711 --out verdict.proof --as ada\n  deliberd proof get 01JD0000000000000000000000 --as ada\n  deliberd proof get --decision ada/pay-7 --out call.proof --as ada",
		Args:    cli.Maybe("EVENT|ACTION"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if renew != "" && (len(given) > 0 || decision != "") {
				return cli.Usage("--renew takes the place of EVENT|ACTION and --decision")
			}
			if renew == "" && (len(given) == 0) == (decision == "") || standing && decision == "" {
				return cli.Usage("%s needs either EVENT|ACTION or --decision", cmd.CommandPath())
			}
			want := api.Wanted{Action: strings.Join(given, "")}
			if leaf, err := strconv.ParseUint(want.Action, 10, 63); err == nil {
				want = api.Wanted{Leaf: &leaf}
			}
			if under != "" {
				note, err := a.ReadCheckpoint(under)
				if err != nil {
					return err
				}
				want.Note = note
			}
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				if decision != "" {
					err := findEnd(ctx, c, decision, &want)
					if client.CodeOf(err) == machine.CodeNotFound && !strings.Contains(decision, "/") {
						return cli.Advise(err, "check the ID; an Agora round is named with its author, as in `--decision %s`",
							agentcall.Quote("AUTHOR/"+decision))
					} else if err != nil {
						return err
					}
				}
				if standing { // it begins in the entry that ends its decision
					want.Type = approval.AllowedEvent
				}
				var p *proof.Proof
				var err error
				if renew != "" {
					p, err = a.renewProof(ctx, c, renew, want.Note)
				} else {
					p, err = c.ProveCurrent(ctx, want)
				}
				if want.Action != "" && client.CodeOf(err) == machine.CodeNotFound {
					return cli.Advise(err, "for a round or a proposal, run `deliberd proof get --decision %s`; otherwise %s",
						agentcall.Quote(want.Action), cmp.Or(a.DescribeTyped(err).Fix, "check the ID"))
				}
				if err == nil && under != "" {
					_, err = proof.CheckUnder(want.Note, p)
				}
				if err != nil {
					return err
				}
				if view, err := attest.ReadView(p.Leaf.Note); err == nil && under == "" && uint64(len(p.Links))+foundersEpoch(p) < view.Epoch {
					fmt.Fprintln(a.Err, `this cluster's proofs begin at a checkpoint, not at the genesis: use "deliberd proof note" and --under ("deliberd help upgrading#if-early-voters-were-removed")`)
				}
				if out == "" {
					return a.ExportDocument(p.Encode())
				}
				if err := os.WriteFile(out, p.Encode(), 0o644); err != nil {
					return err
				}
				return a.Show(map[string]any{"file": out, "leaf": p.Leaf.Index}, func(w io.Writer) {
					cli.Facts(w, "wrote", out, "leaf", cli.Number(p.Leaf.Index), "changes of the voters", cli.Number(len(p.Links)))
				})
			})
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "file to write (default: standard output)")
	cmd.Flags().StringVar(&decision, "decision", "", "ID of a round or proposal whose end is to be proven")
	cmd.Flags().BoolVar(&standing, "standing", false, "prove the standing approval that --decision has given, with its scope, approvers and expiry")
	cmd.Flags().StringVar(&renew, "renew", "", "file with a stored proof to prove again under the current voters")
	cmd.Flags().StringVar(&under, "under", "", "file with the signed checkpoint to prove against, from \"deliberd proof note\" (default: the latest checkpoint)")
	return cmd
}

// foundersEpoch is the epoch from which a proof's links should start.
func foundersEpoch(p *proof.Proof) uint64 {
	if p.Genesis == nil {
		return 1
	}
	return p.Genesis.Founders().Epoch
}

// HeadNote is the signed head of the log, for --json.
type HeadNote struct {
	Cluster string `json:"cluster"`
	Size    uint64 `json:"size"`
	Root    string `json:"root"`
	Note    string `json:"note"`
}

func (a *app) proofNote() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "note",
		Short: "Print the latest signed checkpoint, which verifiers can trust instead of the genesis",
		Long: `Print the latest signed checkpoint: the head of the cluster's log, signed by a quorum
of voters, in the C2SP checkpoint format. With --trust, the signatures are first
verified against a trust file or the genesis file.

Anyone who trusts this checkpoint can verify proofs from "deliberd proof get --under
FILE" without the genesis file.`,
		Example: `  deliberd proof note --trust genesis.json --as ada > head.note
  deliberd proof get 4711 --under head.note --out verdict.proof --as ada
  deliberd proof verify verdict.proof --trust head.note`,
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				p, err := c.ProveCurrent(ctx, api.Wanted{Leaf: new(uint64)}) // any leaf comes with the latest note
				if err == nil && trusted != "" {
					_, err = a.CheckProof(p, trusted)
				}
				if err != nil {
					return err
				}
				cluster, head, err := attest.ReadHead(p.Leaf.Note)
				if err != nil {
					return err
				}
				return a.Show(HeadNote{cluster, head.Size, head.Root.String(), p.Leaf.Note}, func(w io.Writer) { fmt.Fprint(w, p.Leaf.Note) })
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trust file or genesis file to verify the signatures against")
	return cmd
}

// proven is what a proof shows, for --json.
type proven struct {
	Proven   bool            `json:"proven"`
	Cluster  string          `json:"cluster"`
	Type     string          `json:"type,omitempty"` // left out when the text is withheld
	Subject  string          `json:"subject,omitempty"`
	StampMS  machine.Stamp   `json:"stamp_ms,omitempty"`
	Data     json.RawMessage `json:"data,omitempty"`
	Answer   json.RawMessage `json:"answer,omitempty"`
	Refused  string          `json:"refused,omitempty"` // code of the answer, if it is a refusal
	Size     uint64          `json:"size"`              // of the signed log
	Root     string          `json:"root"`
	Epoch    uint64          `json:"epoch"`
	Signers  []string        `json:"signers"`
	Faults   int             `json:"tolerated"` // voters that could have lied without harm, in the weakest epoch on the way
	LeafHash string          `json:"leaf"`

	Approval   *machine.Approval    `json:"approval,omitempty"`
	Verified   []string             `json:"verified,omitempty"`  // approvers whose signatures --keys has verified
	Passkeys   []string             `json:"passkeys,omitempty"`  // approvers whose passkeys' assertions verify
	Operators  []string             `json:"operators,omitempty"` // own the signers
	Restores   []membership.Restore `json:"restores,omitempty"`
	Recoveries []proof.Recovery     `json:"recoveries,omitempty"`
}

func (a *app) proofVerify() *cobra.Command {
	var trusted, earlier string
	var flags expectation
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify a proof offline",
		Long: `Verify a proof offline, and print what it proves and who signed it.

--trust names the only input that is trusted: a trust file ("deliberd proof trust"),
the cluster's genesis file, which is in every node's data directory, or a signed
checkpoint ("deliberd proof note"). Voters who have been replaced keep their keys, and
the genesis alone accepts what they sign. To refuse that, use a trust file, or name with
--after a trust file or any proof that you trust from their successors.

By default the command succeeds for any authentic proof, also that of a rejection.
With any other flag, it succeeds only for an approval that meets them all. A tool
call is given by its server, tool and arguments. Anybody can have a call approved by
principals of their own choice, so name the rule with --rule, or the permitted ones
with --approvers. Without --approvals, no others may have approved. The use of a
standing approval counts only with --standing, and an emergency with --emergency.

With --keys, only approvers count who have signed a yes for this call with a key in
the file, so that not even all nodes together can forge the approval. It needs the
call and --approvals. Each approver prints their line with "deliberd proof key".

With --passkeys, only approvers count who have used a passkey. "deliberd agent show"
prints a passkey's line for --keys.`,
		Example: `  deliberd proof verify verdict.proof --trust genesis.json
  deliberd proof verify verdict.proof --trust head.note
  deliberd proof verify call.proof --trust genesis.json --call @call.json --approvals 2 --approvers ada,ben,cyd
  deliberd proof verify call.proof --trust genesis.json --call @call.json --rule acme.deploy --operators 2
  deliberd proof verify call.proof --trust genesis.json --call @call.json --approvals 2 --keys approvers.keys`,
		Args: cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if trusted == "" {
				return &cli.UsageError{
					Message: "proof verify needs --trust, the genesis file, a trust file or a signed checkpoint",
					Fix:     "add --trust genesis.json, or better the file of `deliberd proof trust`",
				}
			}
			expected, err := a.expected(cmd, flags)
			if err != nil {
				return err
			}
			p, err := cli.ReadWith(a.Source(), given[0], proof.Parse)
			if err != nil {
				return err
			}
			check := a.CheckProof
			if cmd.Flags().Changed("after") {
				check = func(p *proof.Proof, trusted string) (*proof.Checked, error) { return a.checkAfter(p, earlier, trusted) }
			}
			checked, err := check(p, trusted)
			if err != nil {
				return err
			}
			shown := describeProof(p, checked)
			if shown.Passkeys, err = checked.Passkeys(); err != nil {
				return err
			}
			if expected != nil {
				counted, err := checked.Require(*expected)
				if r, ok := machine.IsRefusal(err); ok && r.Code == approval.CodeOtherCall {
					return withRecordedCall(err)
				}
				if err != nil {
					return err
				}
				if expected.Keys != nil {
					shown.Verified = counted
				}
			}
			return a.Show(shown, func(w io.Writer) { printProof(w, shown) })
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trust file, genesis file or signed checkpoint (required)")
	cmd.Flags().StringVar(&earlier, "after", "", "trust file or earlier proof; accept only its voters and their successors")
	flags.declare(cmd, &a.Flags.Keys)
	return cmd
}

func describeProof(p *proof.Proof, c *proof.Checked) proven {
	s := proven{Proven: true, Cluster: p.Cluster, Size: c.Head.Size, Root: c.Head.Root.String(), Epoch: c.Epoch, Signers: c.Signers, Faults: c.Faults, LeafHash: p.Leaf.Hash.String(), Operators: c.Operators, Restores: c.Restores, Recoveries: c.Recoveries}
	if c.Record != nil {
		s.Type, s.Subject, s.StampMS, s.Data = c.Record.Type, c.Record.Subject, c.Record.Stamp, c.Record.Data
		s.Approval = c.Approval()
	}
	if c.Answer != nil {
		s.Answer, s.Refused = c.Answer.Result, c.Answer.Code
	}
	return s
}

func printProof(w io.Writer, s proven) {
	signed := "a checkpoint that you trust"
	if len(s.Signers) > 0 {
		signed = fmt.Sprintf("%d voters of epoch %d: %s", len(s.Signers), s.Epoch, strings.Join(s.Signers, " "))
	}
	what := s.Type
	if what == "" {
		what = "withheld or erased; its leaf hashes to " + s.LeafHash
	}
	data := string(s.Data)
	if a := s.Approval; a != nil && (len(a.Approvers) > 0 || a.Emergency != nil) {
		data = "with the signed answers; --field data prints it"
	}
	cli.Facts(w, slices.Concat([]string{"proven", what, "about", s.Subject}, approvalFacts(s.Approval, s.Verified), []string{
		"at", cli.Stamp(s.StampMS), "data", data, "answer", string(s.Answer), "refused", s.Refused,
		"cluster", s.Cluster, "restored", cli.RestoresText(s.Restores), "log", fmt.Sprintf("size %d, root %s", s.Size, s.Root),
		"signed by", signed, "run by", strings.Join(s.Operators, ", "),
	})...)
	printRecoveries(w, s.Recoveries)
	if len(s.Signers) > 0 && s.Faults == 0 {
		fmt.Fprintln(w, cli.TooFewVoters)
	}
}

// printRecoveries lists the changes of voters that no quorum has signed.
func printRecoveries(w io.Writer, recoveries []proof.Recovery) {
	for _, r := range recoveries {
		fmt.Fprintf(w, "recovered: epoch %d was opened without a quorum by recovery %s, signed by %s\n", r.Epoch, r.Hash, r.Signers())
	}
}
