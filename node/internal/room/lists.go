package room

import (
	"cmp"
	"context"

	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/httpapi"
)

func (h *routes) packs(ctx context.Context, _ request) (any, error) {
	all, err := h.installed(ctx)
	out := Packs{Packs: []Pack{}, Upgraded: true, Choices: true}
	for _, d := range all {
		p := Pack{Name: d.Name, Version: d.Version, Needs: []string{}, Examples: []string{}}
		for _, role := range d.Roles {
			p.Roles = append(p.Roles, Role{role.ID, cmp.Or(role.Label, role.ID)})
		}
		for _, t := range d.RoomTemplates() {
			if t.Scope == nil { // the list is public
				p.Needs = append(p.Needs, t.Title)
			}
		}
		if d.Suggest != nil {
			p.Examples = append(p.Examples, d.Suggest.Examples...)
		}
		out.Packs = append(out.Packs, p)
	}
	return out, err
}

func (s *Service) installed(ctx context.Context) (all []*pack.Definition, err error) {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	err = s.cfg.Read(func(r host.Reader) (err error) {
		all, err = pack.Installed(r)
		return err
	})
	return all, err
}

// ownRooms is empty without a token: a room's goal is for its members.
func (h *routes) ownRooms(ctx context.Context, r request) (any, error) {
	var ids []string
	if httpapi.Bearer(r.Request) != "" {
		all, err := h.seatsOf(ctx, r)
		if err != nil {
			return nil, err
		}
		for _, seat := range all {
			ids = append(ids, seat.Coalition)
		}
	}
	return h.summaries(func(host.Reader) ([]string, error) { return ids, nil })
}

func (h *routes) allRooms(ctx context.Context, _ request) (any, error) {
	if err := h.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	return h.summaries(host.Reader.Rooms)
}

func (h *routes) summaries(list func(host.Reader) ([]string, error)) (Rooms, error) {
	out := Rooms{[]Summary{}}
	err := h.cfg.Read(func(r host.Reader) error {
		ids, err := list(r)
		for i := 0; i < len(ids) && err == nil; i++ {
			var s *snapshot
			if s, err = h.snapshot(r, ids[i]); s != nil {
				out.Rooms = append(out.Rooms, Summary{s.id, s.charter.Goal, s.phase(timeOf(r.Now)), s.capacity(), len(s.people())})
			}
		}
		return err
	})
	return out, err
}
