// Package panel puts a question to several language models and decides it in a
// Deliberatic round. It is the logic of `deliberd ask`.
//
// A statement keeps its text; equal answers only count under one wording (same.go, merge.go).
//
// The models debate first (debate.go) and compare open answers (choice.go). Only then is the
// round opened and filled with what they said (record.go). No deadline of the round depends on a model, the order of
// the replies leaves no trace, and a local node runs only for a moment.
package panel

// Codes of this package's refusals.
const (
	CodeBadPanel      = "bad_panel"
	CodeBadQuestion   = "bad_question"
	CodeNoDataDir     = "no_data_directory"
	CodeNotRegistered = "models_not_registered"
	CodeTie           = "tie"
	CodeTooFewAnswers = "too_few_answers"
	CodeInReview      = "in_review"
	CodeNoVerdict     = "no_verdict"
	CodeDeclined      = "model_declined"
	CodeNotAwaited    = "not_awaited"
	CodeOtherVerdict  = "other_verdict"
)
