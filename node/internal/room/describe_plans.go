package room

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

// stuck reports whether an unplanned need waits for somebody to offer for it, while the rest of the plan goes on.
func (s *snapshot) stuck(n *need) bool {
	fresh := n.proposal == nil && len(n.offered) == 0 && slices.ContainsFunc(s.people(), func(m *member) bool { return n.predecessor != nil && !m.declines(n) })
	return s.agreed() && s.failure != noteRefused && (len(s.bids(n)) == 0 && !fresh || s.failure != "")
}

func (s *snapshot) planNotes(m *member, phase Phase, now time.Time) []string {
	notes := s.bookingNotes(now)
	if phase == Gather || phase == Brief || !s.agreed() || !s.timed(now) {
		return notes
	}
	explained := s.failure == ""
	var open []*need
	for _, n := range s.unplanned() {
		switch {
		case !m.sees(n.event):
		case len(s.bids(n)) == 0 && s.signUp:
			if s.taker(n) == nil {
				open = append(open, n)
			}
		case len(s.bids(n)) == 0:
			notes = append(notes, s.vacancyNote(n))
		case !explained:
			notes, explained = append(notes, s.failure), true
		}
	}
	if len(open) > 0 {
		notes = append(notes, openPlacesNote(s.jobs, open))
	}
	return notes
}

func (s *snapshot) vacancyNote(n *need) string {
	who := "Nobody"
	if slices.ContainsFunc(n.job.places(), func(other *need) bool { return s.holder(other) != "" }) {
		who = "Nobody else"
	}
	return fmt.Sprintf("%s has offered to do %s.", who, n.job.named())
}

// named is a job in a sentence. It has the day, since the turns of a rota share a title.
func (j *job) named() string {
	name := "“" + j.Title + "”"
	if slot := j.slot(); slot != nil {
		name += asWritten(slot.Start).Format(" on Mon 2 Jan")
	}
	return name
}

// shownHolder is a need's holder if the viewer may know them: by their commitment, or because they have disclosed their part.
func (s *snapshot) shownHolder(viewer *member, n *need) string {
	holder := s.holder(n)
	if s.tasks.byID[n.NeedID].Commitment != "" && viewer.sees(n.committed) || n.proposal.shows(viewer, holder) {
		return holder
	}
	return ""
}

func (p *proposal) shows(viewer *member, seat string) bool {
	return seat == viewer.id || p != nil && p.disclosed[seat] && viewer.sees(p.event)
}

// showPlans has the plans of the oldest open proposal, or else of the latest.
func (s *snapshot) showPlans(m *member) []Plan {
	all, shown := []Plan{}, s.openProposals()
	if len(shown) == 0 {
		shown = latest(s.proposals, 1)
	}
	if shown = slices.DeleteFunc(slices.Clone(shown), func(p *proposal) bool { return !m.sees(p.event) }); len(shown) == 0 {
		return all
	}
	first := shown[0]
	for i, p := range first.Plans {
		out := Plan{
			ID: p.PlanID, Label: planLabel(first.Plans, i), Assignments: []Assignment{}, Minutes: uint64(p.ObjectiveScores["total_minutes"]), Accepted: []string{},
			Jobs: s.showJobs(m, first, p), Parts: []string{p.PlanID},
		}
		for _, part := range shown[1:] {
			out.Parts = append(out.Parts, part.Plans[0].PlanID)
		}
		for _, a := range p.Assignments {
			if o := s.offerOf(a.Assignee, a.TaskID); a.Assignee == m.id {
				out.Assignments = append(out.Assignments, Assignment{a.TaskID, a.Assignee, cmp.Or(o, new(lifecycle.Offer)).Offer.Cost.Minutes})
			}
		}
		for _, e := range s.events[first.seq:] {
			if d, ok := e.body.(coalition.Decide); ok && d.Consent && d.Subject.ID == p.PlanID && m.sees(e) {
				out.Accepted = append(out.Accepted, e.from)
			}
		}
		out.Chosen = len(out.Accepted) >= first.deciders
		all = append(all, out)
	}
	return all
}

// showJobs is who would do what with one plan of a proposal, together with the other open and agreed plans.
func (s *snapshot) showJobs(m *member, of *proposal, plan coalition.Plan) []Job {
	jobs, proposed := []Job{}, allocation{}.with(plan)
	for _, n := range s.needs {
		switch seat := proposed[n.NeedID]; {
		case !m.sees(n.event) || !n.current() || s.holder(n) == "":
		case seat == "" || seat == s.holder(n):
			jobs = append(jobs, Job{n.NeedID, s.shownHolder(m, n)})
		case of.shows(m, seat):
			jobs = append(jobs, Job{n.NeedID, seat})
		default:
			jobs = append(jobs, Job{NeedID: n.NeedID})
		}
	}
	return jobs
}

// planLabel names a plan by a score in which it beats the first.
func planLabel(plans []coalition.Plan, i int) string {
	label := fmt.Sprintf("Plan %c", 'A'+i%26)
	for _, better := range [][2]string{{"max_share_ratio", "more even"}, {"total_minutes", "less time"}, {"total_effort", "less effort"}} {
		if plans[i].ObjectiveScores[better[0]] < plans[0].ObjectiveScores[better[0]] {
			return label + ": " + better[1]
		}
	}
	return label
}
