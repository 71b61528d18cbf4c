package bounce

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Problem is the stable code of a [Finding].
type Problem string

// Violations: the output is rejected.
const (
	EmptyOutput    Problem = "empty_output"
	ShortOutput    Problem = "short_output"
	LargeOutput    Problem = "output_too_large"
	BinaryOutput   Problem = "output_not_text"
	AgentFailed    Problem = "agent_failed"
	UnresolvedNote Problem = "unresolved_note"
	NewNote        Problem = "new_note"
	MissingChoice  Problem = "missing_choice"

	ControlCharacters Problem = "control_characters"
	WrappedOutput     Problem = "wrapped_output"
)

// Warnings: they are reported, also to the next agent.
const (
	EmptyNote          Problem = "empty_note"
	NoAlternative      Problem = "no_alternative"
	OneInterpretation  Problem = "one_interpretation"
	OpenQuestion       Problem = "open_question"
	MisplacedNote      Problem = "misplaced_note"
	UnclosedFence      Problem = "unclosed_fence"
	HiddenInCode       Problem = "hidden_in_code"
	DeletedWithSection Problem = "deleted_with_section"
	DeletedWithText    Problem = "deleted_with_text"
	DeletedWithoutEdit Problem = "deleted_without_edit"
	TextLost           Problem = "text_lost"
	HeadingsLost       Problem = "headings_lost"
	MalformedMarker    Problem = "malformed_marker"
	WrapperRemoved     Problem = "wrapper_removed"
)

var advice = map[Problem]string{
	EmptyOutput:    "the output holds no document; return the whole document",
	ShortOutput:    "the output has under 30% of the input's words; return the whole document, not a summary or a diff",
	LargeOutput:    "the output is too large; keep the document within 1 MiB",
	BinaryOutput:   "the output is not text; return UTF-8",
	AgentFailed:    "the agent gave no answer",
	UnresolvedNote: "this inherited note is still there; settle it in the text and delete it",
	NewNote:        "this note is new or reworded, and no pass is left to answer it; make the change yourself",
	MissingChoice:  "the report has too few choices for this marker; write one line for each note",

	ControlCharacters: "the output has terminal escape codes that the input lacks; turn off colors and line wrapping (for ollama run, with --nowordwrap)",
	WrappedOutput:     "the document cannot be told from the reasoning or the code fence around it; return the document alone",

	EmptyNote:          "the note has no words; say what should change",
	NoAlternative:      "the note seems only to disagree; add a concrete alternative",
	OneInterpretation:  "the note offers one interpretation; add a second",
	OpenQuestion:       "the question seems open-ended; offer answers to choose from",
	MisplacedNote:      "the note is misplaced; begin it on the line below its text, or put a mere mention in backticks",
	UnclosedFence:      "this code fence is never closed, so no marker below it counts; close it",
	HiddenInCode:       "more markers stand in code than before, where they do not count; check that none is meant as a note",
	DeletedWithSection: "the note is gone together with its section; check whether the section should be restored",
	DeletedWithText:    "notes are gone and text was removed, but nothing was written; check whether the text should be restored",
	DeletedWithoutEdit: "notes are gone but the text is unchanged; check that they were considered",
	TextLost:           "more than half of the text is gone; check that the output is the document and not a message",
	HeadingsLost:       "no heading is left; check that the output is the whole document",
	MalformedMarker:    "this resembles the marker but does not count; write it in capitals, alone in its brackets",
	WrapperRemoved:     "reasoning, prose or a code fence around the document was removed; return the document alone",
}

// Finding is something wrong with a document or an output.
type Finding struct {
	Type   Problem `json:"type"`
	Marker string  `json:"marker,omitempty"`
	Line   int     `json:"line,omitempty"`   // of the text that was judged, from 1
	Detail string  `json:"detail,omitempty"` // a heading or a reason, 200 bytes at most
}

// String says on one line where, what and what to do.
func (f Finding) String() string {
	s := string(f.Type) + ": " + advice[f.Type]
	if f.Marker != "" {
		s = f.Marker + " " + s
	}
	if f.Line != 0 {
		s = fmt.Sprintf("line %d: %s", f.Line, s)
	}
	if f.Detail != "" {
		s += ucd.Sprintf(" (%q)", f.Detail)
	}
	return s
}

func (n Note) finding(p Problem) Finding { return Finding{Type: p, Marker: n.Marker, Line: n.Line} }

const maxFindings = 100

func appendFinding(list []Finding, f Finding) []Finding {
	if len(list) == maxFindings {
		return list
	}
	return append(list, f)
}
