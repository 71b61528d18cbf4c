package eval

import (
	"fmt"

	"github.com/deliberd/deliberd/machine"
)

// Codes of the errors for a file that cannot be evaluated.
const (
	CodeEncoding = "csv_encoding"
	CodeSyntax   = "csv_syntax"
	CodeHeader   = "csv_header"
	CodeValue    = "csv_value"
	CodeConflict = "csv_conflict"
	CodeNoTruth  = "csv_no_truth"
	CodeTooLarge = "csv_too_large"
)

// place locates a line or a cell. Lines and columns count from 1.
type place struct {
	file   string
	line   int
	column int    // 0 for a whole line
	name   string // of the column, if known
}

func (p place) refuse(code, fix, format string, args ...any) error {
	where := fmt.Sprintf("%s, line %d", p.file, p.line)
	if p.column > 0 {
		where += fmt.Sprintf(", column %d", p.column)
	}
	if p.name != "" {
		where += " (" + p.name + ")"
	}
	r := machine.Refuse(code, fix, "%s: %s", where, fmt.Sprintf(format, args...)).With("file", p.file).With("line", p.line)
	if p.column > 0 {
		r = r.With("column", p.column)
	}
	return r
}
