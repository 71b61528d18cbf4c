package bounce

import (
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// An output is too short if it has under shortPercent of the words of an input of more than shortFrom.
const shortPercent, shortFrom = 30, 50

// Judgement is what the rules say about one output. It has at most 100 violations and 100 warnings.
type Judgement struct {
	Accepted   bool      `json:"accepted"`
	Violations []Finding `json:"violations,omitempty"`
	Warnings   []Finding `json:"warnings,omitempty"`
	Before     Counts    `json:"before"` // notes of the input
	After      Counts    `json:"after"`  // notes of Document
	Raw        Counts    `json:"raw"`    // markers of Document, code included
	Resolved   int       `json:"resolved"`
	Kept       int       `json:"kept"`
	Added      int       `json:"added"`
	Words      int       `json:"words"`
	Report     []Choice  `json:"report,omitempty"` // of an adjudication

	// Document is the output without summary and report, or "" if the output is unusable:
	// empty, too short, too large or not text. It is left out of the JSON.
	Document string `json:"-"`
}

// JudgePass judges the output of a pass over input, after removing what a model has put
// around it and a trailing "## HUMAN SUMMARY". A final pass must leave no note (rule 3).
func (m Markers) JudgePass(input, output string, final bool) Judgement {
	return rules{markers: m, version: feature.DocumentFormats}.judge(input, output, Turn{Final: final})
}

func (r rules) judge(input, output string, t Turn) (j Judgement) {
	before := r.scan(input)
	unwrapped, problem := r.unwrap(input, output)
	switch {
	case problem != "":
		return before.reject(Finding{Type: problem})
	case t.Role == Adjudicator:
		j = r.judgeAdjudication(before, input, unwrapped)
	default:
		j = r.judgePass(before, input, unwrapped, t.Final)
	}
	if unwrapped != output {
		j.Warnings = appendFinding(j.Warnings, Finding{Type: WrapperRemoved})
	}
	return j
}

func (r rules) judgePass(before Scan, input, output string, final bool) Judgement {
	document, _ := cutAppendix(input, output, summaryHeading)
	if len(document) > MaxDocument {
		return before.reject(Finding{Type: LargeOutput})
	}
	after := r.scan(document)
	resolved, added, remaining := compareNotes(before.Notes, after.Notes)
	j := Judgement{
		Before: before.Counts, After: after.Counts, Raw: after.Raw, Words: after.Words,
		Resolved: len(resolved), Kept: len(after.Notes) - len(added), Added: len(added),
	}
	switch {
	case after.Words == 0:
		j.Violations = []Finding{{Type: EmptyOutput}}
	case before.Words > shortFrom && after.Words*100 < before.Words*shortPercent:
		j.Violations = []Finding{{Type: ShortOutput}}
	default:
		j.Document = document
		j.Warnings = after.findings(deletions(before, after, resolved), added)
		j.Warnings = appendLosses(j.Warnings, before, after)
		if final {
			j.Violations = remaining
		}
	}
	j.Accepted = len(j.Violations) == 0
	return j
}

func unreadable(output string) Problem {
	switch {
	case len(output) > MaxOutput:
		return LargeOutput
	case !isText(output):
		return BinaryOutput
	}
	return ""
}

// reject is the judgement of an answer to the scanned input that cannot be read at all.
func (s Scan) reject(f Finding) Judgement {
	return Judgement{Before: s.Counts, Violations: []Finding{f}}
}

// compareNotes pairs equal notes one to one. remaining is what a final pass would be rejected for.
func compareNotes(before, after []Note) (resolved, added []Note, remaining []Finding) {
	unpaired := map[string]int{}
	for _, n := range before {
		unpaired[n.key()]++
	}
	take := func(n Note) bool {
		key := n.key()
		unpaired[key]--
		return unpaired[key] >= 0
	}
	for _, n := range after {
		problem := UnresolvedNote
		if !take(n) {
			problem, added = NewNote, append(added, n)
		}
		remaining = appendFinding(remaining, n.finding(problem))
	}
	for _, n := range before {
		if take(n) {
			resolved = append(resolved, n)
		}
	}
	return resolved, added, remaining
}

// deletions warns of notes that were removed or hidden rather than settled. Each of these
// can be a fair edit too, so none is a violation.
func deletions(before, after Scan, resolved []Note) (list []Finding) {
	if after.Raw.Total()-after.Counts.Total() > before.Raw.Total()-before.Counts.Total() {
		list = append(list, Finding{Type: HiddenInCode})
	}
	var section string
	var gone bool
	for _, n := range resolved {
		if n.Section != section {
			section, gone = n.Section, after.lacksSection(n.Section)
		}
		if gone {
			list = appendFinding(list, Finding{Type: DeletedWithSection, Marker: n.Marker, Detail: section})
		}
	}
	switch {
	case len(list) > 0 || len(resolved) == 0 || !isSubsequence(after.prose, before.prose):
		return list
	case len(after.prose) < len(before.prose):
		return []Finding{{Type: DeletedWithText}}
	}
	return []Finding{{Type: DeletedWithoutEdit}}
}

// appendLosses warns of an output that may not be the document at all, which [ShortOutput]
// misses if the input is short. Notes are meant to go, so those of the input do not count.
func appendLosses(list []Finding, before, after Scan) []Finding {
	if 2*after.Words < countWords(strings.Join(before.prose, " ")) {
		list = appendFinding(list, Finding{Type: TextLost})
	}
	if len(before.sections) > 0 && len(after.sections) == 0 {
		list = appendFinding(list, Finding{Type: HeadingsLost})
	}
	return list
}

func isSubsequence(part, whole []string) bool {
	for _, s := range whole {
		if len(part) > 0 && part[0] == s {
			part = part[1:]
		}
	}
	return len(part) == 0
}

// Choice is a line of an adjudication report: how one note was settled.
type Choice struct {
	Marker string `json:"marker"`
	Tag    string `json:"tag"` // a few words that identify the note
	Chose  string `json:"chose"`
	Why    string `json:"why"`
}

// String is the choice as the report has it.
func (c Choice) String() string {
	return fmt.Sprintf("- %s %s -> CHOSE: %s | WHY: %s", c.Marker, c.Tag, c.Chose, c.Why)
}

// JudgeAdjudication judges an output like a final pass that also must end in an
// "## ADJUDICATION REPORT" with a [Choice] for each note of input, under that note's marker.
func (m Markers) JudgeAdjudication(input, output string) Judgement {
	return rules{markers: m, version: feature.DocumentFormats}.judge(input, output, Turn{Role: Adjudicator})
}

func (r rules) judgeAdjudication(before Scan, input, output string) Judgement {
	document, report := cutAppendix(input, output, reportHeading)
	report, _ = cutAppendix("", report, summaryHeading)
	j := r.judgePass(before, input, document, true)
	choices := map[string]int{}
	for l := range lines(report) {
		if c, ok := r.markers.parseChoice(l.text); ok {
			j.Report = append(j.Report, c)
			choices[c.Marker]++
		}
	}
	for _, n := range before.Notes {
		if choices[n.Marker]--; choices[n.Marker] == -1 {
			j.Accepted, j.Violations = false, appendFinding(j.Violations, Finding{Type: MissingChoice, Marker: n.Marker})
		}
	}
	return j
}

func (m Markers) parseChoice(s string) (Choice, bool) {
	s = ucd.TrimSpace(s)
	if s == "" || s[0] != '-' && s[0] != '*' {
		return Choice{}, false
	}
	s = ucd.TrimSpace(s[1:])
	marker := m.prefixOf(s)
	tag, rest, _ := strings.Cut(s[len(marker):], "-> CHOSE:")
	chose, why, _ := strings.Cut(rest, "| WHY:")
	c := Choice{Marker: marker, Tag: ucd.TrimSpace(tag), Chose: ucd.TrimSpace(chose), Why: ucd.TrimSpace(why)}
	return c, c.Marker != "" && c.Chose != "" && c.Why != ""
}
