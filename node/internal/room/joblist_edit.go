package room

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/machine"
)

// editJobs adds, corrects or removes a job.
func (c *caller) editJobs(ctx context.Context, in NewJobRequest) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	titleOnly := in == NewJobRequest{Title: in.Title}
	old := c.job(in.JobID)
	if (in.JobID != "" || in.Remove) && (old == nil || !old.visibleTo(anybody)) {
		return nil, noSuchJob(in.JobID)
	}
	if in.Remove {
		return c.removeJob(ctx, old)
	}
	work, err := coalitionstart.Job{Title: in.Title, Places: in.Places, Everybody: in.Everybody, Time: in.Time}.Check(c.now)
	if err != nil {
		return nil, err
	}
	if same := c.jobLike(work); same != nil && titleOnly {
		return same.response(), nil
	}
	if err := c.checkJobFits(old, work); err != nil {
		return nil, err
	}
	return c.describeJob(ctx, in.JobID, work)
}

func noSuchJob(id string) error {
	return machine.Refuse(machine.CodeNotFound, "look at the room's jobs again; nothing was stored",
		"there is no job %.64q; it may have been changed or removed", id)
}

var errJobDone = notOpen("add another job instead", "somebody has already done this job")

// finishedPlaces leaves out bookings, which the room can cancel.
func (j *job) finishedPlaces() int {
	return len(slices.DeleteFunc(j.places(), func(n *need) bool {
		return !n.finished || strings.HasPrefix(n.committer, kindDevice+"-")
	}))
}

func (c *caller) removeJob(ctx context.Context, j *job) (NewJob, error) {
	if j.finishedPlaces() > 0 {
		return NewJob{}, errJobDone
	}
	_, err := c.state(ctx, everybody, document{Describe: 1, For: j.id, Status: statusRemoved})
	return NewJob{JobID: j.id}, err
}

// checkJobFits checks a job against the others. old is the job that it corrects, or nil.
func (s *snapshot) checkJobFits(old *job, work coalitionstart.Job) error {
	if same := s.jobLike(work); same != nil && same != old {
		return notOpen("change that job's number of people instead", "the room already has the job “%s”", work.Title)
	}
	if old != nil && old.finishedPlaces() > 0 && (!old.SameWork(work) || work.Places < old.finishedPlaces()) {
		return errJobDone
	}
	all := []coalitionstart.Job{work}
	for _, j := range s.jobs {
		if j != old {
			all = append(all, j.Job)
		}
	}
	return coalitionstart.CheckJobCount(all)
}

// describeJob sends the owner's description of a job, and returns once the job has its needs.
func (r *room) describeJob(ctx context.Context, id string, work coalitionstart.Job) (NewJob, error) {
	_, err := r.submit(ctx, r.owner(), newID(), everybody, document{Describe: 1, For: id, Work: &work}.observe())
	if err != nil {
		return NewJob{}, r.explained(err)
	}
	if r, err = r.reload(ctx); err != nil {
		return NewJob{}, err
	}
	j := r.jobLike(work)
	if j == nil {
		return NewJob{}, noSuchJob(id)
	}
	return j.response(), r.fillPlaces(ctx, j)
}

func (j *job) response() NewJob {
	out := NewJob{JobID: j.id}
	if places := j.places(); len(places) > 0 {
		out.NeedID = places[0].NeedID
	} else if len(j.pending) > 0 {
		out.NeedID = j.pending[0].needID
	}
	return out
}

func (r *room) publishNeed(ctx context.Context, need coalition.Need) error {
	message := &host.Originate{Coalition: r.id, Type: coalition.TypeNeed, Scope: &everybody, Payload: canon.MustMarshal(need)}
	_, err := r.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: r.id, Key: "need/" + need.NeedID, Originate: message})
	return r.explained(err)
}
