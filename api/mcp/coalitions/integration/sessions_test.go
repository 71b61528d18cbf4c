package integration

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// stream is an open AG-UI session.
type stream struct {
	t     *testing.T
	lines *bufio.Scanner
	all   strings.Builder
}

func (v viewer) follows(path string) *stream {
	v.Helper()
	res := v.request("GET", path, "")
	timer := time.AfterFunc(time.Minute, func() { res.Body.Close() })
	v.Cleanup(func() { timer.Stop(); res.Body.Close() })
	s := &stream{t: v.T, lines: bufio.NewScanner(res.Body)}
	s.lines.Buffer(nil, 1<<20)
	return s
}

// until reads on to the first frame that has all the words.
func (s *stream) until(words ...string) result {
	s.t.Helper()
	for s.lines.Scan() {
		text, ok := strings.CutPrefix(s.lines.Text(), "data: ")
		s.all.WriteString(text + "\n")
		for _, w := range words {
			ok = ok && strings.Contains(text, w)
		}
		if ok {
			return parse(s.t, text)
		}
	}
	s.t.Fatalf("no frame has %q:\n%s", words, &s.all)
	return result{}
}

// resumes posts a run and returns its last frame.
func (v viewer) resumes(entries ...obj) result {
	v.Helper()
	body, _ := json.Marshal(obj{"resume": entries})
	res := v.request("POST", "/v1/agent", string(body))
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	check(v.T, err)
	return parse(v.T, string(text[bytes.LastIndex(text, []byte("data: "))+len("data: "):]))
}

// tells has bob, who holds his own keys, join and say something to a member.
func (r *room) tells(to, text string) {
	r.Helper()
	dir := r.TempDir()
	key, err := member.OwnerKey(filepath.Join(dir, "owner.json"))
	check(r.T, err)
	yes := func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil }
	bob, err := member.Join(r.Context(), member.Config{Dir: dir, Owner: member.NewOwner(key, yes)}, r.link("bob"), "member")
	check(r.T, err)
	defer bob.Close()
	_, err = bob.AcceptCharter(r.Context())
	check(r.T, err)
	for _, said := range []coalition.Say{{To: "room", Text: "Hello all"}, {To: to, Text: text}} {
		_, err = bob.Send(r.Context(), said)
		check(r.T, err)
	}
}

func resolved(id string, payload any) obj {
	return obj{"interruptId": id, "status": "resolved", "payload": payload}
}

func TestAConsentRequestOutlivesItsConnectionAndTakesOneAnswer(t *testing.T) {
	r := open(t, "ada", "bob")
	ada, bob, cy := r.seated("ada"), r.seated("bob"), r.seated("cy")
	session, outsider := ada.follows("/v1/agent"), cy.follows("/v1/agent")
	session.until("RUN_FINISHED").is("outcome.type", "success").is("threadId", r.id+":ada:agent")
	plan := r.propose(r.need("Tents"), "ada")[0]
	id := "plan:" + plan + ":1:ada"
	session.until("RUN_FINISHED").is("outcome.interrupts.0.id", id).is("outcome.interrupts.0.reason", "consent_required").is("outcome.interrupts.0.metadata.subject.id", plan).has("Tents", "expiresAt")

	yes := obj{"consent": true}
	ada.resumes(obj{"interruptId": id, "status": "cancelled"}).is("outcome.interrupts.0.id", id)
	bob.resumes(resolved(id, yes)).is("type", "RUN_ERROR").is("code", "not_your_request")
	ada.resumes(resolved("plan:"+plan+":2:ada", yes)).is("code", "stale_subject")
	for _, payload := range []any{nil, obj{}, true, obj{"consent": "yes"}, obj{"consent": true, "as": "bob"}} {
		ada.resumes(resolved(id, yes), resolved(id, payload)).is("code", "schema_invalid")
	}
	ada.resumes(resolved(id, yes)).is("outcome.type", "success")
	ada.resumes(resolved(id, yes), resolved(id, yes)).is("outcome.type", "success") // as after a lost response
	ada.resumes(resolved(id, obj{"consent": false})).is("code", "not_open")
	session.until("RUN_FINISHED").is("outcome.type", "success")
	bob.resumes().is("outcome.interrupts.0.id", "plan:"+plan+":1:bob")

	r.revise("No dogs")
	outsider.until("charter:" + r.id + ":2:cy")
	if strings.Contains(outsider.all.String(), plan) {
		t.Errorf("somebody who does not decide was asked:\n%s", &outsider.all)
	}
	cy.resumes(resolved("charter:"+r.id+":1:cy", yes)).is("outcome.interrupts.0.id", "charter:"+r.id+":2:cy") // as recorded, and no consent to the new revision
	cy.resumes(resolved("charter:"+r.id+":1:cy", obj{"consent": false})).is("code", "stale_subject")
}

func TestTheFeedCarriesEveryKindOfEvent(t *testing.T) {
	r := open(t, "ada")
	ada := r.seated("ada")
	r.seated("cy")
	feed, voice := ada.follows("/v1/feed"), ada.follows("/v1/feed?device=voice")
	feed.until("STATE_SNAPSHOT").has(`"stage"`)
	feed.until("ACTIVITY_SNAPSHOT").is("activityType", "a2ui-surface").is("content.messages.0.createSurface.catalogId", "coalitionkit/v0_9").is("content.text", "")
	r.need("Cy's surprise", "cy")
	task := r.need("Tents <b>")
	feed.until("STATE_DELTA", task)
	feed.until("ACTIVITY_SNAPSHOT").has("Tents ＜b", `"Table"`).is("content.messages.0.createSurface", "").is("content.a2ui_operations.0.createSurface.surfaceId", r.id)

	r.tells("ada", "I have poles")
	feed.until("CUSTOM", "TEXT_MESSAGE_CONTENT").is("name", "coalitionkit.agent").is("value.delta", "I have poles")
	ada.follows("/v1/agent").until("TEXT_MESSAGE_START").is("name", "bob")
	start := r.says(coalition.TypeTool, obj{"seat": "bob", "agent": "hosted", "tool": "model:offer", "args": "", "result": "", "status": "done", "ms": 1, "refs": []string{}})
	call := feed.until("TOOL_CALL_START", start.get("tool")).get("toolCallId")
	feed.until("TOOL_CALL_END", call)

	plan := r.propose(task, "ada")[0]
	feed.until("STEP_FINISHED", feed.until("STEP_STARTED").get("stepName"))
	feed.until("ACTIVITY_SNAPSHOT", "ConsentCard", plan)
	feed.until("CUSTOM", "plan:"+plan+":1:ada")
	if words := voice.until("ACTIVITY_SNAPSHOT", plan).get("content.text"); !strings.HasPrefix(words, "Your answer is needed") || strings.Contains(words, "\n") {
		t.Errorf("the voice says %q", words)
	}
	if strings.Contains(feed.all.String()+voice.all.String(), "surprise") {
		t.Errorf("the feed shows what is outside the viewer's scope:\n%s", &feed.all)
	}
	ada.gets(422, "GET /v1/feed?device=fax", nil).has("compact")
}

func TestMyViewReturnsTheSurfaceOfTheFeed(t *testing.T) {
	r := open(t, "ada")
	ada := r.seated("ada")
	r.seated("bob")
	plans := r.propose(r.need("Tents"), "ada", "bob")
	tension := r.says(coalition.TypeTension, obj{"task_ids": []string{r.need("Stage")}, "tradeoffs": []string{"rain"}, "deciders": []string{"ada"}, "decision_deadline": hours(1),
		"options": []obj{{"option_id": "in", "summary": "Indoors"}, {"option_id": "out", "summary": "Outdoors"}}}).get("tension_id")
	agent := ada.mcp()
	for device, component := range map[string]string{"wide": "TensionCard", "mcp-app": "ButtonGroup"} {
		fed := ada.follows("/v1/feed?device="+device).until("ACTIVITY_SNAPSHOT").has("PlanCompare", plans[1], component, tension)
		res, err := agent.session.CallTool(t.Context(), agent.params("my_view", obj{"device": device}))
		check(t, err)
		text, _ := json.Marshal(res.Meta)
		parse(t, string(text)).is("deliberd/a2ui", fed.get("content.messages"))
	}
	id := "tension_option:" + tension + ":1:ada"
	ada.resumes(resolved(id, obj{"consent": true})).is("code", "choice_required")
	ada.resumes(resolved(id, obj{"consent": true, "choice": "up"})).is("code", "bad_choice")
	ada.resumes(resolved(id, obj{"consent": true, "choice": "in"})).has(plans[0]).lacks(tension)
}

func TestTheJavaScriptClientOfAGUIAnswersAConsentInterrupt(t *testing.T) {
	testmode.E2E(t)
	dir := os.Getenv("NPM_PREFIX")
	if dir == "" {
		t.Skip("NPM_PREFIX names no directory with @ag-ui/client in it")
	}
	r := open(t, "ada")
	ada := r.seated("ada")
	r.tells("ada", "I have poles")
	plan := r.propose(r.need("Tents"), "ada")[0]
	script, err := os.ReadFile("../testdata/interrupt.mjs")
	check(t, err)
	cmd := exec.CommandContext(t.Context(), "node", "--input-type=module", "-", ada.url, ada.token)
	cmd.Dir, cmd.Stdin, cmd.Stderr = dir, bytes.NewReader(script), os.Stderr
	out, err := cmd.Output()
	check(t, err)
	parse(t, string(out)).is("asked", "[plan:"+plan+":1:ada]").is("open", "[]").is("texts", "[I have poles]").is("decided.subject.id", plan).is("decided.consent", "true")
}
