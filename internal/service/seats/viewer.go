package seats

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"slices"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Viewer is the holder of a viewer token.
type Viewer struct {
	s      *Service
	secret []byte
	id     string // by which the state knows the token
}

// Viewer is the holder of the token with this secret, valid or not.
func (s *Service) Viewer(secret []byte) Viewer {
	return Viewer{s: s, secret: secret, id: ViewerID(secret)}
}

// ID is how the state knows the token.
func (v Viewer) ID() string { return v.id }

// ViewerID is how the state knows the token with this secret.
func ViewerID(secret []byte) string { return hex.EncodeToString(Viewer{secret: secret}.derive("id")) }

func (v Viewer) derive(purpose string) []byte {
	mac := hmac.New(sha256.New, v.secret)
	mac.Write([]byte(purpose))
	return mac.Sum(nil)
}

// token is the seat's own bearer token at the host. It needs no seat key, so a member can
// still read a Coalition that has ended.
func (v Viewer) token(id, invitation string) string {
	return base64.RawURLEncoding.EncodeToString(v.derive("seat " + id + " " + invitation))
}

// Scratch is this node's memory for the viewer, under a name.
func (v Viewer) Scratch(name string) Scratch { return Scratch{v.s.scratch, v.id + "/" + name + "/"} }

// Known reports whether the token is valid.
func (v Viewer) Known(ctx context.Context) (known bool, err error) {
	read := func(r host.Reader) error {
		_, known, err = r.Viewer(v.id)
		return err
	}
	if err := v.s.cfg.Read(read); err != nil || known {
		return known, err
	}
	if err := v.s.cfg.CatchUp(ctx); err != nil { // another node may have issued it a moment ago
		return false, err
	}
	err = v.s.cfg.Read(read)
	return known, err
}

// Seat is a hosted seat as it was read from the state.
type Seat struct {
	// Hosted can read. Its AgentSeed is a placeholder until [Seat.Unlock].
	member.Hosted
	s       *Service
	link    host.HostedSeat
	secrets *host.SeatSecrets // nil: erased
}

// Seats lists the viewer's seats, the oldest first, with all that any node has acknowledged.
func (v Viewer) Seats(ctx context.Context) (all []*Seat, err error) {
	if err := v.s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	err = v.s.cfg.Read(func(r host.Reader) error {
		links, _, err := r.Viewer(v.id)
		for _, link := range links {
			token, own := v.tokenOf(link)
			if !own {
				continue
			}
			seat, err := v.s.read(r, link, token)
			if err != nil {
				return err
			}
			all = append(all, seat)
		}
		return err
	})
	slices.SortStableFunc(all, func(a, b *Seat) int { return cmp.Compare(a.link.Entry, b.link.Entry) })
	return all, err
}

func (s *Service) read(r host.Reader, link host.HostedSeat, token string) (*Seat, error) {
	head, err := r.Head(link.Coalition)
	if err != nil {
		return nil, err
	}
	seat, err := r.Seat(link.Coalition, link.Participant)
	if err != nil {
		return nil, err
	}
	secrets, err := r.SeatSecrets(link.Coalition, link.Viewer)
	return &Seat{s: s, link: link, secrets: secrets, Hosted: member.Hosted{
		Coalition: link.Coalition, Participant: link.Participant, Token: token, CardURL: seat.CardURL, AgentSeed: make([]byte, ed25519.SeedSize), Joined: seat.Joined,
		HostCard: head.HostCardURL, HostKey: coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", X: head.HostKey, KID: sign.Thumbprint(head.HostKey)},
	}}, err
}

// keys are the seeds of a seat's two keys.
type keys struct {
	Agent []byte `json:"agent"`
	Owner []byte `json:"owner"`
}

func (s *Service) label(what, id, viewer string) string {
	return what + " " + s.cfg.Cluster + " " + id + " " + viewer
}

// Ended reports whether the Coalition has ended, so that the seat's keys are erased.
func (x *Seat) Ended() bool { return x.secrets == nil }

func errEnded() error {
	return machine.Refuse(string(coalition.StageMismatch), "read the Coalition's log; nothing more can be sent", "the Coalition has ended, and its hosted keys and vaults are erased")
}

func (x *Seat) seatKey(ctx context.Context) ([]byte, error) {
	if x.Ended() {
		return nil, errEnded()
	}
	return x.s.key(ctx, host.SeatKey{Coalition: x.Coalition, Hash: x.secrets.SeatKey})
}

// Unlock decrypts the seat: it sets AgentSeed and returns the owner key. It refuses with
// stage_mismatch after the Coalition's end, and with not_ready where this node cannot get the seat key.
func (x *Seat) Unlock(ctx context.Context) (owner coalition.Key, err error) {
	key, err := x.seatKey(ctx)
	if err != nil {
		return owner, err
	}
	var k keys
	if err := decrypt(key, x.s.label("keys", x.Coalition, x.link.Viewer), x.secrets.Keys, &k); err != nil {
		return owner, err
	}
	x.AgentSeed = k.Agent
	return coalition.NewKey(k.Owner, "owner")
}

// Release erases the seat's keys and vault from the state.
func (x *Seat) Release(ctx context.Context) error {
	return x.s.act(ctx, string(host.KindReleaseSeat), host.ReleaseSeat{Coalition: x.Coalition, Viewer: x.link.Viewer})
}

// SameCoalition reports whether an invitation is known to lead to the seat's Coalition. It does not use it up.
func (x *Seat) SameCoalition(ctx context.Context, r a2a.Redemption) bool {
	if key, err := x.s.cfg.Host.Prove(r, ""); err == nil && key.Invitation == x.link.Invitation {
		return true
	}
	to, err := x.s.cfg.Host.Destination(ctx, r)
	return err == nil && to.CoalitionID == x.Coalition
}

// Redeem gives the viewer the seat that an invitation or a short code admits to. Repeated,
// it returns the same seat. If it refuses, the invitation is not used up.
func (v Viewer) Redeem(ctx context.Context, r a2a.Redemption) (*Seat, error) {
	return v.RedeemAs(ctx, r, nil)
}

// RedeemAs is [Viewer.Redeem] for a seat without a person, whose card says what it is; nil is a person.
func (v Viewer) RedeemAs(ctx context.Context, r a2a.Redemption, as *Unmanned) (*Seat, error) {
	invitation, err := v.s.cfg.Host.Prove(r, "")
	if err != nil {
		return nil, err
	}
	if seat, err := v.redeemed(ctx, invitation.Invitation); seat != nil || err != nil {
		return seat, err
	}
	failed := v.redeem(ctx, r, invitation.Invitation, as)
	seat, err := v.redeemed(ctx, invitation.Invitation) // after a failure too: a concurrent repeat may have won
	if seat != nil {
		return seat, nil
	}
	return nil, cmp.Or[error](failed, err, machine.Refuse(host.CodeBadInvitation, "ask the opener for a new invitation", "another invitation has taken the seat"))
}

func (v Viewer) redeemed(ctx context.Context, invitation string) (*Seat, error) {
	all, err := v.Seats(ctx)
	for _, seat := range all {
		if seat.link.Invitation == invitation {
			return seat, nil
		}
	}
	return nil, err
}

func (v Viewer) redeem(ctx context.Context, r a2a.Redemption, invitation string, as *Unmanned) error {
	to, err := v.s.cfg.Host.Destination(ctx, r)
	if err != nil {
		return err
	}
	name, key, err := v.s.sharedKey(ctx, to.CoalitionID)
	if err != nil {
		return err
	}
	k := keys{make([]byte, ed25519.SeedSize), make([]byte, ed25519.SeedSize)}
	_, _ = rand.Read(k.Agent) // never fails
	_, _ = rand.Read(k.Owner)
	if r.CardURL, r.Card, err = newCard(to, k.Agent, as); err != nil {
		return err
	}
	body := host.RedeemHosted{Viewer: v.id, SeatKey: name.Hash}
	if body.Redeem, err = v.s.cfg.Host.Prove(r, v.token(to.CoalitionID, invitation)); err != nil {
		return err
	}
	if body.Keys, err = encrypt(key, v.s.label("keys", to.CoalitionID, v.id), k); err != nil {
		return err
	}
	return v.s.act(ctx, string(host.KindRedeemHosted), body)
}
