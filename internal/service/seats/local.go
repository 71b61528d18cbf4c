package seats

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/deliberd/deliberd/coalition/host"
)

// Oldest is the viewer's first seat as far as this node knows, which asks no other node.
// It is nil if that is not certain to be the token's own; [Viewer.Seats] then decides.
func (v Viewer) Oldest(r host.Reader) (*Seat, error) {
	links, _, err := r.Viewer(v.id)
	if err != nil || len(links) == 0 {
		return nil, err
	}
	link := slices.MinFunc(links, func(a, b host.HostedSeat) int { return cmp.Compare(a.Entry, b.Entry) })
	if token, own := v.tokenOf(link); own {
		return v.s.read(r, link, token)
	}
	return nil, nil
}

// tokenOf reports whether a link is the viewer's own, and not that of a voter who knows only the token's id.
func (v Viewer) tokenOf(link host.HostedSeat) (token string, own bool) {
	token = v.token(link.Coalition, link.Invitation)
	sum := sha256.Sum256([]byte(token))
	return token, hex.EncodeToString(sum[:]) == link.Token
}

// SameVault reports whether the seat's vault is still as it was read.
func (x *Seat) SameVault(r host.Reader) bool {
	now, err := r.SeatSecrets(x.Coalition, x.link.Viewer)
	return err == nil && (now == nil) == x.Ended() && (now == nil || now.Revision == x.secrets.Revision)
}
