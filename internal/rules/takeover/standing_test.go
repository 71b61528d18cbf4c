package takeover_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

const hour = 3600_000

func standingBench(t *testing.T) bench {
	b := newBench(t)
	b.Add(machine.Human, "ada", "ben")
	return b
}

func proposal(n int, tool string) map[string]any {
	return map[string]any{"payload": toolcall.Call{Type: "tool_call", ID: id(n), Server: "s", Tool: tool, Arguments: json.RawMessage("{}")}}
}

func commands(lines ...string) (scopes []toolcall.Scope) {
	for _, line := range lines {
		words, prefix := strings.CutSuffix(line, " …")
		scopes = append(scopes, toolcall.Scope{Words: strings.Fields(words), Prefix: prefix})
	}
	return scopes
}

// use reports whether call n is covered. If not, it offers its parts as prefixes.
func (b bench) use(n int, tool string, parts ...string) bool {
	b.T.Helper()
	_, terms, _ := approval.Split("acp.submit", canon.MustMarshal(proposal(n, tool)))
	var result takeover.UseResult
	body := takeover.UseBody{Call: canon.MustMarshal(proposal(n, tool)["payload"]), Terms: terms.SHA256, Parts: commands(parts...), Scopes: commands(parts[0] + " …"), TimeoutMS: timeout}
	json.Unmarshal(b.Must("gate", takeover.KindUse, body), &result)
	return len(result.Standing) > 0
}

// give has a command approved, and each approver accept it for so long.
func (b bench) give(n int, command string, approved bool, lasts map[string]int64, by ...string) {
	b.T.Helper()
	b.use(n, "shell", command)
	b.proposeCall(n, "acp.submitted", id(n))
	b.decide(n, command, "acp.decided", approved, lasts, by...)
}

func (b bench) proposeCall(n int, event, subject string) {
	b.T.Helper()
	action, _ := b.Key("gate").Sign(machinetest.Genesis, id(n), "acp.submit", "gate", proposal(n, "shell"))
	text, _ := action.Encode()
	cause, _ := sign.Verify(text, b.Key("gate").Public())
	ctx := b.Ctx()
	ctx.Cause = &cause
	if _, err := b.Machine.React(b.Tx, ctx, machine.Event{Type: event, Subject: subject, To: []string{"ada", "ben"}}); err != nil {
		b.T.Fatal(err)
	}
}

func (b bench) decide(n int, command, event string, approved bool, lasts map[string]int64, by ...string) {
	b.T.Helper()
	for who, ms := range lasts {
		b.Must(who, takeover.KindAllow, takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: "gate", Subject: id(n)}, Scopes: commands(command + " …"), ForMS: ms})
	}
	b.end(n, event, approved, by...)
}

func TestAStandingApprovalLastsAsLongAsItsShortestAnswerAlsoWhenTimeIsSetBack(t *testing.T) {
	b := standingBench(t)
	b.Advance(10 * hour)
	b.give(1, "make", true, map[string]int64{"ada": 8 * hour, "ben": hour}, "ada", "ben")
	if err := b.Hear(machine.Event{Type: clock.SetBackEvent, Data: clock.SetBack{From: b.Now, To: b.Now - 5*hour}}); err != nil {
		t.Fatal(err)
	}
	b.Now -= 5 * hour
	if b.Advance(hour - 1); !b.use(2, "shell", "make all") || b.use(3, "other", "make all") {
		t.Error("it must cover its tool until its end")
	}
	if b.Now++; b.use(4, "shell", "make all") {
		t.Error("it covers a call at its end")
	}
	if b.Advance(hour); len(b.Tx) != 1 {
		t.Errorf("only the report may stay: %q", b.Tx)
	}
}

func TestOnlyStandingApprovalsOfTheSameApproversCoverOneCallTogether(t *testing.T) {
	b := standingBench(t)
	b.give(1, "a", true, map[string]int64{"ada": hour}, "ada")
	b.give(2, "b", true, map[string]int64{"ada": hour}, "ada")
	b.give(3, "c", true, map[string]int64{"ben": hour}, "ben")
	b.give(4, "d", false, map[string]int64{"ada": hour}, "ada")
	b.give(5, "e", true, map[string]int64{"ada": hour}, "ada", "ben")
	for parts, want := range map[string]bool{"a x;b": true, "c": true, "a;c": false, "a;z": false, "ax": false, "d": false, "e": false} {
		if b.use(9, "shell", strings.Split(parts, ";")...) != want {
			t.Errorf("%s: want %t", parts, want)
		}
	}
	b.Refused(machine.CodeAlreadyExists, "ben", takeover.KindAllow, takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: "gate", Subject: id(1)}, Scopes: commands("a …"), ForMS: hour})
}

func TestAnOfferWhoseDecisionHasTheNameOfAnotherOfferLeavesNothingDue(t *testing.T) {
	b := standingBench(t)
	b.use(1, "shell", "a")
	b.Advance(1)
	b.use(2, "shell", "b")
	b.proposeCall(2, "acp.submitted", id(1))
	b.end(1, "acp.decided", false)
	b.Advance(hour)
	if _, due, _ := b.Machine.Next(b.Tx); due || len(b.Tx) != 1 {
		t.Errorf("only the report may stay: %q", b.Tx)
	}
}

func TestADecisionOfAnotherProtocolWithTheSameIDGivesNoStandingApproval(t *testing.T) {
	b := standingBench(t)
	b.use(1, "shell", "a")
	b.proposeCall(1, "deliberatic.opened", id(1))
	b.proposeCall(2, "acp.submitted", id(1))
	if b.decide(1, "a", "acp.decided", true, map[string]int64{"ada": hour}, "ada"); b.use(3, "shell", "a") {
		t.Error("it covers a call")
	}
}

func TestAStandingApprovalIsErasedWithItsDecision(t *testing.T) {
	b := standingBench(t)
	b.give(1, "secret", true, map[string]int64{"ada": hour}, "ada")
	subject := archive.Subject{Kind: "acp", ID: id(1)}
	keys, _ := archive.HooksOf(takeover.Name).Notes(b.Tx, subject)
	for _, key := range keys {
		delete(b.Tx, key)
	}
	erasure := archive.Erasure{Subject: subject}
	if len(b.Tx) != 0 || !erasure.Covers(approval.AllowedEvent, id(1), nil) || !erasure.Covers(approval.UsedEvent, id(1), nil) || erasure.Covers("gate.consumed", id(1), nil) {
		t.Errorf("left: %q", b.Tx)
	}
}

func TestAStandingApprovalNeedsItsServerItsRunAndEnoughApprovers(t *testing.T) {
	b := standingBench(t)
	b.give(1, "a", true, map[string]int64{"ada": hour}, "ada")
	_, terms, _ := approval.Split("acp.submit", canon.MustMarshal(proposal(2, "shell")))
	elsewhere := toolcall.Call{Type: "tool_call", ID: id(2), Server: "other", Tool: "shell", Arguments: json.RawMessage("{}")}
	if answer := b.Must("gate", takeover.KindUse, takeover.UseBody{Call: canon.MustMarshal(elsewhere), Terms: terms.SHA256, Parts: commands("a"), Scopes: commands("a"), TimeoutMS: timeout}); strings.Contains(string(answer), "standing") {
		t.Errorf("it covers another server: %s", answer)
	}
	for i, ended := range []machine.Approval{{Approved: true, Needed: 2, By: []string{"ada"}}, {Approved: true, By: []string{}}} {
		n := 3 + i
		b.use(n, "shell", "b")
		b.proposeCall(n, "acp.submitted", id(n))
		allow := takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: "gate", Subject: id(n)}, Scopes: commands("b …"), ForMS: hour}
		b.Must("ada", takeover.KindAllow, allow)
		allow.Run = "another"
		b.Refused(machine.CodeMalformed, "ada", takeover.KindAllow, allow)
		if err := b.Hear(machine.Event{Type: "acp.decided", Subject: id(n), Data: map[string]any{"approval": ended}}); err != nil || b.use(9, "shell", "b") {
			t.Errorf("%+v has given a standing approval, or %v", ended, err)
		}
	}
}

func TestARequestersOffersAreLimited(t *testing.T) {
	b := standingBench(t)
	for n := range 300 {
		b.use(n, "shell", "a")
	}
	if len(b.Tx) != 2*256 {
		t.Errorf("%d keys", len(b.Tx))
	}
}
