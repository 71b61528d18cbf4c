package attest

import (
	"crypto/ed25519"
	"encoding/binary"
	"fmt"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// Protocol is the version of this protocol as signatures name it.
const Protocol = "deliberd/finality/1"

// Codes of refusals, besides those of package pbft.
const (
	CodeContradicted = "contradicted"  // signed by a quorum, and not what this log says
	CodeDiverged     = "diverged"      // a voter signed another log than this one
	CodeWrongProof   = "wrong_proof"   // a proof that does not lead to the signed root
	CodeUntrusted    = "untrusted"     // signed by voters to whom nothing known leads
	CodeMuted        = "muted"         // this key has signed what its journal does not hold
	CodeWrongCluster = "wrong_cluster" // of another genesis
)

// View is a part of the log under one set of voters: an epoch, and in it a
// generation, which a reset raises.
type View struct {
	Epoch      uint64 `json:"epoch"`
	Generation uint64 `json:"generation"`
}

func (v View) String() string { return fmt.Sprintf("epoch %d, generation %d", v.Epoch, v.Generation) }

// Head is the decision log at the end of an entry.
type Head struct {
	Size uint64      `json:"size"` // leaves
	Root pbft.Digest `json:"root"` // RFC 6962
}

func (h Head) String() string { return fmt.Sprintf("%d leaves with root %.12s…", h.Size, h.Root) }

// Kind is what a statement says of a head.
type Kind uint8

// The kinds of statement. Numbers between them are taken by what resets say.
const (
	Seen  Kind = 1 // my log has this head
	Final Kind = 2 // a quorum has seen it, and I hold the proof
	Dump  Kind = 8 // my state at this head has this hash
)

func (k Kind) String() string {
	switch k {
	case Seen:
		return "seen"
	case Final:
		return "final"
	case Dump:
		return "dump"
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Statement is what one voter says.
type Statement struct {
	View  View        `json:"view"`
	Kind  Kind        `json:"kind"`
	Head  Head        `json:"head"`
	State pbft.Digest `json:"state"` // of a Dump: SHA-256 of the canonical keys and values; else zero
}

// Signed is a statement with its voter's signature.
type Signed struct {
	Statement
	Voter     int            `json:"voter"` // place in the view's voters, ascending by peer id
	Signature pbft.Signature `json:"signature"`
}

// signedBytes is what a signature covers.
func (s Statement) signedBytes(genesis string) []byte { return s.appendFields(s.domain(genesis)) }

// domain is what the fields of a statement follow.
func (s Statement) domain(genesis string) []byte {
	b := make([]byte, 0, 192)
	b = append(append(b, byte(len(Protocol))), Protocol...)
	b = append(append(b, byte(len(genesis))), genesis...)
	b = binary.BigEndian.AppendUint64(b, s.View.Generation)
	b = binary.BigEndian.AppendUint64(b, s.View.Epoch)
	return append(b, byte(s.Kind))
}

func (s Statement) appendFields(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, s.Head.Size)
	b = append(b, s.Head.Root[:]...)
	if s.Kind == Dump {
		b = append(b, s.State[:]...)
	}
	return b
}

func (s Statement) check() error {
	if s.Kind != Seen && s.Kind != Final && s.Kind != Dump || s.Kind != Dump && !s.State.IsZero() || s.Head.Size == 0 {
		return machine.Refuse(pbft.CodeMalformed, "", "the fields of a %s do not fit together", s.Kind)
	}
	return nil
}

// Voters are the voters of one epoch of a cluster with their attestation keys.
// They are immutable and safe for concurrent use.
type Voters struct {
	genesis   string
	committee *pbft.Committee
}

// NewVoters prepares an epoch's voters. The committee lists their attestation
// keys, not those for PBFT; genesis is the cluster's genesis hash.
func NewVoters(genesis string, c *pbft.Committee) *Voters { return &Voters{genesis, c} }

// Committee holds their keys.
func (v *Voters) Committee() *pbft.Committee { return v.committee }

// Domain is how the signed bytes of every statement of a kind begin in a view.
func (v *Voters) Domain(view View, kind Kind) []byte {
	return Statement{View: view, Kind: kind}.domain(v.genesis)
}

// Epoch is the epoch in which they vote.
func (v *Voters) Epoch() uint64 { return v.committee.Epoch() }

// N is the number of voters.
func (v *Voters) N() int { return v.committee.N() }

// Q is the number of voters in a quorum.
func (v *Voters) Q() int { return v.committee.Q() }

// F is how many of them may lie.
func (v *Voters) F() int { return v.committee.F() }

// Node is the peer id of a voter by its place.
func (v *Voters) Node(voter int) string { return v.committee.Node(voter) }

// Index is the place of a node, or [pbft.Observer].
func (v *Voters) Index(node string) int { return v.committee.Index(node) }

// Sign signs a statement as the voter at an index. The caller stores it before
// anybody else sees it.
func (v *Voters) Sign(s Statement, voter int, key ed25519.PrivateKey) Verified {
	out := Signed{Statement: s, Voter: voter}
	copy(out.Signature[:], ed25519.Sign(key, s.signedBytes(v.genesis)))
	return Verified{out}
}

// SignWith is [Voters.Sign] by any signer: simulations have their own.
func (v *Voters) SignWith(s Statement, voter int, sign func(message []byte) pbft.Signature) Verified {
	return Verified{Signed{s, voter, sign(s.signedBytes(v.genesis))}}
}

// Verified is a statement whose signature has been checked. Only [Voters] makes one.
type Verified struct{ signed Signed }

// Signed is the statement that was verified.
func (v Verified) Signed() Signed { return v.signed }

// Verify checks a statement's signature. It refuses with malformed,
// other_domain, not_a_member or bad_signature.
func (v *Voters) Verify(s Signed) (Verified, error) {
	if err := s.check(); err != nil {
		return Verified{}, err
	}
	if s.View.Epoch != v.Epoch() {
		return Verified{}, machine.Refuse(pbft.CodeOtherDomain, "", "signed in epoch %d, the voters are of epoch %d", s.View.Epoch, v.Epoch())
	}
	if s.Voter < 0 || s.Voter >= v.N() {
		return Verified{}, machine.Refuse(pbft.CodeNotMember, "", "epoch %d has no voter %d", v.Epoch(), s.Voter)
	}
	if !v.committee.Signed(s.Voter, s.signedBytes(v.genesis), &s.Signature) {
		return Verified{}, machine.Refuse(pbft.CodeBadSignature, "", "the signature of voter %d does not verify", s.Voter)
	}
	return Verified{s}, nil
}
