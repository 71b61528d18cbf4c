package bounce

import (
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Format says how a document's markers are counted.
type Format string

// The formats. The empty one is Markdown.
const (
	Markdown Format = "markdown" // markers in code are not notes
	Text     Format = "text"     // every marker is a note
)

// Check refuses an unknown format with malformed.
func (f Format) Check() error {
	if f != "" && f != Markdown && f != Text {
		return machine.Refuse(machine.CodeMalformed, "use markdown or text", "%.40q is not a format", f)
	}
	return nil
}

// rules are all that decides how a text is read and an output is judged.
type rules struct {
	markers Markers
	format  Format
	version int
}

func (r *Run) rules() rules { return rules{r.Config.Markers, r.Config.Format, r.Rules} }

// Scan finds a document's notes as a run with this configuration does.
func (c Config) Scan(document string) Scan {
	return rules{c.Markers, c.Format, feature.DocumentFormats}.scan(document)
}

func (r rules) scan(document string) Scan {
	return r.markers.scan(document, r.hasCode(document), r.version < feature.DocumentFormats)
}

// hasCode reports whether backticks and tildes mark code in a document. They do not if it is
// not Markdown, nor if the whole of it is still inside the fence that a model put around it.
func (r rules) hasCode(document string) bool {
	return r.version < feature.DocumentFormats || r.format != Text && !underlinesWithTildes(document) && !fencedAsMarkdown(document)
}

// underlinesWithTildes recognizes reStructuredText and older AsciiDoc: the first tildes that
// would open a fence have no info string, and lie directly below a title that they cover.
func underlinesWithTildes(document string) bool {
	var title, above string
	for l := range lines(document) {
		if run, info := fenceOf(l.text); l.fence == l.number && run[0] == '~' {
			return info == "" && len(run) > 3 && above == "" && title != "" && utf8.RuneCountInString(title) <= len(run)
		}
		above, title = title, ucd.TrimSpace(l.text)
	}
	return false
}

func fencedAsMarkdown(document string) bool {
	text := ucd.TrimSpace(strings.TrimPrefix(document, byteOrderMark))
	first, _, _ := strings.Cut(text, "\n")
	run, info := fenceOf(first)
	return namesMarkdown(info) && strings.HasSuffix(text, "\n"+run)
}

func namesMarkdown(info string) bool {
	info = ucd.ToLower(info)
	return info == "markdown" || info == "md"
}
