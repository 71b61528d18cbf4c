package manual

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const (
	directory = "docs/"
	extension = ".md"
	indexFile = "README"
	indexName = "manual" // the topic of the index
)

// Page is one Markdown file of the manual.
type Page struct {
	Path  string // in the repository
	Name  string // such as guide/agents; it is unique, and no command has it
	Title string

	sections func() []section // the first is the text under the title
}

// section is a heading and the lines up to the next heading of any level.
type section struct {
	level   int
	heading string
	anchor  string
	body    string
}

// readPages reads the index and then all other pages from the files of the directory docs.
func readPages(files fs.FS) ([]*Page, error) {
	names, err := fs.Glob(files, "*/*"+extension)
	if err != nil {
		return nil, fmt.Errorf("list the manual's pages: %w", err)
	}
	var pages []*Page
	for _, name := range append([]string{indexFile + extension}, names...) {
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, fmt.Errorf("read the manual: %w", err)
		}
		text := strings.ReplaceAll(string(content), "\r\n", "\n") // from a checkout on Windows
		if !strings.HasPrefix(text, "# ") {
			return nil, fmt.Errorf("%s must begin with its title", directory+name)
		}
		pages = append(pages, newPage(directory+name, text))
	}
	return pages, nil
}

func newPage(file, text string) *Page {
	title, _, _ := strings.Cut(text, "\n")
	return &Page{
		Path:     file,
		Name:     nameOf(file),
		Title:    strings.TrimPrefix(title, "# "),
		sections: sync.OnceValue(func() []section { return splitSections(text) }),
	}
}

// nameOf turns a page's path, or any shorter form of it, into its name.
func nameOf(file string) string {
	name := strings.ToLower(strings.ReplaceAll(file, `\`, "/"))
	if _, below, ok := strings.Cut("/"+name, "/"+directory); ok {
		name = below
	}
	name = strings.TrimSuffix(name, extension)
	if strings.EqualFold(name, indexFile) {
		return indexName
	}
	return name
}

func (p *Page) base() string { return path.Base(p.Name) }

// part returns the section with an anchor and its subsections, or nil. The empty anchor is the whole page.
func (p *Page) part(anchor string) []section {
	all := p.sections()
	if anchor == "" {
		return all
	}
	for i, s := range all {
		if s.anchor != anchor {
			continue
		}
		end := i + 1
		for end < len(all) && all[end].level > s.level {
			end++
		}
		return all[i:end]
	}
	return nil
}

var headingLine = lazyregexp.New(`^(#+) +(.*)`)

func isFence(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "```") }

func splitSections(text string) []section {
	var sections []section
	seen := map[string]int{}
	var inCode bool
	var bodyStart, offset int
	for line := range strings.Lines(text) {
		offset += len(line)
		if isFence(line) {
			inCode = !inCode
		}
		var match []string
		if !inCode && line[0] == '#' {
			match = headingLine.FindStringSubmatch(line)
		}
		if match == nil {
			if len(sections) > 0 {
				sections[len(sections)-1].body = text[bodyStart:offset]
			}
			continue
		}
		s := section{level: len(match[1]), heading: strings.TrimSpace(match[2])}
		s.anchor = anchorOf(s.heading)
		earlier := seen[s.anchor]
		seen[s.anchor]++
		if earlier > 0 {
			s.anchor = fmt.Sprintf("%s-%d", s.anchor, earlier)
		}
		sections, bodyStart = append(sections, s), offset
	}
	return sections
}

// anchorOf is the fragment that GitHub derives from a heading, which is what the pages' links use.
func anchorOf(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case unicode.IsLetter(r), unicode.IsNumber(r), r == '_', r == '-':
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}
