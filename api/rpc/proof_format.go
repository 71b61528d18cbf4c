package rpc

// The Go client of 0.5 verifies passkeys but ignores a proof's format, so it takes an assertion of a later kind for a
// forgery. The node tells it that it is too old. Earlier clients verify no passkeys, and all others read the format.

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// checkReadable refuses a proof that the client with this User-Agent would misjudge.
func checkReadable(userAgent string, p *proof.Proof) error {
	ignoresFormat := strings.HasPrefix(userAgent, "deliberd/0.5.") && !strings.HasSuffix(userAgent, "(python)")
	if !ignoresFormat || p.V == proof.Version {
		return nil
	}
	var event fsm.Record
	if err := json.Unmarshal(p.Leaf.Text, &event); err != nil {
		return err
	}
	a := approval.Read(event.Type, event.Data)
	if a == nil || !a.Approved && a.Emergency == nil { // a gate reports a rejection without verifying passkeys
		return nil
	}
	// A gate shows its own advice, so the message has the remedy too.
	return machine.Refuse("client_too_old", "upgrade deliberd on this machine, or the Go module in your program",
		"the approval has a passkey that deliberd 0.5 cannot verify; upgrade this client to 0.6.0 or later")
}
