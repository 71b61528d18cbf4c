package hosting

import (
	"encoding/json"
	"hash/crc32"
	"sync"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/surface"
)

// watchers wakes the sessions of one Coalition, and not those of all. Coalitions share a
// fixed number of channels, so nothing has to be cleaned up.
type watchers struct {
	mu       sync.Mutex
	channels [4096]chan struct{}
}

func (w *watchers) slot(id string) *chan struct{} {
	return &w.channels[crc32.ChecksumIEEE([]byte(id))%uint32(len(w.channels))]
}

func (w *watchers) changed(id string) <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.slot(id)
	if *c == nil {
		*c = make(chan struct{})
	}
	return *c
}

func (w *watchers) wake(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if c := w.slot(id); *c != nil {
		close(*c)
		*c = nil
	}
}

// changes is closed when a Coalition may have changed. Take it before reading.
func (s *Service) changes(id string) <-chan struct{} {
	if !s.cfg.ReportsChanges {
		return s.growth()
	}
	return s.watchers.changed(id)
}

// live fills in what a member's sessions show besides the events.
func (s *Service) live(r host.Reader, view *lifecycle.View, viewer a2a.Caller, feed *surface.Feed, out *surface.Live) error {
	open, err := view.Consents(viewer.Participant)
	if err != nil {
		return err
	}
	for _, subject := range open {
		out.Open = append(out.Open, subject.Subject)
	}
	if out.Views, err = s.viewsOf(r, viewer.CoalitionID); err != nil {
		return err
	}
	if feed == nil {
		if s.cfg.Room != nil && len(open) > 0 { // a consent request describes the room
			out.Room, err = s.cfg.Room(r, viewer.CoalitionID, viewer.Participant, new(any))
		}
		return err
	}
	// Further keys of the feed's state belong here. What changes one without an event must call s.watchers.wake.
	if out.State["stage"], err = json.Marshal(view.Stage()); err != nil {
		return err
	}
	if s.cfg.Room != nil {
		if out.Room, err = s.cfg.Room(r, viewer.CoalitionID, viewer.Participant, &feed.Room); err != nil {
			return err
		}
	}
	spending, err := r.Spending(viewer.CoalitionID)
	if err != nil || spending.Calls == 0 {
		return err
	}
	currency := "USD"
	charter, err := view.Charter()
	if err != nil {
		return err
	} else if charter != nil && charter.Budget != nil {
		currency = charter.Budget.Currency
	}
	out.State["cost_meter"], err = json.Marshal(map[string]any{"spent": float64(spending.Spent) / 1e8, "currency": currency, "calls": spending.Calls})
	return err
}

// newLive begins what a page shows besides its events. Call it before reading the state.
func (s *Service) newLive(viewer a2a.Caller, feed *surface.Feed) (live *surface.Live, err error) {
	live = &surface.Live{Changed: s.changes(viewer.CoalitionID)}
	if feed != nil {
		live.Refused, live.State = s.watchers.changed(refusedKey(viewer)), surface.Fields{}
		live.State["refusals"], err = s.refusalsOf(viewer)
	}
	return live, err
}

// lineOf is an event's line in an export, but without the event, whose projection must be signed first.
func lineOf(r host.Reader, d host.Delivery) (coalition.ExportLine, error) {
	line := coalition.ExportLine{Anchor: d.Entry}
	if d.Form == coalition.FormNone {
		line.Stub = new(d.Message.Stub())
	} else if d.Form == coalition.FormOriginal && d.Message.Type == coalition.TypeJoin {
		seat, err := r.Seat(d.Message.CoalitionID, d.Message.OnBehalfOf)
		if err != nil || seat == nil {
			return line, err
		}
		line.Agent = &seat.Agent
	}
	return line, nil
}

// viewsOf is nil unless the Coalition's pack has views.
func (s *Service) viewsOf(r host.Reader, id string) (*catalog.Views, error) {
	p, err := pack.Of(r, id)
	if err != nil || p == nil || p.Views == nil {
		return nil, err
	}
	cached, ok := s.views.Load(p.Hash)
	if !ok {
		views, _ := catalog.ParseViews(p.Views, p.RoleIDs()) // what is valid of them still orders a surface
		cached, _ = s.views.LoadOrStore(p.Hash, &views)
	}
	return cached.(*catalog.Views), nil
}
