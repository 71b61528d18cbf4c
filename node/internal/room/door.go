package room

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

const (
	codesAnHour = 600 // from one address
	maxInvited  = 16  // in one request
	joinPath    = "/#/join/"
)

func (s *snapshot) link(secret string) string {
	return strings.TrimSuffix(s.head.HostCardURL, "/.well-known/agent-card.json") + joinPath + secret
}

func (r *room) door() Door {
	d := Door{
		CoalitionID: r.id, Goal: r.charter.Goal, Code: r.secrets.Code, Link: r.link(r.secrets.Code),
		Seats: r.capacity(), Filled: len(r.party()), Open: r.admits() && !r.over(r.now) && !(r.record.Standing && r.full()),
		Title: r.title(), GuestNote: r.guestNote(), Slots: r.slots, Jobs: []string{},
		Place: r.place, When: r.eventTime(r.now), OpenEnded: r.settings.OpenEnded, JobList: r.shownJobs(anybody),
		Limit: r.guests.limit, Free: r.guests.free(),
	}
	for _, j := range d.JobList {
		d.Jobs = append(d.Jobs, j.Title)
		for i := range j.Places {
			j.Places[i].Seat, j.Places[i].Name = "", ""
		}
	}
	for _, m := range r.party() {
		if answer := r.coming(m, shownTime(d.When)); answer != "" && answer != roomview.No {
			d.Coming += m.heads()
		}
	}
	for _, id := range r.settings.visitorRoles() {
		role := Role{id, id}
		if r.pack != nil {
			d.Pack, role.Label = r.pack.Name, cmp.Or(r.pack.Role(id).Label, id)
		}
		d.Roles = append(d.Roles, role)
	}
	return d
}

// full reports whether as many people have come as a standing room seats, late ones included.
func (s *snapshot) full() bool {
	n := 0
	for _, m := range s.members {
		if m.kind == kindPerson || m.kind == kindAgent {
			n++
		}
	}
	return n >= s.capacity()
}

func (c *caller) ownDoor(context.Context) (any, error) { return c.door(), c.checkOwner() }

// behind is the room that a short code or an invitation admits to now.
func (h *routes) behind(ctx context.Context, r request, how a2a.Redemption) (*room, error) {
	if how.Code != "" { // short enough to be guessed
		if err := h.visitors.Charge(r.Request, codesAnHour); err != nil {
			return nil, err
		}
	}
	id, err := h.destination(ctx, how)
	if err == nil {
		err = h.cfg.CatchUp(ctx)
	}
	if err != nil {
		return nil, err
	}
	found, err := h.load(ctx, id)
	_, replaced := h.destination(ctx, how) // a code that was replaced meanwhile must not lead to the new one
	return found, cmp.Or(replaced, err)
}

func (h *routes) destination(ctx context.Context, how a2a.Redemption) (string, error) {
	to, err := h.cfg.Host.Destination(ctx, how)
	if codeOf(err) == host.CodeBadInvitation {
		err = machine.Refuse(machine.CodeNotFound, "check it, or ask the organizer for a new one", "this code or invitation admits nobody now")
	}
	return to.CoalitionID, err
}

func (h *routes) lookUp(ctx context.Context, r request) (any, error) {
	found, err := h.roomOfCode(ctx, r, r.PathValue("code"))
	if err != nil {
		return nil, err
	}
	return found.door(), nil
}

// visitor is somebody who is taking a hosted seat.
type visitor struct {
	seats.Viewer
	token, name string
}

// arrive makes a visitor's token. With an Idempotency-Key the same request has the same one,
// and seat is what an earlier attempt has redeemed.
func (h *routes) arrive(ctx context.Context, r request, secret, name string) (v visitor, seat *seats.Seat, err error) {
	key := cmp.Or(r.Header.Get("Idempotency-Key"), rand.Text()+rand.Text())
	if len(key) < 32 || len(key) > 256 {
		return v, nil, machine.Refuse(machine.CodeMalformed, "use a random text", "an Idempotency-Key has 32 to 256 characters")
	}
	if v.name, err = displayName(name); err != nil {
		return v, nil, err
	}
	v.token = hosted.NewViewerToken([]byte(key + "\x00" + secret))
	v.Viewer = h.cfg.Seats.Viewer(hosted.ViewerSecret(v.token))
	all, err := v.Seats(ctx)
	if len(all) > 0 {
		seat = all[0]
	}
	return v, seat, err
}

// sit joins a redeemed seat in a role; "" is the one that was planned for it.
func (h *routes) sit(ctx context.Context, v visitor, seat *seats.Seat, role string) (any, error) {
	r, err := h.load(ctx, seat.Coalition)
	if err != nil {
		return nil, err
	}
	a, err := unlock(ctx, seat)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(r.settings.Seats, func(p place) bool { return p.Participant == seat.Participant }); i >= 0 {
		role = cmp.Or(role, r.settings.Seats[i].Role)
	}
	roles := []string{cmp.Or(role, r.settings.visitorRoles()[0])}
	if strings.HasPrefix(seat.Participant, kindOther+"-") {
		roles = nil
	}
	if err = a.join(ctx, h.cfg.Host, roles...); err == nil && v.name != "" && roles != nil {
		err = r.introduce(ctx, seat.Participant, v.name)
	}
	return Joined{seat.Coalition, seat.Participant, v.token, seat.HostKey}, err
}

// secretOf takes an invitation out of a room's link, or of a link of `deliberd coalition`.
func secretOf(text string) string {
	text = strings.TrimSpace(text)
	if _, secret, ok := strings.Cut(text, joinPath); ok {
		return secret
	}
	text = text[strings.Index(text, "#")+1:]
	values, _ := url.ParseQuery(text) // the fields that can be read
	return cmp.Or(values.Get("invitation"), text)
}

func (h *routes) accept(ctx context.Context, r request) (any, error) {
	var in AcceptRequest
	if err := r.decode(&in); err != nil {
		return nil, err
	}
	how := a2a.Redemption{Invitation: secretOf(in.Invitation)}
	if len(how.Invitation) <= len("XXXX-XXXX") { // the room's own link has its short code
		return h.enter(ctx, r, JoinRequest{Code: how.Invitation, DisplayName: in.DisplayName})
	}
	v, seat, err := h.arrive(ctx, r, how.Invitation, in.DisplayName)
	if err == nil && seat == nil {
		var to *room
		if to, err = h.behind(ctx, r, how); err == nil && (!to.admits() || to.over(to.now)) {
			err = errClosed
		} else if err == nil {
			seat, err = v.Redeem(ctx, how)
		}
	}
	if err != nil {
		return nil, err
	}
	return h.sit(ctx, v, seat, "")
}

var errClosed = notOpen("ask the owner to start another room", "the room admits nobody any more")

const maxCardURL = 2048

// checkCard refuses half a card, whose sender would get a hosted seat without wanting one.
func (in *JoinRequest) checkCard() error {
	if string(in.Card) == "null" {
		in.Card = nil
	}
	switch {
	case (in.CardURL == "") != (in.Card == nil):
		return machine.Refuse(machine.CodeMalformed, "send both, or neither for a hosted seat; the node fetches no card", "the body has only one of card_url and card")
	case len(in.CardURL) > maxCardURL:
		return machine.Refuse(machine.CodeMalformed, "use a shorter address", "card_url has at most %d bytes", maxCardURL)
	}
	return nil
}

func (h *routes) joinByCode(ctx context.Context, r request) (any, error) {
	var in JoinRequest
	if err := r.decode(&in); err != nil {
		return nil, err
	}
	return h.enter(ctx, r, in)
}

// enter seats a visitor, or their agent, by the room's short code or its link.
func (h *routes) enter(ctx context.Context, r request, in JoinRequest) (any, error) {
	if in.Code = secretOf(in.Code); in.Code == "" {
		return nil, machine.Refuse(machine.CodeMalformed, "send the code, the invitation or the link as you got it", "the body has no code or invitation")
	}
	if err := in.checkCard(); err != nil {
		return nil, err
	}
	v, seat, err := h.arrive(ctx, r, in.Code, in.DisplayName)
	if err != nil {
		return nil, err
	}
	if seat != nil {
		return h.sit(ctx, v, seat, in.Role)
	}
	to, err := h.behind(ctx, r, a2a.Redemption{Code: in.Code})
	switch {
	case err != nil:
		return nil, err
	case to.record.Standing && !to.door().Open:
		return nil, notOpen("join the next one, which GET /v1/standing lists when this one has ended", "the standing room admits nobody any more")
	case !to.door().Open:
		return nil, errClosed
	case in.Role != "" && !slices.Contains(to.settings.visitorRoles(), in.Role):
		return nil, machine.Refuse(machine.CodeMalformed, "use one of: "+strings.Join(to.settings.visitorRoles(), ", "), "visitors cannot take the role %.64q", in.Role)
	}
	for _, how := range to.waysIn(in.Role) {
		if in.Card != nil {
			var at a2a.Admission
			how.CardURL, how.Card, how.Key = in.CardURL, in.Card, r.Header.Get("Idempotency-Key")
			if at, err = h.cfg.Host.Redeem(ctx, how); err == nil {
				return Joined{at.CoalitionID, at.Participant, at.Token, to.hostKey()}, nil
			}
		} else if seat, err = v.Redeem(ctx, how); err == nil {
			return h.sit(ctx, v, seat, in.Role)
		}
		if codeOf(err) != host.CodeBadInvitation { // otherwise another visitor was faster
			break
		}
	}
	return nil, err
}

func (s *snapshot) hostKey() coalition.OwnerKey {
	return coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", X: s.head.HostKey, KID: sign.Thumbprint(s.head.HostKey)}
}

// waysIn lists the planned seats that are free, so that the charter needs no revision, and then the code itself.
func (r *room) waysIn(role string) (all []a2a.Redemption) {
	for _, id := range r.freeSeats(role) {
		all = append(all, a2a.Redemption{Invitation: r.secrets.Invitations[id]})
	}
	return append(all, a2a.Redemption{Code: r.secrets.Code})
}

func (c *caller) invite(ctx context.Context, in InviteRequest) (any, error) {
	next := map[string]func(context.Context) (string, error){"": c.inviteMember, "member": c.inviteMember, kindOther: c.inviteBusiness}[in.Kind]
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case next == nil || in.Count < 0 || in.Count > maxInvited:
		return nil, machine.Refuse(machine.CodeMalformed, `send {"kind": "member", "count": 1}`, "kind is member or business, and count is 1 to %d", maxInvited)
	case !c.admits():
		return nil, errClosed
	}
	var out Invitations
	for range max(1, in.Count) {
		secret, err := next(ctx)
		if err != nil {
			return nil, err
		}
		out.Invitations = append(out.Invitations, Invitation{secret, c.link(secret)})
	}
	return out, nil
}

// inviteMember hands out each seat once: the planned ones, and then further ones.
func (c *caller) inviteMember(ctx context.Context) (string, error) {
	for i := 2; i <= coalitionstart.MaxPeople; i++ {
		name := fmt.Sprint("p", i)
		if c.member(name) != nil || c.taken("invited/"+name) {
			continue
		}
		step, err := c.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: c.id, Key: "invited/" + name})
		if err != nil {
			return "", err
		}
		if planned := c.secrets.Invitations[name]; step.Repeated {
			continue
		} else if planned != "" {
			return planned, nil
		}
		return firstInvitation(c.cfg.Host.Invite(ctx, c.id, []string{name}))
	}
	return "", machine.Refuse(machine.CodeOutOfRange, "share the room's code", "a room invites at most %d people", coalitionstart.MaxPeople)
}

func (c *caller) inviteBusiness(ctx context.Context) (string, error) {
	return firstInvitation(c.cfg.Host.Enroll(ctx, host.Enroll{Coalition: c.id, Enrollment: host.Enrollment{Kind: kindOther}}))
}

func firstInvitation(created a2a.Created, err error) (string, error) {
	if err != nil {
		return "", err
	}
	return created.Invitations[0].Invitation, nil
}

// roomOfCode also finds a room that admits nobody any more.
func (h *routes) roomOfCode(ctx context.Context, r request, code string) (*room, error) {
	if err := h.visitors.Charge(r.Request, codesAnHour); err != nil {
		return nil, err
	}
	key, err := h.cfg.Host.Prove(a2a.Redemption{Code: code}, "")
	if err == nil {
		err = h.cfg.CatchUp(ctx)
	}
	if err != nil {
		return nil, err
	}
	var id string
	err = h.cfg.Read(func(state host.Reader) (err error) {
		id, err = state.CoalitionOfCode(key.Invitation)
		return err
	})
	if err != nil {
		return nil, err
	}
	if id == "" {
		return nil, errNoSuchCode
	}
	found, err := h.load(ctx, id)
	if err != nil {
		return nil, err
	}
	if now, err := h.cfg.Host.Prove(a2a.Redemption{Code: found.secrets.Code}, ""); err != nil || now.Invitation != key.Invitation {
		return nil, errNoSuchCode // it was replaced meanwhile, and must not lead to the new one
	}
	return found, nil
}

var errNoSuchCode = machine.Refuse(machine.CodeNotFound, "check it, or ask the organizer",
	"no room has this code; a code stops working when it is replaced, or its room is cancelled or ends")
