package room

import (
	"maps"
	"slices"
)

// diary remembers all that has ever had a time, and for whom, by the job's id. Importing a calendar file deletes
// nothing, so a later file must name each entry that no longer applies, whichever device saved the earlier one.
type diary map[string]*diaryEntry

// Dated is something that is or was in the viewer's calendar.
type Dated struct {
	Job   string `json:"job"`   // "" for the event
	Title string `json:"title"` // of the job
	Time  Slot   `json:"time"`
}

type diaryEntry struct {
	Dated
	seats  map[string]bool
	forAll uint64 // seq of the latest event at which it applied to everybody
}

func (d diary) entry(j *job) *diaryEntry {
	if d[j.id] == nil { // a job with another title or time has another id
		d[j.id] = &diaryEntry{Dated: Dated{j.id, j.Title, *j.slot()}, seats: map[string]bool{}}
	}
	return d[j.id]
}

// noteDates records what is in people's calendars after an event.
func (s *snapshot) noteDates(e *event) {
	if slot := s.slot(s.when); slot != nil {
		s.diary[""] = &diaryEntry{Dated: Dated{Time: *slot}, forAll: e.seq}
	}
	for _, j := range s.jobs {
		if j.Time == nil {
			continue
		}
		entry := s.diary.entry(j)
		if j.Everybody {
			entry.forAll = e.seq
		}
		for _, n := range j.places() {
			entry.seats[n.planned] = true
			if n.wantedBy(e.from) {
				entry.seats[e.from] = true
			}
			if n.event == e && s.taker(n) != nil { // they signed up for the need that it replaces
				entry.seats[s.taker(n).id] = true
			}
		}
	}
}

func (d diary) of(m *member) []Dated {
	all := []Dated{}
	for _, id := range slices.Sorted(maps.Keys(d)) {
		if entry := d[id]; entry.seats[m.id] || entry.forAll > 0 && entry.forAll >= m.joined.seq {
			all = append(all, entry.Dated)
		}
	}
	return all
}
