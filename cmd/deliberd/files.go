package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"regexp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// maxInput is the longest file that the offline checks read.
const maxInput = 64 << 20

// source reads the files and @FILE values that a command line names.
func (a *app) source() input.Source { return input.Source{Stdin: a.in} }

// readInput reads a file to check, or standard input for -.
func (a *app) readInput(path string) (input.File, error) {
	f, err := a.source().File(path, maxInput)
	return f, input.Refusal(machine.CodeMalformed, err)
}

// readWith reads a JSON file that deliberd wrote. A refusal gets the file's name,
// and the position of a syntax error.
func readWith[T any](from input.Source, path string, parse func([]byte) (T, error)) (v T, err error) {
	f, err := from.File(path, maxInput)
	if err != nil {
		return v, input.Refusal(machine.CodeMalformed, err)
	}
	return parseWith(f, parse)
}

func parseWith[T any](f input.File, parse func([]byte) (T, error)) (T, error) {
	text := f.Unwrapped()
	v, err := parse(text)
	if r, ok := machine.IsRefusal(err); ok {
		if r.Message = f.Name + ": " + r.Message; !json.Valid(text) {
			r.Message = f.CheckJSON().Error()
		}
	}
	return v, err
}

// checkExport passes check an exported round in the form in which it was signed.
// If that fails for a file that is not JSON, no node is to blame.
func (a *app) checkExport(path string, check func(text []byte) error) error {
	f, err := a.readInput(path)
	if err != nil {
		return err
	}
	text := f.Canonical()
	if err = check(text); err == nil || json.Valid(text) || describe(err).Code == "usage" {
		return err
	}
	e := describe(err)
	e.Message, e.Fix = f.CheckJSON().Error()+"; "+e.Message, "the file was cut or edited: use the one that `deliberd evidence export` wrote"
	return e
}

// readCheckpoint reads a signed checkpoint.
func (a *app) readCheckpoint(path string) (string, error) {
	f, err := a.readInput(path)
	return f.Checkpoint(), err
}

// openLog opens a file of JSON lines. One that is too long for memory is read as it is.
func (a *app) openLog(path string) (io.ReadSeekCloser, error) {
	f, err := a.source().File(path, maxInput)
	if errors.Is(err, input.ErrTooLong) && path != "-" {
		return os.Open(path)
	}
	return inMemory{bytes.NewReader(f.Lines())}, input.Refusal("damaged", err)
}

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

// textValue is a flag's text as it is written, or from @FILE.
func (a *app) textValue(flag, value string) (string, error) {
	f, err := a.source().Value(flag, value)
	return string(f.Text), err
}

// tokenValue is an invitation as it is written, from @FILE, or from standard input for -.
func (a *app) tokenValue(name, value string) (string, error) {
	if value == "-" {
		value = "@-"
	}
	text, err := a.textValue(name, value)
	return input.Token(text), err
}

// meantAsJSON matches text that only a mistake keeps from being a JSON object.
var meantAsJSON = regexp.MustCompile(`(?s)^\{\s*["'“].*:.*\}$`)

// jsonValue takes JSON as it is written or from @FILE. With words, other text is a
// string, and so is a number that signing would spell differently, such as 3.10.
func (a *app) jsonValue(flag, value string, words bool) (json.RawMessage, error) {
	f, err := a.source().Value(flag, value)
	if err != nil {
		return nil, err
	}
	raw := bytes.TrimSpace(f.Text)
	valid := json.Valid(raw)
	isNumber := valid && (raw[0] == '-' || raw[0] >= '0' && raw[0] <= '9')
	switch {
	case words && (!valid && !meantAsJSON.Match(raw) || isNumber && canon.CheckCanonical(raw) != nil):
		return json.Marshal(string(f.Text))
	case valid:
		return raw, f.Locate(canon.Check(f.Text))
	case words:
		return nil, advise(f.CheckJSON(), `correct the JSON; if it is meant as text, write it as a JSON string`)
	case f.Name == flag:
		return nil, advise(f.CheckJSON(), `write it like '{"loan":17}', in single quotes, or name a file with @FILE`)
	}
	return nil, f.CheckJSON()
}
