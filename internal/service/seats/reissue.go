package seats

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition/host"
)

// inherited begins the stored key of a value that an earlier holder of the seat has given.
// No holder can write such a key, since it has a control character.
const inherited = "\t"

// view is stored values under their plain keys, with or without the inherited ones.
func (v Values) view(withInherited bool) Values {
	out := Values{}
	for key, value := range v {
		if plain, is := strings.CutPrefix(key, inherited); withInherited || !is {
			out[plain] = value
		}
	}
	return out
}

// Reissue moves a room's seat to another viewer, and ends its old token. The vault loses the keys in
// drop. The room still uses the other private values; the new holder can replace but not read them.
func (x *Seat) Reissue(ctx context.Context, to Viewer, drop ...string) error {
	key, err := x.seatKey(ctx)
	if err != nil {
		return err
	}
	var k keys
	if err := decrypt(key, x.s.label("keys", x.Coalition, x.link.Viewer), x.secrets.Keys, &k); err != nil {
		return err
	}
	old, err := x.stored(ctx)
	if err != nil {
		return err
	}
	values := Values{}
	for name, value := range old.view(true) {
		if strings.HasPrefix(name, "public:") {
			values[name] = value
		} else if !slices.Contains(drop, name) {
			values[inherited+name] = value
		}
	}
	token := sha256.Sum256([]byte(to.token(x.Coalition, x.link.Invitation)))
	body := host.ReissueSeat{Coalition: x.Coalition, From: x.link.Viewer, Viewer: to.id, Token: hex.EncodeToString(token[:]), Revision: x.secrets.Revision + 1}
	if body.Keys, err = encrypt(key, x.s.label("keys", x.Coalition, to.id), k); err != nil {
		return err
	}
	if body.Vault, err = encrypt(key, x.vaultLabel(to.id, body.Revision), values); err != nil {
		return err
	}
	return x.s.act(ctx, string(host.KindReissueSeat), body)
}
