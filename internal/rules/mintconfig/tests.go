package mintconfig

import (
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Case is a tool call that a minted server must refuse.
type Case struct {
	Tool      string `json:"tool"`
	Arguments string `json:"arguments_json"` // a JSON object, as text
}

// MaxCases bounds a tests file.
const MaxCases = 200

// ParseTests reads a tests file, {"cases": [{"tool", "arguments_json"}]}.
func ParseTests(text []byte) ([]Case, []Problem) {
	var file struct {
		Cases []Case `json:"cases"`
	}
	if problems := decode(text, &file); problems != nil {
		return nil, problems
	}
	var r report
	if !r.unless(len(file.Cases) >= 1 && len(file.Cases) <= MaxCases, "cases", "must list 1 to %d calls that the server must refuse", MaxCases) {
		return nil, r
	}
	for i, c := range file.Cases {
		at := "cases." + strconv.Itoa(i)
		r.unless(isLine(c.Tool, 1, 128), at+".tool", "must name a tool in 1 to 128 characters")
		arguments, err := canon.Canonicalize([]byte(c.Arguments))
		r.unless(err == nil && arguments[0] == '{', at+".arguments_json", `must be a string that holds a JSON object, such as "{}"`)
	}
	return file.Cases, r
}
