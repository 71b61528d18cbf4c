package hosted

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// viewerPrefix cannot begin another token, since those continue with hex digits.
const viewerPrefix = tokenPrefix + "v"

// NewViewerToken makes the token of a hosted Coalition member, which every node of the
// cluster accepts. The same secret gives the same token; nil gives a random one.
func NewViewerToken(secret []byte) string {
	if secret == nil {
		secret = random(32)
	}
	return viewerPrefix + hex.EncodeToString(derive(secret, "viewer token"))[1:]
}

func isViewerToken(text string) bool { return IsToken(text) && strings.HasPrefix(text, viewerPrefix) }

// ViewerSecret is what a viewer token's seats are derived from. It is as secret as the token.
func ViewerSecret(token string) []byte { return derive([]byte(token), "viewer") }

// Viewer is the [ViewerSecret] of the participant's token; nil for a token of this node alone.
func (p *Participant) Viewer() []byte { return p.viewer }

func (s *Store) viewer(ctx context.Context, text string) (*Participant, error) {
	secret, known := ViewerSecret(text), false
	if s.cfg.Viewer != nil {
		var err error
		if known, err = s.cfg.Viewer(ctx, secret); err != nil {
			return nil, err
		}
	}
	if !known {
		return nil, machine.Refuse(CodeUnauthenticated, "ask the Coalition's opener for a new invitation", "this cluster does not know the viewer token; a token ends 7 days after its last Coalition")
	}
	info := Info{ID: idOf(text), Name: "guest"}
	api.Vouch(ctx)
	return &Participant{
		Info: info, OnlyCoalition: token.CoalitionLimit(ctx),
		store: s, entry: &entry{record: record{Info: info}}, seed: derive(secret, "seed"), viewer: secret,
	}, nil
}
