package coalitions

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/machine"
)

// The routes under /v1/agent: "Hosted member conveniences" of the protocol.

const maxAgentBody = 2 * seats.MaxVaultBytes

// agentRoute answers for the caller's seat in one Coalition.
type agentRoute func(c *call, ctx context.Context, coalitionID string, body []byte) (any, error)

// agentError is the protocol's form of an error on these routes.
type agentError struct {
	Error  string         `json:"error"`
	Detail string         `json:"detail"`
	Fix    string         `json:"fix,omitempty"`
	Data   map[string]any `json:"data,omitempty"`
}

// agent serves a route. own is what a member with keys of its own is told.
func (n *Node) agent(own string, route agentRoute) http.Handler {
	x := httpapi.New(httpapi.Agent, n.cfg.Log)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var out any
		var err error
		if hosted.IsToken(httpapi.Bearer(r)) {
			out, err = n.serve(x, w, r, route)
		} else {
			err = n.ownAgent(r, own)
		}
		if err == nil {
			if err = x.Write(w, http.StatusOK, out); err == nil {
				n.cfg.OnCall(r.Pattern, "")
				return
			}
		}
		status, no := x.Refusing(w, explain(err))
		n.cfg.OnCall(r.Pattern, no.Code)
		api.WriteJSON(w, status, agentError{no.Code, no.Message, no.Fix, no.Data})
	})
}

func (n *Node) serve(x httpapi.Interface, w http.ResponseWriter, r *http.Request, route agentRoute) (any, error) {
	ctx, cancel := context.WithTimeout(r.Context(), callTime)
	defer cancel()
	who, err := n.cfg.Tokens.Unseal(ctx, httpapi.Bearer(r))
	if err != nil {
		return nil, err
	}
	if r.URL.RawQuery != "" {
		return nil, machine.Refuse(machine.CodeMalformed, "leave the query out: the token names the participant", "this route takes no parameters")
	}
	leave, err := n.waiting.Enter(who.ID, who.ID)
	if err != nil {
		return nil, err
	}
	defer leave()
	var body []byte
	if r.Method == http.MethodPost {
		if body, err = x.For("hosted", who.ID).ReadJSON(w, r, maxAgentBody); err != nil {
			return nil, err
		}
	}
	c := n.calls.begin(&mcp.Participant{Credential: who.ID, Hosted: who}, nil)
	first, err := c.account.first(ctx)
	if err != nil {
		return nil, err
	}
	return route(c, ctx, first.coalition, body)
}

type offerBody struct {
	NeedID string            `json:"need_id" is:"id26"`
	Cost   *offerCost        `json:"cost,omitempty"`
	Window *coalition.Window `json:"window,omitempty"`
	Ext    json.RawMessage   `json:"ext,omitempty" type:"object"`
}

type offerCost struct {
	Minutes uint64 `json:"minutes,omitempty"`
	Money   uint64 `json:"money,omitempty"`
	Effort  string `json:"effort,omitempty" enum:"low,medium,high"`
}

func (c *call) postOffer(ctx context.Context, id string, body []byte) (any, error) {
	var in offerBody
	if err := coalition.Decode(body, &in); err != nil {
		return nil, advise(err, coalition.SchemaInvalid, `send {"need_id"}, with "cost", "window" and "ext" if you want`)
	}
	at, err := c.send(ctx, id, func(s *seat) (message, error) {
		offer := coalition.Offer{Target: coalition.Target{Kind: "need", ID: in.NeedID}, Capacity: 1, Cost: coalition.Cost(*cmp.Or(in.Cost, &offerCost{})), Ext: in.Ext}
		if i := slices.IndexFunc(s.view.Needs, func(n coalition.Need) bool { return n.NeedID == in.NeedID }); i >= 0 {
			offer.ValidUntil = cmp.Or(in.Window, &s.view.Needs[i].Window).End
		} // the host refuses any other
		return message{body: offer, tasks: []string{in.NeedID}}, nil
	})
	if err != nil {
		return nil, advise(err, coalition.SchemaInvalid, "send in ext only what the pack's offer schema describes, without its private fields")
	}
	return map[string]any{"seq": at.Seq, "offer_id": at.body.(coalition.Offer).OfferID}, nil
}

const interruptFix = "write interrupt_id as KIND:SUBJECT:REVISION:DECIDER, such as charter:COALITION:1:mia"

// readInterrupt reads the id of a consent request.
func readInterrupt(id string) (subject coalition.Subject, decider string, err error) {
	if parts := strings.SplitN(id, ":", 4); len(parts) == 4 {
		if revision, err := strconv.ParseUint(parts[2], 10, 53); err == nil && revision > 0 {
			return coalition.Subject{Kind: coalition.SubjectKind(parts[0]), ID: parts[1], Revision: revision}, parts[3], nil
		}
	}
	return subject, "", machine.Refuse("unknown_request", interruptFix, "this is no id of a consent request")
}

func (c *call) postAnswer(ctx context.Context, id string, body []byte) (any, error) {
	var in surface.Answer
	if err := coalition.Decode(body, &in); err != nil {
		return nil, advise(err, coalition.SchemaInvalid, `send {"interrupt_id", "consent"}, and for a tension "choice"`)
	}
	return c.recordAnswer(ctx, id, in)
}

// signer records the answers with which a hosted member resumes its agent session.
func (n *Node) signer(who *hosted.Participant) surface.Signer {
	return func(ctx context.Context, in surface.Answer) error {
		c := n.calls.begin(&mcp.Participant{Credential: who.ID, Hosted: who}, nil)
		first, err := c.account.first(ctx)
		if err == nil {
			_, err = c.recordAnswer(ctx, first.coalition, in)
		}
		return explain(err)
	}
}

func (c *call) recordAnswer(ctx context.Context, id string, in surface.Answer) (any, error) {
	subject, decider, err := readInterrupt(in.InterruptID)
	if err != nil {
		return nil, err
	}
	at, err := c.send(ctx, id, func(s *seat) (message, error) {
		if decider != s.Participant() {
			return message{}, machine.Refuse("not_your_request", "answer only the requests that end with your participant id", "this request is for another participant")
		}
		q, err := s.question(subject, cmp.Or(in.Choice, subject.ID))
		switch {
		case err == nil:
			return c.account.sign(ctx, s, q, in.Consent)
		case is(err, coalition.NotADecider):
			return message{}, machine.Refuse("unknown_request", interruptFix, "you have no such consent request")
		case q.Subject.Revision != subject.Revision:
			return message{}, err
		case q.Closed || q.Answer != "" || is(err, coalition.DeadlineExceeded):
			return message{}, errNotOpen
		case in.Choice == "":
			return message{}, machine.Refuse("choice_required", "send the id of an option as choice", "choice must be one of %q", choices(q))
		}
		return message{}, machine.Refuse("bad_choice", "send another choice", "choice must be one of %q", choices(q))
	})
	if ended, _ := c.ended(id); ended && is(err, coalition.StageMismatch) {
		err = errNotOpen
	}
	if err != nil {
		return nil, err
	}
	return map[string]any{"status": "accepted", "seq": at.Seq, "consent_sig": at.body.(coalition.Decide).ConsentSig}, nil
}

var errNotOpen = machine.Refuse("not_open", "read the feed for the current requests", "the request has been answered, has expired or is superseded")

// vaultStore is a store whose seats have vaults. With nil changes it only reads.
type vaultStore interface {
	vault(ctx context.Context, slot string, changes seats.Values) (seats.Values, error)
}

func (c *call) getVault(ctx context.Context, id string, _ []byte) (any, error) {
	return c.vaultKeys(ctx, id, nil)
}

func (c *call) postVault(ctx context.Context, id string, body []byte) (any, error) {
	var in struct {
		Values seats.Values `json:"values"`
	}
	if canon.Decode(body, &in) != nil || in.Values == nil { // the decoder's words could quote a value
		return nil, machine.Refuse(string(coalition.SchemaInvalid), `send {"values": {KEY: VALUE}} and nothing else`, "the body is no JSON object with the one field values, an object without repeated keys")
	}
	return c.vaultKeys(ctx, id, in.Values)
}

// vaultKeys applies changes and lists the keys. No value leaves.
func (c *call) vaultKeys(ctx context.Context, id string, changes seats.Values) (any, error) {
	var values seats.Values
	err := c.seated(ctx, id, func(ctx context.Context, s *seat) error {
		ended, err := c.ended(id)
		if err != nil {
			return err
		}
		if !ended {
			values, err = c.account.store.(vaultStore).vault(ctx, s.slot, changes)
			return err
		}
		if local, ok := c.account.store.(sealed); ok {
			err = local.files(s.slot).Delete(vaultBlob)
		}
		if err == nil && changes != nil {
			err = machine.Refuse(string(coalition.StageMismatch), "nothing more can be stored", "the Coalition has ended, and its vaults are erased")
		}
		return err
	})
	return map[string]any{"keys": append([]string{}, slices.Sorted(maps.Keys(values))...)}, err
}

const vaultBlob = "vault"

func (s sealed) vault(_ context.Context, slot string, changes seats.Values) (values seats.Values, err error) {
	text, ok, err := s.files(slot).Get(vaultBlob)
	if ok {
		err = json.Unmarshal(text, &values)
	}
	if err != nil || changes == nil {
		return values, err
	}
	if values, err = values.Merge(changes); err != nil {
		return nil, err
	}
	if text, err = values.JSON(); err != nil {
		return nil, err
	}
	return values, s.files(slot).Put(vaultBlob, text)
}
