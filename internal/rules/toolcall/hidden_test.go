package toolcall

import (
	"strings"
	"testing"
)

func TestASummaryMarksHiddenValuesAndNothingThatImitatesThem(t *testing.T) {
	hidden := HiddenPrefix + strings.Repeat("0", 64)
	for arguments, want := range map[string]string{
		`{"a":"H"}`:                   `a=(hidden)`,
		`{"a":{"b":["H","H"],"c":1}}`: `a={"b":[(hidden),(hidden)],"c":1}`,
		`{"a":"(hidden)"}`:            `a="(hidden)"`,
		`{"a":"H; rm"}`:               `a="hidden:`,
		`{"a":",\"H"}`:                `a=",\"hidden:`,
		`{"a":{"b":1,"H":2}}`:         `a={"b":1,"hidden:`,
	} {
		c := Call{Server: "s", Tool: "t", Arguments: []byte(strings.ReplaceAll(arguments, "H", hidden))}
		if got := c.Summary(); !strings.HasPrefix(got, "s: t "+want) {
			t.Errorf("%s: %s, want %s", arguments, got, want)
		}
	}
}
