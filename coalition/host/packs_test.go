package host_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

const fairPack = `{"name": "fair", "version": "1.0.0",
"roles": [{"id": "lead", "may": ["charter", "offer", "decide", "commit"]}, {"id": "hand", "may": ["charter", "offer", "decide_own", "commit"]},
	{"id": "judge", "may": ["decide"]}, {"id": "stall", "may": ["offer"]}],
"vocabulary": {"task": "shift"},
"schemas": {"task": {}, "need": {"properties": {"size": {"type": "integer"}}}, "offer": {"properties": {"note": {"type": "string"}, "pin": {"x-private": true}}}},
"policies": [
	{"id": "no-bets", "applies_to": ["coalition.observe"], "when": {"any_text_matches": ["\\bbet\\b"]}, "then": "block", "explain": "No bets."},
	{"id": "ask-first", "applies_to": ["coalition.observe"], "when": {"any_text_matches": ["firework"]}, "then": "escalate", "explain": "Ask."},
	{"id": "mask", "applies_to": ["coalition.offer", "coalition.ripple"], "when": {"any_text_matches": ["gate \\d+"]}, "then": "redact", "explain": "Hidden."}],
"strategy": {"allocation": "auction", "fairness": {"minute_value": 100}},
"task_templates": [{"id": "build", "title": "Build", "description": "With tools", "ext": {"size": 2}}, {"id": "sweep", "title": "Sweep"},
	{"id": "score", "title": "Score", "scope": {"audience": "roles", "roles": ["judge"]}}],
"skills": [{"name": "SKILL.md", "title": "Help", "text": "Be early."}],
"lessons": [{"name": "a.md", "title": "A", "text": "# On {{goal}}\n{{allocation}} | {{changes}} | {{policy_outcomes}} | {{members}} | {{decisions}}"},
	{"name": "b.md", "title": "B", "text": "{{tasks}}"}]}`

func packWorld(t *testing.T) *world { return packWorldAt(t, feature.Latest) }

func packWorldAt(t *testing.T, version uint64) *world {
	t.Parallel()
	w := newWorld(t)
	w.Version = version
	w.found()
	w.Must("op", host.KindInstallPack, host.InstallPack{Pack: json.RawMessage(fairPack)})
	return w
}

func fairCharter(version string, roles ...string) map[string]any {
	c := charter("p1")
	var list []coalition.CharterRole
	for _, id := range roles {
		list = append(list, coalition.CharterRole{ID: id})
	}
	c["pack"], c["roles"] = coalition.Pack{Name: "fair", Version: version}, list
	return c
}

func (w *world) joinAs(id, name, role string) {
	w.T.Helper()
	w.Must(w.nodes[0], host.KindRedeem, w.redeem(w.person(name), secret(w.T, "invitation of "+name)))
	w.must(id, name, coalition.Join{RolesRequested: []string{role}, Surfaces: []string{}, Vault: "local"})
}

// fair opens a Coalition in which the lead p1 decides and p2 is a hand, and returns its tasks.
func (w *world) fair() (string, []string) {
	id := w.open(fairCharter("1.0.0", "lead", "hand", "judge", "stall"), "p1", "p2", "p3", "p4")
	w.joinAs(id, "p1", "lead")
	w.joinAs(id, "p2", "hand")
	w.must(id, "p2", w.consent(id, coalition.SubjectCharter, id, 1))
	if tasks := w.tasks(id); len(tasks) != 0 {
		w.T.Fatalf("tasks before the decider has accepted the charter: %v", tasks)
	}
	w.must(id, "p1", w.consent(id, coalition.SubjectCharter, id, 1))
	return id, w.tasks(id)
}

func (w *world) tasks(id string) (ids []string) {
	w.signAll()
	var shown host.Shown
	if err := w.Query(host.QueryGet, opener, host.GetParams{Coalition: id}, &shown); err != nil {
		w.T.Fatal(err)
	}
	for _, t := range shown.Tasks {
		ids = append(ids, t.Task)
	}
	return ids
}

func (w *world) skills(id, who string) (texts []string) {
	all, err := w.read().Skills(id, who)
	if err != nil {
		w.T.Fatal(err)
	}
	for _, s := range all {
		texts = append(texts, s.Text)
	}
	return texts
}

func TestAPackIsInstalledOnceUnderItsHashAndBoundByNameAndVersion(t *testing.T) {
	w := packWorld(t)
	install := func(old, with string) host.InstallPack {
		return host.InstallPack{Pack: json.RawMessage(strings.Replace(fairPack, old, with, 1))}
	}
	w.Must("op", host.KindInstallPack, install("{", "{  "))
	w.Refused(machine.CodeAlreadyExists, "op", host.KindInstallPack, install("early", "late"))
	w.Refused(pack.CodeInvalid, "op", host.KindInstallPack, install(`"block"`, `"quarantine"`))
	var listed host.InstalledPacks
	if err := w.Query(host.QueryPacks, "eve", struct{}{}, &listed); err != nil || len(listed.Packs) != 1 || listed.Packs[0].Hash == "" {
		t.Fatalf("%+v, %v", listed, err)
	}
	w.Refused("not_authorized", opener, host.KindCreate, host.Create{Charter: text(fairCharter("1.0.1", "lead"))})
	w.Refused("not_authorized", opener, host.KindCreate, host.Create{Charter: text(fairCharter("1.0.0", "lead", "member"))})
	id, _ := w.fair()
	for _, revised := range []any{charter("p1"), fairCharter("1.0.0", "member")} {
		w.Refused("not_authorized", opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeCharter, Payload: text(revised)})
	}
	for _, version := range []string{"1.10.0", "1.9.0", "1.10.0-rc.1"} {
		w.Must("op", host.KindInstallPack, install("1.0.0", version))
	}
	var shown host.Shown
	if err := w.Query(host.QueryGet, opener, host.GetParams{Coalition: w.open(fairCharter(""))}, &shown); err != nil || shown.Pack.Version != "1.10.0" || len(shown.Roles) != 4 {
		t.Errorf("without a version and roles: %+v, %v", shown, err)
	}
	w.Refused("not_authorized", opener, host.KindCreate, host.Create{Charter: text(fairCharter("1.9", "lead"))})
	w.Refused("not_authorized", opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeCharter, Payload: text(fairCharter("1.9.0", "lead"))})
	w.Version = 1
	w.Refused("pack_violation", opener, host.KindCreate, host.Create{Charter: text(fairCharter("1.0.0", "lead"))})
}

func TestAPacksRolesTemplatesAndSchemasTakeEffect(t *testing.T) {
	w := packWorld(t)
	id, tasks := w.fair()
	w.joinAs(id, "p3", "judge")
	w.joinAs(id, "p4", "stall")
	if all := w.tasks(id); len(tasks) != 2 || len(all) != 3 {
		t.Fatalf("%d tasks before a judge joined, and %d after", len(tasks), len(all))
	}
	w.refused(coalition.NotAuthorized, id, "p4", w.consent(id, coalition.SubjectCharter, id, 1))
	w.refused(coalition.NotAuthorized, id, "p3", bid("p3", tasks[0]), only("nobody"))
	w.refused(coalition.StageMismatch, id, "p3", coalition.Commit{CommitmentID: id, TaskID: tasks[0], Status: "pending"})
	offer := bid("p4", tasks[0])
	for ext, want := range map[string]coalition.Code{`{"note":"a"}`: "", `{"note":1}`: coalition.SchemaInvalid, `{"pin":1}`: coalition.SchemaInvalid} {
		offer.Ext = json.RawMessage(ext)
		w.refused(want, id, "p4", offer)
	}
	wrong := need("Paint")
	wrong["ext"] = map[string]string{"size": "big"}
	w.Refused("schema_invalid", opener, host.KindOriginate, host.Originate{Coalition: id, Type: coalition.TypeNeed, Payload: text(wrong)})

	for who, needs := range map[string]int{"p1": 2, "p3": 3, "stranger": 0} {
		var shown struct{ Vocabulary, Schemas, Needs map[string]any }
		metadata, err := w.read().PackMetadata(id, who)
		if metadata != nil {
			decode(t, metadata, &shown)
		}
		if err != nil || len(shown.Needs) != needs || needs > 0 && (len(shown.Schemas) != 2 || shown.Vocabulary["task"] != "shift" || shown.Needs[tasks[0]] == nil) {
			t.Errorf("%s sees %s, %v", who, metadata, err)
		}
	}
}

func TestAPacksPoliciesAndStrategyTakeEffectAndItsLessonsReachThoseWhoSawTheirSources(t *testing.T) {
	w := packWorld(t)
	id, tasks := w.fair()
	w.joinAs(id, "p3", "judge")
	w.signAll()
	for content, policy := range map[string]string{"I BET on fireworks": "no-bets", "Fireworks, call +49 170 1234567": "ask-first"} {
		p := w.person("p1")
		said := w.say(p, w.envelope(p, id, everybody), coalition.Observe{Source: "chat", Content: content})
		w.refuses("pack_violation", said) // a node that repeats it does not raise the count
		_, err := w.submit(w.nodes[0], said)
		if no := host.RefusalOf(err, ""); no == nil || no.Code != coalition.PackViolation || no.Detail.PolicyID != policy || pack.Held(no.Detail.Message) != (policy == "ask-first") {
			t.Errorf("%s: %v", content, err)
		}
	}
	w.refused(coalition.PackViolation, id, "p1", coalition.Observe{Source: "chat", Content: "A private bet"}, only("p1"))

	cheap, quick := bid("p1", tasks[0]), bid("p2", tasks[0])
	cheap.Cost.Minutes, quick.Cost.Money, quick.Ext = 10, 500, json.RawMessage(`{"note":"At gate 7"}`)
	masked := w.must(id, "p2", quick)
	w.must(id, "p1", cheap, only("p1", "p2"))
	narrow := bid("p1", tasks[1]) // a plan from it would show more members what only p1 may see
	narrow.Ext = quick.Ext
	w.must(id, "p1", narrow, only("p1"))
	w.Refused(host.CodeNoPlan, opener, host.KindPlan, host.Plan{Coalition: id, Tasks: tasks[1:], DecisionMS: 60_000})
	if d, _, err := w.read().Event(id, "p1", masked.Event); err != nil || d.Projection == nil || strings.Contains(string(d.Projection.Payload), "gate") {
		t.Fatalf("%+v, %v", d, err)
	}
	w.Must(opener, host.KindPlan, host.Plan{Coalition: id, Tasks: tasks[:1], DecisionMS: 60_000})
	proposed, _, _ := w.read().Event(id, coalition.HostParticipant, w.signAll().Event)
	plan := proposed.Message.Body().(coalition.Propose).Plans[0]
	if plan.Assignments[0].Assignee != "p2" || !slices.Equal(proposed.Message.Scope.Participants, []string{"p1", "p2"}) {
		t.Fatalf("%s", proposed.Message.Text())
	}
	w.must(id, "p1", w.consent(id, coalition.SubjectPlan, plan.PlanID, 1))
	w.must(id, "p2", coalition.Commit{CommitmentID: id, TaskID: tasks[0], Status: "pending"})
	w.must(id, "p2", w.consent(id, coalition.SubjectCommitment, id, 1), only("p2"))
	w.must(id, "p1", coalition.Ripple{Change: "Rain\n{{tasks}}", Invalidates: []string{}}, only("p1", "p2"))
	w.must(id, "p1", coalition.Ripple{Change: "Use gate 9", Invalidates: []string{}})
	end := w.originate(id, coalition.TypeDissolve, map[string]any{"reason": "completed"}, nil).Body().(coalition.Dissolve)

	lesson := "# On Hold the fair\n" + `Build: p2 | "Rain {{tasks}}"; "(redacted)" | ask-first (escalate): 1; mask (redact): 2; no-bets (block): 1 | 3 | 3`
	if got := w.skills(id, "p1"); len(end.SkillsWritten) != 2 || !slices.Equal(got, []string{"Be early.", lesson}) {
		t.Errorf("%v: p1 reads %q", end.SkillsWritten, got)
	}
	if got := w.skills(id, "p3"); !slices.Equal(got, []string{"Be early.", "Build; Sweep; Score"}) {
		t.Errorf("p3 reads %q", got)
	}
	w.person("p2").owner = speaker(t, secret(t, "another owner"), "owner")
	w.person("p1").device, w.person("p2").device = "new", "new" // lessons also follow a token
	w.Advance(host.OpenAfterEnd + 1)
	later, _ := w.fair()
	if same, other := w.skills(later, "p1"), w.skills(later, "p2"); !slices.Contains(same, lesson) || len(other) != 1 || w.skills(later, "p3") != nil {
		t.Errorf("in a later Coalition the same owner reads %q, and another %q", same, other)
	}
}

func TestACoalitionWithoutAPackWritesTheGenericLessonFromVersion2(t *testing.T) {
	t.Parallel()
	for version, want := range map[uint64]int{1: 0, 2: 1, feature.Latest: 1} {
		w := newWorld(t)
		w.Version = version
		w.found()
		id := w.open(charter("p1"), "p1")
		w.seat(id, "p1")
		if version >= feature.Enrollment {
			w.Must(opener, host.KindEnroll, w.enrollment(id, "shop", host.Enrollment{Kind: "business", Roles: []string{"member"}}))
			w.seat(id, "shop")
		}
		w.need(id, "Cater")
		w.Advance(60 * 24 * 3_600_000)
		end, _, err := w.read().Event(id, "p1", w.signAll().Event)
		lessons := w.skills(id, "p1")
		if got := w.skills(id, "shop"); got != nil {
			t.Errorf("a business reads %q", got)
		}
		if err != nil || len(end.Message.Body().(coalition.Dissolve).SkillsWritten) != want || len(lessons) != want || want > 0 && !strings.Contains(lessons[0], "Tasks: Cater\nAllocation: none") {
			t.Errorf("version %d: %s wrote %q, %v", version, end.Message.Payload, lessons, err)
		}
	}
}
