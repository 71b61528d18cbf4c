// Package standard assembles the state machine that every node runs: which
// machines there are, in which order they react, and how a genesis fills
// their first state. Two builds with different assemblies are different
// protocols.
package standard

import (
	"fmt"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// Machines are the machines of the state machine, in the order in which they
// react to each other.
func Machines() []machine.Machine {
	// Retention is first, so what it does by time comes before any decision that ends in the same entry.
	return []machine.Machine{retention.New(), membership.New(), registry.New(), acp.New(), agora.New(), bounce.New(), deliberatic.New(), host.New(), webhook.New(), takeover.New(), clock.New()}
}

// Methods lists the actions and queries of [Machines] by name, without building a schema.
func Methods() map[string]machine.Method {
	all := map[string]machine.Method{}
	for _, m := range Machines() {
		for _, method := range m.(interface{ Methods() []machine.Method }).Methods() {
			all[method.Name] = method
		}
	}
	delete(all, string(membership.KindSwitch)) // no client can send it
	return all
}

// New assembles the state machine. verify checks one signed action and further a
// signature inside a body; nil means the plain checks. more are further machines,
// behind those of [Machines], and speaks is the version up to which all of them go;
// 0 means fsm.Version.
func New(verify func(sign.Unverified, sign.PublicKey) (sign.Verified, error), further func(machine.Signature) error, speaks uint64, more ...machine.Machine) (*fsm.FSM, error) {
	return fsm.New(fsm.Config{
		Speaks:         speaks,
		Machines:       append(Machines(), more...),
		Directory:      &directory{},
		DirectoryName:  registry.Name,
		Membership:     members{},
		MembershipName: membership.Name,
		Verify:         verify,
		VerifyFurther:  further,
	})
}

// Init fills an empty state from a genesis, and gives the state machine the
// genesis's constants ([UseParams]). It errs with [fsm.ErrNoGenesis] for a genesis
// that continues a backup: that state comes from [Restore] or from another node.
func Init(f *fsm.FSM, tx machine.Tx, g membership.Genesis) error {
	if len(g.Restores) > 0 {
		return fmt.Errorf("%w: the genesis continues a backup, so the state cannot be computed from it", fsm.ErrNoGenesis)
	}
	created, err := time.Parse(time.RFC3339, g.CreatedAt)
	if err != nil {
		return fmt.Errorf("created_at: %w", err)
	}
	UseParams(f, g)
	return f.Init(tx, g.Hash(), machine.Stamp(created.UnixMilli()), map[string]func(machine.Tx) error{
		membership.Name: func(tx machine.Tx) error { return membership.Init(tx, g) },
		registry.Name: func(tx machine.Tx) error {
			operators := make([]registry.Operator, 0, len(g.Operators))
			for _, o := range g.Operators {
				operators = append(operators, registry.Operator{ID: o.ID, Name: o.Name, JWK: o.JWK})
			}
			err := registry.Init(tx, operators, registry.Limits{MaxPrincipalsPerOperator: g.Params.MaxPrincipalsPerOperator})
			for _, k := range g.OperatorKeys() {
				if err == nil && k.Spare != "" {
					err = registry.InitSpare(tx, k.ID, k.Spare)
				}
			}
			return err
		},
	})
}

// UseParams gives the state machine the constants its genesis fixes.
func UseParams(f *fsm.FSM, g membership.Genesis) {
	p := fsm.Params{IDWindow: machine.Stamp(g.Params.IDWindowMS), IDFuture: machine.Stamp(g.Params.IDFutureMS), DumpEvery: uint64(g.Params.DumpEvery)}
	if r, ok := g.Restored(); ok {
		p.Restored = r.Seq + 1
	}
	f.SetParams(p)
}

// directory adapts package registry to the state machine.
type directory struct{ read registry.Reader }

func (d *directory) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	return d.read.Lookup(tx, id)
}

func (d *directory) Key(tx machine.Tx, actor, kid string) (key sign.PublicKey, active, ok bool, err error) {
	key, status, err := d.read.Key(tx, actor, kid)
	return key, status == registry.KeyActive, !key.IsZero(), err
}

func (d *directory) Secondary(tx machine.Tx, kid, kind string, now machine.Stamp) (bool, *machine.Refusal, error) {
	return d.read.Secondary(tx, kid, kind, now)
}

func (d *directory) Grant(tx machine.Tx, principal, domain string) (machine.Grant, bool, error) {
	return d.read.GrantFor(tx, principal, domain)
}

func (*directory) Holders(tx machine.Tx, domain string) ([]string, error) {
	return registry.Holders(tx, domain)
}

func (*directory) Operators(tx machine.Tx) (int, error) { return registry.Operators(tx) }

func (*directory) Roster(tx machine.Tx) roster.Registry { return registry.Roster(tx) }

// ScratchMachines are the machines of one preview. Further machines cannot be made anew, and take no part.
func (*directory) ScratchMachines() []machine.Machine { return Machines() }

// members adapts package membership to the state machine.
type members struct{}

func (members) Lookup(tx machine.Tx, node string) (machine.Principal, bool, error) {
	return membership.Lookup(tx, node)
}

func (members) NodeKey(node string) (sign.PublicKey, bool) {
	key, err := membership.NodeKey(node)
	return key, err == nil
}

func (members) QuotaVotes(tx machine.Tx, ctx machine.Ctx) roster.QuotaVotes {
	return membership.QuotaVotes(tx, ctx)
}

func (members) Reserved(tx machine.Tx, id string) (bool, error) { return membership.Reserved(tx, id) }

func (members) Unconfirmed(tx machine.Tx, node string) (bool, error) {
	return membership.IsUnconfirmed(tx, node)
}

func (members) Members(tx machine.Tx) (ids []string, err error) {
	nodes, err := membership.Members(tx)
	for _, n := range nodes {
		ids = append(ids, n.Node)
	}
	return ids, err
}

func (members) Epoch(tx machine.Tx) (uint64, error) { return membership.Epoch(tx) }

func (members) Committee(tx machine.Tx, epoch uint64) (machine.Committee, bool, error) {
	return membership.Committee(tx, epoch)
}

func (members) Version(tx machine.Tx) (uint64, error) { return membership.FSMVersion(tx) }
