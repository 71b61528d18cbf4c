package coalitions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

type coalitionArgs struct {
	CoalitionID string `json:"coalition_id" is:"id26"`
}

type listed struct {
	Coalitions []listing `json:"coalitions"`
}

type listing struct {
	CoalitionID string `json:"coalition_id"`
	Participant string `json:"participant,omitempty"`
	Status      string `json:"status"` // member, not_joined, ended or unavailable
	Goal        string `json:"goal,omitempty"`
	Waiting     int    `json:"waiting"`           // queries and decisions
	Problem     string `json:"problem,omitempty"` // why it is unavailable
}

func (l listed) summary() string {
	var lines []string
	for _, c := range l.Coalitions {
		lines = append(lines, fmt.Sprintf("%s %q: %s, as %q; open questions: %d.", c.CoalitionID, c.Goal, c.Status, c.Participant, c.Waiting))
	}
	return cmp.Or(strings.Join(lines, "\n"), "You belong to no Coalition. join_coalition takes an invitation.")
}

func (c *call) list(ctx context.Context, _ struct{}) (listed, error) {
	out := listed{[]listing{}}
	err := c.alone(ctx, func(ctx context.Context) error {
		all, err := c.account.held()
		slices.SortFunc(all, func(a, b held) int { return cmp.Compare(b.coalition, a.coalition) }) // the newest first
		for _, h := range all {
			if h.coalition != "" {
				out.Coalitions = append(out.Coalitions, c.account.listing(ctx, h))
			}
		}
		return err
	})
	return out, err
}

// listing never fails: a host that is gone must not hide the other Coalitions.
func (a Account) listing(ctx context.Context, h held) listing {
	ctx, cancel := context.WithTimeout(ctx, callTime/3)
	defer cancel()
	out := listing{CoalitionID: h.coalition}
	s, err := a.open(h.slot)
	if err == nil {
		defer s.Close()
		out.Participant, err = s.Participant(), s.look(ctx)
	}
	switch {
	case is(err, coalition.UnknownParticipant):
		out.Status = "not_joined"
	case err != nil:
		out.Status, out.Problem = "unavailable", err.Error()
	case s.view.Ended != "":
		out.Status, out.Goal = "ended", s.view.Charter.Goal
	default:
		out.Status, out.Goal, out.Waiting = "member", s.view.Charter.Goal, len(s.pending().steps())
	}
	return out
}

type pending struct {
	Questions []member.Query `json:"questions"`
	Decisions []decision     `json:"decisions"`

	room *roomview.Overview
}

type decision struct {
	Subject  coalition.Subject `json:"subject"`
	About    string            `json:"about"`
	Terms    []string          `json:"terms,omitempty"`
	Choices  []string          `json:"choices"`
	Deadline string            `json:"deadline,omitempty"`

	shown bool // it is about a room's overview
}

// waiting is what is pending, with the room that it is about.
type waiting struct {
	pending
	inRoom
}

func (w waiting) summary() string { return paragraphs(w.text(), nextSteps(w.steps())) }

func (c *call) pending(ctx context.Context, in coalitionArgs) (waiting, error) {
	s, err := c.surveyed(ctx, in.CoalitionID)
	if err != nil {
		return waiting{}, err
	}
	return waiting{s.pending(), c.inRoom(s)}, nil
}

func (s *seat) pending() pending {
	out := pending{append([]member.Query{}, s.view.Queries...), []decision{}, s.reading.Room}
	for _, q := range s.view.Questions {
		if slices.Contains(q.Waits, s.Participant()) {
			q = s.reading.Reword(q)
			out.Decisions = append(out.Decisions, decision{q.Subject, q.About, q.Terms, choices(q), q.Deadline, s.reading.Shows(q)})
		}
	}
	return out
}

// steps name the tool for each thing that waits.
func (p pending) steps() []string {
	steps := []string{}
	for _, q := range p.Questions {
		steps = append(steps, fmt.Sprintf("answer_question %q: %s of %q, by %s", q.QueryID, q.Kind, q.Subject, q.Until.Format(time.RFC3339)))
	}
	special := map[coalition.SubjectKind]string{coalition.SubjectCharter: "accept_charter", coalition.SubjectCommitment: "approve_commitment"}
	covered := map[coalition.SubjectKind]bool{} // one form answers all parts of a room's plan
	if p.room != nil && p.room.You.Next == "answer" {
		steps = append(steps, "answer_room: first ask your user when they can come, and which jobs they would do")
		covered[coalition.SubjectCharter] = true
	}
	for _, d := range p.Decisions {
		if d.shown {
			if covered[d.Subject.Kind] {
				continue
			}
			covered[d.Subject.Kind] = true
		}
		tool := cmp.Or(special[d.Subject.Kind], "decide "+string(d.Subject.Kind))
		steps = append(steps, fmt.Sprintf("%s %s, revision %d: %s", tool, d.Subject.ID, d.Subject.Revision, member.Printable(d.About, 200)))
	}
	return steps
}

func nextSteps(steps []string) string {
	if len(steps) == 0 {
		return "Nothing waits for you."
	}
	return "You can call:\n- " + strings.Join(steps, "\n- ")
}

type task struct {
	TaskID       string           `json:"task_id"`
	Description  string           `json:"description"`
	Requirements []string         `json:"requirements,omitempty"`
	Window       coalition.Window `json:"window,omitzero"`
	Status       string           `json:"status"`
	Revision     uint64           `json:"revision"`
	Assignee     string           `json:"assignee,omitempty"`
	CommitmentID string           `json:"commitment_id,omitempty"`
	Offers       int              `json:"offers"`
	MyOffer      *coalition.Cost  `json:"my_offer,omitempty"`
	WaitsFor     string           `json:"waits_for,omitempty"`
}

func (s *seat) tasks() []task {
	out := []task{}
	for i, t := range s.view.Tasks {
		need := s.view.Needs[i]
		out = append(out, task{t.ID, t.What, need.Requirements, need.Window, t.Status, t.Revision, t.Assignee, t.Commitment, t.Offers, s.view.Offered(t.ID, s.Participant()), t.Waits})
	}
	return out
}

// tool is what a participant can call to move a task on; "" if there is nothing.
func (t task) tool(me string) string {
	switch {
	case t.WaitsFor == "":
	case t.Status == "open" || t.Status == "negotiating":
		if t.MyOffer == nil {
			return "make_offer"
		}
	case t.Assignee == me && t.CommitmentID == "":
		return "commit"
	case t.Assignee == me && t.Status == "committed":
		return "report_done"
	}
	return ""
}

type viewArgs struct {
	CoalitionID string `json:"coalition_id" is:"id26"`
	Device      string `json:"device,omitempty" maxLength:"32" doc:"Where your user reads it. For compact, message, voice and lens the summary leaves out the list of tasks."`
}

type overview struct {
	joined
	CharterAccepted bool     `json:"charter_accepted"`
	Members         []string `json:"members"`
	Tasks           []task   `json:"tasks"`
	pending
	Next  []string `json:"next"`
	Ended string   `json:"ended,omitempty"` // the reason

	brief   bool
	device  string
	surface surfaceData
	tree    catalog.Surface
}

func (c *call) myView(ctx context.Context, in viewArgs) (overview, error) {
	s, err := c.surveyed(ctx, in.CoalitionID)
	if err != nil {
		return overview{}, err
	}
	out := overview{joined: s.joined(), CharterAccepted: s.charterAccepted(), Members: s.view.Members, Tasks: s.tasks(), pending: s.pending(), Ended: s.view.Ended}
	out.inRoom = c.inRoom(s)
	out.brief = slices.Contains([]string{"compact", "message", "voice", "lens"}, in.Device)
	out.device, out.surface = cmp.Or(in.Device, "mcp-app"), surfaceOf(s.view)
	out.tree = c.compose(ctx, s, out.device)
	out.Next = out.steps()
	for _, t := range out.Tasks {
		if tool := t.tool(out.Participant); tool != "" && (out.Room == nil || tool != "make_offer") {
			out.Next = append(out.Next, fmt.Sprintf("%s %s: %.200q", tool, t.TaskID, t.Description))
		}
	}
	return out, nil
}

func (o overview) summary() string {
	if o.Room != nil {
		return paragraphs(o.text(), nextSteps(o.Next))
	}
	lines := []string{fmt.Sprintf("Coalition %s: %.200q. You are %q. Members: %q.", o.CoalitionID, o.Charter.Goal, o.Participant, o.Members)}
	if o.Ended != "" {
		lines = append(lines, "It has ended: "+o.Ended+".")
	}
	if !o.brief {
		for _, t := range o.Tasks {
			lines = append(lines, t.line())
		}
	}
	return paragraphs(o.Caveat, strings.Join(append(lines, nextSteps(o.Next)), "\n"))
}

func (t task) line() string {
	switch {
	case t.Status == "hidden":
		return fmt.Sprintf("Task %.200q may be planned for somebody else.", t.Description)
	case t.WaitsFor == "":
		return fmt.Sprintf("Task %.200q is %s.", t.Description, t.Status)
	}
	return fmt.Sprintf("Task %.200q is %s and waits for %s.", t.Description, t.Status, member.Printable(t.WaitsFor, 200))
}
