package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
)

// proposal plays ACP appendix C.2: an expert outweighs a junior agent.
func (s *stage) proposal(ctx context.Context) error {
	s.say("\nACP proposal: deploy the storage migration")
	submitted, _, err := client.Do(ctx, s.clients["eve"], acp.KindSubmit, acp.SubmitBody{
		Type: acp.ProposalType, Domain: domain, Quorum: 2, Payload: json.RawMessage(`{"action":"deploy","service":"storage"}`), ExpiresInMS: 300_000,
	})
	if err != nil {
		return err
	}
	for _, r := range []struct {
		who        string
		response   acp.ResponseType
		confidence string
		reason     string
	}{{"ada", acp.Challenge, "0.9", "no rollback was rehearsed"}, {"ben", acp.Endorse, "0.6", "tests are green"}} {
		confidence, err := acp.ParseDecimal(r.confidence)
		if err != nil {
			return err
		}
		body := acp.RespondBody{ProposalID: submitted.ProposalID, ResponseType: r.response, Confidence: confidence, Reason: r.reason}
		if _, _, err := client.Do(ctx, s.clients[r.who], acp.KindRespond, body); err != nil {
			return err
		}
		s.say("  %s: %s (%s)", r.who, r.response, r.reason)
	}
	var view acp.View
	agree, err := s.everywhere(ctx, s.clients["eve"].Me(), string(acp.QueryGet), acp.GetParams{ProposalID: submitted.ProposalID}, &view)
	if err != nil {
		return err
	}
	r := view.Resolution
	if r == nil {
		return fmt.Errorf("proposal %s is %s after two responses", view.ProposalID, view.Status)
	}
	s.report.ACP = ACPReport{ProposalID: view.ProposalID, Outcome: string(r.Outcome), Trigger: string(r.Trigger), NodesAgree: agree}
	s.report.ACP.VotesFor, _ = strconv.ParseFloat(view.Tally.VotesFor, 64)
	s.report.ACP.VotesAgainst, _ = strconv.ParseFloat(view.Tally.VotesAgainst, 64)
	s.say("  %s by %s: weighted by authority and trust, %s for, %s against", r.Outcome, r.Trigger, r.VotesFor, r.VotesAgainst)
	s.say("  all nodes agree: %v", agree)
	return nil
}

// vote plays the first example of the Agora README.
func (s *stage) vote(ctx context.Context) error {
	s.say("\nAgora round: deploy checkout-api 4.2.0, two thirds must vote")
	var round agora.Result
	_, err := s.do(ctx, "ada", string(agora.KindPropose), agora.ProposeBody{
		Action: json.RawMessage(`{"type":"deploy","service":"checkout-api","version":"4.2.0"}`),
		Voters: []string{"ada", "ben", "cyd"}, Quorum: agora.Rational(2, 3)}, &round)
	if err != nil {
		return err
	}
	for _, who := range []string{"ada", "ben"} {
		if _, err := s.do(ctx, who, string(agora.KindVote), agora.VoteBody{RoundID: round.RoundID, Choice: agora.Yes}, nil); err != nil {
			return err
		}
		s.say("  %s: yes", who)
	}
	if _, err := s.do(ctx, "ada", string(agora.KindEvaluate), agora.EvaluateBody{RoundID: round.RoundID}, nil); err != nil {
		return err
	}
	var view agora.View
	agree, err := s.everywhere(ctx, s.clients["eve"].Me(), string(agora.QueryGet), agora.GetParams{RoundID: round.RoundID}, &view)
	if err != nil {
		return err
	}
	if view.Resolution == nil {
		return fmt.Errorf("%s is still pending", view.RoundID)
	}
	s.report.Agora = AgoraReport{RoundID: view.RoundID, Outcome: string(view.Resolution.Outcome), Yes: view.Tally.YesWeight, No: view.Tally.NoWeight, NodesAgree: agree}
	s.say("  %s: %g yes, %g no", s.report.Agora.Outcome, view.Tally.YesWeight, view.Tally.NoWeight)
	s.say("  all nodes agree: %v", agree)
	return nil
}

// everywhere asks every node the same as one principal, linearizably, and decodes
// the first answer into out; agree is whether all answers are equal.
func (s *stage) everywhere(ctx context.Context, as *client.Identity, query string, params, out any) (agree bool, err error) {
	agree = true
	var first json.RawMessage
	for _, url := range s.urls {
		c, err := client.New([]string{url}, client.As(as))
		if err != nil {
			return false, err
		}
		var raw json.RawMessage
		if err := c.Query(ctx, query, params, &raw); err != nil {
			return false, fmt.Errorf("%s at %s: %w", query, url, err)
		}
		if first == nil {
			first = raw
		}
		agree = agree && string(first) == string(raw)
	}
	return agree, json.Unmarshal(first, out)
}
