package clustercmd

import (
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multiaddr/net"
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// Founded is what init tells.
type Founded struct {
	ClusterID string `json:"cluster_id"`
	NodeID    string `json:"node_id"`
	Operator  string `json:"operator,omitempty"`
	Config    string `json:"config"`
	Data      string `json:"data"`
	Identity  string `json:"identity,omitempty"` // the operator's key file
	Spare     string `json:"spare,omitempty"`    // its spare key's file
	Restored  string `json:"restored,omitempty"` // the backup that the cluster continues

	Unchanged bool `json:"unchanged,omitempty"` // an earlier run has done everything
}

func (a *app) initCommand() *cobra.Command {
	var operator, name, genesis string
	cmd := &cobra.Command{
		Use:   "init [DIR]",
		Short: "Create a single-node cluster, or set up a node from a signed genesis file",
		Long: `Create a cluster with one node and one operator in DIR (default: the current
directory). The command writes a commented deliberd.yaml, the operator's key and its
spare, the node's keys and a signed genesis file.

With --genesis, set up a founding node of a cluster with several operators instead.
The node uses the keys that "genesis founder" generated, and listens on its address
in the genesis file unless --listen is set. If the operator's key is on this machine, it
gets a spare key too, which "run" registers once the cluster has a quorum.

Running the same command again changes nothing. Other values are refused.`,
		Example: "  deliberd init lab --operator ops && cd lab && deliberd run",
		Args:    cli.Maybe("DIR"),

		PersistentPreRunE: a.LoadIn(0),
		RunE: func(*cobra.Command, []string) error {
			if err := a.settleAddresses(genesis); err != nil {
				return err
			}
			if err := os.MkdirAll(filepath.Dir(a.ConfigPath()), 0o755); err != nil {
				return err
			}
			var out Founded
			var err error
			again := a.isFounded()
			if genesis != "" {
				out, err = a.initWith(genesis)
			} else {
				out, err = a.initAlone(operator, name)
			}
			if err != nil {
				return err
			}
			out.Unchanged = again
			return a.finishInit(out)
		},
	}
	cmd.Flags().StringVar(&operator, "operator", "operator", "ID of the operator that owns the node; with --genesis, taken from that file")
	cmd.Flags().StringVar(&name, "name", "deliberd", "display name of the cluster")
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis file signed by all of its operators")
	a.NodeFlags(cmd.Flags())
	return cmd
}

// settleAddresses chooses and checks where a founding node listens.
func (a *app) settleAddresses(genesis string) error {
	if err := a.listenAsNamed(genesis); err != nil {
		return err
	}
	if err := a.Cfg.CheckNode(); err != nil {
		return err
	}
	return a.choosePorts()
}

// listenAsNamed has a founding node listen where its genesis says that others
// reach it, unless listen is set. An address that is not this machine's leads
// here some other way: the node then listens at its port on all interfaces.
func (a *app) listenAsNamed(genesis string) error {
	if genesis == "" || a.Cfg.Source["listen"] != "" {
		return nil
	}
	g, err := cli.ReadGenesis(genesis)
	if err != nil {
		return err
	}
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return nil // initWith says what is wrong
	}
	for _, v := range g.Voters {
		if v.Node != keys.ID() || len(v.Addrs) == 0 {
			continue
		}
		a.Cfg.Listen, a.Cfg.Source["listen"] = nil, "the genesis"
		for _, addr := range v.Addrs {
			own, exact := listenFor(addr)
			if own != "" && !slices.Contains(a.Cfg.Listen, own) {
				a.Cfg.Listen = append(a.Cfg.Listen, own)
			}
			if !exact && a.Cfg.Source["announce"] == "" {
				a.Cfg.Announce = v.Addrs
			}
		}
	}
	return a.Cfg.Check()
}

// listenFor is where to listen so that others reach this node at an address;
// exact when that is the address itself.
func listenFor(addr string) (listen string, exact bool) {
	m, err := multiaddr.NewMultiaddr(addr)
	if err != nil {
		return "", false
	}
	port, err := m.ValueForProtocol(multiaddr.P_TCP)
	if err != nil {
		return "", false
	}
	ip, err := manet.ToIP(m)
	if err != nil {
		return "/ip4/0.0.0.0/tcp/" + port, false // a name
	}
	if l, err := net.Listen("tcp", net.JoinHostPort(ip.String(), "0")); err == nil && l.Close() == nil {
		return addr, true
	}
	if ip.To4() == nil {
		return "/ip6/::/tcp/" + port, false
	}
	return "/ip4/0.0.0.0/tcp/" + port, false
}

// initAlone founds a cluster of one node and one operator.
func (a *app) initAlone(operator, name string) (Founded, error) {
	if g, err := node.LoadGenesis(a.Cfg.Data); err == nil {
		return a.initAgain(g, operator, name)
	}
	keys, err := node.EnsureKeys(a.Cfg.Data, rand.Reader)
	if err != nil {
		return Founded{}, err
	}
	me, path, err := a.OperatorIdentity(operator)
	if err != nil {
		return Founded{}, err
	}
	g := membership.Genesis{V: membership.GenesisVersion, Name: name, Params: membership.DefaultParameters()}
	if err := a.foundAlone(&g, operator, me, keys); err != nil {
		return Founded{}, err
	}
	if err := foundWithSpare(&g, me, path); err != nil {
		return Founded{}, err
	}
	if err := node.Found(a.Cfg.Data, g); err != nil {
		return Founded{}, err
	}
	me.Cluster = g.Hash()
	return Founded{ClusterID: g.Hash(), NodeID: keys.ID(), Operator: operator, Identity: path, Spare: cli.SparePath(path)}, me.Replace(path)
}

// foundAlone completes and signs a genesis with one operator and one voter.
func (a *app) foundAlone(g *membership.Genesis, operator string, me *client.Identity, keys node.Keys) (err error) {
	g.CreatedAt = time.Now().UTC().Format("2006-01-02T15:04:05.000Z")
	g.Operators = []membership.Operator{{ID: operator, JWK: me.PublicJWK()}}
	g.Voters = []membership.Voter{voterOf(keys, operator, a.announced())}
	if g.Nonce, err = newNonce(); err != nil {
		return err
	}
	return g.SignBy(me.Key())
}

// initWith puts a genesis of several operators into the data directory.
func (a *app) initWith(file string) (Founded, error) {
	g, err := cli.ReadGenesis(file)
	if err != nil {
		return Founded{}, err
	}
	return a.initFounder(g)
}

func (a *app) initFounder(g membership.Genesis) (Founded, error) {
	again := a.isFounded()
	if err := node.Found(a.Cfg.Data, g); err != nil {
		return Founded{}, err
	}
	out, err := a.describeFounder(g)
	if err != nil || again || g.FSMVersion() < feature.OperatorChanges || g.OperatorKeys()[0].Spare != "" {
		return out, err
	}
	if spare, err := prepareSpare(g, out); err != nil {
		a.Warn("making a spare key failed: " + err.Error())
	} else {
		out.Spare = spare
	}
	if out.Spare == "" {
		fmt.Fprintf(a.Err, "note: unless %s has a spare key, run `deliberd operator spare` once the cluster runs\n", out.Operator)
	} else {
		fmt.Fprintln(a.Err, "note: `deliberd run` registers the spare key with the operator's key; check that with `deliberd operator list`")
	}
	return out, nil
}

// describeFounder names a founding node and its operator, and puts the cluster's id into
// the operator's identity file, if that is on this machine.
func (a *app) describeFounder(g membership.Genesis) (Founded, error) {
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return Founded{}, err
	}
	out := Founded{ClusterID: g.Hash(), NodeID: keys.ID()}
	for _, v := range g.Voters {
		if v.Node == out.NodeID {
			out.Operator = v.Operator
		}
	}
	path := a.IdentityPath(cli.FileName(out.Operator))
	if a.Cfg.As != "" {
		path = a.IdentityPath(a.Cfg.As)
	}
	me, err := client.ReadIdentity(path)
	if client.CodeOf(err) == client.CodeNoIdentity || err == nil && me.ID != out.Operator {
		return out, nil
	}
	if err != nil {
		return out, err
	}
	out.Identity = path
	if me.Cluster != out.ClusterID && len(g.Restores) > 0 && (continues(g, me) || signed(g, me)) {
		moveTo(g, me)
		return out, me.Replace(path)
	}
	return out, cli.PinIdentity(path, out.ClusterID)
}

func (a *app) finishInit(out Founded) error {
	file := a.Cfg
	if file.As == "" {
		file.As = cli.FileName(out.Operator)
	}
	written, err := a.describeNode(&out, file)
	if err != nil {
		return err
	}
	a.warnOfSetup(out)
	return a.Show(out, func(w io.Writer) {
		cli.Facts(w, "cluster", out.ClusterID, "restored", out.Restored, "node", out.NodeID, "operator", out.Operator, "operator key", out.Identity, "data", out.Data, "configuration", out.Config)
		if !written {
			fmt.Fprintln(w, "kept the configuration that was there")
		}
		if out.Spare != "" {
			adviseOnSpare(w, out.Spare)
		}
		fmt.Fprintf(w, "next: deliberd run --config %s\n", out.Config)
	})
}

// warnOfSetup says what an operator should know after init or join.
func (a *app) warnOfSetup(out Founded) {
	if out.Unchanged {
		a.NoteUnchanged("%s belongs to this cluster already", out.Data)
	} else {
		a.warnAnnounced()
	}
	a.warnUnsaved()
	a.Warn(a.nodeWarnings()...)
}

// describeNode writes the configuration of a new node's folder, unless there is
// one, and the token by which its operator opens Coalitions.
func (a *app) describeNode(out *Founded, file cli.Settings) (written bool, err error) {
	if _, err := node.EnsureAdminToken(a.Cfg.Data, ""); err != nil {
		return false, err
	}
	out.Config, out.Data = a.ConfigPath(), a.Cfg.Data
	dir := filepath.Dir(out.Config)
	file.CACert = input.MapPaths(file.CACert, func(path string) string { return relativeTo(dir, path) })
	for _, path := range []*string{&file.Data, &file.Keys, &file.TLSCert, &file.TLSKey} {
		if *path != "" {
			*path = relativeTo(dir, *path)
		}
	}
	if file.Source["node"] == "" && file.HTTP != "" {
		own, err := a.ownURL()
		if err != nil {
			return false, err
		}
		file.Node = []string{own}
	}
	return writeConfig(out.Config, file)
}

// relativeTo writes a path as seen from a folder, when it is below it.
func relativeTo(dir, path string) string {
	if rel, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}
