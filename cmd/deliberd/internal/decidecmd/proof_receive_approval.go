package decidecmd

// A git server takes a push on one of two proofs, each checked against its own files: the cluster's response to its
// gate.redeem, or the end of a round from before state-machine version 5. The end of a later round says that it is not
// enough, so a node gains nothing by denying the ticket.

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/gitserver"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// approvedPush is the evidence for a push.
type approvedPush struct {
	round  string
	action []byte
	proof  *proof.Proof

	needsTicket bool
	used        handover.Target // of the ticket
}

func (r *reception) approval(ctx context.Context) (approvedPush, error) {
	round := r.push.Round
	if a, err := r.redeem(ctx); round == "" || client.CodeOf(err) != machine.CodeNotFound {
		return a, err
	}
	a, err := r.atAnyNode(func() (approvedPush, error) { return r.proveEnd(ctx, round) })
	if err == nil && a.needsTicket {
		err = machine.Refuse(takeover.CodeLapsed, "ask for a new approval of the push",
			"the approval %s has lapsed, or no node shows that it still holds", round)
	}
	return a, err
}

func (r *reception) redeem(ctx context.Context) (approvedPush, error) {
	want := r.server.Expected
	used, answer, err := client.Do(ctx, r.client, takeover.KindRedeem, takeover.RedeemBody{
		SHA256: r.push.Hashes, Subject: r.push.Round, Rule: want.Rule, RuleVersion: want.RuleVersion, Emergency: want.Emergency,
	})
	if err != nil {
		return approvedPush{}, err
	}
	a, err := r.atAnyNode(func() (approvedPush, error) { return r.proveUse(ctx, answer) })
	if err != nil {
		return a, err
	}
	// The round's end has the approvers' signatures, so it is the better record. But the server may be no reader.
	end, err := r.atAnyNode(func() (approvedPush, error) { return r.proveEnd(ctx, used.Subject) })
	if err == nil {
		a = end
	} else if want.Keys != nil {
		return a, err
	}
	a.round, a.used = used.Subject, used.Target
	return a, nil
}

// proveUse checks a response against the server's files, which may know later voters than the client does.
func (r *reception) proveUse(ctx context.Context, answer client.Answer) (a approvedPush, err error) {
	a.action, a.proof = canon.MustMarshal(r.push.Sorted()), answer.Proof
	if _, err := r.check(a.proof); err == nil {
		return a, nil
	}
	if a.proof, err = r.client.ProveCurrent(ctx, api.Wanted{Action: answer.ActionID}); err != nil { // with its links
		return a, err
	}
	if a.proof.Answer == nil || a.proof.Answer.Text != answer.Proof.Answer.Text {
		return a, provesAnother(answer.ActionID)
	}
	_, err = r.check(a.proof)
	return a, err
}

// proveEnd checks that a round has approved the push under the server's rule.
func (r *reception) proveEnd(ctx context.Context, round string) (a approvedPush, err error) {
	var wanted api.Wanted
	if err := findEnd(ctx, r.client, round, &wanted); err != nil {
		return a, err
	}
	if a.proof, err = r.client.ProveCurrent(ctx, wanted); err != nil {
		return a, err
	}
	checked, err := r.check(a.proof)
	if err != nil {
		return a, err
	}
	a.round, a.action = round, r.actionOf(ctx, round)
	want := r.server.Expected
	if want.SHA256, err = approval.HashOf(a.action); err != nil {
		return a, err
	}
	if _, err := checked.Require(want); err != nil {
		return a, err
	}
	var end struct{ Handover *handover.Handover }
	if e := checked.Record; e.Subject != round || json.Unmarshal(e.Data, &end) != nil {
		return a, provesAnother(round)
	}
	a.needsTicket = end.Handover != nil
	return a, nil
}

// actionOf is an action that means this push: the round's own, if a node shows one that does.
func (r *reception) actionOf(ctx context.Context, round string) []byte {
	v, err := client.Query(ctx, r.client, agora.QueryGet, agora.GetParams{RoundID: round})
	action, invalid := canon.Canonicalize(v.Proposal.Action)
	serves := func(t handover.Target) bool { return t.Serves(r.client.Me().ID, r.push.Hashes) }
	if cmp.Or(err, invalid) == nil && slices.ContainsFunc(handover.Of(action).Targets, serves) {
		return action
	}
	return canon.MustMarshal(r.push.Push)
}

func (r *reception) check(p *proof.Proof) (*proof.Checked, error) {
	if cli.Exists(gitserver.VotersFile) {
		return r.app.checkAfter(p, gitserver.VotersFile, gitserver.GenesisFile)
	}
	return r.app.CheckProof(p, gitserver.GenesisFile)
}

// atAnyNode keeps one node from stopping a push with a false answer.
func (r *reception) atAnyNode(prove func() (approvedPush, error)) (_ approvedPush, first error) {
	for range max(1, len(r.app.Cfg.Node)) {
		a, err := prove()
		if err == nil {
			return a, nil
		}
		first = cmp.Or(first, err)
		r.client.Failover()
	}
	return approvedPush{}, first
}

func provesAnother(wanted string) error {
	return machine.Refuse(client.CodeUnproven, "have the server's administrator check its nodes",
		"a node has proven something other than %s", wanted)
}
