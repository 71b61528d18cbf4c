package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const (
	statusWaiting     = "waiting"
	statusApproved    = "approved"
	statusNotApproved = "not_approved"
	statusDeclined    = "declined" // by the caller; the others may still agree to the change of a record
	statusUnknown     = "unknown"  // the answer is recorded, and the decision could not be read afterwards
)

// The protocols' names, with which their kinds of action begin.
const (
	protocolAgora = string(acp.Agora)
	protocolACP   = string(acp.ACP)
)

// progress is how far a decision has come, in the same terms for every protocol.
type progress struct {
	Status  string `json:"status"`
	Summary string `json:"summary"` // continues a sentence that begins with the subject

	protocol, subject string
	command           string            // that shows the decision
	answers           map[string]string // by principal
	vetoers           []string
}

func (p *progress) waits(format string, args ...any) {
	p.Status, p.Summary = statusWaiting, "still waits"+fmt.Sprintf(format, args...)
}

// mayVoteNoInstead reports whether a principal has given an answer that a no can replace, which only Agora allows.
func (p *progress) mayVoteNoInstead(principal string) bool {
	answer := p.answers[principal]
	return p.protocol == protocolAgora && p.Status == statusWaiting && answer != "" && answer != string(agora.No)
}

// ended prefers the record of approval, because a protocol's own outcome can be approved while a call is not.
func (p *progress) ended(outcome string, record *machine.Approval) {
	switch {
	case record != nil && record.Approved:
		p.Status, p.Summary = statusApproved, "is approved by "+strings.Join(record.By, ", ")
	case record == nil && outcome == statusApproved:
		p.Status, p.Summary = statusApproved, "is approved"
	case outcome == statusApproved:
		p.Status, p.Summary = statusNotApproved, "is not approved, because too few of the answers count"
	default:
		p.Status, p.Summary = statusNotApproved, "is not approved ("+outcome+")"
	}
}

// progressAfter says what an answer has led to.
func progressAfter(ctx context.Context, c *client.Client, r request, chosen choice, answer client.Answer) progress {
	if r.domain.change != nil {
		return recordProgress(r.kindOf(chosen.body("")), answer)
	}
	p, err := finder{client: c}.progressIn(ctx, protocolOf(r.Ask), r.Subject)
	if err != nil {
		return progress{Status: statusUnknown, Summary: "cannot be read now: " + cli.Describe(err).Message}
	}
	return p
}

// recordProgress reads the result of agreeing to a change of a domain's record, or of declining it.
func recordProgress(kind string, answer client.Answer) (p progress) {
	var result registry.SetDomainResult
	switch {
	case kind != string(registry.KindSetDomain):
		p.Status, p.Summary = statusDeclined, "does not have your agreement"
	case json.Unmarshal(answer.Result, &result) != nil:
		p.Status, p.Summary = statusUnknown, "cannot be read now"
	case result.Done:
		p.Status, p.Summary = statusApproved, "is now the record of "+result.Domain
	case len(result.Declined) == len(result.Awaits):
		p.waits(", but was declined by %s", strings.Join(result.Declined, ", "))
	default:
		p.waits(" for %s", strings.Join(result.Awaits, ", "))
	}
	return p
}

// anyProgress asks each protocol for an ID. Agora comes last, because it also takes an ID without its proposer.
func (f finder) anyProgress(ctx context.Context, id string) (progress, error) {
	if shortid.IsULID(id) { // the other two refuse any other ID as malformed
		for _, protocol := range []string{protocolACP, deliberatic.Name} {
			if p, err := f.progressIn(ctx, protocol, id); client.CodeOf(err) != machine.CodeNotFound {
				return p, err
			}
		}
	}
	p, err := f.progressIn(ctx, protocolAgora, id)
	if client.CodeOf(err) == machine.CodeMalformed {
		err = &client.Error{Code: machine.CodeNotFound, Message: "no decision can have this ID"}
	}
	return p, err
}

func (f finder) progressIn(ctx context.Context, protocol, id string) (progress, error) {
	p := progress{protocol: protocol, subject: id, answers: map[string]string{}}
	switch protocol {
	case protocolAgora:
		v, err := client.Query(ctx, f.client, agora.QueryGet, agora.GetParams{RoundID: id}, f.options...)
		p.readVote(v)
		return p, err
	case protocolACP:
		v, err := client.Query(ctx, f.client, acp.QueryGet, acp.GetParams{ProposalID: id}, f.options...)
		p.readProposal(v)
		return p, err
	}
	v, err := client.Query(ctx, f.client, deliberatic.QueryGet, deliberatic.RoundParams{Round: id}, f.options...)
	p.readRound(v)
	return p, err
}

func (p *progress) readVote(v agora.View) {
	p.subject, p.command, p.vetoers = v.RoundID, "deliberd agora get", v.Proposal.Vetoers
	for _, answer := range agoraAnswers(v) {
		p.answers[answer.By] = answer.Answer
	}
	yes := uint64(max(0, int(v.Tally.YesWeight)-len(v.Uncounted))) // a round with approvals has no weights
	switch {
	case v.Resolution != nil && (p.answers[v.ProposerID] == "veto" || p.answers[v.ProposerID] == "withdrawal"):
		p.ended("withdrawn by "+v.ProposerID, v.Approval)
	case v.Resolution != nil:
		p.ended(string(v.Resolution.Outcome), v.Approval)
	case v.Panel != nil:
		p.waits(", with %d of %d approvals; it needs %s", yes, yes+v.Panel.Missing, missingText(v.Panel))
	case v.Proposal.Approvals > 0:
		p.waits(", with %d of %d approvals", yes, v.Proposal.Approvals)
	case v.Decidable:
		p.waits(" for `deliberd agora evaluate %s`", agentcall.Quote(v.RoundID))
	default:
		p.waits(", with %d of %d votes", v.Tally.VotesCast, v.VotesNeeded)
	}
}

func (p *progress) readProposal(v acp.View) {
	p.command = "deliberd acp get"
	for _, answer := range acpAnswers(v) {
		p.answers[answer.By] = answer.Answer
	}
	switch {
	case v.Status == acp.Escalated:
		p.waits(" for a person to decide")
	case v.Resolution != nil:
		var record *machine.Approval
		if n := len(v.Decisions); n > 0 {
			record = v.Decisions[n-1].Approval
		}
		p.ended(string(v.Resolution.Outcome), record)
	case len(v.WaitsFor) > 0:
		p.waits(" for %s", strings.Join(v.WaitsFor, ", "))
	default:
		p.waits(", with %d of %d responses", len(v.Responses), v.Quorum)
	}
}

func (p *progress) readRound(v deliberatic.View) {
	p.command = "deliberd round show"
	if v.Round == nil || v.State == nil {
		p.Status, p.Summary = statusUnknown, "cannot be read"
		return
	}
	confirmations := 0
	for _, m := range v.Members {
		switch {
		case m == nil:
		case m.Vote != nil && m.Vote.Accept:
			p.answers[m.Agent] = "confirmed the winner"
			confirmations++
		case m.Vote != nil:
			p.answers[m.Agent] = "rejected the winner"
		case m.Acted:
			p.answers[m.Agent] = "argued"
		}
	}
	switch phase := v.State.Phase; {
	case phase == deliberatic.PhaseVerdict && v.Verdict != nil:
		outcome := "the verdict is " + cli.Line(string(v.Verdict.Answer), 80)
		if string(v.Verdict.Answer) == `"allow"` {
			outcome = statusApproved
		}
		p.ended(outcome, v.State.Approval)
	case phase.Ended():
		p.ended("no verdict", v.State.Approval)
	case phase == deliberatic.PhaseReview:
		p.waits(" for a person to review it")
	case phase == deliberatic.PhaseCollecting:
		p.waits(" for the positions of %s; each participant then answers again, to confirm the winner",
			strings.Join(v.Waiting, ", "))
	case confirmations >= deliberatic.TwoThirdsOf(len(v.Round.Participants)):
		p.waits(", with enough confirmations of its winner, for the end of the phase %s", phase)
	default:
		p.waits(", with %d of %d confirmations of its winner; a participant confirms by answering again",
			confirmations, deliberatic.TwoThirdsOf(len(v.Round.Participants)))
	}
}
