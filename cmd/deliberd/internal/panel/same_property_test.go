package panel

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// meanings has answers as a reply's JSON gives them. Those of one row say the same, down to case and the
// order of fields. Other rows are near them, and some count as equal.
var meanings = [][]string{
	{`{ "cmd": "ls", "admin": false }`, `"{\n  \"cmd\": \"ls\",\n  \"admin\": false\n}"`},
	{`{"admin":false,"cmd":"ls"}`}, {`"{\"admin\":1,\"cmd\":\"ls\",\"admin\":false}"`},
	{`"{\"\\u0061dmin\":1,\"cmd\":\"ls\",\"admin\":false}"`},
	{`"[ \"\\ufffd\" ]"`, `"[  \"\\ufffd\"  ]"`}, {`"[\"\\ud800\"]"`},
	{`"DEBUG"`, `"DEBUG."`}, {`"debug"`, `"The answer is debug"`}, {`"Debug."`, `"**Debug**"`},
	{`"cd documents"`, `"cd documents."`}, {`"Cd Documents"`}, {`"cd Documents"`},
	{`"vec!"`, `"**vec!**"`}, {`"vec"`}, {`"'5'"`}, {`5`, `"5"`, `"5."`}, {`5.0`, `"5.0"`}, {`5e0`},
	{`"\"null\""`}, {`"null"`}, {`3.10`, `"3.10"`}, {`3.1`, `"3.1"`},
}

// counted has the wording under which each statement counts.
func counted(q Question, statements ...Statement) (wordings []string) {
	var accounts []*Account
	for _, s := range statements {
		accounts = append(accounts, &Account{Statements: []Statement{s}})
	}
	unify(q, accounts)
	for _, a := range accounts {
		wordings = append(wordings, a.Answer)
	}
	return wordings
}

// The property is checked for every three answers of [meanings].
func TestAThirdAnswerNeitherJoinsTwoOthersNorRewordsThem(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	r := reader{Question: Question{Text: "Give it"}, redact: testReader.redact}
	var all []Statement
	rows := map[string]int{}
	for row, answers := range meanings {
		for _, answer := range answers {
			s, err := r.read(`{"answer": ` + answer + `}`)
			if err != nil {
				t.Fatalf("%s: %v", answer, err)
			}
			all, rows[s.Answer] = append(all, s), row
		}
	}
	for i, x := range all {
		for _, y := range all[i:] {
			two, agree := counted(r.Question, x, y), rows[x.Answer] == rows[y.Answer]
			for _, third := range all {
				three := counted(r.Question, x, y, third)
				joined, reworded := three[0] == three[1], rows[three[0]] != rows[x.Answer]
				// A text equals only one spelling of a number, and a third answer has a say in which.
				mixed := (x.value == "") != (y.value == "") && mayBeEqual(x.Answer, y.Answer)
				if joined != (two[0] == two[1]) && !mixed || agree && (!joined || reworded) {
					t.Fatalf("%q and %q count as %q, and beside %q as %q", x.Answer, y.Answer, two, third.Answer, three)
				}
			}
		}
	}
}

func TestJSONThatParsersReadDifferentlyEqualsOnlyItself(t *testing.T) {
	t.Parallel()
	hostile := Statement{Answer: `{"admin":1,"cmd":"ls","admin":false}`}
	got := counted(Question{}, Statement{Answer: `{"cmd": "ls", "admin": false}`},
		Statement{Answer: "{\n  \"admin\": false,\n  \"cmd\": \"ls\"\n}"}, hostile)
	if got[0] != got[1] || slices.Index(got, hostile.Answer) != 2 {
		t.Errorf("they count as %q", got)
	}
}

func FuzzThirdAnswer(f *testing.F) {
	f.Add("DEBUG", "debug", "Debug")
	f.Add(`{"a": 1}`, `{ "a": 1 }`, `{"a":0,"a":1}`)
	f.Fuzz(func(t *testing.T, x, y, third string) {
		statement := func(text string) Statement {
			quoted, _ := json.Marshal(text)
			return Statement{Answer: testReader.written(quoted)}
		}
		a, b, c := statement(x), statement(y), statement(third)
		if a.Answer == "" || b.Answer == "" || c.Answer == "" {
			t.Skip("a model without an answer declines")
		}
		two, three := counted(Question{}, a, b), counted(Question{}, a, b, c)
		if (two[0] == two[1]) != (three[0] == three[1]) {
			t.Errorf("%q and %q count as %q, and beside %q as %q", x, y, two, third, three)
		}
	})
}
