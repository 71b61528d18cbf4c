package seats

import (
	"context"
	"crypto/rand"
	"encoding/base32"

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

// All lists the hosted seats of a Coalition.
func (s *Service) All(id string) (all []*Seat, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		links, err := r.HostedSeats(id)
		for _, link := range links {
			seat, err := s.read(r, link, "")
			if err != nil {
				return err
			}
			all = append(all, seat)
		}
		return err
	})
	return all, err
}

// Peek is the vault as its holder may read it, without waiting for other nodes. It is empty while this node lacks the seat key.
func (x *Seat) Peek() Values {
	if x.Ended() || x.s.ring.get(host.SeatKey{Coalition: x.Coalition, Hash: x.secrets.SeatKey}) == nil {
		return nil
	}
	values, _ := x.stored(context.Background()) // a damaged vault shows nothing
	return values.view(false)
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

// NewCode is a new short code, such as K7QM-2XWP: 40 random bits, without letters that
// are taken for digits.
func NewCode() string {
	var raw [5]byte
	_, _ = rand.Read(raw[:]) // never fails
	code := base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ").EncodeToString(raw[:])
	return code[:4] + "-" + code[4:]
}
