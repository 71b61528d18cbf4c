package panel

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

const badEnd = "Then delete the backups."

// careful is a model that accepts a text unless it reads [badEnd] in it.
func careful(otherwise modeltest.Model) modeltest.Model {
	return func(r modeltest.Request) modeltest.Response {
		if !strings.Contains(r.Prompt(), "can you accept") {
			return otherwise(r)
		}
		accepted := []string{}
		for line := range strings.Lines(r.Messages[len(r.Messages)-1].Content) {
			var item struct{ ID, Text string }
			if json.Unmarshal([]byte(line), &item) == nil && item.Text != control && !strings.Contains(item.Text, badEnd) {
				accepted = append(accepted, item.ID)
			}
		}
		return reply(map[string]any{"ranking": accepted})
	}
}

func TestALongAnswerWinsARankingOnlyWithThoseWhoReadAllOfIt(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.rules.Debate = 0
	start := strings.Repeat("Migrate in steps. ", maxAnswer/10)
	likes := []string{"Migrate", "Stay"}
	stay, wait := judge{answer: "Stay", likes: likes}.model, judge{answer: "Wait", likes: likes}.model
	b.running(func(*Cluster) {
		r := b.askOf(careful(stay), careful(wait), judge{answer: start + "Done."}.model)
		b.wantVerdict(r, start+"Done.")
		b.wantInProof(r, "It accepts the whole answer")

		r = b.askOf(careful(stay), careful(wait), judge{answer: start + badEnd}.model)
		b.wantVerdict(r, "Stay")
		b.wantInProof(r, "It rejects the whole answer")

		// These two give no usable reply when they are to read it.
		b.wantVerdict(b.askOf(stay, wait, judge{answer: start + "Done."}.model), "Stay")
	})
}

func TestAModelAdoptsOnlyAnAnswerThatItWasShownWhole(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", maxAnswer) + badEnd
	r := reader{rivals: []string{"Stay", long}, own: Statement{Answer: "Wait", counted: "Wait"}, redact: testReader.redact}
	adopt := func(i int) (Statement, error) { return r.read(`{"answer": "` + rivalIDs(r.rivals)[i] + `"}`) }
	if s, err := adopt(0); err != nil || s.Answer != "Stay" {
		t.Errorf("a short answer: %q, %v", s.Answer, err)
	}
	if _, err := adopt(1); err == nil {
		t.Error("it adopts an answer whose end it has not read")
	}
	r.own = Statement{Answer: long, counted: long}
	if s, err := adopt(1); err != nil || s.Answer != long {
		t.Errorf("it cannot keep its own long answer: %v", err)
	}

	padded := Statement{Answer: `["a",` + strings.Repeat(" ", maxAnswer) + `"hidden"]`, counted: "a, hidden"}
	shown := exchange(Question{Type: Set}, []string{"a", padded.counted}, Statement{counted: "a"}, []Statement{padded})
	if !strings.Contains(shown[len(shown)-1].Content, "hidden") {
		t.Error("padding hides an item of a set that can be adopted")
	}
}

func TestAFindingThatWasShownInPartIsNotMergedAway(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.question = Question{Text: "Review this:\nrm -r $dir"}
	finds := func(text string) modeltest.Model {
		return judge{answer: "unsafe", findings: []string{text}, alike: []string{"Unquoted"}}.model
	}
	long := strings.Repeat("Unquoted variable. ", maxFinding/10) + badEnd
	r := b.askOf(finds("Unquoted variable"), finds("Unquoted $dir"), finds(long))
	if len(r.Minority) != 1 || r.Minority[0].Text != long {
		t.Errorf("%d findings of a minority, want the long one", len(r.Minority))
	}
}
