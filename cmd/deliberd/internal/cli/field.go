package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"sync"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/field"
)

// CodeNoField is the error of a command that has run, and whose result lacks the path in --field.
const CodeNoField = "no_field"

// selection is the flag --field, and what it has found in the results so far.
type selection struct {
	path       field.Path // nil without the flag
	textErrors bool       // --json was not given as well

	mu      sync.Mutex // some commands print from several goroutines
	found   bool
	first   json.RawMessage // the first result that lacks the field
	missing *field.Missing  // in that result
}

func (s *selection) Type() string   { return "string" }
func (s *selection) String() string { return s.path.String() }

func (s *selection) Set(text string) (err error) {
	s.path, err = field.Parse(text)
	return err
}

// FieldFlag declares --field. Its path is parsed with the flags, so a malformed one runs nothing.
func (a *App) FieldFlag(f *pflag.FlagSet) {
	f.Var(&a.field, "field", "print one value of the JSON result, such as action_id or items.0.subject")
}

// beginSelection makes a command produce the JSON that --field selects from.
func (a *App) beginSelection() {
	if a.field.path != nil && !a.JSON {
		a.JSON, a.field.textErrors = true, true
	}
}

// JSONErrors reports whether standard error is reserved for errors as JSON. With --field
// alone it is not: a person reads it, while a script reads the value.
func (a *App) JSONErrors() bool { return a.JSON && !a.field.textErrors }

// printField prints the selected value of one result. A result without it is no error yet,
// because it may be one line of a stream: see [App.EndSelection].
func (a *App) printField(result json.RawMessage) error {
	s := &a.field
	s.mu.Lock()
	defer s.mu.Unlock()
	value, missing := s.path.In(result)
	if missing != nil {
		if s.first == nil {
			s.first, s.missing = result, missing
		}
		return nil
	}
	s.found = true
	text := string(value)
	if value[0] == '"' {
		if err := json.Unmarshal(value, &text); err != nil {
			return fmt.Errorf("decode field %s: %w", s.path, err)
		}
	}
	if IsTerminal(a.Out) {
		text = Visible(text)
	}
	_, err := fmt.Fprintln(a.Out, text)
	return err
}

// EndSelection returns an error if the command has printed results, and none had the field.
// The command may have changed something, so the error holds the result.
func (a *App) EndSelection() error {
	s := &a.field
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.found || s.first == nil {
		return nil
	}
	return &client.Error{
		Code:    CodeNoField,
		Message: fmt.Sprintf("the command has run, but its result has no field %s: %v", s.path, s.missing),
		Fix:     "take the value from the result in this error; running the command again repeats what it did",
		Data:    map[string]any{"fields": append([]string{}, s.missing.Fields...), "result": s.first},
	}
}

// ExportJSON is [App.Export] for one JSON document, or one on each line, to which --field applies.
func (a *App) ExportJSON(write func(io.Writer) error) error {
	if a.field.path == nil {
		return write(a.Export())
	}
	var text bytes.Buffer
	if err := write(&text); err != nil {
		return err
	}
	for documents := json.NewDecoder(&text); documents.More(); {
		var document json.RawMessage
		if err := documents.Decode(&document); err != nil {
			return fmt.Errorf("read the exported JSON: %w", err)
		}
		if err := a.Show(document, nil); err != nil {
			return err
		}
	}
	return nil
}

// ExportDocument is [App.ExportJSON] for a document that is already encoded.
func (a *App) ExportDocument(text []byte) error {
	return a.ExportJSON(func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
}
