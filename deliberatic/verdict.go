package deliberatic

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Path is how a verdict came about.
type Path string

// The paths.
const (
	PathFast     Path = "fast"     // a clear winner, confirmed by the participants
	PathConflict Path = "conflict" // a certificate of the cluster's voters
	PathReview   Path = "review"   // a human, after the participants did not carry the winner
)

// Reasons of a round that ends without a verdict.
const (
	ReasonNoPositions     = "no_positions"
	ReasonRejected        = "rejected"           // a majority rejected the winner
	ReasonNoSupermajority = "no_supermajority"   // two thirds did not confirm it
	ReasonReviewRejected  = "rejected_by_review" // the human upheld the rejection
	ReasonReviewExpired   = "review_expired"
	ReasonVoided          = "voided"            // a tool call that was open at a restore or a recovery
	reasonRevoked         = "requester_revoked" // a tool call that was open when its opener was revoked
	ReasonConstitution    = "constitution"      // of a review: the constitution asks for it before the verdict
)

// DecidedEvent is the type of the event that ends a round; its data are the verdict.
const DecidedEvent = "deliberatic.decided"

// Verdict is how a round ended. It is part of the evidence chain (§5.1), all
// but EvidenceRoot and the fields after it.
type Verdict struct {
	Round        string              `json:"round"`
	Status       Phase               `json:"status"`           // verdict or no_verdict
	Reason       string              `json:"reason,omitempty"` // why there is no verdict
	Winner       string              `json:"winner,omitempty"` // position id
	Author       string              `json:"author,omitempty"`
	Answer       json.RawMessage     `json:"answer,omitempty"`
	Path         Path                `json:"path,omitempty"` // without a verdict: the path it was on
	Why          Why                 `json:"why,omitempty"`  // why this path
	TauNano      int64               `json:"tau_nano"`
	GapNano      *int64              `json:"gap_nano"`  // null with fewer than two positions
	Strengths    []Strength          `json:"strengths"` // positions, strongest first
	Count        *Count              `json:"confirmations,omitempty"`
	Turnout      *Turnout            `json:"turnout,omitempty"`    // absent under version 1 rules
	Forecast     *Forecast           `json:"forecast,omitempty"`   // under merit and track-record
	HeadCount    *HeadCount          `json:"head_count,omitempty"` // under merit
	Certificate  *CertificateSummary `json:"certificate"`
	Dissents     []Dissent           `json:"dissents"`
	ClosedBy     string              `json:"closed_by"` // the moderator, "all_final" or "window"
	Reviewer     string              `json:"reviewer,omitempty"`
	AnswersFor   []string            `json:"answers_for,omitempty"` // participants whose operator the reviewer is
	DecidedAt    Stamp               `json:"decided_ms"`
	EvidenceRoot string              `json:"evidence_root,omitempty"`
	// EvidenceChain is EvidenceRoot under the name that §5.1 gives it. It is not stored, and
	// is absent under state-machine version 1.
	EvidenceChain string `json:"evidence_chain,omitempty"`
	// ShutOut lists who had not argued, finished or declined when the moderator resolved. It is
	// outside the evidence chain, so that earlier releases can read that; the log attests it.
	ShutOut []string `json:"shut_out,omitempty"`
	// Approval is present for a tool call, in the event that ends the round. It is no part of
	// the evidence; [State] keeps it.
	Approval *machine.Approval `json:"approval,omitempty"`
	// Asked is present only in the event that ends the round, from state-machine version 4, so
	// that the event's proof shows what the answer is an answer to.
	Asked *Asked `json:"asked,omitempty"`
}

// verdict is a round's verdict as callers see it; nil while the round goes on.
func (s *step) verdict(round string) (*Verdict, error) {
	v, err := s.book.verdict(round)
	if v != nil {
		s.nameChain(v)
	}
	return v, err
}

func (s *step) nameChain(v *Verdict) {
	if s.Version >= feature.SharedWeight {
		v.EvidenceChain = v.EvidenceRoot
	}
}

// Strength is a position's acceptability.
type Strength struct {
	Position  string `json:"position"`
	Author    string `json:"author"`
	SigmaNano int64  `json:"sigma_nano"` // σ in 1e-9, half to even
}

// Escalated is the data of deliberatic.escalated.
type Escalated struct {
	Round     string   `json:"round"`
	Reason    string   `json:"reason"`
	Winner    string   `json:"winner"`
	Reviewers []string `json:"reviewers"`
	Deadline  Stamp    `json:"deadline_ms"`
}

// conclude ends the round with the outcome's winner, or asks a human first if the
// constitution or the round wants that.
func (s *step) conclude(path Path) error {
	if s.needs().HumanReview {
		return s.escalate(ReasonConstitution)
	}
	if reason := s.round.doubt(s.state.Outcome.Forecast); reason != "" {
		return s.escalate(reason)
	}
	return s.end(&Verdict{Status: PhaseVerdict, Winner: s.state.Outcome.Winner, Path: path})
}

// rejected obeys the participants: no verdict, or a human decides.
func (s *step) rejected(reason string) error {
	if s.round.OnRejected != EndHuman {
		return s.end(&Verdict{Status: PhaseNoVerdict, Reason: reason})
	}
	return s.escalate(reason)
}

// escalate has a human decide.
func (s *step) escalate(reason string) error {
	s.state.Reason = reason
	s.move(PhaseReview, s.round.Windows.Review)
	for _, id := range s.round.Reviewers {
		if err := s.Put(key('o', id, "\x00", s.round.ID), []byte{1}); err != nil {
			return err
		}
	}
	if err := s.Put(key('w', s.round.ID), []byte{1}); err != nil {
		return err
	}
	s.emit("deliberatic.escalated", Escalated{Round: s.round.ID, Reason: reason, Winner: s.state.Outcome.Winner, Reviewers: s.round.Reviewers, Deadline: s.state.Deadline}, s.round.Reviewers...)
	return nil
}

// end fills in a verdict, seals the evidence chain and moves the ratings. It
// is the one place where a round ends.
func (s *step) end(v *Verdict) error {
	v.Round, v.Why, v.TauNano, v.ClosedBy, v.DecidedAt = s.round.ID, s.state.Why, s.round.TauNano, s.state.ClosedBy, s.Now
	if v.Path == "" {
		v.Path = s.state.Path
	}
	v.Certificate, v.Strengths, v.Dissents = s.state.Certificate, []Strength{}, []Dissent{}
	if out := s.state.Outcome; out != nil && !v.voided() { // voiding can come between two gradings
		v.GapNano, v.Strengths, v.HeadCount = out.GapNano, out.Strengths, out.HeadCount
		count, err := s.count()
		if err != nil {
			return err
		}
		v.Count = &count
	}
	if err := s.summarize(v); err != nil {
		return err
	}
	ledgers, err := s.judge(v)
	if err != nil {
		return err
	}
	if v.Winner != "" {
		c, err := s.content(s.round.ID, v.Winner, v.Author)
		if err != nil {
			return err
		}
		v.Answer = c.Answer
	}
	if s.state.Approval, err = s.approvalOf(v); err != nil {
		return err
	}
	if err := s.closeCredit(v); err != nil {
		return err
	}
	s.move(v.Status, 0)
	s.state.Ended = s.Seq
	if err := s.seal(v); err != nil {
		return err
	}
	v.ShutOut = s.state.ShutOut
	if err := s.save(key('v', s.round.ID), v); err != nil {
		return err
	}
	s.nameChain(v)
	if err := s.index(v); err != nil {
		return err
	}
	if err := s.dismiss(); err != nil {
		return err
	}
	if err := s.file(v); err != nil {
		return err
	}
	v.Approval = s.state.Approval
	s.ended = v.withoutAnswers()
	if s.Version >= feature.AskedInEvents {
		if v.Asked, err = s.round.asked(); err != nil {
			return err
		}
	}
	s.emit(DecidedEvent, v)
	s.Ended(s.round.Opener)
	return s.rate(ledgers)
}

// withoutAnswers is the verdict as an action's response has it. The cluster keeps responses, so
// the approvers' signed answers are only in the event and in [State].
func (v Verdict) withoutAnswers() *Verdict {
	if v.Approval != nil {
		brief := *v.Approval
		brief.Approvers, v.Approval = nil, &brief
	}
	return &v
}

// dismiss takes the round off everybody's inbox and off the frozen list.
func (s *step) dismiss() error {
	for _, ids := range [][]string{s.round.audience(), s.round.Reviewers} {
		for _, id := range ids {
			if err := s.Delete(key('o', id, "\x00", s.round.ID)); err != nil {
				return err
			}
		}
	}
	if err := s.Delete(key('w', s.round.ID)); err != nil {
		return err
	}
	return s.Delete(key('f', s.round.ID))
}
