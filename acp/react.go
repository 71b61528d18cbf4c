package acp

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/roster"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// React implements machine.Machine: it notes which rounds and runs of the other
// protocols exist and how they end, and resolves the proposals that wait for them. It also ends the
// settings of an operator that retires, and voids the open tool calls after a restore or a recovery,
// or when their author is revoked.
func (*Machine) React(tx machine.Tx, ctx machine.Ctx, e machine.Event) ([]machine.Event, error) {
	if retired, ok := e.Data.(roster.Retire); ok && ctx.Version >= feature.Authority {
		return nil, tx.Delete([]byte(prefixOwn + retired.ID))
	}
	if voiding.Triggers(ctx, e) {
		return nil, voiding.Begin(tx, ctx)
	}
	if voiding.Revokes(ctx, e) {
		return nil, voiding.BeginRevoked(tx)
	}
	var hear func(*step, Protocol, machine.Event) error
	switch e.Type {
	case "agora.proposed", "deliberatic.opened", "bounce.started":
		hear = (*step).opened
	case "agora.resolved", "deliberatic.decided", "bounce.ended":
		hear = (*step).ended
	default:
		return nil, nil
	}
	protocol, _, _ := strings.Cut(e.Type, ".")
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx})
	err := hear(s, Protocol(protocol), e)
	return s.Events, err
}

// heard is what ACP reads of the events that end rounds and runs.
type heard struct {
	Resolution struct {
		Outcome string `json:"outcome"`
	} `json:"resolution"` // Agora
	Status   string          `json:"status"` // Deliberatic
	Answer   json.RawMessage `json:"answer"`
	Outcome  string          `json:"outcome"` // Bounce
	Document string          `json:"document_sha256"`

	Approval struct {
		Approved bool                 `json:"approved"`
		Rule     *machine.AppliedRule `json:"rule"`
	} `json:"approval"`
}

// outcome is the protocol's own, except that a round under a rule is approved only if it has met the rule.
func (h heard) outcome() string {
	outcome := cmp.Or(h.Outcome, h.Resolution.Outcome, h.Status)
	if outcome == string(Approved) && h.Approval.Rule != nil && !h.Approval.Approved {
		return authority.CodeRuleUnmet
	}
	return outcome
}

// opened notes a new round or run. Its opener is the one whose quota it counts against.
func (s *step) opened(protocol Protocol, e machine.Event) error {
	if known, err := s.subject(protocol, e.Subject); err != nil || known != nil {
		return err
	}
	of := subject{Opener: e.Begins, Restricted: e.Restricted}
	if e.Restricted {
		of.Readers = append([]string{e.Begins}, e.To...)
	}
	return s.putSubject(protocol, e.Subject, &of)
}

// ended notes the end of a round or run. The first end stands.
func (s *step) ended(protocol Protocol, e machine.Event) error {
	of, err := s.subject(protocol, e.Subject)
	if of == nil || of.Outcome != "" {
		return err
	}
	var h heard
	if text, err := json.Marshal(e.Data); err != nil || json.Unmarshal(text, &h) != nil {
		return machine.Refuse(machine.CodeMalformed, "emit an object with the outcome as a string", "cannot read the event %s", e.Type)
	}
	if err := of.end(Ending{h.outcome(), h.Answer, h.Document}, At(s.Now)); err != nil {
		return err
	}
	return s.conclude(protocol, e.Subject, of)
}
