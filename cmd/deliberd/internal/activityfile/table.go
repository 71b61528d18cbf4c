package activityfile

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/spreadsheet"
	"github.com/deliberd/deliberd/internal/rules/activity"
)

// maxRow bounds a row, which quotes can spread over any number of lines.
const maxRow = 4 << 20

var columns = strings.Split("time,kind,owner,actor,project,run,agent,tool,title,rule,result,by,passkeys,against,subject,index,row", ",")

// cells is an item's row in the CSV table.
func cells(it activity.Item) []string {
	call, place := cmp.Or(it.Call, &activity.Row{}), ""
	if it.Row > 0 {
		place = strconv.Itoa(it.Row)
	}
	result := it.Result
	if it.Hearsay() {
		result = "reported " + result
	}
	return asText([]string{
		time.UnixMilli(int64(it.TimeMS)).UTC().Format("2006-01-02T15:04:05.000Z"), it.Kind, it.Owner, it.Actor,
		it.Project, it.Run, call.Agent, call.Tool, it.Title, cmp.Or(it.Rule, call.Rule), result,
		strings.Join(it.By, " "), strings.Join(it.Passkeys, " "), strings.Join(it.Against, " "),
		cmp.Or(call.Subject, it.Subject), strconv.FormatUint(it.Index, 10), place,
	})
}

func writeRow(w io.Writer, row []string) error {
	_, err := io.WriteString(w, spreadsheet.Row(row))
	return err
}

// asText keeps a spreadsheet from reading any cell as a formula.
func asText(row []string) []string {
	for i, cell := range row {
		row[i] = spreadsheet.Guard(cell)
	}
	return row
}

// table has the hashes of the proven rows that a CSV file has yet to show.
type table map[[sha256.Size]byte]bool

// hashOf is the same for a row whose line ends or leading apostrophes a program has changed.
func hashOf(row []string) [sha256.Size]byte {
	var text []byte
	for _, cell := range asText(slices.Clone(row)) {
		lines := strings.FieldsFunc(cell, func(r rune) bool { return r == '\r' || r == '\n' })
		text = fmt.Appendf(text, "%q", lines)
	}
	return sha256.Sum256(text)
}

// check reads a CSV file that must have exactly the table's rows, in any order.
func (t table) check(file io.Reader) error {
	left := &io.LimitedReader{R: lineFeeds{decoded(decoded(file))}, N: maxRow} // a converter may add its own mark
	text := bufio.NewReader(left)
	r := csv.NewReader(text)
	if start, _ := text.Peek(len(`"time";`)); bytes.ContainsRune(start, ';') { // as some languages' spreadsheets save it
		r.Comma = ';'
	}
	if head, err := r.Read(); err != nil || !slices.Equal(head, columns) {
		return malformed("the table does not begin with the columns %s", strings.Join(columns, ","))
	}
	for n := 2; ; n++ {
		left.N = maxRow
		row, err := r.Read()
		switch {
		case left.N == 0:
			return malformed("row %d of the table is longer than %d bytes", n, maxRow)
		case err == io.EOF && len(t) > 0:
			return altered("the table lacks %d of the proven items", len(t))
		case err == io.EOF:
			return nil
		case strings.Join(row, "") == "" && (err == nil || errors.Is(err, csv.ErrFieldCount)):
			continue // spreadsheets save rows of empty cells
		case err != nil:
			return malformed("row %d of the table cannot be read: %v", n, cause(err))
		case !t[hashOf(row)]:
			return altered("row %d of the table is changed, invented or repeated", n)
		}
		delete(t, hashOf(row))
	}
}

// cause drops the line number of a CSV error, which counts CR and LF as two.
func cause(err error) error {
	if e, ok := err.(*csv.ParseError); ok {
		return e.Err
	}
	return err
}

// lineFeeds reads each CR as LF. A CSV reader skips the empty lines that CRLF then gives.
type lineFeeds struct{ io.Reader }

func (l lineFeeds) Read(p []byte) (int, error) {
	n, err := l.Reader.Read(p)
	for i, b := range p[:n] {
		if b == '\r' {
			p[i] = '\n'
		}
	}
	return n, err
}
