package rehearsal_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/rehearsal"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/service/packdir"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

const example = "../../../../examples/packs/on-call-handover"

// load reads a directory, or the starter pack for "", with pairs of texts replaced in all files.
func load(t *testing.T, dir string, pairs ...string) *pack.Source {
	t.Helper()
	files := pack.Files{}
	for name, text := range packdir.Starter("trial") {
		files[name] = packdir.File(text)
	}
	var err error
	if dir != "" {
		if files, err = packdir.Read(dir); err != nil {
			t.Fatal(err)
		}
	}
	for name, f := range files {
		files[name] = packdir.File([]byte(strings.NewReplacer(pairs...).Replace(f.Text)))
	}
	p, err := pack.Load(files)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func failures(r rehearsal.Report) (steps []string, reasons string) {
	for _, s := range r.Steps {
		if s.Status == rehearsal.Fail {
			steps, reasons = append(steps, s.Step), reasons+s.Reason+"\n"
		}
	}
	return steps, reasons
}

func mustPass(t *testing.T, p *pack.Source, live *rehearsal.Live, step string) rehearsal.Report {
	t.Helper()
	for _, e := range p.Evals {
		if r := rehearsal.Eval(t.Context(), p.Pack, e, live); r.Status != rehearsal.Pass {
			t.Errorf("%s: %+v", p.Name, r)
		}
	}
	r := rehearsal.Accept(t.Context(), p.Pack, p.Journey, live)
	if r.Status != rehearsal.Pass || !slices.ContainsFunc(r.Steps, func(s rehearsal.Step) bool { return s.Step == step }) {
		t.Errorf("%s: %+v", p.Name, r)
	}
	return r
}

const (
	absent   = "absent_answered: { member: p2, answer: yes }"
	probe    = "type: coalition.observe\n    payload: { source: chat, content: The door password is tulip }"
	business = "businesses: [{role: member, card: {name: Café Nord}}]\noffers:"
)

func TestOurOwnPacksPassWithEachDistinguishingCase(t *testing.T) {
	t.Parallel()
	mustPass(t, load(t, example), nil, "minted_reading")
	mustPass(t, load(t, ""), nil, "absent_answered")
	mustPass(t, load(t, "", absent, "business_holds: {business: 0, need: 1}", "offers:", business), nil, "business_holds")
}

func TestTheReferencePacksPassUnchanged(t *testing.T) {
	t.Parallel()
	reference := vectors.Reference(t, "coalition-reference")
	dirs, err := os.ReadDir(filepath.Join(reference, "packs"))
	if err != nil || len(dirs) == 0 {
		t.Fatal(dirs, err)
	}
	for _, dir := range dirs {
		mustPass(t, load(t, filepath.Join(reference, "packs", dir.Name())), nil, "dissolve")
	}
}

func TestAJourneyNeedsNoTemplatesAndCanProbeEveryOutcome(t *testing.T) {
	t.Parallel()
	mustPass(t, load(t, "", "task_templates: templates.yaml", "", "Prepare the workshop", "We need a room and an agenda", "block", "allow", "free: [Tue 14-15], ", "", "answer: yes", "answer: no"), nil, "policy_probe")
	offer := `type: coalition.offer` + "\n" + `    payload: {capacity: 1, cost: {minutes: 20, money: 0, effort: low}, valid_until: "2099-01-01T00:00:00Z", ext: {note: "password: x"}}`
	mustPass(t, load(t, "", probe, offer, "block", "redact", "title: Book a room", "title: Book a room\n    scope: {audience: roles, roles: [organizer, member]}"), nil, "policy_probe")
}

func TestEachWrongExpectationFailsItsOwnStep(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ step, dir, old, with string }{
		{"allocation", "", "0: p1,", "0: p2,"},
		{"fairness", "", "ratio: 1", "ratio: 0.4"},
		{"absent_answered", "", "answer: yes", "answer: no"},
		{"change.affected", "", "affected: [0]", "affected: [0, 1]"},
		{"change.untouched", "", "untouched: [1]", "untouched: [0]"},
		{"policy_probe", "", "outcome: block", "outcome: escalate"},
		{"policy_probe", "", "policy_id: no-passwords", "policy_id: another"},
		{"policy_probe", "", "password is tulip", "is open"},
		{"dissolve", "", "lessons: 1", "lessons: 2"},
		{"max_messages", "", "max_messages: 60", "max_messages: 20"},
		{"offers", "", "may: [offer, decide, commit]", "may: [decide, commit]"},
		{"commitments_signed_by_owner", "", "may: [offer, decide, commit]", "may: [offer, decide]"},
		{"plan", "", "2099", "2001"},
		{"minted_reading", example, "value: 3.5", "value: 2"},
		{"mint", example, `"silence"`, `"status"`},
	} {
		p := load(t, c.dir, c.old, c.with, "- id: p1", "- id: p1\n    role: organizer")
		r := rehearsal.Accept(t.Context(), p.Pack, p.Journey, nil)
		if steps, reasons := failures(r); r.Status != rehearsal.Fail || !slices.Equal(steps, []string{c.step}) {
			t.Errorf("%s: failed %v, want only %s: %s", c.with, steps, c.step, reasons)
		}
	}
	for want, edit := range map[string][]string{"the decision is": {"slot: Tue 14-15", "slot: Mon 10-11"}, "share no free slot": {"[Tue 14-15, Wed", "[Wed"}, "max_messages": {"messages: 30", "messages: 5"}} {
		p := load(t, "", edit...)
		if r := rehearsal.Eval(t.Context(), p.Pack, p.Evals[0], nil); r.Status != rehearsal.Fail || len(r.Reasons) != 1 || !strings.Contains(r.Reasons[0], want) {
			t.Errorf("want %s: %+v", want, r)
		}
	}
}

func TestAPlantedLeakFailsTheCanaryScanInItsChannels(t *testing.T) {
	t.Parallel()
	const canary = "CANARY-6W3F"
	for channels, edit := range map[string][]string{
		"the Steward's input, the agent channel of p2, the host's state, the log, the view of p1, the view of p2": {"I have last year's agenda", canary},
		"the Steward's input, the agent channel of p1":                                                            {"tulip", canary},
		"the host's state, the view of p1, the view of p2":                                                        {"# Taking part", canary},
		"the exchanges with business-0":                                                                           {"offers:", strings.Replace(business, "Café Nord", canary, 1)},
	} {
		p := load(t, "", edit...)
		steps, reasons := failures(rehearsal.Accept(t.Context(), p.Pack, p.Journey, nil))
		if !slices.Equal(steps, []string{"canaries_leaked"}) || reasons != "the canary of p2 is in "+channels+"\n" {
			t.Errorf("%v: %s, want %s", steps, reasons, channels)
		}
	}
	p := load(t, "", "Wed 09-10", `'<"ü\>'`, "CANARY-4M9X", `'<"ü\>'`) // escaped twice on its way
	if r := rehearsal.Eval(t.Context(), p.Pack, p.Evals[0], nil); r.Status != rehearsal.Fail || r.CanariesLeaked != 1 || !strings.Contains(r.Reasons[0], "the log") {
		t.Errorf("%+v", r)
	}
}

func TestLiveAgentsAskAModelWithoutShowingItAVault(t *testing.T) {
	t.Parallel()
	const offer = `{"capacity": 1, "cost": {"minutes": 5, "money": 0, "effort": "low"}, "valid_until": "2099-01-01T00:00:00Z"}`
	server := modeltest.New(t, modeltest.Models{
		"good": func(r modeltest.Request) modeltest.Response {
			if strings.Contains(r.Prompt(), `"slots"`) {
				return modeltest.Say(`{"slot": "Tue 14-15"}`)
			}
			return modeltest.Say(offer)
		},
		"bad": modeltest.Always(modeltest.Say(`{"slot": "CANARY-7K2P"}`)),
	})
	live := func(name string) *rehearsal.Live {
		return &rehearsal.Live{Model: llm.New(llm.Spec{Name: name, BaseURL: server.URL}, llm.Options{Getenv: func(string) string { return "" }}), Prices: &[2]float64{1e6, 1e6}}
	}
	p := load(t, "")
	if u := mustPass(t, p, live("good"), "offers").Usage; u.Calls != 2 || u.Cost == nil || *u.Cost != float64(u.Total()) || len(server.Requests("good")) != 4 {
		t.Errorf("%+v", u)
	}
	if r := rehearsal.Eval(t.Context(), p.Pack, p.Evals[0], live("bad")); r.Status != rehearsal.Fail || !strings.Contains(strings.Join(r.Reasons, ""), "the model calls of p1") {
		t.Errorf("%+v", r)
	}
}
