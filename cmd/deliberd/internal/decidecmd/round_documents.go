package decidecmd

// A round knows its documents only by their hashes. The opener, the checker and a verifier each read their own copy.

import (
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/quotation"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const maxDocument = 64 << 20 // bytes

// readDocuments names each file without its directory, unless an earlier one has that name.
func (a *app) readDocuments(paths []string) (documents []quotation.Document, _ error) {
	for _, path := range paths {
		raw, err := a.documentBytes(path)
		if err != nil {
			return nil, &input.Error{Cause: "cannot read the document: " + err.Error(), Fix: "name a file that you can read", Err: err}
		}
		if len(raw) > maxDocument {
			return nil, cli.Usage("the document %s is longer than %s", path, cli.Size(maxDocument))
		}
		name := filepath.Base(path)
		if slices.ContainsFunc(documents, func(d quotation.Document) bool { return d.Name == name }) {
			name = filepath.ToSlash(filepath.Dir(path)) + "/" + name
		}
		documents = append(documents, quotation.NewDocument(name, raw))
	}
	return documents, nil
}

// documentBytes decodes nothing, because the hash is that of the bytes.
func (a *app) documentBytes(path string) ([]byte, error) {
	from := a.In
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		from = file
	}
	return io.ReadAll(io.LimitReader(from, maxDocument+1))
}

// quotationsOf lists a round's quotations, after refusing any file that is none of its documents.
func quotationsOf(r *deliberatic.Round, arguments []deliberatic.ArgumentRecord, files []quotation.Document) ([]deliberatic.Quotation, error) {
	for _, file := range files {
		if !slices.ContainsFunc(r.Documents, func(d deliberatic.Document) bool { return d.SHA256 == file.SHA256 }) {
			return nil, machine.Refuse(deliberatic.CodeUnknownDocument,
				"give the file that the round was opened with, byte for byte; line endings count",
				"%s has the SHA-256 %s, and round %s names no such document", file.Name, file.SHA256, r.ID).
				With("documents", r.Documents)
		}
	}
	var all []deliberatic.Quotation
	for _, a := range arguments {
		all = append(all, r.Quotations(&a.Argument)...)
	}
	return all, nil
}
