// Package proof shows offline what a deliberd cluster has decided: with nothing
// but its genesis, anybody can check that a leaf is in the log that a quorum of
// the cluster's voters signed, and what an action was answered.
//
// A [Proof] holds a leaf of the decision log, its path to a root, and the note
// with which the voters of one epoch attested that root (package attest). Its
// links lead to these voters: each is the leaf in which the voters changed,
// under the last note of those before. [Trust] begins with the genesis and
// follows them. [Checked.Require] then says whether the leaf approves a call.
package proof

import (
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
)

// Version is the format of proofs that every release reads. Format 2 has the same fields, and marks an approval
// whose passkeys the verifiers of 0.5.0 cannot check.
const Version = 1

// Proof shows that one leaf is in a cluster's attested log.
type Proof struct {
	V       int    `json:"v"`       // [Version]
	Cluster string `json:"cluster"` // genesis hash
	Links   []Leaf `json:"links"`   // where the voters changed, from the genesis on; empty in answers, whose reader asks for those it lacks
	Leaf    Leaf   `json:"leaf"`
	// Answer shows what an action was answered in the entry whose own leaf
	// Leaf is.
	Answer *fsm.AnswerProof `json:"answer,omitempty"`
	// Genesis is set if the cluster was restored from a backup; like the links, not in answers.
	Genesis *membership.Genesis `json:"genesis,omitempty"`
}

// Leaf is a leaf of the decision log under a note.
type Leaf struct {
	Text  json.RawMessage `json:"text,omitempty"` // of an [fsm.Record]; left out for readers who may not read it
	Hash  pbft.Digest     `json:"hash"`           // RFC 6962
	Index uint64          `json:"index"`
	Path  []pbft.Digest   `json:"path"` // RFC 6962 inclusion proof in the note's log
	Note  string          `json:"note"` // see [attest.Voters.Note]
	// Keys are set in the link of a [Recovery] only: the leaves that gave its signers their keys.
	// Their paths lead to the head that the record certifies.
	Keys []KeyLeaf `json:"keys,omitempty"`
}

// KeyLeaf is a leaf that gave an operator a key.
type KeyLeaf struct {
	Text  json.RawMessage `json:"text"`
	Index uint64          `json:"index"`
	Path  []pbft.Digest   `json:"path"`
}

// Parse reads a proof, whatever its white space and the order of its members. It
// refuses with malformed.
func Parse(text []byte) (*Proof, error) {
	p := &Proof{}
	if err := canon.DecodeExact(text, p); err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "give the file as deliberd proof get wrote it", "not a proof: %v", err)
	}
	if p.V < Version || p.V > latestFormat {
		return nil, p.unknownFormat()
	}
	return p, nil
}

// latestFormat bounds the checks as well as [Parse], because a client decodes a node's proof without that.
const latestFormat = approval.PasskeyFormat

func (p *Proof) unknownFormat() error {
	return machine.Refuse(machine.CodeMalformed, "use a build that knows it",
		"a proof of format %d, this build reads %d to %d", p.V, Version, latestFormat)
}

// Encode is the proof's canonical JSON.
func (p *Proof) Encode() []byte { return canon.MustMarshal(p) }

// Trust is what a verifier believes of a cluster: the voters of its epochs, as
// far as the links that it has seen lead. It is not safe for concurrent use.
type Trust struct {
	cluster string
	voters  []*attest.Voters    // of epoch 1, 2, …; nil for those that Assume skipped
	seats   []machine.Committee // the same voters with their PBFT keys
	ends    map[uint64]epochEnd // by epoch
	since   uint64              // see [Trust.Since]
	pins    map[uint64]string   // how each epoch has begun, from its link or from [Trust.Pin]
	first   uint64              // the epoch from which links lead on
	signed  uint64              // the latest epoch of which a checkpoint was opened
	pinned  uint64              // the latest epoch that [Trust.Pin] has named
	highest attest.Head
	text    string              // the note that was opened last
	opened  *attest.Certificate // what it says: many leaves may be under one

	operators  operators
	owners     map[uint64][]membership.Voter // by epoch
	latest     []membership.Voter            // of the last known epoch, ascending
	accept     func(hash string) bool
	recoveries []Recovery
	restores   []membership.Restore // of the genesis
}

// NewTrust believes a genesis. The caller has checked that it is the right one.
func NewTrust(g membership.Genesis) (*Trust, error) {
	if err := g.Check(); err != nil {
		return nil, err
	}
	t := &Trust{cluster: g.Hash(), operators: operators{keys: g.OperatorKeys()}, owners: map[uint64][]membership.Voter{}}
	t.ends, t.pins, t.first = map[uint64]epochEnd{}, map[uint64]string{}, 1
	return t, t.begin(g)
}

func (t *Trust) add(epoch uint64, voters []membership.Voter) error {
	voters = slices.Clone(voters)
	slices.SortFunc(voters, func(a, b membership.Voter) int {
		if a.Node < b.Node {
			return -1
		}
		return 1
	})
	attesters, err := membership.Attesters(epoch, voters)
	if err != nil {
		return err
	}
	replicas, err := membership.Replicas(epoch, voters)
	if err != nil {
		return err
	}
	c, err := pbft.NewCommittee(attesters)
	if err == nil {
		t.voters, t.seats = append(t.voters, attest.NewVoters(t.cluster, c)), append(t.seats, replicas)
		t.latest, t.owners[epoch] = voters, voters
	}
	return err
}

// Committee is the voters of an epoch with the keys that sign its certificates;
// ok is false for one to which no link has led.
func (t *Trust) Committee(epoch uint64) (c machine.Committee, ok bool) {
	if !t.knows(epoch) {
		return c, false
	}
	return t.seats[epoch-1], true
}

// Epoch is the last epoch whose voters are known.
func (t *Trust) Epoch() uint64 { return uint64(len(t.voters)) }

// Faults is the least number of voters that could lie without harm in any epoch
// so far. Epochs before a pinned one do not count.
func (t *Trust) Faults() int {
	least := t.voters[len(t.voters)-1].F()
	for i, v := range t.voters {
		if v != nil && uint64(i+1) >= t.pinned {
			least = min(least, v.F())
		}
	}
	return least
}

// Highest is the largest attested head that this verifier has seen.
func (t *Trust) Highest() attest.Head { return t.highest }

// IsLink reports whether a record changes the voters. The first release logged that
// under another type.
func IsLink(r fsm.Record) bool {
	return r.Type == machine.EpochEvent || r.Type == "cluster.voters_changed"
}

// Assume trusts the voters of a later epoch without links that lead to them. It is for
// clusters of the first release whose early voters were gone before they could sign.
func (t *Trust) Assume(c membership.VotersChanged) error {
	if t.beginsAt(c.Epoch) {
		return nil // the genesis names them
	}
	if c.Epoch <= t.Epoch() || c.Epoch > maxAssumed {
		return machine.Refuse(machine.CodeOutOfRange, "copy the file from a member's data directory again", "cannot start from epoch %d", c.Epoch)
	}
	for t.Epoch() < c.Epoch-1 {
		t.voters, t.seats = append(t.voters, nil), append(t.seats, machine.Committee{})
	}
	t.first = c.Epoch
	return t.add(c.Epoch, c.Voters)
}

// maxAssumed bounds the memory that skipped epochs take.
const maxAssumed = 1 << 20

// knows reports whether the voters of an epoch are known.
func (t *Trust) knows(epoch uint64) bool {
	return epoch >= 1 && epoch <= t.Epoch() && t.voters[epoch-1] != nil
}

// missingLinks is the advice when no link leads to an epoch.
const missingLinks = "ask for a proof with all its links, as `deliberd proof get` does; proofs of a cluster migrated without its early voters begin at a checkpoint, see `deliberd help upgrading#if-early-voters-were-removed`"

// Follow takes links; those of known epochs are passed over. It stops at a [Recovery] that
// has not been accepted, with recovery_not_accepted, and at a link that contradicts a known one, with epoch_conflict.
func (t *Trust) Follow(links []Leaf) error {
	for _, l := range links {
		follow := t.followChange
		if l.Note == "" {
			follow = t.followRecovery
		}
		if err := follow(l); err != nil {
			return err
		}
	}
	return nil
}

// followChange takes a link that the voters before it have signed.
func (t *Trust) followChange(l Leaf) error {
	note, err := t.readNote(l.Note)
	if err != nil {
		return err
	}
	rec, err := l.under(t.ClusterAt(l.Index), note.Head)
	if err != nil {
		return err
	}
	var data membership.VotersChanged
	if rec == nil || !IsLink(*rec) || json.Unmarshal(rec.Data, &data) != nil {
		return wrong("a link is no change of the voters")
	}
	leadsOn := data.Epoch == note.View.Epoch+1
	if data.Epoch > t.Epoch() && !leadsOn {
		return machine.Refuse(attest.CodeUntrusted, "ask for a proof with all its links", "a link leads from epoch %d to %d, the voters are known up to %d", note.View.Epoch, data.Epoch, t.Epoch())
	}
	pin := closingPin(note.Statement)
	if leadsOn {
		if err := t.checkPin(data.Epoch, pin); err != nil {
			return err
		}
	}
	if err := t.admit(note); err != nil || data.Epoch <= t.Epoch() {
		return err
	}
	if err := t.add(data.Epoch, data.Voters); err != nil {
		return err
	}
	t.owners[data.Epoch] = data.Attributed()
	t.pins[data.Epoch] = pin
	t.ends[note.View.Epoch] = epochEnd{l.Note, note.Head}
	if len(data.Operators) > 0 {
		t.operators = operators{data.Operators, l.Index}
	}
	return nil
}

// Checked is what a proof has shown.
type Checked struct {
	Cluster string      // genesis hash
	Record  *fsm.Record // nil: the leaf's text is withheld
	Answer  *fsm.Kept   // of a proof of an answer
	Head    attest.Head // of the log that was signed
	Epoch   uint64      // whose voters signed it; 0: it was trusted as it is
	Signers []string    // node ids, ascending
	Faults  int         // the least number of voters that could lie without harm, in any epoch so far
	// Operators own the Signers, ascending. A voter that was unconfirmed when its epoch began counts as its inviter's.
	Operators []string
	// Recoveries are the accepted recoveries so far, oldest first.
	Recoveries []Recovery
	// Restores are the backups that the log was continued from, oldest first.
	Restores []membership.Restore
}

// Check follows a proof's links and checks its leaf. It refuses with malformed for a later format,
// wrong_cluster, untrusted, epoch_ended, epoch_conflict, wrong_proof, recovery_not_accepted, or as [attest.Voters.Open].
func (t *Trust) Check(p *Proof) (*Checked, error) {
	if p.V > latestFormat {
		return nil, p.unknownFormat()
	}
	if p.Cluster != t.cluster {
		return nil, t.wrongCluster(p)
	}
	if err := t.Follow(p.Links); err != nil {
		return nil, err
	}
	note, rec, err := t.leaf(p.Leaf)
	if err != nil {
		return nil, err
	}
	c := &Checked{Cluster: p.Cluster, Record: rec, Head: note.Head, Epoch: note.View.Epoch, Faults: t.Faults(), Recoveries: t.Recoveries(), Restores: t.restores}
	for _, v := range note.Votes {
		c.Signers = append(c.Signers, t.voters[note.View.Epoch-1].Node(v.Voter))
	}
	c.Operators = t.ownersOf(c.Epoch, c.Signers)
	if p.Answer != nil {
		c.Answer, err = answer(rec, p.Answer)
	}
	return c, err
}

// CheckUnder checks a proof whose note is, but for witnesses' signatures, one that the caller
// trusts for other reasons than its signatures: from somebody he believes, or
// checked before. It refuses as [Trust.Check].
func CheckUnder(note string, p *Proof) (*Checked, error) {
	if p.V > latestFormat {
		return nil, p.unknownFormat()
	}
	cluster, head, err := attest.ReadHead(note)
	if err != nil {
		return nil, err
	}
	if cluster != p.Cluster || attest.WithoutCosignatures(note) != attest.WithoutCosignatures(p.Leaf.Note) {
		return nil, machine.Refuse(attest.CodeUntrusted, "get the proof again with deliberd proof get --under NOTE, or trust the genesis", "the proof rests on another note than the trusted one")
	}
	restores, err := p.restores()
	if err != nil {
		return nil, err
	}
	rec, err := p.Leaf.under(clusterAt(cluster, restores, p.Leaf.Index), head)
	if err != nil {
		return nil, err
	}
	c := &Checked{Cluster: p.Cluster, Record: rec, Head: head, Restores: restores}
	if p.Answer != nil {
		c.Answer, err = answer(rec, p.Answer)
	}
	return c, err
}

// leaf checks one leaf under its note.
func (t *Trust) leaf(l Leaf) (*attest.Certificate, *fsm.Record, error) {
	note, err := t.Open(l.Note)
	if err != nil {
		return nil, nil, err
	}
	rec, err := l.under(t.ClusterAt(l.Index), note.Head)
	return note, rec, err
}

// under checks that the leaf is in the log with this head, and reads its text.
func (l Leaf) under(cluster string, head attest.Head) (*fsm.Record, error) {
	if len(l.Text) > 0 && l.Hash != pbft.Digest(rfc6962.DefaultHasher.HashLeaf(l.Text)) {
		return nil, wrong("the leaf's text does not hash to its hash")
	}
	if err := proof.VerifyInclusion(rfc6962.DefaultHasher, l.Index, head.Size, l.Hash[:], attest.Raw(l.Path), head.Root[:]); err != nil {
		return nil, wrong("leaf %d is not in the log that was signed: %v", l.Index, err)
	}
	if len(l.Text) == 0 {
		return nil, nil
	}
	rec := &fsm.Record{}
	if err := json.Unmarshal(l.Text, rec); err != nil || rec.Genesis != cluster || rec.Index != l.Index {
		return nil, wrong("the leaf's text is not that of leaf %d of this cluster", l.Index)
	}
	return rec, nil
}

// Open reads a note whose signers count for its head. It refuses with untrusted, epoch_ended,
// contradicted, or as [attest.Voters.Open].
func (t *Trust) Open(text string) (*attest.Certificate, error) {
	note, err := t.readNote(text)
	if err != nil {
		return nil, err
	}
	if err := t.admit(note); err != nil {
		return nil, err
	}
	return note, nil
}

// readNote verifies a note's signatures, but not whether they count.
func (t *Trust) readNote(text string) (*attest.Certificate, error) {
	if t.opened != nil && text == t.text {
		return t.opened, nil
	}
	view, err := attest.ReadView(text)
	if err != nil {
		return nil, err
	}
	if !t.knows(view.Epoch) {
		return nil, t.unknownEpoch(view.Epoch)
	}
	note, err := t.voters[view.Epoch-1].Open(text)
	if err != nil {
		return nil, err
	}
	t.text, t.opened = text, note
	return note, nil
}

// admit takes a note as attested, if its signers count. Replaced voters cannot contradict their successors.
func (t *Trust) admit(note *attest.Certificate) error {
	if _, err := t.signers(note.Statement); err != nil {
		return err
	}
	if note.Head.Size == t.highest.Size && note.Head.Root != t.highest.Root {
		return machine.Refuse(attest.CodeContradicted, "keep both notes: together they prove who lied", "two roots were signed for one log of %d leaves", note.Head.Size)
	}
	if note.Head.Size > t.highest.Size {
		t.highest = note.Head
	}
	t.signed = max(t.signed, note.View.Epoch)
	return nil
}

// answer checks what an action was answered against its entry's own leaf.
func answer(rec *fsm.Record, a *fsm.AnswerProof) (*fsm.Kept, error) {
	var entry fsm.EntryData
	if rec == nil || rec.Type != fsm.EntryRecord || json.Unmarshal(rec.Data, &entry) != nil || a.Count != uint64(entry.Kept) {
		return nil, wrong("the leaf is not that of the entry that holds the answer")
	}
	root, err := hex.DecodeString(entry.Answers)
	if err == nil {
		err = proof.VerifyInclusion(rfc6962.DefaultHasher, a.Index, a.Count, rfc6962.DefaultHasher.HashLeaf([]byte(a.Text)), attest.Raw(a.Path), root)
	}
	k := &fsm.Kept{}
	if err == nil {
		err = json.Unmarshal([]byte(a.Text), k)
	}
	if err != nil {
		return nil, wrong("the answer is not in its entry: %v", err)
	}
	return k, nil
}

func wrong(format string, args ...any) error {
	return machine.Refuse(attest.CodeWrongProof, "ask another node for the proof", format, args...)
}
