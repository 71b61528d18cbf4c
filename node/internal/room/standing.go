package room

import (
	"cmp"
	"context"
	"crypto/rand"
	"math"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// StandingConfig describes the standing room. Zero values take the defaults.
type StandingConfig struct {
	Goal      string // "": there is none
	Pack      string
	Life      time.Duration // 15 minutes
	Gathering time.Duration // 5 minutes, or a third of a shorter life
	Seats     int           // for visitors; 12
}

// keepStanding opens a standing room whenever none is running.
func (s *Service) keepStanding(ctx context.Context) {
	for wait := time.Second; ctx.Err() == nil; pause(ctx, nil, wait) {
		record, err := s.standingRecord()
		if err == nil && record == nil {
			err = s.openStanding(ctx)
		}
		if err == nil || ctx.Err() != nil {
			wait = time.Second
		} else {
			s.cfg.Log.Warn("the standing room cannot be opened yet", "err", err)
			wait = min(2*wait, time.Minute)
		}
	}
}

func (s *Service) standingRecord() (record *host.OpenRoom, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		record, err = r.StandingRoom()
		return err
	})
	return record, err
}

func (s *Service) openStanding(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	packs, err := s.installed(ctx)
	if record, unread := s.standingRecord(); err != nil || unread != nil || record != nil { // the last leader has opened one
		return cmp.Or(err, unread)
	}
	cfg, now := s.cfg.Standing, time.Now().Truncate(time.Second)
	life := cmp.Or(cfg.Life, 15*time.Minute)
	set := settings{Slots: slotsUntil(now.UTC(), now.UTC()), Begins: now.Add(cmp.Or(cfg.Gathering, min(5*time.Minute, life/3))), Ends: now.Add(life)}
	proposal, err := coalitionstart.Read(coalitionstart.Request{Goal: cfg.Goal, Pack: &coalitionstart.PackRef{Name: cfg.Pack}}, packs, now)
	if err != nil {
		return err
	}
	draft := proposal.Draft
	draft.Deadline = stamp(set.Ends.Add(time.Minute)) // the room ends it as completed before that
	draft.Times = nil                                 // a day in the goal must not move that deadline
	standingRoles(draft, packs, cmp.Or(cfg.Seats, 12))
	plan, err := draft.Plan(packs, now)
	if err = cmp.Or(err, s.Prepare(&plan, "")); err != nil {
		return err
	}
	started, err := plan.Start(ctx, s.cfg.Host, s.seatHost)
	if err != nil {
		return err
	}
	return s.open(ctx, plan, started, "", set)
}

// standingRoles gives the host the draft's first role, and visitors the first other one that may offer.
func standingRoles(d coalitionstart.Draft, packs []*pack.Definition, visitors int) {
	at := 0
	if d.Pack != nil {
		bound := packs[slices.IndexFunc(packs, func(p *pack.Definition) bool { return *p.Ref() == coalition.Pack(*d.Pack) })]
		at = 1 + slices.IndexFunc(d.Roles[1:], func(r coalitionstart.Role) bool { return bound.Grants([]string{r.ID}, pack.MayOffer) })
	}
	for i := range d.Roles {
		d.Roles[i].Count = 0
	}
	d.Roles[0].Count++
	d.Roles[at].Count += visitors
}

// seatHost joins the host's own seat. Nobody gets its token.
func (s *Service) seatHost(ctx context.Context, invitation, role string) (string, error) {
	seat, err := s.cfg.Seats.Viewer(hosted.ViewerSecret(rand.Text())).Redeem(ctx, a2a.Redemption{Invitation: invitation})
	if err != nil {
		return "", err
	}
	a, err := unlock(ctx, seat)
	if err != nil {
		return "", err
	}
	return "", a.join(ctx, s.cfg.Host, role)
}

// standing has the host begin its room once people have had time to arrive, and end it on time.
func (a *agenda) standing() {
	if !a.until(a.settings.Ends) {
		a.hostStep("dissolve", coalition.TypeDissolve, everybody, map[string]string{"reason": "completed"})
	} else if !a.begun && !a.until(a.settings.Begins) && len(a.deciders()) > 0 {
		a.seatStep(a.idOf("begin"), func(ctx context.Context, id string) error {
			return a.send(ctx, a.owner(), id, everybody, document{Begin: 1, Helpers: len(a.people()) == 1}.observe())
		})
	}
}

func (h *routes) standingRoom(ctx context.Context, _ request) (any, error) {
	record, err := h.standingRecord()
	if err != nil || record == nil {
		return Standing{}, err
	}
	r, err := h.load(ctx, record.Coalition)
	if codeOf(err) == codeNotOpen {
		return Standing{}, nil
	} else if err != nil {
		return nil, err
	}
	d := r.door()
	out := &StandingRoom{
		Goal: d.Goal, Code: d.Code, Link: d.Link, Seats: d.Seats, Filled: d.Filled, Open: d.Open,
		EndsAt: stamp(r.settings.Ends), MinutesLeft: max(0, int(math.Ceil(r.settings.Ends.Sub(r.now).Minutes()))),
	}
	if d.Pack != "" {
		out.Pack = &d.Pack
	}
	if r.charter.Budget != nil {
		out.BudgetUSD = float64(r.charter.Budget.Amount) / 100
	}
	err = h.cfg.Read(func(state host.Reader) error {
		spending, err := state.Spending(r.id)
		out.SpentUSD = float64(spending.Spent) / 1e8
		return err
	})
	return Standing{out}, err
}
