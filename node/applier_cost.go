package node

import (
	"bytes"
	"slices"
)

// cheapKinds begin the actions that count votes and approvals. Others may run semantics, plan or
// compile, which can take a second.
var cheapKinds = []string{"acp.", "agora.", "gate."}

// Cheap reports whether an admitted action is expected to apply quickly, so that a leader may have many
// under way. Its text is canonical, so its kind follows whatever its body holds.
func (applier) Cheap(action []byte) bool {
	const field = `"kind":"`
	at := bytes.LastIndex(action, []byte(field))
	return at >= 0 && slices.ContainsFunc(cheapKinds, func(prefix string) bool {
		return bytes.HasPrefix(action[at+len(field):], []byte(prefix))
	})
}
