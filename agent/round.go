package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/sameanswer"
)

func (r *runner) readRound(ctx context.Context, id string) (v deliberatic.View, err error) {
	err = r.persist(ctx, func() (err error) {
		v, err = client.Query(ctx, r.Client, deliberatic.QueryGet, deliberatic.RoundParams{Round: id})
		return err
	})
	return v, err
}

// takePosition signs a position, unless another has the same answer in any spelling. A command
// is then pointed to that position, once, and a model's position becomes support for it.
func (r *runner) takePosition(ctx context.Context, t *task, body json.RawMessage, fromModel bool) (Report, error) {
	var p deliberatic.PositionBody
	if err := json.Unmarshal(body, &p); err != nil {
		return Report{}, err
	}
	v, err := r.readRound(ctx, p.Round)
	if err != nil {
		return Report{}, err
	}
	p.Answer = sameanswer.AsOption(v.Round, p.Answer)
	if fromModel {
		return r.holdAnswer(ctx, v, p)
	}
	if err := sameanswer.Pointer(v, r.Client.Me().ID, p.Answer, "give it again"); err != nil && !t.pointed {
		t.pointed = true
		return Report{}, err
	}
	given := fieldsOf(body)
	given["answer"] = p.Answer
	return r.send(ctx, string(deliberatic.KindPosition), given)
}

// holdAnswer puts a model behind its answer. Models answer at the same moment, so another
// spelling can arrive between reading the round and signing. The position therefore keeps the
// phase open until a second look, after which the later of two gives way.
func (r *runner) holdAnswer(ctx context.Context, v deliberatic.View, p deliberatic.PositionBody) (Report, error) {
	me := r.Client.Me().ID
	if other := sameanswer.Earliest(v, p.Answer); other != nil && other.Author != me {
		return r.support(ctx, v, p, other.ID)
	}
	first := p
	first.Final = p.Final && len(v.Round.Options) > 0
	report, err := r.send(ctx, string(deliberatic.KindPosition), first)
	if e, ok := client.AsError(err); ok && e.Code == deliberatic.CodeSameAnswer && !errors.As(err, new(lasting)) {
		return r.support(ctx, v, p, fmt.Sprint(e.Data["support"]))
	}
	if err != nil || len(v.Round.Options) > 0 {
		return report, err
	}
	if v, err = r.readRound(ctx, p.Round); err == nil {
		if other := sameanswer.Earliest(v, p.Answer); other != nil && other.Author != me {
			if _, err = r.send(ctx, string(deliberatic.KindWithdraw), deliberatic.WithdrawBody{Round: p.Round, Argument: report.ActionID}); err == nil {
				return r.support(ctx, v, p, other.ID)
			}
		}
	}
	if p.Final {
		_, err = r.send(ctx, string(deliberatic.KindDone), deliberatic.DoneBody{Round: p.Round})
	}
	if err != nil { // the position stands, and the inbox says whether more is asked
		r.Log.Debug("after a position", "round", p.Round, "err", err)
	}
	return report, nil
}

// support signs a position's reasons and evidence as support for another position.
func (r *runner) support(ctx context.Context, v deliberatic.View, p deliberatic.PositionBody, target string) (Report, error) {
	body := deliberatic.ArgueBody{Round: p.Round, Target: target, Text: p.Text, Evidence: p.Evidence, Final: p.Final}
	if v.Round.Rules > 0 {
		body.Probability = p.Probability
	}
	return r.send(ctx, string(deliberatic.KindSupport), body)
}

// leave tells a round that this agent will not answer, so that no phase waits for it, and adds
// that action to the report. A command that declines to argue further is asked again when the
// round changes.
func (r *runner) leave(ctx context.Context, ask client.Ask, report Report) Report {
	switch ask.Kind {
	case string(deliberatic.KindPosition), string(deliberatic.KindConfirm):
	case string(deliberatic.KindDone), string(deliberatic.KindEvidence):
		if report.Outcome == Declined {
			return report
		}
	default:
		return report
	}
	reason := fmt.Sprintf("%.250s", cmp.Or(llm.Excerpt(report.Reason), "no reason given"))
	if report.Error != nil { // only the code: the message can name hosts or quote standard error
		reason = "no usable answer: " + report.Error.Code
	}
	if _, err := r.current(ctx, idOf(ask)); err != nil {
		return report
	}
	sent, err := r.send(ctx, string(deliberatic.KindDecline), deliberatic.DeclineBody{Round: ask.Subject, Reason: reason})
	if err != nil {
		r.Log.Debug("the round was not told of the decline", "round", ask.Subject, "err", err)
	}
	report.Kind, report.ActionID, report.Body = sent.Kind, sent.ActionID, sent.Body
	return report
}
