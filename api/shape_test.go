package api_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
)

func TestValuesAndLevelsAreCountedOutsideOfStrings(t *testing.T) {
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	for text, refused := range map[string]bool{
		nested(72): false, nested(73): true, `"\"` + nested(73) + `"`: false, `["\\",` + nested(72) + `]`: true,
		"[" + strings.Repeat("{},", 9999) + "0]": false, "[" + strings.Repeat("0,", 20000) + "0]": true,
	} {
		if got := api.CheckShape([]byte(text)); (got != nil) != refused {
			t.Errorf("%.20s (%d bytes): %v", text, len(text), got)
		}
	}
}
