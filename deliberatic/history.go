package deliberatic

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// ChangeReason is why an agent's record changed (§6.1, §6.2).
type ChangeReason string

// The reasons: the part in a verdict, what became of a dissent, and what became of
// a stated probability.
const (
	ChangeWon        ChangeReason = "won"
	ChangeSupported  ChangeReason = "supported"
	ChangeRejected   ChangeReason = "rejected"
	ChangeVindicated ChangeReason = "vindicated"
	ChangeRefuted    ChangeReason = "refuted"
	ChangeRight      ChangeReason = "right" // a position whose probability was stated
	ChangeWrong      ChangeReason = "wrong"
)

// Further reasons in rounds under version 2 rules, where every holder of the winning
// position has won and none has merely supported.
const (
	ChangeReversed      ChangeReason = "reversed"       // an outcome has undone the verdict's move
	ChangeOutcome       ChangeReason = "outcome"        // points from those who were wrong to those who were right
	ChangeRightUnstated ChangeReason = "right_unstated" // an answer held without a stated probability
	ChangeWrongUnstated ChangeReason = "wrong_unstated"
)

// byScore is the reason of a change that a verdict has made.
var byScore = map[float64]ChangeReason{reputation.ScoreWon: ChangeWon, reputation.ScoreSupported: ChangeSupported, reputation.ScoreRejected: ChangeRejected}

// Change is one step in the history of an agent's record, in a domain or globally.
type Change struct {
	Number       int          `json:"number"` // from 1, without gaps
	Round        string       `json:"round"`
	Reason       ChangeReason `json:"reason"`
	Before       int64        `json:"before_micro"`                // the first one's is where the record began
	Step         int64        `json:"step_micro"`                  // 0 for a probability: it moves the calibration
	ExpectedNano int64        `json:"expected_nano,omitempty"`     // E, of what moves the rating
	Probability  int64        `json:"probability_micro,omitempty"` // as it was stated
	Claim        bool         `json:"claim,omitempty"`             // it counts in [Claims]
	At           Stamp        `json:"at_ms"`
}

// apply makes a change. It is all that ever changes a record, so whoever applies a
// history gets the record that stands. It errs as [reputation.Calibration.Record].
func (r *Rating) apply(c Change) error {
	r.Changes, r.Updated = c.Number, c.At
	r.Standing.Rating += reputation.Rating(c.Step)
	if c.Claim {
		r.Claims.count(c.Reason)
	}
	switch c.Reason {
	case ChangeWon, ChangeSupported, ChangeRejected:
		r.Standing.Rounds++
	case ChangeRight, ChangeWrong:
		return r.Calibration.Record(c.Probability, c.Reason == ChangeRight)
	}
	return nil
}

// Replay is the record that a whole history gives, to the last micro-point. It
// refuses with malformed what is no history: one with a gap, or a change that
// begins elsewhere than the last one ended.
func Replay(history []Change) (Rating, error) {
	r := Rating{Standing: reputation.NewStanding()}
	for i, c := range history {
		if i == 0 {
			r.Standing.Rating = reputation.Rating(c.Before)
		}
		if c.Number != i+1 || c.Before != int64(r.Standing.Rating) {
			return r, machine.Refuse(machine.CodeMalformed, "read it again from the beginning", "change %d does not follow", i+1)
		}
		if err := r.apply(c); err != nil {
			return r, err
		}
	}
	return r, nil
}

// change appends to the history of a record, and saves it with its new place on the
// leaderboard. What a change refuses is corruption.
func (s *step) change(agent, domain string, r *Rating, changes ...Change) error {
	if len(changes) == 0 {
		return nil
	}
	if r.Changes > 0 {
		if err := s.Delete(placeKey(domain, r, agent)); err != nil {
			return err
		}
	}
	for _, c := range changes {
		c.Number, c.Round, c.Before, c.At = r.Changes+1, s.round.ID, int64(r.Standing.Rating), s.Now
		if err := r.apply(c); err != nil {
			return corrupt(err)
		}
		if err := s.save(historyKey(agent, domain, c.Number), c); err != nil {
			return err
		}
	}
	if err := s.Put(placeKey(domain, r, agent), []byte{1}); err != nil {
		return err
	}
	return s.save(ratingKey(agent, domain), r)
}

func historyKey(agent, domain string, number int) []byte {
	return key('H', agent, "\x00", domain, "\x00", fmt.Sprintf("%010d", number))
}

// placeKey orders a domain's agents by rating, the highest first.
func placeKey(domain string, r *Rating, agent string) []byte {
	return key('L', domain, "\x00", fmt.Sprintf("%010d", reputation.MaxRating-r.Standing.Rating), agent)
}

// HistoryParams chooses changes of one record.
type HistoryParams struct {
	Agent  string `json:"agent" is:"principal"`
	Domain string `json:"domain,omitempty" is:"domain" doc:"Show the history in this domain; the overall history by default."`
	After  int    `json:"after,omitempty" minimum:"1" maximum:"2147483647" doc:"Pagination cursor: the next field of the previous page."`
	Limit  int    `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Maximum number of changes; 100 by default."`
}

// History is a page of changes, oldest first; Next continues it, 0 at the end.
type History struct {
	Changes []Change `json:"changes"`
	Next    int      `json:"next,omitempty"`
}

func (s *step) history(p HistoryParams) (History, error) {
	if err := s.registered(p.Agent); err != nil {
		return History{}, err
	}
	out := History{Changes: []Change{}}
	after := ""
	if p.After > 0 {
		after = fmt.Sprintf("%010d", p.After)
	}
	err := machine.EachRecord(s.Tx, key('H', p.Agent, "\x00", p.Domain, "\x00"), after, func(_ string, c *Change) (bool, error) {
		if len(out.Changes) == pageOf(p.Limit) {
			out.Next = c.Number - 1
			return false, nil
		}
		out.Changes = append(out.Changes, *c)
		return true, nil
	})
	return out, err
}

// pageOf is how many items a page holds: 100 unless the reader says otherwise.
func pageOf(limit int) int {
	if limit == 0 {
		return 100
	}
	return limit
}

// LeadersParams chooses a leaderboard.
type LeadersParams struct {
	Domain string `json:"domain,omitempty" is:"domain" doc:"Rank by the rating in this domain; by the overall rating by default."`
	After  string `json:"after,omitempty" is:"principal" doc:"Pagination cursor: the next field of the previous page."`
	Limit  int    `json:"limit,omitempty" minimum:"1" maximum:"1000" doc:"Maximum number of agents; 100 by default."`
}

// Leaders is a page of a leaderboard, the highest rating first, of whom a round there
// has rated; Next continues it, empty at the end.
type Leaders struct {
	Agents []Reputation `json:"agents"`
	Next   string       `json:"next,omitempty"`
}

func (s *step) leaders(p LeadersParams) (Leaders, error) {
	out := Leaders{Agents: []Reputation{}}
	prefix, after := key('L', p.Domain, "\x00"), ""
	if p.After != "" {
		last, known, err := s.rating(p.After, p.Domain)
		if err != nil {
			return out, err
		}
		if !known {
			return out, machine.Refuse(machine.CodeNotFound, "begin without after", "%q has no place there", p.After)
		}
		after = string(placeKey(p.Domain, last, p.After)[len(prefix):])
	}
	err := machine.Each(s.Tx, prefix, after, func(place string, _ []byte) (bool, error) {
		if len(out.Agents) == pageOf(p.Limit) {
			out.Next = out.Agents[len(out.Agents)-1].Agent
			return false, nil
		}
		r, err := s.standing(place[10:], p.Domain)
		out.Agents = append(out.Agents, r)
		return true, err
	})
	return out, err
}
