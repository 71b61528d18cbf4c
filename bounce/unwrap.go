package bounce

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Language models put things around a document: reasoning, an introduction, a code fence, a
// closing remark. Each is recognized by comparison with the input, so that a document keeps
// its own, and an output in which the document's extent is in doubt is rejected.

// maxIntroLines is the most lines with text that an introduction has.
const maxIntroLines = 3

// controlCharacters are those with which terminal programs move the cursor.
const controlCharacters = "\x1b\b\u009b"

// reasoningMarks begin and end a model's reasoning. The last pair is that of `ollama run`.
var reasoningMarks = [][2]string{{"<think>", "</think>"}, {"<thinking>", "</thinking>"}, {"Thinking...", "...done thinking."}}

// These match normalized lines.
var (
	introLine = lazyregexp.New(`^((sure|certainly|of course|okay|ok|absolutely)( |$))?` +
		`((here s|here is|here are|below is|i ve|i have) .*\b(document|draft|version|revision|revised|updated|edited|reviewed|resolved)\b.*)?$`)
	closingLine = lazyregexp.New(`^(please )?(let me know|feel free to|i hope th|hope th|would you like me|is there anything)`)
	aboutEdits  = lazyregexp.New(`\b(changes|edits|revisions|adjustments|anything else|need more|would you like me)\b`)
)

// unwrap returns an output without what a model has put around the document, or why it is unusable.
func (r rules) unwrap(input, output string) (string, Problem) {
	if p := unreadable(output); p != "" || r.version < feature.DocumentFormats {
		return output, p
	}
	if strings.ContainsAny(output, controlCharacters) && !strings.ContainsAny(input, controlCharacters) {
		return "", ControlCharacters
	}
	text, finished := withoutReasoning(input, output)
	if !finished {
		return "", WrappedOutput
	}
	if !strings.Contains(input, DocumentLine) { // the model has repeated the prompt's last line
		if found := findHeading(text, DocumentLine); len(found) > 0 {
			text = strings.TrimLeft(text[found[0]+len(DocumentLine):], "\r\n")
		}
	}
	known := knownOf(input, r.format != Text)
	inner, certain := known.withoutFence(text)
	if inner == text {
		inner = known.withoutRemarks(text)
	}
	if !certain || r.format != Text && known.fencedAway(inner) {
		return "", WrappedOutput
	}
	return inner, ""
}

// withoutReasoning reports false if the reasoning does not end. A chat template may have
// opened the block, so that the output has only the closing mark, at the end of a line.
func withoutReasoning(input, output string) (string, bool) {
	for _, marks := range reasoningMarks {
		opened := strings.HasPrefix(ucd.TrimSpace(output), marks[0]) && !strings.HasPrefix(ucd.TrimSpace(input), marks[0])
		before, after, closed := strings.Cut(output, marks[1])
		rest := strings.TrimLeft(after, "\r\n")
		if opened || closed && rest != after && !strings.Contains(before, marks[0]) && !strings.Contains(input, marks[1]) {
			return rest, closed
		}
	}
	return output, true
}

// known is what an output is compared with: the lines of the input, trimmed.
type known struct {
	first, last    string
	prose, code    map[string]bool // lines with words, outside and inside fences
	words          map[string]bool // of prose
	fences         int             // lines that open or close one
	markdownFences bool
}

func knownOf(input string, hasCode bool) known {
	k := known{prose: map[string]bool{}, code: map[string]bool{}, words: map[string]bool{}}
	for l := range lines(input) {
		text := ucd.TrimSpace(l.text)
		if text == "" {
			continue
		}
		if k.last = text; k.first == "" {
			k.first = text
		}
		switch run, info := fenceOf(l.text); {
		case run != "":
			k.fences, k.markdownFences = k.fences+1, k.markdownFences || namesMarkdown(info)
		case l.fence != 0 && hasCode:
			k.code[text] = true
		default:
			words := tokens(text)
			if len(words) > 0 {
				k.prose[text] = true
			}
			for _, word := range words {
				k.words[word] = true
			}
		}
	}
	return k
}

// shares counts the different words of a text that the input's prose has too.
func (k known) shares(text string) int {
	found := map[string]bool{}
	for _, word := range tokens(text) {
		if k.words[word] {
			found[word] = true
		}
	}
	return len(found)
}

// withoutFence removes a fence around the whole document, with the prose before and after it.
// A summary or a report after the fence stays. It reports false if the fence's end is in doubt.
func (k known) withoutFence(output string) (_ string, certain bool) {
	opening, ok := k.openingFence(output)
	if !ok {
		return output, true
	}
	run, info := fenceOf(opening.text)
	intro, rest := output[:opening.offset], afterLine(output, opening)
	ends, closed := k.closingFences(rest, run)
	marked := namesMarkdown(info) && !k.markdownFences
	if len(ends) == 0 { // the document continues below this block, or was cut off inside it
		return output, closed || !marked
	}
	inner, after := rest[:ends[0].offset], afterLine(rest, ends[0])
	remark, appendix := splitAtAppendix(after)
	bare := ucd.TrimSpace(remark) == "" && introLine.MatchString(normalize(intro))
	inside := k.shares(inner)
	holdsDocument := 2*inside > len(k.words) && inside > k.shares(intro)
	switch {
	case !marked && countFences(output) <= k.fences, !bare && !holdsDocument:
		return output, true
	case len(ends) > 1:
		return output, false
	}
	return inner + appendix, true
}

// openingFence finds a fence that has at most a short introduction above it.
func (k known) openingFence(output string) (line, bool) {
	seen := 0
	for l := range lines(output) {
		text := ucd.TrimSpace(l.text)
		if text == "" {
			continue
		}
		if run, _ := fenceOf(l.text); run != "" {
			return l, true
		}
		if level, _ := headingOf(text); level > 0 || k.prose[text] || seen == maxIntroLines {
			break
		}
		seen++
	}
	return line{}, false
}

// closingFences lists the lines that could close a fence around text, below the last line
// that text shares with the input. Models nest fences of equal length, so a line that closes
// an inner block is not among them. closed reports whether there is such a line anywhere.
func (k known) closingFences(text, opening string) (ends []line, closed bool) {
	for l := range lines(text) {
		run, info := fenceOf(l.text)
		switch trimmed := ucd.TrimSpace(l.text); {
		case len(ends) > 0 && isAppendixHeading(trimmed):
			return ends, true
		case l.fence == l.number && info == "" && strings.HasPrefix(run, opening):
			ends, closed = append(ends, l), true
		case k.prose[trimmed] || k.code[trimmed]:
			ends = nil
		}
	}
	return ends, closed
}

func isAppendixHeading(text string) bool { return text == summaryHeading || text == reportHeading }

func splitAtAppendix(text string) (before, appendix string) {
	for l := range lines(text) {
		if isAppendixHeading(ucd.TrimSpace(l.text)) {
			return text[:l.offset], text[l.offset:]
		}
	}
	return text, ""
}

func afterLine(text string, l line) string {
	return strings.TrimPrefix(strings.TrimPrefix(text[l.offset+len(l.text):], "\r"), "\n")
}

func countFences(text string) (n int) {
	for l := range lines(text) {
		if run, _ := fenceOf(l.text); run != "" {
			n++
		}
	}
	return n
}

// withoutRemarks removes a first line that introduces the document, and a last one that
// offers more help, each with the rule that may set it apart.
func (k known) withoutRemarks(output string) string {
	filled := slices.DeleteFunc(slices.Collect(lines(output)), func(l line) bool { return ucd.TrimSpace(l.text) == "" })
	at := func(i int) string { return ucd.TrimSpace(filled[i].text) }
	if len(filled) < 2 {
		return output
	}
	first, last := 0, len(filled)-1
	next := 1
	if at(1) == "---" && k.first != "---" && last > 1 {
		next = 2
	}
	if k.introduces(at(0), at(next)) {
		first = next
	}
	if remark := normalize(at(last)); last > first && closingLine.MatchString(remark) && !closingLine.MatchString(normalize(k.last)) &&
		!k.prose[at(last)] && (first > 0 || aboutEdits.MatchString(remark)) {
		if last--; at(last) == "---" && k.last != "---" && last > first {
			last--
		}
		output = output[:len(output)-len(afterLine(output, filled[last]))]
	}
	if first > 0 {
		return output[filled[first].offset:]
	}
	return output
}

// introduces recognizes an introduction by its English words, or in any language by a colon
// above the heading with which the input began.
func (k known) introduces(text, next string) bool {
	isIntro := func(s string) bool { s = normalize(s); return s != "" && introLine.MatchString(s) }
	level, _ := headingOf(text)
	nextLevel, _ := headingOf(next)
	if k.prose[text] || level > 0 || isIntro(k.first) || strings.Contains(text, "[") {
		return false
	}
	return isIntro(text) || strings.HasSuffix(text, ":") && nextLevel > 0 && next == k.first
}

// fencedAway reports whether most of the input's prose now lies in backtick fences: a wrapper
// that could not be removed.
func (k known) fencedAway(document string) bool {
	fenced, plain := map[string]bool{}, map[string]bool{}
	backticks := false
	for l := range lines(document) {
		text := ucd.TrimSpace(l.text)
		if l.fence == l.number {
			backticks = text[0] == '`'
		}
		switch {
		case !k.prose[text] || k.code[text]:
		case l.fence != 0 && backticks:
			fenced[text] = true
		default:
			plain[text] = true
		}
	}
	return len(fenced) > len(plain) && 2*len(fenced) > len(k.prose)
}
