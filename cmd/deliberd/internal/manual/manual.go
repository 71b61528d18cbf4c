// Package manual finds, searches and formats the embedded pages of docs for `deliberd help`.
//
// A topic is a page (reference/recovery, its path, or just recovery if nothing else has that name), a section
// (recovery#signing-again) or an error code (late_key, or errors#late_key). Nothing is parsed before [Open].
package manual

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/docs"
)

// Command prints the topic that follows it.
const Command = "deliberd help "

const errorsPage = "reference/errors"

// Manual is the pages, and the names by which they are reached.
type Manual struct {
	Pages []*Page
	taken []string
}

// Open returns the program's manual. taken lists the words that mean something else after `deliberd help`, such as
// commands. A page with such a name is called by its full name.
func Open(taken []string) *Manual {
	pages, err := readPages(docs.Pages)
	if err != nil {
		panic(err) // the pages are part of the program, and the tests read them all
	}
	return &Manual{Pages: pages, taken: taken}
}

// Entry is a page, a section or the explanation of an error code.
type Entry struct {
	Kind  string `json:"kind"` // page, section or code
	Topic string `json:"topic"`
	Title string `json:"title"`
	Text  string `json:"text"`
}

// Named returns the pages that a name or a path can mean.
func (m *Manual) Named(name string) (pages []*Page) {
	name = nameOf(name)
	for _, p := range m.Pages {
		if p.Name == name || p.base() == name {
			pages = append(pages, p)
		}
	}
	return pages
}

// Topic returns the shortest topic that prints a page, or one of its sections.
func (m *Manual) Topic(p *Page, anchor string) string {
	topic := p.base()
	shared := slices.ContainsFunc(m.Pages, func(other *Page) bool { return other != p && other.base() == topic })
	if shared || slices.Contains(m.taken, topic) {
		topic = p.Name
	}
	if anchor == "" {
		return topic
	}
	return topic + "#" + anchor
}

// Find returns what a topic names, wrapped to a width. It fails if that is nothing, or more than one page.
func (m *Manual) Find(topic string, width int) (Entry, bool) {
	name, anchor, hasAnchor := strings.Cut(strings.ToLower(topic), "#")
	pages := m.Named(name)
	isCode := len(pages) == 0 && !hasAnchor
	if isCode {
		return m.explain(name, width)
	}
	if len(pages) == 1 && pages[0].Name == errorsPage && pages[0].part(anchor) == nil {
		return m.explain(anchor, width)
	}
	pages = slices.DeleteFunc(pages, func(p *Page) bool { return p.part(anchor) == nil })
	if len(pages) != 1 {
		return Entry{}, false
	}
	p := pages[0]
	part := p.part(anchor)
	f := &formatter{manual: m, page: p, width: width}
	entry := Entry{Kind: "page", Topic: m.Topic(p, anchor), Title: part[0].heading, Text: f.format(part)}
	if anchor != "" {
		entry.Kind = "section"
	}
	return entry, true
}

// Topics lists the pages and the error codes, or after "PAGE#" that page's sections. The entries have no text.
func (m *Manual) Topics(begun string) (topics []Entry) {
	if name, _, ok := strings.Cut(begun, "#"); ok {
		for _, p := range m.Named(name) {
			for _, s := range p.sections()[1:] {
				topics = append(topics, Entry{Kind: "section", Topic: name + "#" + s.anchor, Title: s.heading})
			}
		}
		return topics
	}
	for _, p := range m.Pages {
		topics = append(topics, Entry{Kind: "page", Topic: p.Name, Title: p.Title})
		if p.base() != p.Name && !slices.Contains(m.taken, p.base()) && len(m.Named(p.base())) == 1 {
			topics = append(topics, Entry{Kind: "page", Topic: p.base(), Title: p.Title})
		}
	}
	for code := range m.codes() {
		topics = append(topics, Entry{Kind: "code", Topic: m.codeTopic(code), Title: "Error code"})
	}
	return topics
}
