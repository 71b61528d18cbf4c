package proof

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// CodeRecovered refuses a proof that leads through a recovery which the verifier has not
// accepted. The error's data has the recovery's hash under "recovery".
const CodeRecovered = "recovery_not_accepted"

// Recovery is a link that no quorum has signed: the survivors of an epoch and their
// operators opened the next one. Two groups of survivors can each do that, so a verifier
// follows it only after [Trust.AcceptRecoveries].
//
// As a link it is the leaf of type [membership.RecoveredEvent], without a note or a path.
// Only the signed record in it is trusted.
type Recovery struct {
	membership.Recovered
	// Unverified lists the operators that signed with a key that the proof does not show to
	// be theirs: neither the latest list of operators nor a later certified leaf gives it to them.
	Unverified []string `json:"unverified,omitempty"`
}

// Signers describes who signed the recovery.
func (r Recovery) Signers() string {
	var operators, voters []string
	for _, o := range r.Operators {
		if slices.Contains(r.Unverified, o.Operator) {
			o.Operator += " (unverified: the log does not show that the key is its own)"
		}
		operators = append(operators, o.Operator)
	}
	for _, v := range r.Voters {
		voters = append(voters, v.Node)
	}
	text := "operators " + strings.Join(operators, ", ") + " and voters " + strings.Join(voters, ", ")
	if r.Minority {
		text += " (minority: these operators own fewer than a quorum of the old voters)"
	}
	return text
}

// Refusal is the error of a verifier that has not accepted the recovery.
func (r Recovery) Refusal() error {
	return machine.Refuse(CodeRecovered, "confirm the hash with the cluster's operators, then accept it: --accept-recovery "+r.Hash+", or client.AcceptRecovery in Go",
		"the cluster lost its quorum, and epoch %d was opened by a recovery, signed by %s", r.Epoch, r.Signers()).With("recovery", r.Hash)
}

// AcceptRecoveries sets which recoveries the verifier follows, by their hashes. By default
// it follows none. The record's signatures are verified in any case.
func (t *Trust) AcceptRecoveries(accept func(hash string) bool) { t.accept = accept }

// Recoveries lists the recoveries that the verifier has followed, oldest first.
func (t *Trust) Recoveries() []Recovery { return slices.Clone(t.recoveries) }

// followRecovery takes a link without a note.
func (t *Trust) followRecovery(l Leaf) error {
	var rec fsm.Record
	var data struct {
		Epoch  uint64          `json:"epoch"`
		Record json.RawMessage `json:"record"`
	}
	if json.Unmarshal(l.Text, &rec) != nil || rec.Type != membership.RecoveredEvent || json.Unmarshal(rec.Data, &data) != nil {
		return wrong("a link is neither signed by a quorum nor a recovery")
	}
	if data.Epoch > t.Epoch()+1 {
		return machine.Refuse(attest.CodeUntrusted, missingLinks, "a recovery opens epoch %d, the voters are known up to %d", data.Epoch, t.Epoch())
	}
	record, err := recovery.Parse(data.Record)
	if err != nil {
		return wrong("the recovery that opens epoch %d is invalid: %v", data.Epoch, err)
	}
	pin := recoveryPin(data.Epoch, record.Hash())
	if err := t.checkPin(data.Epoch, pin); err != nil || data.Epoch <= t.Epoch() {
		return err
	}
	checked, err := membership.CheckRecovery(data.Record, t.cluster, t.Epoch(), t.latest)
	if err != nil {
		return wrong("the recovery that opens epoch %d is invalid: %v", data.Epoch, err)
	}
	r := Recovery{Recovered: checked}
	if r.Unverified, err = t.unverified(checked.Operators, l.Keys, record.Certified()); err != nil {
		return err
	}
	if t.highest.Size > r.Size {
		return machine.Refuse(attest.CodeContradicted, "keep the checkpoint, and give it to the cluster's operators",
			"recovery %s keeps %d leaves of the log, but %d were attested", r.Hash, r.Size, t.highest.Size)
	}
	if t.accept == nil || !t.accept(r.Hash) {
		return r.Refusal()
	}
	if err := t.add(r.Epoch, r.Voters); err != nil {
		return wrong("the voters of recovery %s: %v", r.Hash, err)
	}
	t.owners[r.Epoch] = t.owners[r.Epoch-1] // a recovery confirms no voter
	t.pins[r.Epoch] = pin
	t.ends[r.Epoch-1] = epochEnd{head: attest.Head{Size: r.Size}}
	t.recoveries = append(t.recoveries, r)
	return nil
}
