package room

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// viewer is nil for somebody who may not see the room, and if s is nil.
func (s *snapshot) viewer(participant string) *member {
	if s == nil || s.tasks.enrolled[participant] {
		return nil
	}
	if m := s.member(participant); m != nil && !m.left {
		return m
	}
	return nil
}

func (s *snapshot) describe(m *member, vault seats.Values, now time.Time) View {
	phase := s.phase(now)
	v := View{
		Title: s.title(), When: When{s.timeState(now), s.when, s.suggested, s.moved}, Awaited: s.awaited(now),
		Phase: phase, Goal: s.charter.Goal, Closes: s.charter.Deadline, Ended: s.ended, Seats: s.showSeats(m, phase),
		Begin: Begin{m.id == s.owner() && phase == Gather && !s.begun, s.openSeats()},
		Needs: s.showNeeds(m), Slots: s.slots, Sets: s.showSets(vault), Talk: s.lines(m), Plans: s.showPlans(m), PlanNotes: s.planNotes(m, phase, now),
		Results: s.showResults(m), Change: s.showChange(m), Devices: s.devices(), Mine: s.mine(m, vault, phase),
		Overview: s.overview(m, vault, now), OpenEnded: s.settings.OpenEnded,
		MayMint: s.admits() && !m.latecomer && len(s.minted) < maxDevices,
	}
	if !s.settings.Ends.IsZero() {
		v.Closes = stamp(s.settings.Ends)
	}
	if s.pack != nil {
		v.Pack, v.Vocabulary = s.pack.Name, s.pack.Vocabulary
	}
	if d := s.common[""]; d != nil {
		own, _ := s.timesOf(m, vault[keyTimes])
		v.Common = &Common{append([]string{}, d.Slots...), max(0, len(own)-len(d.Slots)), d.Compared}
	}
	s.showRecords(m, &v)
	return v
}

func (s *snapshot) phase(now time.Time) Phase {
	committed := s.needsIn(lifecycle.StatusCommitted)
	switch {
	case s.head.Ended:
		return Ended
	case s.briefed.IsZero():
		return Gather
	case s.briefCloses().After(now):
		return Brief
	case slices.ContainsFunc(s.needs, s.overtaken):
		return Work
	case len(s.needsIn(lifecycle.StatusProposed)) > 0:
		return Decide
	case s.jobless() && s.timed(now):
		return Live
	case len(s.proposals) == 0 || slices.ContainsFunc(s.unplanned(), func(n *need) bool { return !s.timed(now) || !s.stuck(n) }):
		return Work
	case len(s.needsIn(lifecycle.StatusDecided)) > 0:
		return Commit
	case slices.ContainsFunc(committed, func(n *need) bool { return !n.drafted && slices.Contains(s.workers(), s.member(n.committer)) }):
		return Make
	}
	return Live
}

func (s *snapshot) showSeats(viewer *member, phase Phase) (all []Seat) {
	proposals := s.openProposals()
	for _, m := range s.members {
		if m.kind == kindOther || !viewer.sees(m.joined) {
			continue
		}
		seat := Seat{Seat: m.id, Label: m.label(), Kind: m.kind, You: m == viewer, Owner: m.id == s.owner(), Signed: m.accepted, State: s.stateOf(m, phase, proposals)}
		seat.Removed, seat.Reissued, seat.Times = m.removed, m.reissued, m.times
		if m.joinedAs != m.name {
			seat.JoinedAs = m.joinedAs
		}
		if m.kind == kindHost {
			seat.Kind = kindHelper
		}
		if len(m.roles) > 0 {
			seat.Role = m.roles[0]
		}
		all = append(all, seat)
	}
	open := s.openSeats()
	for _, p := range s.settings.Seats {
		if !s.begun && open > 0 && s.member(p.Participant) == nil {
			all, open = append(all, Seat{Seat: p.Participant, Role: p.Role, Label: "Open seat", Kind: kindPerson, State: "open"}), open-1
		}
	}
	return all
}

func (s *snapshot) stateOf(m *member, phase Phase, open []*proposal) string {
	asked := slices.ContainsFunc(open, func(p *proposal) bool { return s.undecided(m, p) })
	switch {
	case m.left:
		return "left"
	case m.out():
		return "late"
	case phase == Gather:
		return "joined"
	case phase == Brief && s.isAsked(m) && len(s.unanswered(m)) > 0:
		return "answering"
	case asked:
		return "deciding"
	case slices.ContainsFunc(s.needsIn(lifecycle.StatusCommitted), func(n *need) bool { return n.public() && n.committer == m.id }):
		return "working"
	}
	return "ready"
}

// detail is the description of the pack's template behind a need.
func (s *snapshot) detail(n *need) string {
	for i := 0; s.pack != nil && i < len(s.pack.Templates); i++ {
		if t := s.pack.Templates[i]; t.Title == n.Description {
			return t.Description
		}
	}
	return ""
}

func (s *snapshot) showNeeds(m *member) []Need {
	all := []Need{}
	for i, n := range s.needs {
		if !m.sees(n.event) {
			continue
		}
		t := s.tasks.byID[n.NeedID]
		out := Need{ID: t.ID, Title: n.Description, Kind: resultKind(n.Description), Detail: s.detail(n), Status: string(t.Status), Offers: []Offer{}, Source: "owner"}
		for _, o := range s.tasks.offers[t.ID] {
			if m.sees(s.logged[o.Event]) {
				out.Offers = append(out.Offers, Offer{o.By, o.Offer.Cost.Minutes, o.Offer.Cost.Effort})
			}
		}
		slices.SortFunc(out.Offers, func(a, b Offer) int { return strings.Compare(a.Seat, b.Seat) })
		if t.Assignee != "" {
			out.Assignee = s.shownHolder(m, n)
		}
		out.Takers, out.Refusers = []string{}, []string{}
		for _, other := range s.party() {
			if n.wishes[other.id] == wishTakeOver && t.Assignee == "" {
				out.AskedBy = other.id
			}
			if n.wantedBy(other.id) {
				out.Takers = append(out.Takers, other.id)
			} else if n.wishes[other.id] == wishRefuse && other.kind == kindPerson {
				out.Refusers = append(out.Refusers, other.id)
			}
		}
		if n.result != nil && t.Commitment != "" && m.sees(n.result) {
			out.Result = n.result.id
		}
		out.Booked = s.showBooked(m, n)
		out.Recheck = out.Booked == nil && n.checked < s.moved && (out.Result != "" || t.Status == lifecycle.StatusDone)
		if s.calledOff(n.committer) {
			out.Result, out.Recheck = "", false
		}
		if !n.current() {
			out.Status = "replaced"
		}
		switch {
		case n.predecessor != nil:
			out.Source = "change"
		case i < s.settings.Needs:
			out.Source = "goal"
		case s.pack != nil && i < len(s.pack.RoomTemplates()):
			out.Source = "pack"
		case i == 0 && !s.settings.JobsListed:
			out.Source = "rules"
		}
		all = append(all, out)
	}
	return all
}

func (s *snapshot) showSets(vault seats.Values) []Set {
	all := []Set{}
	for i, c := range s.comparisons()[1:] {
		if d := s.common[c.set]; d != nil {
			own, _ := c.values(vault[c.key])
			size := *cmp.Or(d.Count, new(len(d.Values)))
			all = append(all, Set{c.set, s.pack.Compare[i].Label, append([]string{}, d.Values...), size, max(0, len(own)-len(d.Values)), d.Compared})
		}
	}
	return all
}

// maxShown bounds each list in a view that grows with the log.
const (
	maxShown    = 200
	maxActivity = 50
)

func latest[T any](all []T, n int) []T { return all[max(0, len(all)-n):] }

// window is at most the latest n. It drops a quarter at a time, since a list that moves with
// every item would be sent whole in every delta.
func window[T any](all []T, n int) []T {
	step := n / 4
	return all[(max(0, len(all)-n)+step-1)/step*step:]
}

// isStep reports whether an event's id has the time of the room's own id, as those of [room.idOf] do. Unlike the rest
// of such an id, that can be checked after the room's key is erased. A sender can imitate it, so it is only for display.
func (s *snapshot) isStep(e *event) bool {
	const timeDigits = 10 // of a ULID
	return len(e.id) > timeDigits && strings.HasPrefix(s.id, e.id[:timeDigits])
}

func (s *snapshot) lines(m *member) []Line {
	all := []Line{}
	for _, e := range s.events {
		switch body := e.body.(type) {
		case coalition.Say:
			if m.sees(e) {
				all = append(all, Line{e.id, stamp(e.at), e.from, "agent", body.Text, body.Intent, s.isStep(e)})
			}
		case coalition.Observe:
			if m.sees(e) && body.Source != "document" && body.Source != "device" {
				all = append(all, Line{e.id, stamp(e.at), e.from, "person", clip(body.Content, maxSay), "", false})
			}
		}
	}
	return window(all, maxShown)
}

func (s *snapshot) showResults(m *member) []Result {
	all := []Result{}
	for i, e := range s.results {
		if !m.sees(e) || s.calledOff(e.from) {
			continue
		}
		d := e.body.(*document)
		out := Result{
			ID: e.id, NeedID: d.NeedID, Kind: d.Kind, Title: clip(d.Title, maxSay), By: e.from, Source: d.Source, Text: clip(d.Text, maxResultText), Draft: !s.confirmed[e],
			Tree: d.Components, Data: d.Data, Messages: catalog.Surface{Components: d.Components, Data: d.Data}.Messages("result-" + e.id),
		}
		n := s.need(d.NeedID)
		if j := slices.IndexFunc(s.results[i+1:], func(later *event) bool { return later.body.(*document).NeedID == d.NeedID }); j >= 0 {
			out.ReplacedBy = s.results[i+1+j].id
		} else if n.successor != nil {
			out.ReplacedBy = n.successor.NeedID
		} else if n.result != e || s.tasks.byID[n.NeedID].Commitment == "" {
			out.ReplacedBy = n.NeedID // it is being planned again
		}
		all = append(all, out)
	}
	return window(all, maxActivity)
}

// showChange joins the parts in which one change was sent: one for each scope, and one for needs that are done.
func (s *snapshot) showChange(m *member) (out *Change) {
	for _, c := range slices.Backward(s.changes) {
		switch {
		case !m.sees(c.event):
		case out == nil:
			out = &Change{c.id, stamp(c.at), c.from, clip(c.text, maxSay), append([]string{}, c.needs...)}
		case c.from != out.Seat || c.text != out.Text || slices.ContainsFunc(c.needs, func(id string) bool { return slices.Contains(out.Needs, id) }):
			return out
		default:
			out.Needs = append(out.Needs, c.needs...)
		}
	}
	return out
}

// showRecords lists stops, activity and searches.
func (s *snapshot) showRecords(m *member, v *View) {
	v.Stops, v.Activity, v.Search = []Stop{}, []Activity{}, []Search{}
	for _, e := range s.events {
		if d, ok := e.body.(*document); ok && d.Stop == 1 && m.sees(e) {
			v.Stops = append(v.Stops, Stop{e.id, stamp(e.at), e.from, clip(d.To, 128), clip(d.Policy, 128), s.explain(d.Policy)})
		}
		if t, ok := e.body.(coalition.Tool); ok && m.sees(e) {
			v.Activity = append(v.Activity, Activity{e.id, stamp(e.at), t.Seat, t.Tool, t.Args, t.Result, t.Status})
			if t.Tool == toolSearch || t.Tool == "mcp:web_search" {
				v.Search = append(v.Search, Search{t.Seat, t.Args})
			}
		}
	}
	v.Stops, v.Activity, v.Search = window(v.Stops, maxActivity), window(v.Activity, maxActivity), window(v.Search, maxActivity)
}

// explain is a policy's explanation. Stops do not carry it, since a policy may match its own.
func (s *snapshot) explain(policy string) string {
	for _, p := range steward.Core() {
		if p.ID == policy {
			return p.Explain
		}
	}
	for i := 0; s.pack != nil && i < len(s.pack.Policies); i++ {
		if p := s.pack.Policies[i]; p.ID == policy {
			return p.Explain
		}
	}
	return cmp.Or(map[string]string{
		policyPrivate:                   "The agent's words held something that its person keeps private.",
		steward.NoPrivateValueInSearch:  "It held a value that a member keeps private.",
		steward.NoStreetAddressInSearch: "A street address is not sent to an outside service.",
	}[policy], "The host refused the message.")
}
