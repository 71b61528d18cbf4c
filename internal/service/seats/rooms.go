package seats

import (
	"context"

	"github.com/deliberd/deliberd/coalition/host"
)

// What a node needs to act for the seats of a room without their viewers' tokens.

// Member is a participant's hosted seat; nil if it has none.
func (s *Service) Member(r host.Reader, id, participant string) (*Seat, error) {
	links, err := r.HostedSeats(id)
	for _, link := range links {
		if link.Participant == participant {
			return s.read(r, link, "")
		}
	}
	return nil, err
}

// Peek is [Seat.Vault] without waiting for other nodes. It is empty while this node lacks the seat key.
func (x *Seat) Peek() Values {
	if x.Ended() || x.s.ring.get(host.SeatKey{Coalition: x.Coalition, Hash: x.secrets.SeatKey}) == nil {
		return nil
	}
	values, _ := x.Vault(context.Background()) // a damaged vault shows nothing
	return values
}

// Seal encrypts a value under a Coalition's seat key, which it names by its hash.
func (s *Service) Seal(ctx context.Context, id string, v any) (hash, text string, err error) {
	name, key, err := s.sharedKey(ctx, id)
	if err != nil {
		return "", "", err
	}
	text, err = encrypt(key, s.label("room", id, ""), v)
	return name.Hash, text, err
}

// Unseal reverses [Service.Seal] until the Coalition ends.
func (s *Service) Unseal(ctx context.Context, id, hash, text string, v any) error {
	key, err := s.key(ctx, host.SeatKey{Coalition: id, Hash: hash})
	if err != nil {
		return err
	}
	return decrypt(key, s.label("room", id, ""), text, v)
}
