package conform_test

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/acp/conform"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

type object = map[string]any

// At the test server a participant's token is its id.
var (
	participants = conform.Participants{Domain: "a", OtherDomain: "b", Author: "ada", First: "ben", Second: "cyd", Human: "kim", Outsider: "eve"}
	domains      = map[string]string{"ada": "a", "ben": "a", "cyd": "a", "kim": "a", "eve": "b"}
	statuses     = map[string]int{
		"unauthenticated": 401, "wrong_participant": 403, "no_grant": 403, "not_authorized": 403, "self_response": 403, "not_found": 404,
		"duplicate_proposal": 409, "duplicate_response": 409, "not_pending": 409, "illegal_transition": 409, "unavailable": 503, "busy": 429,
	}
)

// server is docs/reference/acp.md on an acp.Workspace. It shares no HTTP code with a node.
type server struct {
	behavior
	mu        sync.Mutex
	workspace acp.Workspace
	audit     map[string][]object
}

// behavior is how a server differs from the plain one.
type behavior struct {
	before, after func(*server, *exchange) // change the request, or the answer
	sweepEvery    time.Duration
	clockAhead    time.Duration
	latency       time.Duration
}

type exchange struct {
	who, route, id string // route: "POST /proposals/ID/responses"
	status         string // wanted of a list
	in, out        object
	code           string // of the refusal
	bare           bool   // the refusal has a status only
	request        *http.Request
}

func serve(t *testing.T, b behavior) *server {
	s := &server{behavior: b, audit: map[string][]object{}}
	go func() {
		for {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(cmp.Or(b.sweepEvery, 70*time.Millisecond)):
				s.mu.Lock()
				s.sweep()
				s.mu.Unlock()
			}
		}
	}()
	return s
}

func (s *server) now() acp.Time { return acp.Time{Time: time.Now().Add(s.clockAhead).UTC()} }

func (s *server) sweep() { must(s.workspace.Sweep(s.now())) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func objectOf(v any) (o object) {
	_ = json.Unmarshal(must(json.Marshal(v)), &o)
	return o
}

func refuse(code string) error { return &machine.Refusal{Code: code} }

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	time.Sleep(s.latency)
	s.mu.Lock()
	defer s.mu.Unlock()
	x := &exchange{request: r, who: strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), status: r.URL.Query().Get("status")}
	path := strings.Split(r.URL.Path, "/")
	if len(path) > 2 {
		x.id, path[2] = path[2], "ID"
	}
	x.route = r.Method + " " + strings.Join(path, "/")
	_ = json.Unmarshal(must(io.ReadAll(r.Body)), &x.in)
	if s.before != nil {
		s.before(s, x)
	}
	out, err := s.handle(x)
	if x.out = objectOf(out); err != nil {
		x.code, x.out = err.(*machine.Refusal).Code, object{}
	}
	if x.out["schema_version"] = "1.0"; s.after != nil {
		s.after(s, x)
	}
	if x.code != "" {
		if !x.bare {
			x.out["error"] = object{"code": x.code, "message": "refused"}
		}
		w.WriteHeader(cmp.Or(statuses[x.code], 400))
	} else if r.Method == http.MethodPost {
		w.WriteHeader(http.StatusCreated)
	}
	_ = json.NewEncoder(w).Encode(x.out)
}

func (s *server) handle(x *exchange) (any, error) {
	switch {
	case x.route == "GET /schemas/ID":
		p := objectOf(json.RawMessage(acp.ProposalSchema))
		defs := p["$defs"].(object)
		return object{"proposal": p, "response": defs["Response"], "resolution": defs["Resolution"], "decision-event": json.RawMessage(acp.DecisionEventSchema)}[x.id], nil
	case domains[x.who] == "":
		return nil, refuse("unauthenticated")
	case !strings.HasPrefix(x.route, "POST"):
		return s.read(x)
	case x.in["schema_version"] != "1.0":
		return nil, refuse("unsupported_version")
	}
	err := s.write(x, must(json.Marshal(x.in)))
	p, _ := s.workspace.Proposal(x.id)
	return p, err
}

func (s *server) read(x *exchange) (any, error) {
	switch p, found := s.workspace.Proposal(x.id); {
	case x.route == "GET /participant":
		return object{"participant_id": x.who}, nil
	case x.route == "GET /proposals":
		return object{"proposals": s.list(x.status)}, nil
	case !found:
	case x.route == "GET /proposals/ID":
		return p, nil
	case x.route == "GET /proposals/ID/decisions":
		return object{"decisions": s.workspace.Decisions(x.id)}, nil
	case x.route == "GET /proposals/ID/audit":
		records := slices.Clone(s.audit[x.id])
		for _, d := range s.workspace.Decisions(x.id) {
			records = append(records, s.record(x.id, "decide", d.Actor, d.DecidedAt))
		}
		return object{"records": records}, nil
	}
	return nil, refuse("not_found")
}

func (s *server) list(status string) (rows []object) {
	for _, id := range slices.Sorted(maps.Keys(s.audit)) {
		if p, _ := s.workspace.Proposal(id); status == "" || string(p.Status) == status {
			rows = append(rows, object{"schema_version": "1.0", "proposal_id": id, "type": p.Type, "domain": p.Domain, "author": p.Author, "status": p.Status})
		}
	}
	return rows
}

func (s *server) record(id, action, actor string, at acp.Time) object {
	p, _ := s.workspace.Proposal(id)
	record := object{"schema_version": "1.0", "action": action, "proposal_id": id, "timestamp": at, "payload_hash": must(canon.HexHash(p.Payload))}
	if actor != "" {
		record["actor"] = actor
	}
	return record
}

func (s *server) logged(x *exchange, action string, err error) error {
	if err == nil {
		s.audit[x.id] = append(s.audit[x.id], s.record(x.id, action, x.who, s.now()))
	}
	return err
}

func unless(ok bool, code string) error {
	if ok {
		return nil
	}
	return refuse(code)
}

func (s *server) write(x *exchange, text []byte) error {
	stored, found := s.workspace.Proposal(x.id)
	granted := cmp.Or(unless(found, "not_found"), unless(domains[x.who] == stored.Domain, "no_grant"))
	switch x.route {
	case "POST /proposals":
		p, err := acp.DecodeProposal(text)
		if err := cmp.Or(err, unless(p.Status == acp.Pending && len(p.Responses) == 0, "invalid_object"),
			unless(p.Author == x.who, "wrong_participant"), unless(domains[x.who] == p.Domain, "no_grant")); err != nil {
			return err
		}
		x.id = p.ProposalID
		return s.logged(x, "submit", s.workspace.Submit(acp.Submission{
			ProposalID: p.ProposalID, Type: p.Type, Domain: p.Domain, Author: p.Author, Payload: p.Payload, Quorum: p.Quorum, ExpiresAt: p.ExpiresAt}, s.now()))
	case "POST /proposals/ID/responses":
		r, err := acp.DecodeResponse(text)
		if err := cmp.Or(err, unless(r.ParticipantID == x.who, "wrong_participant"), granted); err != nil {
			return err
		}
		return s.logged(x, "respond", s.workspace.Respond(x.id, r, s.now()))
	case "POST /proposals/ID/escalation":
		if granted != nil {
			return granted
		}
		return s.workspace.Escalate(x.id, x.who, "", s.now())
	case "POST /proposals/ID/resolution":
		r, err := acp.DecodeResolution(text)
		if err := cmp.Or(err, unless(r.Trigger == acp.ByHand, "invalid_object"), unless(x.who == participants.Human, "not_authorized"), granted); err != nil {
			return err
		}
		return s.workspace.Resolve(x.id, x.who, r.Outcome, s.now())
	}
	return refuse("not_found")
}
