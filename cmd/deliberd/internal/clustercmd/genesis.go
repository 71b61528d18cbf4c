package clustercmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multiaddr/net"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

func (a *app) genesisCommand() *cobra.Command {
	return cli.Group("genesis", "Create the genesis file for a cluster with several operators",
		`  # Each founder, on their own machine, describes their node.
  deliberd genesis founder --operator ops-a --announce /ip4/192.0.2.1/tcp/7701 > a.json
  # One founder collects these files and writes the genesis.
  deliberd genesis new --name "Four labs" a.json b.json c.json d.json --out genesis.json
  # Each founder signs a copy and starts their node. The nodes exchange the signatures.
  deliberd run --genesis genesis.json
  # Or, with keys that stay offline, each signs the same file in turn, or a copy.
  deliberd genesis sign genesis.json --as ops-a
  # If they signed copies, one founder merges the signatures and distributes the result.
  deliberd genesis merge genesis.json from-b.json from-c.json from-d.json
  deliberd genesis check genesis.json
  # Each founder starts their node.
  deliberd init --genesis genesis.json && deliberd run`,
		a.genesisFounder(), a.genesisNew(), a.genesisSign(), a.genesisMerge(), a.genesisCheck(), a.genesisAccept())
}

func (a *app) genesisFounder() *cobra.Command {
	var operator string
	cmd := &cobra.Command{
		Use:   "founder",
		Short: "Print a founding node's operator, public keys and addresses",
		Long: `Print a founding node's operator (--as), public keys and addresses, as input for
"genesis new", signed by that operator. If the data directory has no node keys, they
are generated. With --operator in place of --as, so is the operator's key.`,
		Example: "  deliberd genesis founder --as ops-a --announce /ip4/192.0.2.1/tcp/7701 > a.json",
		Args:    cli.Args(),
		RunE: func(*cobra.Command, []string) error {
			f, err := a.ownFounder(operator)
			if err != nil {
				return err
			}
			return a.PrintJSON(f)
		},
	}
	cmd.Flags().StringVar(&operator, "operator", "", "ID of the node's operator, whose key is generated unless the keys directory has it")
	a.NodeFlags(cmd.Flags())
	return cmd
}

func voterOf(keys node.Keys, operator string, addrs []string) membership.Voter {
	return membership.Voter{Node: keys.ID(), Operator: operator, PBFTKey: keys.PBFT.Public().X(), AttestKey: keys.Attest, Addrs: addrs}
}

// announced are the addresses that others can use: announce, or else those of
// listen that name one host and port.
func (a *app) announced() []string {
	if len(a.Cfg.Announce) > 0 {
		return a.Cfg.Announce
	}
	var out []string
	for _, text := range a.Cfg.Listen {
		m, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			continue // load has refused it
		}
		port, err := m.ValueForProtocol(multiaddr.P_TCP)
		if err == nil && port != "0" && !strings.HasPrefix(text, "/ip4/0.0.0.0/") && !strings.HasPrefix(text, "/ip6/::/") {
			out = append(out, text)
		}
	}
	return out
}

// warnLoopback warns on standard error when addresses are there and all of
// them lead nowhere from another machine.
func (a *app) warnLoopback(addrs []string, warning string) {
	for _, text := range addrs {
		m, err := multiaddr.NewMultiaddr(text)
		if err != nil || !manet.IsIPLoopback(m) && !strings.HasPrefix(text, "/dns/localhost/") && !strings.HasPrefix(text, "/dns4/localhost/") && !strings.HasPrefix(text, "/dns6/localhost/") {
			return
		}
	}
	if len(addrs) > 0 {
		fmt.Fprintln(a.Err, "warning: "+warning)
	}
}

// warnAnnounced is warnLoopback for what a new node tells the others.
func (a *app) warnAnnounced() {
	a.warnLoopback(a.announced(), "other machines cannot reach this node: it is announced at a loopback address; set listen or announce to one of this machine's addresses")
}

func (a *app) genesisNew() *cobra.Command {
	var name, out, created, nonce, restore, operator string
	params := membership.DefaultParameters()
	cmd := &cobra.Command{
		Use:     "new FOUNDER...",
		Short:   "Write an unsigned genesis file from the founders' files",
		Example: `  deliberd genesis new --name "Four labs" a.json b.json c.json d.json --out genesis.json`,
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) == 0 {
				return cli.Usage("%s needs at least one founder's file", cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, files []string) error {
			if name == "" && restore == "" {
				return &cli.UsageError{Message: "genesis new needs --name, the cluster's name for people", Fix: `add --name "Four labs"`}
			}
			g := membership.Genesis{V: membership.GenesisVersion, Name: name, CreatedAt: created, Nonce: nonce, Params: params}
			v, err := a.continueBackup(cmd, &g, restore)
			if err != nil {
				return err
			}
			if g.CreatedAt == "" {
				g.CreatedAt = time.Now().UTC().Format("2006-01-02T15:04:05.000Z")
			}
			if g.Nonce == "" {
				if g.Nonce, err = newNonce(); err != nil {
					return err
				}
			}
			if err := a.addFounders(&g, v, files, operator); err != nil {
				return err
			}
			if err := g.Validate(); err != nil {
				return err
			}
			if g.Nonce, err = versionedNonce(g.Nonce); err != nil {
				return err
			}
			if v != nil {
				a.warnOfLostVotes(g, v)
			}
			if there, same := cli.KeptGenesis(out, g, created, nonce); same {
				a.NoteUnchanged("%s holds this genesis already", out)
				return a.showGenesis(there, "kept "+out)
			}
			if err := writeNew(out, g.Encode()); err != nil {
				return err
			}
			return a.showGenesis(g, "wrote "+out)
		},
	}
	f := cmd.Flags()
	f.StringVar(&name, "name", "", "display name of the cluster (required without --restore)")
	f.StringVar(&restore, "restore", "", "backup file that the new cluster continues; the founders must be operators in it")
	f.StringVar(&operator, "operator", "", "add your own node for this operator, as \"genesis founder --operator\" describes it")
	a.AddFlags(f, []string{"data", "announce"})
	f.StringVar(&out, "out", "genesis.json", "file to write")
	f.StringVar(&created, "created-at", "", "creation time, such as 2026-11-03T09:00:00.000Z (default: now)")
	f.StringVar(&nonce, "nonce", "", "at least 16 bytes in base64url that distinguish otherwise identical clusters (default: random)")
	f.Int64Var(&params.IDWindowMS, "id-window-ms", params.IDWindowMS, "maximum age of the timestamp in an action's ID, in milliseconds")
	f.Int64Var(&params.IDFutureMS, "id-future-ms", params.IDFutureMS, "how far in the future the timestamp in an action's ID may be, in milliseconds")
	f.IntVar(&params.MaxPrincipalsPerOperator, "max-principals", params.MaxPrincipalsPerOperator, "maximum number of active agents and humans per operator (default 0, no limit)")
	f.Int64Var(&params.DumpEvery, "dump-every", params.DumpEvery, "log entries between the signed state snapshots that joining nodes start from; the interval grows with the log")
	return cmd
}

// addFounders adds the founders' files to a genesis, and this machine's node if its operator is named.
// v is the backup that the genesis continues, or nil.
func (a *app) addFounders(g *membership.Genesis, v *backup.Verified, files []string, operator string) error {
	for _, file := range files {
		f, err := readFounder(file)
		if err != nil {
			return err
		}
		if f.Signature == "" {
			a.Warn(file + " is not signed, as by an earlier release: its operator should compare its voter's keys before it signs the genesis")
		}
		if err := addFounder(g, v, f); err != nil {
			return cli.InFile(file, err)
		}
	}
	if operator == "" {
		return nil
	}
	f, err := a.ownFounder(operator)
	if err != nil {
		return err
	}
	return addFounder(g, v, f)
}

// addFounder lets one operator have several nodes.
func addFounder(g *membership.Genesis, v *backup.Verified, f founder) error {
	g.Voters = append(g.Voters, f.Voter)
	for _, o := range g.Operators {
		if o.ID == f.Operator.ID && o.JWK == f.Operator.JWK {
			return nil
		}
	}
	g.Operators = append(g.Operators, f.Operator) // Validate refuses one id with two keys
	if v == nil {
		return nil
	}
	return addClaim(g, v, f.Operator, f.History)
}

// writeNew writes a file that does not exist yet.
func writeNew(path string, text []byte) error {
	err := disk.WriteNew(path, append(text, '\n'), 0o644)
	if errors.Is(err, fs.ErrExist) {
		return &client.Error{Code: machine.CodeAlreadyExists, Message: fmt.Sprintf("the file %s exists", path), Fix: "name another with --out, or move it away"}
	}
	return err
}

func (a *app) genesisSign() *cobra.Command {
	var founders []string
	cmd := &cobra.Command{
		Use:   "sign FILE",
		Short: "Sign a genesis file in place, as one of its operators",
		Long: `Sign a genesis file in place, as one of its operators. Either pass one file from
operator to operator, or have each sign a copy and combine the copies with
"genesis merge".

Your signature makes every voter in your name yours. So the command compares them with
the node in the data directory, refuses a genesis that has replaced that node, and warns
of every other voter. With --founder it refuses every voter that it does not find.`,
		Example: "  deliberd genesis sign genesis.json --as ops-a",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			g, err := cli.ReadGenesis(given[0])
			if err != nil {
				return err
			}
			me, err := a.Me()
			if err != nil {
				return err
			}
			if err := g.SignBy(me.Key()); err != nil {
				return err
			}
			if err := a.checkOwnVoters(g, me, founders); err != nil {
				return err
			}
			if err := disk.WriteFile(given[0], append(g.Encode(), '\n'), 0o666); err != nil {
				return err
			}
			return a.showGenesis(g, "signed by "+me.ID)
		},
	}
	cmd.Flags().StringArrayVar(&founders, "founder", nil, "your own file from \"genesis founder\", for a node on another machine; can be repeated")
	a.AddFlags(cmd.Flags(), []string{"data"})
	return cmd
}

func (a *app) genesisMerge() *cobra.Command {
	return &cobra.Command{
		Use:     "merge FILE COPY...",
		Short:   "Merge the signatures from copies of a genesis file into FILE",
		Example: "  deliberd genesis merge genesis.json from-b.json from-c.json",
		Args: func(cmd *cobra.Command, given []string) error {
			if len(given) < 2 {
				return cli.Usage("%s needs a genesis and at least one signed copy of it", cmd.CommandPath())
			}
			return nil
		},
		RunE: func(_ *cobra.Command, given []string) error {
			g, err := cli.ReadGenesis(given[0])
			if err != nil {
				return err
			}
			for _, file := range given[1:] {
				c, err := cli.ReadGenesis(file)
				if err == nil {
					err = g.Merge(c)
				}
				if err != nil {
					return fmt.Errorf("%s: %w", file, err)
				}
			}
			if err := disk.WriteFile(given[0], append(g.Encode(), '\n'), 0o666); err != nil {
				return err
			}
			return a.showGenesis(g, "merged into "+given[0])
		},
	}
}

func (a *app) genesisCheck() *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE",
		Short: "Show a genesis file and which operators have signed it",
		Long: `Show the contents of a genesis file and which operators have and have not signed it,
with each operator's public key and power. Compare the keys with their operators.
The exit code is 0 if every operator has signed, and 1 otherwise.`,
		Example: "  deliberd genesis check genesis.json",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			g, err := cli.ReadGenesis(given[0])
			if err != nil {
				return err
			}
			incomplete := g.Check()
			done := "complete: every operator has signed"
			if incomplete != nil {
				done = "incomplete: not every operator has signed"
			}
			if err := a.showGenesis(g, done); err != nil {
				return err
			}
			return incomplete
		},
	}
}

// GenesisView is a genesis as it is shown.
type GenesisView struct {
	ClusterID          string                `json:"cluster_id"`
	Name               string                `json:"name"`
	CreatedAt          string                `json:"created_at"`
	Operators          []string              `json:"operators"`
	Voters             []membership.Voter    `json:"voters"`
	ByzantineTolerance int                   `json:"byzantine_tolerance"`
	Params             membership.Parameters `json:"params"`
	Signed             []string              `json:"signed"`
	Unsigned           []string              `json:"unsigned"` // or with a signature that does not verify
	Restores           []membership.Restore  `json:"restores,omitempty"`

	Keys   []membership.OperatorKeys `json:"keys"`
	Powers []membership.Power        `json:"powers"`
}

func (a *app) showGenesis(g membership.Genesis, done string) error {
	return a.Show(viewOfGenesis(g), func(w io.Writer) { printGenesis(w, g, done) })
}

func viewOfGenesis(g membership.Genesis) GenesisView {
	v := GenesisView{ClusterID: g.Hash(), Name: g.Name, CreatedAt: g.CreatedAt, Operators: []string{}, Voters: g.Voters,
		ByzantineTolerance: membership.Faults(len(g.Voters)), Params: g.Params, Signed: []string{}, Unsigned: []string{}, Restores: g.Restores}
	v.Keys, v.Powers = g.OperatorKeys(), g.Balance().Powers
	for _, o := range g.Operators {
		v.Operators = append(v.Operators, o.ID)
		if g.SignedBy(o) {
			v.Signed = append(v.Signed, o.ID)
		} else {
			v.Unsigned = append(v.Unsigned, o.ID)
		}
	}
	return v
}

func printGenesis(w io.Writer, g membership.Genesis, heading string) {
	v, balance := viewOfGenesis(g), g.Balance()
	fmt.Fprintln(w, heading)
	cli.Facts(w, "cluster", v.ClusterID, "name", v.Name, "created", v.CreatedAt, "restored", cli.RestoresText(g.Restores), "operators", strings.Join(v.Operators, ", "),
		"voters", votersText(len(v.Voters), nil), "parameters", string(canon.MustMarshal(v.Params)),
		"signed", strings.Join(v.Signed, ", "), "unsigned", strings.Join(v.Unsigned, ", "))
	rows := make([][]string, len(v.Voters))
	for i, n := range v.Voters {
		rows[i] = []string{n.Node, n.Operator, strings.Join(n.Addrs, ", ")}
	}
	cli.Table(w, "", []string{"VOTER", "OPERATOR", "ADDRESSES"}, rows)
	rows = nil
	for _, k := range v.Keys {
		p, _ := balance.Of(k.ID)
		rows = append(rows, []string{k.ID, shareText(p), powerText(p), k.Key})
	}
	cli.Table(w, "", []string{"OPERATOR", "VOTERS", "POWER", "PUBLIC KEY"}, rows)
}
