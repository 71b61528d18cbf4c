package gate

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/pushes"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// allSecrets lists the patterns of the policy and of all its rules.
func allSecrets(p *policy.Policy) secret.Names {
	names := slices.Clone(p.Secrets)
	for _, r := range p.Rules {
		names = append(names, r.Secrets...)
	}
	return names
}

// openKey touches the key file only if its key is needed.
func openKey(cfg Config) (secret.Key, error) {
	if cfg.SecretsKey == "" || cfg.DryRun || len(allSecrets(cfg.Policy)) == 0 {
		return secret.NewKey(), nil
	}
	key, err := secret.OpenKey(cfg.SecretsKey)
	if err != nil {
		return key, machine.Refuse(CodeBadSecretsKey, "name a file that the gate can read or create with --secrets-key", "the key for secret arguments cannot be used: %v", err)
	}
	return key, nil
}

// hide is the recorded form of a call's real arguments.
func (c *call) hide(names secret.Names) (recorded json.RawMessage, forged bool) {
	if c.change != nil && c.secrets { // it could repeat a hidden argument
		names = append(slices.Clip(names), toolcall.ChangeArgument)
	}
	return c.book.key.Hide(secret.Call{Server: c.Server, Tool: c.Tool}, names, c.real)
}

// conceal sets the arguments that approvers see.
func (c *call) conceal() error {
	var forged bool
	if c.Arguments, forged = c.hide(c.book.SecretsOf(c.Tool)); forged {
		return machine.Refuse(policy.CodeBadArguments, "send the real value", "an argument begins with %s, which marks the values that the gate has hidden", toolcall.HiddenPrefix)
	}
	return nil
}

// recordedAs is the call as it is proposed under an id; nil if it is too large for that.
func (c Call) recordedAs(id string) json.RawMessage {
	c.ID = id
	text, _ := canon.Marshal(c)
	return text
}

// checkApproved checks the real arguments, with their secrets, against the approved hash.
func (c *call) checkApproved() error {
	sent := c.Call
	sent.Arguments, _ = c.hide(c.book.SecretsOf(c.Tool))
	if fmt.Sprintf("%x", canon.Hash(sent.recordedAs(c.decision.CallID))) != c.decision.CallHash {
		return machine.Refuse(client.CodeUnproven, "call again", "its arguments are not those that were approved")
	}
	return nil
}

// unaudited reports whether the policy keeps the arguments of a tool out of the audit.
func unaudited(p *policy.Policy, tool string) bool {
	off := func(setting *bool) bool { return setting != nil && !*setting }
	return off(p.AuditArguments) || slices.ContainsFunc(p.RulesOf(tool), func(r *policy.Rule) bool { return off(r.AuditArguments) })
}

// withhold takes out of an audit entry what the policy keeps out of the audit.
func (c *call) withhold(e *entry) {
	if c.unaudited {
		e.Arguments, e.ArgumentsHash, e.ToolCall = nil, "", nil
	}
	if d := e.Decision; c.unaudited && d != nil && d.Protocol == protocolStanding { // the proof of a use has the call
		bare := *d
		bare.Proof, e.Decision = nil, &bare
	}
	if len(e.ToolCall) > maxAudited {
		e.ToolCall = nil
	}
	quoting := []string{policy.CodeBadArguments, CodeTurnedAway, CodeServerGone, codeServerUnauthorized} // the last three quote the server
	quoting = append(quoting, pushes.CodeRejected)
	if (c.unaudited || c.secrets) && e.Error != nil && slices.Contains(quoting, e.Error.Code) {
		e.Error = &client.Error{Code: e.Error.Code, Message: "the details are left out, because they could quote the arguments", Fix: e.Error.Fix}
	}
}
