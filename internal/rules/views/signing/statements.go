package signing

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// A reset has two signed statements. A start is valid only if its base is the highest of q reports. Any q voters
// include an honest signer of every checkpoint, so the base extends all that is attested.

// Closed is the generation of a closing report. No start is valid for it.
const Closed = math.MaxUint64

// Kinds of statement, beside those of package attest.
const (
	kindReport attest.Kind = 3
	kindStart  attest.Kind = 4
)

// Signer signs with a voter's attestation key.
type Signer func(message []byte) pbft.Signature

// Claim names a certificate of an epoch, or the epoch's opening head.
type Claim struct {
	Rank uint64      `json:"rank"` // the certificate's generation plus 1; 0: the opening head
	Head attest.Head `json:"head"`
}

// ClaimOf names a certificate; nil stands for the opening head.
func ClaimOf(c *attest.Certificate, opening attest.Head) Claim {
	if c == nil {
		return Claim{Head: opening}
	}
	return Claim{c.View.Generation + 1, c.Head}
}

// Outranks orders claims by generation, then by size.
func (c Claim) Outranks(o Claim) bool {
	return c.Rank > o.Rank || c.Rank == o.Rank && c.Head.Size > o.Head.Size
}

func (c Claim) append(b []byte) []byte {
	return appendHead(binary.BigEndian.AppendUint64(b, c.Rank), c.Head)
}

// outranks orders two statements of one epoch as their claims are ordered.
func outranks(a, b attest.Statement) bool {
	return Claim{a.View.Generation, a.Head}.Outranks(Claim{b.View.Generation, b.Head})
}

// higher is the certificate of higher rank; nil ranks lowest.
func higher(a, b *attest.Certificate) *attest.Certificate {
	if a == nil || b != nil && outranks(b.Statement, a.Statement) {
		return b
	}
	return a
}

// Report is a voter's promise to sign nothing more in views before View.
type Report struct {
	View      attest.View    `json:"view"`
	Voter     int            `json:"voter"`
	Highest   Claim          `json:"highest"`
	Signature pbft.Signature `json:"signature"`
	// Certificate proves Highest. It is nil for the opening head, and inside a [Start].
	Certificate *attest.Certificate `json:"certificate,omitempty"`
}

// SignedBytes is what the signature covers.
func (r *Report) SignedBytes(v *attest.Voters) []byte {
	return r.Highest.append(v.Domain(r.View, kindReport))
}

// NewReport signs a report of a certificate, or with nil of the opening head. The
// caller journals it before anybody else sees it.
func NewReport(e Epoch, generation uint64, highest *attest.Certificate) *Report {
	r := &Report{View: attest.View{Epoch: e.Voters.Epoch(), Generation: generation}, Voter: e.Self, Highest: ClaimOf(highest, e.Opening), Certificate: highest}
	r.Signature = e.Sign(r.SignedBytes(e.Voters))
	return r
}

// Check verifies a report and its certificate against the voters and the opening head
// of its epoch. It refuses with other_domain, not_a_member, bad_signature or bad_certificate.
func (r *Report) Check(v *attest.Voters, opening attest.Head) error {
	if err := r.checkSignature(v); err != nil {
		return err
	}
	return checkClaim(v, opening, r.Highest, r.Certificate, r.View)
}

func (r *Report) checkSignature(v *attest.Voters) error {
	return checkSignature(v, r.View, r.Voter, r.SignedBytes(v), r.Signature)
}

func checkSignature(v *attest.Voters, view attest.View, voter int, message []byte, s pbft.Signature) error {
	switch {
	case view.Epoch != v.Epoch():
		return machine.Refuse(pbft.CodeOtherDomain, "", "signed in epoch %d, the voters are of epoch %d", view.Epoch, v.Epoch())
	case voter < 0 || voter >= v.N():
		return machine.Refuse(pbft.CodeNotMember, "", "epoch %d has no voter %d", v.Epoch(), voter)
	case !v.Committee().Signed(voter, message, &s):
		return machine.Refuse(pbft.CodeBadSignature, "", "the signature of voter %d does not verify", voter)
	}
	return nil
}

// checkClaim verifies that c proves a claim, and is of a view before this one.
func checkClaim(v *attest.Voters, opening attest.Head, claim Claim, c *attest.Certificate, before attest.View) error {
	if claim != ClaimOf(c, opening) || c != nil && (c.Kind != attest.Seen || c.View.Generation >= before.Generation) {
		return machine.Refuse(pbft.CodeBadCertificate, "", "no certificate of a view before %s proves the head of %s", before, claim.Head)
	}
	if c == nil {
		return nil
	}
	return v.Check(c)
}

// Start begins a generation. Its coordinator signs it.
type Start struct {
	View        attest.View
	Base        Claim
	Reports     []Report            // exactly q, ascending by voter, without certificates
	Certificate *attest.Certificate // proves Base; nil for the opening head
	Signature   pbft.Signature
}

// Coordinator is the voter that starts a generation.
func Coordinator(v *attest.Voters, generation uint64) int { return int(generation % uint64(v.N())) }

// SignedBytes is what the signature covers.
func (s *Start) SignedBytes(v *attest.Voters) []byte {
	sum := sha256.Sum256(appendReports(nil, s.Reports))
	return append(s.Base.append(v.Domain(s.View, kindStart)), sum[:]...)
}

// NewStart signs the start that follows from verified reports for one view, ascending
// by voter. The caller journals it before anybody else sees it.
func NewStart(v *attest.Voters, reports []Report, sign Signer) *Start {
	s := &Start{View: reports[0].View, Base: reports[0].Highest, Certificate: reports[0].Certificate}
	for _, r := range reports {
		if r.Highest.Outranks(s.Base) {
			s.Base, s.Certificate = r.Highest, r.Certificate
		}
		r.Certificate = nil
		s.Reports = append(s.Reports, r)
	}
	s.Signature = sign(s.SignedBytes(v))
	return s
}

// Check verifies a start against the voters and the opening head of its epoch. It
// refuses as [Report.Check] does.
func (s *Start) Check(v *attest.Voters, opening attest.Head) error {
	if err := checkSignature(v, s.View, Coordinator(v, s.View.Generation), s.SignedBytes(v), s.Signature); err != nil {
		return err
	}
	if s.View.Generation == 0 || s.View.Generation == Closed {
		return machine.Refuse(pbft.CodeOtherDomain, "", "%s has no start", s.View)
	}
	if len(s.Reports) != v.Q() || !slices.ContainsFunc(s.Reports, func(r Report) bool { return r.Highest == s.Base }) {
		return machine.Refuse(pbft.CodeBadCertificate, "", "a start needs %d reports, one of which names its base", v.Q())
	}
	for i, r := range s.Reports {
		if r.View != s.View || i > 0 && s.Reports[i-1].Voter >= r.Voter || r.Highest.Outranks(s.Base) {
			return machine.Refuse(pbft.CodeBadCertificate, "", "the report of voter %d is of another view, out of order, or above the base", r.Voter)
		}
		if err := r.checkSignature(v); err != nil {
			return err
		}
	}
	return checkClaim(v, opening, s.Base, s.Certificate, s.View)
}
