package clustercmd

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// restoring is one run of deliberd restore.
type restoring struct {
	app                    *app
	file, genesis, trusted string
	callers                string // the identity file that the caller's own configuration names
	callersKeys            string // and its keys directory

	begun *membership.Genesis // what an interrupted restore of this backup left in DIR
}

func (a *app) restoreCommand() *cobra.Command {
	r := &restoring{app: a}
	cmd := &cobra.Command{
		Use:   "restore FILE DIR",
		Short: "Create a new cluster in DIR that continues a backup",
		Long: `Create a cluster of one voter in DIR that continues the backup in FILE. It has new node
keys and a new genesis, which names the old cluster and the backup's checkpoint, so it
cannot be mistaken for the old cluster if that still runs.

An operator of the old cluster signs the new genesis: the one in --as or in your
configuration. Its current key or spare key will do, even if it is newer than the backup.
DIR, or the directory of --keys, gets an identity file for the new cluster. Other clients
run "deliberd genesis accept". That operator then decides alone, and the others have no
vote until it adds their voters with "deliberd invite".

Several operators should restore together: --genesis sets up one founding node of a genesis
from "genesis new --restore". DIR must hold the keys that "genesis founder" generated.`,
		Example: "  deliberd restore monday.backup restored --as /secure/ops.json\n  deliberd run --config restored/deliberd.yaml",
		Args:    cli.Args("FILE", "DIR"),

		PersistentPreRunE: r.loadBoth,
		RunE: func(_ *cobra.Command, given []string) error {
			r.file = given[0]
			return r.run()
		},
	}
	cmd.Flags().StringVar(&r.genesis, "genesis", "", "genesis file from \"genesis new --restore\", signed by all of its operators")
	cmd.Flags().StringVar(&r.trusted, "trust", "", "trust file or genesis file of the old cluster (default: trust the cluster ID in the operator's identity file)")
	a.NodeFlags(cmd.Flags())
	return cmd
}

// loadBoth finds the operator in the caller's configuration, and then loads that of DIR.
func (r *restoring) loadBoth(cmd *cobra.Command, given []string) error {
	if err := r.app.Load(cmd); err != nil {
		return err
	}
	if r.callersKeys = r.app.Cfg.Keys; r.app.Cfg.As != "" {
		r.callers = r.app.IdentityPath(r.app.Cfg.As)
	}
	return r.app.LoadIn(1)(cmd, given)
}

func (r *restoring) run() error {
	if r.file == "-" {
		return &cli.UsageError{Message: "restore reads the backup twice, so it cannot read standard input", Fix: "write it to a file first"}
	}
	v, err := r.app.verifyBackup(r.file, r.trusted)
	if err != nil {
		return err
	}
	if err := r.checkDirectory(v); err != nil {
		return err
	}
	r.app.warnOfBackup(v)
	if err := r.app.settleAddresses(r.genesis); err != nil {
		return err
	}
	defer interrupt.CleansUp("restoring the backup")()
	var out Founded
	if r.genesis != "" {
		out, err = r.withGenesis()
	} else {
		out, err = r.alone(v)
	}
	if err != nil {
		return err
	}
	if g, err := node.LoadGenesis(r.app.Cfg.Data); err == nil {
		r.app.adviseOnRestoredSpare(g, v, out)
		r.adviseOnApprovals(g)
		r.app.warnOfLostVotes(g, v)
	}
	fmt.Fprintf(r.app.Err, "note: erasures and revocations after %s are undone; repeat them once the node runs\n", cli.Stamp(v.Head.Stamp))
	out.Restored = cli.RestoresText(v.Successor().Restores)
	return r.app.finishInit(out)
}

// adviseOnApprovals says what has become of the tool calls. An earlier release's genesis may start below voiding.
func (r *restoring) adviseOnApprovals(g membership.Genesis) {
	if g.FSMVersion() >= feature.Voiding {
		fmt.Fprintln(r.app.Err, "note: open tool calls, unused approvals and standing approvals are voided")
		return
	}
	fmt.Fprintf(r.app.Err, "warning: below state-machine version %d, an approval that was used after the backup can be used again; "+
		"to void those, make the genesis with this release\n", feature.Voiding)
}

// checkDirectory refuses a directory that has a cluster, unless that continues this backup
// and has never run.
func (r *restoring) checkDirectory(v *backup.Verified) error {
	g, err := node.LoadGenesis(r.app.Cfg.Data)
	if err != nil {
		return nil // node.Restore judges the rest
	}
	if keys, err := node.LoadKeys(r.app.Cfg.Data); err != nil || keys.SignedPBFT || !slices.Equal(g.Restores, v.Successor().Restores) {
		return machine.Refuse(node.CodeFounded, "restore into a new directory",
			"the data directory %s belongs to cluster %.12s already", r.app.Cfg.Data, g.Hash())
	}
	r.begun = &g
	return nil
}

// alone restores to one voter, under a genesis that the caller signs.
func (r *restoring) alone(v *backup.Verified) (Founded, error) {
	me, err := r.operatorOf(v)
	if err != nil {
		return Founded{}, err
	}
	g := v.Successor()
	if err := addClaim(&g, v, membership.Operator{ID: me.ID, JWK: me.PublicJWK()}, me.History); err != nil {
		return Founded{}, err
	}
	keys, err := node.EnsureKeys(r.app.Cfg.Data, rand.Reader)
	if err != nil {
		return Founded{}, err
	}
	if r.begun != nil {
		g = *r.begun
	} else if err := r.app.foundAlone(&g, me.ID, me, keys); err != nil {
		return Founded{}, err
	}
	out := Founded{ClusterID: g.Hash(), NodeID: keys.ID(), Operator: me.ID, Identity: r.app.IdentityPath(cli.FileName(me.ID))}
	if there, err := client.ReadIdentity(out.Identity); client.CodeOf(err) != client.CodeNoIdentity && (err != nil || there.PublicJWK() != me.PublicJWK()) {
		return out, machine.Refuse(machine.CodeAlreadyExists, "move it away, or restore into a new directory", "%s holds another key", out.Identity)
	}
	if err := r.loadState(g); err != nil {
		return out, err
	}
	if err := os.MkdirAll(r.app.Cfg.Keys, 0o700); err != nil {
		return out, err
	}
	if err := r.keepIdentity(out.Identity, g); err != nil {
		return out, err
	}
	if me.Cluster != v.Head.Genesis || !signed(v.Genesis, me) || !me.History.IsZero() { // else the file needs no history yet
		moveTo(g, me)
	}
	me.Cluster, r.app.Cfg.As = g.Hash(), ""
	return out, me.Replace(out.Identity)
}

// keepIdentity copies an identity file that is about to move to the new cluster. After a drill, the old cluster still needs it.
func (r *restoring) keepIdentity(path string, g membership.Genesis) error {
	old, err := client.ReadIdentity(path)
	if err != nil || old.Cluster == g.Hash() {
		return nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	kept := fmt.Sprintf("%s.before-%.12s", path, g.Hash())
	r.app.Warn(fmt.Sprintf("%s now belongs to the restored cluster. %s has the same private key: "+
		"put it back if the old cluster still runs, and otherwise delete it", path, kept))
	return disk.Replace(kept, text)
}

// operatorOf finds who signs the new genesis. Unless --trust has vouched for the backup,
// that identity must know its cluster: anybody can make a backup that names an operator.
func (r *restoring) operatorOf(v *backup.Verified) (*client.Identity, error) {
	candidates := []string{r.callers}
	if r.app.Cfg.As != "" {
		candidates = append(candidates, r.app.IdentityPath(r.app.Cfg.As))
	}
	if r.callers == "" && r.app.Cfg.As == "" {
		for _, id := range slices.Sorted(maps.Keys(v.Operators)) {
			candidates = append(candidates, r.app.IdentityPath(cli.FileName(id)), filepath.Join(r.callersKeys, cli.FileName(id)+".json"))
		}
	}
	for _, path := range candidates {
		me, err := client.ReadIdentity(path)
		if client.CodeOf(err) == client.CodeNoIdentity {
			continue
		}
		if err == nil && r.trusted == "" && !knows(me, v.Genesis) && (r.begun == nil || me.Cluster != r.begun.Hash()) {
			err = machine.Refuse(machine.CodeWrongCluster, "if it is the right backup, add --trust with the genesis file of its cluster",
				"the backup is of cluster %.12s…, which %s does not name", v.Head.Genesis, path)
		}
		return me, err
	}
	return nil, machine.Refuse(client.CodeNoIdentity, "name the operator's identity file, or its spare key, with --as FILE", "an operator of the old cluster must sign the new genesis, and no such identity file was found")
}

// knows reports whether an identity belongs or belonged to a cluster, or has founded it.
func knows(me *client.Identity, g membership.Genesis) bool {
	return me.Cluster == g.Hash() || slices.Contains(me.History.Clusters, g.Hash()) || signed(g, me)
}

// withGenesis restores one founder of a signed genesis.
func (r *restoring) withGenesis() (Founded, error) {
	g, err := cli.ReadGenesis(r.genesis)
	if err != nil {
		return Founded{}, err
	}
	if err := r.loadState(g); err != nil {
		return Founded{}, err
	}
	return r.app.describeFounder(g)
}

func (r *restoring) loadState(g membership.Genesis) error {
	if r.begun != nil && r.begun.Hash() == g.Hash() {
		return nil
	}
	f, err := os.Open(r.file)
	if err != nil {
		return err
	}
	defer f.Close()
	return node.Restore(node.Config{Dir: r.app.Cfg.Data}, g, f)
}

// continueBackup makes a new genesis the successor of a backup, whose parameters it must keep.
// Without a file it returns nil.
func (a *app) continueBackup(cmd *cobra.Command, g *membership.Genesis, file string) (*backup.Verified, error) {
	if file == "" {
		return nil, nil
	}
	for _, flag := range []string{"id-window-ms", "id-future-ms", "max-principals", "dump-every"} {
		if cmd.Flags().Changed(flag) {
			return nil, cli.Usage("--%s cannot be used with --restore: a restored cluster keeps its parameters", flag)
		}
	}
	v, err := a.verifyBackup(file, "")
	if err != nil {
		return nil, err
	}
	a.warnOfBackup(v)
	next := v.Successor()
	g.Name, g.Params, g.Restores = cmp.Or(g.Name, next.Name), next.Params, next.Restores
	return v, nil
}

// acceptance is what genesis accept tells.
type acceptance struct {
	ClusterID string               `json:"cluster_id"`
	Restores  []membership.Restore `json:"restores"`
	Signed    []string             `json:"signed"`
	Files     []string             `json:"files"`
	Powers    []membership.Power   `json:"powers"`
}

func (a *app) genesisAccept() *cobra.Command {
	return &cobra.Command{
		Use:   "accept FILE [IDENTITY...]",
		Short: "Point identity files to the cluster that was restored from theirs",
		Long: `Point identity files (default: --as) to a cluster that was restored from a backup of
theirs. FILE is the new genesis file. The keys stay the same.

Get FILE from an operator that you trust: anybody can write a genesis that claims to
continue a cluster. Decisions made after the backup are not in the restored cluster.`,
		Example: "  deliberd genesis accept restored/data/genesis.json --as ada\n  deliberd genesis accept genesis.json keys/*.json",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args("FILE")(cmd, given[:min(len(given), 1)])
		},
		RunE: func(_ *cobra.Command, given []string) error {
			g, err := cli.ReadGenesis(given[0])
			if err != nil {
				return err
			}
			if err := g.Check(); err != nil {
				return err
			}
			out := acceptance{ClusterID: g.Hash(), Restores: g.Restores, Powers: g.Balance().Powers}
			if out.Files, err = a.accept(g, given[1:]); err != nil {
				return err
			}
			for _, o := range g.Operators {
				out.Signed = append(out.Signed, fmt.Sprintf("%s (key %s)", o.ID, o.JWK.X))
			}
			return a.Show(out, func(w io.Writer) {
				cli.Facts(w, "accepted", out.ClusterID, "restored", cli.RestoresText(g.Restores), "created", g.CreatedAt,
					"signed", strings.Join(out.Signed, ", "), "power", restoredPowerText(g), "identities", strings.Join(out.Files, ", "))
			})
		},
	}
}

// accept points identities to g, and changes none unless g continues the cluster of each.
func (a *app) accept(g membership.Genesis, names []string) (files []string, err error) {
	if len(names) == 0 && a.Cfg.As == "" {
		return nil, cli.Usage("genesis accept needs identity files, or --as")
	}
	if len(names) == 0 {
		names = []string{a.Cfg.As}
	}
	identities := make([]*client.Identity, len(names))
	for i, name := range names {
		files = append(files, a.IdentityPath(name))
		if identities[i], err = client.ReadIdentity(files[i]); err != nil {
			return nil, err
		}
		if was := identities[i].Cluster; was != "" && was != g.Hash() && !continues(g, identities[i]) {
			return nil, machine.Refuse(machine.CodeWrongCluster, "use the genesis file in the restored node's data directory", "the genesis does not continue cluster %.12s…, which %s names", was, files[i])
		}
	}
	for i, id := range identities {
		moveTo(g, id)
		if err := id.Replace(files[i]); err != nil {
			return nil, err
		}
	}
	return files, nil
}
