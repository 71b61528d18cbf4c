package parties

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

// founded is the time of every genesis here.
var founded = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// failer is what testing.T and rapid.T have in common.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// cluster is the state machine over a state in memory.
type cluster struct {
	t       failer
	f       *fsm.FSM
	tx      machinetest.Mem
	genesis string
	now     machine.Stamp
	sent    int
	events  []fsm.Record      // since the last copy
	spares  map[string]string // the ids that honest actions got, by those that were taken
}

var keys sync.Map

// key is the key with a name. A principal's first key has the principal's name.
func key(name string) sign.Key {
	if k, ok := keys.Load(name); ok {
		return k.(sign.Key)
	}
	seed := canon.Hash([]byte(name))
	k, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		panic(err)
	}
	keys.Store(name, k)
	return k
}

func kid(name string) string { return key(name).Public().KID() }

// signer is a principal with one of its keys.
type signer struct{ id, key string }

func as(id string) signer { return signer{id, id} }

func nodeOf(operator string) signer {
	return signer{key("node " + operator).Public().PeerID(), "node " + operator}
}

// found makes a cluster in which each of the first operators owns one voter, and the others none.
func found(t failer, version uint64, withVoter []string, others ...string) *cluster {
	g := membership.Genesis{
		V: 1, Name: "parties", CreatedAt: founded.Format("2006-01-02T15:04:05.000Z"),
		Nonce: membership.Nonce(version, make([]byte, 18)), Params: membership.DefaultParameters(),
	}
	for _, id := range withVoter {
		g.Voters = append(g.Voters, membership.Voter{
			Node: nodeOf(id).id, Operator: id,
			PBFTKey: key("pbft " + id).Public().X(), AttestKey: key("attest " + id).Public().X(),
		})
	}
	for _, id := range append(withVoter, others...) {
		g.Operators = append(g.Operators, membership.Operator{ID: id, JWK: key(id).Public().JWK()})
	}
	c := &cluster{t: t, tx: machinetest.Mem{}, now: machine.Stamp(founded.UnixMilli())}
	for _, o := range g.Operators {
		c.must(g.SignBy(key(o.ID)))
	}
	var err error
	c.f, err = standard.New(nil, nil, 0)
	c.must(err)
	c.must(standard.Init(c.f, c.tx, g))
	c.genesis = g.Hash()
	return c
}

func (c *cluster) copyFor(t failer) *cluster {
	return &cluster{t: t, f: c.f, tx: maps.Clone(c.tx), genesis: c.genesis, now: c.now, sent: c.sent}
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("%v", err)
	}
}

// actionID is the same in every run, so that histories can name their decisions beforehand.
func actionID(name string) string {
	entropy := canon.Hash([]byte(name))
	return ulid.MustNew(uint64(founded.UnixMilli()), bytes.NewReader(entropy[:])).String()
}

func (c *cluster) apply(actions ...[]byte) []fsm.Answer {
	c.t.Helper()
	genesis, err := hex.DecodeString(c.genesis)
	c.must(err)
	epoch, err := c.f.Epoch(c.tx)
	c.must(err)
	entry := fsm.Entry{Genesis: [32]byte(genesis), Epoch: epoch, Stamp: c.now, Actions: actions}
	out, err := c.f.Apply(c.tx, fsm.Decode(entry.Encode()))
	c.must(err)
	c.events = append(c.events, out.Records...)
	return out.Answers
}

// send applies one action in an entry of its own. The action gets a new id unless it has a name.
func (c *cluster) send(by signer, kind string, body any, name string) fsm.Answer {
	c.t.Helper()
	if name == "" {
		c.sent++
		name = fmt.Sprint(c.sent)
	}
	return c.sendAs(by, kind, body, actionID(name))
}

// sendHonestly sends a step as a client does: again under a spare id if its own is taken, and with
// the ids that earlier steps got.
func (c *cluster) sendHonestly(s step) fsm.Answer {
	c.t.Helper()
	body := maps.Clone(s.body)
	for field, value := range body {
		if id, ok := value.(string); ok && c.spares[id] != "" {
			body[field] = c.spares[id]
		}
	}
	answer := c.send(as(s.actor), s.kind, body, s.name)
	if answer.Refusal == nil {
		return answer
	}
	id := spare.Offered(answer.Refusal.Data, answer.ActionID)
	if id == "" {
		return answer
	}
	if c.spares == nil {
		c.spares = map[string]string{}
	}
	c.spares[answer.ActionID] = id
	return c.sendAs(as(s.actor), s.kind, body, id)
}

func (c *cluster) sendAs(by signer, kind string, body any, id string) fsm.Answer {
	c.t.Helper()
	action, err := key(by.key).Sign(c.genesis, id, kind, by.id, body)
	c.must(err)
	text, err := action.Encode()
	c.must(err)
	return c.apply(text)[0]
}

// do sends an action that must succeed.
func (c *cluster) do(actor, kind string, body any) {
	c.t.Helper()
	if refusal := c.send(as(actor), kind, body, "").Refusal; refusal != nil {
		c.t.Fatalf("%s by %s: %v", kind, actor, refusal)
	}
}

// wait lets time pass, with an entry in every minute.
func (c *cluster) wait(d time.Duration) {
	for range d / time.Minute {
		c.now += machine.Stamp(time.Minute.Milliseconds())
		c.apply()
	}
}

// query returns the result, or the refusal's code.
func (c *cluster) query(reader, name string, params object) any {
	c.t.Helper()
	text, err := c.f.Query(c.tx, name, reader, canon.MustMarshal(params))
	if refusal, ok := machine.IsRefusal(err); ok {
		return refusal.Code
	}
	c.must(err)
	var result any
	c.must(json.Unmarshal(text, &result))
	return result
}

// hire registers principals for an operator, and grants them everything.
func (c *cluster) hire(operator string, kind machine.PrincipalKind, ids ...string) {
	c.t.Helper()
	for _, id := range ids {
		body, err := registry.NewRegister(c.genesis, operator, id, kind, "", key(id))
		c.must(err)
		c.do(operator, "registry.register", body)
		c.do(operator, "registry.grant", object{"principal": id, "pattern": "*", "authority": 0.9, "trust": 0.8})
	}
}
