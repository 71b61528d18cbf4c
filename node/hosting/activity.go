package hosting

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/machine"
)

// What the host saw agents do: "Tool activity" of the protocol. It is built from public
// facts only, and never changes the outcome of the message that it is about.

// recordTime bounds how long recording holds up an acknowledgement.
const recordTime = 2 * time.Second

// activityQuota bounds what this node records in one Coalition.
var activityQuota = machine.Quota{Actions: 1200, Bytes: 1}

// screened replaces each line of an activity that a core policy objects to.
func screened(activity coalition.Tool) coalition.Tool {
	for _, line := range []*string{&activity.Args, &activity.Result} {
		if *line != "" && steward.Core().ReviewQuery(*line, nil).Action != steward.Allow {
			*line = "withheld"
		}
	}
	activity.Refs = append([]string{}, activity.Refs...)
	return activity
}

// watched reports whether a Coalition's activity is recorded, and whether a participant's seat is hosted.
func (s *Service) watched(id, participant string) (watched, hosted bool) {
	var seats []host.HostedSeat
	_ = s.cfg.Read(func(r host.Reader) (err error) { // the message's own path reports a broken store
		seats, err = r.HostedSeats(id)
		return err
	})
	return s.cfg.ToolActivity || len(seats) > 0, slices.ContainsFunc(seats, func(h host.HostedSeat) bool { return h.Participant == participant })
}

// noticed records what follows from the judgement of a new message. refused is nil if it was accepted.
func (s *Service) noticed(ctx context.Context, m coalition.Message, refused *coalition.Refusal, begun time.Time) {
	activity, ok := activityOf(m, refused)
	if !ok {
		return
	}
	// The MCP server records a hosted seat's calls itself.
	if watched, hosted := s.watched(m.CoalitionID, m.OnBehalfOf); !watched || hosted && activity.Agent == "a2a" || !s.mayRecord(m.CoalitionID) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recordTime)
	defer cancel()
	activity.Status, activity.MS = "done", uint64(time.Since(begun).Milliseconds())
	s.Record(ctx, m.CoalitionID, activity)
}

// said acknowledges an event of the host's, and records its review.
func (s *Service) said(ctx context.Context, id, event string, begun time.Time) (a2a.Answer, error) {
	answer, err := s.acknowledge(ctx, id, coalition.HostParticipant, event)
	if m, unread := coalition.Stored(answer.Event); err == nil && unread == nil {
		s.noticed(ctx, m, nil, begun)
	}
	return answer, err
}

// stopped records that a policy has refused an event of the host's that was meant for all.
func (s *Service) stopped(ctx context.Context, id string, e a2a.Event, why *coalition.Refusal, begun time.Time) {
	if e.Scope != nil {
		s.noticed(ctx, coalition.Message{Envelope: coalition.Envelope{CoalitionID: id, Type: e.Type, Scope: *e.Scope}}, why, begun)
	}
}

// workTypes are the messages by which an agent moves a task or a decision on.
var workTypes = []coalition.Type{coalition.TypeOffer, coalition.TypeSay, coalition.TypeDecide, coalition.TypeCommit, coalition.TypeRipple, coalition.TypeDone}

// activityOf names the sender of a message only if all may see the message, or if it is a round of a comparison.
func activityOf(m coalition.Message, refused *coalition.Refusal) (coalition.Tool, bool) {
	name, public := strings.TrimPrefix(string(m.Type), "coalition."), m.Scope.Audience == coalition.Everybody
	review := coalition.Tool{Seat: coalition.HostParticipant, Agent: "steward", Tool: "steward:review", Args: name, Result: "passed"}
	switch match, isMatch := m.Body().(coalition.Match); {
	case m.Type == coalition.TypeTool:
	case refused != nil:
		review.Result = "stopped by " + refused.Detail.PolicyID
		return review, public && refused.Detail.PolicyID != ""
	case m.Type == coalition.TypePropose, m.Type == coalition.TypeTension:
		review.Refs = []string{m.EventID}
		return review, public
	case isMatch:
		return coalition.Tool{Seat: m.OnBehalfOf, Agent: "vault", Tool: "psi:compare", Args: match.Round, Result: "relayed"}, true
	case slices.Contains(workTypes, m.Type):
		return coalition.Tool{Seat: m.OnBehalfOf, Agent: "a2a", Tool: "a2a:" + name, Result: "accepted", Refs: []string{m.EventID}}, public
	}
	return coalition.Tool{}, false
}

func (s *Service) mayRecord(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	used, _ := s.recorded.Get(id)
	wait := used.Charge(activityQuota, 0, api.SteadyNow())
	s.recorded.Add(id, used)
	return wait == 0
}
