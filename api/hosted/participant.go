package hosted

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// recheck is how often Watch looks at a token's expiry and its principal.
const recheck = time.Second

// Participant is an opened token. It is safe for concurrent use and holds nothing
// that needs closing. Each request gets its own: ID tells whether two are the same.
type Participant struct {
	Info
	// Identity is the registered principal; nil for a token for Coalitions only.
	Identity *client.Identity
	// OnlyCoalition limits a viewer token to its seat in this Coalition, as an OAuth grant does; "" is no limit.
	OnlyCoalition string

	store  *Store
	entry  *entry
	kid    string // of Identity
	sealer sealer
	seed   []byte
	viewer []byte // see [ViewerSecret]
}

func unauthenticated(format string, args ...any) error {
	return machine.Refuse(CodeUnauthenticated, "send Authorization: Bearer and a token of this node; its operator makes one with `deliberd token issue`", format, args...)
}

// Authenticate opens the bearer token of a request, and vouches for its connection
// ([api.Vouch]). It refuses with unauthenticated. Unknown tokens cost a hash.
func (s *Store) Authenticate(r *http.Request) (*Participant, error) {
	text, err := token.Bearer(r.Header.Get("Authorization"))
	if err != nil {
		return nil, unauthenticated("the request has no bearer token")
	}
	return s.Unseal(r.Context(), text)
}

// Unseal is [Store.Authenticate] for a token that has been taken from its request.
func (s *Store) Unseal(ctx context.Context, token string) (*Participant, error) {
	if isViewerToken(token) {
		return s.viewer(ctx, token)
	}
	e := s.find(idOf(token))
	if e == nil {
		return nil, unauthenticated("the bearer token is not known at this node")
	}
	p := &Participant{Info: e.Info, store: s, entry: e, sealer: sealerOf(token)}
	plain, err := p.sealer.open(s.label(e.Info), e.Sealed)
	if err != nil {
		return nil, unauthenticated("the bearer token does not open the keys that this node has for it")
	}
	var secret secrets
	if err := json.Unmarshal(plain, &secret); err != nil {
		return nil, err
	}
	p.seed = secret.Seed
	if p.Principal != "" {
		key, err := sign.KeyFromSeed(secret.Key)
		if err != nil {
			return nil, err
		}
		p.Identity, p.kid = client.IdentityOf(s.cfg.Cluster, p.Principal, key), key.KID()
	}
	if err := p.Check(ctx); err != nil {
		return nil, err
	}
	p.remember(ctx)
	api.Vouch(ctx)
	return p, nil
}

// Check refuses with unauthenticated once the token is revoked or expired, or its
// principal's key has been revoked or replaced, as far as this node's state says.
func (p *Participant) Check(ctx context.Context) error {
	if err := p.checkToken(); err != nil || p.kid == "" {
		return err
	}
	err := p.store.cfg.Backend.Authenticate(ctx, p.Principal, p.kid, func(sign.PublicKey) error { return nil })
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return unauthenticated("the token's key no longer signs for %s: %s", p.Principal, r.Message)
	}
	return err
}

// remember has the request's reads repeat Check, on a copy without secrets.
func (p *Participant) remember(ctx context.Context) {
	token.Remember(ctx, (&Participant{Info: p.Info, store: p.store, entry: p.entry, kid: p.kid}).Check)
}

func (p *Participant) checkToken() error {
	select {
	case <-p.entry.revoked:
		return unauthenticated("the token has been revoked")
	default:
	}
	if end := p.entry.Info.ExpiresAt; !end.IsZero() && !p.store.cfg.Now().Before(end) {
		return unauthenticated("the token expired at %s", end.Format(time.RFC3339))
	}
	return nil
}

// Watch derives a context that ends when [Participant.Check] fails: at once for a
// revoked token, else within a second. context.Cause is the refusal. Streams and
// background work run under it. The caller must call cancel.
func (p *Participant) Watch(ctx context.Context) (_ context.Context, cancel context.CancelFunc) {
	ctx, end := context.WithCancelCause(ctx)
	go func() {
		again, stop := idle.Ticker(ctx, recheck)
		defer stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-p.entry.revoked:
			case <-p.expiry():
			case <-again:
			}
			if err := p.Check(ctx); err != nil {
				end(err)
				return
			}
		}
	}()
	return ctx, func() { end(nil) }
}

// expiry fires when the token expires. It is nil for a token that never does.
func (p *Participant) expiry() <-chan time.Time {
	if end := p.entry.Info.ExpiresAt; !end.IsZero() {
		return time.After(end.Sub(p.store.cfg.Now()))
	}
	return nil
}

// Secret is 32 secret bytes, such as the seed of an Ed25519 key: always the same for
// one token and purpose, and unrelated to any other. The token's holder cannot compute them.
func (p *Participant) Secret(purpose string) []byte { return derive(p.seed, "secret/"+purpose) }

// Client acts as the participant's principal at this node, through the same handlers
// as a client on the network: quotas, readers' restrictions and attested answers apply.
// Its calls and streams end with unauthenticated when the token does. It is cheap to
// make, and refuses with no_principal.
func (p *Participant) Client(options ...client.Option) (*client.Client, error) {
	if p.Identity == nil {
		return nil, machine.Refuse(CodeNoPrincipal, "ask the node's operator for a token of a registered agent: `deliberd token issue ID`", "the token %q is for Coalitions only", p.Name)
	}
	own := []client.Option{client.As(p.Identity), client.WithHTTP(p.HTTP())}
	return client.New([]string{"http://localhost"}, append(own, options...)...)
}

// HTTP sends every request to this node's door inside the process, whatever host its
// URL names, for as long as the token is good. It adds no credentials.
func (p *Participant) HTTP() *http.Client { return &http.Client{Transport: transport{p}} }
