package proof_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// The cases here are vectors for the SDKs too, so TestWriteVectorsForTheSDKs runs them.

// demand is what a verifier requires, as the flags of proof verify say it.
type demand struct {
	Call      json.RawMessage `json:"call,omitempty"`
	Approvals uint64          `json:"approvals,omitempty"`
	Approvers []string        `json:"approvers,omitempty"`
	Standing  bool            `json:"standing,omitempty"`
	Rule      string          `json:"rule,omitempty"`
	Operators uint64          `json:"operators,omitempty"`
	Emergency bool            `json:"emergency,omitempty"`
	Keys      string          `json:"keys,omitempty"`
	Passkeys  bool            `json:"passkeys,omitempty"`
}

func (d demand) check(c *proof.Checked) (counted []string, err error) {
	e := proof.Expected{
		Approvals: d.Approvals, Approvers: d.Approvers, Standing: d.Standing,
		Operators: d.Operators, Emergency: d.Emergency, Passkeys: d.Passkeys,
	}
	if d.Call != nil {
		e.SHA256 = must(proof.HashOf(d.Call))
	}
	if d.Keys != "" {
		e.Keys = must(proof.ParseKeys([]byte(d.Keys)))
	}
	if d.Rule != "" {
		if e.Rule, e.RuleVersion, err = approval.ParseRule(d.Rule); err != nil {
			return nil, err
		}
	}
	return c.Require(e)
}

type approvalVector struct {
	Name    string          `json:"name"`
	Genesis json.RawMessage `json:"genesis"`
	Proof   json.RawMessage `json:"proof"`
	Demand  demand          `json:"demand"`
	Code    string          `json:"code"`
	Counted []string        `json:"counted"`
}

const (
	deployCall  = `{"arguments":{"to":"prod"},"id":"1","reason":"why","server":"ci","tool":"deploy","type":"tool_call"}`
	deploy      = `{"arguments":{"to":"prod"},"server":"ci","tool":"deploy"}`
	harmless    = `{"arguments":{"to":"test"},"id":"1","reason":"why","server":"ci","tool":"deploy","type":"tool_call"}`
	roundID     = "eve/deploy"
	decisionID  = "01JD0000000000000000000000"
	fewApproved = approval.CodeFewApprovers
)

type fields = map[string]any

// forger holds the keys of all voters, and so proves whatever it likes. It also gets any action
// that the people have ever signed.
type forger struct {
	*cluster
	people map[string]sign.Key
}

func (v *vectors) forger() *forger {
	c := v.cluster(4, 1)
	return &forger{c, map[string]sign.Key{"ada": c.key(), "ben": c.key(), "cyd": c.key(), "dee": c.key()}}
}

// answer is what a person signs about a call. more adds fields to the body, or removes them with nil.
func (f *forger) answer(who, kind, call string, more ...fields) machine.Approver {
	seen := approval.Request("eve", []byte(call), 0)
	body := fields{"call_sha256": seen.CallSHA256, "content_sha256": seen.ContentSHA256}
	maps.Copy(body, map[string]fields{
		"agora.vote":          {"roundId": roundID, "choice": "yes"},
		"agora.veto":          {"roundId": roundID, "choice": "yes"},
		"acp.respond":         {"proposal_id": decisionID, "response_type": "endorse", "confidence": 0.9},
		"acp.resolve":         {"proposal_id": decisionID, "outcome": "approved", "note": "Grüße <&> 🚀"},
		"deliberatic.confirm": {"round": decisionID, "winner": decisionID, "accept": true, "answer": "allow"},
		"deliberatic.review":  {"round": decisionID, "winner": decisionID, "answer": "allow"},
	}[kind])
	for _, m := range more {
		maps.Copy(body, m)
	}
	maps.DeleteFunc(body, func(_ string, v any) bool { return v == nil })
	key := f.people[who]
	operator := map[string]string{"ada": "north", "ben": "south", "cyd": "north", "dee": "north"}[who]
	return machine.Approver{ID: who, Operator: operator, KID: key.KID(), Origin: key.KID(), InstalledBy: operator,
		Answer: must(must(key.Sign(f.genesis.Hash(), decisionID, kind, who, body)).Encode())}
}

func (f *forger) vote(who string, more ...fields) machine.Approver {
	return f.answer(who, "agora.vote", deployCall, more...)
}

func (f *forger) line(who, operator string) string {
	return approval.KeyLine(who, f.people[who].Public(), operator) + "\n"
}

func approvedBy(approvers ...machine.Approver) *machine.Approval {
	a := approval.Conclude(approval.Request("eve", []byte(deployCall), 1), true, approval.IDs(approvers))
	a.Approvers, a.Rule = approvers, &machine.AppliedRule{Domain: "acme.*", Version: 5, SHA256: strings.Repeat("5a", 32)}
	return a
}

func emergencyBy(member machine.Approver) *machine.Approval {
	a := approvedBy()
	a.Emergency = &member
	return a
}

// ended proves an event with a record, and checks what a demand makes of it.
func (f *forger) ended(name, event string, a *machine.Approval, d demand, want string, counted ...string) {
	f.Helper()
	subject := decisionID
	if event == "agora.resolved" {
		subject = roundID
	}
	index := f.log.Size()
	f.record(fsm.Record{Data: canon.MustMarshal(fields{"approval": a}), Genesis: f.genesis.Hash(), Index: index, Type: event, Subject: subject})
	p := f.proof(f.leaf(uint64(len(f.epochs)), index))
	if approval.NeedsPasskeyFormat(p.Leaf.Text) {
		p.V = approval.PasskeyFormat
	}
	got, err := d.check(must(must(proof.NewTrust(f.genesis)).Check(must(proof.Parse(p.Encode())))))
	code := ""
	if refusal, refused := machine.IsRefusal(err); refused {
		code = refusal.Code
	}
	if code != want || (err == nil) != (want == "") || !slices.Equal(got, counted) {
		f.Errorf("%s: counted %v with %v, want %v with code %q", name, got, err, counted, want)
	}
	f.out.approvals = append(f.out.approvals, approvalVector{name, f.genesis.Encode(), p.Encode(), d, want, counted})
}

func (f *forger) resolved(name string, a *machine.Approval, d demand, want string, counted ...string) {
	f.Helper()
	f.ended(name, "agora.resolved", a, d, want, counted...)
}

// demands are the requirements that trust the voters.
func (v *vectors) demands() {
	f := v.forger()
	two, all := approvedBy(f.vote("ada"), f.vote("ben")), approvedBy(f.vote("ada"), f.vote("ben"), f.vote("cyd"))
	old, reset, covered := *two, *two, *two
	old.Rule, old.Approvers = nil, nil
	reset.Rule = &machine.AppliedRule{Domain: "acme.*", Version: 5, Reset: 3}
	covered.Standing = []string{"eve/earlier"}

	f.resolved("a rule that has changed regularly", two, demand{Rule: "acme.*"}, "", "ada", "ben")
	f.resolved("the rule's version", two, demand{Rule: "acme.*@5"}, "", "ada", "ben")
	f.resolved("an older version", two, demand{Rule: "acme.*@6"}, approval.CodeOtherRule)
	f.resolved("a domain below the record's pattern", two, demand{Rule: "acme.deploy"}, approval.CodeOtherRule)
	f.resolved("no rule", &old, demand{Rule: "acme.*"}, approval.CodeOtherRule)
	f.resolved("a reset", &reset, demand{Rule: "acme.*"}, approval.CodeOtherRule)
	f.resolved("a reset after the known version", &reset, demand{Rule: "acme.*@2"}, approval.CodeOtherRule)
	f.resolved("an accepted reset", &reset, demand{Rule: "acme.*@3"}, "", "ada", "ben")
	for _, rule := range []string{"@1", "acme.*@", "acme.*@0", "acme.*@+1", "acme.*@1@1", "acme.*@1.0", "acme.*@9007199254740992"} {
		f.resolved("the rule "+rule, two, demand{Rule: rule}, machine.CodeMalformed)
	}

	f.resolved("two operators", two, demand{Operators: 2}, "", "ada", "ben")
	f.resolved("three approvers of two operators", all, demand{Operators: 3}, approval.CodeFewOperators)
	f.resolved("an operator of no permitted approver", all, demand{Operators: 2, Approvals: 2, Approvers: []string{"ada", "cyd"}}, approval.CodeFewOperators)
	f.resolved("a record without operators", &old, demand{Operators: 1}, approval.CodeFewOperators)
	f.resolved("an older record", &old, demand{Call: []byte(deploy), Approvals: 2}, "", "ada", "ben")
	f.resolved("another call", two, demand{Call: []byte(harmless)}, approval.CodeOtherCall)
	f.resolved("no record", nil, demand{Approvals: 1}, approval.CodeNoApproval)
	f.ended("a standing approval", approval.UsedEvent, &covered, demand{Rule: "acme.*"}, approval.CodeStanding)
	f.ended("an accepted standing approval", approval.UsedEvent, &covered, demand{Rule: "acme.*", Standing: true}, "", "ada", "ben")

	emergency := emergencyBy(f.vote("dee", fields{"emergency": true}))
	f.resolved("an emergency", emergency, demand{Rule: "acme.*"}, approval.CodeEmergency)
	f.resolved("an accepted emergency", emergency, demand{Rule: "acme.*", Approvals: 2, Operators: 2, Emergency: true}, "", "dee")
	f.resolved("an emergency under another rule", emergency, demand{Rule: "bolt.*", Emergency: true}, approval.CodeOtherRule)
	f.resolved("an emergency for another call", emergency, demand{Call: []byte(harmless), Emergency: true}, approval.CodeOtherCall)
	f.resolved("an emergency by somebody else", emergency, demand{Approvers: []string{"ada"}, Emergency: true}, fewApproved)
	f.resolved("a rejection where emergencies are accepted", approvedBy(), demand{Emergency: true}, approval.CodeNotApproved)
	f.resolved("too few where emergencies are accepted", two, demand{Approvals: 3, Emergency: true}, fewApproved)
}

// forgeries are what somebody who runs every node can put before a verifier who has the approvers' keys.
func (v *vectors) forgeries() {
	f := v.forger()
	keys := f.line("ada", "north") + f.line("ben", "south") + f.line("cyd", "north")
	both := demand{Call: []byte(deploy), Approvals: 2, Keys: keys}
	with := func(change func(*demand)) demand {
		d := both
		change(&d)
		return d
	}
	ada, ben := f.vote("ada"), f.vote("ben")
	f.resolved("two signatures", approvedBy(ada, ben), both, "", "ada", "ben")
	f.resolved("two signatures of the whole call", approvedBy(ada, ben), with(func(d *demand) { d.Call = []byte(deployCall) }), "", "ada", "ben")
	f.resolved("an unlisted third", approvedBy(ada, ben, f.vote("dee")), both, "", "ada", "ben")
	f.resolved("a second key", approvedBy(ada, ben), with(func(d *demand) { d.Keys = approval.KeyLine("ben", f.key().Public(), "") + "\n" + keys }), "", "ada", "ben")

	impostor := &forger{f.cluster, map[string]sign.Key{"ben": f.key()}}
	elsewhere := &forger{v.cluster(1, 1), f.people}
	asCyd := &forger{f.cluster, map[string]sign.Key{"cyd": f.people["ben"]}}
	signing := func(answer []byte) machine.Approver {
		return machine.Approver{ID: "ben", Operator: "south", KID: ben.KID, Answer: answer}
	}
	no := f.vote("ben", fields{"choice": "no"})
	for _, second := range []struct {
		name string
		machine.Approver
	}{
		{"a replaced key", impostor.vote("ben")},
		{"a replaced key under the real one's id", signing([]byte(strings.ReplaceAll(string(impostor.vote("ben").Answer), impostor.people["ben"].KID(), ben.KID)))},
		{"an unlisted principal", f.vote("dee")},
		{"one answer twice", ada},
		{"one answer under two names", signing(ada.Answer)},
		{"an answer as another actor", signing(asCyd.vote("cyd").Answer)},
		{"no answer", signing(nil)},
		{"an answer that is a text", signing([]byte(`"yes"`))},
		{"an answer with a further field", signing([]byte(`{"a":1,` + string(ben.Answer[1:])))},
		{"a no", no},
		{"a no that was rewritten", signing([]byte(strings.Replace(string(no.Answer), `"no"`, `"yes"`, 1)))},
		{"an abstention", f.vote("ben", fields{"choice": "abstain"})},
		{"another kind of action", f.answer("ben", "agora.veto", deployCall)},
		{"a yes for another call", f.answer("ben", "agora.vote", harmless)},
		{"a yes that names no call", f.vote("ben", fields{"call_sha256": nil, "content_sha256": nil})},
		{"a yes for another round", f.vote("ben", fields{"roundId": "eve/earlier"})},
		{"a yes in another protocol", f.answer("ben", "acp.respond", deployCall, fields{"proposal_id": roundID})},
		{"a yes in another cluster", elsewhere.vote("ben")},
	} {
		f.resolved(second.name, approvedBy(ada, second.Approver), both, fewApproved)
	}
	forged := approvedBy(impostor.vote("ben"))
	f.resolved("a forgery passes without keys", forged, demand{Call: both.Call, Approvers: []string{"ben"}, Rule: "acme.*"}, "", "ben")

	mixed := approvedBy(f.answer("ada", "agora.vote", harmless, fields{"content_sha256": nil}), f.answer("ben", "agora.vote", harmless, fields{"content_sha256": nil}))
	mixed.CallSHA256 = must(proof.HashOf([]byte(harmless)))
	f.resolved("the hashes of two calls in one record", mixed, both, fewApproved)
	f.resolved("a record that needs only one", approvedBy(ada), both, fewApproved)
	f.resolved("keys without a number", approvedBy(ada), with(func(d *demand) { d.Approvals = 0 }), machine.CodeMalformed)
	f.resolved("keys without a call", approvedBy(ada, ben), with(func(d *demand) { d.Call = nil }), machine.CodeMalformed)
	f.resolved("keys with standing approvals", approvedBy(ada, ben), with(func(d *demand) { d.Standing = true }), machine.CodeMalformed)
	f.ended("a standing approval without its mark", approval.UsedEvent, approvedBy(ada, ben), both, fewApproved)
	f.resolved("a listed key that is not permitted", approvedBy(ada, ben), with(func(d *demand) { d.Approvers = []string{"ada", "cyd"} }), fewApproved)

	apart, cyd := with(func(d *demand) { d.Operators = 2 }), f.vote("cyd")
	cyd.Operator = "south"
	f.resolved("the listed operators", approvedBy(ada, ben), apart, "", "ada", "ben")
	f.resolved("a misstated operator", approvedBy(ada, cyd), apart, approval.CodeFewOperators)
	apart.Keys += f.line("dee", "")
	f.resolved("a key without an operator", approvedBy(ada, ben), apart, machine.CodeMalformed)

	urgent, declared := with(func(d *demand) { d.Emergency, d.Keys = true, keys+f.line("dee", "north emergency") }), fields{"emergency": true}
	f.resolved("a signed emergency", emergencyBy(f.vote("dee", declared)), urgent, "", "dee")
	f.resolved("a yes passed off as an emergency", emergencyBy(f.vote("dee")), urgent, fewApproved)
	f.resolved("an emergency by an ordinary key", emergencyBy(f.vote("ada", declared)), urgent, fewApproved)
	f.resolved("an ordinary yes by a key for emergencies", approvedBy(ada, f.vote("dee")), urgent, fewApproved)

	for _, p := range []struct {
		event, kind string
		noes        []fields
	}{
		{"acp.decided", "acp.respond", []fields{{"response_type": "challenge"}}},
		{"acp.decided", "acp.resolve", []fields{{"outcome": "rejected"}}},
		{"deliberatic.decided", "deliberatic.confirm", []fields{{"accept": false}, {"accept": 1}, {"answer": "deny"}, {"answer": nil}}},
		{"deliberatic.decided", "deliberatic.review", []fields{{"answer": "deny"}, {"answer": nil}}},
	} {
		yes := f.answer("ada", p.kind, deployCall)
		f.ended(p.kind, p.event, approvedBy(yes, f.answer("ben", p.kind, deployCall)), both, "", "ada", "ben")
		for _, no := range p.noes {
			f.ended(p.kind+" with "+string(canon.MustMarshal(no)), p.event, approvedBy(yes, f.answer("ben", p.kind, deployCall, no)), both, fewApproved)
		}
	}

	later := &forger{f.restored(1), f.people}
	later.resolved("answers from before and after a restore", approvedBy(ada, later.vote("ben")), both, "", "ada", "ben")
}

type keysVector struct {
	Text  string `json:"text"`
	Valid bool   `json:"valid"`
}

func (v *vectors) keyFiles() {
	c := v.cluster(1, 0)
	one, two := " ed25519:"+c.key().Public().X(), " ed25519:"+c.key().Public().X()
	for _, file := range []keysVector{
		{"ada" + one, true},
		{"\ufeff# Zürich\r\n\r\n \tada\t" + one + "  emergency operator=acme \r\n  #ben", true},
		{"ada" + one + "\nada" + one + " emergency\nada" + two + " operator=acme", true},
		{"", false},
		{"# nobody\n", false},
		{"ada", false},
		{one, false},
		{"ada " + one[len(" ed25519:"):], false},
		{"ada" + one + "=", false},
		{"ada" + one[:len(one)-1], false},
		{"ada" + one[:len(one)-1] + "B", false},
		{"ada ed25519:AQ" + strings.Repeat("A", 41), false},
		{"ada ed25519:Ag" + strings.Repeat("A", 41), false},
		{"ada" + one + " # laptop in Zürich", true},
		{"ada" + one + "#laptop", false},
		{"ada #" + one, false},
		{"ada" + one + " operator=", false},
		{"ada" + one + " operator=a operator=a", false},
		{"ada" + one + " emergency emergency", false},
		{"adä" + one, false},
		{"ada\u00a0" + one, false},
		{"ada" + one + "\u2028ben" + two, false},
		{"ada" + one + "\nben" + one, false},
		{"ada" + one + " operator=acme\nada" + two + " operator=bolt", false},
	} {
		if _, err := proof.ParseKeys([]byte(file.Text)); (err == nil) != file.Valid {
			v.Errorf("%q: %v", file.Text, err)
		}
		v.keys = append(v.keys, file)
	}
}

func FuzzParseKeys(f *testing.F) {
	line := approval.KeyLine("ada", must(sign.KeyFromSeed(make([]byte, 32))).Public(), "acme")
	f.Add("# approvers\r\n" + line + " emergency\n" + line)
	f.Add(passkeyLine("ada", " operator=acme"))
	f.Add(`{"id":"ada","key":{"d":"secret"}}`)
	f.Fuzz(func(t *testing.T, text string) {
		keys, err := proof.ParseKeys([]byte(text))
		if err != nil {
			if r, ok := machine.IsRefusal(err); !ok || r.Code != machine.CodeMalformed {
				t.Fatalf("refused with %v", err)
			}
			return
		}
		if _, err := proof.ParseKeys([]byte(text + "\n" + strings.TrimPrefix(text, "\ufeff"))); err != nil {
			t.Errorf("a file cannot be joined with itself: %v", err)
		}
		unsigned := approvedBy(machine.Approver{ID: "ada"})
		if (proof.Expected{SHA256: unsigned.CallSHA256, Approvals: 1, Keys: keys}).Check(unsigned) == nil {
			t.Error("an approval without a signature is accepted")
		}
	})
}
