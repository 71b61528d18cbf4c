package mutate

// A family's README records the last result of each mutant in a table. A full run takes hours, so a row stays until
// its mutant runs again or gets another header.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const tableHead = "| Group | Mutant | Fault | Check | Result |\n|---|---|---|---|---|\n"

var wholeTable = regexp.MustCompile(regexp.QuoteMeta(tableHead) + `(\|.*\n)*`)

// cells is the start of a mutant's row, which no run changes.
func (m Mutant) cells() string {
	group, check := filepath.Base(filepath.Dir(m.File)), strings.Join(m.Check, " ")
	return fmt.Sprintf("| %s | `%s` | %s | %s | ", group, m.Name, cell(m.Fault), cell(check))
}

func cell(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return strings.ReplaceAll(line, "|", `\|`)
}

func (t *Trial) row() string { return t.cells() + cell(t.outcome()) + " |\n" }

// rowIn returns the mutant's first row in a text, or "" if it has none.
func (m Mutant) rowIn(text string) string {
	cells := m.cells()
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, cells) {
			return line
		}
	}
	return ""
}

// Table shows trials in Markdown.
func Table(trials []*Trial) string {
	table := tableHead
	for _, t := range trials {
		table += t.row()
	}
	return table
}

// UpdatePage enters trials in a page's table of all mutants. It creates the page or the table if necessary.
func UpdatePage(file string, all []Mutant, trials []*Trial) error {
	page, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(file, []byte(updated(string(page), all, trials)), 0o644)
}

func updated(page string, all []Mutant, trials []*Trial) string {
	rows, table := page, tableHead
	for _, t := range trials {
		if !errors.Is(t.Err, ErrSkipped) {
			rows = t.row() + rows
		}
	}
	for _, m := range all {
		table += m.rowIn(rows)
	}
	if !wholeTable.MatchString(page) {
		return page + table
	}
	return wholeTable.ReplaceAllLiteralString(page, table)
}
