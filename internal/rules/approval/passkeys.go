package approval

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// Passkeys checks the assertion of each approver for whom the record shows a passkey, and lists them.
// It refuses with bad_passkey if one does not verify, because correct nodes never record such an answer.
func (end End) Passkeys() (ids []string, _ error) {
	for i, approver := range signers(end.Approval) {
		if approver.Passkey == nil {
			continue
		}
		if err := end.checkAssertion(approver, i == len(end.Approval.Approvers)); err != nil {
			return nil, err
		}
		ids = append(ids, approver.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// signers lists the approvers of a record, which may be nil, and last whoever has declared an emergency.
func signers(a *machine.Approval) []machine.Approver {
	switch {
	case a == nil:
		return nil
	case a.Emergency == nil:
		return a.Approvers
	}
	return append(slices.Clip(a.Approvers), *a.Emergency)
}

func (end End) checkAssertion(approver machine.Approver, emergency bool) error {
	action, err := asserted(*approver.Passkey, approver.Answer)
	if err != nil {
		return machine.Refuse(passkey.CodeBad, stop, "the assertion of %s is refused: %v", approver.ID, err)
	}
	if end.Type == "" { // [Expected.Check] has no event to compare it with
		return nil
	}
	if doubt := doubtAbout(action, end, approver.ID, emergency, end.Approval.CallSHA256, end.Approval.ContentSHA256); doubt != "" {
		return machine.Refuse(passkey.CodeBad, stop, "the passkey of %s %s", approver.ID, doubt)
	}
	return nil
}

// asserted reads an answer whose assertion this passkey has made. It does not check the device's signature.
func asserted(p machine.Passkey, answer json.RawMessage) (sign.Action, error) {
	text, err := canon.Canonicalize(answer)
	if err != nil {
		return sign.Action{}, errors.New("the proof has no signed answer")
	}
	action, err := sign.Decode(text)
	if err != nil {
		return action, errors.New("the answer is not an action")
	}
	assertion := passkey.Of(action)
	if assertion == nil {
		return action, errors.New("the answer has none")
	}
	return action, passkey.Verify(p, action, *assertion)
}
