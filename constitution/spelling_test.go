package constitution

import (
	"strings"
	"testing"
)

func TestQuotedNumbersAndCapitalsAreReadFromVersion5(t *testing.T) {
	for _, file := range []string{
		"name: x\nversion: '1'",
		bare + "quorum: {minimum: '5'}",
		bare + "quorum: {escalation_threshold: '0.3'}",
		bare + "quorum: {fast_path: Supermajority, conflict_path: SUPERMAJORITY}",
		bare + "calibration: {error: '2', overconfidence: '0.5', samples: '7'}",
		bare + "influence: One-Vote\nelo: Literal",
		bare + "facts: {urgent: Bool}",
	} {
		plain := strings.ToLower(strings.ReplaceAll(file, "'", ""))
		if differences := Diff(parse(t, plain), parse(t, file)); len(differences) > 0 {
			t.Errorf("%s\ndiffers from its plain form: %v", file, differences)
		}
		if _, err := ParseAt(4, []byte(file)); err == nil {
			t.Errorf("version 4 accepts %s", file)
		}
	}
}
