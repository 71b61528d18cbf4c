package manual

import (
	"iter"
	"slices"
	"strings"
)

// maxMentions bounds the sections that the explanation of an error code lists.
const maxMentions = 6

// codes yields each error code and its meaning, from the table of the errors page.
func (m *Manual) codes() iter.Seq2[string, string] {
	return func(yield func(code, meaning string) bool) {
		for _, s := range m.Named(errorsPage)[0].sections() {
			for line := range strings.Lines(s.body) {
				if !strings.HasPrefix(line, "| `") {
					continue
				}
				if row := cells(line); len(row) > 1 && !yield(strings.Trim(row[0], "`"), row[1]) {
					return
				}
			}
		}
	}
}

// codeTopic is the code itself, unless a command or a page has that name.
func (m *Manual) codeTopic(code string) string {
	if slices.Contains(m.taken, code) || m.Named(code) != nil {
		return m.Topic(m.Named(errorsPage)[0], code)
	}
	return code
}

// explain returns the meaning of an error code, and the sections that mention it.
func (m *Manual) explain(wanted string, width int) (Entry, bool) {
	for code, meaning := range m.codes() {
		if code != wanted {
			continue
		}
		title := "Error code " + code
		f := &formatter{manual: m, page: m.Named(errorsPage)[0], width: width}
		text := f.format([]section{{level: 1, heading: title, body: meaning}})
		if mentions := m.mentions(code); mentions != nil {
			text += "\nMore about it:\n" + strings.Join(mentions, "")
		}
		return Entry{Kind: "code", Topic: m.codeTopic(code), Title: title, Text: text}, true
	}
	return Entry{}, false
}

// mentions returns a line with a command for each section that names a code.
func (m *Manual) mentions(code string) (lines []string) {
	for _, p := range m.Pages {
		for i, s := range p.sections() {
			if p.Name != errorsPage && len(lines) < maxMentions && strings.Contains(s.body, "`"+code+"`") {
				lines = append(lines, "  "+Command+m.sectionTopic(p, i)+"\n")
			}
		}
	}
	return lines
}
