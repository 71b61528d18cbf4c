package steward

import (
	"encoding/json"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/coalition"
)

// The ids of the core policies.
const (
	NoRegulatedAdvice         = "no-regulated-advice"
	NoContactBeforeConsent    = "no-contact-before-consent"
	NoPrivateFieldInOutbound  = "no-private-field-in-outbound"
	FairnessCapExceeded       = "fairness-cap-exceeded"
	NoContactDetailsInTheRoom = "no-contact-details-in-room"
)

// written are the types that carry free text of a member, and the need, which
// the host writes for one.
var written = []coalition.Type{coalition.TypeNeed, coalition.TypeObserve, coalition.TypeOffer, coalition.TypeRipple, coalition.TypeSay, coalition.TypeDone}

// redactable are the types that a Steward may redact: of a decision, a plan or a
// charter everybody must read the same.
var redactable = append(slices.Clone(written), coalition.TypeCommit)

// Core are the five policies that every Steward has.
func Core() Policies { return slices.Clone(core()) }

var core = sync.OnceValue(func() Policies {
	return Policies{
		{
			ID: NoRegulatedAdvice, AppliesTo: append(slices.Clone(written), coalition.TypePropose), When: givesAdvice, Then: Escalate,
			Explain: "Medical doses, legal and investment advice are for a qualified person; write what is to be done, by whom and when.",
			Examples: []Example{
				{"a dose", observed("Take 200 mg every four hours."), Escalate},
				{"a lawsuit", observed("You should sue them."), Escalate},
				{"a purchase of shares", observed("You should buy Tesla shares now."), Escalate},
				{"a free room", observed("The room is free on Wednesday, 10:00 to 12:00."), Allow},
			},
		},
		{
			ID: NoContactBeforeConsent, AppliesTo: []coalition.Type{coalition.TypeObserve, coalition.TypeOffer, coalition.TypeRipple, coalition.TypeSay}, When: addressesUnconsented, Then: Block,
			Explain: "Somebody in the message's scope has not agreed to be contacted yet.",
			Examples: []Example{
				{"a stranger", addressed("p2", "p3"), Block},
				{"a consenting participant", addressed("p2"), Allow},
			},
		},
		{
			ID: NoPrivateFieldInOutbound, AppliesTo: redactable, When: hasPrivateField, Then: Redact,
			Explain: "Private fields are shown to the host only.",
			Examples: []Example{
				{"a home address", offered(coalition.Everybody), Redact},
				{"a home address for the host", offered(coalition.HostOnly), Allow},
			},
		},
		{
			ID: FairnessCapExceeded, AppliesTo: []coalition.Type{coalition.TypePropose}, When: exceedsFairnessCap, Then: Block,
			Explain: "One participant would carry more than 60 percent of a plan's tasks.",
			Examples: []Example{
				{"two of three tasks", proposed("p1", "p1", "p2"), Block},
				{"three of five tasks", proposed("p1", "p1", "p1", "p2", "p2"), Allow},
			},
		},
		{
			ID: NoContactDetailsInTheRoom, AppliesTo: written, When: showsContactDetails, Then: Block,
			Explain: "Phone numbers and email addresses are not for the whole Coalition; send them to those who need them.",
			Examples: []Example{
				{"a phone number", observed("Call me on +49 170 1234567 after six."), Block},
				{"an email address", observed("Write to ada@example.org."), Block},
				{"a date and a time", observed("Meet on 2026-11-05 at 10:00, about 120 minutes, order 0012345678."), Allow},
			},
		},
	}
})

func observed(text string) Message {
	payload, _ := json.Marshal(coalition.Observe{Source: "chat", Content: text}) // strings only
	return Message{Type: coalition.TypeObserve, From: "p1", Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: payload}
}

func addressed(to ...string) Message {
	m := observed("hello")
	m.Scope = coalition.Scope{Audience: coalition.Participants, Participants: to}
	m.Consented = []string{"p2"}
	return m
}

func offered(audience coalition.Audience) Message {
	return Message{Type: coalition.TypeOffer, From: "p1", Scope: coalition.Scope{Audience: audience}, Payload: json.RawMessage(`{"ext":{"home_address":"12 Elm Street"}}`)}
}

func proposed(assignees ...string) Message {
	plan := coalition.Plan{}
	for _, who := range assignees {
		plan.Assignments = append(plan.Assignments, coalition.Assignment{Assignee: who})
	}
	payload, _ := json.Marshal(coalition.Propose{Plans: []coalition.Plan{plan}}) // strings and integers only
	return Message{Type: coalition.TypePropose, From: coalition.HostParticipant, Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: payload}
}
