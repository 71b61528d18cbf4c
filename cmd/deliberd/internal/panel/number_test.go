package panel

import (
	"slices"
	"strings"
	"testing"
)

func TestJSONNumbersCountByValueAndTextsAsWritten(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind          AnswerType
		answers, want string
	}{
		{"", `7.5|7.50|75e-1|8`, `7.5|7.5|7.5|8`},
		{"", `3.10|3.10|3.1`, `3.10|3.10|3.10`},
		{"", `"3.1"|"3.10"|3.1|3.10`, `3.1|3.10|3.1|3.1`},
		{"", `9007199254740993|9007199254740992|-0.0|0`, `9007199254740993|9007199254740992|0|0`},
		{"", `1e-999999999|10e-1000000000|0`, `1e-999999999|1e-999999999|0`},
		{"", `{"a":[1]}|{"a":[1.0]}|["1"]|["1.0"]`, `{"a":[1]}|{"a":[1]}|["1"]|["1.0"]`},
		{Set, `[1,7.5]|[7.50,1]|[75e-1,1]|["1","7.500"]`, `1, 7.5|1, 7.5|1, 7.5|1, 7.500`},
	} {
		r := reader{Question: Question{Type: c.kind}, redact: testReader.redact}
		var all []Statement
		for answer := range strings.SplitSeq(c.answers, "|") {
			s, err := r.read(`{"answer": ` + answer + `}`)
			if err != nil || s.Answer != strings.Trim(answer, `"`) {
				t.Fatalf("%s is reported as %s: %v", answer, s.Answer, err)
			}
			all = append(all, s)
		}
		if got := counted(r.Question, all...); !slices.Equal(got, strings.Split(c.want, "|")) {
			t.Errorf("%s count as %q, want %s", c.answers, got, c.want)
		}
	}
}

func FuzzExactValue(f *testing.F) {
	f.Add("-0.0750e+2")
	f.Add("1200")
	f.Fuzz(func(t *testing.T, text string) {
		value, ok := plainValue(text)
		if got := exactValue(text); ok && got != "" && got != exactValue(decimal(value)) {
			t.Errorf("%s gives %s, and %s does not", text, got, decimal(value))
		}
	})
}
