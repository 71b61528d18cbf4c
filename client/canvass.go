package client

// A node that responds may still lie or lag. This file has the one loop that turns to other nodes for that
// reason: writes, proofs, the genesis and the version all use it. [Client.poll] is below it, and only finds
// a node that can serve.
//
// A round begins at a node that can serve, and then asks each other node at most once. So a Byzantine node
// never counts twice, whatever the client's other calls do meanwhile. If the nodes that could contradict it
// lag or cannot serve, further rounds follow while the client's patience lasts.

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/proof"
)

// question asks one node, and judges its response. A response that does not settle the question is either
// doubted, for the reason in err, or only lacks the agreement of further nodes, and then err is nil.
type question[T any] func(ctx context.Context, to *route) (result T, settled bool, err error)

// round is how one pass over the nodes has ended.
type round[T any] struct {
	result  T
	err     error
	settled bool
	waiting bool // a node that lags or cannot serve may still settle the question
}

// witnesses is how many nodes must be heard if there is no proof: more than may be Byzantine among those
// that the client knows, and two if it knows two.
func (c *Client) witnesses() int {
	n := len(c.endpoints)
	return max((n-1)/3+1, min(n, 2))
}

// canvass asks nodes until one settles the question, or that many witnesses are doubted. In the second case
// it returns the last response.
func canvass[T any](ctx context.Context, c *Client, witnesses int, ask question[T]) (_ T, settled bool, _ error) {
	ctx, insists := insist.Take(ctx)
	deadline := time.Now().Add(c.patience)
	for count, pause := 1, firstPause; ; count, pause = count+1, min(2*pause, longPause) {
		r := askInTurn(ctx, c, witnesses, count-1, ask)
		awaitsNode := r.waiting && time.Until(deadline) > pause
		repeats := insists && count < insist.Rounds && insist.MayPass(CodeOf(r.err))
		if r.settled || !(awaitsNode || repeats) || !rest(ctx, pause) {
			return r.result, r.settled, r.err
		}
	}
}

// askInTurn runs a round. The more rounds came before it, the more time each further node has.
func askInTurn[T any](ctx context.Context, c *Client, witnesses, before int, ask question[T]) (r round[T]) {
	absent := false // a node is running and cannot serve
	to := c.route()
	for left := len(c.endpoints) - 1; ; left-- {
		result, settled, err := ask(ctx, to)
		if settled || (!to.served && !to.once) { // in the second case, poll has tried all nodes
			return round[T]{result: result, err: err, settled: settled}
		}
		if to.served {
			r.result, r.err = result, err
		}
		switch code := CodeOf(err); {
		case !to.served && api.Unavailable(code) && code != CodeUnreachable:
			absent = true
		case !to.served, err == nil:
		case code == proof.CodeEpochEnded:
			r.waiting = true
		case code != proof.CodeEpochConflict:
			witnesses--
		case left > 0: // the call may succeed elsewhere, but the voters that the client knows could be the false ones
			slog.Warn("deliberd: a node shows conflicting voters; tell the cluster's operators",
				"node", c.endpoint(to.at).url, "error", err)
		}
		if witnesses == 0 {
			return round[T]{result: result, err: err}
		}
		if left == 0 || ctx.Err() != nil {
			break
		}
		if err != nil {
			c.leave(to.at)
		}
		to = &route{at: to.at + 1, once: true, slow: before}
	}
	if absent && r.err != nil && !ofOtherVoters(r.err) {
		r.waiting = true
		if e, coded := errors.AsType[*Error](r.err); coded {
			r.err = e.with("unconfirmed", true)
		}
	}
	return r
}

// rest pauses between two rounds, unless no time would remain for the second.
func rest(ctx context.Context, pause time.Duration) bool {
	if end, ok := ctx.Deadline(); ok && time.Until(end) < 2*pause {
		return false
	}
	return sleep.For(ctx, pause) == nil
}
