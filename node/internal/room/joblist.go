package room

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// job is what people see as one piece of work. Each of its places is a need of the protocol. A need
// cannot be changed, so a correction withdraws the job's needs and publishes others. Its id changes
// too, so that nobody's answer to one description is taken as an answer to another.
type job struct {
	coalitionstart.Job
	id      string
	late    bool       // it was described after the first plan
	event   *Slot      // of a shift: the event's time when the job got its own
	needs   []*need    // all that it has ever had
	pending []*vacancy // places whose needs are still to be published
}

// vacancy is a place that the owner has asked for.
type vacancy struct {
	needID   string
	job      *job
	corrects *need // nil: it is a further place
}

const statusRemoved = "removed"

// current reports whether a need is neither replaced nor withdrawn.
func (n *need) current() bool { return n.successor == nil && !n.withdrawn }

func (j *job) places() []*need {
	return slices.DeleteFunc(slices.Clone(j.needs), func(n *need) bool { return !n.current() })
}

// slot is the job's own time; nil if it has none.
func (j *job) slot() *Slot {
	if j.Time == nil {
		return nil
	}
	return new(slotAt(*j.Time))
}

func (h *history) jobTimes() (times []Slot) {
	for _, j := range h.jobs {
		if slot := j.slot(); slot != nil {
			times = append(times, *slot)
		}
	}
	return times
}

func (j *job) visibleTo(m *member) bool { return len(j.needs) == 0 || m.sees(j.needs[0].event) }

func (h *history) job(id string) *job {
	if i := slices.IndexFunc(h.jobs, func(j *job) bool { return j.id == id }); i >= 0 {
		return h.jobs[i]
	}
	return nil
}

// jobLike is the public job that differs from a description at most in its number of places.
func (h *history) jobLike(d coalitionstart.Job) *job {
	if i := slices.IndexFunc(h.jobs, func(j *job) bool { return j.visibleTo(anybody) && j.SameWork(d) }); i >= 0 {
		return h.jobs[i]
	}
	return nil
}

// jobless reports whether the room has nothing to plan but its time.
func (s *snapshot) jobless() bool {
	listed := s.settings.JobsListed || len(s.needs) > 0
	return listed && !slices.ContainsFunc(s.jobs, func(j *job) bool { return !j.Everybody })
}

// noteJob applies the owner's description of a new job, a correction or a removal.
func (s *snapshot) noteJob(e *event, d *document) {
	j := s.job(d.For)
	switch {
	case j != nil && d.Status == statusRemoved:
		j.withdraw()
		s.jobs = slices.DeleteFunc(s.jobs, func(other *job) bool { return other == j })
		return
	case d.Choose != "" && d.Choose != s.when: // a shift was to follow the event, which has moved again
		return
	case d.Work == nil || j == nil && (d.For != "" || s.jobLike(*d.Work) != nil):
		return
	case j == nil:
		j = &job{Job: *d.Work, id: e.id}
		s.jobs = append(s.jobs, j)
	}
	kept := j.places()
	slices.SortStableFunc(kept, func(a, b *need) int { return s.claim(b) - s.claim(a) })
	var corrected []*need
	if !j.SameWork(*d.Work) {
		if !j.SameTime(*d.Work) {
			j.event = s.slot(d.Choose)
		}
		j.withdraw()
		j.id, corrected, kept = e.id, kept, nil
	}
	j.Job, j.pending, j.late = *d.Work, nil, s.planned()
	s.attach(j)
	j.Places = min(max(j.Places, 0), coalitionstart.MaxPlaces)
	for _, n := range kept[min(len(kept), j.Places):] {
		n.withdrawn = true
	}
	for i := len(kept); i < j.Places; i++ {
		sum := sha256.Sum256(fmt.Append(nil, "place ", e.id, i))
		v := &vacancy{needID: ulidOf(e.id, sum[:]), job: j}
		if i < len(corrected) {
			v.corrects = corrected[i]
		}
		j.pending = append(j.pending, v)
		s.vacancies[v.needID] = v
	}
}

func (j *job) withdraw() {
	for _, n := range j.places() {
		n.withdrawn = true
	}
	j.pending = nil
}

// claim orders a job's places by how much would be lost if they were withdrawn.
func (s *snapshot) claim(n *need) int {
	holder := s.member(n.planned)
	switch {
	case n.finished:
		return 3
	case s.taker(n) != nil:
		return 2
	case holder != nil && !holder.out() && n.wishes[holder.id] != wishRefuse:
		return 1
	}
	return 0
}

// file gives a new need its job, and what people have already said about that job.
func (s *snapshot) file(n *need) {
	switch v := s.vacancies[n.NeedID]; {
	case n.predecessor != nil:
		n.job = n.predecessor.job
	case v == nil:
		n.job = &job{Job: coalitionstart.Job{Title: n.Description, Places: 1}, id: n.NeedID}
		s.jobs = append(s.jobs, n.job)
	default:
		n.job, n.withdrawn = v.job, !slices.Contains(v.job.pending, v)
		v.job.pending = slices.DeleteFunc(v.job.pending, func(other *vacancy) bool { return other == v })
		if v.corrects != nil {
			maps.Copy(n.wishes, v.corrects.wishes)
			n.planned, n.inherited = v.corrects.planned, true
		} else if others := v.job.places(); len(others) > 0 {
			maps.Copy(n.wishes, others[0].wishes)
			maps.DeleteFunc(n.wishes, func(_, wish string) bool { return wish != wishRefuse && wish != wishAny })
		}
	}
	n.job.needs = append(n.job.needs, n)
}

func (r *room) needFor(v *vacancy) coalition.Need {
	need := r.newNeed(v.job.Title)
	need.NeedID = v.needID
	if slot := v.job.slot(); slot != nil {
		need.Requirements = []string{"at " + slot.Label}
		if slot.ends().After(instant(slot.Start)) {
			need.Window = coalition.Window{Start: stamp(instant(slot.Start)), End: stamp(slot.ends())}
		}
	}
	return need
}

// publishPlaces publishes the needs that the request which asked for them has not.
func (a *agenda) publishPlaces() {
	for _, j := range a.jobs {
		for _, v := range j.pending {
			if key := "need/" + v.needID; !a.taken(key) {
				a.hostStep(key, coalition.TypeNeed, everybody, a.needFor(v))
				break // one at a time, so that a job's places keep their order
			}
		}
	}
}

// fillPlaces publishes a job's missing needs, in order.
func (r *room) fillPlaces(ctx context.Context, j *job) error {
	for _, v := range j.pending {
		if err := r.publishNeed(ctx, r.needFor(v)); err != nil {
			return err
		}
	}
	return nil
}

// taker is the first person who has signed up for a need; nil if nobody has.
func (s *snapshot) taker(n *need) *member {
	for _, m := range s.members {
		if n.wantedBy(m.id) && !m.out() && !s.waitsOutside(m, n) {
			return m
		}
	}
	return nil
}

// hasOtherPlace reports whether a seat has, or has signed up for, a place that rules this one out.
func (s *snapshot) hasOtherPlace(n *need, seat string) bool {
	asked := n.wantedBy(seat) || n.meantFor == seat
	return !asked && slices.ContainsFunc(s.needs, func(other *need) bool {
		return other != n && other.current() && (other.wantedBy(seat) || s.holder(other) == seat) && other.job.overlaps(n.job)
	})
}

// placesFor lists the places of a job that a person can sign up for, the best first: their own, the
// open ones, and those that a plan gives to somebody who has neither asked for them nor agreed.
func (s *snapshot) placesFor(m *member, j *job) []*need {
	var open, proposed []*need
	for _, n := range j.places() {
		switch holder := s.member(s.holder(n)); {
		case holder == m || n.wantedBy(m.id):
			return []*need{n}
		case s.taker(n) != nil:
		case holder == nil:
			open = append(open, n)
		case m.latecomer:
		case s.tasks.byID[n.NeedID].Status == lifecycle.StatusProposed && !holder.terms.has(n):
			proposed = append(proposed, n)
		}
	}
	return append(open, proposed...)
}
