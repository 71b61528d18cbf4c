package host

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// complete fills in what the host counts and names: revisions and created_at
// whatever the opener wrote, and the ids that are missing.
func (s *step) complete(r *roomRecord, b Originate) (json.RawMessage, error) {
	var p map[string]any
	dec := json.NewDecoder(bytes.NewReader(b.Payload))
	dec.UseNumber()
	if err := dec.Decode(&p); err != nil {
		return nil, machine.Malformed("payload: %v", err)
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return nil, err
	}
	f := filler{s, r, view}
	switch b.Type {
	case coalition.TypeCharter:
		p["created_at"] = r.CreatedAt
		if err = s.completePack(r, p); err == nil {
			err = f.revision(p, coalition.SubjectCharter, r.ID)
		}
	case coalition.TypeNeed:
		f.name(p, "need_id", 0)
	case coalition.TypeQuery:
		f.name(p, "query_id", 0)
	case coalition.TypeTension:
		err = f.revision(p, coalition.SubjectTension, f.name(p, "tension_id", 0))
	case coalition.TypePropose:
		f.name(p, "proposal_set_id", 0)
		plans, _ := p["plans"].([]any)
		for i, plan := range plans {
			if plan, ok := plan.(map[string]any); ok && err == nil {
				missing(plan, "objective_scores", map[string]any{})
				err = f.revision(plan, coalition.SubjectPlan, f.name(plan, "plan_id", i))
			}
		}
	case coalition.TypeTool:
		missing(p, "refs", []any{})
		withhold(p, "args", "result")
	case coalition.TypeDissolve:
		err = s.listLessons(r, p)
	}
	if err != nil {
		return nil, err
	}
	return canon.Marshal(p)
}

type filler struct {
	s    *step
	r    *roomRecord
	view *lifecycle.View
}

func missing(in map[string]any, name string, value any) {
	if _, given := in[name]; !given {
		in[name] = value
	}
}

// name gives the nth thing of its kind an id unless it has one, and returns it.
func (f filler) name(in map[string]any, member string, n int) string {
	missing(in, member, mint(f.s.Now, member, f.r.ID, f.s.ID, fmt.Sprint(n)))
	id, _ := in[member].(string)
	return id
}

// revision is 1 for a new thing, and the next for one that is there.
func (f filler) revision(in map[string]any, kind coalition.SubjectKind, id string) error {
	old, err := f.view.Subject(kind, id)
	if err != nil {
		return err
	}
	next := uint64(1)
	if old != nil {
		next = old.Revision + 1
	}
	in["revision"] = next
	return nil
}

// withhold replaces lines about an agent's work that the Steward would not let a
// member write to the room ("Tool activity").
func withhold(tool map[string]any, names ...string) {
	for _, name := range names {
		line, _ := tool[name].(string)
		said := coalition.Observe{Source: "chat", Content: line}
		v := core.Review(steward.Message{
			Type: coalition.TypeObserve, From: coalition.HostParticipant, Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: canon.MustMarshal(said),
		})
		if v.Action != steward.Allow {
			tool[name] = "withheld"
		}
	}
}
