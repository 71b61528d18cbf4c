package oauth

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

const (
	// seatPrefix and a [seatRef] name the hosted token of a seat's grant.
	seatPrefix = "oauth-seat/"
	// viewerBlob names the hosted token's blob that holds the seat's viewer token.
	viewerBlob = "viewer"

	// Guests need no account, so they get a share of a node's tokens that others do not depend on.
	maxSeatGrants      = 256
	maxCoalitionGrants = 64
	// maxSeatClients is how many grants a seat keeps. Clients are often removed without revoking theirs.
	maxSeatClients = 4
)

// seatRef names a hosted seat as the replicated state does. It is no secret.
type seatRef struct{ coalition, viewer string }

func (r seatRef) name() string { return seatPrefix + r.coalition + "/" + r.viewer }

// seatGrant is a hosted token that stands for a seat.
type seatGrant struct {
	seatRef
	id string
}

// seatGrants lists this node's grants of seats, the oldest first.
func (s *Server) seatGrants() (all []seatGrant) {
	for _, t := range s.cfg.Tokens.List() {
		if rest, ok := strings.CutPrefix(t.Name, seatPrefix); ok {
			coalition, viewer, _ := strings.Cut(rest, "/")
			all = append(all, seatGrant{seatRef{coalition, viewer}, t.ID})
		}
	}
	return all
}

func (s *Server) grantsOf(seat seatRef) []seatGrant {
	return slices.DeleteFunc(s.seatGrants(), func(g seatGrant) bool { return g.seatRef != seat })
}

func (s *Server) deleteGrants(all []seatGrant) error {
	var failed error
	for _, g := range all {
		_, err := s.cfg.Tokens.Revoke(g.id)
		if _, gone := machine.IsRefusal(err); !gone {
			failed = errors.Join(failed, err)
		}
	}
	return failed
}

// storeSeat keeps a viewer token under a new hosted token. The caller holds s.issuing.
func (s *Server) storeSeat(ctx context.Context, given consent) (hosted.Issued, error) {
	c := s.cfg.Coalitions
	if _, err := c.seat(ctx, given.secret, given.coalition); err != nil {
		return hosted.Issued{}, err
	}
	seat := seatRef{given.coalition, c.viewer(given.secret).ID()}
	displaced, err := s.displacedBy(ctx, seat)
	if err == nil {
		err = s.deleteGrants(displaced)
	}
	if err != nil {
		return hosted.Issued{}, err
	}
	issued, err := s.cfg.Tokens.Issue(ctx, seat.name(), nil, 0)
	if err != nil {
		return issued, err
	}
	grant, err := s.cfg.Tokens.Unseal(ctx, issued.Token)
	if err == nil {
		err = grant.Put(viewerBlob, []byte(given.secret))
	}
	if err != nil {
		return issued, errors.Join(err, s.deleteGrants([]seatGrant{{seat, issued.ID}}))
	}
	return issued, nil
}

// viewerToken opens a seat's grant. It refuses with unauthenticated once the seat has ended.
func (s *Server) viewerToken(ctx context.Context, grant *hosted.Participant, coalition string) (string, error) {
	token, _, err := grant.Get(viewerBlob)
	if err == nil {
		_, err = s.cfg.Coalitions.seat(ctx, string(token), coalition)
	}
	return string(token), err
}

// displacedBy lists the grants that a new one for a seat would delete. It refuses with over_quota.
func (s *Server) displacedBy(ctx context.Context, seat seatRef) ([]seatGrant, error) {
	all := s.seatGrants()
	if err := s.cfg.Coalitions.CatchUp(ctx); err != nil { // a seat that this node has yet to see is not gone
		return nil, err
	}
	var sorted grantsByState
	err := s.cfg.Coalitions.Read(func(state host.Reader) error {
		for _, g := range all {
			if err := sorted.add(state, g); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return sorted.displacedBy(seat)
}

// grantsByState holds grants in the order of their age.
type grantsByState struct {
	live     []seatGrant
	readOnly []seatGrant // the Coalition has ended
	gone     []seatGrant // the seat has ended
}

func (by *grantsByState) add(state host.Reader, g seatGrant) error {
	held, _, err := state.Viewer(g.viewer)
	if err != nil {
		return err
	}
	secrets, err := state.SeatSecrets(g.coalition, g.viewer)
	switch {
	case !slices.ContainsFunc(held, func(h host.HostedSeat) bool { return h.Coalition == g.coalition }):
		by.gone = append(by.gone, g)
	case secrets == nil:
		by.readOnly = append(by.readOnly, g)
	default:
		by.live = append(by.live, g)
	}
	return err
}

// largestShare is the live grants of the seat that has most, in one Coalition or with "" in any.
func (by grantsByState) largestShare(coalition string) (most []seatGrant) {
	shares := map[seatRef][]seatGrant{}
	for _, g := range by.live {
		if coalition != "" && g.coalition != coalition {
			continue
		}
		shares[g.seatRef] = append(shares[g.seatRef], g)
		if len(shares[g.seatRef]) > len(most) {
			most = shares[g.seatRef]
		}
	}
	return most
}

// displacedBy takes a live grant from another seat only if that keeps at least as many as this one gets.
func (by grantsByState) displacedBy(seat seatRef) ([]seatGrant, error) {
	var own []seatGrant
	inCoalition := 0
	for _, g := range by.live {
		if g.seatRef == seat {
			own = append(own, g)
		}
		if g.coalition == seat.coalition {
			inCoalition++
		}
	}
	full := inCoalition >= maxCoalitionGrants || len(by.live) >= maxSeatGrants
	most := by.largestShare("")
	if inCoalition >= maxCoalitionGrants {
		most = by.largestShare(seat.coalition)
	}
	switch {
	case full && len(most) > len(own)+1:
		return append(by.gone, most[0]), nil
	case full && len(own) == 0:
		return nil, machine.Refuse(machine.CodeOverQuota, "give the client another node's address",
			"a node connects at most %d MCP clients to seats, and %d in one Coalition", maxSeatGrants, maxCoalitionGrants)
	case full || len(own) >= maxSeatClients:
		return append(by.gone, own[0]), nil
	case len(by.live)+len(by.readOnly) >= maxSeatGrants:
		return append(by.gone, by.readOnly[0]), nil
	}
	return by.gone, nil
}
