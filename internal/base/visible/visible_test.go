package visible_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/visible"
)

func TestOnlyWhatCannotBeSeenIsEscaped(t *testing.T) {
	for _, plain := range []string{"größe\t1\n", "می\u200cخواهم", "❤\ufe0f\u200d🔥", "東京\u3000駅"} {
		if got := visible.Text(plain); got != plain {
			t.Errorf("%q becomes %q", plain, got)
		}
	}
	for text, want := range map[string]string{
		"\x1b[2J\r\u009b":        `\u001b[2J\u000d\u009b`,
		"a\u200db\u202e\u2028":   `a\u200db\u202e\u2028`,
		"\u200b\U000e0041\u3164": `\u200b\udb40\udc41\u3164`,
		"ä\u200d\u200d":          "ä\u200d" + `\u200d`,
		"\x9b":                   "\ufffd",
	} {
		if got := visible.Text(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func FuzzJSONKeepsItsValue(f *testing.F) {
	f.Add("\\\u009b\"\u202e\U000e0041\x7f")
	f.Fuzz(func(t *testing.T, text string) {
		var want, got string
		encoded, _ := json.Marshal(text)
		_ = json.Unmarshal(encoded, &want)
		escaped := visible.Text(string(encoded))
		if err := json.Unmarshal([]byte(escaped), &got); err != nil || got != want || strings.ContainsAny(escaped, "\u009b\u202e") || visible.Text(escaped) != escaped {
			t.Errorf("%q becomes %s: %v", text, escaped, err)
		}
	})
}
