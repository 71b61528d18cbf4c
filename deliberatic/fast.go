package deliberatic

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Count is how a round's participants have spoken on one winner and one state
// of the evidence.
type Count struct {
	Participants int `json:"participants"`
	Accepts      int `json:"accepts"`
	Rejects      int `json:"rejects"`
	Declined     int `json:"declined,omitempty"` // have not spoken, and have said that they cannot
}

// possible is how many may have confirmed in the end.
func (c Count) possible() int { return c.Participants - c.Rejects - c.Declined }

// MajorityOf is ⌊n/2⌋+1 (§3.1).
func MajorityOf(n int) int { return n/2 + 1 }

// TwoThirdsOf is ⌈2n/3⌉.
func TwoThirdsOf(n int) int { return (2*n + 2) / 3 }

// Ruling is what a count means.
type Ruling string

// The rulings.
const (
	Waiting   Ruling = "waiting"   // some have yet to speak, and it matters
	Confirmed Ruling = "confirmed" // enough confirm
	Rejected  Ruling = "rejected"  // a majority rejects
	Contested Ruling = "contested" // neither can come about any more
)

// Fast is the fast path's rule (§3.1): a majority of all participants commits,
// a majority that rejects is obeyed. When all have spoken without a majority
// the conflict path begins at once.
func (c Count) Fast() Ruling {
	need := MajorityOf(c.Participants)
	switch {
	case c.Accepts >= need:
		return Confirmed
	case c.Rejects >= need:
		return Rejected
	case c.Accepts >= c.possible():
		return Contested
	}
	return Waiting
}

// Ratify is the rule of a supermajority: two thirds of all participants
// confirm. It is contested as soon as they cannot any more.
func (c Count) Ratify() Ruling {
	need := TwoThirdsOf(c.Participants)
	switch {
	case c.Accepts >= need:
		return Confirmed
	case c.Rejects >= MajorityOf(c.Participants):
		return Rejected
	case c.possible() < need:
		return Contested
	}
	return Waiting
}

// ConfirmBody confirms or rejects the proposed winner, or (while collecting)
// leaves a standing confirmation: Winner and Accept, or Standing.
type ConfirmBody struct {
	Round       string        `json:"round" is:"ulid" doc:"The round's id."`
	Winner      string        `json:"winner,omitempty" is:"ulid" doc:"ID of the proposed winning position."`
	Accept      *bool         `json:"accept,omitempty" doc:"True confirms the winner; false rejects it."`
	OutcomeHash string        `json:"outcome_hash,omitempty" is:"sha256" doc:"Hash of the outcome you read; the confirmation applies only to that outcome."`
	Standing    *StandingBody `json:"standing,omitempty" doc:"A confirmation given in advance; an alternative to winner and accept."`

	CallSHA256    string `json:"call_sha256,omitempty" is:"sha256" since:"4" doc:"SHA-256 of the canonical JSON of the task that you saw, or of {} if the round has none. The answer is refused if the round decides on another."`
	ContentSHA256 string `json:"content_sha256,omitempty" is:"sha256" since:"4" doc:"For a tool call: the content_sha256 of the call that you saw."`
	Answer        string `json:"answer,omitempty" enum:"allow" since:"4" doc:"States that the winner allows the tool call; refused if it does not. A verifier with your key counts your yes only with it."`

	_ struct{} `atMostOne:"winner,standing;accept,standing;outcome_hash,standing" atLeastOne:"winner,standing;accept,standing"`
}

// StandingBody accepts, until Expires, a clear verdict for one of these
// positions or answers. The signed action binds it to the cluster's genesis
// and to the round.
type StandingBody struct {
	Winners []string          `json:"winners,omitempty" is:"ulid" minItems:"1" maxItems:"64" doc:"IDs of the positions to confirm."`
	Answers []json.RawMessage `json:"answers,omitempty" minItems:"1" maxItems:"64" maxBytes:"16384" doc:"Answers to confirm, regardless of who submits them."`
	Expires Stamp             `json:"expires_ms" minimum:"1" doc:"When the advance confirmation expires, in milliseconds since 1970."`

	_ struct{} `atLeastOne:"winners,answers"`
}

// Voted is the data of deliberatic.confirmed.
type Voted struct {
	Round    string `json:"round"`
	Agent    string `json:"agent"`
	Winner   string `json:"winner,omitempty"`
	Accept   bool   `json:"accept"`
	Standing bool   `json:"standing"`
	Count    *Count `json:"count,omitempty"`
}

func (s *step) confirm(body ConfirmBody) (Answer, error) {
	if body.Standing != nil {
		return s.confirmAhead(body)
	}
	if err := s.enter(body.Round, s.votingPhases()...); err != nil {
		return Answer{}, err
	}
	if err := s.mayVote(); err != nil {
		return Answer{}, err
	}
	if err := s.checkSeen(body.CallSHA256, body.ContentSHA256); err != nil {
		return Answer{}, err
	}
	if err := s.checkSeenAnswer(body.Winner, body.Answer); err != nil {
		return Answer{}, err
	}
	out := s.state.Outcome
	if body.Winner != out.Winner || body.OutcomeHash != "" && body.OutcomeHash != out.Hash {
		return Answer{}, machine.Refuse(CodeOtherWinner, "read the round again and confirm or reject what stands now",
			"round %s proposes %s", s.round.ID, out.Winner).With("winner", out.Winner).With("outcome_hash", out.Hash)
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if s.speaksTo(m.Vote) {
		return Answer{}, machine.Refuse(CodeAlreadyVoted, "a word once given stands", "%s has spoken on %s", s.Actor, out.Winner)
	}
	m.Vote, m.Stale = &Vote{Action: s.ID, Winner: out.Winner, Evidence: s.state.Evidence, Accept: *body.Accept, At: s.Now}, false
	if err := s.signs(m, *body.Accept); err != nil {
		return Answer{}, err
	}
	if err := s.saveMember(m); err != nil {
		return Answer{}, err
	}
	if err := s.keep(slotConfirm); err != nil {
		return Answer{}, err
	}
	count, err := s.count()
	if err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.confirmed", Voted{Round: s.round.ID, Agent: s.Actor, Winner: out.Winner, Accept: *body.Accept, Count: &count})
	if err := s.acted(s.Actor, s.state.Phase == PhasePrepare || s.state.Phase == PhaseRevote); err != nil {
		return Answer{}, err
	}
	if err := s.tally(); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// votingPhases are the phases in which there is a winner to speak on.
func (s *step) votingPhases() []Phase {
	return []Phase{PhaseFast, PhasePrepare, PhaseRevote, PhaseFrozen, PhaseCertified}
}

// mayVote: after the freeze votes count only where the round still needs confirmations.
func (s *step) mayVote() error {
	if s.state.Phase == PhaseFrozen && !s.ratifies() {
		return s.in(PhaseFast, PhasePrepare)
	}
	return nil
}

// speaksTo reports whether a vote is about the present winner on the present evidence.
func (s *step) speaksTo(v *Vote) bool {
	return v != nil && s.state.Outcome != nil && v.Winner == s.state.Outcome.Winner && v.Evidence == s.state.Evidence
}

// confirmAhead stores a standing confirmation; a later one replaces it.
func (s *step) confirmAhead(body ConfirmBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting); err != nil {
		return Answer{}, err
	}
	if err := s.checkSeen(body.CallSHA256, body.ContentSHA256); err != nil {
		return Answer{}, err
	}
	st := body.Standing
	if st.Expires <= s.Now {
		return Answer{}, machine.Refuse(CodeExpired, "let it expire later than now", "expires_ms %d is not after %d", st.Expires, s.Now)
	}
	for _, id := range st.Winners {
		arg, err := s.argument(s.round.ID, id)
		if err != nil {
			return Answer{}, err
		}
		if !arg.canWin() {
			return Answer{}, machine.Refuse(CodeMissingArgument, "name a position of this round, or its answer", "there is no position %q", id).With("argument", id)
		}
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if err := s.signs(m, true); err != nil {
		return Answer{}, err
	}
	if m.Standing, err = st.given(s.ID); err != nil {
		return Answer{}, err
	}
	if err := s.saveMember(m); err != nil {
		return Answer{}, err
	}
	if err := s.keep(slotConfirm); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.confirmed", Voted{Round: s.round.ID, Agent: s.Actor, Accept: true, Standing: true})
	if err := s.acted(s.Actor, false); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// given is the standing confirmation that an action leaves.
func (b *StandingBody) given(action string) (*Standing, error) {
	st := &Standing{Action: action, Winners: b.Winners, Expires: b.Expires}
	for _, answer := range b.Answers {
		hash, err := AnswerHash(answer)
		if err != nil {
			return nil, err
		}
		st.Answers = append(st.Answers, hash)
	}
	return st, nil
}

// covers reports whether a standing confirmation accepts this winner now.
func (st *Standing) covers(winner, answerHash string, now Stamp) bool {
	return st != nil && now < st.Expires && (slices.Contains(st.Winners, winner) || slices.Contains(st.Answers, answerHash))
}

// dropStanding ends the standing confirmations of open rounds that had expired by a time, which
// is about to come again.
func (b book) dropStanding(expired Stamp) error {
	var rounds []string
	err := machine.Each(b.tx, string(deadlines), "", func(rest string, _ []byte) (bool, error) {
		rounds = append(rounds, rest[8:]) // after the deadline
		return true, nil
	})
	for _, round := range rounds {
		members, failed := b.members(round)
		for _, m := range members {
			if m.Standing != nil && m.Standing.Expires <= expired {
				m.Standing.Expires = 0
				failed = errors.Join(failed, b.saveMember(round, m))
			}
		}
		err = errors.Join(err, failed)
	}
	return err
}

// useStanding turns the standing confirmations that cover the winner into
// votes. It does not replace a vote that its author has cast himself since, even
// when evidence has made that one stale.
func (s *step) useStanding() error {
	out := s.state.Outcome
	arg, err := s.argument(s.round.ID, out.Winner)
	if err != nil {
		return err
	}
	members, err := s.members()
	if err != nil {
		return err
	}
	for _, m := range members {
		voted := m.Vote != nil && !m.Vote.Standing
		if voted || s.speaksTo(m.Vote) || !m.Standing.covers(out.Winner, arg.AnswerHash, s.Now) {
			continue
		}
		m.Vote = &Vote{Action: m.Standing.Action, Winner: out.Winner, Evidence: s.state.Evidence, Accept: true, Standing: true, At: s.Now}
		m.Stale = false
		if err := s.saveMember(m); err != nil {
			return err
		}
	}
	return nil
}

// count counts the words on the present winner and evidence.
func (s *step) count() (Count, error) {
	c := Count{Participants: len(s.round.Participants)}
	members, err := s.members()
	for _, m := range members {
		switch {
		case !s.speaksTo(m.Vote) && m.Declined != "":
			c.Declined++
		case !s.speaksTo(m.Vote):
		case m.Vote.Accept:
			c.Accepts++
		default:
			c.Rejects++
		}
	}
	return c, err
}

// tally ends the round when the words suffice for it.
func (s *step) tally() error {
	count, err := s.count()
	if err != nil {
		return err
	}
	switch s.state.Phase {
	case PhaseFast:
		switch s.round.fast(count) {
		case Confirmed:
			return s.conclude(PathFast)
		case Rejected:
			return s.rejected(ReasonRejected)
		case Contested:
			return s.contest(WhyNoMajority)
		}
	case PhaseRevote:
		if count.Rejects >= MajorityOf(count.Participants) {
			return s.freeze()
		}
	case PhaseCertified:
		switch ruling, reason := s.ratified(count); ruling {
		case Confirmed:
			return s.conclude(PathConflict)
		case Rejected, Contested:
			return s.rejected(reason)
		}
	}
	return nil
}
