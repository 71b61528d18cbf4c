package decidecmd

import (
	"context"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// trustedVoters describes a trust file, for --json.
type trustedVoters struct {
	File    string   `json:"file"`
	Cluster string   `json:"cluster"`
	Epoch   uint64   `json:"epoch"`
	Voters  []string `json:"voters"`
}

func (a *app) proofTrust() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "trust",
		Short: "Write a trust file, which names the current voters for offline verifiers",
		Long: `Write a trust file: the genesis, every change of the voters, and a checkpoint that the
current voters have signed. Verifiers name it with --trust in place of the genesis, and
then refuse what earlier voters sign with the keys that they have kept.

The command asks only the first node in --node, which must be one that you trust.
Write a new file whenever the voters have changed.`,
		Example: "  deliberd proof trust --out trust.json --as ada\n  deliberd proof verify call.proof --trust trust.json",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			file, shown, err := a.fetchTrust(ctx)
			if err != nil {
				return err
			}
			if out == "" {
				return a.ExportDocument(file.Encode())
			}
			if err := a.mayReplace(out, file); err != nil {
				return err
			}
			if err := disk.WriteFile(out, file.Encode(), 0o644); err != nil {
				return err
			}
			shown.File = out
			return a.Show(shown, shown.print)
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "file to write (default: standard output)")
	return cmd
}

func (v trustedVoters) print(w io.Writer) {
	cli.Facts(w, "wrote", v.File, "cluster", v.Cluster, "epoch", cli.Number(v.Epoch), "voters", strings.Join(v.Voters, " "))
}

// mayReplace overwrites only a trust file of the same voters or their predecessors.
func (a *app) mayReplace(path string, next trustfile.File) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	old, err := cli.ReadWith(input.Source{}, path, trustfile.Parse)
	if err != nil || old.Format == 0 || old.Genesis.Hash() != next.Genesis.Hash() {
		return machine.Refuse(machine.CodeAlreadyExists, "keep it, and name another file with --out",
			"%s exists, and is not a trust file of this cluster", path)
	}
	_, err = a.CheckVoters(old, next.Links, next.Note)
	if err == nil && cli.OfLaterVoters(old.Note, next.Note) { // a closing checkpoint stays valid
		err = machine.Refuse(proof.CodeEpochEnded, "", "the node shows earlier voters")
	}
	if err != nil {
		return cli.Advise(cli.InFile(path, err), "ask another node; if the operators confirm this one's voters, delete the file first")
	}
	return nil
}

// fetchTrust makes a trust file, and verifies it as its reader will. It does not fail over, because a leader that
// delays the first node could otherwise choose who answers.
func (a *app) fetchTrust(ctx context.Context) (file trustfile.File, shown trustedVoters, err error) {
	c, err := a.DialTo(a.Cfg.Node[:1], false, client.Proven())
	if err != nil {
		return file, shown, err
	}
	founding, err := client.Query(ctx, c, membership.QueryGenesis, membership.None{}) // the node catches up for it
	if err != nil {
		return file, shown, err
	}
	p, err := proveByCurrentVoters(ctx, c)
	if err != nil {
		return file, shown, err
	}
	file = trustfile.New(founding.Genesis, p)
	trust, err := file.Trust(a.Cfg.Recoveries)
	if err != nil {
		return file, shown, err
	}
	checked, err := trust.Check(p)
	if err != nil {
		return file, shown, err
	}
	shown = trustedVoters{Cluster: checked.Cluster, Epoch: checked.Epoch}
	committee, _ := trust.Committee(checked.Epoch)
	for _, voter := range committee.Members {
		shown.Voters = append(shown.Voters, voter.Node)
	}
	return file, shown, nil
}

// proveByCurrentVoters waits for a proof of the node's epoch. Just after a change of the voters, the latest
// checkpoint is still that of the earlier ones.
func proveByCurrentVoters(ctx context.Context, c *client.Client) (*proof.Proof, error) {
	status, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	for {
		_, p, err := c.ProveEvent(ctx, 0)
		if err != nil {
			return nil, err
		}
		if view, err := attest.ReadView(p.Leaf.Note); err != nil || view.Epoch >= status.Epoch {
			return p, err
		}
		if sleep.For(ctx, 200*time.Millisecond) != nil {
			return nil, machine.Refuse(client.CodeUnproven, "check the voters with `deliberd status`, and try again",
				"the voters of epoch %d have signed no checkpoint yet", status.Epoch)
		}
	}
}
