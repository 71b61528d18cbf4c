package decidecmd

import (
	"context"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
)

// A support or a confirmation names a position by its ID, and only a node says which answer that position gives.
// The functions here take that fact from a proven refusal, so that a lying node cannot choose what a person backs.

// doProven sends an action, and also returns its refusal if the signed log proves that.
func (d *dialogue) doProven(ctx context.Context, kind string, body any) (_ client.Answer, proven *client.Error, _ error) {
	proving, err := d.app.DialTo(d.app.Cfg.Node, true, client.As(d.client.Me()), client.Proven())
	if err != nil {
		return client.Answer{}, nil, err
	}
	answer, err := proving.Do(ctx, kind, body)
	if _, unproven := client.UnknownOutcome(err); !unproven {
		proven, _ = client.AsError(err)
	}
	return answer, proven, err
}

// supportSameAnswer supports the position that already gives an answer, because each answer has only one.
func (d *dialogue) supportSameAnswer(ctx context.Context, p deliberatic.PositionBody) (client.Answer, error) {
	answer, refusal, err := d.doProven(ctx, string(deliberatic.KindPosition), p)
	if refusal == nil || refusal.Code != deliberatic.CodeSameAnswer {
		return answer, err
	}
	position, _ := refusal.Data["support"].(string)
	support := deliberatic.ArgueBody{Round: p.Round, Target: position, Text: p.Text, Final: true}
	return d.client.Do(ctx, string(deliberatic.KindSupport), support)
}

// confirmDenial says no to a call whose round has a winner that the node shows as "deny". It confirms that winner only
// if the cluster proves that it is not "allow", and otherwise rejects it. It returns the choice that it has sent.
func (d *dialogue) confirmDenial(ctx context.Context, r request, confirm choice) (choice, client.Answer, error) {
	reject, _ := r.choiceWith("n")
	ifAllowing, _ := reject.body("").(deliberatic.ConfirmBody)
	ifAllowing.Answer = "allow" // refused for any other winner
	answer, refusal, err := d.doProven(ctx, string(deliberatic.KindConfirm), ifAllowing)
	if err == nil {
		return reject, answer, nil
	}
	chosen := reject
	if saysNotAllowing(refusal) {
		chosen = confirm
	}
	answer, err = d.submit(ctx, r, chosen, "")
	return chosen, answer, err
}

// saysNotAllowing reports whether a confirmation was refused because its position does not give the answer "allow".
// The same code with the data "winner" says that another position leads, which tells nothing about this one.
func saysNotAllowing(refusal *client.Error) bool {
	return refusal != nil && refusal.Code == deliberatic.CodeOtherWinner && refusal.Data["winner"] == nil
}
