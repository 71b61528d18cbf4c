package client

// A request is a tool call to which a program has given an id. This file opens one, or finds the one that has the id.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/service/callform"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// Request puts a call to the approvers under an id, which is one line of 1 to 200 characters. It does not wait.
// The arguments are what package json writes for a struct or a map, and nothing else is shown or approved.
//
// The cluster keeps the request for good. A repeat from any process writes nothing and returns the earlier request,
// and another call under that id errs with other_call. Requests need a [Proven] client.
func (c *Client) Request(ctx context.Context, id, tool string, arguments any, rule Rule) (*Handle, error) {
	if err := cmp.Or(checkID(id), c.checkVerifier()); err != nil {
		return nil, err
	}
	d, err := c.draft(id, tool, arguments, rule)
	if err != nil {
		return nil, err
	}
	r, err := c.load(ctx, id, record{})
	if CodeOf(err) == machine.CodeNotFound {
		r, err = c.propose(ctx, d, nil)
	}
	if err != nil {
		return nil, err
	}
	return c.handleFor(ctx, d, r)
}

// GetRequest returns a request of the client's identity, whichever process or SDK has made it. It errs with not_found.
func (c *Client) GetRequest(ctx context.Context, id string, policy Policy) (*Handle, error) {
	if err := cmp.Or(checkID(id), c.checkVerifier()); err != nil {
		return nil, err
	}
	r, err := c.load(ctx, id, record{})
	if err != nil {
		return nil, err
	}
	return c.handle(ctx, r, callform.Of(r.call), policy)
}

// Approve asks for a call, waits, and calls run if the call is approved. It is [Client.Request] under a new id,
// [Handle.Wait] and [Handle.Run], so every use asks anew. If ctx ends before the start, it withdraws the request.
func (c *Client) Approve(ctx context.Context, tool string, arguments any, rule Rule,
	run func(context.Context, *Handle) error) error {
	id, err := c.NewID()
	if err != nil {
		return err
	}
	h, err := c.Request(ctx, id, tool, arguments, rule)
	if _, unknown := UnknownOutcome(err); unknown {
		c.abandon(ctx, id)
	}
	if err != nil {
		return err
	}
	if _, err = h.Wait(ctx); err == nil {
		err = h.Run(ctx, 0, run)
	}
	if h.Result() == "" && c.abandon(ctx, id) {
		if e, ok := AsError(err); ok && e.Code == codeUndecided {
			e.Message = fmt.Sprintf("the request %q is withdrawn, because its context has ended", id)
			e.Fix = "if the call is still wanted, ask again with more time"
		}
	}
	return err
}

// abandon tries to end an unstarted request whose caller gets an error, because a worker could still run it.
func (c *Client) abandon(ctx context.Context, id string) (withdrawn bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abandonTime)
	defer cancel()
	r, err := c.load(ctx, id, record{})
	if err != nil || r.Result != "" {
		return false
	}
	h := Handle{c: c, r: r}
	if !r.Unused() || h.Withdraw(ctx, "the caller no longer waits") == nil {
		_ = h.Report(ctx, NotRun) // the caller's error says more than this failure
	}
	return h.r.Status == takeover.Withdrawn
}

const abandonTime = 30 * time.Second

var requestID = lazyregexp.New(`^\P{Cc}{1,200}$`)

func checkID(id string) error {
	if !requestID.MatchString(id) || strings.ToValidUTF8(id, "") != id {
		return failure(machine.CodeMalformed, `give an id such as "refund-17"`,
			"the id %.80q is not one line of 1 to 200 characters", id)
	}
	return nil
}

// checkVerifier refuses a client that would take a node's word for an approval.
func (c *Client) checkVerifier() error {
	switch {
	case c.me == nil || c.me.Cluster == "":
		return failure(CodeNoIdentity, "give client.As an identity that `deliberd agent register` has completed",
			"requests need an identity that names its cluster, or any cluster could approve them")
	case c.trust == nil:
		return checksNoProofs()
	}
	return nil
}

func (c *Client) secretsKey() secret.Key { return callform.SecretsKey(c.me.key.Private()) }

// draft is a call with its rule, before it is asked.
type draft struct {
	name  machine.RequestName
	form  callform.Form
	rule  Rule
	terms agora.ProposeBody
}

func (c *Client) draft(id, tool string, arguments any, rule Rule) (d draft, err error) {
	call := secret.Call{Server: cmp.Or(rule.Server, c.me.ID), Tool: tool}
	if names := call.Server + " " + tool; tool == "" || strings.ToValidUTF8(names, "") != names {
		return d, failure(machine.CodeMalformed, `give a tool such as "refund"`, "the tool or the server is empty or not UTF-8")
	}
	d = draft{name: machine.RequestName{ID: id, Require: rule.require()}, rule: rule}
	if d.terms, err = rule.terms(c.me.ID); err != nil {
		return d, err
	}
	if d.form, err = callform.Describe(c.secretsKey(), call, arguments, rule.Secrets); err == nil {
		d.name.Key, err = d.form.Key()
	}
	return d, fromRefusal(err)
}

// proposal is the body that asks for the call, with the time of a ULID.
func (d draft) proposal(ulid string, earlier []takeover.Asked) (b agora.ProposeBody, err error) {
	call := toolcall.Call{Type: "tool_call", Server: d.form.Server, Tool: d.form.Tool, Reason: d.rule.Reason}
	if call.ID, err = callform.CallID(d.name, ulid); err != nil {
		return b, err
	}
	shown := maps.Clone(d.form.Shown)
	if len(earlier) > 0 {
		shown[toolcall.EarlierField] = canon.MustMarshal(earlier)
	}
	if call.Arguments, err = canon.Marshal(shown); err != nil {
		return b, err
	}
	b = d.terms
	b.Request = &d.name
	b.Action, err = canon.Marshal(call)
	return b, err
}

// propose returns the request that has the id afterwards, which another process may have opened first.
func (c *Client) propose(ctx context.Context, d draft, earlier []takeover.Asked) (r record, err error) {
	ulid, err := c.NewID()
	if err := cmp.Or(err, c.checkDomain(ctx, d.rule)); err != nil {
		return r, err
	}
	body, err := d.proposal(ulid, earlier)
	if err != nil {
		return r, err
	}
	round, _, err := Do(ctx, c, agora.KindPropose, body)
	if existing, ok := attestedIn(err); ok {
		return c.proveRecord(ctx, existing, record{}, true)
	}
	r.Request = takeover.Request{
		RequestName: d.name, Asked: takeover.Asked{Subject: round.RoundID, Status: takeover.Pending},
		CallSHA256: fmt.Sprintf("%x", canon.Hash(body.Action)), Earlier: earlier,
	}
	r.text = body.Action
	r.call, _ = toolcall.Read(r.text)
	return r, err
}

// handleFor errs with other_call unless the request is about the draft's call.
func (c *Client) handleFor(ctx context.Context, d draft, r record) (*Handle, error) {
	differing := d.form.Differences(callform.Of(r.call))
	if len(differing) == 0 && r.Key == d.name.Key {
		return c.handle(ctx, r, d.form, d.rule.policy())
	}
	e := failure(approval.CodeOtherCall, "give each call its own id; to correct a call, use AskAgain on its request",
		"the id %q belongs to another call, which differs in %s", r.ID,
		cmp.Or(strings.Join(differing, ", "), "what only a guarded function can observe"))
	if slices.ContainsFunc(r.History(), func(a takeover.Asked) bool { return a.Restored || started(a) }) {
		e.Message += "; that call may have run"
		e.Fix = "check what it has done before you ask again, because a new id could carry it out twice"
	}
	return nil, e.with("id", r.ID).with("subject", r.Subject)
}

// AskAgain opens a new round under the request's id, which shows the approvers the earlier ones, and returns its handle.
// It first withdraws a request that could still run. With nil arguments, the call stays the same. Other arguments keep
// their secrets hidden, and any receiver or context that another SDK has named. Processes that ask again at once get
// one round. It errs with already_exists if the result has changed since the handle was read.
func (h *Handle) AskAgain(ctx context.Context, arguments any, rule Rule) (*Handle, error) {
	rule.Server = cmp.Or(rule.Server, h.form.Server)
	d, err := h.c.draft(h.r.ID, h.form.Tool, arguments, rule)
	if err != nil {
		return nil, err
	}
	if arguments == nil {
		d.form, d.name.Key = h.form, h.r.Key // the key may cover more than the approvers see
	} else if d.form, err = h.form.CorrectedBy(h.c.secretsKey(), d.form, rule.Secrets); err == nil {
		d.name.Key, err = d.form.Key()
	}
	if err != nil {
		return nil, fromRefusal(err)
	}
	if err := h.c.checkDomain(ctx, d.rule); err != nil { // before the withdrawal, which cannot be undone
		return nil, err
	}
	if h.r.Unused() {
		if err := h.c.checkApprovers(ctx, d.terms); err != nil {
			return nil, err
		}
		if err := h.Withdraw(ctx, "it is asked again"); err != nil && CodeOf(err) != approval.CodeOtherCall {
			return nil, err
		}
	}
	r, err := h.c.propose(ctx, d, h.r.History())
	if err == nil && r.CallSHA256 == h.r.CallSHA256 && r.Result == takeover.NotRun {
		r, err = h.c.propose(ctx, d, r.History()) // a worker has finished it meanwhile, which changes only its history
	}
	if err != nil && h.r.Status == takeover.Withdrawn {
		note := fmt.Sprintf("the request %q is now withdrawn, and AskAgain continues it", h.r.ID)
		if e, ok := AsError(err); ok {
			e = e.with("id", h.r.ID)
			e.Message = note + ": " + e.Message
			return nil, e
		}
		return nil, fmt.Errorf("%s: %w", note, err)
	}
	switch {
	case err != nil:
		return nil, err
	case r.CallSHA256 == h.r.CallSHA256:
		h.r = r
		return nil, failure(machine.CodeAlreadyExists, "check its result before you ask again",
			"the request %q has changed meanwhile; its result is now %s", r.ID, r.Result)
	}
	return h.c.handleFor(ctx, d, r)
}
