package deliberatic

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Reasons of a round that misses a minimum of its opener or of the constitution.
const (
	ReasonLowTurnout       = "low_turnout"           // fewer than min_turnout took part
	ReasonFewConfirmations = "too_few_confirmations" // fewer confirmed than min_confirmations or the constitution asks for
)

// Turnout is who had a part in a verdict.
type Turnout struct {
	Participants int        `json:"participants"`
	TookPart     int        `json:"took_part"` // authors of an argument that was not withdrawn
	Confirmed    int        `json:"confirmed"` // the position that won, or that led if none won
	Declined     []Declined `json:"declined"`  // ascending by agent
	Silent       []string   `json:"silent"`    // without argument, vote or reason; ascending
}

// Declined is a participant that has said it cannot answer.
type Declined struct {
	Agent  string `json:"agent"`
	Reason string `json:"reason"`
}

// DeclineBody says that its sender cannot answer. No phase of the round waits for it any
// more. What it has said stands, and it may still act while a phase is open.
type DeclineBody struct {
	Round  string `json:"round" is:"ulid" doc:"The round's id."`
	Reason string `json:"reason" is:"line" minLength:"1" maxLength:"1024" doc:"Why you cannot answer, in one line. The verdict shows it."`
}

// DeclinedEvent is the data of deliberatic.declined.
type DeclinedEvent struct {
	Round string `json:"round"`
	Declined
}

func (s *step) decline(body DeclineBody) (Answer, error) {
	if err := s.enter(body.Round, append(s.votingPhases(), PhaseCollecting)...); err != nil {
		return Answer{}, err
	}
	if s.round.Rules < feature.SharedWeight {
		return Answer{}, machine.Refuse(CodeOldRules, "send deliberatic.done instead", "round %s was opened under state-machine version 1, which has no decline", s.round.ID)
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if m.Declined != "" {
		return Answer{}, machine.Refuse(CodeAlreadyDeclined, "nothing more is needed: the round does not wait for you", "%s has declined round %s", s.Actor, s.round.ID)
	}
	m.Declined, m.Stale = body.Reason, false
	if err := s.saveMember(m); err != nil {
		return Answer{}, err
	}
	if err := s.keep(slotDecline); err != nil {
		return Answer{}, err
	}
	s.state.Declined++
	s.emit("deliberatic.declined", DeclinedEvent{s.round.ID, Declined{s.Actor, body.Reason}})
	if err := s.advance(); err != nil {
		return Answer{}, err
	}
	if err := s.tally(); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// allFinal reports whether every participant is done with this phase or has declined, and no witness is awaited.
func (s *step) allFinal() (bool, error) {
	done := s.state.Final
	if s.state.Declined > 0 {
		members, err := s.members()
		if err != nil {
			return false, err
		}
		for _, m := range members {
			if m.Declined != "" && m.Final != s.state.Phase {
				done++
			}
		}
	}
	if done != len(s.round.Participants) {
		return false, nil
	}
	awaited, err := s.awaitedWitnesses()
	return len(awaited) == 0, err
}

// tookPart lists the authors of the arguments, ascending.
func tookPart(args []*Argument) []string {
	var authors []string
	for _, a := range args {
		authors = append(authors, a.Author)
	}
	slices.Sort(authors)
	return slices.Compact(authors)
}

// summarize gives a verdict its turnout and its forecast.
func (s *step) summarize(v *Verdict) error {
	args, err := s.arguments()
	if err != nil {
		return err
	}
	members, err := s.members()
	declined, voted := []Declined{}, []string(nil)
	for _, m := range members {
		if m.Declined != "" {
			declined = append(declined, Declined{m.Agent, m.Declined})
		}
		if m.Vote != nil {
			voted = append(voted, m.Agent)
		}
	}
	v.Turnout, v.Forecast = s.round.turnout(v, args, declined, voted), s.round.forecast(args, v.Winner)
	return err
}

// turnout counts who argued, confirmed, declined and kept silent. It is nil under version 1 rules.
func (r *Round) turnout(v *Verdict, args []*Argument, declined []Declined, voted []string) *Turnout {
	if r.Rules < feature.SharedWeight {
		return nil
	}
	authors := tookPart(args)
	t := &Turnout{Participants: len(r.Participants), TookPart: len(authors), Declined: declined, Silent: []string{}}
	if v.Count != nil && (v.Winner == "" || v.forLeader()) {
		t.Confirmed = v.Count.Accepts
	}
	for _, id := range r.IDs() {
		if !slices.Contains(authors, id) && !slices.Contains(voted, id) && !slices.ContainsFunc(declined, func(d Declined) bool { return d.Agent == id }) {
			t.Silent = append(t.Silent, id)
		}
	}
	return t
}

// forLeader reports whether the strongest position won; a reviewer may choose another.
func (v *Verdict) forLeader() bool {
	return len(v.Strengths) > 0 && v.Strengths[0].Position == v.Winner
}

// fast is [Count.Fast] with the round's minimum of confirmations.
func (r *Round) fast(c Count) Ruling {
	ruling := c.Fast()
	switch {
	case ruling != Confirmed || c.Accepts >= r.MinConfirmations:
		return ruling
	case c.possible() < r.MinConfirmations:
		return Contested
	}
	return Waiting
}

// ratified is what the count means after the certificate. The reason is that of a round
// that can no longer be confirmed.
func (s *step) ratified(c Count) (_ Ruling, reason string) {
	ruling, fewest := Confirmed, s.round.fewestConfirmations(s.needs())
	if s.rule() == Supermajority {
		ruling = c.Ratify()
	}
	switch {
	case ruling == Rejected || c.Rejects >= MajorityOf(c.Participants) && fewest > 0:
		return Rejected, ReasonRejected
	case ruling != Confirmed:
		return ruling, ReasonNoSupermajority
	case c.Accepts >= fewest:
		return Confirmed, ""
	case c.possible() < fewest:
		return Contested, ReasonFewConfirmations
	}
	return Waiting, ReasonFewConfirmations
}

// neededConfirmations is the smallest number that ratifies the round's outcome.
func (s *step) neededConfirmations() int {
	c := Count{Participants: len(s.round.Participants)}
	for ; c.Accepts < c.Participants; c.Accepts++ {
		if ruling, _ := s.ratified(c); ruling == Confirmed {
			break
		}
	}
	return c.Accepts
}

// unratified ends a certified round whose window is over.
func (s *step) unratified() error {
	count, err := s.count()
	if err != nil {
		return err
	}
	_, reason := s.ratified(count)
	return s.rejected(reason)
}

// lowTurnout reports whether fewer have argued than the round requires.
func (s *step) lowTurnout() (bool, error) {
	if s.round.MinTurnout == 0 {
		return false, nil
	}
	args, err := s.arguments()
	return len(tookPart(args)) < s.round.MinTurnout, err
}

// ratifies reports whether confirmations are still needed after the certificate.
func (s *step) ratifies() bool {
	return s.rule() == Supermajority || s.round.fewestConfirmations(s.needs()) > 0
}
