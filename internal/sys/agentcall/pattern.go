package agentcall

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const (
	maxPatterns = 8   // of one word
	maxPattern  = 512 // bytes
)

// Pattern is a text with gaps, which stand for what is only known when a line runs.
type Pattern string

const (
	gap       = "\x00" // any text
	numberGap = "\x01" // a number or a date, which begins with a digit and has no slash
	foundGap  = "\x02" // any text, which is what a find has printed
	charGap   = "\x03" // one character that is no slash
	gaps      = gap + numberGap + foundGap + charGap
)

// Known reports whether a pattern has no gap.
func (p Pattern) Known() bool { return !strings.ContainsAny(string(p), gaps) }

// IsFound reports whether a pattern is the output of a find, and nothing else.
func (p Pattern) IsFound() bool { return p == foundGap }

// start is the text before the first gap.
func (p Pattern) start() string { return string(p[:strings.IndexAny(string(p)+gap, gaps)]) }

// end is the text after the last gap.
func (p Pattern) end() string { return string(p[strings.LastIndexAny(string(p), gaps)+1:]) }

// Dir is the directory below which all matches are. It is empty if the pattern does not begin with one.
func (p Pattern) Dir() string {
	dir, _ := filepath.Split(p.start())
	return dir
}

// In makes the pattern of a file absolute and without links, as far as its start is known.
func (p Pattern) In(dir string) Pattern {
	if p.Known() {
		return Pattern(protect.Resolve(dir, string(p))[0])
	} else if strings.IndexAny(string(p), gap+foundGap) == 0 { // it may be an absolute path, and .. after it leads to another one
		first, rest, found := strings.Cut(string(p), "/")
		if !found {
			return p
		}
		return Pattern(first + filepath.Clean("/"+rest))
	}
	return Pattern(filepath.Join(protect.Resolve(dir, p.Dir()+".")[0], string(p[len(p.Dir()):])))
}

// Matching returns the texts that fit the pattern.
func (p Pattern) Matching(texts []string) []string {
	quoted := regexp.QuoteMeta(strings.ToValidUTF8(string(p), gap))
	filled := strings.NewReplacer(gap, ".*", foundGap, ".*", numberGap, `\d[^/]*`, charGap, "[^/]").Replace(quoted)
	expression, err := regexp.Compile(`(?s)^` + filled + "$")
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return err == nil && !expression.MatchString(text) })
}

// unfilled matches the {} that xargs and find fill in, and the braces and wildcards of a glob that was not expanded.
var unfilled = lazyregexp.New(`\{([^{}]*,[^{}]*)?\}|\*\*/|[*?]|\[(\[:\w+:\]|[^]/])+\]`)

// ofLiteral lists the patterns of a text that has no variables. The text has lost its quotes, so brackets and braces
// may also stand for themselves, as in app/[id].
func ofLiteral(text string) []Pattern {
	all, end := []Pattern{""}, 0
	for _, at := range unfilled.FindAllStringIndex(text, -1) {
		piece := text[at[0]:at[1]]
		meanings := []Pattern{gap}
		switch {
		case piece == "?":
			meanings = []Pattern{charGap}
		case piece[0] == '[':
			meanings = []Pattern{Pattern(piece), charGap}
		case piece[0] == '{' && piece != "{}":
			meanings = []Pattern{Pattern(piece)}
			for alternative := range strings.SplitSeq(piece[1:len(piece)-1], ",") {
				meanings = append(meanings, ofLiteral(alternative)...)
			}
		}
		all, end = continued(continued(all, []Pattern{Pattern(text[end:at[0]])}), meanings), at[1]
	}
	return continued(all, []Pattern{Pattern(text[end:])})
}

// continued joins each start with each end.
func continued(starts, ends []Pattern) []Pattern {
	var all []Pattern
	for _, start := range starts {
		for _, end := range ends {
			all = append(all, start+end)
		}
	}
	return fewPatterns(all)
}

// fewPatterns drops repeated patterns. Of too many or too long ones, it keeps their common start and end.
func fewPatterns(all []Pattern) []Pattern {
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	if len(all) <= maxPatterns && !slices.ContainsFunc(all, func(p Pattern) bool { return len(p) > maxPattern }) {
		return all
	}
	start, end := all[0].start(), all[0].end()
	start, end = start[:min(len(start), maxPattern/3)], end[max(0, len(end)-maxPattern/3):]
	for _, p := range all {
		for !strings.HasPrefix(string(p), start) {
			start = start[:len(start)-1]
		}
	}
	for _, p := range all {
		for !strings.HasSuffix(string(p[len(start):]), end) {
			end = end[1:]
		}
	}
	return []Pattern{Pattern(start + gap + end)}
}
