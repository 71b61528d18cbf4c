package acp_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// cluster is [newBench] at the version of package authority, with a second operator "far". That
// has the agent zed and the humans eve and fay, all with full grants in "d". Neither owns a quorum.
type cluster struct {
	*machinetest.Bench
	claim *authority.Domain // of "d"
	keys  map[string]authority.Provenance
}

func newCluster(t testing.TB) *cluster {
	c := &cluster{Bench: newBench(t), keys: map[string]authority.Provenance{}}
	c.Machine = governed{c.Machine, c}
	for id, kind := range map[string]machine.PrincipalKind{"far": machine.Operator, "zed": machine.Agent, "eve": machine.Human, "fay": machine.Human} {
		c.World.Principals[id] = machine.Principal{ID: id, Kind: kind, Operator: "far", Active: true}
		if kind != machine.Operator {
			c.Grant(id, "d", "1", "1")
		}
	}
	c.voters("op", "op", "far", "far")
	return c
}

// voters gives each named operator one voter.
func (c *cluster) voters(operators ...string) {
	committee := machine.Committee{Epoch: 1}
	for i, operator := range operators {
		id := "node" + string(rune('0'+i))
		c.World.Principals[id] = machine.Principal{ID: id, Kind: machine.Node, Operator: operator, Active: true}
		committee.Members = append(committee.Members, machine.Member{Node: id})
	}
	c.World.Committees[1] = committee
}

func (c *cluster) kid(id string) string { return c.Key(id).Public().KID() }

// replaceKey has a principal's operator install a new key for it now.
func (c *cluster) replaceKey(id string) {
	c.Use(id, c.Key("new key of "+id))
	c.keys[c.kid(id)] = authority.Provenance{Origin: c.kid(id), InstalledBy: c.World.Principals[id].Operator, InstalledAt: c.Seq + 1}
}

// record has both operators claim "d", with this record.
func (c *cluster) record(r authority.Record) {
	r.Domain, r.Owners = "d", []string{"far", "op"}
	c.claim = &authority.Domain{Claim: "d", Owners: r.Owners, Record: &r, Version: &machine.AppliedRule{Domain: "d", Version: 2}}
}

// pinned is a rule that needs some of these members, with their present keys.
func (c *cluster) pinned(need uint64, members ...string) *authority.Rule {
	group := authority.Group{Need: need, Members: map[string]string{}}
	for _, id := range members {
		group.Members[id] = c.kid(id)
	}
	return &authority.Rule{Groups: []authority.Group{group}}
}

func (c *cluster) configure(operator string, body m) (config acp.Config) {
	c.T.Helper()
	decode(c.T, c.Must(operator, acp.KindConfigure, body), &config)
	return config
}

// beforeUpgrade sends acp.configure under the version in which every operator wrote the shared settings.
func (c *cluster) beforeUpgrade(operator string, body m) {
	c.Version = feature.Authority - 1
	c.configure(operator, body)
	c.Version = feature.Latest
}

var toolCall = m{"type": "tool_call", "id": "1", "server": "files", "tool": "remove", "arguments": m{"path": "secret"}}

// hookCall is what a starting policy submits.
func hookCall() m {
	return m{"type": "proposal", "domain": "d", "payload": toolCall, "quorum": 1, "escalate_policy": "approval", "classification": 1}
}

func partyOf(humans ...string) m {
	return m{"responsible": []m{{"name": "team", "domain": "*", "humans": humans}}}
}

func clearing(principal string, level int) m {
	return m{"clearances": []m{{"principal": principal, "level": level}}}
}

func approve(id string) m { return m{"proposal_id": id, "outcome": "approved"} }

func endorse(id string) m { return m{"proposal_id": id, "response_type": "endorse", "confidence": 1} }

func (c *cluster) view(reader, id string) (v acp.View) {
	c.T.Helper()
	if err := c.Query(acp.QueryGet, reader, acp.GetParams{ProposalID: id}, &v); err != nil {
		c.T.Fatal(err)
	}
	return v
}

// wantReaders checks who reads a proposal and its events, among all principals but nodes.
func (c *cluster) wantReaders(id string, want ...string) {
	c.T.Helper()
	for reader, who := range c.World.Principals {
		events, err := c.Machine.MayRead(c.Tx, c.Ctx(), reader, id)
		if reads := !c.view(reader, id).Withheld; who.Kind != machine.Node && (reads != slices.Contains(want, reader) || events != reads || err != nil) {
			c.T.Errorf("%s reads the proposal: %t, its events: %t (%v); want only %v", reader, reads, events, err, want)
		}
	}
}

// wantResolvers checks whom a proposal waits for, and whose inbox has it.
func (c *cluster) wantResolvers(id string, want ...string) {
	c.T.Helper()
	if got := c.view("author", id).WaitsFor; !slices.Equal(got, want) {
		c.T.Errorf("it waits for %v, want %v", got, want)
	}
	for reader := range c.World.Principals {
		asks, err := c.Machine.Asks(c.Tx, c.Ctx(), reader)
		if asked := slices.ContainsFunc(asks, func(a machine.Ask) bool { return a.Subject == id }); asked != slices.Contains(want, reader) || err != nil {
			c.T.Errorf("%s is asked: %t (%v); want only %v", reader, asked, err, want)
		}
	}
}

// approval is the record in the latest event.
func (c *cluster) approval() *machine.Approval {
	return c.Events[len(c.Events)-1].Data.(acp.DecisionEvent).Approval
}

// directory is a world that answers as an authority.Directory.
type directory struct {
	machine.World
	c *cluster
}

func (d directory) Governing(domain string) (*authority.Domain, error) {
	if domain != "d" {
		return nil, nil
	}
	return d.c.claim, nil
}

func (d directory) Provenance(kid string) (authority.Provenance, error) {
	if p, ok := d.c.keys[kid]; ok {
		return p, nil
	}
	return authority.Provenance{Origin: kid}, nil
}

// governed gives a machine the directory of a cluster.
type governed struct {
	machine.Machine
	c *cluster
}

func (g governed) in(ctx machine.Ctx) machine.Ctx {
	ctx.World = directory{ctx.World, g.c}
	return ctx
}

func (g governed) Apply(tx machine.Tx, ctx machine.Ctx, c machine.Call) (any, []machine.Event, error) {
	return g.Machine.Apply(tx, g.in(ctx), c)
}

func (g governed) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	return g.Machine.Due(tx, g.in(ctx))
}

func (g governed) Asks(tx machine.Tx, ctx machine.Ctx, principal string) ([]machine.Ask, error) {
	return g.Machine.Asks(tx, g.in(ctx), principal)
}

func (g governed) MayRead(tx machine.Tx, ctx machine.Ctx, reader, subject string) (bool, error) {
	return g.Machine.MayRead(tx, g.in(ctx), reader, subject)
}

func (g governed) Queries() []machine.Query {
	queries := slices.Clone(g.Machine.Queries())
	for i, q := range queries {
		queries[i].Run = func(tx machine.Tx, ctx machine.Ctx, principal string, params json.RawMessage) (any, error) {
			return q.Run(tx, g.in(ctx), principal, params)
		}
	}
	return queries
}

func (d directory) Owning(domain string) (*authority.Domain, error) { return d.Governing(domain) }
