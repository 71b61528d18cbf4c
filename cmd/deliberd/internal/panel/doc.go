// Package panel puts a question to several language models and decides it in a
// Deliberatic round. It is the logic of `deliberd ask`.
//
// A statement keeps its text; equal answers only count under one wording (same.go, merge.go).
//
// The models debate first (debate.go) and compare open answers (choice.go). Only then is the
// round opened and filled with what they said (record.go). No deadline of the round depends on a model, the order of
// the replies leaves no trace, and a local node runs only for a moment.
//
// # What the round holds
//
// A model's last answer is a position or a support. Its text has all that the model said, and its evidence is an
// opinion and the quotations. An answer that it gave up, or left to vote for another text, is a withdrawn position.
// No model confirms if there is a tie or a human is to decide, so such a round has the reason too_few_confirmations.
// A model that fails declines, and its earlier answer still counts. task.panel has the first count, the merged
// wordings, how the leader was chosen, and the rules for a review.
//
// As a check on a merge or a ranking, each list that a model compares also has one unrelated sentence. A model that
// pairs it with another text, or ranks it first, has not understood, and its reply does not count.
//
// Time in a local server's queue does not count towards model_timeout: seats at one Ollama server are asked in turn,
// and at any other http:// server a seat's limit restarts when another has replied.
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
