package session

import (
	"fmt"
	"maps"
)

// Domain is where the principals hold authority.
const Domain = "ops.storage"

// MaxWindowMS is the longest window of a Deliberatic round or a Bounce turn: 30 days.
const MaxWindowMS = 30 * 24 * 3600 * 1000

// Agents take part in every round.
var Agents = []string{"ada", "ben", "cyd", "dee", "eve"}

// Round is a Deliberatic round in which ada's position is stronger than ben's.
type Round struct {
	*Session
	ID           string
	Strong, Weak string // ids of the positions
}

// Values of τ that send a round down one path, whatever the agents' ratings are.
const (
	TauFast     = 0.01
	TauConflict = 10
)

// Evidence is one measurement, as a list.
func Evidence(value float64) []Object {
	return []Object{{"type": "performance", "value": value, "confidence": 0.1, "timestamp": "2026-01-15T10:00:00Z", "source": "probe"}}
}

// OpenRound opens a round with further settings, and states both positions.
func (s *Session) OpenRound(title string, settings Object) Round {
	windows := Object{"collect_ms": MaxWindowMS, "confirm_ms": MaxWindowMS, "evidence_ms": MaxWindowMS, "review_ms": MaxWindowMS}
	body := Object{"title": title, "domain": Domain, "participants": Agents, "windows": windows}
	maps.Copy(body, settings)
	r := Round{Session: s, ID: s.Do("eve", "deliberatic.open", body).ActionID}
	position := func(who string, answer any, text string, value, probability float64) string {
		return r.Act(who, "position", Object{"answer": answer, "text": text, "evidence": Evidence(value), "probability": probability,
			"facts": Object{"token_budget": 500, "accuracy": value}})
	}
	r.Strong = position("ada", "north", "Gemessen in Zürich: <5 ms & stabil", 0.95, 0.9)
	r.Weak = position("ben", Object{"region": "south", "zones": 2}, "南 is cheaper", 0.3, 0.6)
	return r
}

// Act sends deliberatic.VERB about the round, and returns the action's id.
func (r Round) Act(who, verb string, fields Object) string {
	body := Object{"round": r.ID}
	maps.Copy(body, fields)
	return r.Do(who, "deliberatic."+verb, body).ActionID
}

// Get returns a field of deliberatic.get.
func (r Round) Get(path ...any) string {
	return Field(r.Read("eve", "deliberatic.get", Object{"round": r.ID}), path...)
}

// Resolve has the moderator end the collecting phase.
func (r Round) Resolve() { r.Act(r.Get("moderator"), "resolve", nil) }

// Confirm has participants accept or refuse the strong position.
func (r Round) Confirm(accept bool, participants ...string) {
	for _, who := range participants {
		r.Act(who, "confirm", Object{"winner": r.Strong, "accept": accept})
	}
}

// Done has participants say that they have no further evidence.
func (r Round) Done(participants ...string) {
	for _, who := range participants {
		r.Act(who, "done", nil)
	}
}

// AwaitPhase waits until the round is in a phase.
func (r Round) AwaitPhase(want string) {
	r.Await(func() error {
		if got := r.Get("state", "phase"); got != want {
			return fmt.Errorf("round %s is in phase %q, want %q", r.ID, got, want)
		}
		return nil
	})
}

// ConfirmWinner has participants accept the leading position, on either path, until the round has its verdict.
func (r Round) ConfirmWinner(participants ...string) {
	winner := Field(r.Read("eve", "deliberatic.explain", Object{"round": r.ID}), "winner")
	for _, who := range participants {
		if phase := r.Get("state", "phase"); phase == "fast" || phase == "prepare" {
			r.Act(who, "confirm", Object{"winner": winner, "accept": true})
		}
	}
	r.AwaitPhase("verdict")
}
