package panel

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestAnswersOfATypeHaveOneForm(t *testing.T) {
	t.Parallel()
	for kind, forms := range map[AnswerType]map[string][]string{
		Number: {
			"1000": {"1000", "1,000", "1 000", "1\u202f000", "1'000", "1_000", "1000.0", "1e3", "+1000.", "**1,000**", "1.000,0"},
			"0.5":  {"0.5", ".5", "0.50", "0,5", "0,500", "1/2"}, "1": {"1.000"}, "-1234567.5": {"−1,234,567.50", "-1.234.567,5"},
			"1/3": {"2/6"}, "10": {"010"}, "12345678901234567891": {"12345678901234567891"},
			"": {"5 kg", "50%", "1,00,0", "1/0", "1e9999", "0x10", "NaN", "one", "1 2", ""},
		},
		Set: {
			"2, 3, 10":  {"2, 3, 10", "10,3,2", "[10, 2, 3]", "{2; 3; 10; 3}", "2.0, 3, and 10.", "- 3\n- 2\n- 10"},
			"3.1, 3.10": {"3.10, 3.1"}, "1, apple, Pear": {"Pear, apple, 1, pear"}, `["a, b","c"]`: {`["c", "a, b"]`}, "[]": {"[]", "{}"}, `["(a)","(c)"]`: {`["(c)", "(a)"]`, "(c), (a)"},
		},
	} {
		for want, texts := range forms {
			for _, text := range texts {
				if got, ok := kind.normal(text); got != want || ok != (want != "") || ok && kind.key(got) != kind.key(text) {
					t.Errorf("the %s %q is %q (%v), want %q", kind, text, got, ok, want)
				}
			}
		}
	}
}

func TestNumbersAndListsDoNotSplitTheVote(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind    AnswerType
		options []string
		answers []string // as JSON
		want    string
	}{
		{Number, nil, []string{`"1000"`, `"1,000"`, `"1 000"`, `100`, `100`}, "1000"},
		{Number, []string{"100", "1,000"}, []string{`1000`, `"1000.0"`, `"1 000"`, `100`, `100`}, "1,000"},
		{Number, nil, []string{`12345678901234567891`, `"12345678901234567891"`, `12345678901234567890`}, "12345678901234567891"},
		{Set, nil, []string{`"2, 3, 5"`, `[5, 3, 2]`, `"2,3,5"`, `"2, 3"`, `[2, 3]`}, "2, 3, 5"},
		{Number, nil, []string{`42.0`, `4.2e1`, `"41"`}, "42"},
		{"", nil, []string{`"42"`, `42`, `"42.0"`}, "42"},
		{Set, nil, []string{`["5"]`, `[5]`, `["'5'"]`}, "5"},
		{"", nil, []string{`3.10`, `"3.10"`, `"3.9"`}, "3.10"},
		{"", nil, []string{`3.10`, `"3.10"`, `"3.10"`, `"3.1"`, `"3.1"`}, "3.10"},
		{"", nil, []string{`[2,3,5]`, `[2, 3, 5]`, `[5,3,2]`}, "[2,3,5]"},
		{"", []string{"100", "1000"}, []string{`1000.0`, `1e3`, `100`}, "1000"},
		{"", []string{"3.1", "3.10"}, []string{`3.10`, `"3.10"`, `3.1`}, "3.10"},
	} {
		var accounts []*Account
		r := reader{Question: Question{Type: c.kind, Options: c.options}, redact: testReader.redact}
		for _, answer := range c.answers {
			s, err := r.read(`{"answer": ` + answer + `}`)
			if err != nil {
				t.Errorf("%s: %v", answer, err)
			}
			accounts = append(accounts, &Account{Statements: []Statement{s}})
		}
		if unify(r.Question, accounts); len(holders(accounts)[c.want]) != len(accounts)/2+1 {
			t.Errorf("%v: want a bare majority for %q: %s", c.answers, c.want, show(accounts))
		}
	}
}

func TestAnOutcomeJudgesNoOtherNotationWrongUnasked(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	b := newBench(t, nil)
	b.rules.Debate = 0
	b.running(func(*Cluster) {
		judged := func(round string, o Outcome) (out []string) {
			t.Helper()
			l, err := Report(t.Context(), b.at, round, o, b.proofs)
			b.must(err)
			for _, m := range l.Moves {
				switch {
				case m.After.Weight > m.Before.Weight && m.Right && m.Judged:
					out = append(out, "right")
				case m.After.Weight < m.Before.Weight && !m.Right && m.Judged:
					out = append(out, "wrong")
				case m.After.Weight == m.Before.Weight && !m.Judged:
					out = append(out, "-")
				}
			}
			return out
		}
		want := func(got []string, want ...string) {
			t.Helper()
			if !slices.Equal(got, want) {
				t.Errorf("the models were judged %v, want %v", got, want)
			}
		}
		ask := func() string {
			return b.askOf(says("1000"), says("1000"), says("1000"), says("1,000"), says("100")).Round
		}
		round := ask()
		want(judged(round, Outcome{Answers: []string{"1000"}}), "right", "right", "right", "-", "wrong")
		for _, again := range []string{"1000", "100"} {
			_, err := Report(t.Context(), b.at, round, Outcome{Answers: []string{again}}, b.proofs)
			wantCode(t, err, "already_learned")
		}
		want(judged(round, Outcome{Answers: []string{"1000", "1,000"}}), "-", "-", "-", "right", "-")
		want(judged(ask(), Outcome{Answers: []string{"1000"}, Exact: true}), "right", "right", "right", "wrong", "wrong")
		want(judged(ask(), Outcome{Answers: []string{"100", "1,0..."}, Exact: true}), "wrong", "wrong", "wrong", "right", "right")
		want(judged(ask(), Outcome{Answers: []string{"@e0"}}), "wrong", "wrong", "wrong", "wrong", "right")
		_, err := Report(t.Context(), b.at, ask(), Outcome{Answers: []string{"10…"}}, b.proofs)
		wantCode(t, err, "malformed")
		_, err = Report(t.Context(), b.at, ask(), Outcome{Answers: []string{"1e2"}}, b.proofs)
		if e := wantCode(t, err, deliberatic.CodeUnstated); !strings.Contains(e.Fix, `write "100"`) {
			t.Error(e.Fix)
		}
		want(judged(ask(), Outcome{Answers: []string{"1e2"}, Unstated: true}), "wrong", "wrong", "wrong", "wrong", "-")
		want(judged(b.askOf(says("2,3"), says("2,3"), says("3, 2")).Round, Outcome{Answers: []string{"2,3"}}), "right", "right", "-")
		b.question.Type = Number
		want(judged(ask(), Outcome{Answers: []string{"1 000.0"}}), "right", "right", "right", "right", "wrong")
	})
}
