package takeover

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/machine"
)

// The rows of a batch are only in the decision log. The state keeps one bounded record for each agent.
const byReporter = "a" // + agent: the reporter

// maxSources is how many audit files of one agent are followed. One that returns after so many
// others counts as new.
const maxSources = 16

// reporter is what an agent has sent so far.
type reporter struct {
	Last    machine.Stamp   `json:"last_ms"`
	Policy  activity.Policy `json:"policy"`
	Calls   uint64          `json:"calls"`
	Missing uint64          `json:"missing"`
	Sources []source        `json:"sources"` // the most recently used first
}

// source is where an audit file continues.
type source struct {
	ID       string `json:"id"`
	Next     uint64 `json:"next"`
	Previous string `json:"previous"`
}

// take removes a source from the list. One that is not there begins with row 1.
func (r *reporter) take(id string) (from source, known bool) {
	at := slices.IndexFunc(r.Sources, func(s source) bool { return s.ID == id })
	if at < 0 {
		return source{ID: id, Next: 1}, false
	}
	from = r.Sources[at]
	r.Sources = slices.Delete(r.Sources, at, at+1)
	return from, true
}

func (s *step) logBatch(b activity.Batch) (activity.Receipt, error) {
	var r reporter
	_, err := machine.Read(s, byReporter+s.Actor, &r)
	if err := cmp.Or(err, checkSize(b)); err != nil {
		return activity.Receipt{}, err
	}
	from, known := r.take(b.Source)
	if b.First < from.Next {
		return activity.Receipt{}, machine.Refuse(activity.CodeAlreadyLogged, "continue with the row in data.next",
			"the rows of this source are logged up to %d", from.Next-1).With("next", from.Next).With("previous", from.Previous)
	}
	receipt := activity.Receipt{Next: b.First + uint64(len(b.Rows)), Gap: gapBefore(b, from, !known && r.Calls > 0)}
	owner, err := s.ownerOf(s.Actor)
	if err == nil {
		receipt.Previous, err = b.Hash()
	}
	if err != nil {
		return receipt, err
	}
	r.Last, r.Policy, r.Calls = s.Now, b.Policy, r.Calls+uint64(len(b.Rows))
	r.Missing = min(r.Missing+b.First-from.Next, canon.MaxInteger)
	r.Sources = slices.Insert(r.Sources[:min(len(r.Sources), maxSources-1)], 0, source{b.Source, receipt.Next, receipt.Previous})
	s.Events = append(s.Events, machine.Event{
		Type: activity.LoggedEvent, Subject: activity.Day(s.Actor, s.Now), To: []string{s.Actor}, Restricted: true,
		Data: activity.Logged{Actor: s.Actor, Owner: owner, Batch: b, Gap: receipt.Gap},
	})
	return receipt, machine.Save(s, byReporter+s.Actor, r)
}

func checkSize(b activity.Batch) error {
	for i, row := range b.Rows {
		if len(row.Arguments) > activity.MaxArguments {
			return machine.Refuse(machine.CodeOutOfRange, "shorten them, or leave them out",
				"the arguments of row %d have more than %d bytes", i+1, activity.MaxArguments)
		}
		if !activity.Shallow(row.Arguments) {
			return machine.Refuse(machine.CodeOutOfRange, "flatten them, or leave them out",
				"the arguments of row %d nest more than %d deep", i+1, activity.MaxDepth)
		}
	}
	text, err := canon.Marshal(b)
	if err == nil && len(text) > activity.MaxBytes {
		return machine.Refuse(machine.CodeOutOfRange, "send fewer rows at once",
			"the batch has %d bytes, and the limit is %d", len(text), activity.MaxBytes)
	}
	return err
}

// gapBefore is nil if a batch continues where its source stands. another says that the agent has used other sources.
func gapBefore(b activity.Batch, from source, another bool) *activity.Gap {
	switch {
	case b.First > from.Next:
		return &activity.Gap{Cause: activity.GapSkipped, Missing: b.First - from.Next}
	case b.Previous != from.Previous:
		return &activity.Gap{Cause: activity.GapChain}
	case another:
		return &activity.Gap{Cause: activity.GapSource}
	}
	return nil
}

// ownerOf is empty below the version whose events name owners.
func (s *step) ownerOf(id string) (string, error) {
	if s.Version < feature.Activity {
		return "", nil
	}
	p, _, err := s.World.Principal(id)
	return p.Owner, err
}

// eachReporter visits the principals that have sent a batch, by id.
func eachReporter(tx machine.Tx, w machine.World, visit func(machine.Principal, *reporter) error) error {
	return machine.EachRecord(tx, byReporter, "", func(id string, r *reporter) (bool, error) {
		p, _, err := w.Principal(id)
		if err == nil {
			err = visit(p, r)
		}
		return true, err
	})
}

func (s *step) listAgents(params activity.AgentsParams) (activity.AgentList, error) {
	list := activity.AgentList{Agents: []activity.Agent{}}
	err := eachReporter(s.Tx, s.World, func(p machine.Principal, r *reporter) error {
		may, err := activity.Reader{ID: s.Actor}.Oversees(s.World, p.ID)
		if may && p.Kind != machine.Operator && (params.Owner == "" || params.Owner == p.Owner) {
			list.Agents = append(list.Agents, activity.Agent{
				ID: p.ID, Owner: p.Owner, LastMS: r.Last, Policy: r.Policy, Calls: r.Calls, Missing: r.Missing,
			})
		}
		return err
	})
	return list, err
}

// reportersOf lists a person's agents that have sent a batch, revoked ones too.
func reportersOf(tx machine.Tx, w machine.World, owner string) (ids []string, err error) {
	err = eachReporter(tx, w, func(p machine.Principal, _ *reporter) error {
		if p.Owner == owner {
			ids = append(ids, p.ID)
		}
		return nil
	})
	return ids, err
}
