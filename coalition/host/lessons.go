package host

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// Keys of lessons, from state-machine version 2. O holds lessons: it is the thumbprint of an owner key,
// and from [feature.ReturningMembers] also a [tokenID] or [anybody].
//
//	outcome/C/<policy>       how often a pack's policy acted on a message to the whole Coalition
//	lesson/C/<id>            lessonRecord
//	learned/<pack name>/O/C  the last Coalitions of a pack that left O a lesson
const (
	prefixOutcome = "outcome/"
	prefixLesson  = "lesson/"
	prefixLearned = "learned/"
)

const (
	maxLearned = 8    // Coalitions whose lessons an owner keeps for one pack
	maxListed  = 20   // items of one placeholder
	maxStudied = 5000 // events that a dissolution decodes
)

type lessonRecord struct {
	coalition.Skill
	Owners []string `json:"owners"` // its holders: the members who saw all its sources, or anybody
}

// countOutcome notes that a pack's policy acted. Only a message to the whole Coalition counts,
// since every member may read the count.
func (s *step) countOutcome(r *roomRecord, m incoming, policy string) error {
	if policy == "" || m.Scope.Audience != coalition.Everybody || r.Ended {
		return nil
	}
	key, count := prefixOutcome+r.ID+"/"+policy, 0
	if _, err := machine.Read(s.Tx, key, &count); err != nil {
		return err
	}
	return machine.Save(s.Tx, key, count+1)
}

func lessonsOf(p *pack.Pack) []pack.Skill {
	if p == nil || len(p.Lessons) == 0 {
		return []pack.Skill{pack.GenericLesson}
	}
	return p.Lessons
}

// lessonIDs are the skills_written of a dissolution that is asked for now.
func (s *step) lessonIDs(r *roomRecord) ([]string, error) {
	ids := []string{}
	if s.Version < feature.Packs || r.Ended {
		return ids, nil
	}
	p, err := s.pack(r.Pack)
	for i := range lessonsOf(p) {
		ids = append(ids, r.numbered("lesson", i))
	}
	return ids, err
}

// listLessons adds the lessons to the skills_written of a dissolution's payload.
func (s *step) listLessons(r *roomRecord, payload map[string]any) error {
	missing(payload, "skills_written", []any{})
	ids, err := s.lessonIDs(r)
	for _, id := range ids {
		if given, ok := payload["skills_written"].([]any); ok {
			payload["skills_written"] = append(given, id)
		}
	}
	return err
}

// writeLessons fills and stores the lessons that an accepted dissolution lists.
func (s *step) writeLessons(r *roomRecord, p *pack.Pack, view *lifecycle.View, end coalition.Dissolve) error {
	ids, err := s.lessonIDs(r)
	if err != nil || len(ids) == 0 || !slices.Contains(end.SkillsWritten, ids[0]) {
		return err
	}
	h, err := s.study(r, p, view)
	if err != nil {
		return err
	}
	hosted, err := Reader{Tx: s.Tx}.HostedSeats(r.ID)
	if err != nil {
		return err
	}
	for i, template := range lessonsOf(p) {
		published := p != nil && slices.Contains(p.PublicLessons, template.Name)
		filled, readers := h.fill(template, published)
		lesson := lessonRecord{Skill: coalition.Skill{ID: ids[i], Name: filled.Name, Title: filled.Title, Text: filled.Text}}
		if published {
			lesson.Owners = []string{anybody}
		} else if lesson.Owners, err = s.holders(r, readers, hosted); err != nil {
			return err
		}
		if p != nil {
			for _, holder := range lesson.Owners {
				if err := s.learn(prefixLearned+p.Name+"/"+holder+"/", r.ID); err != nil {
					return err
				}
			}
		}
		if err := machine.Save(s.Tx, prefixLesson+r.ID+"/"+lesson.ID, lesson); err != nil {
			return err
		}
	}
	return s.erase(prefixOutcome+r.ID+"/", nil)
}

// holders names those who get a lesson.
func (s *step) holders(r *roomRecord, readers []coalition.Member, hosted []HostedSeat) ([]string, error) {
	all := []string{}
	for _, reader := range readers {
		seat, err := s.seat(r.ID, reader.ID)
		if err != nil {
			return nil, err
		}
		all = append(all, seat.OwnerPrint)
		if s.Version >= feature.ReturningMembers && r.Pack != "" { // no later Coalition reads a lesson without a pack
			all = append(all, tokenID(seat, hosted))
		}
	}
	return all, nil
}

// learn adds a Coalition to an owner's list, and drops the oldest from a full one.
func (s *step) learn(list, id string) error {
	s.Work.Spend(20)
	if err := s.Put([]byte(list+id), []byte{}); err != nil {
		return err
	}
	known, _, err := machine.Page(s.Tx, list, "", maxLearned+1)
	if err == nil && len(known) > maxLearned {
		err = s.Delete([]byte(list + known[0]))
	}
	return err
}

// fact is a part of a lesson, with the events that it comes from.
type fact struct {
	text string
	from []coalition.Origin
}

func (f fact) seenBy(m coalition.Member) bool {
	return !slices.ContainsFunc(f.from, func(o coalition.Origin) bool { return !o.Scope.Reaches(o.Owner, m) })
}

// history is what a Coalition's lessons are made from.
type history struct {
	facts     map[string][]fact // by placeholder
	decisions []fact
	needs     map[string]fact // by task
	commits   map[string]fact // by commitment
	readers   []coalition.Member
}

// fill writes a lesson for the members who saw every event that its text comes from.
// It counts only decisions that all of those saw, and in a published lesson only those sent to the whole Coalition.
func (h *history) fill(template pack.Skill, published bool) (pack.Skill, []coalition.Member) {
	values, readers := map[string]string{}, slices.Clone(h.readers)
	for _, name := range pack.Placeholders {
		if !template.Uses(name) {
			continue
		}
		var texts []string
		for _, f := range h.facts[name][:min(len(h.facts[name]), maxListed)] {
			texts = append(texts, f.text)
			readers = slices.DeleteFunc(readers, func(m coalition.Member) bool { return !f.seenBy(m) })
		}
		if len(h.facts[name]) > maxListed {
			texts = append(texts, "and more")
		}
		values[name] = cmp.Or(strings.Join(texts, "; "), "none")
	}
	decisions := 0
	for _, f := range h.decisions {
		if published && f.from[0].Scope.Audience != coalition.Everybody {
			continue
		}
		if !slices.ContainsFunc(readers, func(m coalition.Member) bool { return !f.seenBy(m) }) {
			decisions++
		}
	}
	values["decisions"] = fmt.Sprint(decisions)
	return template.Fill(values), readers
}

func (s *step) study(r *roomRecord, p *pack.Pack, view *lifecycle.View) (*history, error) {
	h := &history{facts: map[string][]fact{}, needs: map[string]fact{}, commits: map[string]fact{}}
	members, err := view.Members()
	for _, m := range members {
		enrolled, failed := enrollment(s.Tx, r.ID, m.ID)
		if err = errors.Join(err, failed); enrolled == nil { // businesses, machines and edges see only their own tasks
			h.readers = append(h.readers, coalition.Member{ID: m.ID, Roles: m.Roles})
		}
	}
	created, _ := coalition.ParseTime(r.CreatedAt) // the host wrote it
	h.facts["members"] = []fact{{text: fmt.Sprint(len(members))}}
	h.facts["duration"] = []fact{{text: time.UnixMilli(int64(s.Now)).Sub(created).Round(time.Second).String()}}
	err = errors.Join(err, s.studyLog(r, h))
	if p != nil {
		err = errors.Join(err, machine.EachRecord(s.Tx, prefixOutcome+r.ID+"/", "", func(id string, count *int) (bool, error) {
			policy := p.Policies[slices.IndexFunc(p.Policies, func(x pack.Policy) bool { return x.ID == id })]
			h.facts["policy_outcomes"] = append(h.facts["policy_outcomes"], fact{text: fmt.Sprintf("%s (%s): %d", id, policy.Then, *count)})
			return true, nil
		}))
	}
	// A plan shows members only their own assignments, so the allocation comes from commitments.
	return h, errors.Join(err, view.Tasks("", func(t lifecycle.Task) (bool, error) {
		if need, commit := h.needs[t.ID], h.commits[t.Commitment]; need.from != nil && commit.from != nil {
			h.facts["allocation"] = append(h.facts["allocation"], fact{need.text + ": " + commit.text, slices.Concat(need.from, commit.from)})
		}
		return len(h.facts["allocation"]) <= maxListed, nil
	}))
}

// studied are the ends of the canonical envelopes that lessons use: type is their last field.
var studied = []string{`.charter"}`, `.need"}`, `.commit"}`, `.ripple"}`, `.decide"}`}

func (s *step) studyLog(r *roomRecord, h *history) error {
	left := maxStudied
	return s.Range(logKey(r.ID, 1), logKey(r.ID, 1<<63), func(_, text []byte) (bool, error) {
		if s.Work.Spend(1); !slices.ContainsFunc(studied, func(end string) bool { return bytes.HasSuffix(text, []byte(end)) }) {
			return true, nil
		}
		s.Work.Spend(30)
		m, err := read(text)
		if err != nil {
			return false, err
		}
		at, err := event(s.Tx, r.ID, m.EventID)
		if err != nil {
			return false, err
		}
		left--
		return left > 0, h.add(at.of(m))
	})
}

// add takes what redaction leaves of an event.
func (h *history) add(e logged) error {
	var shown struct {
		Goal        string `json:"goal"`
		Need        string `json:"need_id"`
		Description string `json:"description"`
		Commitment  string `json:"commitment_id"`
		Task        string `json:"task_id"`
		Change      string `json:"change"`
	}
	projected, err := e.Project("", 0)
	if err == nil {
		err = canon.Unmarshal(projected.Payload, &shown)
	}
	from := []coalition.Origin{{Scope: e.Scope, Owner: e.OnBehalfOf, Projected: true}}
	switch e.Type {
	case coalition.TypeCharter:
		h.facts["goal"] = []fact{{oneLine(shown.Goal), from}}
	case coalition.TypeNeed:
		h.needs[shown.Need] = fact{oneLine(shown.Description), from}
		h.facts["tasks"] = append(h.facts["tasks"], h.needs[shown.Need])
	case coalition.TypeCommit:
		if shown.Commitment != "" && shown.Task != "" {
			h.commits[shown.Commitment] = fact{oneLine(e.OnBehalfOf), from}
		}
	case coalition.TypeRipple: // a member wrote it, and later agents read it
		h.facts["changes"] = append(h.facts["changes"], fact{ucd.Quote(oneLine(shown.Change)), from})
	case coalition.TypeDecide:
		h.decisions = append(h.decisions, fact{from: from})
	}
	if err != nil {
		return corrupt("event "+e.EventID, errors.New(err.Error()))
	}
	return nil
}

// oneLine shortens a text for a list.
func oneLine(text string) string {
	runes := []rune(strings.Join(ucd.Fields(text), " "))
	if len(runes) > 500 {
		runes = append(runes[:499], '…')
	}
	return cmp.Or(string(runes), "(redacted)")
}
