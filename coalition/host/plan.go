package host

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Planned is the answer of coalition.plan.
type Planned struct {
	Asked
	LeftOut map[string]gardener.Reason `json:"left_out"` // tasks without a place in the plans
}

// plan has the host propose who does what. Plans are made only from what every
// decider who is present may see: otherwise the host could not show them the plans.
func (s *step) plan(b Plan) (Planned, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Planned{}, err
	}
	if err := s.Work.Busy(); err != nil {
		return Planned{}, err
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return Planned{}, err
	}
	deadline := s.Now + machine.Stamp(b.DecisionMS)
	p := planner{s: s, r: r, view: view, scopes: map[string]bool{}}
	p.Deadline, p.Fairness = deadline, b.Fairness
	if bound, err := s.pack(r.Pack); err != nil {
		return Planned{}, err
	} else if bound != nil && bound.Strategy != nil {
		p.Fairness = bound.Strategy.Settings()
	}
	if err := p.collect(b.Tasks); err != nil {
		return Planned{}, err
	}
	proposal, err := gardener.Auction(p.Request)
	if err != nil {
		return Planned{}, err
	}
	s.Work.Spend(1000 + 2*len(p.Tasks)*len(p.Offers))
	if len(proposal.Plans) == 0 {
		no := machine.Refuse(CodeNoPlan, "ask for offers that every decider may see", "there is no task with an offer that can be planned").With("left_out", proposal.LeftOut)
		if s.Version >= feature.CoalitionDetails {
			no = no.With("offers", p.unusedOffers(proposal.LeftOut))
		}
		if s.Version >= feature.NamedRefusals {
			no = no.With("coalition", r.ID)
		}
		return Planned{}, no
	}
	asked, err := s.ask(r, Originate{Type: coalition.TypePropose, Sources: p.sources, Payload: payloadOf(proposal, deadline)})
	return Planned{asked, proposal.LeftOut}, err
}

// payloadOf is a proposal whose ids and revisions are missing.
func payloadOf(p gardener.Proposal, deadline machine.Stamp) []byte {
	plans := make([]map[string]any, len(p.Plans))
	for i, plan := range p.Plans {
		plans[i] = map[string]any{"assignments": plan.Assignments, "objective_scores": plan.ObjectiveScores}
	}
	return canon.MustMarshal(map[string]any{"plans": plans, "decision_deadline": time.UnixMilli(int64(deadline)).UTC().Format(time.RFC3339Nano)})
}

// planner gathers what a plan is made from.
type planner struct {
	gardener.Request
	s        *step
	r        *roomRecord
	view     *lifecycle.View
	deciders []string        // who are present
	sources  []string        // one event for each scope that was used
	scopes   map[string]bool // those of sources
	unused   []unusedOffer   // kept out of the auction
}

func (p *planner) collect(wanted []string) error {
	members, err := p.view.Members()
	if err != nil {
		return err
	}
	charter, err := p.view.Charter()
	if err != nil {
		return err
	}
	if charter == nil {
		return machine.Refuse(CodeNoPlan, "wait for the charter", "the Coalition has not begun")
	}
	p.Members = len(members)
	for _, d := range charter.Deciders {
		if m, err := p.view.Member(d); err != nil {
			return err
		} else if m != nil {
			p.deciders = append(p.deciders, d)
		}
	}
	if p.Shares, err = p.carried(); err != nil {
		return err
	}
	tasks, err := p.toPlan(wanted)
	if err != nil {
		return err
	}
	for _, t := range tasks {
		if err := p.task(t); err != nil {
			return err
		}
	}
	return nil
}

func (p *planner) toPlan(wanted []string) ([]lifecycle.Task, error) {
	if len(wanted) == 0 {
		return p.view.ToPlan("", gardener.MaxTasks)
	}
	var tasks []lifecycle.Task
	for _, id := range wanted {
		t, err := p.view.Task(id)
		if err != nil {
			return nil, err
		}
		if t == nil || t.Status != lifecycle.StatusOpen && t.Status != lifecycle.StatusNegotiating {
			return nil, machine.Refuse(machine.CodeNotFound, "coalition.get shows the tasks", "there is no open or negotiating task %s", id)
		}
		tasks = append(tasks, *t)
	}
	return tasks, nil
}

// task takes a task with the offers that count.
func (p *planner) task(t lifecycle.Task) error {
	p.Tasks = append(p.Tasks, t.ID)
	need := lifecycle.Source{From: coalition.HostParticipant, Scope: t.Scope}
	if ok, err := p.shown(need); err != nil || !ok {
		return err // without its offers the task is left out
	}
	offers, err := p.view.Offers(t.ID)
	if err != nil {
		return err
	}
	for _, o := range offers {
		from := lifecycle.Source{From: o.By, Scope: o.Scope}
		if ok, err := p.shown(from); err != nil {
			return err
		} else if !ok || !o.Counts {
			p.leaveOut(t.ID, o.By, ok)
			continue
		}
		usable, whole, err := p.usable(t, o)
		if err != nil {
			return err
		}
		if !usable {
			continue
		}
		until, err := coalition.ParseTime(o.Offer.ValidUntil)
		if err != nil {
			return corrupt("offer "+o.Offer.OfferID, err)
		}
		p.Offers = append(p.Offers, gardener.Offer{
			Participant: o.By, ID: o.Offer.OfferID, Task: t.ID, Capacity: o.Offer.Capacity, Cost: o.Offer.Cost, ValidUntil: machine.Stamp(until.UnixMilli()),
		})
		if whole {
			p.use(from, o.Event)
		}
	}
	return nil
}

// usable decides about an offer of which a policy redacts a part. As a source it would hide
// the plan from everybody. So it is none, and is planned only if its ext alone is redacted,
// which planning does not read, and it reaches everybody who sees its task.
func (p *planner) usable(t lifecycle.Task, o lifecycle.Offer) (usable, whole bool, err error) {
	if p.r.Pack == "" {
		return true, true, nil
	}
	at, err := event(p.s.Tx, p.r.ID, o.Event)
	if err != nil || len(at.Redact) == 0 {
		return true, true, err
	}
	if slices.ContainsFunc(at.Redact, func(path string) bool { return !strings.HasPrefix(path+".", "payload.ext.") }) {
		return false, false, nil
	}
	usable, err = p.view.Within(lifecycle.Event{From: coalition.HostParticipant, Scope: t.Scope}, lifecycle.Source{From: o.By, Scope: o.Scope})
	return usable, false, err
}

// shown reports whether every decider sees a source whole.
func (p *planner) shown(from lifecycle.Source) (bool, error) {
	for _, d := range p.deciders {
		if ok, err := p.view.Sees(d, from); err != nil || !ok {
			return false, err
		}
	}
	return len(p.deciders) > 0 && len(from.Scope.Redact) == 0, nil
}

// use names an event as a source unless one of the same scope is named already.
func (p *planner) use(from lifecycle.Source, event string) {
	key := string(canon.MustMarshal(from.Scope))
	if from.Scope.Audience == coalition.Self {
		key += from.From
	}
	if !p.scopes[key] {
		p.scopes[key] = true
		p.sources = append(p.sources, event)
	}
}

// carried are the minutes that everybody has taken on with earlier tasks, as
// they were offered.
func (p *planner) carried() (map[string]gardener.Share, error) {
	out := map[string]gardener.Share{}
	err := p.view.Tasks("", func(t lifecycle.Task) (bool, error) {
		if t.Assignee == "" {
			return true, nil
		}
		offers, err := p.view.Offers(t.ID)
		if err != nil {
			return false, err
		}
		for _, o := range offers {
			if o.By == t.Assignee {
				share := out[o.By]
				share.Minutes = min(share.Minutes+o.Offer.Cost.Minutes, canon.MaxInteger)
				out[o.By] = share
				break
			}
		}
		return true, nil
	})
	return out, err
}
