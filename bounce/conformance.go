package bounce

import (
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// English words by which the content of a note is estimated.
var (
	// A note made of these alone proposes nothing.
	dissentWords = wordSet(`a about above absolutely acceptable agree all am an and any approach are at awful bad be believe but can cannot
		completely convinced correct disagree disagreed dislike do does doesn don doubt few good hate high i idea incorrect is isn it just like long low m
		make makes many me mistake much my no nonsense nope not object objection of opinion oppose poor really right s seems sense short
		simply so still strongly sure t terrible that the think this to too totally true unacceptable very way we will with won work wrong`)
	openWords  = wordSet("what why how who whom whose when where which")
	vagueWords = wordSet("explain elaborate clarify unclear ambiguous vague confusing")
	yesNoWords = wordSet("is are was were do does did has have can could may must shall should will would")
	eitherWord = wordSet("or versus vs whether")

	optionLabel = lazyregexp.New(`(?:^|\s)\(?[A-Za-z1-9]\)`)
)

func wordSet(list string) func(word string) bool {
	set := sync.OnceValue(func() map[string]bool {
		words := map[string]bool{}
		for word := range ucd.FieldsSeq(list) {
			words[word] = true
		}
		return words
	})
	return func(word string) bool { return set()[word] }
}

// Defect says why a note does not conform (the protocol's section "Markers"), or "" if
// nothing is found. [EmptyNote] and [OneInterpretation] follow from the form.
// [NoAlternative] and [OpenQuestion] are estimates from English wording, which is why a
// defect is reported and never rejects a pass.
func (n Note) Defect() Problem { return n.defect(false) }

func (n Note) defect(legacy bool) Problem {
	words := tokens(n.Text)
	switch {
	case len(words) == 0:
		return EmptyNote
	case n.Marker == Contested && !slices.ContainsFunc(words, func(w string) bool { return !dissentWords(w) }):
		return NoAlternative
	case n.Marker == Clarify && !legacy && labelsWithoutChoice(n.Text):
		return OneInterpretation
	case n.Marker == Clarify:
		return questionDefect(n.Text, words)
	}
	return ""
}

// labelsWithoutChoice reports whether a note labels several options, of which fewer than
// two say something different. In "(A) or (B)?" the labels refer to the document's.
func labelsWithoutChoice(text string) bool {
	options := optionLabel.Split(text, -1)[1:]
	said := map[string]bool{}
	for _, option := range options {
		words := tokens(option)
		if len(words) == 1 && eitherWord(words[0]) {
			return false
		}
		if len(words) > 0 {
			said[strings.TrimRight(squeeze(option), ".,;?")] = true
		}
	}
	return len(options) > 1 && len(said) < 2
}

func questionDefect(text string, words []string) Problem {
	options := len(optionLabel.FindAllStringIndex(text, 2))
	_, list, _ := strings.Cut(text, ":")
	if words[0] == "which" {
		list = text
	}
	switch {
	case options == 2, slices.ContainsFunc(words, eitherWord), strings.Contains(list, ","):
		return ""
	case options == 1 && !yesNoWords(words[0]):
		return OneInterpretation
	}
	var defect Problem
	for sentence := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(".:?!", r) }) {
		switch words := tokens(sentence); {
		case len(words) == 0:
		case openWords(words[0]), slices.ContainsFunc(words, vagueWords):
			defect = OpenQuestion
		case yesNoWords(words[0]):
			return ""
		}
	}
	return defect
}

// Findings reports an unclosed fence and the notes that are misplaced or do not conform, 100 at most.
func (s Scan) Findings() []Finding { return s.findings(nil, s.Notes) }

func (s Scan) findings(list []Finding, notes []Note) []Finding {
	if s.UnclosedFence != 0 {
		list = appendFinding(list, Finding{Type: UnclosedFence, Line: s.UnclosedFence})
	}
	for _, n := range notes {
		if defect := n.defect(s.legacy); defect != "" {
			list = appendFinding(list, n.finding(defect))
		}
		if n.Placement != WellPlaced {
			list = appendFinding(list, n.finding(MisplacedNote))
		}
	}
	return list
}

// bracketed matches text in brackets. Its groups are the first word and, of a link, the parenthesis.
var bracketed = lazyregexp.New(`\[\s*([\w-]+)[^\[\]]*(?:\]|$)(\(?)`)

// Malformed reports what resembles a marker but is none, such as "[contested]" or
// "[CONTESTED: too high]", outside code and inline links; 100 at most.
func (m Markers) Malformed(document string) (list []Finding) {
	for l := range lines(document) {
		if l.fence != 0 {
			continue
		}
		for _, match := range bracketed.FindAllStringSubmatch(maskCode(l.text), -1) {
			if meant := m.prefixOf("[" + ucd.ToUpper(match[1]) + "]"); meant != "" && match[0] != meant && match[2] == "" {
				list = appendFinding(list, Finding{Type: MalformedMarker, Marker: meant, Line: l.number, Detail: clip(match[0], maxQuoted)})
			}
		}
	}
	return list
}
