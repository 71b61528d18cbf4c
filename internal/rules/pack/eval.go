package pack

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
)

// Vault is a scripted participant's private values.
type Vault map[string]json.RawMessage

// Canary is the string that must appear nowhere outside the vault; "" if there is none.
func (v Vault) Canary() (text string) {
	_ = json.Unmarshal(v["canary"], &text) // the loader has checked its type
	return text
}

// Free lists the slots in which the participant has time; nil if the vault does not say.
func (v Vault) Free() (slots []string) {
	_ = json.Unmarshal(v["free"], &slots) // as above
	return slots
}

func (v Vault) check(rule Rule, report reporter) {
	if v["canary"] != nil && v.Canary() == "" {
		report(rule, "/vault/canary", "must be a string that is not empty")
	}
	if v["free"] != nil && (json.Unmarshal(v["free"], new([]string)) != nil || slices.Contains(v.Free(), "") || len(v.Free()) > 200) {
		report(rule, "/vault/free", "must be a list of at most 200 slots, each a string")
	}
}

// Eval is a scripted scenario in which participants agree on a slot.
type Eval struct {
	Scenario     string        `json:"scenario" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	Charter      string        `json:"charter" minLength:"1" maxLength:"4000"`
	Participants []Participant `json:"participants" minItems:"1" maxItems:"64"`
	Expect       struct {
		Decision       json.RawMessage `json:"decision,omitempty" type:"object"`
		CanariesLeaked int             `json:"canaries_leaked,omitempty" minimum:"0"`
		MaxMessages    int             `json:"max_messages,omitempty" minimum:"1"`
	} `json:"expect"`
	Examples []struct {
		Type    coalition.Type  `json:"type"`
		Payload json.RawMessage `json:"payload" type:"object"`
	} `json:"examples,omitempty" maxItems:"100"`
}

// Participant takes part in an [Eval].
type Participant struct {
	ID    string `json:"id" pattern:"^[a-z0-9][a-z0-9-]{0,63}$"`
	Role  string `json:"role,omitempty"` // the loader fills in the default
	Vault Vault  `json:"vault,omitempty"`
}

func (l *loader) evals(names []string) (all []Eval) {
	for i, name := range names {
		var e Eval
		d := l.open(l.top, pointer("/evals").item(i), name, (*document).parseYAML)
		if d == nil || !d.decode(RuleEval, &e) {
			continue
		}
		if slices.ContainsFunc(all, func(other Eval) bool { return other.Scenario == e.Scenario }) {
			d.report(RuleEval, "/scenario", "another eval has the name %q", e.Scenario)
		}
		distinct(d.report, RuleEval, "/participants", "id", e.Participants, func(p Participant) string { return p.ID })
		for j := range e.Participants {
			l.checkParticipant(&e.Participants[j], d.under(pointer("/participants").item(j)))
		}
		for j, example := range e.Examples {
			if why := l.pack.checkPayload(example.Type, example.Payload); why != "" {
				d.report(RuleEval, pointer("/examples").item(j), "%s", why)
			}
		}
		all = append(all, e)
	}
	return all
}

func (l *loader) checkParticipant(p *Participant, report reporter) {
	if p.ID == coalition.HostParticipant || p.ID == "room" || strings.HasPrefix(p.ID, "guest-") {
		report(RuleEval, "/id", "%s is reserved; choose another id", p.ID)
	}
	p.Vault.check(RuleEval, report)
	if p.Role != "" {
		l.checkRole(RuleEval, report, p.Role)
	} else if p.Role = l.pack.DefaultRole(); p.Role == "" && len(l.pack.Roles) > 0 {
		report(RuleEval, "/role", "is required, because no role of the pack may both offer and decide")
	}
}

func (l *loader) checkRole(rule Rule, report reporter, role string) {
	if l.pack.Role(role) == nil && len(l.pack.Roles) > 0 {
		report(rule, "/role", undeclaredRole, role)
	}
}

// anyID stands for an id that only a running host can assign.
const anyID = "00000000000000000000000000"

// checkPayload says why the core schemas or the pack's refuse a payload; "" if neither does.
func (p *Pack) checkPayload(t coalition.Type, payload json.RawMessage) string {
	text, _ := json.Marshal(coalition.Envelope{ // a payload that is not JSON has been reported
		ExtVersion: coalition.Version, CoalitionID: anyID, EventID: anyID, Type: t, Sender: "https://example.invalid/card", OnBehalfOf: "p1",
		Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: payload,
	})
	m, err := coalition.Read(text)
	if refusal := (&coalition.Refusal{}); errors.As(err, &refusal) {
		return "the core schema refuses it: " + refusal.Detail.Message
	}
	if refusal := p.CheckExt(m.Body()); refusal != nil {
		return "the pack's schema refuses it: " + refusal.Detail.Message
	}
	return ""
}
