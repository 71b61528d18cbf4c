package evidence

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// Verify checks an export against the genesis that the reader trusts. It refuses
// with wrong_evidence, which names the part at fault, with unsigned_evidence, or with
// not_signed when a quorum has signed what does not follow from the actions. It errs
// with a [merkle.Failure] on a wrong chain. newer_rules means that only a later build can tell.
func Verify(text []byte, g membership.Genesis) (*Report, error) { return VerifyAccepting(text, g, nil) }

// VerifyAccepting is [Verify] for a reader who accepts the recoveries with these hashes.
// It refuses any other [proof.Recovery] with recovery_not_accepted.
func VerifyAccepting(text []byte, g membership.Genesis, recoveries []string) (*Report, error) {
	trust, err := proof.NewTrust(g)
	if err != nil {
		return nil, err
	}
	trust.AcceptRecoveries(func(hash string) bool { return slices.Contains(recoveries, hash) })
	return VerifyWith(text, g, trust)
}

// VerifyWith is [Verify] with a verifier of that genesis, which may know later voters: see [proof.Trust.Pin].
// It also refuses with epoch_ended and epoch_conflict.
func VerifyWith(text []byte, g membership.Genesis, trust *proof.Trust) (*Report, error) {
	f, err := read(text)
	if err != nil {
		return nil, err
	}
	sum := canon.Hash(text)
	c := &checker{file: f, trust: trust, genesis: g, keys: map[string]holder{}, report: &Report{SHA256: hex.EncodeToString(sum[:]), Cluster: g.Hash(), Name: g.Name, Restores: g.Restores}}
	for _, step := range []func() error{c.log, c.founders, c.decided, c.registered, c.said, c.certified, c.outcomes} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	c.report.tell(c.account)
	c.report.Verdict.EvidenceRoot = c.chain.Root().String()
	return c.report, nil
}

// holder is whose a key is.
type holder struct {
	principal string
	key       sign.PublicKey
}

// checker goes from what is trusted to what is not yet.
type checker struct {
	*file
	genesis membership.Genesis
	trust   *proof.Trust
	keys    map[string]holder // by kid
	account *deliberatic.Account
	report  *Report
}

// log follows the voters to the note.
func (c *checker) log() error {
	for i, l := range c.signed.Links {
		err := c.trust.Follow([]proof.Leaf{l})
		if r, ok := machine.IsRefusal(err); ok && (r.Code == proof.CodeRecovered || r.Code == proof.CodeEpochConflict) {
			return err // the export is not damaged
		}
		if err != nil {
			return c.blame("links", i, err)
		}
	}
	c.report.Recoveries = c.trust.Recoveries()
	note, err := c.trust.Open(c.signed.Note)
	if r, ok := machine.IsRefusal(err); ok && r.Code == proof.CodeEpochEnded {
		r.Fix = "export the round again from an up-to-date node"
		return r
	}
	if err != nil {
		return c.blame("note", 0, err)
	}
	c.report.Size, c.report.Root = note.Head.Size, note.Head.Root
	return nil
}

// leaf checks one leaf under the note.
func (c *checker) leaf(l Leaf) (*proof.Checked, error) {
	return c.trust.Check(&proof.Proof{V: proof.Version, Cluster: c.report.Cluster, Leaf: l.under(c.signed.Note)})
}

// decided checks that the log has the chain's root as that of the round.
func (c *checker) decided() error {
	got, err := c.leaf(c.signed.Decided)
	if err != nil {
		return c.blame("decided", 0, err)
	}
	// The root comes first, so that a forged chain is called wrong whichever rules it names.
	var verdict struct {
		Root    string   `json:"evidence_root"`
		ShutOut []string `json:"shut_out"`
	}
	if got.Record.Type != deliberatic.DecidedEvent || json.Unmarshal(got.Record.Data, &verdict) != nil || verdict.Root != c.chain.Root().String() {
		return c.blame("decided", 0, fmt.Errorf("it is not that of a round with root %s", c.chain.Root()))
	}
	if c.account, err = deliberatic.ReadChain(c.chain); err != nil {
		return err
	}
	if round := c.account.Round.ID; got.Record.Subject != round {
		return c.blame("decided", 0, fmt.Errorf("it is not that of round %s", round))
	}
	c.account.Verdict.ShutOut = verdict.ShutOut
	committee, _ := c.trust.Committee(got.Epoch)
	c.report.Leaf, c.report.Seq, c.report.Faults = got.Record.Index, got.Record.Seq, got.Faults
	c.report.Attested = Quorum{Epoch: got.Epoch, Signers: got.Signers, Voters: committee.N()}
	return nil
}

// registered learns whose keys these are.
func (c *checker) registered() error {
	for i, k := range c.signed.Keys {
		if err := c.register(k); err != nil {
			return c.blame("keys", i, err)
		}
	}
	return nil
}

func (c *checker) register(k Key) error {
	key, err := sign.ParseX(k.X)
	if err != nil {
		return err
	}
	got, err := c.leaf(k.Leaf)
	if err != nil {
		return err
	}
	principal, kid, ok := registry.Taken(got.Record.Type, got.Record.Data)
	given := got.Record.Index
	if restated := new(archive.Restated); got.Record.Type == archive.RestatedEvent && json.Unmarshal(got.Record.Data, restated) == nil {
		principal, kid, given, ok = restated.ID, restated.KID, restated.Leaf, true
		c.report.noteErased(Erased{Principal: principal, Erasure: restated.Erasure, At: got.Record.Stamp})
	}
	if !ok || kid != key.KID() || given > c.report.Leaf {
		return fmt.Errorf("the leaf gives nobody this key before the decision")
	}
	c.keys[kid] = holder{principal, key}
	return nil
}

// said holds the chain against what was signed.
func (c *checker) said() error {
	next := 0
	err := c.account.Trace(func(string, string) (a sign.Action, err error) {
		if next++; next > len(c.signed.Actions) {
			return a, fmt.Errorf("it is missing")
		}
		a, err = c.action(c.signed.Actions[next-1])
		c.report.Signed = append(c.report.Signed, a)
		return a, err
	})
	if err == nil && next < len(c.signed.Actions) {
		next++
		err = fmt.Errorf("the chain tells nothing of it")
	}
	if err != nil {
		return c.blame("actions", next-1, err)
	}
	c.report.Actions = next
	if err := c.account.Reason(); err != nil {
		return err
	}
	return c.upheld()
}

// upheld holds the positions against the constitution's text.
func (c *checker) upheld() (err error) {
	c.report.Constitution, err = c.account.Uphold(c.signed.Constitution)
	if r, ok := machine.IsRefusal(err); ok && r.Code == deliberatic.CodeOtherConstitution {
		return c.blame("constitution", 0, err)
	}
	return err
}

// action checks who signed an action.
func (c *checker) action(text []byte) (sign.Action, error) {
	read, err := sign.Read(text)
	if err != nil {
		return sign.Action{}, err
	}
	a := read.Action()
	holder := c.keys[a.KID]
	if holder.principal != a.Actor || a.Cluster != c.report.Cluster && !c.genesis.Succeeds(a.Cluster) {
		return a, fmt.Errorf("%.128s has no such key in this cluster", a.Actor)
	}
	if _, err := read.VerifyZIP215(holder.key); err != nil {
		return a, fmt.Errorf("%s of %s: %w", a.Kind, a.Actor, err)
	}
	return a, nil
}

// certified checks the voters' certificate of a contested round.
func (c *checker) certified() error {
	vote, freeze := c.account.Vote, c.signed.Freeze
	if vote.Freeze == nil || freeze == nil {
		if vote.Freeze != nil || freeze != nil {
			return c.blame("freeze", 0, fmt.Errorf("the chain tells otherwise"))
		}
		return nil
	}
	at := attest.Head{Size: freeze.Size, Root: freeze.Root}
	if err := c.trust.CheckLog(&proof.Log{Note: c.signed.Note, Path: freeze.Path}, at); err != nil {
		return c.blame("freeze", 0, err)
	}
	round := deliberatic.FrozenRound{Round: c.account.Round.ID, Freeze: *vote.Freeze}
	cluster := c.trust.ClusterAt(at.Size - 1)
	digest := deliberatic.CertDigest(cluster, round.Generation, round.Epoch, round.Round, round.OutcomeHash, machine.Checkpoint{Seq: round.Seq, Size: at.Size, Root: at.Root})
	committee, err := c.committee(round.Epoch)
	var cert pbft.Certificate
	if err == nil {
		err = canon.Decode(vote.Certificate, &cert)
	}
	if err == nil {
		err = pbft.VerifyCertificate(committee, deliberatic.Instance(cluster, round), digest, cert)
	}
	if err != nil {
		return c.blame("freeze", 0, err)
	}
	c.report.Certificate = &Quorum{Epoch: round.Epoch, Voters: committee.N()}
	for _, i := range cert.Signers() {
		c.report.Certificate.Signers = append(c.report.Certificate.Signers, committee.Members[i].Node)
	}
	return nil
}
