package bench

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// roundAgents is enough agents for rounds in which they take the same roles again.
const roundAgents = 100

// rounds opens n rounds of five agents each: two positions with evidence, a
// challenge and a support. first and second are the values of the positions' evidence.
func (s *subject) rounds(n int, first, second float64) []round {
	rounds := make([]round, n)
	var open [][]byte
	for i := range rounds {
		for k := range rounds[i].agents {
			rounds[i].agents[k] = s.agents[s.seated%(len(s.agents)/5*5)] // always in the same role
			s.seated++
		}
		open = append(open, s.sign(rounds[i].agents[0], "deliberatic.open", object{"title": fmt.Sprintf("Question %d", i), "domain": benchDomain, "participants": rounds[i].names(),
			"windows": object{"collect_ms": 600_000, "confirm_ms": 600_000, "evidence_ms": 600_000}}))
	}
	for i, a := range s.submitAll(open) {
		rounds[i].id = a.ActionID
	}
	for i, id := range s.step(rounds, func(r *round) []byte { return s.position(r, 0, "north", first) }) {
		rounds[i].winner = id
	}
	seconds := s.step(rounds, func(r *round) []byte { return s.position(r, 1, "south", second) })
	for i := range rounds {
		rounds[i].loser = seconds[i]
	}
	s.step(rounds, func(r *round) []byte {
		return s.sign(r.agents[2], "deliberatic.support", object{"round": r.id, "target": r.winner, "text": "the north link has spare capacity", "evidence": evidence(0.1)})
	})
	s.step(rounds, func(r *round) []byte {
		return s.sign(r.agents[3], "deliberatic.challenge", object{"round": r.id, "target": r.loser, "text": "the south link was down twice", "evidence": evidence(0.1)})
	})
	return rounds
}

// round is one prepared round.
type round struct {
	id, winner, loser string
	agents            [5]*client.Identity
	action            []byte // what is measured
}

func (r *round) names() (ids []string) {
	for _, a := range r.agents {
		ids = append(ids, a.ID)
	}
	return ids
}

func (r *round) agent(id string) *client.Identity {
	for _, a := range r.agents {
		if a.ID == id {
			return a
		}
	}
	return r.agents[0] // whose action the cluster will refuse
}

func evidence(value float64) []object {
	return []object{{"type": "performance", "value": value, "confidence": 0.1, "timestamp": "2026-01-15T10:00:00Z"}}
}

func (s *subject) position(r *round, k int, answer string, value float64) []byte {
	return s.sign(r.agents[k], "deliberatic.position", object{"round": r.id, "answer": answer, "text": "we have measured it", "probability": 0.8, "evidence": evidence(value)})
}

// step submits one action of every round at once and returns their ids.
func (s *subject) step(rounds []round, action func(*round) []byte) []string {
	var actions [][]byte
	for i := range rounds {
		actions = append(actions, action(&rounds[i]))
	}
	var ids []string
	for _, a := range s.submitAll(actions) {
		ids = append(ids, a.ActionID)
	}
	return ids
}

// clearRounds are rounds whose resolve, the action measured, makes the verdict
// in its own apply: three of five have confirmed ahead.
func (s *subject) clearRounds(n int) []round {
	rounds := s.rounds(n, 0.95, 0.3)
	for _, k := range []int{2, 3, 4} {
		s.step(rounds, func(r *round) []byte {
			return s.sign(r.agents[k], "deliberatic.confirm", object{"round": r.id, "standing": object{"winners": []string{r.winner}, "expires_ms": time.Now().Add(time.Hour).UnixMilli()}})
		})
	}
	for i := range rounds {
		r := &rounds[i]
		r.action = s.sign(s.moderator(r), "deliberatic.resolve", object{"round": r.id})
	}
	return rounds
}

// closeRounds are contested rounds in which all but one have nothing to add:
// his word, the action measured, freezes the round.
func (s *subject) closeRounds(n int) []round {
	rounds := s.rounds(n, 0.8, 0.8)
	s.step(rounds, func(r *round) []byte {
		return s.sign(s.moderator(r), "deliberatic.resolve", object{"round": r.id})
	})
	for k := range 4 {
		s.step(rounds, func(r *round) []byte { return s.sign(r.agents[k], "deliberatic.done", object{"round": r.id}) })
	}
	for i := range rounds {
		rounds[i].action = s.sign(rounds[i].agents[4], "deliberatic.done", object{"round": rounds[i].id})
	}
	return rounds
}

func (s *subject) moderator(r *round) *client.Identity {
	text, err := s.leader.Query(s.ctx, "deliberatic.get", r.agents[0].ID, canon.MustMarshal(object{"round": r.id}), false)
	var view deliberatic.View
	if !s.failed(err) {
		s.failed(json.Unmarshal(text, &view))
	}
	return r.agent(view.Moderator)
}

// decided reports whether an answer brings a verdict.
func decided(a api.Answer) bool {
	var out deliberatic.Answer
	return json.Unmarshal(a.Result, &out) == nil && out.Verdict != nil
}

// arrival is a verdict as one node's subscriber sees it.
type arrival struct {
	round string
	at    time.Time
}

// watch subscribes at every node and hands out the verdicts as they arrive.
func (s *subject) watch() <-chan arrival {
	arrivals := make(chan arrival, 1024)
	st, err := s.leader.Status(s.ctx)
	if s.failed(err) {
		return arrivals
	}
	for i := range s.cluster.Len() {
		stream, err := s.cluster.Node(i).Subscribe(s.ctx, "ops", st.DecisionLog.Size-1, api.Ordered)
		if s.failed(err) {
			return arrivals
		}
		go func() {
			for {
				rec, err := stream.Next(s.ctx)
				if err != nil {
					return // the cluster is stopping
				}
				if rec.Type == "deliberatic.decided" {
					arrivals <- arrival{rec.Subject, time.Now()}
				}
			}
		}()
	}
	return arrivals
}

// everywhere waits until all nodes have a round's verdict, and returns when
// the last had.
func (s *subject) everywhere(arrivals <-chan arrival, round string) (last time.Time) {
	for n := 0; n < s.cluster.Len(); {
		select {
		case a := <-arrivals:
			if a.round == round {
				n++
				if a.at.After(last) {
					last = a.at
				}
			}
		case <-s.ctx.Done():
			return last
		}
	}
	return last
}
