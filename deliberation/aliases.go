// Package deliberation is package [deliberatic] under the name that the first release gave it.
//
// Most names are aliases. Bodies and views whose Go types differ between the two packages
// are types of their own, with the same JSON.
//
// Deprecated: Use package [deliberatic].
package deliberation

import (
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// The types that both packages share.
//
// Deprecated: Use the same names in package [deliberatic].
type (
	Answer             = deliberatic.Answer
	ArgumentAdded      = deliberatic.ArgumentAdded
	ArgumentExplained  = deliberatic.ArgumentExplained
	ArgumentKind       = deliberatic.ArgumentKind
	AskContext         = deliberatic.AskContext
	CertificateSummary = deliberatic.CertificateSummary
	CertifiedEvent     = deliberatic.CertifiedEvent
	CertifyBody        = deliberatic.CertifyBody
	ConfirmBody        = deliberatic.ConfirmBody
	ConsensusVote      = deliberatic.ConsensusVote
	Content            = deliberatic.Content
	Count              = deliberatic.Count
	CrossRef           = deliberatic.CrossRef
	Dissent            = deliberatic.Dissent
	DissentRecords     = deliberatic.DissentRecords
	DoneBody           = deliberatic.DoneBody
	EdgeShare          = deliberatic.EdgeShare
	Escalated          = deliberatic.Escalated
	Evaluated          = deliberatic.Evaluated
	EvidenceAdded      = deliberatic.EvidenceAdded
	Explanation        = deliberatic.Explanation
	Finished           = deliberatic.Finished
	Flip               = deliberatic.Flip
	Freeze             = deliberatic.Freeze
	FrozenEvent        = deliberatic.FrozenEvent
	FrozenRound        = deliberatic.FrozenRound
	Graded             = deliberatic.Graded
	GradedArgument     = deliberatic.GradedArgument
	Learned            = deliberatic.Learned
	List               = deliberatic.List
	ListParams         = deliberatic.ListParams
	Listed             = deliberatic.Listed
	Machine            = deliberatic.Machine
	Member             = deliberatic.Member
	MemberVote         = deliberatic.MemberVote
	Opened             = deliberatic.Opened
	Outcome            = deliberatic.Outcome
	OutcomeBody        = deliberatic.OutcomeBody
	OutcomeBrief       = deliberatic.OutcomeBrief
	Participant        = deliberatic.Participant
	Path               = deliberatic.Path
	Phase              = deliberatic.Phase
	PositionSummary    = deliberatic.PositionSummary
	Prepared           = deliberatic.Prepared
	Rated              = deliberatic.Rated
	Rating             = deliberatic.Rating
	RatingChange       = deliberatic.RatingChange
	RelateBody         = deliberatic.RelateBody
	Related            = deliberatic.Related
	Relation           = deliberatic.Relation
	Reputation         = deliberatic.Reputation
	ReputationParams   = deliberatic.ReputationParams
	ResolveBody        = deliberatic.ResolveBody
	ReviewBody         = deliberatic.ReviewBody
	Reviewed           = deliberatic.Reviewed
	Round              = deliberatic.Round
	RoundParams        = deliberatic.RoundParams
	Rule               = deliberatic.Rule
	Ruling             = deliberatic.Ruling
	Stamp              = deliberatic.Stamp
	Standing           = deliberatic.Standing
	StandingBody       = deliberatic.StandingBody
	State              = deliberatic.State
	Strength           = deliberatic.Strength
	Verdict            = deliberatic.Verdict
	Vote               = deliberatic.Vote
	Voted              = deliberatic.Voted
	Why                = deliberatic.Why
	Windows            = deliberatic.Windows
)

// The constants that both packages share.
//
// Deprecated: Use the same names in package [deliberatic].
const (
	Attack                = deliberatic.Attack
	Budget                = deliberatic.Budget
	ChallengeKind         = deliberatic.ChallengeKind
	ClosedAllFinal        = deliberatic.ClosedAllFinal
	ClosedWindow          = deliberatic.ClosedWindow
	CodeAlreadyArgued     = deliberatic.CodeAlreadyArgued
	CodeAlreadyLearned    = deliberatic.CodeAlreadyLearned
	CodeAlreadyVoted      = deliberatic.CodeAlreadyVoted
	CodeBadCertificate    = deliberatic.CodeBadCertificate
	CodeExpired           = deliberatic.CodeExpired
	CodeMissingArgument   = deliberatic.CodeMissingArgument
	CodeNoCheckpoint      = deliberatic.CodeNoCheckpoint
	CodeNoCommittee       = deliberatic.CodeNoCommittee
	CodeNotADissent       = deliberatic.CodeNotADissent
	CodeNotEnded          = deliberatic.CodeNotEnded
	CodeNotModerator      = deliberatic.CodeNotModerator
	CodeNotParticipant    = deliberatic.CodeNotParticipant
	CodeNotReviewer       = deliberatic.CodeNotReviewer
	CodeNotYours          = deliberatic.CodeNotYours
	CodeOtherWinner       = deliberatic.CodeOtherWinner
	CodePositionExists    = deliberatic.CodePositionExists
	CodeQuorumTooSmall    = deliberatic.CodeQuorumTooSmall
	CodeRoundClosed       = deliberatic.CodeRoundClosed
	CodeRoundFrozen       = deliberatic.CodeRoundFrozen
	CodeSameAnswer        = deliberatic.CodeSameAnswer
	CodeSelfAttack        = deliberatic.CodeSelfAttack
	CodeSelfSupport       = deliberatic.CodeSelfSupport
	CodeTooEarly          = deliberatic.CodeTooEarly
	CodeTooLarge          = deliberatic.CodeTooLarge
	CodeTooMany           = deliberatic.CodeTooMany
	CodeUnknownOption     = deliberatic.CodeUnknownOption
	CodeWrongPhase        = deliberatic.CodeWrongPhase
	Confirmed             = deliberatic.Confirmed
	Contested             = deliberatic.Contested
	DefaultMinimum        = deliberatic.DefaultMinimum
	DefaultReview         = deliberatic.DefaultReview
	DefaultTau            = deliberatic.DefaultTau
	DefaultWindow         = deliberatic.DefaultWindow
	EndHuman              = deliberatic.EndHuman
	EndNoVerdict          = deliberatic.EndNoVerdict
	Majority              = deliberatic.Majority
	MaxArguments          = deliberatic.MaxArguments
	MaxCrossRefs          = deliberatic.MaxCrossRefs
	MaxEvidence           = deliberatic.MaxEvidence
	MaxLateEvidence       = deliberatic.MaxLateEvidence
	MaxParticipants       = deliberatic.MaxParticipants
	MaxRoundBytes         = deliberatic.MaxRoundBytes
	MaxText               = deliberatic.MaxText
	Name                  = deliberatic.Name
	PathConflict          = deliberatic.PathConflict
	PathFast              = deliberatic.PathFast
	PathReview            = deliberatic.PathReview
	PhaseCertified        = deliberatic.PhaseCertified
	PhaseCollecting       = deliberatic.PhaseCollecting
	PhaseFast             = deliberatic.PhaseFast
	PhaseFrozen           = deliberatic.PhaseFrozen
	PhaseNoVerdict        = deliberatic.PhaseNoVerdict
	PhasePrepare          = deliberatic.PhasePrepare
	PhaseReview           = deliberatic.PhaseReview
	PhaseVerdict          = deliberatic.PhaseVerdict
	PositionKind          = deliberatic.PositionKind
	Purpose               = deliberatic.Purpose
	ReasonNoPositions     = deliberatic.ReasonNoPositions
	ReasonNoSupermajority = deliberatic.ReasonNoSupermajority
	ReasonRejected        = deliberatic.ReasonRejected
	ReasonReviewExpired   = deliberatic.ReasonReviewExpired
	ReasonReviewRejected  = deliberatic.ReasonReviewRejected
	Rejected              = deliberatic.Rejected
	Supermajority         = deliberatic.Supermajority
	Support               = deliberatic.Support
	SupportKind           = deliberatic.SupportKind
	Waiting               = deliberatic.Waiting
	WhyNoMajority         = deliberatic.WhyNoMajority
	WhySilence            = deliberatic.WhySilence
	WhySupermajority      = deliberatic.WhySupermajority
)

// The variables that both packages share.
//
// Deprecated: Use the same names in package [deliberatic].
var (
	EvidenceTypes = deliberatic.EvidenceTypes
)

// EpochEvent is the type of the event that begins a voter epoch.
//
// Deprecated: Use [machine.EpochEvent].
const EpochEvent = machine.EpochEvent

// Limits of a round's bodies.
//
// Deprecated: Read them from the JSON Schemas in [deliberatic.Machine.Kinds].
const (
	MaxTitle   = 256 // characters
	MaxOptions = 64
	MaxValue   = 16 << 10              // bytes of an answer, of facts, of task metadata
	MaxSource  = 512                   // bytes
	MaxWindow  = 30 * 24 * 3600 * 1000 // milliseconds
	MaxTau     = 10_000_000_000        // 10, in units of 1e-9
)
