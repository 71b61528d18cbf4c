package manual

import (
	"path"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// glue stands for a space at which no line may break, so that a command can be copied.
const glue = "\x00"

var (
	// inlineMarkup matches, in this order: a link or an image with its text and target, code, a comment, and bold type.
	inlineMarkup = lazyregexp.New("!?\\[((?:`[^`]*`|[^\\[\\]`])*)\\]\\(([^)\\s]+)\\)|``.+?``|`[^`]*`|<!--.*?-->|\\*\\*")
	listMarker   = lazyregexp.New(`^ *([*-]|\d+\.) +`)
)

// formatter turns a page's Markdown into text for a terminal. Code blocks stay exact, so that they can be copied.
type formatter struct {
	manual *Manual
	page   *Page
	width  int
	out    strings.Builder
}

func (f *formatter) format(sections []section) string {
	for _, s := range sections {
		f.blankLine()
		f.out.WriteString(strings.Repeat("#", s.level) + " " + unglued(f.inline(s.heading)) + "\n\n")
		for lines := strings.Split(s.body, "\n"); len(lines) > 0; {
			lines = lines[f.block(lines):]
		}
	}
	return strings.TrimRight(f.out.String(), "\n") + "\n"
}

func (f *formatter) blankLine() {
	if f.out.Len() > 0 && !strings.HasSuffix(f.out.String(), "\n\n") {
		f.out.WriteByte('\n')
	}
}

// block writes the block that begins at the first line, and returns how many lines it has.
func (f *formatter) block(lines []string) int {
	until := func(ends func(line string) bool) int {
		n := 1
		for n < len(lines) && !ends(lines[n]) {
			n++
		}
		return n
	}
	switch first := lines[0]; {
	case isBlank(first):
		f.blankLine()
		return 1
	case isFence(first):
		n := min(until(isFence)+1, len(lines))
		f.out.WriteString(strings.Join(lines[:n], "\n") + "\n")
		return n
	case isRow(first):
		n := until(func(line string) bool { return !isRow(line) })
		f.table(lines[:n])
		return n
	}
	n := until(func(line string) bool {
		return isBlank(line) || isFence(line) || isRow(line) || listMarker.MatchString(line)
	})
	text := strings.Join(lines[:n], " ")
	lead := listMarker.FindString(text)
	if lead == "" {
		lead = text[:len(text)-len(strings.TrimLeft(text, " "))]
	}
	f.wrap(lead, strings.Repeat(" ", len(lead)), f.inline(text[len(lead):]))
	return n
}

func isBlank(line string) bool { return strings.TrimSpace(line) == "" }

// wrap writes a paragraph whose first line begins with lead, and whose other lines begin with indent.
func (f *formatter) wrap(lead, indent, text string) {
	words := strings.Fields(text)
	if len(words) == 0 {
		return
	}
	line := lead + words[0]
	for _, word := range words[1:] {
		if columns(line)+1+columns(word) <= f.width {
			line += " " + word
			continue
		}
		f.out.WriteString(unglued(line) + "\n")
		line = indent + word
	}
	f.out.WriteString(unglued(line) + "\n")
}

func columns(text string) int { return utf8.RuneCountInString(text) }

func unglued(text string) string { return strings.ReplaceAll(text, glue, " ") }

// inline drops comments and bold type, and follows each link's text with where it leads.
func (f *formatter) inline(text string) string {
	return rewriteInline(text, func(label, target string) string {
		return label + " (" + strings.ReplaceAll(f.destination(target), " ", glue) + ")"
	})
}

func rewriteInline(text string, link func(label, target string) string) string {
	return inlineMarkup.ReplaceAllStringFunc(text, func(markup string) string {
		switch markup[0] {
		case '`':
			return markup
		case '<', '*':
			return ""
		}
		parts := inlineMarkup.FindStringSubmatch(markup)
		return link(parts[1], parts[2])
	})
}

// destination is the command that prints a link's target, or else its URL or its path in the source.
func (f *formatter) destination(target string) string {
	if strings.Contains(target, ":") {
		return target
	}
	file, anchor, _ := strings.Cut(target, "#")
	if file == "" {
		return Command + f.manual.Topic(f.page, anchor)
	}
	file = path.Join(path.Dir(f.page.Path), file)
	for _, p := range f.manual.Pages {
		if p.Path == file {
			return Command + f.manual.Topic(p, anchor)
		}
	}
	return file + " in the source"
}
