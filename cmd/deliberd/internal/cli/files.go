package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"syscall"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// maxInput is the longest file that the offline checks read.
const maxInput = 64 << 20

// Source reads the files and @FILE values that a command line names.
func (a *App) Source() input.Source { return input.Source{Stdin: a.In} }

// ReadInput reads a file to check, or standard input for -.
func (a *App) ReadInput(path string) (input.File, error) {
	f, err := a.Source().File(path, maxInput)
	return f, input.Refusal(machine.CodeMalformed, err)
}

// ReadWith reads a JSON file that deliberd wrote. A refusal gets the file's name,
// and the position of a syntax error.
func ReadWith[T any](from input.Source, path string, parse func([]byte) (T, error)) (v T, err error) {
	f, err := from.File(path, maxInput)
	if err != nil {
		return v, input.Refusal(machine.CodeMalformed, err)
	}
	return ParseWith(f, parse)
}

func ParseWith[T any](f input.File, parse func([]byte) (T, error)) (T, error) {
	text := f.Unwrapped()
	v, err := parse(text)
	if r, ok := machine.IsRefusal(err); ok {
		if r.Message = f.Name + ": " + r.Message; !json.Valid(text) {
			r.Message = f.CheckJSON().Error()
		}
	}
	return v, err
}

// CheckExport passes check an exported round in the form in which it was signed.
// If that fails for a file that is not JSON, no node is to blame.
func (a *App) CheckExport(path string, check func(text []byte) error) error {
	f, err := a.ReadInput(path)
	if err != nil {
		return err
	}
	text := f.Canonical()
	if err = check(text); err == nil || json.Valid(text) || Describe(err).Code == "usage" {
		return err
	}
	e := a.DescribeTyped(err)
	e.Message, e.Fix = f.CheckJSON().Error()+"; "+e.Message, "the file was cut or edited: use the one that `deliberd evidence export` wrote"
	return e
}

// ReadCheckpoint reads a signed checkpoint.
func (a *App) ReadCheckpoint(path string) (string, error) {
	f, err := a.ReadInput(path)
	return f.Checkpoint(), err
}

// OpenLog opens a file of JSON lines. One that is too long for memory is read as it is.
func (a *App) OpenLog(path string) (io.ReadSeekCloser, error) {
	f, err := a.Source().File(path, maxInput)
	if errors.Is(err, input.ErrTooLong) && path != "-" {
		return os.Open(path)
	}
	return inMemory{bytes.NewReader(f.Lines())}, input.Refusal("damaged", err)
}

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

// TextValue is a flag's text as it is written, or from @FILE.
func (a *App) TextValue(flag, value string) (string, error) {
	f, err := a.Source().Value(flag, value)
	return string(f.Text), err
}

// TokenValue is an invitation as it is written, from @FILE, or from standard input for -.
func (a *App) TokenValue(name, value string) (string, error) {
	if value == "-" {
		value = "@-"
	}
	text, err := a.TextValue(name, value)
	return input.Token(text), err
}

// meantAsJSON matches text that only a mistake keeps from being a JSON object.
var meantAsJSON = lazyregexp.New(`(?s)^\{\s*["'“].*:.*\}$`)

// JSONValue takes JSON as it is written or from @FILE. With words, other text is a
// string, and so is a number that signing would spell differently, such as 3.10.
func (a *App) JSONValue(flag, value string, words bool) (json.RawMessage, error) {
	f, err := a.Source().Value(flag, value)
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
		return nil, Advise(f.CheckJSON(), `correct the JSON; if it is meant as text, write it as a JSON string`)
	case f.Name == flag && Exists(value):
		return nil, &UsageError{Message: flag + " is a file's name, not JSON", Fix: "to read the file, write @" + value}
	case f.Name == flag:
		return nil, Advise(f.CheckJSON(), `write it like '{"loan":17}', in single quotes, or name a file with @FILE`)
	}
	return nil, f.CheckJSON()
}

func Exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR)
}

func ReadGenesis(path string) (membership.Genesis, error) {
	return ReadWith(input.Source{}, path, membership.ParseGenesis)
}
