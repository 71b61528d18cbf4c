package decidecmd

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
)

func TestAnExplanationCannotReverseItsLines(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	printExplanation(cli.Screen(&out), &deliberatic.Explanation{
		Arguments: []deliberatic.ArgumentExplained{{ID: "a\u202e"}},
		MovedBy:   []deliberatic.Moved{{Position: "a\u202e", Answer: json.RawMessage("\"Pump \u202eA\"")}},
	}, review{})
	if strings.Contains(out.String(), "\u202e") || !strings.Contains(out.String(), `Pump \u202eA`) {
		t.Errorf("%q", out.String())
	}
}
