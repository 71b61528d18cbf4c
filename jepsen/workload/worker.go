package workload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/raftpath"
)

// worker is one client. It makes one request at a time.
type worker struct {
	*Clients
	index    int
	workload string
	agent    *client.Identity
	random   *rand.Rand
	node     Node // where its requests go now
	doors    map[door]*client.Client
}

type door struct {
	url, principal string
	ordered        bool
}

// backOff is how long a worker waits after a node could not serve it.
const backOff = 100 * time.Millisecond

// run keeps to one node for some steps, so that not all workers wait for the same dead one.
func (w *worker) run(ctx context.Context, s step) {
	for w.move(); ctx.Err() == nil; {
		s(ctx, w)
		if w.random.IntN(20) == 0 {
			w.move()
		}
		_ = sleep.For(ctx, time.Duration(w.random.ExpFloat64()*float64(w.cfg.Think)))
	}
}

// move sends the next requests to a node chosen at random.
func (w *worker) move() { w.node = pick(w, w.cfg.Nodes()...) }

// avoidFaulty moves to a correct node, unless the worker is at one or there is none.
func (w *worker) avoidFaulty() {
	if w.cfg.Faulty == nil || !w.cfg.Faulty(w.node.Name) {
		return
	}
	if correct := w.correctNodes(); len(correct) > 0 {
		w.node = pick(w, correct...)
	}
}

// others lists the nodes but the worker's own; that one, if it is the only one.
func (w *worker) others() []Node {
	nodes := slices.DeleteFunc(slices.Clone(w.cfg.Nodes()), func(n Node) bool { return n == w.node })
	if len(nodes) == 0 {
		return []Node{w.node}
	}
	return nodes
}

// moveOn sends the next requests to another node.
func (w *worker) moveOn() { w.node = pick(w, w.others()...) }

// fork is the same agent at a node, for a request that runs beside the worker's own.
func (w *worker) fork(at Node) *worker {
	f := *w
	f.node, f.random = at, rand.New(rand.NewPCG(w.random.Uint64(), 0))
	f.doors = map[door]*client.Client{{url: at.URL, principal: w.agent.ID}: f.as(w.agent)}
	return &f
}

func pick[T any](w *worker, from ...T) T { return from[w.random.IntN(len(from))] }

// must is for calls that fail only if this package passes them something malformed.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// as is a client of the worker's node that tries each request once.
func (w *worker) as(who *client.Identity) *client.Client { return w.client(who, false) }

func (w *worker) client(who *client.Identity, ordered bool) *client.Client {
	d := door{w.node.URL, who.ID, ordered}
	if w.doors[d] == nil {
		options := []client.Option{client.As(who), client.WithHTTP(w.cfg.HTTP), client.WithPatience(0)}
		if ordered {
			options = append(options, client.Ordered())
		}
		w.doors[d] = must(client.New([]string{d.url}, options...))
	}
	return w.doors[d]
}

// record makes a request and adds it to the history. request notes in the operation what the answer says.
func (w *worker) record(ctx context.Context, op history.Op, request func(context.Context, *history.Op) error) history.Op {
	limited, cancel := context.WithTimeout(ctx, w.cfg.Timeout)
	defer cancel()
	op.Workload, op.Client, op.Node, op.Call = w.workload, w.index, w.node.Name, w.cfg.Recorder.Now()
	err := request(limited, &op)
	op.Return, op.Code, op.Outcome = w.cfg.Recorder.Now(), client.CodeOf(err), outcomeOf(err, op.ActionID != "" || slices.Contains(coalitionWrites, op.Method))
	w.cfg.Recorder.With(func(h *history.History) { h.Ops = append(h.Ops, op) })
	if op.Outcome == history.Failed || op.Outcome == history.Unknown {
		_ = sleep.For(ctx, backOff)
		w.move()
	}
	return op
}

// undecided are the codes by which a node says that it cannot serve. They say nothing
// about the object asked for, and are not trusted to mean that a write was dropped.
var undecided = []string{
	"", client.CodeBadAnswer, api.CodeNoLeader, api.CodeNotLeader, api.CodeNotReady, api.CodeTimeout, api.CodeUnknown, api.CodeUnreachable,
	api.CodeBusy, api.CodeManyWaits, api.CodeHalted, api.CodeStopping, api.CodeDiskFull, api.CodeInternal, "data_corrupt",
	machine.CodeOverQuota, machine.CodeIDTooOld, machine.CodeIDFromFuture, machine.CodeUnknownActor, token.CodeExpired, token.CodeNotYet,
	node.CodeTooFewSigners, node.CodeReadTooLong, finality.CodeNotAttested, raftpath.CodeRemoved, raftpath.CodeDiverged, raftpath.CodeStateBehind,
}

func outcomeOf(err error, write bool) history.Outcome {
	var network *net.OpError
	switch {
	case err == nil:
		return history.Acknowledged
	case !slices.Contains(undecided, client.CodeOf(err)):
		return history.Refused
	case !write || errors.As(err, &network) && network.Op == "dial":
		return history.Failed
	}
	return history.Unknown
}

func (w *worker) sign(ctx context.Context, who *client.Identity, kind string, body any) client.Action {
	return must(w.as(who).Sign(ctx, kind, body))
}

// submit records a write whose result is an R. It waits for attestation unless op is revocable.
func submit[R any](ctx context.Context, w *worker, a client.Action, op history.Op, standing func(R) history.Standing) history.Op {
	op.Method, op.Actor, op.ActionID = a.Kind, a.Actor, cmp.Or(op.ActionID, a.ID)
	return w.record(ctx, op, func(ctx context.Context, op *history.Op) error {
		answer, err := w.client(w.agent, op.Revocable).Submit(ctx, a)
		if err != nil {
			return err
		}
		var result R
		err = json.Unmarshal(answer.Result, &result)
		op.Seq, op.StampMS, op.Standing = answer.Seq, int64(answer.StampMS), standing(result)
		op.Answer, op.Attested = digestOf(result), answer.Finality == api.Attested
		return err
	})
}

// read records a query about a key, whose result is an R.
func read[R any](ctx context.Context, w *worker, method, key string, params any, standing func(R) history.Standing) history.Op {
	return w.record(ctx, history.Op{Method: method, Key: key, Actor: w.agent.ID}, func(ctx context.Context, op *history.Op) error {
		var result R
		err := w.as(w.agent).Query(ctx, method, params, &result)
		op.Standing = standing(result)
		return err
	})
}
