package api

import (
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxValues = 20_000
	maxLevels = canon.MaxDepth + 8 // a body in its envelope
)

// CheckShape refuses with too_large a JSON text of more than about 20,000 values or 72
// levels. It is for doors that decode into maps: there a megabyte of tiny objects takes
// sixty, and some decoders read a value again at each level. It does not check the syntax.
func CheckShape(text []byte) *machine.Refusal {
	values, levels, quoted := 0, 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ',':
			values++
		case c == '[' || c == '{':
			values, levels = values+1, levels+1
		case c == ']' || c == '}':
			levels--
		}
		if values > maxValues || levels > maxLevels {
			return machine.Refuse(string(canon.TooLarge), "send less at once, or put large data into a string", "the body has more than %d JSON values or %d levels", maxValues, maxLevels)
		}
	}
	return nil
}
