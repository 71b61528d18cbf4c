// Package bounce implements the Bounce protocol 0.1: two agents take turns editing one
// document, write their disagreements into it as notes, and must have resolved them all
// after a fixed number of passes.
//
// [Markers.Scan] finds the notes of a document, [Markers.JudgePass] judges one output,
// and a [Run] applies the rules from the first pass to the outcome:
//
//	run, err := bounce.Start(bounce.Config{Passes: 4, Retries: 1, Agents: []string{"ours", "theirs"}}, text)
//	for turn, ok := run.Turn(); ok; turn, ok = run.Turn() {
//		result, err := run.Submit(ask(turn.Agent, run.Prompt()))
//	}
//
// Everything here is deterministic, does no I/O and takes time linear in the text.
// Errors are of type *machine.Refusal.
package bounce
