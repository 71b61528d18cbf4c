package rpc

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"reflect"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/service/policycheck"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/proof"
)

// register fills the table of methods from the machines and the door's own.
func (h *Handler) register() error {
	h.methods = map[string]method{}
	add := func(name string, m method) error {
		if _, dup := h.methods[name]; dup {
			return fmt.Errorf("rpc: two methods are named %q", name)
		}
		h.methods[name] = m
		return nil
	}
	for _, k := range h.cfg.Backend.Kinds() {
		if err := add(k.Name, func(ctx context.Context, c call) (any, error) { return h.submit(ctx, c, k.Binding) }); err != nil {
			return err
		}
	}
	for _, q := range h.cfg.Backend.Queries() {
		if err := add(q.Name, h.query); err != nil {
			return err
		}
	}
	for _, own := range h.own() {
		if err := add(own.name, own.run); err != nil {
			return err
		}
	}
	listing, err := h.describe()
	h.listing = listing
	return err
}

// own is a method that comes from no machine.
type own struct {
	name, summary string
	auth          auth
	schema        string          // of the params
	result        json.RawMessage // schema of the result
	run           method
}

// resultSchema is the schema of a T as it is answered.
func resultSchema[T any]() json.RawMessage {
	s, err := schema.Out(reflect.TypeFor[T]())
	if err != nil {
		panic(err) // a mistake in the type, which every test of this package meets
	}
	return s.Text()
}

// paramsSchema is the schema of a T as it is asked.
func paramsSchema[T any]() string {
	s, err := schema.In(reflect.TypeFor[T]())
	if err != nil {
		panic(err) // likewise
	}
	return string(s.Text())
}

func (h *Handler) own() []own {
	return []own{
		{"agent.inbox", "List the requests that await your response, or wait for that list to change.", bearerAuth, inboxSchema, resultSchema[Inbox](), h.inbox},
		{string(activity.QueryActivity), "List agents' calls, decisions, standing approvals and administrative changes, newest first.",
			bearerAuth, paramsSchema[activity.Params](), resultSchema[activity.Page](), h.query},
		{"node.check_policy", "Check the policy in a domain's record as this node's build of the hooks and gates would.", bearerAuth,
			paramsSchema[checkPolicyParams](), resultSchema[policycheck.Report](), h.checkPolicy},
		{"node.guilt", "List this node's equivocation proofs: conflicting PBFT votes or log heads signed by one voter.", bearerAuth, emptySchema, resultSchema[[]api.Guilt](), readsNode(h, h.cfg.Backend.Guilt)},
		{"node.peers", "List the cluster's nodes as this node sees them.", bearerAuth, emptySchema, resultSchema[[]api.Peer](), readsNode(h, h.cfg.Backend.Peers)},
		{"node.proof", "Get a quorum-signed inclusion proof for a leaf of the decision log, or for the response to one of your actions.", bearerAuth, wantedSchema, resultSchema[proof.Proof](), h.prove},
		{resign.Method, "Have this node give up the lead, at its operator's signed request.", bearerAuth,
			resign.ParamsSchema, resultSchema[resign.Result](), h.resign},
		{"node.status", "Show the status of this node and its view of the cluster.", noAuth, emptySchema, resultSchema[api.Status](), h.status},
		{"rpc.discover", "List the methods as an OpenRPC document.", noAuth, emptySchema, nil, h.discover},
	}
}

// wantedSchema is that of [api.Wanted].
const wantedSchema = `{"type":"object","additionalProperties":false,"properties":{` +
	`"leaf":{"type":"integer","minimum":0,"description":"Index of a leaf in the decision log, as in the index field of an event."},` +
	`"action":{"type":"string","description":"ID of one of your own actions."},` +
	`"type":{"type":"string","description":"Type of an event whose leaf you do not know, such as agora.resolved."},` +
	`"subject":{"type":"string","description":"Subject of that event."},` +
	`"since_ms":{"type":"integer","minimum":0,"description":"Cluster time of that event, or shortly before it."},` +
	`"call_sha256":{"type":"string","description":"With since_ms: the first such event whose data, or whose record of approval, has this hash of a call."},` +
	`"skip":{"type":"integer","minimum":0,"description":"With since_ms: pass over this many such events."},` +
	`"note":{"type":"string","description":"Signed checkpoint to prove inclusion in; the latest by default."},` +
	`"epoch":{"type":"integer","minimum":1,"description":"Latest epoch whose voters the caller knows. The proof links to it, or by default to the genesis."}}}`

const emptySchema = `{"type":"object","additionalProperties":false}`

// shedder is a backend that refuses a write under overload, before it is decoded and verified.
type shedder interface {
	Shed(kind string, size int) error
}

// submit takes a signed action. The canonical text of it is what is ordered.
func (h *Handler) submit(ctx context.Context, c call, binding bool) (any, error) {
	if s, ok := h.cfg.Backend.(shedder); ok {
		if err := s.Shed(c.Method, len(c.Params)); err != nil {
			return nil, err
		}
	}
	action, canonical, err := sign.Peek(c.Params)
	if err != nil {
		return nil, &wireError{badParams(machine.Refuse(machine.CodeMalformed,
			"send the whole signed action {cluster, id, kind, actor, kid, v, body, sig} as params", "the action is malformed: %s", actionDetail(err)))}
	}
	if action.Kind != c.Method {
		return nil, &wireError{badParams(machine.Refuse("kind_mismatch", "call the method that is named like the action's kind",
			"the method is %q, the action's kind %q", c.Method, action.Kind))}
	}
	text := []byte(c.Params)
	if !canonical {
		if text, err = action.Encode(); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Timeout)
	defer cancel()
	c.proven() // not yet, but the rest is waiting, and checking one signature
	answer, err := h.cfg.Backend.Submit(ctx, text)
	if err == nil && !answer.Repeated { // anybody can repeat what he has overheard
		api.Vouch(ctx)
	}
	if c.wait != api.Attested && (c.wait != "" || !binding) {
		return answer, err
	}
	if err != nil {
		return nil, h.withProof(ctx, c, action, text, err)
	}
	return h.cfg.Backend.Attest(ctx, action.Actor, answer), nil // adds the proof
}

// withProof adds its proof to a refusal that the state keeps as the answer to this very text.
// Anybody can name another principal's action id, so the id alone must reveal nothing.
func (h *Handler) withProof(ctx context.Context, c call, action sign.Action, text []byte, err error) error {
	refusal, ok := machine.IsRefusal(err)
	if !ok || api.Unavailable(refusal.Code) || refusal.Passes() {
		return err
	}
	// The highest epoch asks for no links, which the proof of a success lacks too.
	p, missing := h.cfg.Backend.Prove(ctx, action.Actor, api.Wanted{Action: action.ID, Epoch: math.MaxUint64})
	var kept fsm.Kept
	if missing != nil || p.Answer == nil || json.Unmarshal([]byte(p.Answer.Text), &kept) != nil {
		return err
	}
	if hash := sha256.Sum256(text); kept.Code != refusal.Code || !bytes.Equal(kept.Hash, hash[:]) {
		return err
	}
	proven := h.errorOf(c, err)
	proven.Data.Proof = p
	return &wireError{proven}
}

func (h *Handler) query(ctx context.Context, c call) (any, error) {
	principal, err := h.reader(ctx, c)
	if err != nil {
		return nil, err
	}
	params, stale, err := takeStale(c.Params)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Timeout)
	defer cancel()
	return h.cfg.Backend.Query(ctx, c.Method, principal, params, stale)
}

// readsNode is a read of what this node itself knows, which takes no params.
func readsNode[T any](h *Handler, read func(context.Context) (T, error)) method {
	return func(ctx context.Context, c call) (any, error) {
		if _, err := h.reader(ctx, c); err != nil {
			return nil, err
		}
		if err := decode(c.Params, &struct{}{}); err != nil {
			return nil, err
		}
		return read(ctx)
	}
}

func (h *Handler) status(ctx context.Context, c call) (any, error) {
	if err := decode(c.Params, &struct{}{}); err != nil {
		return nil, err
	}
	return h.cfg.Backend.Status(ctx)
}

func (h *Handler) prove(ctx context.Context, c call) (any, error) {
	principal, err := h.reader(ctx, c)
	if err != nil {
		return nil, err
	}
	var want api.Wanted
	if err := decode(c.Params, &want); err != nil {
		return nil, err
	}
	byLeaf, byAction, byTime, byEntry := want.Leaf != nil, want.Action != "", want.SinceMS != 0, want.Seq != 0
	byEvent := want.Type != "" || want.Subject != "" || byTime || byEntry
	narrowed := want.CallSHA256 != "" || want.Skip != nil
	if byEvent && (byLeaf || byAction || want.Type == "" || byTime && byEntry) || !byEvent && byLeaf == byAction || narrowed && !byTime {
		return nil, &wireError{badParams(machine.Refuse(machine.CodeMalformed, "give leaf, or action, or type with subject and since_ms or seq", "the request does not name exactly one thing to prove"))}
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Timeout)
	defer cancel()
	return h.cfg.Backend.Prove(ctx, principal, want)
}

func (h *Handler) discover(_ context.Context, c call) (any, error) {
	if err := decode(c.Params, &struct{}{}); err != nil {
		return nil, err
	}
	return h.listing()
}

// reader authenticates a read and returns who reads.
func (h *Handler) reader(ctx context.Context, c call) (string, error) {
	if c.bearer != "" {
		c.proven() // not yet, but the rest is checking one signature, and perhaps waiting for the node to catch up
	}
	principal, err := h.cfg.Tokens.Reader(ctx, c.bearer)
	if r, ok := machine.IsRefusal(err); ok && !api.Unavailable(r.Code) {
		return "", &wireError{fromRefusal(Unauthenticated, r)}
	}
	if err == nil {
		api.Vouch(ctx)
	}
	return principal, err
}

// takeStale cuts the reserved member "stale" out of a query's params.
func takeStale(params json.RawMessage) (json.RawMessage, bool, error) {
	if !hasMember(params, "stale") {
		return params, false, nil
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(params, &members); err != nil {
		return nil, false, err
	}
	text := members["stale"]
	if string(text) != "true" && string(text) != "false" {
		return nil, false, &wireError{badParams(machine.Refuse(machine.CodeMalformed, "use true or false", "the member stale is not true or false"))}
	}
	delete(members, "stale")
	rest, err := canon.Marshal(members)
	return rest, string(text) == "true", err
}

// decode reads the params of the door's own methods, strictly.
func decode(params json.RawMessage, v any) error {
	if err := canon.DecodeChecked(params, v); err != nil {
		return &wireError{badParams(machine.Refuse(machine.CodeMalformed, "rpc.discover shows the schema of the params", "the params are malformed: %s", detail(err)))}
	}
	return nil
}
