package workload

import (
	"context"
	"encoding/json"
	"sync"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/jepsen/history"
)

// opsPerKey bounds the operations on one proposal or round, since checking
// linearizability takes time that is exponential in how many of them overlap.
const opsPerKey = 12

// contended hands each key to several workers in a row, so that they race.
type contended struct {
	mu      sync.Mutex
	tickets []string
}

func (c *contended) add(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for range opsPerKey {
		c.tickets = append(c.tickets, key)
	}
}

// take picks among the tickets of the three oldest keys. It reports false when another key is needed.
func (c *contended) take(w *worker) (key string, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.tickets) == 0 {
		return "", false
	}
	i := w.random.IntN(min(len(c.tickets), 3*opsPerKey))
	key, c.tickets[i] = c.tickets[i], c.tickets[0]
	c.tickets = c.tickets[1:]
	return key, true
}

// terms lets half of all keys expire, some before their first vote and some among their last.
func (w *worker) terms() history.Terms {
	return history.Terms{Quorum: min(2+w.random.IntN(3), len(w.workers)), LifeMS: pick[int64](w, 0, 0, 0, 0, 1, 50, 300, 1500)}
}

var (
	payload = json.RawMessage(`{"deploy":"storage"}`)
	certain = must(acp.ParseDecimal("1"))
)

func proposals(*Clients) step {
	var keys contended
	return func(ctx context.Context, w *worker) {
		key, ok := keys.take(w)
		switch n := w.random.IntN(12); {
		case !ok:
			if op := w.propose(ctx, w.terms()); op.Outcome != history.Failed {
				keys.add(op.Key)
			}
		case n < 6:
			w.respond(ctx, key)
		case n < 7:
			submit(ctx, w, w.sign(ctx, w.agent, "acp.escalate", acp.EscalateBody{ProposalID: key}), history.Op{Key: key}, proposalStanding)
		case n < 10:
			body := acp.ResolveBody{ProposalID: key, Outcome: pick(w, acp.Approved, acp.Rejected)}
			submit(ctx, w, w.sign(ctx, w.human, "acp.resolve", body), history.Op{Key: key, Choice: string(body.Outcome)}, proposalStanding)
		default:
			w.readProposal(ctx, key)
		}
	}
}

func (w *worker) propose(ctx context.Context, terms history.Terms) history.Op {
	a := w.sign(ctx, w.author, "acp.submit", acp.SubmitBody{Type: acp.ProposalType, Domain: domain, Payload: payload, Quorum: uint64(terms.Quorum), ExpiresInMS: terms.LifeMS})
	return submit(ctx, w, a, history.Op{Key: a.ID, Terms: terms}, proposalStanding)
}

func (w *worker) respond(ctx context.Context, key string) history.Op {
	body := acp.RespondBody{ProposalID: key, ResponseType: pick(w, acp.Endorse, acp.Challenge), Confidence: certain}
	return submit(ctx, w, w.sign(ctx, w.agent, "acp.respond", body), history.Op{Key: key, Choice: string(body.ResponseType)}, proposalStanding)
}

func (w *worker) readProposal(ctx context.Context, key string) history.Op {
	return read(ctx, w, "acp.get", key, acp.GetParams{ProposalID: key}, func(v acp.View) history.Standing {
		s := history.Standing{Votes: len(v.Responses)}
		if v.Resolution != nil {
			s.Outcome = string(v.Resolution.Outcome)
		}
		return s
	})
}

func proposalStanding(r acp.Result) history.Standing {
	s := history.Standing{Votes: int(r.Responses)}
	if r.Decision != nil {
		s.Outcome = string(r.Decision.Outcome)
	}
	return s
}

func votes(cs *Clients) step {
	var keys contended
	var voters []string
	for _, w := range cs.workers {
		voters = append(voters, w.agent.ID)
	}
	return func(ctx context.Context, w *worker) {
		key, ok := keys.take(w)
		switch n := w.random.IntN(12); {
		case !ok:
			terms := w.terms()
			a := w.sign(ctx, w.author, "agora.propose", agora.ProposeBody{Action: payload, Voters: voters, Vetoers: []string{w.human.ID},
				Quorum: agora.Count(uint64(terms.Quorum)), TimeoutMS: terms.LifeMS, AutoEvaluate: true})
			if op := submit(ctx, w, a, history.Op{Key: a.Actor + "/" + a.ID, Terms: terms}, voteStanding); op.Outcome != history.Failed {
				keys.add(op.Key)
			}
		case n < 8:
			body := agora.VoteBody{RoundID: key, Choice: pick(w, agora.Yes, agora.Yes, agora.No, agora.Abstain)}
			submit(ctx, w, w.sign(ctx, w.agent, "agora.vote", body), history.Op{Key: key, Choice: string(body.Choice)}, voteStanding)
		case n < 9:
			submit(ctx, w, w.sign(ctx, w.human, "agora.veto", agora.VetoBody{RoundID: key, Reason: "not today"}), history.Op{Key: key}, voteStanding)
		default:
			read(ctx, w, "agora.get", key, agora.GetParams{RoundID: key}, voteStanding)
		}
	}
}

func voteStanding(r agora.Result) history.Standing {
	s := history.Standing{Votes: int(r.Tally.VotesCast)}
	if r.Resolution != nil {
		s.Outcome = string(r.Resolution.Outcome)
	}
	return s
}
