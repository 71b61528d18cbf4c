package tasks

import (
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// readParams decodes parameters in any spelling that ProtoJSON allows. Unknown members
// are ignored, as A2A asks.
func readParams(params []byte, v any) error {
	if len(params) == 0 || canon.DecodeChecked(params, v) == nil {
		return nil
	}
	err := json.Unmarshal(respell(nil, "params", params, 4), v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return malformed("see the A2A specification for its type", "%.100s must not be a JSON %.40s", strings.TrimSuffix("params."+wrong.Field, "."), wrong.Value)
	}
	if err != nil {
		return malformed("write times in RFC 3339 and bytes in base64", "the parameters cannot be read")
	}
	return nil
}

// enums are the names of each enum field's values, by number.
var enums = map[string][]State{
	"status": {"", Submitted, Working, Completed, Failed, Canceled, InputRequired, Rejected, AuthRequired},
	"role":   {"", RoleUser, RoleAgent},
}

// respell appends a field's value in the usual spelling: names in camelCase, enums by name,
// integers as plain numbers, and bytes in padded standard base64. Callers' own data stay as written.
func respell(out []byte, field string, value json.RawMessage, depth int) []byte {
	switch field {
	case "params", "message", "configuration", "taskPushNotificationConfig":
		return respellObject(out, value, depth)
	case "parts":
		var parts []json.RawMessage
		if json.Unmarshal(value, &parts) != nil || len(parts) == 0 {
			break
		}
		for i, part := range parts {
			out = respellObject(append(out, "[,"[min(i, 1)]), part, depth)
		}
		return append(out, ']')
	case "status", "role":
		if n, ok := integer(value); ok && n >= 0 && n < len(enums[field]) {
			return canon.AppendText(out, string(enums[field][n]))
		}
	case "pageSize", "historyLength":
		if n, ok := integer(value); ok {
			return strconv.AppendInt(out, int64(n), 10)
		}
	case "raw":
		var text string
		if value[0] == '"' && json.Unmarshal(value, &text) == nil {
			return canon.AppendText(out, strings.NewReplacer("-", "+", "_", "/").Replace(text)+"==="[:-len(text)&3])
		}
	}
	return append(out, value...)
}

func respellObject(out []byte, text json.RawMessage, depth int) []byte {
	var given map[string]json.RawMessage
	if depth == 0 || json.Unmarshal(text, &given) != nil || len(given) == 0 {
		return append(out, text...)
	}
	before := byte('{')
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if camel := camelCase(name); camel == name || given[camel] == nil {
			out = respell(append(canon.AppendText(append(out, before), camel), ':'), camel, given[name], depth-1)
			before = ','
		}
	}
	return append(out, '}')
}

func camelCase(name string) string {
	words := strings.Split(name, "_")
	for i, word := range words {
		if i > 0 && word != "" {
			words[i] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	return strings.Join(words, "")
}

// integer reads an int32 from a number, such as 5, 5.0 or 5e0, or from a string that holds one.
func integer(value json.RawMessage) (int, bool) {
	var number json.Number
	if json.Unmarshal(value, &number) != nil {
		return 0, false
	}
	f, err := number.Float64()
	return int(f), err == nil && f == math.Trunc(f) && math.Abs(f) <= math.MaxInt32
}
