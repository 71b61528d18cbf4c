// Package quotation looks for quoted texts in documents. Checkers and verifiers must agree on every finding, so all
// of them use this package, and its rule never changes.
package quotation

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Document is a file that is ready to be searched.
type Document struct {
	deliberatic.Document
	text string // without white space
	code string // also without the signs that begin the lines of a diff
}

var diffSigns = strings.NewReplacer("\n+", "\n", "\n-", "\n")

// NewDocument takes a file's bytes. One that is no valid text, such as a diff with a line in Latin-1, is searched as it is.
func NewDocument(name string, raw []byte) Document {
	sum := sha256.Sum256(raw)
	if file, err := input.Decode(name, raw); err == nil {
		raw = file.Text
	}
	named := deliberatic.Document{Name: name, SHA256: hex.EncodeToString(sum[:])}
	return Document{named, compact(string(raw)), compact(diffSigns.Replace(string(raw)))}
}

// Has reports whether the document contains a text, apart from white space. Lines of a diff may be quoted without their signs.
func (d Document) Has(text string) bool {
	text = compact(text)
	return text != "" && (strings.Contains(d.text, text) || strings.Contains(d.code, text))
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
