package host

import (
	"fmt"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// GetParams names a Coalition.
type GetParams struct {
	Coalition string `json:"coalition" is:"ulid"`
}

// Shown is the answer of coalition.get.
type Shown struct {
	Summary
	Goal    string        `json:"goal,omitempty"`
	Members []ShownMember `json:"members"`
	Tasks   []ShownTask   `json:"tasks"`   // the first hundred
	Waiting []string      `json:"waiting"` // events that wait for the host's signature
	Knocks  []ShownKnock  `json:"knocks"`
	Seats   int           `json:"seats"`  // how many the short code still admits
	Listed  bool          `json:"listed"` // strangers may knock

	Pack  *coalition.Pack `json:"pack,omitempty"`
	Roles []string        `json:"roles,omitempty"` // of a charter with a pack

	Deadline string `json:"deadline,omitempty"` // since state-machine version 2
}

// ShownKnock is a stranger who waits for a coalition.respond.
type ShownKnock struct {
	Knock string        `json:"knock"`
	Name  string        `json:"name"`
	Since machine.Stamp `json:"since_ms"`
}

// ShownMember is somebody present.
type ShownMember struct {
	Participant string   `json:"participant"`
	Roles       []string `json:"roles"`
	Accepted    bool     `json:"accepted"` // the present charter
	Quarantined bool     `json:"quarantined,omitempty"`
}

// ShownTask is one task as it stands.
type ShownTask struct {
	Task     string           `json:"task"`
	Status   lifecycle.Status `json:"status"`
	Assignee string           `json:"assignee,omitempty"`

	Description string `json:"description,omitempty"` // its first 200 characters, since state-machine version 2
}

// Summary is a Coalition in a list.
type Summary struct {
	Coalition string          `json:"coalition"`
	Stage     lifecycle.Stage `json:"stage"`
	CreatedAt string          `json:"created_at"`
	Events    uint64          `json:"events"`
	HeadHash  string          `json:"head_hash"`
	Opener    string          `json:"opener"`

	Goal string `json:"goal,omitempty"` // in a list its first 200 characters, since state-machine version 2
}

const mostTasks = 100

func (s *step) get(b GetParams) (Shown, error) {
	r, err := s.directed(b.Coalition)
	if err != nil {
		return Shown{}, err
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return Shown{}, err
	}
	out := Shown{Summary: summary(r, view), Members: []ShownMember{}, Tasks: []ShownTask{}, Knocks: []ShownKnock{}, Seats: r.Seats}
	waiting, _, err := machine.Page(s.Tx, prefixPending+r.ID+"/", "", MaxPending)
	if err != nil {
		return Shown{}, err
	}
	out.Waiting = append([]string{}, waiting...)
	if err := out.setCharter(view, s.Version); err != nil {
		return Shown{}, err
	}
	if out.Listed, err = machine.Has(s.Tx, prefixListed+r.ID); err != nil {
		return Shown{}, err
	}
	members, err := view.Members()
	for _, m := range members {
		quarantined, err := s.quarantined(r.ID, m.ID)
		if err != nil {
			return Shown{}, err
		}
		out.Members = append(out.Members, ShownMember{m.ID, m.Roles, m.Accepted, quarantined})
	}
	if err != nil {
		return Shown{}, err
	}
	err = machine.EachRecord(s.Tx, r.knocks(), "", func(x string, k *knockRecord) (bool, error) {
		out.Knocks = append(out.Knocks, ShownKnock{x, k.Name, k.Since})
		return true, nil
	})
	if err != nil {
		return Shown{}, err
	}
	err = view.Tasks("", func(t lifecycle.Task) (bool, error) {
		description, err := s.description(r.ID, t)
		out.Tasks = append(out.Tasks, ShownTask{t.ID, t.Status, t.Assignee, description})
		return len(out.Tasks) < mostTasks, err
	})
	return out, err
}

func (s *step) description(id string, t lifecycle.Task) (string, error) {
	if s.Version < feature.CoalitionDetails {
		return "", nil
	}
	e, _, err := eventNamed(s.Tx, id, t.Event)
	need, _ := e.Body().(coalition.Need)
	return fmt.Sprintf("%.200s", need.Description), err
}

func (out *Shown) setCharter(view *lifecycle.View, version uint64) error {
	charter, err := view.Charter()
	if err != nil || charter == nil {
		return err
	}
	if version >= feature.CoalitionDetails {
		out.Deadline = charter.Deadline
	}
	if out.Goal, out.Pack = charter.Goal, charter.Pack; out.Pack != nil {
		for _, role := range charter.Roles {
			out.Roles = append(out.Roles, role.ID)
		}
	}
	return nil
}

func summary(r *roomRecord, view *lifecycle.View) Summary {
	stage := view.Stage()
	if r.Abandoned {
		stage = lifecycle.StageDissolve
	}
	return Summary{Coalition: r.ID, Stage: stage, CreatedAt: r.CreatedAt, Events: r.Size, HeadHash: r.Head, Opener: r.Opener}
}

// ListParams pages through Coalitions.
type ListParams struct {
	After string `json:"after,omitempty" is:"ulid" doc:"Pagination cursor: list the Coalitions after this ID."`
	Limit *int   `json:"limit,omitempty" doc:"Maximum number of Coalitions, 1 to 500; 50 by default."`
}

// Listed is the answer of coalition.list.
type Listed struct {
	Coalitions []Summary `json:"coalitions"`
	Next       string    `json:"next,omitempty"` // after, for the rest
}

func (s *step) list(b ListParams) (Listed, error) {
	limit, err := machine.PageSize(b.Limit, 50, 500)
	if err != nil {
		return Listed{}, err
	}
	out := Listed{Coalitions: []Summary{}}
	who, _, err := s.World.Principal(s.Actor)
	if err != nil {
		return Listed{}, err
	}
	directs := s.director(s.Actor)
	err = machine.Each(s.Tx, owned(prefixOperator, who.Operator), b.After, func(id string, _ []byte) (bool, error) {
		r, err := s.room(id)
		if err != nil {
			return false, err
		}
		if may, err := directs(r); err != nil || !may {
			return err == nil, err
		}
		if len(out.Coalitions) == limit {
			out.Next = out.Coalitions[limit-1].Coalition
			return false, nil
		}
		view, err := s.life(id).View(s.Now)
		if err != nil {
			return false, err
		}
		row := summary(r, view)
		if s.Version >= feature.CoalitionDetails {
			row.Goal, err = s.goal(id)
			row.Goal = fmt.Sprintf("%.200s", row.Goal)
		}
		out.Coalitions = append(out.Coalitions, row)
		return err == nil, err
	})
	return out, err
}
