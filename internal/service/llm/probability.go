package llm

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
)

var share = lazyregexp.New(`^(\d+(?:[.,]\d+)?|\.\d+)\s*(%|(?i:per ?cent))?$`)

// Probability reads a JSON value as a number from 0 to 1: 0.8, "0.8", "0,8" or "80%".
// A bare 80 could be on any scale, and fails with unreadable_reply like all else.
func Probability(value json.RawMessage) (float64, error) {
	p := -1.0
	var text string
	if json.Unmarshal(value, &text) != nil {
		_ = json.Unmarshal(value, &p) // p stays out of range
	} else if m := share.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		digits := strings.Replace(m[1], ",", ".", 1)
		if m[2] != "" {
			digits += "e-2" // exact, unlike a division
		}
		p, _ = strconv.ParseFloat(digits, 64)
	}
	if p < 0 || p > 1 {
		return 0, machine.Refuse(CodeUnreadable, `write a number from 0 to 1, or a percentage such as "80%"`, "%.40s is neither between 0 and 1 nor a percentage up to 100%%", Excerpt(string(value)))
	}
	return p, nil
}
