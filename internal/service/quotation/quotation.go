// Package quotation looks for quoted texts in documents. Checkers and verifiers must agree on every finding, so all
// of them use this package, and its rule never changes.
package quotation

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Document is a file that is ready to be searched.
type Document struct {
	deliberatic.Document
	readings []string // without white space
}

// NewDocument takes a file's bytes. One that is no valid text, such as a diff with a line in Latin-1, is searched as it is.
func NewDocument(name string, raw []byte) Document {
	sum := sha256.Sum256(raw)
	if file, err := input.Decode(name, raw); err == nil {
		raw = file.Text
	}
	named := deliberatic.Document{Name: name, SHA256: hex.EncodeToString(sum[:])}
	text := string(raw)
	readings := []string{compact(text)}
	if strings.Contains("\n"+text, "\n@@") { // every hunk of a unified diff begins so
		readings = append(readings, side(text, "+", "-"), side(text, "-", "+"))
	}
	return Document{named, readings}
}

// side reads a text as a diff, and returns the code before or after the change.
func side(text, own, other string) string {
	var code strings.Builder
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, other) {
			code.WriteString(compact(strings.TrimPrefix(line, own)))
		}
	}
	return code.String()
}

// Has reports whether the document contains a text, apart from white space. A diff also contains its old and its new code.
func (d Document) Has(text string) bool {
	text = compact(text)
	return text != "" && slices.ContainsFunc(d.readings, func(reading string) bool { return strings.Contains(reading, text) })
}

func compact(text string) string { return strings.Join(strings.Fields(text), "") }

// Check looks for a quotation in the document with its hash. ok is false if that is not among the documents.
func Check(q deliberatic.Quotation, documents []Document) (_ deliberatic.Finding, ok bool) {
	for _, d := range documents {
		if d.SHA256 == q.Document.SHA256 {
			return q.Finding(d.Has(q.Text)), true
		}
	}
	return deliberatic.Finding{}, false
}
