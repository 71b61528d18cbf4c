package panel

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestEveryAnswerIsReportedAsWritten(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.running(func(*Cluster) {
		code := []string{"os.environ['HOME']", "os.environ['home']", "os.getenv('HOME')"}
		r := b.askOf(says(code[0]), says(code[1]), says(code[2]))
		if wantCode(t, r.Err(), CodeTie); len(r.FirstCount) != 3 {
			t.Error(show(r))
		}
		b.wantInProof(r, code...)

		b.question.Text, b.question.Require = "What is the capital of Australia?", []string{"CANBERRA"}
		written := []string{"Canberra", "canberra.", "CANBERRA", "The capital of Australia is Canberra.", "not Canberra"}
		var models []modeltest.Model
		for _, answer := range written {
			models = append(models, judge{answer: answer, alike: []string{""}}.model)
		}
		r = b.askOf(models...)
		b.wantVerdict(r, "Canberra")
		for i, a := range r.Models {
			if a.Own != written[i] || a.Last().Answer != written[i] || a.Changed || a.Dissents != (i == 4) {
				t.Errorf("%q is reported as %s", written[i], show(a))
			}
			b.wantInProof(r, "First answer: "+written[i]+" (")
		}

		b.question, b.rules.ReviewDissent = Question{Text: "Which variable?"}, true
		wantCode(t, b.askOf(says("HOME"), says("HOME"), says("home")).Err(), CodeInReview)
		b.question.Require, b.rules.ReviewDissent = []string{code[0]}, false
		wantCode(t, b.askOf(says(code[1])).Err(), CodeOtherVerdict)

		b.question = Question{Text: "Which variable?", Options: []string{"HOME", "home", "other"}, Require: []string{"home"}}
		r = b.askOf(says("home"), says("Home."), says("OTHER"))
		if b.wantVerdict(r, "home"); r.Models[2].Own != "other" || r.Models[2].Last().Answer != "OTHER" {
			t.Error(show(r))
		}
	})
}

func TestASentenceCountsAsItsAnswerOnlyIfItAddsNothing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		question, answer string
		same, other      []string
	}{
		{"What is the capital of Australia?", "Canberra",
			[]string{"The capital of Australia is Canberra.", "Canberra is the capital of Australia.", "The capital is **Canberra**.",
				"It's Canberra.", "The answer is: Canberra", "Capital of Australia is Canberra.", "Australia's capital is Canberra",
				"Canberra is capital of Australia"},
			[]string{"not Canberra", "The capital of Australia is not Canberra.", "Canberra is not the capital of Australia.",
				"The capital of Austria is Canberra.", "The capital of Australia was Canberra.", "Sydney or Canberra", "It is not Canberra",
				"The capital of Australia is Canberra or Sydney.", "The capital of Australia is Sydney.", "North Canberra"}},
		{"Who beat Spain? Be brief.", "Italy", []string{"Italy beat Spain."}, []string{"Spain beat Italy."}},
		{"Which city is not in Europe?", "Lima", []string{"Lima is not in Europe."}, []string{"Lima is in Europe."}},
		{"Which is larger, 9.11 or 9.9?", "9.9", []string{"9.9 is larger."}, []string{"9.11 or 9.9", "9.11 is larger than 9.9"}},
		{"What's 2+2?", "4", []string{"2+2 = 4", "2+2 is 4."}, []string{"2+2 is 4.5", "2+2 is -4"}},
		{"Where is Lima?", "Peru", []string{"Lima is in Peru."}, []string{"Lima is near Peru."}},
		{`What is "Es ist Montag" in English?`, "Monday", nil, []string{"It is Monday."}},
	} {
		q := Question{Text: c.question}
		for _, text := range slices.Concat(c.same, c.other) {
			if want := slices.Contains(c.same, text); (q.key(text) == q.key(c.answer)) != want {
				t.Errorf("%s %q counts as %q: want %v", c.question, text, c.answer, want)
			}
		}
	}
	for text, want := range map[string]bool{"It is Sydney, not Canberra.": true, "Canberra isn't it": true, "Canberra, not Sydney": false} {
		if contradict(text, "Canberra") != want {
			t.Errorf("%q contradicts Canberra: want %v", text, want)
		}
	}
}

func FuzzGist(f *testing.F) {
	f.Add("Which city is the capital of Peru?", "The capital of Peru is Lima.")
	f.Add("name", "İs İ")
	f.Fuzz(func(t *testing.T, question, answer string) {
		if got := gist(question, answer); !strings.Contains(answer, got) || got == "" && answer != "" {
			t.Errorf("%q gives %q", answer, got)
		}
	})
}

func TestAMajorityMergesADissentOnlyIfItsHolderDoesNotObject(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	const sentence = "Canberra, in the ACT"
	most := judge{answer: "Canberra", alike: []string{""}}.model
	b.running(func(*Cluster) {
		for name, c := range map[string]struct {
			third           modeltest.Model
			review, dissent bool
		}{
			"it agrees":                       {judge{answer: sentence, alike: []string{""}}.model, true, false},
			"it objects":                      {judge{answer: sentence}.model, false, true},
			"it cannot compare":               {says(sentence), false, false},
			"it cannot, and dissent is shown": {says(sentence), true, true},
		} {
			b.rules.ReviewDissent = c.review
			r := b.askOf(most, most, c.third)
			if (len(r.Ranking) == 2) != c.dissent || r.Ranking[0].Answer != "Canberra" || (r.Err() != nil) != (c.review && c.dissent) {
				t.Errorf("%s: %s", name, show(r))
			}
		}
	})
}

func TestTheModelsRankTheWordingsThatTheyMerged(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	const best = "Stay, and add an index."
	stay := func(answer string) modeltest.Model {
		return judge{answer: answer, alike: []string{"Stay"}, likes: []string{best, "Stay"}}.model
	}
	r := b.askOf(stay("Stay on PostgreSQL."), stay(best), stay("Stay where you are, which is always a good idea."))
	if b.wantVerdict(r, best); r.ChosenBy != ByMerging || r.Merged[0][0] != best || r.Models[0].Own != "Stay on PostgreSQL." {
		t.Error(show(r))
	}
}

func TestAReplyThatIsOnlyTheWantedTextIsPaidForOnce(t *testing.T) {
	t.Parallel()
	const file = "{\n  \"name\": \"app\",\n  \"Bin\": [1.0]\n}"
	long := strings.Repeat("Длинный ответ. ", 3000) + "Конец"
	for _, c := range []struct {
		question, reply, want string
		calls                 int
	}{
		{"Write the manifest.", file, file, 1},
		{"Write the manifest.", "<think>Hm.</think>```json\n" + file + "\n```", file, 1},
		{"Write it.", `{"reasons": "", "answer": ` + file + `}`, file, 1},
		{"Write package.json.", "Here it is:\n" + file, "Here it is:\n" + file, 1},
		{"Write a card as JSON.", `{"question": "2+2", "answer": "4"}`, `{"question": "2+2", "answer": "4"}`, 1},
		{"Write cards.", `[{"answer": "4"}, {"answer": "5"}]`, `[{"answer": "4"}, {"answer": "5"}]`, 1},
		{"Write it as JSON.", `{"answer": "4", "probability": 1, "unit": "m"}`, "4", 1},
		{"Write it.", `{"answer": "\n  a\n  b\n"}`, "  a\n  b", 1},
		{"Write an essay.", long, long, 1},
		{"What is 2+2?", `{"sum": 4}`, `{"sum": 4}`, 2},
		{"What is 2+2?", `{"error": {"message": "overloaded"}}`, "", 2},
		{"Write it as JSON.", `{"reasons": "none"}`, "", 2},
	} {
		b := newBench(t, modeltest.Models{"a": modeltest.Always(modeltest.Say(c.reply))})
		accounts, err := b.panel("a").debate(t.Context(), Question{Text: c.question})
		b.must(err)
		if calls := len(b.server.Requests("a")); accounts[0].Own != c.want || calls != c.calls {
			t.Errorf("%.80q gives %.80q after %d calls, want %.80q after %d", c.reply, accounts[0].Own, calls, c.want, c.calls)
		}
	}
}

func TestAnAnswerThatNoPositionCanHoldStillWins(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	b := newBench(t, nil)
	b.running(func(*Cluster) {
		for _, size := range []int{2 * maxAnswer, 2 * deliberatic.MaxText} {
			long := strings.Repeat("я", size/2)
			model := func(end string) modeltest.Model { return judge{answer: long + end, alike: []string{""}}.model }
			b.rules.ReviewDissent = false
			r := b.askOf(model("A"), model("A"), model("B"))
			if r.Answer == nil || *r.Answer != long+"A" || !r.Models[2].Dissents || r.Models[0].Dissents || len(b.server.Requests("a0")) != 2 {
				t.Fatalf("%d bytes: %v, %+v", size, r.Err(), r.Turnout)
			}
			b.wantInProof(r, digest(long+"A"), digest(long+"B"))
			l, err := Report(t.Context(), b.at, r.Round, Outcome{Answers: []string{long + "B"}}, b.proofs)
			if err != nil || l.Moves[0].Right || !l.Moves[2].Right {
				t.Errorf("%d bytes: the outcome judges another answer: %v", size, err)
			}
			b.rules.ReviewDissent = true
			d, err := Review(t.Context(), b.at, b.askOf(model("A"), model("B")).Round, new("@b0"), "", b.proofs)
			b.must(err)
			if fits := size < deliberatic.MaxText; (*d.Answer == long+"B") != fits || !fits && !strings.Contains(*d.Answer, digest(long+"B")) {
				t.Errorf("%d bytes: the review gives %d", size, len(*d.Answer))
			}
		}
	})
	forged := vote{text: `{"synthesis":"x"}`}.position()
	if !json.Valid(forged) || markOf(forged) != (marked{}) {
		t.Errorf("a model's answer passes for a synthesis: %s", forged)
	}
}
