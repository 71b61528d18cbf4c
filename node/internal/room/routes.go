package room

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxBody     = 160 << 10 // a join may bring an agent card
	requestTime = 2 * time.Minute
)

// routes serves rooms over HTTP.
type routes struct {
	*Service
	http     httpapi.Interface
	visitors *api.Callers
	waiting  *api.Gate
}

// request is one HTTP request.
type request struct {
	*http.Request
	w    http.ResponseWriter
	http httpapi.Interface
}

// accepted is a response with the status 202.
type accepted struct{ body any }

// Routes are the handlers by ServeMux pattern. admin lets only requests with the admin token through.
func (s *Service) Routes(admin func(http.HandlerFunc) http.Handler) map[string]http.Handler {
	h := &routes{s, httpapi.New(httpapi.Agent, s.cfg.Log), api.NewCallers(), api.NewGate("requests in rooms", 1024, 128, 16)}
	back := newWayBack(h)
	own, all := h.serve(h.ownRooms), admin(h.serve(h.allRooms))
	return map[string]http.Handler{
		"GET /v1/packs":               h.serve(h.packs),
		"GET /v1/standing":            h.serve(h.standingRoom),
		"GET /v1/door/{code}":         h.serve(h.lookUp),
		"POST /v1/door/owner":         h.serve(back.restore),
		"GET /v1/room/passphrase":     h.seated((*caller).hasPassphrase),
		"POST /v1/room/passphrase":    h.seated(withBody(back.setPassphrase)),
		"POST /v1/door/join":          h.serve(h.joinByCode),
		"POST /v1/invitations/accept": h.serve(h.accept),
		"GET /v1/rooms": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if text := httpapi.Bearer(r); text == "" || hosted.IsToken(text) {
				own.ServeHTTP(w, r)
			} else {
				all.ServeHTTP(w, r)
			}
		}),
		"GET /v1/coalition/door":      h.seated((*caller).ownDoor),
		"POST /v1/coalition/dissolve": h.seated(withBody((*caller).dissolve)),
		"POST /v1/invitations":        h.seated(withBody((*caller).invite)),
		"GET " + mediaPath + "{hash}": h.serve(h.media),
		"POST /v1/room/begin":         h.seated(withBody((*caller).begin)),
		"POST /v1/room/brief":         h.seated(withBody((*caller).brief)),
		"POST /v1/room/say":           h.seatedBy(h.knownSeat, withBody(h.sayPromptly)),
		"POST /v1/room/times":         h.seated(withBody((*caller).setTimes)),
		"POST /v1/room/job":           h.seated(withBody((*caller).wish)),
		"POST /v1/room/jobs":          h.seated(withBody((*caller).editJobs)),
		"GET /v1/room/overview":       h.serve(h.ownOverview),
		"POST /v1/room/answer":        h.seated(withBody((*caller).answer)),
		"POST /v1/room/agree":         h.seated(withBody((*caller).agree)),
		"POST /v1/room/place":         h.seated(withBody((*caller).setPlace)),
		"POST /v1/room/note":          h.seated(withBody((*caller).correctNote)),
		"POST /v1/room/title":         h.seated(withBody((*caller).retitle)),
		"POST /v1/room/name":          h.seated(withBody((*caller).rename)),
		"POST /v1/room/phone":         h.seated(withBody((*caller).setPhone)),
		"POST /v1/room/limit":         h.seated(withBody((*caller).setLimit)),
		"POST /v1/room/reconsider":    h.seated(withBody((*caller).reconsider)),
		"POST /v1/room/release":       h.seated(withBody((*caller).release)),
		"POST /v1/room/rejoin":        h.seated(withBody((*caller).rejoin)),
		"POST /v1/room/suggest":       h.seated(withBody((*caller).suggest)),
		"POST /v1/room/result":        h.seated(withBody((*caller).writeResult)),
		"POST /v1/room/leave":         h.serve(h.leave),
		"POST /v1/room/remove":        h.seated(withBody((*caller).remove)),
		"POST /v1/room/reissue":       h.seated(withBody((*caller).reissue)),
		"POST /v1/room/code":          h.seated(withBody((*caller).replaceCode)),
		"POST /v1/room/notify":        h.seated(withBody((*caller).subscribe)),
		"POST /v1/room/done":          h.seated(withBody((*caller).finish)),
		"POST /v1/room/voice":         h.seated((*caller).voice),
		"POST /v1/room/photo":         h.seated((*caller).photo),
		"POST /v1/room/mint":          h.seated((*caller).mint),
		"POST /v1/room/mint/approve":  h.seated(withBody((*caller).approve)),
		"POST /v1/room/mint/frame":    h.seated((*caller).frame),
	}
}

func (h *routes) serve(do func(context.Context, request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTime)
		defer cancel()
		out, err := do(ctx, request{r, w, h.http})
		status := http.StatusOK
		if later, ok := out.(accepted); ok {
			status, out = http.StatusAccepted, later.body
		}
		if file, ok := out.(pictureFile); ok && err == nil {
			err = file.write(w, h.http)
		} else if err == nil {
			err = h.http.Write(w, status, out)
		}
		if err == nil {
			h.cfg.OnCall(r.Pattern, "")
			return
		}
		if no, ok := err.(*coalition.Refusal); ok {
			err = machine.Refuse(string(no.Code), "read the room's present state in the feed", "%s", cmp.Or(no.Detail.Message, string(no.Code)))
		}
		status, no := h.http.Refusing(w, err)
		h.cfg.OnCall(r.Pattern, no.Code)
		body := map[string]any{"error": no.Code, "detail": no.Message, "fix": no.Fix}
		if policy := no.Data["policy"]; policy != nil {
			body["policy"] = policy
		}
		api.WriteJSON(w, status, body)
	}
}

func (r request) decode(v any) error {
	body, err := r.http.ReadJSON(r.w, r.Request, maxBody)
	if err != nil {
		return err
	}
	if body, err = canon.Canonicalize(body); err != nil || canon.Decode(body, v) != nil { // the decoder's words could quote a private answer
		return machine.Refuse(string(coalition.SchemaInvalid), "`deliberd help reference/rooms` lists the fields of each route", "the body is no JSON object with this route's fields")
	}
	return nil
}

// caller is a viewer in their room.
type caller struct {
	*room
	request request
	me      *member
	hosted  *seats.Seat
}

func withBody[B, R any](do func(*caller, context.Context, B) (R, error)) func(*caller, context.Context) (any, error) {
	return func(c *caller, ctx context.Context) (any, error) {
		var body B
		if err := c.request.decode(&body); err != nil {
			return nil, err
		}
		return do(c, ctx, body)
	}
}

// seatsOf lists the seats of a request's viewer token, the oldest first.
func (h *routes) seatsOf(ctx context.Context, r request) ([]*seats.Seat, error) {
	text := httpapi.Bearer(r.Request)
	if hosted.IsToken(text) {
		if all, err := h.cfg.Seats.Viewer(hosted.ViewerSecret(text)).Seats(ctx); err != nil || len(all) > 0 {
			if err == nil {
				api.Vouch(ctx)
			}
			return all, err
		}
	} else if text != "" {
		if _, err := h.cfg.Host.Authenticate(ctx, text); err == nil {
			return nil, machine.Refuse("own_agent", "use this token at /a2a and /v1/feed", "your agent sends your messages: the host has no keys to sign with")
		}
	}
	return nil, machine.Refuse(httpapi.CodeUnauthenticated, "send Authorization: Bearer and the token that joining the room returned", "the request has no token of a hosted seat")
}

func (h *routes) firstSeat(ctx context.Context, r request) (*seats.Seat, error) {
	all, err := h.seatsOf(ctx, r)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

func (h *routes) seated(do func(*caller, context.Context) (any, error)) http.Handler {
	return h.seatedBy(h.firstSeat, do)
}

func (h *routes) seatedBy(find func(context.Context, request) (*seats.Seat, error), do func(*caller, context.Context) (any, error)) http.Handler {
	return h.serve(func(ctx context.Context, r request) (any, error) {
		seat, err := find(ctx, r)
		if err != nil {
			return nil, err
		}
		leave, err := h.waiting.Enter(seat.Coalition+"/"+seat.Participant, seat.Coalition)
		if err != nil {
			return nil, err
		}
		defer leave()
		c := &caller{request: request{r.Request, r.w, r.http.For(seat.Coalition, seat.Participant)}, hosted: seat}
		if err := h.place(ctx, c); err != nil {
			return nil, err
		}
		return do(c, ctx)
	})
}

// place puts a caller into their room as this node has it now.
func (h *routes) place(ctx context.Context, c *caller) (err error) {
	if c.room, err = h.load(ctx, c.hosted.Coalition); err != nil {
		return err
	}
	return c.identify(c.hosted.Participant)
}

// refresh brings a caller's room and vault up to date.
func (c *caller) refresh(ctx context.Context) error {
	fresh, err := c.reload(ctx)
	if err != nil {
		return err
	}
	c.room = fresh
	if err := c.identify(c.me.id); err != nil {
		return err
	}
	c.hosted, err = c.seat(c.me.id)
	return err
}

func (c *caller) identify(participant string) error {
	if c.me = c.member(participant); c.me == nil || c.me.left {
		return machine.Refuse(string(coalition.UnknownParticipant), "join with join_coalition at /mcp", "you are no member of the room")
	}
	return nil
}

func notYours(what string) error {
	return machine.Refuse("not_your_request", "ask them to do it", "only %s may do this", what)
}

func (c *caller) checkOwner() error {
	if c.me.id != c.owner() {
		return notYours("the room's owner")
	}
	return nil
}
