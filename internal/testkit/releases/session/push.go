package session

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
)

// GitServer is the agent that uses up the approvals of pushes.
const GitServer = "git-server"

// Push is the action that asks to create a branch at [GitServer].
func Push(branch string) Object {
	update := Object{"ref": "refs/heads/" + branch, "old": strings.Repeat("0", 40), "new": strings.Repeat("a", 40)}
	return Object{"repository": "git.example/shop", "server": GitServer, "updates": []Object{update}}
}

// Redemption is the body of gate.redeem for [Push] under the rule of [Pinned].
func (s *Session) Redemption(branch string) Object {
	push := Push(branch)
	delete(push, "server")
	canonical, err := json.Marshal(push) // a map's keys are sorted
	s.check(err)
	return Object{"sha256": []string{fmt.Sprintf("%x", sha256.Sum256(canonical))}, "rule": Pinned}
}
