package decidecmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

// decidesAlone reports whether one answer ends the decision.
func (r request) decidesAlone() bool {
	return r.Kind == string(acp.KindResolve) || r.Kind == string(deliberatic.KindReview)
}

// needsPasskey reports whether the reader's yes needs an assertion, which a terminal cannot make.
func (r request) needsPasskey() bool {
	return r.rule.NeedsPasskey && r.Kind == string(agora.KindVote) || r.pinsPasskey() || r.domain.passkey
}

// pinsPasskey reports whether every answer of the reader needs an assertion.
func (r request) pinsPasskey() bool { return len(r.rule.Passkeys) > 0 || r.domain.pinned }

// choice is one way to answer a request.
type choice struct {
	key, label string
	approves   bool
	reason     int
	body       func(reason string) any
}

const (
	noReason = iota
	takesReason
	needsReason
)

const vetoLabel = "veto"

// either is the two choices of a request that is answered with yes or no.
func (r request) either(yes, no string, reason int, body func(agrees bool, reason string) any) []choice {
	forYes := noReason
	if r.rule.needsReason() {
		forYes = needsReason
	}
	return []choice{
		{"y", yes, true, forYes, func(reason string) any { return body(true, reason) }},
		{"n", no, false, reason, func(reason string) any { return body(false, reason) }},
	}
}

// choices is empty for a request that takes more than a choice and a reason.
func (r request) choices() []choice {
	if r.pinsPasskey() {
		return nil
	}
	id := r.Subject
	switch r.Kind {
	case string(membership.KindApprove):
		return r.change.choices()
	case string(acp.KindResolve):
		both := r.either("approve", "reject", takesReason, func(agrees bool, note string) any {
			outcome := map[bool]acp.Outcome{true: acp.Approved, false: acp.Rejected}[agrees]
			return acp.ResolveBody{ProposalID: id, Outcome: outcome, Note: note, CallSHA256: r.seen.call, ContentSHA256: r.seen.content}
		})
		return slices.DeleteFunc(both, func(c choice) bool { return c.approves && r.futile })
	case string(acp.KindRespond):
		certain, _ := acp.ParseDecimal("1") // a constant
		return r.either("endorse", "challenge", takesReason, func(agrees bool, reason string) any {
			return acp.RespondBody{
				ProposalID: id, ResponseType: map[bool]acp.ResponseType{true: acp.Endorse, false: acp.Challenge}[agrees],
				Confidence: certain, Reason: reason, CallSHA256: r.seen.call, ContentSHA256: r.seen.content,
			}
		})
	case string(agora.KindVote):
		return r.voteChoices()
	case string(agora.KindVeto):
		return []choice{{"v", vetoLabel, false, needsReason, func(reason string) any { return agora.VetoBody{RoundID: id, Reason: reason} }}}
	case string(agora.KindEvaluate):
		return []choice{{"e", "evaluate", false, noReason, func(string) any { return agora.EvaluateBody{RoundID: id} }}}
	case string(agora.KindAcknowledge):
		return []choice{{"k", "acknowledge", false, noReason, func(string) any { return agora.AcknowledgeBody{RoundID: id} }}}
	}
	return append(r.roundChoices(), r.domain.choices()...)
}

func (r request) voteChoices() []choice {
	vote := func(c agora.Choice, reason string, emergency bool) any {
		return agora.VoteBody{
			RoundID: r.Subject, Choice: c, Reason: reason, Emergency: emergency, CallSHA256: r.seen.call, ContentSHA256: r.seen.content,
		}
	}
	choices := r.either("vote yes", "vote no", takesReason, func(agrees bool, reason string) any {
		return vote(map[bool]agora.Choice{true: agora.Yes, false: agora.No}[agrees], reason, false)
	})
	choices = append(choices, choice{"a", "abstain", false, takesReason, func(reason string) any { return vote(agora.Abstain, reason, false) }})
	if r.needsPasskey() {
		return slices.DeleteFunc(choices, func(c choice) bool { return c.approves })
	}
	if r.mayDeclare { // a whole word, so that no slip of a finger declares one
		declare := func(reason string) any { return vote(agora.Yes, reason, true) }
		choices = append(choices, choice{"emergency", "allow it alone, and tell every member", false, needsReason, declare})
	}
	return choices
}

// allows reports whether a position of the round has the answer that approves a tool call.
func (r request) allows(position string) bool {
	named := slices.DeleteFunc(slices.Clone(r.round.Positions), func(p deliberatic.PositionSummary) bool { return p.ID != position })
	return len(named) == 1 && named[0].Answer == "allow" // a lying node could list an id twice
}

func (r request) roundChoices() (choices []choice) {
	id, round := r.Subject, r.round
	switch r.Kind {
	case string(deliberatic.KindConfirm):
		choices = r.either("confirm the winner", "reject the winner", noReason, func(agrees bool, _ string) any {
			return deliberatic.ConfirmBody{
				Round: id, Winner: round.Winner, Accept: &agrees, OutcomeHash: round.OutcomeHash,
				CallSHA256: r.seen.call, ContentSHA256: r.seen.content, Answer: r.seen.allowing(agrees && r.allows(round.Winner)),
			}
		})
		choices[0].approves = r.allows(round.Winner)
	case string(deliberatic.KindDone):
		choices = []choice{{"d", "nothing to add", false, noReason, func(string) any { return deliberatic.DoneBody{Round: id} }}}
	case string(deliberatic.KindPosition):
		for i, option := range round.Options {
			answer, _ := json.Marshal(option) // it was read as JSON
			choices = append(choices, choice{strconv.Itoa(i + 1), toolcall.Escape(string(answer)), false, takesReason, func(text string) any {
				return deliberatic.PositionBody{Round: id, Answer: answer, Text: text, Final: true}
			}})
		}
	case string(deliberatic.KindReview):
		review := func(p deliberatic.PositionSummary) func(string) any {
			return func(reason string) any {
				return deliberatic.ReviewBody{
					Round: id, Winner: p.ID, Reason: reason,
					CallSHA256: r.seen.call, ContentSHA256: r.seen.content, Answer: r.seen.allowing(p.Answer == "allow"),
				}
			}
		}
		for i, p := range round.Positions {
			choices = append(choices, choice{strconv.Itoa(i + 1), fmt.Sprint("position ", i+1, " wins"), p.Answer == "allow", takesReason, review(p)})
		}
		choices = append(choices, choice{"n", "no verdict", false, takesReason, review(deliberatic.PositionSummary{})})
	}
	return choices
}

// strongerThanBefore returns the protocol's own command if a principal has answered already, and the same answer
// would now decide alone: by resolving an escalated proposal, or by a veto. A script's retry must not do that.
func (r request) strongerThanBefore(principal string, approves bool) (command string) {
	if !slices.ContainsFunc(r.answers, func(a givenAnswer) bool { return a.By == principal && a.objects != approves }) {
		return ""
	}
	return map[string]string{string(acp.KindResolve): "deliberd acp resolve", string(agora.KindVeto): "deliberd agora veto"}[r.Kind]
}

// choiceTo returns the choice that approves the request, or the one that rejects it.
func (r request) choiceTo(approve bool) (_ choice, ok bool) { return r.choiceWith(r.keyTo(approve)) }

func (r request) choiceWith(key string) (_ choice, ok bool) {
	choices := r.choices()
	at := slices.IndexFunc(choices, func(c choice) bool { return c.key == key })
	if at < 0 {
		return choice{}, false
	}
	return choices[at], true
}

// keyTo is the key that such a choice has, if the request offers it.
func (r request) keyTo(approve bool) string {
	yesOrNo := map[bool]string{true: "y", false: "n"}
	switch r.Kind {
	case string(agora.KindVote), string(acp.KindRespond), string(acp.KindResolve), string(registry.KindSetDomain):
		return yesOrNo[approve]
	case string(agora.KindVeto):
		return cli.Yes(!approve, "v")
	}
	allowing := slices.IndexFunc(r.round.Positions, func(p deliberatic.PositionSummary) bool { return r.allows(p.ID) })
	if r.Call == nil { // any other round chooses between answers, so confirming one of them is not a no
		return ""
	}
	switch r.Kind {
	case string(deliberatic.KindPosition):
		wanted := map[bool]string{true: "allow", false: "deny"}[approve]
		return strconv.Itoa(1 + slices.IndexFunc(r.round.Options, func(option any) bool { return option == wanted }))
	case string(deliberatic.KindConfirm):
		return yesOrNo[approve == r.allows(r.round.Winner)]
	case string(deliberatic.KindReview):
		if approve {
			return strconv.Itoa(1 + allowing)
		}
		return "n" // no verdict, because only the node says which position denies the call
	}
	return ""
}
