package room

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// proposal is a set of plans for the same needs.
type proposal struct {
	coalition.Propose
	*event
	basis     uint64 // length of the log that it was made from
	deciders  int
	disclosed map[string]bool // seats that have told the room their part
}

// setName carries a proposal's basis, so that what people said while it was being made is not lost.
const setName = "after-%d"

// refusal is an allocation that somebody has refused for one time of the event.
type refusal struct {
	by   *member
	when string
	allocation
}

func (s *snapshot) noteProposal(e *event, body coalition.Propose) {
	p := &proposal{body, e, e.seq, len(s.charter.Deciders), map[string]bool{}}
	if _, err := fmt.Sscanf(body.ProposalSetID, setName, &p.basis); err != nil {
		s.adopt(p)
	}
	for _, m := range s.members {
		p.disclosed[m.id] = m.discloses
	}
	s.proposals, s.failure = append(s.proposals, p), ""
	for _, plan := range slices.Backward(body.Plans) {
		for _, a := range plan.Assignments {
			n := s.need(a.TaskID)
			n.proposal, n.planned, n.reconsidered = p, a.Assignee, false
		}
	}
}

// adopt takes a proposal of release 7a5c163, which planned for silent people too. It stands, unless a
// leader of that release has overlooked what people stated at an upgraded node.
func (s *snapshot) adopt(p *proposal) {
	silent := slices.ContainsFunc(s.people(), func(m *member) bool { return !m.replied() })
	if s.wished || s.retimed || s.settings.Stated && silent {
		p.basis = 0
	} else {
		s.closeBrief()
	}
}

// noteRefusal records all plans of the refused plan's proposal, since the refusal closes them all.
func (s *snapshot) noteRefusal(m *member, planID string) {
	whole := allocation{}
	var refused []coalition.Plan
	for _, n := range s.needs {
		if n.wishes[n.planned] != wishRefuse {
			whole[n.NeedID] = n.planned
		}
		if n.proposal != nil && slices.ContainsFunc(n.proposal.Plans, func(p coalition.Plan) bool { return p.PlanID == planID }) {
			refused = n.proposal.Plans
		}
	}
	for _, plan := range refused {
		s.refusals = append(s.refusals, refusal{m, s.when, whole.with(plan)})
	}
	for _, n := range s.needs {
		n.dropRequests()
	}
}

func (s *snapshot) stands(r refusal) bool { return !r.by.out() && r.when == s.when }

func (s *snapshot) wasRefused(whole allocation) bool {
	return slices.ContainsFunc(s.refusals, func(r refusal) bool { return s.bars(r, whole) })
}

func (s *snapshot) bars(r refusal, whole allocation) bool {
	for id, seat := range whole {
		if r.allocation[id] != seat {
			return false
		}
	}
	for id, seat := range r.allocation {
		if s.need(id).wishes[seat] == wishRefuse { // the plan is now without that job
			return false
		}
	}
	return s.stands(r)
}

// withdrawRefusals forgets a member's refusals of plans that gave them a need, or with nil all of them.
func (s *snapshot) withdrawRefusals(m *member, n *need) {
	s.refusals = slices.DeleteFunc(s.refusals, func(r refusal) bool { return r.by == m && (n == nil || r.allocation[n.NeedID] == m.id) })
}

func (c *caller) reconsider(ctx context.Context, _ struct{}) (any, error) {
	return c.state(ctx, everybody, document{Reconsider: 1})
}

func (s *snapshot) isAskedAbout(seat, subject string) bool {
	return slices.ContainsFunc(s.tasks.consents[seat], func(c lifecycle.Subject) bool { return c.ID == subject })
}

// openProposals wait for their deciders, and are not about to be replaced. The oldest is first.
func (s *snapshot) openProposals() (open []*proposal) {
	proposed := s.needsIn(lifecycle.StatusProposed)
	for _, p := range s.proposals {
		own := slices.DeleteFunc(slices.Clone(proposed), func(n *need) bool { return n.proposal != p })
		if len(own) > 0 && !slices.ContainsFunc(own, s.overtaken) {
			open = append(open, p)
		}
	}
	return open
}

// holder is who has a need, or would have it by the first open plan; "" is nobody.
func (s *snapshot) holder(n *need) string {
	if t := s.tasks.byID[n.NeedID]; t.Status != lifecycle.StatusProposed {
		return t.Assignee
	}
	return n.planned
}

const (
	toolPlan    = "plan:auction"
	noteRefused = "No other plan was found. Take or give up a job, change the time, or look at the earlier plans again."
)

// plan proposes. If no plan can be made, it says so once, and waits for a change.
func (a *agenda) plan() {
	key := fmt.Sprint("plan/", len(a.proposals))
	failed := fmt.Sprint(key, "/none/", a.inputs)
	wait := a.timeToDecide()
	if wait < time.Second || a.taken(failed) || !slices.ContainsFunc(a.unplanned(), func(n *need) bool { return len(a.tasks.offers[n.NeedID]) > 0 }) {
		return
	}
	a.steps = append(a.steps, func(ctx context.Context) error {
		p := a.planner(a.now.Add(wait))
		plans, refused := p.next()
		why := "The offers allow no plan for the jobs that are left."
		if refused {
			why = noteRefused
		} else if len(plans) > 0 {
			err := a.propose(ctx, key, p, plans)
			if heldBy(err) == "" {
				return err
			}
			why = clip("The policy "+heldBy(err)+" refuses the plans.", 200)
		}
		return a.originate(ctx, failed, coalition.TypeTool, everybody, coalition.Tool{Seat: coalition.HostParticipant, Agent: "gardener", Tool: toolPlan, Result: why, Status: "failed", Refs: []string{}})
	})
}

func (r *room) propose(ctx context.Context, key string, p *planner, plans []coalition.Plan) error {
	for i := range plans { // ids ascend, so requests are listed in the same order everywhere
		plans[i].PlanID, plans[i].Revision = ulidOf(r.id, append(binary.BigEndian.AppendUint32(nil, uint32(len(r.proposals)<<4+i)), r.derive(key, i)...)), 1
		p.score(plans[i])
	}
	set := coalition.Propose{ProposalSetID: fmt.Sprintf(setName, len(r.events)), Plans: plans, DecisionDeadline: stamp(p.due)}
	message := &host.Originate{Coalition: r.id, Type: coalition.TypePropose, Sources: p.sources(plans[0]), Payload: canon.MustMarshal(set)}
	_, err := r.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: r.id, Key: key, Originate: message})
	return err
}

// disclose has each hosted seat publish its part of the open plans. The proposal
// itself shows a member only their own assignments.
func (a *agenda) disclose() {
	for _, p := range a.openProposals() {
		parts := map[string]map[string][]string{} // needs by seat and plan
		for _, plan := range p.Plans {
			for _, job := range plan.Assignments {
				if parts[job.Assignee] == nil {
					parts[job.Assignee] = map[string][]string{}
				}
				parts[job.Assignee][plan.PlanID] = append(parts[job.Assignee][plan.PlanID], job.TaskID)
			}
		}
		for seat, part := range parts {
			if m := a.member(seat); !m.left && !m.ownKeys && m.kind != kindOther {
				a.seatStep(a.idOf("part", p.id, seat), func(ctx context.Context, id string) error {
					return a.send(ctx, seat, id, p.scope, document{Part: 1, For: p.id, Plans: part}.observe())
				})
			}
		}
	}
}

// discloseAll is for a seat with its own keys, which may be offline when a plan is proposed.
func (s *snapshot) discloseAll(m *member) {
	m.discloses = true
	for _, p := range s.proposals {
		p.disclosed[m.id] = true
	}
}
