package decidecmd

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/passkey"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// The codes with which approve and reject refuse an ID.
const (
	CodeAlreadyAnswered = "already_answered"
	CodeAlreadyEnded    = "already_ended"
	CodeNotAnApprover   = "not_an_approver"
	CodeNotYesOrNo      = "not_yes_or_no"
	CodeInboxFull       = "inbox_full"
)

// finder asks the cluster what an ID names. The shape of an ID says nothing, because proposers choose theirs.
type finder struct {
	client  *client.Client
	options []client.ReadOption
}

// find returns the caller's request with a whole ID, and the choice that approves or rejects it.
func (f finder) find(ctx context.Context, id string, approves bool) (request, choice, error) {
	asks, _, err := f.client.Inbox(ctx, 0, "", f.options...)
	if err != nil {
		return request{}, choice{}, err
	}
	rows := rowsAbout(asks, id)
	if len(rows) > 0 {
		return f.choose(ctx, rows, approves)
	}

	decision, err := f.anyProgress(ctx, id)
	if client.CodeOf(err) == machine.CodeNotFound {
		return request{}, choice{}, f.unknown(ctx, id)
	} else if err != nil {
		return request{}, choice{}, err
	}
	rows = rowsAbout(asks, decision.subject)
	if len(rows) > 0 && shortid.IsULID(id) { // an Agora round without its proposer
		return f.choose(ctx, rows, approves)
	}
	me := f.client.Me().ID
	if !approves && decision.mayVoteNoInstead(me) && (id == decision.subject || shortid.IsULID(id)) {
		vote := client.Ask{Ask: "vote", Kind: string(agora.KindVote), Subject: decision.subject}
		return f.choose(ctx, []client.Ask{vote}, approves) // the inbox has no row for a voter who has voted
	}
	return request{}, choice{}, whyNotAsked(decision, me, id, asks)
}

// rowsAbout leaves out changes of the cluster. A voter who may also veto has two rows, and the vote comes first.
func rowsAbout(asks []client.Ask, subject string) (rows []client.Ask) {
	var vetoes []client.Ask
	for _, ask := range asks {
		switch {
		case ask.Subject != subject || ask.Kind == string(membership.KindApprove):
		case ask.Kind == string(agora.KindVeto):
			vetoes = append(vetoes, ask)
		default:
			rows = append(rows, ask)
		}
	}
	return append(rows, vetoes...)
}

func protocolOf(ask client.Ask) string {
	protocol, _, _ := strings.Cut(ask.Kind, ".")
	return protocol
}

// choose takes the first of one subject's rows that has the wanted answer.
func (f finder) choose(ctx context.Context, rows []client.Ask, approves bool) (request, choice, error) {
	if slices.ContainsFunc(rows, func(ask client.Ask) bool { return protocolOf(ask) != protocolOf(rows[0]) }) {
		return request{}, choice{}, machine.Refuse(shortid.CodeAmbiguous, "answer them in `deliberd inbox`",
			"requests of several protocols have the ID %s", rows[0].Subject)
	}
	var first request
	for i, ask := range rows {
		r, err := readRequest(ctx, f.client, ask)
		if err != nil {
			return r, choice{}, err
		}
		if chosen, ok := r.choiceTo(approves); ok {
			return r, chosen, nil
		}
		if i == 0 {
			first = r
		}
	}
	return first, choice{}, f.whyNoChoice(ctx, first)
}

// whyNoChoice refuses a request that is in the inbox, and lacks the wanted answer.
func (f finder) whyNoChoice(ctx context.Context, r request) error {
	id, me := agentcall.Quote(r.Subject), f.client.Me().ID
	switch {
	case r.needsPasskey():
		return machine.Refuse(passkey.CodeRequired, "answer it in the console, which `deliberd console` opens",
			"the rule that decides %s asks for your passkey, which a terminal cannot use", r.Subject)
	case r.reportingStep() != "":
		return machine.Refuse(CodeNotYesOrNo, r.reportingStep(), "%s asks for no approval: its request is %q", r.Subject, r.Ask.Ask)
	case r.futile:
		return machine.Refuse(CodeNotAnApprover, "end it with `deliberd reject "+id+"`, and have the requester ask again",
			"%s needed its quorum and was escalated instead, so no person can approve it", r.Subject)
	case r.Kind == string(agora.KindVeto):
		if decision, err := f.progressIn(ctx, protocolAgora, r.Subject); err == nil && decision.answers[me] != "" {
			return whyNotAsked(decision, me, r.Subject, nil)
		}
		return machine.Refuse(CodeNotAnApprover, "do nothing if you agree; `deliberd reject "+id+"` vetoes it",
			"%s may veto %s, but is not one of its voters", me, r.Subject)
	case r.Call != nil && r.Kind == string(deliberatic.KindReview):
		return machine.Refuse(CodeNotAnApprover, "end it with `deliberd reject "+id+"`, and have the requester ask again",
			"no participant of %s has proposed to allow the call, so a reviewer cannot approve it", r.Subject)
	case r.Call != nil && isRound(r.Ask):
		return machine.Refuse(CodeNotYesOrNo,
			"if you have nothing to add, run `deliberd round done "+id+"`; answer again when the round asks you to confirm",
			"the round %s takes arguments now, and no yes or no", r.Subject)
	}
	return machine.Refuse(CodeNotYesOrNo, "read it with `deliberd inbox --show`, and answer with "+r.Kind,
		"%s is not a yes-or-no question: its request is %q", r.Subject, r.Ask.Ask)
}

// whyNotAsked refuses a decision that has no row for id in the caller's inbox.
func whyNotAsked(decision progress, me, id string, asks []client.Ask) error {
	subject := agentcall.Quote(decision.subject)
	switch answer := decision.answers[me]; {
	case decision.Status != statusWaiting:
		fix := "if the requester still needs an approval, it must ask again"
		if decision.Status == statusApproved {
			fix = "tell the requester if you object, because an approved call that has not run yet may still run on a retry"
		}
		return machine.Refuse(CodeAlreadyEnded, fix, "%s has ended: it %s", decision.subject, decision.Summary).
			With("status", decision.Status)
	case len(rowsAbout(asks, decision.subject)) > 0: // anybody can choose the same name, so the proposer is a part of it
		return machine.Refuse(machine.CodeNotFound, "if you mean "+subject+", give that whole ID", "no request has the ID %q", id)
	case answer != "":
		fix := "your answer stands; wait for the others"
		if decision.protocol == protocolAgora {
			fix = "your vote stands, unless you change it with `deliberd agora vote " + subject + " yes|no`"
		}
		return machine.Refuse(CodeAlreadyAnswered, fix, "%s has already answered (%s), and %s %s",
			me, answer, decision.subject, decision.Summary)
	case inbox.Omitted(asks) > 0:
		return machine.Refuse(CodeInboxFull, "answer other requests first, or use the commands of "+decision.protocol,
			"%s is not among the requests that the inbox of %s shows, and %d more are left out",
			decision.subject, me, inbox.Omitted(asks))
	}
	return machine.Refuse(CodeNotAnApprover, "name one of its approvers with --as; `"+decision.command+" "+subject+"` shows it",
		"%s does not ask %s for an answer; it %s", decision.subject, me, decision.Summary)
}

// unknown refuses an ID that names no request.
func (f finder) unknown(ctx context.Context, id string) error {
	change, err := f.pendingChange(ctx, id)
	switch {
	case err != nil:
		return err
	case change == nil:
		return machine.Refuse(machine.CodeNotFound, "`deliberd inbox` lists the requests that wait for you",
			"no request has the ID %q", id)
	}
	return errRequestFlags(id)
}
