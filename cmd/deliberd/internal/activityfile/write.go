// Package activityfile writes and verifies exports of the activity log. The console writes the same
// formats, which docs/reference/activity.md describes.
package activityfile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/activity"
)

// Format is the version of the JSON lines.
const Format = 1

// The kinds of line that are no items.
const (
	kindHeader = "export"
	kindProof  = "proof"
	kindEnd    = "end"
)

type header struct {
	Kind    string          `json:"kind"`
	Format  int             `json:"format"`
	Cluster string          `json:"cluster"`
	Filter  activity.Filter `json:"filter"`
}

type proofLine struct {
	Kind string `json:"kind"`
	activity.Proven
}

type endLine struct {
	Kind  string `json:"kind"`
	Items int    `json:"items"`
}

// Begins reports whether a file begins as an export does, in either format.
func Begins(file io.Reader) bool {
	start, _ := bufio.NewReader(decoded(file)).Peek(4096) // a file may be shorter
	first, _, _ := bytes.Cut(start, []byte("\n"))
	var h header
	unquoted := strings.ReplaceAll(string(first), `"`, "")
	return json.Unmarshal(first, &h) == nil && h.Kind == kindHeader || strings.HasPrefix(unquoted, strings.Join(columns, ","))
}

// Page is a response of log.activity, with its items as the node has written them.
type Page struct {
	activity.Page
	Items []json.RawMessage `json:"items"`
}

// Writer writes an export page by page. The file is whole only after [Writer.End].
type Writer struct {
	buffer *bufio.Writer
	lines  *json.Encoder
	table  *bufio.Writer // nil: there is none
	items  int
	index  uint64 // of the last item
}

// NewWriter begins the JSON lines, and the CSV table unless that is nil. Unlike the console's download, the table has
// no byte order mark, which scripts would read as part of the first column's name.
func NewWriter(lines, table io.Writer, cluster string, filter activity.Filter) (*Writer, error) {
	w := &Writer{buffer: bufio.NewWriter(lines)}
	w.lines = json.NewEncoder(w.buffer)
	w.lines.SetEscapeHTML(false)
	err := w.lines.Encode(header{kindHeader, Format, cluster, filter})
	if table != nil && err == nil {
		w.table = bufio.NewWriter(table)
		err = writeRow(w.table, columns)
	}
	return w, err
}

// Add writes a page that has proofs. An event whose items began on the previous page keeps its one proof.
func (w *Writer) Add(page Page) error {
	proofs := map[uint64]activity.Proven{}
	for _, p := range page.Proofs {
		proofs[p.Index] = p
	}
	for _, text := range page.Items {
		var item activity.Item
		if err := json.Unmarshal(text, &item); err != nil {
			return fmt.Errorf("read an item: %w", err)
		}
		if w.items == 0 || item.Index != w.index {
			p, proven := proofs[item.Index]
			if !proven {
				return fmt.Errorf("the node has sent no proof of event %d", item.Index)
			}
			if err := w.lines.Encode(proofLine{kindProof, p}); err != nil {
				return err
			}
		}
		if err := w.add(item, text); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) add(item activity.Item, text json.RawMessage) error {
	w.items, w.index = w.items+1, item.Index
	if err := w.lines.Encode(text); err != nil || w.table == nil {
		return err
	}
	return writeRow(w.table, cells(item))
}

// End writes the last line, and returns the number of items.
func (w *Writer) End() (items int, err error) {
	err = errors.Join(w.lines.Encode(endLine{kindEnd, w.items}), w.buffer.Flush())
	if w.table != nil && err == nil {
		err = w.table.Flush()
	}
	return w.items, err
}
