package panel

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

func TestAModelThatDoesNotKnowDeclines(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	null := reply(map[string]any{"answer": nil, "reasons": "never heard of it"})
	b.running(func(*Cluster) {
		r := b.askOf(modeltest.Always(null), says("I don't know"), says("4"))
		if wantCode(t, r.Err(), CodeTooFewAnswers); r.Models[0].Failure.Code != CodeDeclined || len(b.server.Requests("a0")) != 1 || r.Ranking[0].Answer != "4" {
			t.Error(show(r))
		}
		b.wantInProof(r, "never heard of it", "I don't know")
		b.wantVerdict(b.askOf(says("I don't know"), says("I don't know.")), "I don't know")
		r = b.askOf(says("4"), says("4"), modeltest.Sequence(reply(map[string]any{"answer": 5, "reasons": "a guess"}), null))
		if b.wantVerdict(r, "4"); len(r.Ranking) != 1 || len(r.FirstCount) != 2 || r.Turnout.Answered != 2 {
			t.Errorf("an answer that was given up still counts: %s", show(r))
		}
		b.wantInProof(r, "a guess")
	})
}

func TestProseAnswersAnOpenQuestionAndAnUnusableReplyIsKept(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	prose := func(text string) modeltest.Model { return modeltest.Always(modeltest.Say(text)) }
	const advice = "Pay off the card.\nSet {\"limit\": 0} afterwards."
	b.running(func(*Cluster) {
		r := b.askOf(prose(advice), prose("<think>Hm.</think>"+advice), says(advice), prose(`{"answer": "Inv`), prose("I'm sorry, but I can't help with that."))
		b.wantVerdict(r, advice)
		if broken := r.Models[3]; broken.Failure.Code != llm.CodeUnreadable || broken.Unusable[0].Text != `{"answer": "Inv` || r.Models[4].Failure.Code != CodeDeclined {
			t.Error(show(r))
		}
		b.wantInProof(r, `it wrote: {\"answer\": \"Inv`)
		late := modeltest.Sequence(modeltest.Say("Let me think."), modeltest.Say("Paris"))
		r = b.askOf(late, says("Paris"), prose("I'm not sure."))
		if b.wantVerdict(r, "Paris"); r.Turnout.Answered != 2 || r.Models[0].Changed || r.Models[0].Unusable[0].Text != "Let me think." {
			t.Error(show(r))
		}
		first := func(answer string) modeltest.Model {
			return modeltest.Sequence(reply(map[string]any{"answer": answer}), modeltest.Say("The others mean the same."))
		}
		b.wantVerdict(b.askOf(first("4"), first("4"), first("5")), "4")
		b.question.Type = Set
		b.wantVerdict(b.askOf(prose(`["b", "a"]`), prose(`["a", "b"]`), prose("")), "a, b")
		b.question.Type, b.question.Options = "", []string{"yes", "no"}
		wantCode(t, b.askOf(prose("Yes and no.")).Err(), CodeTooFewAnswers)
	})
}

func TestNoAnswerCanPassForAnID(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	keeps := func(r modeltest.Request) modeltest.Response {
		if _, own, found := strings.Cut(r.Prompt(), `The id of yours is "`); found {
			return reply(map[string]any{"answer": strings.TrimSuffix(own, `".`)})
		}
		return reply(map[string]any{"answer": "Berlin"})
	}
	r := b.askOf(keeps, keeps, keeps, keeps, says("#1"), says("#2"), says("#3"))
	if b.wantVerdict(r, "Berlin"); len(r.Models[0].Statements) != 2 || r.Models[0].Changed {
		t.Error(show(r))
	}
}

// cutOff is a speaker whose first reply ends at the token limit.
type cutOff struct {
	command
	schemas []string
	then    string
}

func (c *cutOff) ChatAs(_ context.Context, _ []llm.Message, schema json.RawMessage) (llm.Reply, error) {
	if c.schemas = append(c.schemas, string(schema)); len(c.schemas) == 1 {
		return llm.Reply{Text: "Pay off the"}, machine.Refuse(llm.CodeTruncated, "", "cut off")
	}
	return llm.Reply{Text: c.then}, nil
}

func TestAReplyThatWasCutOffIsAskedForAgainWithBounds(t *testing.T) {
	t.Parallel()
	for then, want := range map[string]string{`{"answer": "Pay"}`: "Pay", "{": ""} {
		b, s := newBench(t, nil), &cutOff{then: then}
		p := b.panel("a")
		p.members[0].speaker = s
		accounts, err := p.debate(t.Context(), b.question)
		b.must(err)
		if a := accounts[0]; a.Answer != want || a.Unusable[0].Text != "Pay off the" || strings.Contains(s.schemas[0], "maxLength") || !strings.Contains(s.schemas[1], "maxLength") {
			t.Errorf("want the answer %q: %s after %q", want, show(a), s.schemas)
		}
	}
}

// queued is a speaker at a server that works on one request at a time.
type queued struct {
	command
	busy  chan struct{}
	takes time.Duration
	known bool
}

func (q queued) Queues(context.Context) bool { return q.known }

func (q queued) ChatAs(ctx context.Context, _ []llm.Message, _ json.RawMessage) (llm.Reply, error) {
	select {
	case q.busy <- struct{}{}:
		defer func() { <-q.busy }()
	case <-ctx.Done():
		return llm.Reply{}, context.Cause(ctx)
	}
	select {
	case <-time.After(q.takes):
		return llm.Reply{Text: `{"answer": 4}`}, nil
	case <-ctx.Done():
		return llm.Reply{}, context.Cause(ctx)
	}
}

func TestTimeInALocalServersQueueDoesNotCountAgainstAModel(t *testing.T) {
	t.Parallel()
	const fits, hangs = 100 * time.Second, time.Hour
	for name, c := range map[string]struct {
		url      string
		known    bool
		takes    []time.Duration
		answered int
		lasts    time.Duration
	}{
		"any local server":           {"http://localhost:1", false, []time.Duration{fits, fits, fits}, 3, 3 * fits},
		"all hang":                   {"http://localhost:1", false, []time.Duration{hangs, hangs, hangs}, 0, 2 * time.Minute},
		"Ollama with one that hangs": {"http://localhost:1", true, []time.Duration{hangs, fits, fits}, 2, 2*time.Minute + 2*fits},
		"a hosted API":               {"https://llm.example", false, []time.Duration{fits, fits, fits}, 1, 2 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			config, busy, began := Config{Rules: DefaultRules()}, make(chan struct{}, 1), time.Now()
			for i := range c.takes {
				config.Seats = append(config.Seats, Seat{Spec: llm.Spec{Name: id(i)[1:], BaseURL: c.url}})
			}
			p, err := New(config, func(string) string { return "" }, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			for i, m := range p.members {
				m.speaker = queued{busy: busy, takes: c.takes[i], known: c.known}
			}
			if accounts, _ := p.debate(t.Context(), Question{Text: "?"}); len(answered(accounts)) != c.answered || time.Since(began) != c.lasts {
				t.Errorf("%s: %d answered in %s, want %d in %s", name, len(answered(accounts)), time.Since(began), c.answered, c.lasts)
			}
		})
	}
}

func TestACommandTakesASeat(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("the commands are for sh")
	}
	b, saved := newBench(t, nil), filepath.Join(t.TempDir(), "prompt")
	b.rules.Debate, b.question.Context = 0, []Document{{Name: "big", Text: strings.Repeat("x", MaxContext)}}
	c := Config{Rules: b.rules}
	for _, line := range []string{
		`cat > '` + saved + `'; echo "{\"answer\": $((3 + DELIBERD_PANEL_SEAT))}"`,
		`AUTH="Bearer secret" /bin/echo '{"type": "result", "is_error": false, "result": "{\"answer\": 4}"}'`,
		`echo '{"response": "4", "stats": {}}'`,
		`echo '{"is_error": true, "result": "Not logged in"}'`,
		`echo "secret$(printf %0240d 0) no credit" >&2; exit 3`,
	} {
		c.Seats = append(c.Seats, Seat{Command: line})
	}
	p, err := New(c, func(string) string { return "" }, io.Discard)
	b.must(err)
	r, err := p.Ask(t.Context(), b.question, b.at, b.proofs)
	b.must(err)
	b.wantVerdict(r, "4")
	prompt, err := os.ReadFile(saved)
	b.must(err)
	if !strings.Contains(string(prompt), b.question.Context[0].Text) || !strings.Contains(string(prompt), "JSON object") || r.Models[0].Model != "cat" || r.DistinctModels != 5 || strings.Contains(show(r), "secret") {
		t.Errorf("a prompt of %d bytes gives %s", len(prompt), show(r))
	}
	for i, want := range map[int]string{3: "Not logged in", 4: "no credit"} {
		if f := r.Models[i].Failure; f.Code != agent.CodeCommandFailed || strings.Contains(f.Message, "000") || !strings.Contains(f.Message, want) {
			t.Errorf("got %v, want %q", f, want)
		}
	}
	secrets := secretsIn([]string{"A_TOKEN=sk-012345678", "OPENAI_API_KEY=sk-0123456789ab", "DELIBERD_API_KEYS=https://a.example=key-of-a-0123,https://b.example=key-of-b-0123", "DELIBERD_KEYS=some/directory", "GPG_KEY=/a/file/with/a/key"})
	if got := secrets.Hide("sk-0123456789ab key-of-b-0123 some/directory /a/file/with/a/key", 12); got != "[redacted] [redacted] some/directory /a/file/with/a/key" {
		t.Error(got)
	}
	_, err = New(c, func(name string) string { return map[string]string{seatedVariable: "1"}[name] }, io.Discard)
	wantCode(t, err, CodeBadPanel)
}

func TestEveryRequestHasASchemaAndEndsWithTheQuestion(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var forms []string
	b := newBench(t, nil)
	noting := func(answer string) modeltest.Model {
		return func(r modeltest.Request) modeltest.Response {
			mu.Lock()
			defer mu.Unlock()
			if last := r.Messages[len(r.Messages)-1].Content; !strings.Contains(last, b.question.Text) {
				t.Errorf("the last message lacks the question: %s", last)
			}
			forms = append(forms, string(r.ResponseFormat))
			return judge{answer: answer, likes: []string{""}}.model(r)
		}
	}
	b.askOf(noting("a"), noting("b"), noting("c"))
	for i, want := range []string{`"null"`, `"challenges"`, `"same"`, `"ranking"`} {
		if len(forms) != 12 || !strings.Contains(forms[3*i], want) {
			t.Fatalf("step %d lacks %s: %q", i, want, forms)
		}
	}
}

// The replies are those of SmolLM2-135M-Instruct and SmolLM2-360M-Instruct under structured output.
func TestOddRepliesOfSmallModels(t *testing.T) {
	t.Parallel()
	r := reader{rivals: []string{"Nap", "Read"}, own: Statement{Answer: "Nap"}, redact: testReader.redact}
	for text, want := range map[string]string{
		`{"reasons": "Sleeping well requires a combination of good sleep hygiene", "answer": "","probability": 0.2,"challenges": [{"id": "id-9de58c431", "reason": "?_isbad"}]
}`: `{"answer":"Nap","probability":0.2,"reasons":"Sleeping well requires a combination of good sleep hygiene"}`,
		`{"reasons": "} [", "answer": "Read", "probability": 0.7}`:                                                                                     `{"answer":"Read","probability":0.7,"reasons":""}`,
		`{"reasons": "why, in a few sentences", "answer": "the answer alone", "probability": 0.7, "challenges": [{"id": "#2", "reason": "its flaw"}]}`: "",
	} {
		if s, err := r.read(text); (err != nil) != (want == "") || err == nil && show(s) != want {
			t.Errorf("%s gives %s, want %s: %v", text, show(s), want, err)
		}
	}
	if _, err := testReader.read(`{"reasons": "Sleeping better", "answer": "", "probability": 0.6}`); err == nil {
		t.Error("an empty first answer counts")
	}
	const inOrder = "{\n\"reasons\": \"Set your alarm clock to the same time each day,\"\n, \"same\": [\n[\"#1\", \"#2\", \"#3\"],\n[\"#4\", \"#5\"]\n]\n}"
	if b := new(Ballot); r.ballot(inOrder, []string{"a", "b", "c", "d", control}, b) == nil || b.lists != nil {
		t.Errorf("a ballot that only counts up the IDs counts: %v", b)
	}
}
