package clustercmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// codeSurvivorMissing refuses a record that would remove a voter which is still running.
const codeSurvivorMissing = "survivor_missing"

func (a *app) recoverCommand() *cobra.Command {
	cmd := cli.Group("recover", "Continue a cluster whose quorum of voters is permanently lost",
		`  deliberd recover close a.report --config a/deliberd.yaml
  deliberd recover close b.report --config b/deliberd.yaml
  deliberd recover make a.report b.report --as ops --node https://a.example,https://b.example`,
		a.recoverClose(), a.recoverMake(), a.recoverShow(), a.recoverSign(), a.recoverApply())
	cmd.Long = `Continue a cluster whose quorum of voters is permanently lost. The surviving voters
become the only voters, and nothing that was attested is lost.

Run "close" for each survivor while it is running, then "make" once. With several
operators, the others then run "sign", and one of them runs "apply".

A recovery needs 2 survivors of 3 to 5 voters, and 3 of 6 or 7. With fewer, use
"deliberd restore".`
	return cmd
}

func (a *app) recoverClose() *cobra.Command {
	var dropMissing bool
	cmd := cli.AdminFlag(&cobra.Command{
		Use:   "close FILE",
		Short: "Stop a surviving voter from signing, and write its report",
		Long: `Stop a surviving voter from signing in the current epoch, and write its report to FILE.
This cannot be undone, so the node refuses while it reaches a quorum of voters.
Running the command again writes the report again.

The command needs the node's admin token, and connects only to the first node in --node.
The report holds no secret.

Use --drop-missing only if "deliberd status" shows base_missing although every node that
can run does. The report then leaves out the certified entries that this node lacks. If no
survivor has them, the recovery loses those entries, even attested ones.`,
		Example: "  deliberd recover close a.report",
		Args:    cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			before, unreadable := cli.ReadWith(input.Source{}, given[0], recovery.ParseReport)
			if err := vacant(given[0], unreadable == nil); err != nil {
				return err
			}
			r, err := a.closeNode(cmd, dropMissing)
			if err != nil {
				return err
			}
			if err := vacant(given[0], unreadable == nil && before.Closing.Node == r.Closing.Node); err != nil {
				return err
			}
			if err := writeDocument(given[0], r.Encode()); err != nil {
				return err
			}
			view := map[string]any{"file": given[0], "node": r.Closing.Node, "epoch": r.Epoch.Number, "size": r.Closing.Highest.Head.Size, "answering": r.Answering}
			return a.Show(view, func(w io.Writer) {
				cli.Facts(w, "wrote", given[0], "node", r.Closing.Node, "closed", fmt.Sprintf("epoch %d at size %d", r.Epoch.Number, r.Closing.Highest.Head.Size),
					"other survivors", strings.Join(r.Answering, " "), "next", "collect the reports of all survivors, then run deliberd recover make")
			})
		},
	})
	cmd.Flags().BoolVar(&dropMissing, "drop-missing", false, "give up certified entries that this node lacks, even attested ones")
	return cmd
}

// vacant refuses a path at which a file exists, unless that may be replaced.
func vacant(path string, replaceable bool) error {
	if _, err := os.Lstat(path); err == nil && !replaceable {
		return machine.Refuse(machine.CodeAlreadyExists, "name another file, or move this one away", "the file %s exists and holds something else", path)
	}
	return nil
}

func (a *app) closeNode(cmd *cobra.Command, dropMissing bool) (*recovery.Report, error) {
	if len(a.Cfg.Node) == 0 {
		return nil, cli.Usage("no node is named: add --node URL")
	}
	token, err := a.AdminToken(cmd)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	path := recovery.ClosePath
	if dropMissing {
		path += "?" + recovery.DropMissing + "=true"
	}
	text, err := a.post(ctx, a.Cfg.Node[0], path, token, nil)
	if err != nil {
		return nil, err
	}
	return recovery.ParseReport(text)
}

func (a *app) recoverMake() *cobra.Command {
	var out string
	var checkpoints, without, lost []string
	cmd := &cobra.Command{
		Use:   "make REPORT...",
		Short: "Join the survivors' reports into a recovery record, sign it and apply it",
		Long: `Join the survivors' reports into a recovery record. Every voter without a report is
removed permanently.

The operators of all voters must sign the record, including those of the lost voters.
With --as, the command adds that operator's signature. If no other signature is needed,
it also applies the record at the nodes in --node. Without --as it only writes the file.

--without leaves out an operator of lost voters who cannot be reached. If the remaining
operators own fewer than a quorum of the voters, proofs mark the recovery as a minority's.`,
		Example: "  deliberd recover make a.report b.report --as ops --node https://a.example,https://b.example",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args("REPORT")(cmd, given[:min(len(given), 1)])
		},
		RunE: func(cmd *cobra.Command, given []string) error {
			r, err := a.makeRecord(given, checkpoints, without, lost)
			if err != nil {
				return err
			}
			if before, err := readRecord(out); err == nil && before.Hash() == r.Hash() {
				r = before // with the signatures so far
			} else if err := vacant(out, false); err != nil {
				return err
			}
			if err := a.saveRecord(out, r, a.Cfg.As != ""); err != nil {
				return err
			}
			if a.Cfg.As == "" || len(r.Unsigned()) > 0 {
				return a.showRecord(out, r, nil)
			}
			return a.applyRecord(cmd, out, r)
		},
	}
	f := cmd.Flags()
	f.StringVar(&out, "out", "recovery.json", "file to write the record to")
	f.StringArrayVar(&checkpoints, "checkpoint", nil, "file with a signed checkpoint from an observer or a client, which the recovery must keep; can be repeated")
	f.StringSliceVar(&without, "without", nil, "operators of lost voters whose signatures are not awaited")
	f.StringSliceVar(&lost, "lost", nil, "node IDs of voters to remove although a survivor still reaches them")
	return cmd
}

func (a *app) makeRecord(files, checkpointFiles, without, lost []string) (*recovery.Record, error) {
	var reports []*recovery.Report
	for _, name := range files {
		r, err := cli.ReadWith(a.Source(), name, recovery.ParseReport)
		if err != nil {
			return nil, err
		}
		reports = append(reports, r)
	}
	var checkpoints []string
	for _, name := range checkpointFiles {
		text, err := a.ReadCheckpoint(name)
		if err != nil {
			return nil, err
		}
		checkpoints = append(checkpoints, text)
	}
	unreported := recovery.Unreported(reports)
	for i := range lost {
		var err error
		if lost[i], err = shortid.Complete(lost[i], unreported); err != nil {
			return nil, err
		}
	}
	missing := slices.DeleteFunc(unreported, func(id string) bool { return slices.Contains(lost, id) })
	r, err := recovery.Make(reports, checkpoints, without)
	if err == nil && len(missing) > 0 {
		return nil, machine.Refuse(codeSurvivorMissing, "run `deliberd recover close` there and add the report, or remove the voter with --lost "+strings.Join(missing, ","),
			"there is no report of %s, which a survivor still reaches", strings.Join(missing, ", "))
	}
	return r, err
}

func readRecord(name string) (*recovery.Record, error) {
	return cli.ReadWith(input.Source{}, name, recovery.Parse)
}

// saveRecord writes a record, with the acting operator's signature if sign is set.
func (a *app) saveRecord(path string, r *recovery.Record, sign bool) error {
	if sign {
		me, err := a.Me()
		if err != nil {
			return err
		}
		if me.Cluster != "" && me.Cluster != r.Epoch.Cluster {
			return machine.Refuse(attest.CodeWrongCluster, "sign with the operator's identity in that cluster", "the record is of cluster %.12s…, and %s is of %.12s…", r.Epoch.Cluster, me.ID, me.Cluster)
		}
		if err := r.Sign(me.ID, me.Key()); err != nil {
			return err
		}
	}
	return writeDocument(path, r.Encode())
}

// writeDocument replaces a file in one step.
func writeDocument(path string, text []byte) error {
	return writeWhole(path, true, func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
}

// withRecord makes a command whose argument is the file of a record.
func withRecord(cmd *cobra.Command, run func(cmd *cobra.Command, file string, r *recovery.Record) error) *cobra.Command {
	cmd.Args = cli.Args("RECORD")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		r, err := readRecord(given[0])
		if err != nil {
			return err
		}
		return run(cmd, given[0], r)
	}
	return cmd
}

func (a *app) recoverShow() *cobra.Command {
	return withRecord(&cobra.Command{
		Use: "show RECORD", Short: "Show what a recovery record does, and who has signed it", Example: "  deliberd recover show recovery.json",
	}, func(_ *cobra.Command, file string, r *recovery.Record) error { return a.showRecord(file, r, nil) })
}

func (a *app) recoverSign() *cobra.Command {
	return withRecord(&cobra.Command{
		Use:   "sign RECORD",
		Short: "Add an operator's signature to a recovery record",
		Long: `Add an operator's signature to a recovery record, in place and offline.

Read the record first with "deliberd recover show". Sign only if those of your voters that
it lists as lost will never run again, and sign only one record for an epoch. The record
names the operator that must sign for each voter. It confirms no unconfirmed voter.`,
		Example: "  deliberd recover sign recovery.json --as ops",
	}, func(_ *cobra.Command, file string, r *recovery.Record) error {
		if err := a.saveRecord(file, r, true); err != nil {
			return err
		}
		return a.showRecord(file, r, nil)
	})
}

// RecordView is a recovery record, for --json.
type RecordView struct {
	File      string   `json:"file"`
	Recovery  string   `json:"recovery"` // the hash
	Cluster   string   `json:"cluster"`
	Epoch     uint64   `json:"epoch"` // that it opens
	Size      uint64   `json:"size"`  // of the log that it keeps
	Root      string   `json:"root"`
	Survivors []string `json:"survivors"`
	Lost      []string `json:"lost"`
	Operators []string `json:"operators"`
	Unsigned  []string `json:"unsigned"`
	Minority  bool     `json:"minority"`
	Applied   []string `json:"applied,omitempty"` // survivors that have confirmed it to this command
}

func (a *app) showRecord(file string, r *recovery.Record, applied []string) error {
	v := RecordView{File: file, Recovery: r.Hash(), Cluster: r.Epoch.Cluster, Epoch: r.Epoch.Number + 1, Size: r.Base().Size, Root: r.Base().Root.String(),
		Survivors: r.Survivors(), Lost: r.Lost(), Operators: r.Operators, Unsigned: r.Unsigned(), Minority: r.Minority(), Applied: applied}
	next := "run deliberd recover apply " + file + " for each survivor that has not applied it"
	if len(v.Unsigned) > 0 {
		next = "have " + strings.Join(v.Unsigned, ", ") + " run deliberd recover sign " + file
	} else if len(applied) == len(v.Survivors) {
		next = "invite new voters, and have verifiers set --accept-recovery " + v.Recovery
	}
	return a.Show(v, func(w io.Writer) {
		cli.Facts(w, "record", file, "recovery", v.Recovery, "cluster", v.Cluster, "opens", fmt.Sprintf("epoch %d", v.Epoch), "keeps", fmt.Sprintf("size %d, root %s", v.Size, v.Root))
		var rows [][]string
		for _, voter := range r.Epoch.Voters {
			fate := "survives" + cli.Yes(slices.Contains(applied, voter.Node), ", has applied the record")
			if slices.Contains(v.Lost, voter.Node) {
				fate = "lost"
			}
			signed := "left out"
			if slices.Contains(v.Operators, voter.Operator) {
				signed = cli.Yes(slices.Contains(v.Unsigned, voter.Operator), "not ") + "signed"
			}
			rows = append(rows, []string{voter.Node, voter.Operator + " (" + signed + ")", fate})
		}
		cli.Table(w, "", []string{"VOTER", "MUST SIGN", "STATE"}, rows)
		fmt.Fprintln(w, "The record does not say who runs a voter: `deliberd peers` at your own node shows which are unconfirmed.")
		cli.Facts(w, "minority", cli.Yes(v.Minority, "these operators own fewer than a quorum of the voters, so the others could recover too"), "next", next)
	})
}
