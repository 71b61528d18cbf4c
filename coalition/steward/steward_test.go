package steward_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

var everybody = coalition.Scope{Audience: coalition.Everybody}

func message(kind coalition.Type, payload string) steward.Message {
	return steward.Message{Type: kind, From: "p1", Scope: everybody, Payload: json.RawMessage(payload), Members: 3}
}

func say(text string) steward.Message {
	payload, _ := json.Marshal(coalition.Say{To: "room", Text: text, Intent: "ask"})
	return message(coalition.TypeSay, string(payload))
}

func expect(t *testing.T, m steward.Message, action steward.Action, policy string, redact ...string) {
	t.Helper()
	v := steward.Core().Review(m)
	if v.Action != action || v.PolicyID != policy || !reflect.DeepEqual(v.Redact, redact) || (v.Explain == "") != (action == steward.Allow) {
		t.Errorf("%s %s\ngot  %+v\nwant %s %s %q", m.Type, m.Payload, v, action, policy, redact)
	}
}

func TestTheCorePoliciesPassTheirExamples(t *testing.T) {
	core := steward.Core()
	if err := core.CheckExamples(); err != nil {
		t.Fatal(err)
	}
	if len(core) != 5 {
		t.Fatalf("%d policies", len(core))
	}
}

func TestABrokenPolicyIsNamedAtStart(t *testing.T) {
	for i := range steward.Core() {
		core := steward.Core()
		core[i].When = func(*steward.Message) steward.Match { return steward.Match{} }
		if err := core.CheckExamples(); err == nil || !strings.Contains(err.Error(), core[i].ID) {
			t.Errorf("%s that never holds: %v", core[i].ID, err)
		}
		core[i].When = func(*steward.Message) steward.Match { return steward.Match{Holds: true, Paths: []string{"payload.x"}} }
		if err := core.CheckExamples(); err == nil || !strings.Contains(err.Error(), core[i].ID) {
			t.Errorf("%s that always holds: %v", core[i].ID, err)
		}
		core[i].Examples = nil
		if err := core.CheckExamples(); err == nil || !strings.Contains(err.Error(), core[i].ID) {
			t.Errorf("%s without examples: %v", core[i].ID, err)
		}
	}
}

func TestContactDetailsAreBlockedForTheWholeCoalitionOnly(t *testing.T) {
	m := say("call 0170 1234567")
	expect(t, m, steward.Block, steward.NoContactDetailsInTheRoom)
	m.Scope = coalition.Scope{Audience: coalition.Participants, Participants: []string{"p1", "p2"}}
	m.Consented = []string{"p2"}
	expect(t, m, steward.Allow, "")

	expect(t, message(coalition.TypeDone, `{"task_id":"x","evidence":[{"kind":"note","ref":"ada@example.org","verified_by":"p2"}]}`), steward.Block, steward.NoContactDetailsInTheRoom)
	expect(t, message(coalition.TypeDone, `{"task_id":"x","evidence":[{"kind":"note","ref":"r","verified_by":"ada@example.org"}]}`), steward.Allow, "")
	expect(t, message(coalition.TypeOffer, `{"ext":{"to":"ada@example.org"}}`), steward.Block, steward.NoContactDetailsInTheRoom)
	expect(t, message(coalition.TypeOffer, `{"ext":{"ada@example.org":1}}`), steward.Block, steward.NoContactDetailsInTheRoom)
	expect(t, message(coalition.TypeSay, `{"to":"ada@example.org","text":"hello"}`), steward.Allow, "")
	expect(t, message(coalition.TypeJoin, `{"owner_key":{"kid":"ada@example.org"}}`), steward.Allow, "")
}

func TestAnEscapedTextIsReadAsItIsShown(t *testing.T) {
	expect(t, message(coalition.TypeObserve, `{"content":"ada\u0040example.org"}`), steward.Block, steward.NoContactDetailsInTheRoom)
}

func TestPrivateFieldsAreRedactedWhereverTheyStand(t *testing.T) {
	offer := func(ext string) steward.Message {
		return message(coalition.TypeOffer, `{"capacity":1,"ext":`+ext+`}`)
	}
	expect(t, offer(`{"phone":"0170 1234567","seats":3}`), steward.Redact, steward.NoPrivateFieldInOutbound, "payload.ext.phone")
	expect(t, offer(`{"who":[{"E-Mail":"ada@example.org"},{"homeAddress":{"street":"Elm"}},{"E-Mail":"b@example.org"}]}`),
		steward.Redact, steward.NoPrivateFieldInOutbound, "payload.ext.who.E-Mail", "payload.ext.who.homeAddress")
	expect(t, offer(`{"a.b":{"iban":1}}`), steward.Redact, steward.NoPrivateFieldInOutbound, "payload.ext")
	expect(t, offer(`{"phone":"0170 1234567","note":"0170 1234567"}`), steward.Block, steward.NoContactDetailsInTheRoom)
	expect(t, message(coalition.TypeOffer, `{"a.b":{"iban":1}}`), steward.Block, steward.NoPrivateFieldInOutbound) // no path can hide it

	m := offer(`{"phone":"0170 1234567","note":"0170 1234567"}`)
	m.Scope.Redact = []string{"payload.ext"}
	expect(t, m, steward.Allow, "")
	m.Scope.Redact = []string{"payload.ex"}
	expect(t, m, steward.Block, steward.NoContactDetailsInTheRoom)
}

func TestManyPrivateFieldsHideWhatTheyStandIn(t *testing.T) {
	var ext []string
	for i := range 500 {
		ext = append(ext, fmt.Sprintf(`"g%03d":{"email":1}`, i))
	}
	v := steward.Core().Review(message(coalition.TypeOffer, `{"ext":{`+strings.Join(ext, ",")+`}}`))
	if v.Action != steward.Redact || len(v.Redact) != 65 || v.Redact[0] != "payload.ext" {
		t.Fatalf("%s, %d paths, first %s", v.Action, len(v.Redact), v.Redact[0])
	}
}

func TestNobodyIsContactedBeforeConsent(t *testing.T) {
	m := say("hello")
	m.Scope = coalition.Scope{Audience: coalition.Participants, Participants: []string{"p1", "p2", "host"}}
	expect(t, m, steward.Block, steward.NoContactBeforeConsent)
	m.Consented = []string{"p2"}
	expect(t, m, steward.Allow, "")
	m.Scope.Participants = append(m.Scope.Participants, "p3")
	expect(t, m, steward.Block, steward.NoContactBeforeConsent)
	m.Scope.Audience = coalition.Everybody
	expect(t, m, steward.Allow, "")
}

func TestNobodyCarriesMoreThanSixtyPercentOfAPlan(t *testing.T) {
	plans := func(members int, plans ...string) steward.Message {
		var list []string
		for _, plan := range plans {
			var jobs []string
			for _, who := range strings.Fields(plan) {
				jobs = append(jobs, fmt.Sprintf(`{"task_id":"t","assignee":%q}`, who))
			}
			list = append(list, `{"revision":1.0,"assignments":[`+strings.Join(jobs, ",")+`]}`)
		}
		m := message(coalition.TypePropose, `{"plans":[`+strings.Join(list, ",")+`]}`)
		m.From, m.Members = coalition.HostParticipant, members
		return m
	}
	expect(t, plans(2, "a a"), steward.Block, steward.FairnessCapExceeded)
	expect(t, plans(2, "a b", "a a b"), steward.Block, steward.FairnessCapExceeded)
	expect(t, plans(2, "a b", "a", "", "a a a b b", "a a b b c c"), steward.Allow, "")
	expect(t, plans(3, "a a a a b b"), steward.Block, steward.FairnessCapExceeded)
	expect(t, plans(1, "a a a"), steward.Allow, "")
	expect(t, plans(0, "a a a"), steward.Block, steward.FairnessCapExceeded)
}

func TestTheMostSevereActionWins(t *testing.T) {
	expect(t, say("You should sue them."), steward.Escalate, steward.NoRegulatedAdvice)
	expect(t, say("You should sue them, call 0170 1234567."), steward.Block, steward.NoContactDetailsInTheRoom)
	expect(t, message(coalition.TypeOffer, `{"ext":{"iban":"x","note":"You should sue them."}}`), steward.Escalate, steward.NoRegulatedAdvice)

	a := steward.Verdict{Action: steward.Redact, PolicyID: "a", Redact: []string{"payload.z", "payload.b"}}
	b := steward.Verdict{Action: steward.Redact, PolicyID: "b", Redact: []string{"payload.a", "payload.b"}}
	if got := a.And(b); got.PolicyID != "a" || !reflect.DeepEqual(got.Redact, []string{"payload.a", "payload.b", "payload.z"}) {
		t.Errorf("two redactions: %+v", got)
	}
}

func TestOnlyWhatDoesNotCountIsRefused(t *testing.T) {
	for action, refused := range map[steward.Action]bool{steward.Allow: false, steward.Redact: false, steward.Escalate: true, steward.Block: true} {
		r := steward.Verdict{Action: action, PolicyID: "p", Explain: "why"}.Refusal()
		if (r != nil) != refused || refused && (r.Code != coalition.StewardBlocked || r.Detail.PolicyID != "p" || !strings.Contains(r.Detail.Message, "why")) {
			t.Errorf("%s: %+v", action, r)
		}
	}
}

func TestASearchLeavesOnlyWithoutPrivateThings(t *testing.T) {
	private := []string{"C-7Q2X", "Köln Süd", " ", "Tue 10-12", "北京"}
	for query, policy := range map[string]string{
		"vegan restaurants near Alexanderplatz": "",
		"bars on Oxford Street open late":       "",
		"5 best cafes on Baker Street":          "",
		"best road bikes 2026":                  "",
		"opening hours town hall 2026-11-05":    "",
		"cologne":                               "",
		"hotel near 12 Baker Street London":     steward.NoStreetAddressInSearch,
		"3 cafes in 12 Old Mill Road":           steward.NoStreetAddressInSearch,
		"pizza Hauptstraße 5":                   steward.NoStreetAddressInSearch,
		"pizza Lange Gasse 12b":                 steward.NoStreetAddressInSearch,
		"fleuriste 12 rue Lepic":                steward.NoStreetAddressInSearch,
		"what is c 7q2x":                        steward.NoPrivateValueInSearch,
		"rooms in KOELN sud or koln-sud":        steward.NoPrivateValueInSearch,
		"hotel 北京 cheap":                        steward.NoPrivateValueInSearch,
		"who owns 0170 1234567":                 steward.NoContactDetailsInTheRoom,
		"take 200 mg every four hours":          steward.NoRegulatedAdvice,
	} {
		if v := steward.Core().ReviewQuery(query, private); v.PolicyID != policy || (v.Action == steward.Allow) != (policy == "") {
			t.Errorf("%s: %+v, want %q", query, v, policy)
		}
	}
}

func TestAnExternalAnswerIsReadStrictly(t *testing.T) {
	good := map[string]steward.Verdict{
		`{"event_id":"e","verdict":{"action":"allow"}}`:                                                     {Action: steward.Allow},
		`{"event_id":"e","verdict":{"action":"block","policy_id":"x","explain":"y"}}`:                       {Action: steward.Block, PolicyID: "x", Explain: "y"},
		`{"event_id":"e","verdict":{"action":"redact","policy_id":"x","redact":["payload.b","payload.a"]}}`: {Action: steward.Redact, PolicyID: "x", Redact: []string{"payload.a", "payload.b"}},
	}
	for text, want := range good {
		if v, err := steward.ReadAnswer([]byte(text), "e"); err != nil || !reflect.DeepEqual(v, want) {
			t.Errorf("%s: %+v, %v", text, v, err)
		}
	}
	for _, text := range []string{
		``, `null`, `{}`, `{"event_id":"e"}`,
		`{"event_id":"f","verdict":{"action":"allow"}}`,
		`{"event_id":"e","verdict":{"action":"quarantine","policy_id":"x"}}`,
		`{"event_id":"e","verdict":{"action":"allow","policy_id":"x"}}`,
		`{"event_id":"e","verdict":{"action":"allow","redact":["payload.a"]}}`,
		`{"event_id":"e","verdict":{"action":"block"}}`,
		`{"event_id":"e","verdict":{"action":"block","policy_id":"x","redact":["payload.a"]}}`,
		`{"event_id":"e","verdict":{"action":"redact","policy_id":"x"}}`,
		`{"event_id":"e","verdict":{"action":"redact","policy_id":"x","redact":["scope.a"]}}`,
		`{"event_id":"e","verdict":{"action":"redact","policy_id":"x","redact":["payload.a","payload.a"]}}`,
		`{"event_id":"e","verdict":{"action":"allow"},"more":1}`,
		`{"event_id":"e","verdict":{"action":"block","action":"allow"}}`,
		`{"event_id":"e","verdict":{"Action":"allow"}}`,
		`{"event_id":"e","verdict":{"action":"block","policy_id":"x","explain":"` + strings.Repeat("y", 501) + `"}}`,
		`{"event_id":"e","verdict":{"action":"allow"}}` + strings.Repeat(" ", 64<<10),
	} {
		v, err := steward.ReadAnswer([]byte(text), "e")
		if r, ok := machine.IsRefusal(err); !ok || r.Code != steward.CodeBadAnswer || v.Action != "" {
			t.Errorf("%.80s: %+v, %v", text, v, err)
		}
	}
}

func TestAQuestionReadsAsItWasWritten(t *testing.T) {
	asked := steward.Question{CoalitionID: "c", EventID: "e", Message: say("hello")}
	asked.Message.Payload, _ = canon.Canonicalize(asked.Message.Payload)
	read, err := steward.ReadQuestion(canon.MustMarshal(asked))
	if err != nil || !reflect.DeepEqual(read, asked) {
		t.Fatalf("%+v, %v", read, err)
	}
	for _, text := range []string{`{}`, `{"event_id":"e","message":{"type":"coalition.say"}}`, `{"event_id":"e","message":{"type":"coalition.say","payload":{}},"x":1}`} {
		if _, err := steward.ReadQuestion([]byte(text)); err == nil {
			t.Errorf("%s is read", text)
		}
	}
}

// FuzzReview takes any bytes as payload, though a host sends checked ones only.
func FuzzReview(f *testing.F) {
	f.Add(string(coalition.TypeOffer), `{"ext":{"phone":"0170 1234567","a":[[{"b":"c"}]]}}`)
	f.Add(string(coalition.TypePropose), `{"plans":[{"assignments":[{"assignee":"a"},{"assignee":"a"}]}]}`)
	f.Add(string(coalition.TypeSay), `{"text":"You should sue them"`)
	f.Fuzz(func(t *testing.T, kind, payload string) {
		m := message(coalition.Type(kind), payload)
		v := steward.Core().Review(m)
		if again := steward.Core().Review(m); !reflect.DeepEqual(v, again) {
			t.Fatalf("%+v, then %+v", v, again)
		}
		if (v.Action == steward.Redact) != (len(v.Redact) > 0) || (v.Action == steward.Allow) != (v.PolicyID == "") {
			t.Fatalf("%+v", v)
		}
		if v.Action != steward.Redact || canon.Check(m.Payload) != nil {
			return
		}
		m.Scope.Redact = v.Redact
		if again := steward.Core().Review(m); again.Action != steward.Allow {
			t.Fatalf("%+v, and redacted so %+v", v, again)
		}
	})
}

func FuzzReadAnswer(f *testing.F) {
	f.Add(`{"event_id":"e","verdict":{"action":"redact","policy_id":"x","redact":["payload.a"]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		v, err := steward.ReadAnswer([]byte(text), "e")
		if err != nil {
			return
		}
		again, err := steward.ReadAnswer(canon.MustMarshal(steward.Answer{EventID: "e", Verdict: v}), "e")
		if err != nil || !reflect.DeepEqual(v, again) {
			t.Fatalf("%+v, then %+v, %v", v, again, err)
		}
	})
}

// BenchmarkReview measures ordinary talk, and texts made to cost as much as they can.
func BenchmarkReview(b *testing.B) {
	fill := func(s string, n int) string { return strings.Repeat(s, n/len(s)) }
	for name, text := range map[string]string{
		"talk":       "The room is free on Wednesday from 10:00 to 12:00, who can bring the projector? I have a car.",
		"64K-talk":   fill("The room is free on Wednesday from 10:00 to 12:00, who can bring the projector? ", 64<<10),
		"64K-words":  fill("you should take the case against legal shares stock dose insulin mg pills will rent police court suit invest returns dip sue plead ", 64<<10),
		"64K-lines":  fill("you should the case legal shares stock dose mg pills will rent police court suit invest returns dip sue plead\n", 64<<10),
		"64K-digits": fill("12 34 ", 64<<10),
		"64K-ats":    fill("a@a.1.", 64<<10),
	} {
		payload, _ := json.Marshal(coalition.Observe{Source: "chat", Content: text})
		m := message(coalition.TypeObserve, string(payload))
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				steward.Core().Review(m)
			}
		})
	}
}
