package eval

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/registry"
)

const (
	operator = "operator" // opens the rounds and reports the truth
	voter    = "voter"    // the only node; it certifies close rounds
	epoch    = 1
	genesis  = "0000000000000000000000000000000000000000000000000000000000000000"

	startOfTime = machine.Stamp(1_800_000_000_000)
)

// driver applies signed actions to the registry and Deliberatic machines, each as one
// log entry. It stands in for the cluster, and is the machines' [machine.World].
type driver struct {
	hosts    map[string]host // by kind of action
	registry *memory
	rounds   *memory
	reader   registry.Reader
	signers  map[string]*signer
	now      machine.Stamp
	seq      uint64
	events   []machine.Event // of the last action
}

// host is the machine that decides a kind of action, with its state.
type host struct {
	machine machine.Machine
	tx      machine.Tx
	kind    machine.Kind
}

type signer struct {
	sign.Key
	public sign.ExpandedKey
}

// newDriver registers the members, and grants them every domain.
func newDriver(members int) (*driver, error) {
	d := &driver{hosts: map[string]host{}, registry: newMemory(), rounds: newMemory(), signers: map[string]*signer{}, now: startOfTime}
	for _, h := range []host{{machine: registry.New(), tx: d.registry}, {machine: deliberatic.New(), tx: d.rounds}} {
		for _, h.kind = range h.machine.Kinds() {
			d.hosts[h.kind.Name] = h
		}
	}
	for _, id := range []string{operator, voter} {
		if err := d.addSigner(id); err != nil {
			return nil, err
		}
	}
	operators := []registry.Operator{{ID: operator, JWK: d.signers[operator].Public().JWK()}}
	if err := registry.Init(d.registry, operators, registry.Limits{MaxPrincipalsPerOperator: members + 1}); err != nil {
		return nil, err
	}
	for i := range members {
		if err := d.register(memberID(i)); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// memberID is a member's principal id. Names from the file need not be valid ids.
func memberID(member int) string { return fmt.Sprintf("member-%07d", member) }

// addSigner derives a key from the id. The keys protect nothing: they never leave the process.
func (d *driver) addSigner(id string) error {
	seed := sha256.Sum256([]byte("deliberd eval " + id))
	key, err := sign.KeyFromSeed(seed[:])
	if err == nil {
		d.signers[id] = &signer{key, key.Public().Expand()}
	}
	return err
}

func (d *driver) register(id string) error {
	if err := d.addSigner(id); err != nil {
		return err
	}
	body, err := registry.NewRegister(genesis, operator, id, machine.Agent, "", d.signers[id].Key)
	if err != nil {
		return err
	}
	if _, err := act(d, operator, registry.KindRegister, body); err != nil {
		return err
	}
	one := registry.NewDecimal("1")
	_, err = act(d, operator, registry.KindGrant, registry.Grant{Principal: id, Pattern: "*", Authority: one, Trust: one})
	return err
}

func (d *driver) context() machine.Ctx {
	return machine.Ctx{Genesis: genesis, Epoch: epoch, Seq: d.seq, Now: d.now, Version: fsm.Version, World: d}
}

// act applies an action one millisecond after the previous one. Its id depends only on that time.
func act[B, R any](d *driver, actor string, kind machine.ActionOf[B, R], body B) (response R, err error) {
	d.now++
	d.seq++
	entropy := sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(d.now)))
	id := ulid.MustNew(uint64(d.now), strings.NewReader(string(entropy[:])))
	result, err := d.apply(actor, id.String(), string(kind), body)
	if err != nil {
		return response, fmt.Errorf("%s: %w", kind, err)
	}
	return result.(R), nil
}

func (d *driver) apply(actor, id, kind string, body any) (result any, err error) {
	s, h := d.signers[actor], d.hosts[kind]
	action, err := s.Sign(genesis, id, kind, actor, body)
	if err != nil {
		return nil, err
	}
	text, err := action.Encode()
	if err != nil {
		return nil, err
	}
	unverified, err := sign.Read(text)
	if err != nil {
		return nil, err
	}
	var call machine.Call
	if call.Verified, err = unverified.VerifyExpanded(s.public); err != nil {
		return nil, err
	}
	if call.Body, err = h.kind.DecodeAt(fsm.Version, action.Body); err != nil {
		return nil, err
	}
	result, d.events, err = h.machine.Apply(h.tx, d.context(), call)
	return result, err
}

// query runs a query of the Deliberatic machine as the operator.
func query[P, R any](d *driver, name machine.QueryOf[P, R], params P) (response R, err error) {
	text, err := json.Marshal(params)
	if err != nil {
		return response, err
	}
	for _, q := range d.hosts[string(deliberatic.KindOpen)].machine.Queries() {
		if q.Name == string(name) {
			result, err := q.Run(d.rounds, d.context(), operator, text)
			response, _ = result.(R)
			return response, err
		}
	}
	return response, fmt.Errorf("there is no query %s", name)
}

// reputation returns a member's overall record.
func (d *driver) reputation(member int) (deliberatic.Reputation, error) {
	return query(d, deliberatic.QueryReputation, deliberatic.ReputationParams{Agent: memberID(member)})
}

// certify ends the frozen round with a PBFT certificate of the one voter.
func (d *driver) certify() (deliberatic.Answer, error) {
	frozen, err := deliberatic.Frozen(d.rounds, epoch)
	if err != nil || len(frozen) != 1 {
		return deliberatic.Answer{}, fmt.Errorf("expected one frozen round, found %d (%v)", len(frozen), err)
	}
	f := frozen[0]
	instance := deliberatic.Instance(genesis, f)
	digest := deliberatic.CertDigest(genesis, f.Generation, f.Epoch, f.Round, f.OutcomeHash, machine.Checkpoint{Seq: f.Seq})
	commit := pbft.Vote{Key: instance.Key(), Phase: pbft.Commit, Digest: digest}
	frame := pbft.Sign(instance.Domain(), 0, []pbft.Vote{commit}, d.signers[voter].Private())
	certificate, err := json.Marshal(pbft.Certificate{Instance: instance, Digest: digest, Votes: []pbft.Proof{frame.Proof()}})
	if err != nil {
		return deliberatic.Answer{}, err
	}
	return act(d, voter, deliberatic.KindCertify, deliberatic.CertifyBody{Round: f.Round, Certificate: certificate})
}

func (d *driver) Principal(id string) (machine.Principal, bool, error) {
	if id == voter {
		return machine.Principal{ID: id, Kind: machine.Node, Operator: operator, Active: true}, true, nil
	}
	return d.reader.Lookup(d.registry, id)
}

func (d *driver) Grant(principal, domain string) (machine.Grant, bool, error) {
	return d.reader.GrantFor(d.registry, principal, domain)
}

func (d *driver) Holders(domain string) ([]string, error) {
	return registry.Holders(d.registry, domain)
}

func (d *driver) Operators() (int, error) { return registry.Operators(d.registry) }

func (d *driver) Committee(e uint64) (machine.Committee, bool, error) {
	key := [32]byte(d.signers[voter].Public().Bytes())
	return machine.Committee{Epoch: epoch, Members: []machine.Member{{Node: voter, Key: key}}}, e == epoch, nil
}

// Checkpoint has an empty root, because a replay keeps no decision log.
func (d *driver) Checkpoint(seq uint64) (machine.Checkpoint, bool, error) {
	return machine.Checkpoint{Seq: seq}, seq < d.seq, nil
}

func (d *driver) Usage(string) (machine.Usage, error) { return machine.Usage{}, nil }
