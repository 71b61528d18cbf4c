package input

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"reflect"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const correctJSON = "correct the JSON at that position"

// CheckJSON checks that the text is one JSON value.
func (f File) CheckJSON() error {
	if json.Valid(f.Text) {
		return nil
	}
	// The extra space tells an early end from a fault in the last byte.
	var syntax *json.SyntaxError
	if err := json.Unmarshal(append(bytes.Clone(f.Text), ' '), new(json.RawMessage)); !errors.As(err, &syntax) {
		return &Error{Name: f.Name, Cause: "not valid JSON", Fix: correctJSON, Err: err}
	}
	at, cause := jsonFault(f.Text, int(syntax.Offset)-1, syntax.Error())
	return f.At(at, correctJSON, "not valid JSON: %s", cause)
}

// jsonFault names the usual mistake behind a syntax error at an offset.
func jsonFault(text []byte, at int, message string) (int, string) {
	before := bytes.TrimRight(text[:min(at, len(text))], " \t\r\n")
	if at >= len(text) {
		if len(before) == 0 {
			return 0, "there is no value"
		}
		return len(before), "the text ends too early; a quote or bracket is not closed"
	}
	r, _ := utf8.DecodeRune(text[at:])
	has := func(part string) bool { return strings.Contains(message, part) }
	switch {
	case has("exceeded max depth"):
		return at, "the values are nested too deeply"
	case has("in string escape"), has("hexadecimal character escape"):
		return bytes.LastIndexByte(before, '\\'), `a backslash that begins no escape; write \\ for a backslash`
	case has("in string"):
		return at, `a line break or control character in a string; close the quote, or write \n or \t`
	case (r == '}' || r == ']') && bytes.HasSuffix(before, []byte(",")):
		return len(before) - 1, "a comma before " + string(r)
	case r == '/' || r == '#':
		return at, "a comment, which JSON does not allow"
	case r == '`':
		return at, "a backtick; remove the code fence around the JSON"
	case strings.ContainsRune("'‘’“”„", r):
		return at, `the quotation mark ` + string(r) + `; JSON needs straight double quotes (")`
	case r == '\u00a0':
		return at, "a non-breaking space"
	case has("after top-level value"):
		return at, "more text after the value"
	case has("beginning of object key"):
		return at, "a field name needs double quotes"
	case has("after object key:value pair"), has("after array element"):
		if r >= '0' && r <= '9' && text[at-1] == '0' {
			return at - 1, "a number with a leading zero"
		}
		return at, "a comma or closing bracket is missing before this"
	case has("after object key"):
		return at, "a colon is missing after the field name"
	case has("in literal"), has("beginning of value") && !strings.ContainsRune(",:]}", r):
		word := len(bytes.TrimRight(text[:at], "abcdefghijklmnopqrstuvwxyz"))
		return word, "not a value: a string needs double quotes, and true, false and null are lower case"
	case has("beginning of value"):
		return at, "a value is missing"
	}
	return at, message
}

// JSON decodes the text into v. Unknown and repeated fields are errors, and so is a null in place
// of a number or a boolean, unless unused says of its path, such as a[0].b, that v does not need it.
func (f File) JSON(v any, unused ...func(path string) bool) error {
	if err := cmp.Or(f.CheckJSON(), f.Locate(canon.CheckAnySize(f.Text))); err != nil {
		return err
	}
	err := canon.DecodeChecked(f.Text, v)
	if strict := (*canon.Error)(nil); errors.As(err, &strict) && strict.Code == canon.WrongType {
		if canon.DecodeChecked(f.Canonical(), v) == nil { // a whole number written as 100.0
			err = nil
		} else {
			err = cmp.Or(json.Unmarshal(f.Text, v), err) // it names the type
		}
	}
	if err != nil {
		return f.Locate(err)
	}
	canon.EachNull(f.Text, reflect.TypeOf(v), func(offset int, path string, t reflect.Type) {
		if err == nil && needsValue(t) && (unused == nil || !unused[0](path)) {
			err = f.At(offset, fillNull, "%s must be %s, not null", path, kindOf(t))
		}
	})
	return err
}

const fillNull = "write the value, or remove the field if it is optional"

// needsValue reports whether a null would silently become 0 or false.
func needsValue(t reflect.Type) bool { return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64 }

var quotedName = lazyregexp.New(`"(?:[^"\\]|\\.)*"`)

// Locate turns an error of package canon or encoding/json about the text into an
// [*Error] with a position. It returns other errors as they are.
func (f File) Locate(err error) error {
	var strict *canon.Error
	var typed *json.UnmarshalTypeError
	var e *Error
	switch {
	case errors.As(err, &strict):
		at := strict.Offset
		if name := quotedName.FindString(strict.Detail); at < 0 && name != "" {
			at = f.field(name)
		}
		if e = f.At(at, correctJSON, "%s", strict.Detail); at < 0 {
			e.Line, e.Column, e.Fix = 0, 0, "correct the JSON"
		}
	case errors.As(err, &typed):
		e = f.At(int(typed.Offset)-1, correctJSON, "%s must be %s, not a JSON %s", "the value"+prefixed(" of ", typed.Field), kindOf(typed.Type), typed.Value)
	case errors.As(err, new(*json.SyntaxError)) && !json.Valid(f.Text):
		return f.CheckJSON()
	default:
		return err
	}
	e.Err = err
	return e
}

// field is the offset of the only field with a quoted name, or -1.
func (f File) field(name string) int {
	name = `"` + strings.TrimPrefix(name[strings.LastIndexByte(name, '.')+1:], `"`)
	found := regexp.MustCompile(regexp.QuoteMeta(name)+`\s*:`).FindAllIndex(f.Text, 2)
	if len(found) != 1 {
		return -1
	}
	return found[0][0]
}

func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}
