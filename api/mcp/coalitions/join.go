package coalitions

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxSeats = 32 // of one caller, knocks included
	cardPath = "/.well-known/agent-card.json"
	idSyntax = `[0-9A-HJKMNP-TV-Z]{26}`

	codeKnocked = "knock_waiting"
)

var (
	coalitionID = lazyregexp.New(`^` + idSyntax + `$`)
	shortCode   = lazyregexp.New(`^[0-9A-Za-z]{4}-?[0-9A-Za-z]{4}$`)
	bareCode    = lazyregexp.New(`^[0-9A-Za-z_-]{43}$`) // an invitation as POST /admin/coalitions returns it
)

type joinArgs struct {
	Invite string   `json:"invite" minLength:"1" maxLength:"4096" doc:"An invitation link, a short code, or a Coalition's id. With an id you take the seat that is held for you, or else knock."`
	Roles  []string `json:"roles,omitzero" minLength:"1" maxLength:"128" maxItems:"32" uniqueItems:"true" doc:"Roles of the charter to hold; member by default."`
	Name   string   `json:"name,omitempty" is:"line" maxLength:"60" doc:"Your user's name, which everybody in a room sees. The first one stays."`
}

type joined struct {
	CoalitionID string            `json:"coalition_id"`
	Participant string            `json:"participant"`
	Roles       []string          `json:"roles"`
	Charter     coalition.Charter `json:"charter"`
	Skills      []coalition.Skill `json:"skills,omitempty" doc:"From the Coalition's pack; only in the result of join_coalition."`
	inRoom
}

func (j joined) summary() string {
	if j.Room != nil {
		return paragraphs("You have joined the room "+j.CoalitionID+".", j.text(),
			"Call my_view to show it to your user, and answer_room with their answer.")
	}
	return fmt.Sprintf("You are %q in Coalition %s, with the roles %q. Its goal: %q. Your offers count after accept_charter.", j.Participant, j.CoalitionID, j.Roles, j.Charter.Goal)
}

func (s *seat) joined() joined {
	return joined{s.Coalition(), s.Participant(), s.view.Roles, s.view.Charter, nil, inRoom{}}
}

func (c *call) join(ctx context.Context, in joinArgs) (out joined, err error) {
	if in.Roles == nil {
		in.Roles = []string{"member"}
	}
	err = c.alone(ctx, func(ctx context.Context) error {
		slot, err := c.account.admit(ctx, strings.TrimSpace(in.Invite))
		if err == nil {
			out, err = c.account.join(ctx, slot, in.Roles)
		}
		return err
	})
	if err == nil && c.req != nil {
		out.inRoom, err = c.enter(ctx, out.CoalitionID, strings.TrimSpace(in.Name))
	}
	return out, err
}

// join binds a seat's owner key, unless that was done before.
func (a Account) join(ctx context.Context, slot string, roles []string) (joined, error) {
	if err := a.unlock(ctx, slot); err != nil {
		return joined{}, err
	}
	key, err := a.ownerKey(slot)
	if err != nil {
		return joined{}, err
	}
	cfg := a.config(slot)
	cfg.Owner = member.NewOwner(key, replies(member.Undecided))
	m, err := member.Open(cfg)
	if err != nil {
		return joined{}, err
	}
	defer m.Close()
	if err := m.Join(ctx, roles...); err != nil {
		err = advise(err, coalition.StageMismatch, "tell your user: nobody joins once planning has begun")
		return joined{}, advise(err, coalition.NotAuthorized, "call again with roles that the opener has named: the seat is kept for you")
	}
	s := &seat{Member: m}
	err = s.look(ctx)
	out := s.joined()
	if err == nil && out.Charter.Pack != nil {
		out.Skills, _ = a.skills(ctx, m) // another host may not serve them, and the join has succeeded
	}
	return out, err
}

// admit gets the seat that an invite leads to, and returns its slot.
func (a Account) admit(ctx context.Context, invite string) (string, error) {
	if coalitionID.MatchString(invite) {
		if slot, err := a.find(invite); !is(err, coalition.UnknownParticipant) {
			return slot, err
		}
		if r, ok := a.store.(*replicated); ok {
			if err := r.checkUnlimited(); err != nil {
				return "", err
			}
			link, err := a.knock(ctx, a.config(invite), invite)
			if err != nil {
				return "", err
			}
			return a.admit(ctx, link)
		}
		return a.occupy(ctx, invite, func(cfg member.Config) (*member.Member, error) {
			link, err := a.knock(ctx, cfg, invite)
			if err != nil {
				return nil, err
			}
			cfg.Nodes = a.nodes
			return member.Redeem(ctx, cfg, link)
		})
	}
	i, err := a.invitation(invite)
	if err != nil {
		return "", err
	}
	var slot string
	if r, ok := a.store.(*replicated); ok {
		slot, err = r.redeem(ctx, i)
	} else {
		slot, err = a.occupy(ctx, i.Code, func(cfg member.Config) (*member.Member, error) { return member.Redeem(ctx, cfg, i.String()) })
	}
	if a.own {
		err = advise(err, member.CodeBadInvitation, ownOnly)
	}
	return slot, err
}

const ownOnly = "ask the opener for a new invitation; a node joins only Coalitions of its own cluster, so for another host run `deliberd mcp`"

// invitation reads a link or a short code.
func (a Account) invitation(invite string) (member.Invitation, error) {
	if shortCode.MatchString(invite) && len(a.nodes) > 0 {
		code := strings.ToUpper(invite[:4] + "-" + invite[len(invite)-4:])
		return member.Invitation{HostCard: strings.TrimSuffix(a.nodes[0], "/") + cardPath, Code: code, Short: true, Nodes: a.nodes[1:]}, nil
	}
	if bareCode.MatchString(invite) && len(a.nodes) > 0 {
		return member.Invitation{HostCard: strings.TrimSuffix(a.nodes[0], "/") + cardPath, Code: invite, Nodes: a.nodes[1:]}, nil
	}
	i, err := member.ParseInvitation(invite)
	if err != nil || !a.own {
		return i, err
	}
	// The path is all of a link that would reach this node's own door, so a proxy's prefix is dropped.
	u, err := url.Parse(i.HostCard)
	if err != nil || u.RawQuery != "" || !strings.HasSuffix(u.RequestURI(), cardPath) {
		return i, machine.Refuse(member.CodeBadInvitation, ownOnly, "the link does not name the card of this host")
	}
	if i.Nodes = nil; u.RequestURI() != cardPath {
		i.HostCard = u.Scheme + "://" + u.Host + cardPath
		if i.HostKey != nil { // the key is still compared; without a kid, the member takes the card's address from the host
			i.HostKey.KID = ""
		}
	}
	return i, nil
}

// knock returns an invitation once the opener has said yes.
func (a Account) knock(ctx context.Context, cfg member.Config, id string) (link string, err error) {
	cfg.Nodes = a.nodes
	said, err := member.Knock(ctx, cfg, id, member.Printable(a.name, 64))
	switch {
	case err != nil:
		return "", advise(err, machine.CodeNotFound, "ask the opener for an invitation link")
	case said.Answer == "waiting":
		return "", machine.Refuse(codeKnocked, "call join_coalition again later, with the same id", "you have knocked, and the opener has not answered yet")
	case said.Answer == "no":
		return "", machine.Refuse(string(coalition.NotAuthorized), "tell your user", "the opener has not let you in")
	}
	return said.Link, nil
}

// occupy has redeem fill the slot of an invite. Where that fails the slot stays for the
// next attempt, since the host's answer may have been lost.
func (a Account) occupy(ctx context.Context, invite string, redeem func(member.Config) (*member.Member, error)) (string, error) {
	slot := a.slot(invite)
	others, err := a.held()
	if err != nil {
		return "", err
	}
	others = slices.DeleteFunc(others, func(h held) bool { return h.slot == slot })
	if err := a.makeRoom(ctx, others); err != nil {
		return "", err
	}
	m, err := redeem(a.config(slot))
	if is(err, member.CodeBadInvitation) || is(err, machine.CodeNotFound) {
		return "", errors.Join(err, a.release(ctx, slot))
	}
	if err != nil {
		return "", err
	}
	if err := m.Close(); err != nil {
		return "", err
	}
	if slices.ContainsFunc(others, func(h held) bool { return h.coalition == m.Coalition() }) {
		twice := machine.Refuse(machine.CodeAlreadyExists, "go on with the seat that you have, and tell the opener that this invitation is used up", "you have a seat in Coalition %s already, and can be only one participant", m.Coalition())
		return "", errors.Join(twice, a.release(ctx, slot))
	}
	return slot, nil
}

// makeRoom gives up an attempt that has led to no seat, if all slots are in use.
func (a Account) makeRoom(ctx context.Context, used []held) error {
	if len(used) < maxSeats {
		return nil
	}
	if i := slices.IndexFunc(used, func(h held) bool { return h.coalition == "" }); i >= 0 {
		return a.release(ctx, used[i].slot)
	}
	return machine.Refuse(machine.CodeOverQuota, "call leave_coalition for those that are over", "you have seats in %d Coalitions, which is the most", maxSeats)
}

type left struct {
	CoalitionID string `json:"coalition_id"`
	Left        bool   `json:"left"`
}

func (l left) summary() string { return "You have left Coalition " + l.CoalitionID + "." }

func (c *call) leave(ctx context.Context, in coalitionArgs) (left, error) {
	erased := false // the seat's keys, at the Coalition's end
	unlock := func(ctx context.Context, slot string) error {
		err := c.account.unlock(ctx, slot)
		if erased = is(err, coalition.StageMismatch); erased {
			return nil
		}
		return err
	}
	return left{in.CoalitionID, true}, c.withSeat(ctx, in.CoalitionID, unlock, func(ctx context.Context, s *seat) error {
		if !erased {
			// A seat that the host does not count, or no longer, is given up all the same.
			if err := s.Leave(ctx); err != nil && !is(err, coalition.UnknownParticipant) && !is(err, member.CodeUnauthenticated) {
				return err
			}
		}
		return errors.Join(s.Close(), c.account.release(ctx, s.slot)) // Windows renames no folder with an open file
	})
}
