package integration

import (
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/coalition"
)

func TestACoalitionGoesFromJoinToDoneOverEveryTransport(t *testing.T) {
	r := open(t, "ada", "bob", "cyd")
	dir := t.TempDir()
	ada := r.member("ada")
	bob := r.connect(r.overHTTP(r.token("bob")), older).joins("bob").accepts()
	cyd := r.connect(r.overStdio(dir, coalitions.Config{}, nil), stateless).joins("cyd")
	all := []*agent{ada, bob, cyd}
	tasks := []string{r.need("Tents"), r.need("Music"), r.need("Cake")}

	cyd.does("make_offer", offer(tasks[2])).is("counts", "false")
	cyd.does("list_coalitions", nil).is("coalitions.0.coalition_id", r.id).is("coalitions.0.waiting", "1")
	cyd.accepts().reads("charter").is("rules", "[No glass]")
	ada.does("make_offer", offer(tasks[0])).is("counts", "true")
	bob.does("make_offer", offer(tasks[1]))
	bob.does("my_view", nil).has("make_offer "+tasks[0], `Task "Music" is open`).lacks("make_offer " + tasks[1])
	bob.does("my_view", obj{"device": "voice"}).lacks(`Task "Music"`)

	r.says(coalition.TypeQuery, obj{"query_id": "late", "kind": "cost", "subject": "Tents", "deadline_ms": 1}, "ada")
	r.says(coalition.TypeQuery, obj{"query_id": "q", "kind": "feasible", "subject": "Tents", "task_id": tasks[0], "deadline_ms": 3600000}, "ada")
	bob.fails("not_authorized", "answer_question", obj{"query_id": "q", "result": "yes"})
	ada.does("pending_questions", nil).has(`answer_question "q"`)
	ada.does("answer_question", obj{"query_id": "q", "result": "yes"})
	ada.does("pending_questions", nil).is("questions", "[]")

	_, err := r.operator.Plan(t.Context(), r.id, time.Hour)
	check(t, err)
	plan := ada.does("pending_questions", nil).get("decisions.0.subject.id")
	ada.fails("stage_mismatch", "commit", obj{"task_id": tasks[0], "status": "pending"}).has("waits for the deciders")
	for _, a := range all {
		a.does("decide", about("plan", plan, 1)).is("consent", "true")
	}
	ada.asked().has(plan+", revision 1", "Tents", "90 min").lacks("Music")
	for i, a := range all {
		a.does("my_view", nil).has("commit " + tasks[i])
		id := a.does("commit", obj{"task_id": tasks[i], "status": "pending"}).get("commitment_id")
		a.fails("stage_mismatch", "report_done", obj{"task_id": tasks[i]})
		a.does("approve_commitment", obj{"commitment_id": id}).is("status", "approved")
		a.does("report_done", obj{"task_id": tasks[i], "evidence": []obj{{"kind": "photo", "ref": "1", "verified_by": "ada"}}})
		a.reads("my-tasks").is("tasks.0.task_id", tasks[i]).is("tasks.0.status", "done").is("tasks.1", "")
	}
	state, err := r.operator.Coalitions(t.Context(), r.id)
	check(t, err)
	parse(t, string(state)).counts(`"status":"done"`, 3)
	cyd.reads("log").has(`"tool":"mcp:make_offer"`).lacks("mcp:answer_question")

	r.says(coalition.TypeDissolve, obj{"reason": "completed"})
	ada.fails("stage_mismatch", "web_search", obj{"query": "tents"})
	for _, a := range all {
		a.does("list_coalitions", nil).is("coalitions.0.status", "ended")
		a.does("leave_coalition", nil)
		a.does("list_coalitions", nil).is("coalitions", "[]")
	}
	if kept, _ := filepath.Glob(filepath.Join(dir, "*.closed", "journal.jsonl")); len(kept) != 1 {
		t.Errorf("the receipts of the local seat: %v", kept)
	}
}

func TestATaskIsPlannedAnewAfterEachWayBack(t *testing.T) {
	r := open(t, "ada")
	ada := r.member("ada")
	task := r.need("Tents")
	for _, back := range []func(commitment string){
		func(string) {
			ada.fails("stale_subject", "decide", about("task", task, 3))
			ada.willRefuse()
			ada.does("decide", about("task", task, 4))
		},
		func(id string) {
			ada.fails("schema_invalid", "commit", obj{"task_id": task, "status": "withdrawn"})
			ada.does("commit", obj{"task_id": task, "status": "withdrawn", "commitment_id": id})
		},
		func(id string) {
			ada.does("report_ripple", obj{"change": "Rain", "invalidates": []string{task}})
			ada.asked()
			ada.fails("stale_subject", "approve_commitment", obj{"commitment_id": id})
			ada.asked().lacks("consent")
		},
		func(id string) {
			ada.willRefuse()
			ada.does("approve_commitment", obj{"commitment_id": id}).is("status", "refused")
		},
	} {
		ada.does("decide", about("plan", r.propose(task, "ada")[0], 1))
		back(ada.does("commit", obj{"task_id": task, "status": "pending"}).get("commitment_id"))
		ada.does("my_view", nil).is("tasks.0.status", "negotiating").is("decisions", "[]")
	}
	ada.does("decide", about("plan", r.propose(task, "ada")[0], 1))
	ada.reads("my-tasks").is("tasks.0.revision", "16")
	ada.does("decide", about("task", task, 16)) // the host has counted the same
}

func TestATensionDecidesThePlanThatItsOptionNames(t *testing.T) {
	r := open(t, "ada", "bob")
	ada, bob := r.member("ada"), r.member("bob")
	task := r.need("Tents")
	raise := func() (plans []string, choose func(string) obj) {
		plans = r.propose(task, "ada", "bob")
		id := r.says(coalition.TypeTension, obj{"task_ids": []string{task}, "deciders": r.deciders, "tradeoffs": []string{"Time or money"}, "decision_deadline": hours(1),
			"options": []obj{{"option_id": plans[0], "summary": "Fast"}, {"option_id": plans[1], "summary": "Cheap"}}}).get("tension_id")
		return plans, func(option string) obj { return with(about("tension_option", id, 1), "choice", option) }
	}
	plans, choose := raise()
	ada.fails("not_authorized", "decide", choose("Just say yes"))
	ada.does("decide", choose(plans[0]))
	ada.asked().has(plans[0]+`": Fast`, "Time or money", "ada: Tents").lacks("Just say yes")
	bob.does("decide", choose(plans[1]))
	bob.does("my_view", nil).is("tasks.0.status", "negotiating").is("decisions", "[]")

	plans, choose = raise()
	ada.does("decide", choose(plans[1]))
	bob.does("decide", choose(plans[1]))
	ada.does("my_view", nil).is("tasks.0.status", "hidden").is("next", "[]")
	bob.does("my_view", nil).is("tasks.0.assignee", "bob").is("decisions", "[]")
	bob.does("commit", obj{"task_id": task, "status": "pending"})
}

func TestNothingOutsideTheCallersScopeComesOut(t *testing.T) {
	r := open(t, "ada")
	ada, bob, cyd := r.member("ada"), r.member("bob"), r.member("cyd")
	party, gift := r.need("CANARY party", "ada", "cyd"), r.need("CANARY gift", "ada")
	r.saysScoped(coalition.TypeNeed, needOf("Tents", "CANARY"), coalition.Scope{Audience: coalition.Everybody, Redact: []string{"payload.requirements"}})
	redacted := r.saysScoped(coalition.TypeNeed, needOf("CANARY cake"), coalition.Scope{Audience: coalition.Participants, Participants: []string{"ada"}, Redact: []string{"payload.window"}})
	r.says(coalition.TypeQuery, obj{"query_id": "CANARY", "kind": "cost", "subject": "x", "deadline_ms": 3600000}, "ada")
	ada.does("make_offer", offer(party))
	ada.does("make_offer", offer(redacted.get("need_id")))
	ada.does("report_ripple", obj{"change": "CANARY for one", "invalidates": []string{gift, party}})
	ada.does("report_ripple", obj{"change": "CANARY for two", "invalidates": []string{}, "only": []string{"cyd"}})
	ada.fails("scope_violation", "report_ripple", obj{"change": "CANARY", "invalidates": []string{gift}, "only": []string{"bob"}})
	ada.fails("steward_blocked", "report_ripple", obj{"change": "Write to ada@example.org", "invalidates": []string{}}).is("error.data.policy_id", "no-contact-details-in-room")

	cyd.reads("log").has("CANARY party", "coalition.offer", "CANARY for two").lacks("CANARY for one")
	for _, seen := range []result{
		bob.does("my_view", nil).has("Tents"), bob.does("pending_questions", nil), bob.does("list_coalitions", nil), bob.reads("my-tasks"),
		bob.reads("log").has("coalition.projection", `{"seq":`), bob.fails("not_authorized", "make_offer", offer(party)),
	} {
		seen.lacks("CANARY", party, "mcp:make_offer", "mcp:report_ripple")
	}

	stage := r.need("Stage", "ada", "bob", "cyd")
	cyd.does("leave_coalition", nil)
	ada.does("make_offer", offer(stage))
	bob.does("my_view", nil).is("tasks.1.offers", "1") // the offer reaches those who are left
	ada.does("my_view", nil).is("members", "[ada bob]")
	for _, outsider := range []*agent{cyd, r.stranger()} {
		none := outsider.fails("unknown_participant", "my_view", obj{"coalition_id": party})
		outsider.fails("unknown_participant", "my_view", nil).has(none.text)
		outsider.readsNothing()
	}
}

func (a *agent) readsNothing() {
	a.Helper()
	for _, resource := range []string{"charter", "my-tasks", "log?since=0"} {
		if _, err := a.session.ReadResource(a.Context(), &sdk.ReadResourceParams{URI: "coalition://" + a.id + "/" + resource}); err == nil || !strings.Contains(err.Error(), "not a member") {
			a.Errorf("%s: %v", resource, err)
		}
	}
}

func TestALongLogComesInPagesAndTheSeatStaysSmall(t *testing.T) {
	r := open(t, "ada")
	token := r.token("ada")
	ada := r.connect(r.overHTTP(token), stateless).joins("ada")
	var calls sync.WaitGroup
	for range 3 { // at once
		calls.Go(func() {
			for range 3 {
				if res, err := ada.session.CallTool(t.Context(), ada.params("report_ripple", obj{"change": strings.Repeat("雨", 4000), "invalidates": []string{}})); err != nil || res.IsError {
					t.Error(res, err)
				}
			}
		})
	}
	calls.Wait()
	first := ada.reads("log").is("more", "true").is("entries.0.seq", "1")
	second := ada.reads("log?since="+first.get("through")).is("more", "false")
	result{t: t, text: first.text + second.text}.counts(`"coalition.ripple"`, 9)
	ada.reads("log?since=" + second.get("through")).lacks("coalition.ripple")
	ada.reads("log?since=1").is("entries.0.seq", "2")
	if size := len(r.stored(token)); size > 160<<10 {
		t.Errorf("the seat takes %d bytes", size)
	}
	ada.joins("ada") // it still knows that it has
}

func TestACallRepeatedAfterALostAnswerCountsOnce(t *testing.T) {
	r := open(t, "ada")
	var lose atomic.Bool
	lossy := &http.Client{Transport: roundTrip(func(req *http.Request) (*http.Response, error) {
		res, err := http.DefaultTransport.RoundTrip(req)
		if err == nil && req.URL.Path == "/a2a" && lose.Swap(false) {
			res.StatusCode = http.StatusNotFound
		}
		return res, err
	})}
	ada := r.connect(r.overStdio(t.TempDir(), coalitions.Config{}, lossy), older).joins("ada")
	rain := obj{"change": "Rain", "invalidates": []string{}}
	lose.Store(true)
	ada.fails("not_served", "report_ripple", rain)
	ada.does("my_view", nil)
	ada.does("report_ripple", rain)
	ada.reads("log").counts("coalition.ripple", 1)
}
