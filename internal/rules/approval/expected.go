package approval

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Codes with which [Expected.Check] refuses.
const (
	CodeNoApproval   = "no_approval"       // the event has no record of approval
	CodeNotApproved  = "not_approved"      // the decision has not approved its action
	CodeOtherCall    = "other_call"        // it has approved another action
	CodeFewApprovers = "too_few_approvals" // too few permitted principals have approved it
	CodeStanding     = "standing_approval" // nobody has approved this very call
)

// The events of a standing approval. They have the subject of the decision that gave it.
const (
	AllowedEvent = "gate.allowed"
	UsedEvent    = "gate.used" // it has a record of approval
)

// Decides reports whether an event of this type can end a decision.
func Decides(event string) bool {
	return event == "agora.resolved" || event == "acp.decided" || event == "deliberatic.decided"
}

// content is what a tool call does, without its id and its rule's reason.
type content struct {
	Server    string          `json:"server"`
	Tool      string          `json:"tool"`
	Arguments json.RawMessage `json:"arguments"`
}

func hash(text []byte) string {
	sum := canon.Hash(text)
	return hex.EncodeToString(sum[:])
}

// Read returns the record in an event that ends a decision or uses a standing approval, or nil if the event has none.
func Read(event string, data json.RawMessage) *machine.Approval {
	var e struct {
		Approval *machine.Approval `json:"approval"`
	}
	if !Decides(event) && event != UsedEvent || json.Unmarshal(data, &e) != nil {
		return nil
	}
	return e.Approval
}

// Expected is what a verifier requires of an approval. The zero value accepts any but a standing approval.
type Expected struct {
	// SHA256 is the hash of the whole action, or of a tool call's server, tool and arguments.
	SHA256 string
	// Approvals is the least number of permitted approvers. With 0, all approvers must be permitted.
	Approvals uint64
	// Approvers are the permitted approvers; nil permits all.
	Approvers []string
	// Standing accepts the use of a standing approval too.
	Standing bool
}

// HashOf is [Expected.SHA256] for an action in JSON. A tool call may lack its id and its type.
func HashOf(action []byte) (string, error) {
	text, err := canon.CanonicalizeIntegers(action)
	if err != nil {
		return "", err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(text, &fields); err != nil || fields == nil {
		return "", machine.Refuse(machine.CodeMalformed, `give an object, such as {"server":"files","tool":"write_file","arguments":{}}`, "the call is not a JSON object")
	}
	if string(fields["type"]) == `"tool_call"` && len(fields) == 4 && fields["server"] != nil && fields["tool"] != nil && fields["arguments"] != nil {
		delete(fields, "type")
		text, err = canon.Marshal(fields)
	}
	return hash(text), err
}

// Check refuses a record, which may be nil, unless it approves what is expected.
func (e Expected) Check(a *machine.Approval) error {
	const stop = "do not carry out the call"
	switch {
	case a == nil:
		return machine.Refuse(CodeNoApproval, "prove the event that ended a tool call or a round with approvals, opened under state-machine version 3 or later", "the proof does not say who approved what")
	case e.SHA256 != "" && e.SHA256 != a.CallSHA256 && e.SHA256 != a.ContentSHA256:
		return machine.Refuse(CodeOtherCall, stop+"; a hidden argument must be given as it was recorded", "the proof is about the call %s, not %s", cmp.Or(a.ContentSHA256, a.CallSHA256), e.SHA256)
	case !a.Approved:
		return machine.Refuse(CodeNotApproved, stop, "the proof shows that the call was not approved")
	case len(a.Standing) > 0 && !e.Standing:
		return machine.Refuse(CodeStanding, stop+", or accept standing approvals with --standing", "nobody has seen this call: the standing approval %s has covered it", strings.Join(a.Standing, ", "))
	}
	permitted := slices.DeleteFunc(slices.Clone(a.By), func(id string) bool { return e.Approvers != nil && !slices.Contains(e.Approvers, id) })
	if least := cmp.Or(e.Approvals, uint64(len(a.By))); uint64(len(permitted)) < least {
		return machine.Refuse(CodeFewApprovers, stop, "the call was approved by %s: %d of the %d required approvals are from permitted approvers", strings.Join(a.By, ", "), len(permitted), least).
			With("approved_by", a.By)
	}
	return nil
}
