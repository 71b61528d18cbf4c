package room

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// event is what a room keeps of an event in the log.
type event struct {
	id    string
	seq   uint64
	at    time.Time
	from  string
	scope coalition.Scope
	body  any // a payload, a *document, a *minting or a *booking
	// ownKeys marks the join of a seat that the cluster does not host, whatever the join claims.
	ownKeys bool
}

// whole reports whether nothing that a room reads of the event is redacted.
func (e *event) whole() bool {
	return !slices.ContainsFunc(e.scope.Redact, func(path string) bool { return !strings.HasPrefix(path+".", "payload.ext.") })
}

func (e *event) public() bool { return e.scope.Audience == coalition.Everybody && e.whole() }

// snapshot is a room at one length of its log. It is never changed, and holds nothing from a vault.
type snapshot struct {
	id       string
	head     host.Head
	record   *host.OpenRoom
	settings settings
	pack     *pack.Pack       // nil: none
	catalog  *catalog.Catalog // with the pack's components
	events   []*event
	bytes    int // of their payloads
	tasks    taskState
	history
}

// taskState is what the Coalition's rules make of the log.
type taskState struct {
	stage    lifecycle.Stage
	members  int
	byID     map[string]lifecycle.Task
	offers   map[string][]lifecycle.Offer // by task; only those that count
	consents map[string][]lifecycle.Subject
	enrolled map[string]bool
	expires  time.Time // when a decision expires, which changes this without an event; zero: none does
}

// snapshot reads a room, and of its log only what is new. It is nil for a Coalition that is no room.
func (s *Service) snapshot(r host.Reader, id string) (*snapshot, error) {
	head, err := r.Head(id)
	if err != nil || head == nil {
		return nil, err
	}
	old, _ := s.cache.Get(id)
	if old == nil {
		if old, err = emptySnapshot(r, id); old == nil {
			return nil, err
		}
		s.dropClosed(r)
	}
	stale := !old.tasks.expires.IsZero() && timeOf(r.Now).After(old.tasks.expires) || head.Ended && !old.head.Ended
	if head.Size < old.head.Size || head.Size == old.head.Size && !stale {
		return old, nil
	}
	next := &snapshot{id: id, head: *head, record: old.record, settings: old.settings, pack: old.pack, catalog: old.catalog, events: slices.Clip(old.events), bytes: old.bytes, tasks: old.tasks}
	err = r.Log(id, coalition.HostParticipant, old.head.Size, func(d host.Delivery) (bool, error) {
		e := eventOf(d.Message, old.catalog)
		next.events, next.bytes = append(next.events, e), next.bytes+len(d.Message.Payload)
		stale = stale || !slices.Contains(onlyWords, d.Message.Type) || next.events[len(next.events)-1].removes()
		return true, e.checkHosting(r, id)
	})
	if err != nil {
		return nil, err
	}
	if next.replay(); stale {
		if next.tasks, err = next.readTasks(r); err != nil {
			return nil, err
		}
	}
	s.keep(next)
	return next, nil
}

// keep caches a snapshot. Visitors can make a log large, so large ones share a budget.
func (s *Service) keep(next *snapshot) {
	if s.cache.Add(next.id, next); next.bytes < maxCachedBytes/maxCached {
		return
	}
	total := 0
	for _, id := range slices.Backward(s.cache.Keys()) { // the latest first
		kept, ok := s.cache.Peek(id)
		if !ok {
			continue
		}
		if total += kept.bytes; total > maxCachedBytes && kept != next {
			s.cache.Remove(kept.id)
		}
	}
}

// closedChecks is how many cached rooms are looked up for each that enters the cache.
const closedChecks = 16

// dropClosed releases rooms that have left the state. Nobody can read them, so they gather among the least recently used.
func (s *Service) dropClosed(r host.Reader) {
	ids := s.cache.Keys() // the oldest first
	for _, id := range ids[:min(len(ids), closedChecks)] {
		if record, err := r.Room(id); record == nil && err == nil {
			s.cache.Remove(id)
		}
	}
}

// onlyWords are the types that change no task.
var onlyWords = []coalition.Type{coalition.TypeObserve, coalition.TypeSay, coalition.TypeTool, coalition.TypeMatch, coalition.TypeAnswer}

func emptySnapshot(r host.Reader, id string) (*snapshot, error) {
	record, err := r.Room(id)
	if err != nil || record == nil {
		return nil, err
	}
	out := &snapshot{id: id, record: record}
	if json.Unmarshal(record.Settings, &out.settings) != nil || len(out.settings.Seats) == 0 {
		return nil, nil // a faulty voter has written it; the Coalition goes on as an ordinary one
	}
	if out.pack, err = pack.Of(r, id); err != nil {
		return nil, err
	}
	out.catalog = catalogOf(out.pack)
	return out, nil
}

// catalogOf has the components that a room with this pack accepts.
func catalogOf(p *pack.Pack) *catalog.Catalog {
	if p == nil || p.Views == nil {
		return catalog.Core()
	}
	views, _ := catalog.ParseViews(p.Views, p.RoleIDs()) // the loader has reported its problems
	return views.Catalog
}

func eventOf(m coalition.Message, known *catalog.Catalog) *event {
	e := &event{id: m.EventID, seq: m.Seq, at: instant(m.TS), from: m.OnBehalfOf, scope: m.Scope, body: m.Body()}
	switch body := e.body.(type) {
	case coalition.Match:
		e.body = nil // its blob is large
	case coalition.Observe:
		if d := readDocument(body, known); d != nil {
			e.body = cmp.Or[any](readMinted(e.from, body, d), d)
		}
	}
	return e
}

func (e *event) checkHosting(r host.Reader, id string) error {
	if _, is := e.body.(coalition.Join); !is {
		return nil
	}
	hosted, err := r.EverHosted(id, e.from)
	e.ownKeys = !hosted
	return err
}

func (s *snapshot) readTasks(r host.Reader) (t taskState, err error) {
	view, err := r.View(s.id)
	if err != nil {
		return t, err
	}
	present, err := view.Members()
	if err != nil {
		return t, err
	}
	t = taskState{stage: view.Stage(), members: len(present), byID: map[string]lifecycle.Task{}, offers: map[string][]lifecycle.Offer{}, consents: map[string][]lifecycle.Subject{}, enrolled: map[string]bool{}}
	err = view.Tasks("", func(task lifecycle.Task) (bool, error) {
		offers, err := view.Offers(task.ID)
		t.byID[task.ID], t.offers[task.ID] = task, slices.DeleteFunc(offers, func(o lifecycle.Offer) bool { return !o.Counts })
		return true, err
	})
	for i := 0; i < len(s.members) && err == nil; i++ {
		id := s.members[i].id
		if t.consents[id], err = view.Consents(id); err == nil {
			t.enrolled[id], err = r.Enrolled(s.id, id)
		}
		for _, c := range t.consents[id] {
			if due := timeOf(c.Deadline); c.Deadline != 0 && (t.expires.IsZero() || due.Before(t.expires)) {
				t.expires = due
			}
		}
	}
	return t, err
}

func (s *snapshot) title() string { return cmp.Or(s.newTitle, s.firstTitle()) }

func (s *snapshot) firstTitle() string {
	return cmp.Or(s.settings.Title, clip(s.charter.Goal, maxName))
}

func (s *snapshot) owner() string { return s.settings.Seats[0].Participant }

// may reports whether a member's roles have one of the abilities. Without a pack, all have.
func (s *snapshot) may(m *member, abilities ...pack.Ability) bool {
	return s.pack == nil || s.pack.Grants(m.roles, abilities...)
}

func (s *snapshot) maySign(m *member) bool { return s.may(m, pack.MayCharter, pack.MayDecide) }

// sees reports whether a member may read all that a room shows of an event.
func (m *member) sees(e *event) bool {
	return e.whole() && e.scope.Reaches(e.from, coalition.Member{ID: m.id, Roles: m.roles})
}

// needsIn lists the needs whose tasks have one of the statuses.
func (s *snapshot) needsIn(statuses ...lifecycle.Status) (found []*need) {
	for _, n := range s.needs {
		if slices.Contains(statuses, s.tasks.byID[n.NeedID].Status) {
			found = append(found, n)
		}
	}
	return found
}

func (s *snapshot) unplanned() []*need {
	open := s.needsIn(lifecycle.StatusOpen, lifecycle.StatusNegotiating)
	return slices.DeleteFunc(open, func(n *need) bool { return n.withdrawn })
}

// offerOf is nil unless a seat has an offer that counts for a need.
func (s *snapshot) offerOf(seat, needID string) *lifecycle.Offer {
	offers := s.tasks.offers[needID]
	if i := slices.IndexFunc(offers, func(o lifecycle.Offer) bool { return o.By == seat }); i >= 0 {
		return &offers[i]
	}
	return nil
}
