package room

import (
	"context"
	"net/http"
	"strconv"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/machine"
)

const mediaPath = "/v1/room/media/"

// pictureFile is a response that is no JSON.
type pictureFile struct {
	viewer a2a.Caller
	jpeg   []byte
}

// media finds a picture in the caller's rooms, also in those that have ended.
func (h *routes) media(ctx context.Context, r request) (any, error) {
	viewers, err := h.viewersOf(ctx, r)
	if err != nil {
		return nil, err
	}
	var out pictureFile
	err = h.cfg.Read(func(state host.Reader) error {
		for _, out.viewer = range viewers {
			snap, err := h.snapshot(state, out.viewer.CoalitionID)
			if err == nil && snap.viewer(out.viewer.Participant) != nil {
				out.jpeg, err = state.PictureFile(snap.id, r.PathValue("hash"))
			}
			if err != nil || out.jpeg != nil {
				return err
			}
		}
		return machine.Refuse(machine.CodeNotFound, "use image.src of a result in your feed", "your room has no such picture")
	})
	return out, err
}

// viewersOf lists whom a token speaks for: hosted seats, or a member with its own keys.
func (h *routes) viewersOf(ctx context.Context, r request) (all []a2a.Caller, _ error) {
	if text := httpapi.Bearer(r.Request); text != "" && !hosted.IsToken(text) {
		if viewer, err := h.cfg.Host.Authenticate(ctx, text); err == nil {
			api.Vouch(ctx)
			return []a2a.Caller{viewer}, h.cfg.CatchUp(ctx)
		}
	}
	seats, err := h.seatsOf(ctx, r)
	for _, seat := range seats {
		all = append(all, a2a.Caller{CoalitionID: seat.Coalition, Participant: seat.Participant})
	}
	return all, err
}

// write sends the picture so that no browser takes it for a page, whatever a faulty voter has stored.
func (f pictureFile) write(w http.ResponseWriter, through httpapi.Interface) error {
	share := through.For(f.viewer.CoalitionID, f.viewer.Participant).Hold(w)
	defer share.Close()
	if !share.Grow(int64(len(f.jpeg))) {
		return httpapi.NoRoom(len(f.jpeg))
	}
	w.Header().Set("Content-Length", strconv.Itoa(len(f.jpeg)))
	w.Header().Set("Content-Security-Policy", "default-src 'none'; sandbox")
	httpapi.WriteAs(w, http.StatusOK, "image/jpeg", f.jpeg)
	return nil
}
