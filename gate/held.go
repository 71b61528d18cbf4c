package gate

import (
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/machine"
)

// maxWithHeld leaves room for the rest of an action, so that held makes no call too large.
const maxWithHeld = canon.MaxBytes - 4<<10

// held is what approvers are told beside the call.
func (c *call) held() machine.Held {
	fit := func(text string, length int) string { return toolcall.Cut(strings.ToValidUTF8(text, "?"), length) }
	held := machine.Held{Rule: fit(c.rule.Name, 256), Run: fit(c.run, 128)}
	if c.guarded == nil {
		return held
	}
	held.Agent = fit(agentcall.Caller(*c.guarded), 64)
	held.Does = riskyEffects(*c.guarded).Names()
	if !c.secrets { // they could show a hidden path or text
		held.Root, held.Lines = fit(c.guarded.Project, 1024), agentcall.Lines(*c.guarded)
		held.Project = fit(places.Of(c.guarded.Project).Name(), 256)
	}
	return held
}

// riskyEffects are those of all parts, because an approver sees the whole call.
func riskyEffects(call agentcall.Call) (does effects.Set) {
	for _, part := range call.Parts {
		does |= agentcall.About(part).Command.Does
	}
	return does & effects.Risky
}

// bodyToSend is a proposal's body, with the field held. A round of Deliberatic has none,
// because the verifiers of its export refuse unknown fields.
func (c *call) bodyToSend(p proposal) json.RawMessage {
	if c.rule.Deliberatic != nil {
		return p.body
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(p.body, &fields) != nil {
		return p.body
	}
	fields[approval.HeldField] = canon.MustMarshal(c.held())
	body, err := canon.Marshal(fields)
	if err != nil || len(body) > maxWithHeld {
		return p.body
	}
	return body
}
