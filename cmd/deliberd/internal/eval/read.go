package eval

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/width"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/spelling"
	"github.com/deliberd/deliberd/machine"
)

// maxFileBytes bounds the input, which is held in memory.
const maxFileBytes = 256 << 20

// Read parses a CSV file of recorded answers. file names it in errors. Ambiguous or
// invalid content gives a [*machine.Refusal] with one of this package's codes.
func Read(file string, in io.Reader) (*Dataset, error) {
	raw, err := io.ReadAll(io.LimitReader(in, maxFileBytes+1))
	if err != nil {
		return nil, err
	}
	if len(raw) > maxFileBytes {
		return nil, machine.Refuse(CodeTooLarge, "delete unused columns, or split the file", "%s is larger than %d MiB", file, maxFileBytes>>20).With("file", file)
	}
	text, err := decode(file, raw)
	if err != nil {
		return nil, err
	}
	s, err := openSheet(file, text)
	if err != nil {
		return nil, err
	}
	r := &reader{sheet: s, tasks: map[string]*taskLines{}, members: map[string]int{}, answers: spellings{}, domains: spellings{}}
	for {
		more, err := s.next()
		if err == nil && more {
			err = r.add()
		}
		if err != nil {
			return nil, err
		}
		if !more {
			return r.finish()
		}
	}
}

// reader groups rows into tasks.
type reader struct {
	*sheet
	data    Dataset
	tasks   map[string]*taskLines
	members map[string]int
	answers spellings // and truths
	domains spellings
	repeats int
}

// taskLines records where the parts of a task were read, for error messages.
type taskLines struct {
	index         int
	domain, truth int
	rows          []int
}

func (r *reader) add() error {
	for _, name := range []string{colTask, colAgent} {
		if r.cell(name) == "" {
			return r.at(name).refuse(CodeValue, "name the task and the agent in every row, and delete rows that hold no answer", "the cell is empty")
		}
	}
	confidence, err := r.confidence()
	if err != nil {
		return err
	}
	id := r.cell(colTask)
	lines := r.tasks[id]
	if lines == nil {
		lines = &taskLines{index: len(r.data.Tasks)}
		r.tasks[id], r.data.Tasks = lines, append(r.data.Tasks, Task{ID: id})
	}
	t := &r.data.Tasks[lines.index]
	if err := r.setOnce(colDomain, r.domains.of(r.cell(colDomain)), &t.Domain, &lines.domain); err != nil {
		return err
	}
	if err := r.setOnce(colTruth, r.answers.of(r.cell(colTruth)), &t.Truth, &lines.truth); err != nil {
		return err
	}
	return r.addRow(t, lines, Row{Member: r.member(), Answer: r.answers.of(r.cell(colAnswer)), Confidence: confidence})
}

// setOnce stores a property of a task, which any of its rows may give.
func (r *reader) setOnce(column, value string, stored *string, line *int) error {
	if *stored == "" {
		*stored, *line = value, r.line
	} else if value != "" && value != *stored {
		return r.at(column).refuse(CodeConflict, "correct one of the rows, or give different tasks different ids",
			"task %.60q has the %s %.60q here, but another in line %d", r.cell(colTask), column, r.cell(column), *line)
	}
	return nil
}

func (r *reader) addRow(t *Task, lines *taskLines, row Row) error {
	i := slices.IndexFunc(t.Rows, func(earlier Row) bool { return earlier.Member == row.Member })
	switch {
	case i >= 0 && t.Rows[i].Answer == row.Answer && sameConfidence(t.Rows[i].Confidence, row.Confidence):
		r.repeats++
	case i >= 0:
		return r.at(colAgent).refuse(CodeConflict, "keep one of the rows, or give each run of an agent its own name",
			"agent %.60q has a different row for task %.60q in line %d", r.cell(colAgent), t.ID, lines.rows[i])
	case len(t.Rows) == deliberatic.MaxParticipants:
		return r.at(colAgent).refuse(CodeTooLarge, "keep fewer agents for each task", "task %.60q has more than %d agents", t.ID, deliberatic.MaxParticipants)
	default:
		t.Rows, lines.rows = append(t.Rows, row), append(lines.rows, r.line)
	}
	return nil
}

func sameConfidence(a, b *float64) bool { return a == b || a != nil && b != nil && *a == *b }

func (r *reader) member() int {
	name := r.cell(colAgent)
	i, ok := r.members[name]
	if !ok {
		i = len(r.data.Members)
		r.members[name], r.data.Members = i, append(r.data.Members, name)
	}
	return i
}

// spellings caches the spelling key of each text.
type spellings map[string]string

// of returns a text's key. It is empty only if the text is.
func (s spellings) of(text string) string {
	key, ok := s[text]
	if !ok {
		key = cmp.Or(spelling.Key(text), text)
		s[text] = key
	}
	return key
}

var (
	decimalNumber = lazyregexp.New(`^\+?(\d+[.,]?\d*|[.,]\d+)([eE][-+]?\d+)?$`)
	// placeholder matches what spreadsheets, R, pandas and SQL write for a missing value.
	placeholder = lazyregexp.New(`(?i)^(na|n/a|#n/a|nan|null|none|[-–—?])$`)
)

// confidence parses the current row's confidence; nil if it states none.
func (r *reader) confidence() (*float64, error) {
	const fix = "write a number from 0 to 1 such as 0.8, or a percentage such as 80%, or leave the cell empty"
	text := r.cell(colConfidence)
	if text == "" || placeholder.MatchString(text) {
		return nil, nil
	}
	number, percent := strings.CutSuffix(width.Narrow.String(text), "%")
	number = strings.TrimSpace(number)
	value, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
	if percent || r.percent {
		value /= 100
	}
	switch {
	case err != nil || !decimalNumber.MatchString(number):
		return nil, r.at(colConfidence).refuse(CodeValue, fix, "%.60q is not a number from 0 to 1", text)
	case value > 1 && (percent || r.percent):
		return nil, r.at(colConfidence).refuse(CodeValue, fix, "%.60q is more than 100%%", text)
	case value > 1:
		return nil, r.at(colConfidence).refuse(CodeValue, `if the column holds percentages, name it "confidence %"; otherwise scale it to the range 0 to 1`,
			"%.60q is more than 1, and its scale is unknown", text)
	}
	return &value, nil
}

func (r *reader) finish() (*Dataset, error) {
	d := r.data
	if len(d.Tasks) == 0 {
		return nil, r.row().refuse(CodeNoTruth, "add one row for each task and agent", "no rows follow the header")
	}
	d.inferOptions()
	if r.repeats > 0 {
		d.Notes = append(d.Notes, fmt.Sprintf("rows that repeat an earlier row are ignored: %d", r.repeats))
	}
	for _, text := range slices.Sorted(maps.Keys(r.answers)) {
		if placeholder.MatchString(text) {
			d.Notes = append(d.Notes, fmt.Sprintf("%q counts as an answer; leave the cell empty if the answer or truth is missing", text))
		}
	}
	seen := map[string]string{}
	for _, name := range d.Members {
		key := spelling.Key(name)
		if other, ok := seen[key]; ok {
			d.Notes = append(d.Notes, fmt.Sprintf("%.60q and %.60q count as different agents", other, name))
		}
		seen[key] = name
	}
	return &d, nil
}
