package client

// A rule has two uses: it opens a round, and later says what the proof of that round must show.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// Rule says who decides on a call. It needs either Approvers or Domain.
type Rule struct {
	Approvers []string
	Domain    string // the members of its rule decide, or without a rule its grant holders
	// Approvals are the yes votes that the call needs: by default more than half of the approvers, and in a domain
	// what its rule asks for.
	Approvals uint64
	Vetoers   []string
	// Timeout is the time within which the call must be decided: an hour by default, 7 days at most.
	Timeout time.Duration
	// StartWithin makes the approval lapse unless the call starts within this time after the decision.
	StartWithin time.Duration

	Reason  string   // tells the approvers why they are asked
	Server  string   // names the program to them; the identity's id by default
	Secrets []string // patterns for the names of arguments that they and the log get only as a keyed hash

	// Proof is what else the approval must show, or may be. Its SHA256, Approvals and Approvers stay empty.
	// Its Standing accepts a standing approval, which only the other SDKs offer to the approvers.
	Proof proof.Expected
}

// Policy gives the rule that the approval of a call must meet. With a nil Policy, that is the [Rule.Proof] with which
// the request was opened.
type Policy func(Call) (Rule, error)

func (r Rule) policy() Policy { return func(Call) (Rule, error) { return r, nil } }

// terms is the proposal without its call. It errs with bad_rule for a rule that no call could meet.
func (r Rule) terms(requester string) (agora.ProposeBody, error) {
	voters, timeout := sortedSet(r.Approvers), cmp.Or(r.Timeout, time.Hour)
	b := agora.ProposeBody{
		Voters: voters, Domain: r.Domain, Vetoers: sortedSet(r.Vetoers), Approvals: cmp.Or(r.Approvals, uint64(len(voters)/2+1)),
		TimeoutMS: timeout.Milliseconds(), StartWithinMS: r.StartWithin.Milliseconds(),
	}
	switch p := r.Proof; {
	case (r.Domain == "") == (len(voters) == 0):
		return b, badRule("a rule needs either Approvers or a Domain")
	case slices.Contains(voters, requester):
		return b, badRule("%s is this program's identity, and cannot approve its own calls", requester)
	case r.Domain == "" && b.Approvals > uint64(len(voters)):
		return b, badRule("%d approvers cannot give %d approvals", len(voters), b.Approvals)
	case timeout < time.Second || timeout > 7*24*time.Hour:
		return b, badRule("Timeout is %s, and not from a second to 7 days", timeout)
	case r.StartWithin != 0 && (r.StartWithin < time.Second || r.StartWithin > 10*365*24*time.Hour):
		return b, badRule("StartWithin is %s, and not from a second to 10 years", r.StartWithin)
	case p.SHA256 != "" || p.Approvals != 0 || p.Approvers != nil:
		return b, badRule("Proof takes its SHA256, Approvals and Approvers from the call and the rule")
	case r.Domain == "" && (p.Rule != "" || p.Passkeys):
		return b, badRule("Proof.Rule and Proof.Passkeys need a Domain")
	case r.Domain != "" && p.Keys != nil && r.Approvals == 0:
		return b, badRule("Proof.Keys needs Approvals, because the number is not taken from the nodes")
	}
	if refusal, ok := machine.IsRefusal(r.expected(b, noCall).Validate()); ok {
		return b, failure(codeBadRule, refusal.Fix, "%s", refusal.Message)
	}
	if pattern, found := secret.Names(r.Secrets).Useless(); found {
		return b, badRule("Secrets has %q; list single names, which match at any depth and in which only * is special", pattern)
	}
	return b, nil
}

func sortedSet(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }

const codeBadRule = "bad_rule"

func badRule(format string, args ...any) error {
	return failure(codeBadRule, `give a rule such as client.Rule{Approvers: []string{"ada", "ben"}}`, format, args...)
}

// expected is what the record of approval must show.
func (r Rule) expected(terms agora.ProposeBody, callSHA256 string) proof.Expected {
	e := r.Proof
	e.SHA256, e.Approvals, e.Approvers = callSHA256, terms.Approvals, terms.Voters
	return e
}

// required is what a request keeps of its rule, because the cluster does not check it.
type required struct {
	Rule      string `json:"rule,omitempty"`
	Operators uint64 `json:"operators,omitempty"`
	Passkeys  bool   `json:"passkeys,omitempty"`
	Emergency bool   `json:"emergency,omitempty"`
	Keys      bool   `json:"keys,omitempty"`
}

func (r Rule) require() json.RawMessage {
	p := r.Proof
	kept := required{p.Rule, p.Operators, p.Passkeys, p.Emergency, p.Keys != nil}
	if p.Rule != "" && p.RuleVersion != 0 {
		kept.Rule = fmt.Sprintf("%s@%d", p.Rule, p.RuleVersion)
	}
	if kept == (required{}) {
		return nil
	}
	text, _ := json.Marshal(kept) // of plain fields
	return text
}

// recordedProof is what the approval of a request must show to a process that does not know its rule.
func recordedProof(r takeover.Request) (e proof.Expected, err error) {
	var kept required
	if r.Require != nil && canon.Decode(r.Require, &kept) != nil || kept.Keys {
		return e, failure(codeBadRule, "give its policy",
			"the request %q requires %s, which cannot be checked without its rule", r.ID, r.Require)
	}
	e = proof.Expected{
		SHA256: r.CallSHA256, Operators: kept.Operators, Passkeys: kept.Passkeys, Emergency: kept.Emergency,
		Standing: !kept.Passkeys,
	}
	if kept.Rule != "" {
		e.Rule, e.RuleVersion, err = approval.ParseRule(kept.Rule)
	}
	return e, fromRefusal(err)
}

// checkOpening refuses a round that was opened on weaker terms than these, which its record of approval does not show.
func checkOpening(want agora.ProposeBody, r record) error {
	short := func(format string, args ...any) error {
		return failure(approval.CodeOtherRule, "do not carry out the call", format, args...)
	}
	switch got := r.opening; {
	case got == nil:
		return short("no node proves the terms of the round")
	case want.Domain != "" && got.Domain != want.Domain:
		return short("the call was not decided by the domain %s", want.Domain)
	case want.StartWithinMS != 0 && (got.StartWithinMS == 0 || got.StartWithinMS > want.StartWithinMS):
		return short("its approval does not lapse within %d ms", want.StartWithinMS)
	}
	// The event leaves out revoked vetoers, so it does not count against a round that was asked under this very rule.
	want.Action, want.TimeoutMS, want.StartWithinMS = r.text, r.opening.TimeoutMS, r.opening.StartWithinMS
	if termsHash(want) == r.Terms {
		return nil
	}
	for _, vetoer := range want.Vetoers {
		if !slices.Contains(r.opening.Vetoers, vetoer) {
			return short("%s could not veto the call", vetoer)
		}
	}
	return nil
}

// termsHash is the terms_sha256 that the cluster records for a proposal.
func termsHash(b agora.ProposeBody) string {
	text, _ := canon.Marshal(b) // what cannot be written matches no record
	_, terms, _ := approval.Split(string(agora.KindPropose), text)
	return terms.SHA256
}

// checkApprovers refuses terms that the registry shows nobody could meet. One node's word is not enough for that.
func (c *Client) checkApprovers(ctx context.Context, terms agora.ProposeBody) error {
	refuse := func(format string, args ...any) error {
		return failure(agora.CodeInvalidProposal, "correct the rule; the request is unchanged", format, args...)
	}
	type principal struct {
		ID     string
		Active bool
	}
	left := uint64(len(terms.Voters))
	for _, id := range sortedSet(slices.Concat(terms.Voters, terms.Vetoers)) {
		found, err := claims[principal](ctx, c, string(registry.QueryGet), registry.GetParams{ID: id})
		if err != nil {
			return err
		}
		active := slices.Contains(found, principal{id, true})
		if !active && slices.Contains(terms.Voters, id) {
			left--
		}
		if !active && (!slices.Contains(found, principal{id, false}) || terms.Domain == "" && left < terms.Approvals) {
			return refuse("%s is not an active principal", id)
		}
	}
	if terms.Domain == "" {
		return nil
	}
	type list struct{ Principals []struct{} }
	params := registry.ListParams{Domain: terms.Domain, Page: registry.Page{Limit: 1}}
	found, err := claims[list](ctx, c, string(registry.QueryList), params)
	if err == nil && !slices.ContainsFunc(found, func(l list) bool { return len(l.Principals) > 0 }) {
		return refuse("nobody holds a grant in %s", terms.Domain)
	}
	return err
}

// checkDomain spares the approvers a round whose approval could not meet the rule.
func (c *Client) checkDomain(ctx context.Context, r Rule) error {
	if r.Proof.Rule == "" {
		return nil
	}
	version, params := max(r.Proof.RuleVersion, 1), registry.DomainParams{Domain: r.Domain}
	_, err := firstValid(ctx, c, registry.QueryDomain, params, func(d registry.DomainView) error {
		if now := d.Version; now != nil && now.Domain == r.Proof.Rule && now.Reset <= version && version <= now.Version {
			return nil
		}
		return failure(approval.CodeOtherRule, "compare Proof.Rule with `deliberd domain show "+r.Domain+"`",
			"no approval in %s could meet %s@%d", r.Domain, r.Proof.Rule, version)
	})
	return err
}
