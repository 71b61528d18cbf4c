// Tests act through the HTTP API: with the client, or with raw requests where the client would not send them.

package nodetest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

type object = map[string]any

// As is a client that acts as somebody at the public door.
func (s *Solo[N]) As(who *client.Identity) *client.Client {
	s.Helper()
	c, err := client.New([]string{s.Node.URL()}, client.As(who), client.WithPatience(time.Minute))
	s.Must(err)
	return c
}

// Who is the identity of the operator "op", or of an agent.
func (s *Solo[N]) Who(name string) *client.Identity {
	if name == "op" {
		return s.Operator
	}
	return s.Agents[name]
}

// Do sends an action that must be accepted.
func (s *Solo[N]) Do(who, kind string, body any) client.Answer {
	s.Helper()
	a, err := s.As(s.Who(who)).Do(s.Ctx, kind, body)
	if err != nil {
		s.Fatalf("%s by %s: %v", kind, who, err)
	}
	return a
}

// Register registers an agent.
func (s *Solo[N]) Register(name string) {
	s.Helper()
	id, err := client.NewIdentity(name)
	s.Must(err)
	id.Cluster = s.Node.Cluster()
	body, err := registry.NewRegister(id.Cluster, "op", name, machine.Agent, "", id.Key())
	s.Must(err)
	s.Do("op", "registry.register", body)
	if s.Agents == nil {
		s.Agents = map[string]*client.Identity{}
	}
	s.Agents[name] = id
}

// AddAda registers the agent "ada", with a grant for the domain of [Proposal].
func (s *Solo[N]) AddAda() {
	s.Register("ada")
	s.Do("op", "registry.grant", registry.Grant{
		Principal: "ada", Pattern: "ops.*", Authority: registry.NewDecimal("0.8"), Trust: registry.NewDecimal("0.9"),
	})
}

// SignedAt is an action of ada's whose id has this time.
func (s *Solo[N]) SignedAt(at time.Time, kind string, body any) []byte {
	a, err := s.Who("ada").Key().Sign(s.Node.Cluster(), NewULID(at), kind, "ada", body)
	s.Must(err)
	text, err := a.Encode()
	s.Must(err)
	return text
}

// Reply is what the public door answers to one request.
type Reply struct {
	Status int // HTTP
	Result json.RawMessage
	Error  *struct {
		Message string
		Data    struct{ Code, Fix string }
	}
}

// Post sends a body to the public door as it is.
func (s *Solo[N]) Post(body, bearer string) Reply {
	s.Helper()
	req, err := http.NewRequestWithContext(s.Ctx, http.MethodPost, s.Node.URL()+"/rpc", strings.NewReader(body))
	s.Must(err)
	req.Header.Set("Content-Type", "application/json")
	if bearer != "" {
		req.Header.Set("Authorization", "Bearer "+bearer)
	}
	res, err := http.DefaultClient.Do(req)
	s.Must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	s.Must(err)
	out := Reply{Status: res.StatusCode}
	if err := json.Unmarshal(text, &out); err != nil {
		s.Fatalf("the door answered %q: %v", text, err)
	}
	return out
}

// Request is the text of a JSON-RPC request.
func Request(method, params string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, method, params)
}

// Send signs an action and posts it. change sees it between signing and sending.
func (s *Solo[N]) Send(who, kind string, body any, change func(*machine.Action)) Reply {
	s.Helper()
	return s.SendUnder(s.Who(who), NewULID(time.Now()), kind, body, change)
}

// SendUnder is Send with a given identity and action id.
func (s *Solo[N]) SendUnder(id *client.Identity, ulid, kind string, body any, change func(*machine.Action)) Reply {
	s.Helper()
	a, err := id.Key().Sign(s.Node.Cluster(), ulid, kind, id.ID, body)
	s.Must(err)
	if change != nil {
		change(&a)
	}
	text, err := json.Marshal(a)
	s.Must(err)
	return s.Post(Request(kind, string(text)), "")
}

// NewULID is an action id with this time.
func NewULID(at time.Time) string {
	return ulid.MustNew(ulid.Timestamp(at), ulid.DefaultEntropy()).String()
}

// Proposal is the body of an ACP proposal of this type.
func Proposal(kind string) object {
	return object{"type": kind, "domain": "ops.storage", "payload": object{"action": "deploy"}, "quorum": 2, "expires_in_ms": 3_600_000}
}

// OneVote is the body of an Agora round that the operator decides.
var OneVote = object{"id": "one", "action": object{}, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1}}
