package eval

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The columns. Others are ignored.
const (
	colTask       = "task"
	colDomain     = "domain"
	colAgent      = "agent"
	colAnswer     = "answer"
	colConfidence = "confidence"
	colTruth      = "truth"
)

var (
	requiredColumns = []string{colTask, colAgent, colAnswer, colTruth}
	knownColumns    = append([]string{colDomain, colConfidence}, requiredColumns...)
)

// maxPreamble is how many lines, such as a title or "sep=;", may precede the header.
const maxPreamble = 50

// sheet reads the rows of a CSV file and finds their cells by column name.
type sheet struct {
	file    string
	text    string // from the header on
	skipped int    // lines before the header
	csv     *csv.Reader
	header  []string
	columns map[string]int
	percent bool // the header says that confidences are percentages

	line  int // where the current row starts
	cells []string
}

// openSheet finds the header, and with it the delimiter.
func openSheet(file, text string) (*sheet, error) {
	delimiters := []rune{',', ';', '\t', '|'}
	best := &sheet{file: file, line: 1}
	for skipped, rest := 0, text; skipped <= maxPreamble && rest != ""; skipped++ {
		first, after, _ := strings.Cut(rest, "\n")
		if named, ok := strings.CutPrefix(strings.ToLower(strings.Trim(first, `"`)), "sep="); ok && named != "" {
			delimiters = append(delimiters, []rune(named)[0])
		}
		for _, delimiter := range delimiters {
			s := &sheet{file: file, text: rest, skipped: skipped, csv: newCSV(rest, delimiter)}
			if more, err := s.read(); err != nil || !more {
				continue
			}
			err := s.readHeader()
			if len(s.missing()) == 0 {
				return s, err
			}
			if len(s.columns) > len(best.columns) {
				best = s
			}
		}
		rest = after
	}
	const fix = "name the columns task, agent, answer and truth, with one row for each task and agent; domain and confidence are optional"
	if best.header == nil {
		return nil, best.row().refuse(CodeHeader, fix, "the file has no header")
	}
	return nil, best.row().refuse(CodeHeader, fix, "the header has no column named %s", strings.Join(best.missing(), " or "))
}

func newCSV(text string, delimiter rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord = delimiter, -1
	r.TrimLeadingSpace = !unicode.IsSpace(delimiter) // it would skip empty cells between tabs
	return r
}

// readHeader takes the current row as the header. It errs if a column occurs twice.
func (s *sheet) readHeader() (err error) {
	s.header, s.columns = s.cells, map[string]int{}
	for i, cell := range s.header {
		name := strings.ToLower(cell)
		if unit, ok := strings.CutPrefix(name, colConfidence); ok && strings.Trim(unit, " _()[]") == "%" {
			name, s.percent = colConfidence, true
		}
		if first, twice := s.columns[name]; twice {
			err = place{s.file, s.line, i + 1, name}.refuse(CodeHeader, "rename or delete one of them", "column %d has the same name", first+1)
		} else if slices.Contains(knownColumns, name) {
			s.columns[name] = i
		}
	}
	return err
}

func (s *sheet) missing() []string {
	return slices.DeleteFunc(slices.Clone(requiredColumns), func(name string) bool {
		_, ok := s.columns[name]
		return ok
	})
}

// read advances to the next record, and returns false at the end of the file.
func (s *sheet) read() (bool, error) {
	start := s.csv.InputOffset()
	cells, err := s.csv.Read()
	var syntax *csv.ParseError
	switch {
	case err == io.EOF:
		return false, nil
	case err == nil:
		s.line, _ = s.csv.FieldPos(0)
	case errors.As(err, &syntax):
		s.line = syntax.StartLine
	}
	s.line += s.skipped
	if errors.Is(err, csv.ErrBareQuote) {
		// A quote inside an unquoted cell is text. Only this record is read leniently,
		// because a lenient reader lets an unclosed quote swallow the rest of the file.
		lenient := newCSV(s.text[start:s.csv.InputOffset()], s.csv.Comma)
		lenient.LazyQuotes = true
		cells, err = lenient.Read()
	}
	if err != nil {
		return false, place{file: s.file, line: s.line, column: len(cells) + 1}.refuse(CodeSyntax,
			`end the cell with a quote, and write a quote inside it as ""`, "a quoted cell is not closed properly")
	}
	for i, cell := range cells {
		cells[i] = norm.NFC.String(strings.TrimFunc(cell, func(r rune) bool { return unicode.IsSpace(r) || r == '\u200b' }))
	}
	s.cells = cells
	return true, nil
}

// next advances to the next row of data. It skips empty rows, repeated headers and the
// end of a Markdown code block.
func (s *sheet) next() (bool, error) {
	for {
		if more, err := s.read(); err != nil || !more {
			return false, err
		}
		if text := strings.Join(s.cells, ""); text != "" && text != "```" && !slices.EqualFunc(s.cells, s.header, strings.EqualFold) {
			return true, s.checkWidth()
		}
	}
}

// checkWidth refuses a row whose cells may have shifted. Spreadsheets add and omit
// empty cells at the end of a row, so those are allowed.
func (s *sheet) checkWidth() error {
	for i := len(s.header); i < len(s.cells); i++ {
		if s.cells[i] != "" {
			return place{file: s.file, line: s.line, column: i + 1}.refuse(CodeSyntax, "put quotes around cells that contain the delimiter, such as \"0,8\"",
				"the row has %d cells, but the header has %d", len(s.cells), len(s.header))
		}
	}
	for _, name := range []string{colTask, colAgent, colAnswer} {
		if s.columns[name] >= len(s.cells) {
			return s.at(name).refuse(CodeSyntax, "complete or delete the row; check that the file is not cut off", "the row ends before this column")
		}
	}
	return nil
}

// cell returns the current row's text in a column; empty if there is no such cell.
func (s *sheet) cell(name string) string {
	if i, ok := s.columns[name]; ok && i < len(s.cells) {
		return s.cells[i]
	}
	return ""
}

func (s *sheet) row() place { return place{file: s.file, line: s.line} }

func (s *sheet) at(name string) place { return place{s.file, s.line, s.columns[name] + 1, name} }
