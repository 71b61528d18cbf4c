package workload

import (
	"context"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/jepsen/history"
)

// resubmitter votes in a round that never ends. A voter may vote again, so nothing
// but its id keeps an action from counting twice.
type resubmitter struct {
	round string
	votes []client.Action
}

// votesPerRound is enough for the first votes of a round to outlast a leader.
const votesPerRound = 50

func (r *resubmitter) step(ctx context.Context, w *worker) {
	if r.round == "" || len(r.votes) == votesPerRound {
		a := w.sign(ctx, w.author, "agora.propose", agora.ProposeBody{Action: payload, Voters: []string{w.agent.ID, w.human.ID}, Quorum: agora.Count(2)})
		if op := w.submitTwice(ctx, a, a.Actor+"/"+a.ID); op.Outcome == history.Acknowledged {
			r.round, r.votes = op.Key, nil
		}
		return
	}
	a := w.sign(ctx, w.agent, "agora.vote", agora.VoteBody{RoundID: r.round, Choice: pick(w, agora.Yes, agora.No)})
	r.votes = append(r.votes, a)
	if w.submitTwice(ctx, a, r.round).Outcome == history.Acknowledged {
		a = pick(w, r.votes...)
	}
	submit(ctx, w, a, history.Op{Key: r.round}, voteStanding)
}

// submitTwice sends an action to two nodes at once, and waits for the worker's own.
func (w *worker) submitTwice(ctx context.Context, a client.Action, key string) history.Op {
	other := w.fork(pick(w, w.others()...))
	w.running.Go(func() { submit(ctx, other, a, history.Op{Key: key}, voteStanding) })
	return submit(ctx, w, a, history.Op{Key: key}, voteStanding)
}

// prober reads each of its writes at all other nodes. It does not wait for them: so
// a leader that is paused or cut off is asked for what its successor has written.
type prober struct {
	waiting map[Node]chan struct{} // one element a read that is under way
}

// maxProbes bounds the reads of one prober that wait at one node.
const maxProbes = 4

// write mostly gives up early. It would otherwise wait for a paused
// leader until that is back, and have nothing of its successor's to ask it for.
func (p *prober) write(ctx context.Context, w *worker) history.Op {
	limit := w.cfg.Timeout
	if w.random.IntN(4) > 0 {
		limit /= 5
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	op := w.propose(ctx, history.Terms{Quorum: 1})
	if op.Outcome == history.Acknowledged && w.random.IntN(2) == 0 {
		op = w.respond(ctx, op.Key)
	}
	return op
}

func (p *prober) step(ctx context.Context, w *worker) {
	op := p.write(ctx, w)
	if op.Outcome != history.Acknowledged {
		return
	}
	if p.waiting == nil {
		p.waiting = map[Node]chan struct{}{}
	}
	for _, n := range w.others() {
		if p.waiting[n] == nil {
			p.waiting[n] = make(chan struct{}, maxProbes)
		}
		if reader, waiting := w.fork(n), p.waiting[n]; len(waiting) < maxProbes {
			waiting <- struct{}{}
			w.running.Go(func() {
				reader.readProposal(ctx, op.Key)
				<-waiting
			})
		}
	}
}
