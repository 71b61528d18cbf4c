package decidecmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/merkle"
	"github.com/deliberd/deliberd/proof/evidence"
)

func (a *app) evidenceCommand() *cobra.Command {
	return cli.Group("evidence", "Search and export ended rounds, then verify and report on them offline",
		"  deliberd evidence search --domain hydraulics --as ada\n  deliberd evidence export ROUND --out pump.json --as ada\n"+
			"  deliberd evidence verify pump.json --trust genesis.json\n  deliberd evidence report pump.json --trust genesis.json --out pump.pdf",
		a.evidenceSearch(), a.evidenceExport(), a.evidenceVerify(), a.evidenceReport())
}

func (a *app) evidenceExport() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:         "export ROUND",
		Annotations: map[string]string{cli.MethodNote: string(deliberatic.QueryExport)},
		Short:       "Export an ended round with its evidence and signatures",
		Long: `Export an ended round as one canonical JSON document: its evidence chain, the signed
actions of its participants, the outcomes reported so far, and the nodes' signatures.
Anyone who has the cluster's genesis file can verify it.

Without --out, the document goes to standard output with no trailing newline.`,
		Example: "  deliberd evidence export 01JD0000000000000000000000 --out chain.json --as ada",
		Args:    cli.Args("ROUND"),
		RunE: func(cmd *cobra.Command, given []string) error {
			return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
				var raw json.RawMessage
				options := cli.Stale(cmd)
				if err := c.Query(ctx, string(deliberatic.QueryExport), deliberatic.RoundParams{Round: given[0]}, &raw, options...); err != nil {
					return a.OrStale(cmd, err)
				}
				return a.exported(raw, out) // a result is canonical JSON as it is
			})
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "file to write (default: standard output)")
	return cli.StaleFlag(cmd)
}

func (a *app) exported(text []byte, out string) error {
	chain, rest, err := merkle.Cut(text)
	if err != nil {
		return err
	}
	if out == "" {
		return a.ExportDocument(text)
	}
	if err := os.WriteFile(out, text, 0o644); err != nil {
		return err
	}
	signed := string(rest) != "}"
	return a.Show(map[string]any{"file": out, "root": chain.Root(), "leaves": len(chain.Leaves()), "signed": signed}, func(w io.Writer) {
		cli.Facts(w, "wrote", out, "leaves", cli.Number(len(chain.Leaves())), "root", chain.Root().String())
		if signed {
			return
		}
		if account, err := deliberatic.ReadChain(chain); err == nil && account.Vote.Phases == nil {
			fmt.Fprintln(w, "release 0.1.0 opened this round and kept no signatures: verify it with --root")
		} else {
			fmt.Fprintln(w, "the nodes have not signed the log so far: export it again to prove it by their signatures")
		}
	})
}

func (a *app) evidenceVerify() *cobra.Command {
	var root, trusted string
	var documents []string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify an exported round offline",
		Long: `Verify an exported round offline, using only the cluster's genesis file (--trust),
which is in every node's data directory. The command checks who took part, what they
signed, that the verdict follows from it, which outcomes were reported, and which
nodes signed the log that includes it. An error names the failing part and its bytes.

Whether a quotation is in its document is the word of the round's checker. With
--document, the command repeats those findings, and fails if one is wrong.

With --root, only the evidence chain is verified: every leaf matches its hash, and
the leaves are complete, in order and lead to the verdict's root. With neither flag,
only the chain's internal consistency is checked, which does not rule out a forgery.`,
		Example: "  deliberd evidence verify chain.json --trust genesis.json\n  deliberd evidence verify chain.json --root 5f2c…",
		Args:    cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			withRoot := cmd.Flags().Changed("root")
			if trusted != "" && withRoot {
				return cli.Usage("--trust checks all that --root does: give one of them")
			}
			if trusted == "" && len(documents) > 0 {
				return cli.Usage("--document needs --trust, which proves what the checker has signed")
			}
			return a.CheckExport(given[0], func(text []byte) error {
				if trusted != "" {
					return a.verifyRound(text, trusted, documents)
				}
				return a.verifyChain(text, root, withRoot)
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trust file or genesis file of the cluster")
	cmd.Flags().StringArrayVar(&documents, "document", nil, "a document of the round, in which to look for its quotations again (repeatable)")
	cmd.Flags().StringVar(&root, "root", "", "trusted root hash of the evidence chain, 64 hex digits")
	return cmd
}

// verifyChain checks the evidence chain of an export and leaves out what proves it.
func (a *app) verifyChain(text []byte, root string, given bool) error {
	var trusted *merkle.Hash
	if given {
		h, err := merkle.ParseHash(strings.ToLower(strings.TrimSpace(root)))
		if err != nil {
			return cli.Usage("--root is %q, not 64 hex digits", root)
		}
		trusted = &h
	}
	chain, rest, err := merkle.Cut(text)
	if err != nil {
		return err
	}
	signed := len(rest) > 0 && rest[0] == ','
	if signed {
		text = chain.Encode()
	}
	report, err := merkle.Verify(text, trusted)
	if err != nil {
		return err
	}
	return a.Show(report, func(w io.Writer) {
		fmt.Fprintln(w, report.Result)
		cli.Facts(w, "root", report.Root.String(), "leaves", cli.Number(report.Leaves))
		switch {
		case signed:
			fmt.Fprintln(w, "the signatures in the file have not been checked: that takes --trust genesis.json")
		case !report.Proven:
			fmt.Fprintln(w, "compare the root with the verdict's, or give it with --root")
		}
	})
}

func (a *app) verifyRound(text []byte, trusted string, documents []string) error {
	r, err := a.verified(text, trusted)
	if err != nil {
		return err
	}
	files, err := a.readDocuments(documents)
	if err != nil {
		return err
	}
	findings, err := repeatFindings(r, files)
	if err != nil {
		return err
	}
	return a.Show(verifiedRound{r, findings, signedReviewReason(r)}, func(w io.Writer) {
		printEvidence(w, r)
		cli.Facts(w, append(documentFacts(r.Round.Documents), findings.facts()...)...)
	})
}

func printEvidence(w io.Writer, r *evidence.Report) {
	v := &r.Verdict
	outcome := "no verdict: " + v.Reason
	if v.Status == deliberatic.PhaseVerdict {
		outcome = cli.Line(string(v.Answer), 100) + " by " + v.Author
	}
	cli.Facts(w, "proven", outcome, "round", r.Round.ID, "title", r.Round.Title, "question", cli.Line(r.Round.Question, 400), "asked by", r.Round.Opener,
		"decided", cli.Stamp(v.DecidedAt), "carried by", r.CarriedBy(), "shut out", strings.Join(v.ShutOut, ", "), "constitution", law(r),
		"quorum", quorumText(r.Round.Quorum))
	for _, a := range keptInDissent(r) {
		cli.Facts(w, "dissent", a.Author+" keeps its own answer, "+cli.Line(string(a.Answer), 100))
	}
	for _, o := range r.Outcomes {
		cli.Facts(w, "outcome", cli.Line(r.Finding(o), 1000)+" at "+cli.Stamp(o.At))
	}
	var rows [][]string
	for _, p := range r.Participants {
		sigma := ""
		if p.SigmaNano != nil {
			sigma = cli.Nano(*p.SigmaNano)
		}
		rows = append(rows, []string{p.Agent, cli.Line(string(p.Answer), 40), sigma, p.Vote + cli.Yes(p.Ahead, " ahead"), also(p, r.DissentStatus(p.Agent))})
	}
	votedOn := "THE WINNER"
	if passedOver(v) {
		votedOn = "THE LEADER"
	}
	cli.Table(w, "nobody took part", []string{"PARTICIPANT", "POSITION", "σ", votedOn, "ALSO"}, rows)
	printItems(w, r.Evidence, r.Round.Measurements)
	cli.Facts(w, headCountFacts(v.HeadCount, v.Strengths)...)
	pairs := []string{"signed", fmt.Sprintf("%d actions, each with the key that the log gives its author", r.Actions),
		"in the log", fmt.Sprintf("leaf %d, entry %d", r.Leaf, r.Seq), "attested by", signedBy(&r.Attested)}
	if r.Certificate != nil {
		pairs = append(pairs, "certified by", signedBy(r.Certificate))
	}
	cli.Facts(w, append(pairs, "log", fmt.Sprintf("size %d, root %s", r.Size, r.Root), "cluster", r.Name+" "+r.Cluster, "restored", cli.RestoresText(r.Restores))...)
	printRecoveries(w, r.Recoveries)
	for _, e := range r.Erased {
		fmt.Fprintf(w, "erased: the names of %s, at %s (erasure %d)\n", e.Principal, cli.Stamp(e.At), e.Erasure)
	}
	if r.Faults == 0 {
		fmt.Fprintln(w, cli.TooFewVoters)
	}
}

// keptInDissent lists the answers that a panel's models still hold against the verdict, although their votes went
// to the winner of a ranking. One that accepted a synthesis has confirmed it, and does not dissent.
func keptInDissent(r *evidence.Report) (kept []deliberatic.ArgumentRecord) {
	for _, p := range r.Participants {
		for _, a := range r.Account.Arguments {
			confirmed := p.Vote == evidence.Confirmed && !passedOver(&r.Verdict)
			dissents := !confirmed && !bytes.Equal(a.Answer, r.Verdict.Answer)
			if a.Author == p.Agent && panel.Kept(a) && dissents {
				kept = append(kept, a)
			}
		}
	}
	return kept
}

// law names the constitution, which has been applied again, and whom it rejected.
func law(r *evidence.Report) string {
	if r.Constitution == nil {
		return ""
	}
	out := fmt.Sprintf("%s, version %d", r.Constitution.Name, r.Constitution.Version)
	for _, v := range r.Account.Check.Violations {
		var rules []string
		for _, b := range v.Violations {
			rules = append(rules, b.ID)
		}
		out += fmt.Sprintf("; rejected a position of %s (%s)", v.Author, strings.Join(rules, ", "))
	}
	return out
}

// also is what else somebody did in a round.
func also(p evidence.Participant, dissent deliberatic.DissentStatus) string {
	var out []string
	for _, did := range []struct {
		times int
		what  string
	}{{p.Challenges, "challenged"}, {p.Supports, "supported"}, {p.Withdrew, "withdrew"}} {
		if did.times > 0 {
			out = append(out, fmt.Sprintf("%s %d", did.what, did.times))
		}
	}
	if p.Moderated {
		out = append(out, "moderated")
	}
	if dissent != deliberatic.DissentOpen {
		out = append(out, "dissent "+string(dissent))
	}
	return strings.Join(out, ", ")
}

func signedBy(q *evidence.Quorum) string {
	return fmt.Sprintf("%d of %d voters of epoch %d: %s", len(q.Signers), q.Voters, q.Epoch, strings.Join(q.Signers, " "))
}
