package recovery

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// typApproval is the JWS type of an operator's signature over a record.
const typApproval = "deliberd-recovery"

// Record closes an epoch whose quorum is lost, and names the survivors as the next voters.
//
// It lists in advance which operators sign it. A complete record therefore has one
// encoding, and survivors that are handed different copies apply the same entry.
type Record struct {
	V           int                 `json:"v"` // Version
	Epoch       Epoch               `json:"epoch"`
	Closings    []Closing           `json:"closings"`              // ascending by node
	Certificate *attest.Certificate `json:"certificate,omitempty"` // the highest; nil: the epoch has none
	Operators   []string            `json:"operators"`             // ascending
	Approvals   []Approval          `json:"approvals"`             // ascending by operator; not covered by Hash
}

// Approval is an operator's signature.
type Approval struct {
	Operator  string `json:"operator"`
	Key       string `json:"key"`       // x of the public key
	Signature string `json:"signature"` // detached JWS over the record without approvals
}

// Parse reads a record, which may lack approvals. It refuses as [Record.Validate].
func Parse(text []byte) (*Record, error) {
	r := &Record{}
	if err := canon.DecodeExact(text, r); err != nil {
		return nil, bad("not a record of deliberd recover make: %v", err)
	}
	if err := r.Validate(); err != nil {
		return nil, err
	}
	return r, nil
}

// Encode is the canonical JSON that [Parse] reads.
func (r *Record) Encode() []byte { return canon.MustMarshal(r) }

func (r Record) payload() []byte {
	r.Approvals = []Approval{}
	return r.Encode()
}

// Hash identifies the recovery: the hex SHA-256 of the record without approvals.
func (r *Record) Hash() string {
	sum := canon.Hash(r.payload())
	return hex.EncodeToString(sum[:])
}

// Validate verifies the record against the voters that it lists, and the approvals that
// it has so far. It refuses with bad_recovery and too_few_survivors.
func (r *Record) Validate() error {
	if r.V != Version {
		return bad("a record of format %d; this build reads format %d", r.V, Version)
	}
	voters, err := r.Epoch.attesters()
	if err != nil {
		return err
	}
	if err := checkCertificate(voters, r.Certificate); err != nil {
		return err
	}
	for i, c := range r.Closings {
		if err := c.check(r.Epoch, voters); err != nil {
			return err
		}
		if i > 0 && r.Closings[i-1].Node >= c.Node {
			return bad("%s reports twice, or out of order", c.Node)
		}
		if certified := r.certified(); c.Highest.Outranks(certified) || certified.Rank == 0 && c.Highest != certified {
			return bad("%s reports %s, which the record's certificate does not cover", c.Node, c.Highest.Head)
		}
	}
	if needed := voters.N() - voters.Q() + 1; len(r.Closings) < needed {
		return tooFew("%d of %d voters have reported; with fewer than %d, attested decisions could be lost", len(r.Closings), voters.N(), needed).With("needed", needed)
	}
	if err := r.checkOperators(); err != nil {
		return err
	}
	return r.checkApprovals()
}

func (r *Record) checkOperators() error {
	all := r.Epoch.operators()
	for i, id := range r.Operators {
		if !slices.Contains(all, id) || i > 0 && r.Operators[i-1] >= id {
			return bad("%.128q operates no voter, or is listed out of order", id)
		}
	}
	for _, v := range r.Epoch.Voters {
		if _, survives := r.Closing(v.Node); survives && !slices.Contains(r.Operators, v.Operator) {
			return machine.Refuse(CodeBad, "only operators of lost voters can be left out", "%s must sign, as the operator of survivor %s", v.Operator, v.Node)
		}
	}
	return nil
}

func (r *Record) checkApprovals() error {
	payload := r.payload()
	for i, a := range r.Approvals {
		if !slices.Contains(r.Operators, a.Operator) || i > 0 && r.Approvals[i-1].Operator >= a.Operator {
			return bad("%.128q is not asked to sign, or signs out of order", a.Operator)
		}
		if key, err := sign.ParseX(a.Key); err != nil || key.VerifyDetached(typApproval, payload, a.Signature) != nil {
			return bad("the signature of %s does not verify", a.Operator)
		}
	}
	return nil
}

// Check accepts a validated record if it is complete and closes the epoch that the caller
// trusts. Whether the approvals' keys belong to the operators is for the caller to check.
// It refuses with bad_recovery and recovery_unsigned.
func (r *Record) Check(trusted Epoch) error {
	if !r.Epoch.Equal(trusted) {
		return machine.Refuse(CodeBad, "use the record that was made from this cluster's latest reports",
			"the record closes epoch %d of cluster %.12s…, not the voters of epoch %d of cluster %.12s…", r.Epoch.Number, r.Epoch.Cluster, trusted.Number, trusted.Cluster)
	}
	if missing := r.Unsigned(); len(missing) > 0 {
		return machine.Refuse(CodeUnsigned, "have them run `deliberd recover sign`", "the record is not signed by %s", strings.Join(missing, ", ")).With("missing", missing)
	}
	return nil
}

// Sign adds an operator's approval, or replaces it. It refuses with not_authorized.
func (r *Record) Sign(operator string, key sign.Key) error {
	if !slices.Contains(r.Operators, operator) {
		return machine.Refuse(machine.CodeNotAuthorized, "sign as one of "+strings.Join(r.Operators, ", "), "the record does not ask %s to sign", operator)
	}
	jws, err := key.Detached(typApproval, r.payload())
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(r.Approvals, func(a Approval) bool { return a.Operator == operator })
	r.Approvals = append(others, Approval{operator, key.Public().X(), jws})
	slices.SortFunc(r.Approvals, func(a, b Approval) int { return strings.Compare(a.Operator, b.Operator) })
	return nil
}

// Unsigned lists the operators that have yet to sign.
func (r *Record) Unsigned() []string {
	return slices.DeleteFunc(slices.Clone(r.Operators), func(id string) bool {
		return slices.ContainsFunc(r.Approvals, func(a Approval) bool { return a.Operator == id })
	})
}

// Minority reports whether the record's operators own fewer than a quorum of the voters.
// The other operators could then have recovered too, with another history.
func (r *Record) Minority() bool {
	owned := 0
	for _, v := range r.Epoch.Voters {
		if slices.Contains(r.Operators, v.Operator) {
			owned++
		}
	}
	return owned < quorum.Q(len(r.Epoch.Voters))
}

// Closing finds a survivor's closing.
func (r *Record) Closing(node string) (Closing, bool) {
	i := slices.IndexFunc(r.Closings, func(c Closing) bool { return c.Node == node })
	if i < 0 {
		return Closing{}, false
	}
	return r.Closings[i], true
}

// Survivors lists the next epoch's voters, ascending.
func (r *Record) Survivors() []string {
	var out []string
	for _, c := range r.Closings {
		out = append(out, c.Node)
	}
	return out
}

// Lost lists the voters that the record removes, ascending.
func (r *Record) Lost() []string {
	out := []string{}
	for _, v := range r.Epoch.Voters {
		if _, survives := r.Closing(v.Node); !survives {
			out = append(out, v.Node)
		}
	}
	return out
}

func (r *Record) certified() signing.Claim {
	return signing.ClaimOf(r.Certificate, r.Closings[0].Highest.Head)
}

// Certified is the head that covers all that was attested.
func (r *Record) Certified() attest.Head { return r.certified().Head }

// Base is the head at which the log continues: [Record.Certified], or a later one that a
// survivor cannot undo. Whoever holds the log checks that it extends the certified head.
func (r *Record) Base() attest.Head {
	base := r.Certified()
	for _, c := range r.Closings {
		if c.Stored.Size > base.Size {
			base = c.Stored
		}
	}
	return base
}

// Stamp is the timestamp of the recovery's entry: when the last survivor closed.
func (r *Record) Stamp() (last machine.Stamp) {
	for _, c := range r.Closings {
		last = max(last, c.Stamp)
	}
	return last
}
