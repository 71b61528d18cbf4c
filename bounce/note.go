package bounce

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// The protocol's two markers.
const (
	Contested = "[CONTESTED]"
	Clarify   = "[CLARIFY]"
)

// Markers lists custom markers, such as "[SECURITY]". The protocol's two always count, so
// nil is the plain protocol.
type Markers []string

const maxMarkers = 16

var markerForm = lazyregexp.New(`^\[[A-Z][A-Z0-9_-]{1,31}\]$`)

// Check refuses with invalid_marker unless there are at most 16 distinct markers, each of
// 2 to 32 capitals, digits, - or _ in brackets.
func (m Markers) Check() error {
	if len(m) > maxMarkers {
		return machine.Refuse(CodeInvalidMarker, "use fewer", "there are more than %d custom markers", maxMarkers)
	}
	for i, marker := range m {
		if !markerForm.MatchString(marker) {
			return machine.Refuse(CodeInvalidMarker, "write 2 to 32 capitals, digits, - or _ in brackets, such as [SECURITY]", "%.40q is not a marker", marker)
		}
		if m[:i].prefixOf(marker) != "" {
			return machine.Refuse(CodeInvalidMarker, "leave it out", "%s is a marker already", marker)
		}
	}
	return nil
}

// prefixOf returns the marker that s begins with, or "".
func (m Markers) prefixOf(s string) string {
	for _, set := range [...][]string{{Contested, Clarify}, m} {
		if i := slices.IndexFunc(set, func(marker string) bool { return strings.HasPrefix(s, marker) }); i >= 0 {
			return set[i]
		}
	}
	return ""
}

// next finds the first marker in s[from:]. Without one it returns len(s) and "".
func (m Markers) next(s string, from int) (at int, marker string) {
	for at = from; at < len(s); at++ {
		if s[at] == '[' {
			if marker = m.prefixOf(s[at:]); marker != "" {
				break
			}
		}
	}
	return at, marker
}

// Counts are occurrences of markers.
type Counts struct {
	Contested int `json:"contested"`
	Clarify   int `json:"clarify"`
	Custom    int `json:"custom,omitempty"` // all custom markers together
}

// Total is the sum over all markers.
func (c Counts) Total() int { return c.Contested + c.Clarify + c.Custom }

func (c *Counts) add(marker string) {
	switch marker {
	case Contested:
		c.Contested++
	case Clarify:
		c.Clarify++
	default:
		c.Custom++
	}
}

// Placement says whether a note begins the line below its text. A misplaced note counts too.
type Placement string

// The placements.
const (
	WellPlaced  Placement = "ok"
	MidLine     Placement = "mid_line"
	NoTextAbove Placement = "no_text_above"
)

// Note is a marker outside code, with the text up to the next marker, blank line, heading or fence.
type Note struct {
	Marker    string    `json:"marker"`
	Line      int       `json:"line"` // from 1
	Placement Placement `json:"placement"`
	Text      string    `json:"text"`              // its lines joined by LF
	Section   string    `json:"section,omitempty"` // the nearest heading above, cut to 200 bytes
}

// key is equal for a note and its inherited copy, even if that was moved or wrapped anew.
func (n Note) key() string { return n.Marker + squeeze(n.Text) }

// Scan is what a document holds. It has converged if there are no Notes (rule 4).
type Scan struct {
	Notes         []Note `json:"notes"`
	Counts        Counts `json:"counts"` // of Notes
	Raw           Counts `json:"raw"`    // code included
	Words         int    `json:"words"`
	UnclosedFence int    `json:"unclosed_fence,omitempty"` // its line; no marker below it is a note

	sections map[string]bool // normalized headings
	prose    []string        // the lines outside notes, trimmed, without blank ones
	legacy   bool            // read by the rules before [feature.DocumentFormats]
}

// normalize drops case and punctuation.
func normalize(s string) string { return strings.Join(tokens(s), " ") }

// lacksSection reports whether the section that an earlier note stood in is gone.
func (s Scan) lacksSection(title string) bool {
	key := normalize(title)
	return key != "" && !s.sections[key]
}

// lineLeader is what may precede a marker that begins its line: indentation, quoting, a bullet, a comment sign.
var lineLeader = lazyregexp.New(`^(?:[\s>#;%+-]|\*\s|//+|/\*|<!--|\d+[.)]\s)*$`)

// Scan finds the notes of a text that is read as Markdown. See also [Config.Scan].
func (m Markers) Scan(document string) Scan { return m.scan(document, true, false) }

func (m Markers) scan(document string, hasCode, legacy bool) Scan {
	s := scanner{markers: m, hasCode: hasCode, Scan: Scan{Notes: []Note{}, Words: countWords(document), sections: map[string]bool{}, legacy: legacy}}
	for at, marker := m.next(document, 0); marker != ""; at, marker = m.next(document, at+len(marker)) {
		s.Raw.add(marker)
	}
	for l := range lines(document) {
		if !hasCode {
			l.fence = 0
		}
		blank := ucd.TrimSpace(l.text) == ""
		if blank || l.fence != 0 {
			s.endNote()
			s.addProse(l.text)
		} else {
			s.read(l)
		}
		s.textAbove, s.UnclosedFence = !blank, l.fence
		if l.closes {
			s.UnclosedFence = 0
		}
	}
	s.endNote()
	return s.Scan
}

type scanner struct {
	Scan
	markers   Markers
	hasCode   bool
	section   string
	textAbove bool
	open      []string // the lines so far of the last note, until it ends
}

// read takes a line that is neither blank nor fenced.
func (s *scanner) read(l line) {
	masked := l.text
	if s.hasCode {
		masked = maskCode(l.text)
	}
	at, marker := s.markers.next(masked, 0)
	level, title := headingOf(l.text[:at])
	begins := marker != "" && s.leadsLine(l.text[:at])
	if title != "" {
		s.section = clip(title, maxQuoted)
		s.sections[normalize(s.section)] = true
	}
	switch {
	case begins:
	case len(s.open) > 0 && level == 0:
		s.open = append(s.open, l.text[:at])
	default:
		s.addProse(l.text[:at])
	}
	for ; marker != ""; begins = false {
		s.endNote()
		note := Note{Marker: marker, Line: l.number, Placement: WellPlaced, Section: s.section}
		if !begins {
			note.Placement = MidLine
		} else if !s.textAbove {
			note.Placement = NoTextAbove
		}
		s.Notes = append(s.Notes, note)
		s.Counts.add(marker)
		from := at + len(marker)
		at, marker = s.markers.next(masked, from)
		s.open = append(s.open, l.text[from:at])
	}
	if level != 0 {
		s.endNote()
	}
}

// leadsLine reports whether a marker after this text begins its line. Editors also
// indent with non-breaking and other Unicode spaces.
func (s *scanner) leadsLine(text string) bool {
	if !s.legacy {
		text = strings.Map(func(r rune) rune {
			if ucd.IsSpace(r) {
				return ' '
			}
			return r
		}, text)
	}
	return lineLeader.MatchString(text)
}

func (s *scanner) endNote() {
	if len(s.open) > 0 {
		s.Notes[len(s.Notes)-1].Text = ucd.TrimSpace(strings.Join(s.open, "\n"))
		s.open = s.open[:0]
	}
}

func (s *scanner) addProse(text string) {
	if text = ucd.TrimSpace(text); text != "" {
		s.prose = append(s.prose, text)
	}
}
