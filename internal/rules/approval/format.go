package approval

// A verifier takes an assertion that it cannot check for a forgery. The proof's format tells it that it is too old.

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/machine"
)

// PasskeyFormat is the format of a proof with an assertion that needs [feature.PasskeyAlgorithms].
const PasskeyFormat = 2

// NeedsPasskeyFormat reports whether the text of a leaf records such an assertion.
func NeedsPasskeyFormat(leaf json.RawMessage) bool {
	var event struct {
		Type string          `json:"type"`
		Data json.RawMessage `json:"data"`
	}
	// Nodes ask this for every proof, and few leaves need to be decoded.
	if !bytes.Contains(leaf, []byte(`"passkey"`)) || json.Unmarshal(leaf, &event) != nil {
		return false
	}
	return slices.ContainsFunc(signers(Read(event.Type, event.Data)), func(a machine.Approver) bool {
		action, err := sign.Decode(a.Answer)
		if err != nil || a.Passkey == nil {
			return false
		}
		assertion := passkey.Of(action)
		return assertion != nil && passkey.VerifyAt(feature.Authority, *a.Passkey, action, *assertion) != nil
	})
}
