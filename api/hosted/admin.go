package hosted

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// AdminPath is where the node's operator issues (POST) and lists (GET) tokens.
// DELETE of AdminPath/ID revokes one.
const AdminPath = "/admin/tokens"

const (
	maxRequest = 4096 // bytes
	maxLife    = 10 * 365 * 24 * time.Hour
)

// IssueRequest is the body that asks for a token. The answer is [Issued].
type IssueRequest struct {
	Name     string          `json:"name"`
	Identity json.RawMessage `json:"identity,omitempty"` // an identity file's content; without it, for Coalitions only
	LifeMS   int64           `json:"life_ms,omitempty"`  // ten years at most; 0: until it is revoked
	Asks     bool            `json:"asks,omitempty"`     // for a human: ask before signing
}

// Routes are the operator's handlers by ServeMux pattern, each behind guard, which
// lets only the operator through.
func (s *Store) Routes(guard func(http.HandlerFunc) http.Handler) map[string]http.Handler {
	return map[string]http.Handler{
		"POST " + AdminPath: guard(s.serveIssue),
		"GET " + AdminPath:  guard(func(w http.ResponseWriter, _ *http.Request) { s.http.Respond(w, s.List(), nil) }),
		"DELETE " + AdminPath + "/{id}": guard(func(w http.ResponseWriter, r *http.Request) {
			info, err := s.Revoke(r.PathValue("id"))
			s.http.Respond(w, info, err)
		}),
	}
}

func (s *Store) serveIssue(w http.ResponseWriter, r *http.Request) {
	body, err := s.http.ReadBody(w, r, maxRequest)
	if err != nil {
		s.http.Refuse(w, err)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), api.ExchangeTime)
	defer cancel()
	issued, err := s.issueAsked(ctx, body)
	s.http.Respond(w, issued, err)
}

func (s *Store) issueAsked(ctx context.Context, body []byte) (Issued, error) {
	var ask IssueRequest
	if err := canon.Decode(body, &ask); err != nil {
		return Issued{}, machine.Refuse(machine.CodeMalformed, "send {name, identity, life_ms}", "the body is refused: %s", canon.Detail(err))
	}
	if ask.LifeMS < 0 || ask.LifeMS > maxLife.Milliseconds() {
		return Issued{}, machine.Refuse(machine.CodeOutOfRange, "give a time of up to ten years, or none", "a token cannot live for %d ms", ask.LifeMS)
	}
	me, err := s.hostable(ctx, ask.Identity)
	if err == nil && ask.Asks {
		err = s.checkHuman(ctx, me)
	}
	if err != nil {
		return Issued{}, err
	}
	return s.issue(ctx, ask.Name, me, time.Duration(ask.LifeMS)*time.Millisecond, ask.Asks)
}

// checkHuman refuses a token that asks to anybody but a human. MCP would not ask an agent.
func (s *Store) checkHuman(ctx context.Context, me *client.Identity) error {
	var principal struct{ Kind machine.PrincipalKind }
	if me != nil {
		text, err := s.cfg.Backend.Query(ctx, string(registry.QueryGet), me.ID, canon.MustMarshal(registry.GetParams{ID: me.ID}), true)
		if err == nil {
			err = json.Unmarshal(text, &principal)
		}
		if err != nil {
			return err
		}
	}
	if principal.Kind != machine.Human {
		return machine.Refuse(machine.CodeMalformed, "leave out --ask", "only the token of a registered human can ask before it signs")
	}
	return nil
}

// hostable reads the identity of an agent or a human; nil where there is no text.
func (s *Store) hostable(ctx context.Context, text []byte) (*client.Identity, error) {
	if len(text) == 0 {
		return nil, nil
	}
	me, err := client.ParseIdentity(text)
	if err != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "send the content of a file that `deliberd agent new` made", "identity: %v", err)
	}
	if s.holdsKey(ctx, me) != nil {
		// It may have been registered through another node a moment ago. A linearizable
		// read brings this one up to date; Issue gives the verdict.
		_, _ = s.cfg.Backend.Asks(ctx, me.ID, false)
	}
	operator, err := s.cfg.Backend.Operator(ctx, me.ID)
	if err == nil && operator == me.ID {
		err = machine.Refuse(machine.CodeNotAuthorized, "issue the token for an agent or a human", "%s is an operator, whose key governs the cluster and is never hosted", me.ID)
	}
	return me, err
}

// Refuse answers a request with an error of this package, as [api.WriteRefusal] does:
// for unauthenticated, 401 with WWW-Authenticate. Texts of unexpected errors stay in the log.
func (s *Store) Refuse(w http.ResponseWriter, _ *http.Request, err error) { s.http.Refuse(w, err) }
