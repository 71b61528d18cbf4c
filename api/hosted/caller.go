package hosted

import (
	"context"
	"strings"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// Caller is the registered principal behind a bearer token.
type Caller struct {
	ID       string
	Operator string    // who answers for it
	KID      string    // of the key that the token stands for
	TokenID  string    // "" for a reader's token
	Key      *sign.Key // nil for a reader's token
	Asks     bool      // Key may sign only what its holder has agreed to
}

// Recognizes reports whether an Authorization header has the form of a principal's
// token. The tokens of Coalitions' members have another.
func Recognizes(header string) bool {
	text, _ := token.Bearer(header)
	return IsToken(text) || strings.Contains(text, ".")
}

// Identify reads an Authorization header with the token of a hosted key, or with a
// reader's token from a principal that keeps its own key. It refuses with
// unauthenticated or no_principal, or says what is wrong with a reader's token.
func (s *Store) Identify(ctx context.Context, header string) (who Caller, err error) {
	if !Recognizes(header) {
		return who, machine.Refuse(CodeUnauthenticated, "send Authorization: Bearer and a token from deliberd token issue", "the request has no token of a principal")
	}
	if text, _ := token.Bearer(header); IsToken(text) {
		who, err = s.hostedCaller(ctx, text)
	} else {
		readers := token.Verifier{Cluster: s.cfg.Cluster, Now: s.cfg.Now, Authenticate: func(ctx context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
			if who.ID == "" { // [token.Recheck] calls again
				who = Caller{ID: actor, KID: kid}
			}
			return s.cfg.Backend.Authenticate(ctx, actor, kid, verify)
		}}
		_, err = readers.Verify(ctx, text)
	}
	if err != nil {
		return Caller{}, err
	}
	who.Operator, err = s.cfg.Backend.Operator(ctx, who.ID)
	return who, err
}

func (s *Store) hostedCaller(ctx context.Context, text string) (Caller, error) {
	p, err := s.Unseal(ctx, text)
	if err != nil {
		return Caller{}, err
	}
	if p.Identity == nil {
		return Caller{}, machine.Refuse(CodeNoPrincipal, "have a token issued for a registered agent", "this token is for a hosted Coalition member: it opens /mcp, /v1/feed and /v1/agent only")
	}
	key := p.Identity.Key()
	return Caller{ID: p.Identity.ID, KID: key.KID(), TokenID: p.ID, Key: &key, Asks: p.Asks}, nil
}
