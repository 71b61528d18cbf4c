package recovery

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/pbft"
)

// typClosing is the JWS type of a node's signature over its closing.
const typClosing = "deliberd-closing"

// Epoch is the epoch that a recovery closes.
type Epoch struct {
	Cluster string  `json:"cluster"` // genesis hash
	Number  uint64  `json:"number"`
	Voters  []Voter `json:"voters"` // ascending by node
}

// Voter is a voter of that epoch.
type Voter struct {
	Node      string `json:"node"`
	Operator  string `json:"operator"`
	AttestKey string `json:"attest_key"`
}

// Equal reports whether both are the same epoch of one cluster.
func (e Epoch) Equal(o Epoch) bool {
	return e.Cluster == o.Cluster && e.Number == o.Number && slices.Equal(e.Voters, o.Voters)
}

// attesters checks the epoch's shape and prepares its keys.
func (e Epoch) attesters() (*attest.Voters, error) {
	if !schema.SHA256.Match(e.Cluster) {
		return nil, bad("the cluster's ID is malformed")
	}
	c := machine.Committee{Epoch: e.Number}
	for i, v := range e.Voters {
		key, err := sign.RawX(v.AttestKey)
		if err != nil || !schema.Peer.Match(v.Node) || !schema.Principal.Match(v.Operator) || i > 0 && e.Voters[i-1].Node >= v.Node {
			return nil, bad("voter %d of the epoch is malformed or out of order", i+1)
		}
		c.Members = append(c.Members, machine.Member{Node: v.Node, Key: key})
	}
	committee, err := pbft.NewCommittee(c)
	if err != nil {
		return nil, bad("the epoch's voters: %v", err)
	}
	return attest.NewVoters(e.Cluster, committee), nil
}

// claimOf names a certificate, which is not nil.
func claimOf(c *attest.Certificate) signing.Claim { return signing.ClaimOf(c, attest.Head{}) }

// Closing is a voter's last statement in an epoch.
type Closing struct {
	Node    string         `json:"node"`
	Highest signing.Claim  `json:"highest"` // of the certificates that it holds
	Promise pbft.Signature `json:"promise"` // signature of its signing.Report of Highest for generation signing.Closed
	// Stored is the head that the node cannot undo. It exceeds Highest only in a data
	// directory that was migrated while the end of its log was not attested.
	Stored    attest.Head   `json:"stored"`
	AttestKey string        `json:"attest_key"` // fresh, for the next epoch
	Stamp     machine.Stamp `json:"stamp_ms"`   // when it closed
	Signature string        `json:"signature"`  // detached JWS by the node's identity key over the epoch and the rest
}

func (c Closing) payload(e Epoch) ([]byte, error) {
	c.Signature = ""
	return canon.Marshal(struct {
		Epoch   Epoch   `json:"epoch"`
		Closing Closing `json:"closing"`
	}{e, c})
}

// Sign completes the closing with the node's identity key.
func (c *Closing) Sign(e Epoch, identity sign.Key) error {
	payload, err := c.payload(e)
	if err == nil {
		c.Signature, err = identity.Detached(typClosing, payload)
	}
	return err
}

// maxStamp is the last millisecond that an action's ID can name.
const maxStamp = 1<<48 - 1

func (c Closing) check(e Epoch, voters *attest.Voters) error {
	index := voters.Index(c.Node)
	if index == pbft.Observer {
		return bad("%.64q is not a voter of epoch %d", c.Node, e.Number)
	}
	identity, err := sign.ParsePeerID(c.Node)
	if err != nil {
		return bad("%s: %v", c.Node, err)
	}
	if payload, err := c.payload(e); err != nil || identity.VerifyDetached(typClosing, payload, c.Signature) != nil {
		return bad("the report of %s is not signed by that node", c.Node)
	}
	promise := signing.Report{View: attest.View{Epoch: e.Number, Generation: signing.Closed}, Highest: c.Highest}
	if !voters.Committee().Signed(index, promise.SignedBytes(voters), &c.Promise) {
		return bad("the report of %s is not signed by its attestation key", c.Node)
	}
	if _, err := sign.ParseX(c.AttestKey); err != nil || c.Highest.Head.Size == 0 || c.Stamp < 0 || c.Stamp > maxStamp {
		return bad("the report of %s has an invalid key, head or timestamp", c.Node)
	}
	return nil
}

// Report is the file that a survivor hands out: its closing and what supports it.
type Report struct {
	V           int                 `json:"v"` // Version
	Epoch       Epoch               `json:"epoch"`
	Closing     Closing             `json:"closing"`
	Certificate *attest.Certificate `json:"certificate,omitempty"` // of Closing.Highest
	Checkpoint  string              `json:"checkpoint,omitempty"`  // the node's latest, if it has one
	Answering   []string            `json:"answering,omitempty"`   // the other voters that it reaches; unsigned
}

// Encode is the canonical JSON that [ParseReport] reads.
func (r *Report) Encode() []byte { return canon.MustMarshal(r) }

// ParseReport reads a report and verifies its signatures against the voters that it lists.
// It refuses with bad_recovery.
func ParseReport(text []byte) (*Report, error) {
	r := &Report{}
	if err := canon.DecodeExact(text, r); err != nil {
		return nil, bad("not a report of deliberd recover close: %v", err)
	}
	if r.V != Version {
		return nil, bad("a report of format %d; this build reads format %d", r.V, Version)
	}
	voters, err := r.Epoch.attesters()
	if err != nil {
		return nil, err
	}
	if err := r.Closing.check(r.Epoch, voters); err != nil {
		return nil, err
	}
	if r.Certificate == nil && r.Closing.Highest.Rank > 0 || r.Certificate != nil && claimOf(r.Certificate) != r.Closing.Highest {
		return nil, bad("the report of %s lacks the certificate that it names", r.Closing.Node)
	}
	return r, checkCertificate(voters, r.Certificate)
}

// checkCertificate accepts nil, and a head that a quorum has seen or attested.
func checkCertificate(voters *attest.Voters, c *attest.Certificate) error {
	if c == nil {
		return nil
	}
	if c.Kind != attest.Seen && c.Kind != attest.Final {
		return bad("the certificate is not that of a log head")
	}
	if err := voters.Check(c); err != nil {
		return bad("the certificate of %s is invalid: %v", c.Head, err)
	}
	return nil
}

func bad(format string, args ...any) *machine.Refusal {
	return machine.Refuse(CodeBad, "use the files as `deliberd recover` wrote them; `deliberd recover close` writes a node's report again", format, args...)
}
