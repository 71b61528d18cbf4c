package cli

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

func TestNanoIsWrittenExactly(t *testing.T) {
	for n, want := range map[int64]string{0: "0", 1: "0.000000001", -1: "-0.000000001", 1_000_000_000: "1", 150_000_000: "0.15", -2_500_000_000: "-2.5", 9_000_000_000_000_000: "9000000"} {
		if got := Nano(n); got != want {
			t.Errorf("%d: %s, want %s", n, got, want)
		}
		var back float64
		if err := json.Unmarshal([]byte(want), &back); err != nil {
			t.Error(err)
		}
	}
}

// Who asks a question could else write over what is proven of the round.
func TestTextsOfOthersMoveNoCursor(t *testing.T) {
	const text = "Pump?\x1b[2A\x1b[2K\u009b2Kproven\u202e\rno"
	var out bytes.Buffer
	Facts(&out, "question", text)
	Table(&out, "", []string{"POSITION"}, [][]string{{text}})
	if got := out.String(); strings.ContainsAny(got, "\x1b\u009b\u202e\r") || strings.Count(got, `\u001b[2A`) != 2 {
		t.Errorf("%q", got)
	}
}
