package deliberatic

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// ReviewBody decides an escalated round: a position wins, or nothing does.
type ReviewBody struct {
	Round  string `json:"round" is:"ulid" doc:"The round's id."`
	Winner string `json:"winner,omitempty" is:"ulid" doc:"ID of the winning position. Omit it to end the round without a verdict."`
	Reason string `json:"reason,omitempty" maxBytes:"65536"`

	CallSHA256    string `json:"call_sha256,omitempty" is:"sha256" since:"4" doc:"SHA-256 of the canonical JSON of the task that you saw, or of {} if the round has none. The answer is refused if the round decides on another."`
	ContentSHA256 string `json:"content_sha256,omitempty" is:"sha256" since:"4" doc:"For a tool call: the content_sha256 of the call that you saw."`
	Answer        string `json:"answer,omitempty" enum:"allow" since:"4" doc:"States that the winner allows the tool call; refused if it does not. A verifier with your key counts your yes only with it."`
}

// Reviewed is the data of deliberatic.reviewed.
type Reviewed struct {
	Round    string `json:"round"`
	Reviewer string `json:"reviewer"`
	Winner   string `json:"winner,omitempty"`
	Reason   string `json:"reason,omitempty"`
	// AnswersFor are the participants whose operator the reviewer is.
	AnswersFor []string `json:"answers_for,omitempty"`
}

func (s *step) review(body ReviewBody) (Answer, error) {
	if err := s.touch(body.Round); err != nil {
		return Answer{}, err
	}
	if err := s.mayReview(); err != nil {
		return Answer{}, err
	}
	if err := s.in(PhaseReview); err != nil {
		return Answer{}, err
	}
	if err := s.checkSeen(body.CallSHA256, body.ContentSHA256); err != nil {
		return Answer{}, err
	}
	if err := s.checkSeenAnswer(body.Winner, body.Answer); err != nil {
		return Answer{}, err
	}
	concerned, err := s.answersFor(s.Actor)
	if err != nil {
		return Answer{}, err
	}
	v := &Verdict{Status: PhaseNoVerdict, Reason: ReasonReviewRejected}
	if body.Winner != "" {
		arg, err := s.argument(s.round.ID, body.Winner)
		if err != nil {
			return Answer{}, err
		}
		if !arg.canWin() {
			return Answer{}, machine.Refuse(CodeMissingArgument, "name a position, or none to let the rejection stand", "there is no position %q in round %s", body.Winner, s.round.ID).With("argument", body.Winner)
		}
		if err := cmp.Or(s.earned(arg), s.independent(arg.needs().HumanReview)); err != nil {
			return Answer{}, err
		}
		v = &Verdict{Status: PhaseVerdict, Winner: arg.ID, Path: PathReview}
		if s.state.Reason == ReasonConstitution {
			v.Path = s.state.Path // that carried it
		}
	}
	if err := s.keep(slotReview); err != nil {
		return Answer{}, err
	}
	v.Reviewer, v.AnswersFor = s.Actor, concerned
	s.emit("deliberatic.reviewed", Reviewed{Round: s.round.ID, Reviewer: s.Actor, Winner: body.Winner, Reason: body.Reason, AnswersFor: concerned})
	if err := s.end(v); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// mayReview wants a reviewer of the round, or the opener's operator. Without reviewers the participants'
// operators may too, unless a quorum block is in force and the opener could pick the participants.
// In a claim the owners take the operators' place.
func (s *step) mayReview() error {
	err := cmp.Or(s.impartial(s.Actor), s.independent(s.state.Reason == ReasonConstitution))
	if err != nil || slices.Contains(s.round.Reviewers, s.Actor) {
		return err
	}
	parties := []string{s.round.Opener}
	if len(s.round.Reviewers) == 0 && (s.round.Quorum == nil || s.round.elected()) {
		parties = s.round.parties()
	}
	if may, err := s.oversees(parties...); err != nil || may {
		return err
	}
	return machine.Refuse(CodeNotReviewer, "ask a reviewer of the round or the opener's operator; in a claimed domain, one of its owners",
		"%s does not review round %s", s.Actor, s.round.ID)
}

// independent refuses a review that the constitution demands, if the opener stands behind it.
func (s *step) independent(demanded bool) error {
	if !demanded || s.state.Version < feature.Authority {
		return nil
	}
	parties, err := s.state.Opening.counting().Parties(s.World, s.Actor, s.KID)
	if err != nil || !slices.Contains(parties, s.round.Opener) {
		return err
	}
	return machine.Refuse(CodeConflictOfInterest,
		"ask another reviewer or the opener's operator; if there is none, have another principal open a new round",
		"%s has opened round %s, so neither it nor a key that it has installed since gives the constitution's review",
		s.round.Opener, s.round.ID).With("principal", s.round.Opener)
}

// impartial refuses the round's participants: they neither review it nor tell
// its outcome, since both move their own ratings.
func (s *step) impartial(actor string) error {
	if _, took := s.round.Participant(actor); took {
		return machine.Refuse(CodeConflictOfInterest, "somebody who took no part does this, such as an operator", "%s takes part in round %s", actor, s.round.ID).With("principal", actor)
	}
	return nil
}

// answersFor lists the participants of an operator. He may judge the round, and the
// record says so.
func (s *step) answersFor(operator string) ([]string, error) {
	var out []string
	for _, id := range s.round.IDs() {
		p, _, err := s.World.Principal(id)
		if err != nil {
			return nil, err
		}
		if p.Operator == operator {
			out = append(out, id)
		}
	}
	return out, nil
}
