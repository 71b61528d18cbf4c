package bounce

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Artifacts are the texts that a run left behind.
type Artifacts struct {
	State    StateFile // without a Schema if the run has no state.json
	Baseline string
	Passes   []string
	Final    string
}

// Score says whether a run did real work without damaging the document. It does not say
// whether the document became better. Names and thresholds are those of the scorer of the
// protocol's reference implementation.
type Score struct {
	Pass       bool   `json:"overall_pass"`
	Mode       string `json:"mode"`
	Source     string `json:"source"` // state, or artifacts without a state.json
	PassCount  int    `json:"pass_count"`
	Dimensions struct {
		Loop       Dimension `json:"loop_execution"`
		Structure  Dimension `json:"structural_preservation"`
		Scope      Dimension `json:"scope_discipline"`
		Engagement Dimension `json:"material_engagement"`
	} `json:"dimensions"`
	Ledger []LedgerEntry `json:"marker_ledger"`
}

// Dimension passes if all its checks do.
type Dimension struct {
	Pass   bool         `json:"pass"`
	Checks []ScoreCheck `json:"checks"`
}

// ScoreCheck is one criterion, with what was measured.
type ScoreCheck struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// Checks lists the checks of all dimensions.
func (s Score) Checks() []ScoreCheck {
	d := s.Dimensions
	return slices.Concat(d.Loop.Checks, d.Structure.Checks, d.Scope.Checks, d.Engagement.Checks)
}

// Failed names the checks that fail.
func (s Score) Failed() (names []string) {
	for _, c := range s.Checks() {
		if !c.OK {
			names = append(names, c.Name)
		}
	}
	return names
}

func (d *Dimension) check(name string, ok bool, format string, args ...any) {
	d.Pass = ok && (d.Pass || len(d.Checks) == 0)
	d.Checks = append(d.Checks, ScoreCheck{name, ok, ucd.Sprintf(format, args...)})
}

func (d *Dimension) within(name string, value, low, high permille) {
	d.check(name, low <= value && value <= high, "%v, expected %v to %v", value, low, high)
}

// Score judges the run by its documents. The counts in its state.json are not trusted.
func (a Artifacts) Score() Score {
	final := a.State.scan(a.Final)
	s := Score{Mode: a.State.Mode, Source: "state", PassCount: len(a.Passes), Ledger: a.ledger(final)}
	if a.State.Schema == "" {
		s.Source = "artifacts"
	}
	d, before, after := &s.Dimensions, outlineOf(a.Baseline), outlineOf(a.Final)
	d.Loop = a.scoreLoop(final, s.Ledger)

	d.Structure.within("heading_retention", retention(before.sections, after.sections), 900, 1000)
	d.Structure.within("marker_heading_retention", notedHeadingRetention(s.Ledger, final), 1000, 1000)
	d.Structure.within("anchor_retention", retention(before.anchors, after.anchors), 900, 1000)

	words, headings := [2]permille{550, 1150}, [2]permille{750, 1250}
	if s.Mode == "compose" {
		words, headings = [2]permille{700, 1300}, [2]permille{700, 1500}
	}
	d.Scope.within("word_ratio", ratio(final.Words, countWords(a.Baseline)), words[0], words[1])
	d.Scope.within("heading_ratio", ratio(after.headings, before.headings), headings[0], headings[1])

	d.Engagement = a.scoreEngagement(d.Structure.Pass)
	s.Pass = len(s.Failed()) == 0
	return s
}

func (a Artifacts) scoreLoop(final Scan, ledger []LedgerEntry) (d Dimension) {
	outcome, expected := Outcome("unknown"), 2
	if a.State.ConvergenceStatus != nil {
		outcome = *a.State.ConvergenceStatus
	}
	if a.State.Mode == "chain" {
		expected = 3
	}
	empty := countWhere(a.Passes, func(document string) bool { return document == "" })
	deleted := countWhere(ledger, func(e LedgerEntry) bool { return e.Fate == FateDeleted })
	d.check("run_not_aborted", a.State.Status != string(Aborted), "status: %.40s", a.State.Status)
	d.check("convergence_not_stuck", outcome != Stuck, "outcome: %.40s", outcome)
	d.check("expected_passes", len(a.Passes) >= expected, "%d, expected at least %d", len(a.Passes), expected)
	d.check("no_empty_pass", empty == 0, "empty passes: %d", empty)
	d.check("final_markers", len(final.Notes) == 0, "notes left: %d", len(final.Notes))
	if len(a.Passes) > 0 && len(a.State.scan(a.Baseline).Notes) == 0 {
		changed := editRatio(a.Baseline, a.Final)
		d.check("zero_marker_input_changed", changed > 1, "%v changed, expected over 0.1%%", changed)
	}
	d.check("no_deletion_convergence", deleted == 0, "notes deleted with their section: %d", deleted)
	return d
}

func (a Artifacts) scoreEngagement(structureKept bool) (d Dimension) {
	largest, words, previous := permille(0), 0, a.Baseline
	for _, document := range a.Passes {
		changed := editRatio(previous, document)
		largest, words, previous = max(largest, changed), max(words, int(changed)*countWords(previous)/1000), document
	}
	d.check("material_edit", largest >= 30 || words >= 25, "largest edit %v, expected 3%% or 25 words", largest)
	d.check("no_destructive_churn", largest <= 600 || structureKept, "largest edit %v, over 60%% only if the structure is kept", largest)
	return d
}

func notedHeadingRetention(ledger []LedgerEntry, final Scan) permille {
	var headings []string
	for _, e := range ledger {
		if e.Heading != "" {
			headings = append(headings, e.Heading)
		}
	}
	slices.Sort(headings)
	headings = slices.Compact(headings)
	return ratio(countWhere(headings, func(h string) bool { return final.sections[h] }), len(headings))
}

// outline is what a run should preserve of a document.
type outline struct {
	headings int      // of levels 1 to 4
	sections []string // headings of levels 2 and 3
	anchors  []string // inline code, quoted terms, numbers, comparisons and words of obligation
}

var (
	codeAnchor      = lazyregexp.New("`[^`]+`")
	caselessAnchors = []*lazyregexp.Regexp{
		lazyregexp.New(`"[^"]+"`),
		lazyregexp.New(`\d+(?:\.\d+)?[a-z%]{0,8}|[<>=!]=|\b(?:must|shall|never|always)\b`),
	}
)

const maxAnchor = 62 // bytes, with its quotation marks

func outlineOf(document string) (o outline) {
	for l := range lines(document) {
		if l.fence != 0 {
			continue
		}
		if level, title := headingOf(l.text); level <= 4 && normalize(title) != "" {
			o.headings++
			if level == 2 || level == 3 {
				o.sections = append(o.sections, strings.Repeat("#", level)+normalize(title))
			}
		}
		o.anchors = append(o.anchors, codeAnchor.FindAllString(l.text, -1)...)
		for _, form := range caselessAnchors {
			o.anchors = append(o.anchors, form.FindAllString(ucd.ToLower(l.text), -1)...)
		}
	}
	o.anchors = slices.DeleteFunc(o.anchors, func(anchor string) bool { return len(anchor) > maxAnchor })
	return o
}

// permille is a ratio in thousandths.
type permille int

func (p permille) String() string { return fmt.Sprintf("%g%%", float64(p)/10) }

// ratio is part/whole, and 1 if there is no whole.
func ratio(part, whole int) permille {
	if whole == 0 {
		return 1000
	}
	return permille(math.RoundToEven(float64(part) * 1000 / float64(whole)))
}

func retention(before, after []string) permille { return ratio(overlap(before, after), len(before)) }

// editRatio is the Dice distance between the words of two texts.
func editRatio(before, after string) permille {
	a, b := tokens(before), tokens(after)
	return 1000 - ratio(2*overlap(a, b), len(a)+len(b))
}

// overlap is the size of the intersection of two multisets.
func overlap(a, b []string) int {
	left := map[string]int{}
	for _, s := range a {
		left[s]++
	}
	return countWhere(b, func(s string) bool {
		left[s]--
		return left[s] >= 0
	})
}

func countWhere[T any](list []T, holds func(T) bool) (n int) {
	for _, item := range list {
		if holds(item) {
			n++
		}
	}
	return n
}
