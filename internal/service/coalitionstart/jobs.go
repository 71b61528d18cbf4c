package coalitionstart

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// The limits of a room's jobs and of its place.
const (
	MaxJobs   = 24
	MaxPlaces = 48  // of all jobs together
	MaxPlace  = 200 // characters
)

// Job is something to be done, as its author describes it.
type Job struct {
	Title     string `json:"title"`
	Places    int    `json:"places,omitempty"`    // how many people do it; 0 means 1
	Everybody bool   `json:"everybody,omitempty"` // it is asked of all who come, and has no places
	Time      *Time  `json:"time,omitempty"`      // its own, if that is not the event's
}

// Check returns the job in its normal form, in which Places is 0 only for everybody's job.
func (j Job) Check(now time.Time) (_ Job, err error) {
	if j.Title, err = line("title", j.Title, MaxNeed); err != nil {
		return j, err
	}
	switch {
	case j.Places < 0 || j.Places > MaxPlaces:
		return j, machine.Refuse(machine.CodeOutOfRange, "correct the number", "a job has 1 to %d places", MaxPlaces)
	case j.Everybody && j.Places > 0:
		return j, machine.Refuse(machine.CodeMalformed, "leave one out", "a job has either places or everybody")
	case !j.Everybody:
		j.Places = max(1, j.Places)
	}
	if j.Time != nil {
		times, err := CheckTimes([]Time{*j.Time}, now)
		if err != nil {
			return j, err
		}
		j.Time = &times[0]
	}
	return j, nil
}

// SameWork reports whether two checked jobs differ at most in their number of places.
func (j Job) SameWork(other Job) bool {
	return j.Title == other.Title && j.Everybody == other.Everybody && j.SameTime(other)
}

// SameTime reports whether two checked jobs have the same time, or both have none.
func (j Job) SameTime(other Job) bool {
	a, b := j.Time, other.Time
	if a == nil || b == nil {
		return a == b
	}
	return a.AllDay == b.AllDay && a.starts().Equal(b.starts()) && a.Ends().Equal(b.Ends())
}

// checkJobs turns a job that is listed several times into one with more places.
func checkJobs(given []Job, now time.Time) ([]Job, error) {
	jobs := []Job{}
	for _, job := range given {
		job, err := job.Check(now)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(jobs, job.SameWork); i >= 0 {
			jobs[i].Places += job.Places
		} else {
			jobs = append(jobs, job)
		}
		if err := CheckJobCount(jobs); err != nil {
			return nil, err
		}
	}
	return jobs, nil
}

// CheckJobCount refuses more jobs or places than one room takes.
func CheckJobCount(jobs []Job) error {
	places := 0
	for _, job := range jobs {
		places += job.Places
	}
	if len(jobs) > MaxJobs || places > MaxPlaces {
		return machine.Refuse(machine.CodeOutOfRange, "start another room for the rest",
			"a room has at most %d jobs, with %d places in all", MaxJobs, MaxPlaces)
	}
	return nil
}

// CheckPlace returns the place of an event on one line. It may be empty.
func CheckPlace(place string) (string, error) {
	if strings.TrimSpace(place) == "" {
		return "", nil
	}
	return line("place", place, MaxPlace)
}
