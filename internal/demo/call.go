package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// The tool call of the opening: an agent wants to refund an order.
const (
	requester   = "dee"
	callServer  = "shop"
	callTool    = "refund"
	askedEuros  = 40
	forgedEuros = 4000
)

const callPolicy = `server: %s
rules:
  - tools: [%s]
    agora: {voters: [%s], approvals: 2}
otherwise: deny
`

func refundArguments(euros int) object { return object{"order": 1042, "euros": euros} }

// refundHash is how a record of approval names the refund of this amount.
func refundHash(euros int) (string, error) {
	call := object{"server": callServer, "tool": callTool, "arguments": refundArguments(euros)}
	return approval.HashOf(canon.MustMarshal(call))
}

// opening plays a call that two people approve, a node that forges the record, and an
// offline verification of the true one.
func (s *stage) opening(ctx context.Context) error {
	approvers, err := CastApprovers(ctx, s.cluster, s.members)
	if err != nil {
		return err
	}
	decision, err := s.call(ctx, approvers)
	if err != nil {
		return fmt.Errorf("the call: %w", err)
	}
	if err := s.cheat(ctx, decision); err != nil {
		return fmt.Errorf("the forgery: %w", err)
	}
	if err := s.verify(decision.Proof.Encode(), approvers); err != nil {
		return fmt.Errorf("the proof: %w", err)
	}
	return nil
}

// call sends the refund through a gate, as the hook and deliberd exec do with theirs.
func (s *stage) call(ctx context.Context, approvers []string) (*gate.Decision, error) {
	audit, err := gate.OpenAudit(os.DevNull)
	if err != nil {
		return nil, err
	}
	defer audit.Close()
	g, err := s.newGate(audit, approvers)
	if err != nil {
		return nil, err
	}
	s.say("\nAn agent proposes, and two people decide")
	s.say("  the agent %s wants to refund %d euros; the call is held until two people approve it", requester, askedEuros)

	ctx, fail := context.WithCancel(ctx)
	defer fail()
	var asked bool
	var unanswered error
	waiting := func(notice string) {
		if asked {
			return
		}
		asked = true
		if unanswered = s.approve(ctx, notice, approvers); unanswered != nil {
			fail()
		}
	}
	var decision *gate.Decision
	release := func(approvals []*gate.Decision) gate.Ending {
		decision = approvals[0]
		return takeover.Ran
	}
	arguments := refundArguments(askedEuros)
	parts := []agentcall.Part{agentcall.OfArguments(canon.MustMarshal(arguments))}
	err = g.Guard(ctx, agentcall.Call{Tool: callTool, Arguments: arguments, Parts: parts}, waiting, release)
	if err != nil {
		return nil, errors.Join(unanswered, err)
	}
	s.say("  the call is released")
	s.report.Call = &CallReport{
		RoundID: decision.Subject, Requester: requester, ApprovedBy: decision.ApprovedBy,
		Server: callServer, Tool: callTool, Arguments: arguments,
	}
	return decision, nil
}

func (s *stage) newGate(audit *gate.Audit, approvers []string) (*gate.Gate, error) {
	rules, err := policy.Parse(fmt.Appendf(nil, callPolicy, callServer, callTool, strings.Join(approvers, ", ")))
	if err != nil {
		return nil, err
	}
	proposer, err := client.New(s.urls, client.As(s.members[requester]), client.Proven(), client.WithPatience(time.Minute))
	if err != nil {
		return nil, err
	}
	return gate.New(gate.Config{Policy: rules, Client: proposer, Audit: audit})
}

// approve has each person find the call in their inbox and vote for it. The gate's notice begins with its ID.
func (s *stage) approve(ctx context.Context, notice string, approvers []string) error {
	for i, name := range approvers {
		person, err := client.New(s.urls, client.As(s.members[name]), client.WithPatience(time.Minute))
		if err != nil {
			return err
		}
		inbox, _, err := person.Inbox(ctx, 0, "")
		if err != nil {
			return fmt.Errorf("read the inbox of %s: %w", name, err)
		}
		at := slices.IndexFunc(inbox, func(ask client.Ask) bool { return strings.HasPrefix(notice, ask.Subject) })
		if at < 0 {
			return fmt.Errorf("the call is not in the inbox of %s", name)
		}
		vote := agora.VoteBody{RoundID: inbox[at].Subject, Choice: agora.Yes}
		if _, _, err := client.Do(ctx, person, agora.KindVote, vote); err != nil {
			return fmt.Errorf("vote as %s: %w", name, err)
		}
		s.say("  %s approves (%d of %d)", name, i+1, len(approvers))
	}
	return nil
}
