package a2a_test

import (
	"bytes"
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/a2a/a2atest"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/machine"
)

func TestAnEnvelopeIsAnsweredInTheFormThatItsSenderMaySee(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	for name, test := range map[string]struct {
		scope coalition.Scope
		first coalition.Type // of two parts; empty: the receipt is alone
	}{
		"the original":              {everybody, coalition.TypeObserve},
		"a projection":              {coalition.Scope{Audience: coalition.Everybody, Redact: []string{"payload.content"}}, coalition.TypeProjection},
		"nothing of what is hidden": {coalition.Scope{Audience: coalition.HostOnly}, ""},
	} {
		msg := p1.sign(chat("a secret"), test.scope)
		parts := p1.says(msg)
		again := p1.says(msg)
		if test.first == "" {
			if len(parts) != 1 {
				t.Errorf("%s: %d parts", name, len(parts))
			}
		} else if len(parts) != 2 || parts[0].Type != test.first {
			t.Errorf("%s: %d parts, %s first", name, len(parts), parts[0].Type)
		}
		if last := parts[len(parts)-1]; !bytes.Equal(last.Text(), again[len(again)-1].Text()) {
			t.Errorf("%s: a duplicate got another receipt", name)
		}
	}
}

func TestARefusalIsATaskWithOneSignedError(t *testing.T) {
	l := start(t, nil)
	c := l.open()
	p1 := l.admit(c, 0).join()
	p2 := l.admit(c, 1)
	good := p1.sign(chat("x"), everybody)
	foreign := p2.sign(chat("x"), everybody)
	for name, test := range map[string]struct {
		body    []byte
		headers []string
		code    coalition.Code
		ref     string
	}{
		"no header":            {frame(p1.CoalitionID, part(good.Text())), active[:2], coalition.ExtensionNotActivated, ""},
		"another extension":    {frame(p1.CoalitionID, part(good.Text())), []string{"A2A-Version", "1.0", "A2A-Extensions", card.Extension + "1"}, coalition.ExtensionNotActivated, ""},
		"another Coalition":    {frame("01KE0000000000000000000001", part(good.Text())), active, coalition.SchemaInvalid, good.EventID},
		"no envelope":          {frame(p1.CoalitionID, `{"text":"hello"}`), active, coalition.SchemaInvalid, ""},
		"two envelopes":        {frame(p1.CoalitionID, part(good.Text())+","+part(good.Text())), active, coalition.SchemaInvalid, ""},
		"another's envelope":   {frame(p1.CoalitionID, part(foreign.Text())), active, coalition.SenderMismatch, foreign.EventID},
		"a member twice in it": {frame(p1.CoalitionID, part(bytes.Replace(good.Text(), []byte("{"), []byte(`{"type":"coalition.leave",`), 1))), active, coalition.SchemaInvalid, ""},
		"a list as envelope":   {frame(p1.CoalitionID, part([]byte("[]"))), active, coalition.SchemaInvalid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			task, parts := p1.exchange(test.body, test.headers...)
			if why := p1.refused(task, parts, test.code); test.ref != "" && why.Ref != test.ref {
				t.Errorf("ref is %s, want %s", why.Ref, test.ref)
			}
		})
	}
}

func TestOneOfSeveralExtensionsMayBeOurs(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	msg := p1.sign(chat("x"), everybody)
	task, _ := p1.exchange(frame(p1.CoalitionID, `{"text":"a note"},`+part(msg.Text())), "A2A-Version", "1.0", "A2A-Extensions", "urn:other , "+card.Extension)
	if task.Status.State != "TASK_STATE_COMPLETED" {
		t.Errorf("%+v", task)
	}
}

// spy keeps what reaches the host.
type spy struct {
	*a2atest.Host
	sync.Mutex
	got []byte
}

func (s *spy) Submit(ctx context.Context, from a2a.Caller, envelope []byte) (a2a.Answer, error) {
	s.Lock()
	s.got = bytes.Clone(envelope)
	s.Unlock()
	return s.Host.Submit(ctx, from, envelope)
}

func TestAnEnvelopeReachesTheHostAsItWasWritten(t *testing.T) {
	s := &spy{}
	l := start(t, func(cfg *a2a.Config) { s.Host = cfg.Host.(*a2atest.Host); cfg.Host = s })
	p1 := l.admit(l.open(), 0).join()
	for _, envelope := range []string{
		`{"a":1.0,"a":2, "b" : 9007199254740993,"c":"\u0041\/é","d":"\ud800","e":[{"data":{}}],"f":1e400}`,
		`{}`,
		`{ }`,
	} {
		task, parts := p1.exchange(frame(p1.CoalitionID, `{"data":{"x":1}},`+part([]byte(envelope))), active...)
		p1.refused(task, parts, map[bool]coalition.Code{true: coalition.SchemaInvalid, false: coalition.SenderMismatch}[len(envelope) > 3])
		if string(s.got) != envelope {
			t.Errorf("sent %s\narrived %s", envelope, s.got)
		}
	}
}

func TestNumbersWrittenAsFloatsAreAccepted(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	text := string(p1.sign(coalition.Answer{QueryID: "q", Result: coalition.Result{Cost: &coalition.Cost{Minutes: 20, Effort: "low"}}}, everybody).Text())
	float := strings.Replace(text, `"minutes":20`, `"minutes":20.0`, 1)
	if task, _ := p1.exchange(frame(p1.CoalitionID, part([]byte(float))), active...); task.Status.State != "TASK_STATE_COMPLETED" || float == text {
		t.Errorf("%+v", task)
	}
}

func TestACallThatIsNoExchangeGetsAnErrorOfA2A(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	good := frame(p1.CoalitionID, part(p1.sign(chat("x"), everybody).Text()))
	method := func(name, params string) []byte {
		return []byte(`{"jsonrpc":"2.0","id":7,"method":"` + name + `","params":` + params + `}`)
	}
	for name, test := range map[string]struct {
		body    []byte
		version string
		number  string
	}{
		"no version":              {good, "", "-32009"},
		"version 0.3":             {good, "0.3", "-32009"},
		"another version":         {good, "99.0", "-32009"},
		"no JSON":                 {[]byte("{"), "1.0", "-32700"},
		"text behind":             {append(bytes.Clone(good), '1'), "1.0", "-32700"},
		"params twice":            {bytes.Replace(good, []byte(`"params":`), []byte(`"params":{},"params":`), 1), "1.0", "-32700"},
		"data twice":              {bytes.Replace(good, []byte(`"data":`), []byte(`"data":{},"data":`), 1), "1.0", "-32700"},
		"a message without parts": {method("SendMessage", `{"message":{"messageId":"m","role":"ROLE_USER"}}`), "1.0", ""},
		"no message":              {method("SendMessage", `{}`), "1.0", "-32602"},
		"a finished task":         {bytes.Replace(good, []byte(`"messageId"`), []byte(`"taskId":"t","messageId"`), 1), "1.0", "-32001"},
		"GetTask":                 {method("GetTask", `{"id":"t"}`), "1.0", "-32001"},
		"CancelTask":              {method("CancelTask", `{"id":"t"}`), "1.0", "-32001"},
		"ListTasks":               {method("ListTasks", `{}`), "1.0", ""},
		"GetExtendedAgentCard":    {method("GetExtendedAgentCard", `{}`), "1.0", "-32007"},
		"SubscribeToTask":         {method("SubscribeToTask", `{"id":"t"}`), "1.0", "-32001"},
		"no such method":          {method("message/send", `{}`), "1.0", "-32601"},
	} {
		t.Run(name, func(t *testing.T) {
			status, text := l.call("POST", "/a2a", p1.Token, test.body, "A2A-Version", test.version, "A2A-Extensions", card.Extension)
			if want := `"code":` + test.number; status != 200 || test.number != "" && !bytes.Contains(text, []byte(want)) || test.number == "" && bytes.Contains(text, []byte(`"error"`)) {
				t.Errorf("%d %s, want %s", status, text, test.number)
			}
		})
	}
	if _, text := l.call("POST", "/a2a", p1.Token, frame(p1.CoalitionID, `{"text":"hi"}`), "A2A-Version", "1.0"); !bytes.Contains(text, []byte("-32005")) {
		t.Errorf("a stranger to the extension got %s", text)
	}
}

func TestAnExchangeThatIsStreamedEndsWithItsReceipt(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	body := frame(p1.CoalitionID, part(p1.sign(chat("x"), everybody).Text()))
	_, text := l.call("POST", "/a2a", p1.Token, bytes.Replace(body, []byte("SendMessage"), []byte("SendStreamingMessage"), 1), active...)
	contains(t, text, "data: ", "TASK_STATE_COMPLETED", "coalition.receipt")
}

func TestWhoHasNoTokenGetsNoFurtherThanTheCard(t *testing.T) {
	l := start(t, nil)
	c := l.open()
	for _, path := range []string{"POST /a2a", "GET /v1/feed", "POST /admin/coalitions", "POST /admin/coalitions/" + c.CoalitionID + "/host-events"} {
		for _, token := range []string{"", "guessed"} {
			method, at, _ := strings.Cut(path, " ")
			if status, text := l.call(method, at, token, []byte(charter), active...); status != 401 || !bytes.Contains(text, []byte(a2a.CodeUnauthenticated)) {
				t.Errorf("%s with %q: %d %s", path, token, status, text)
			}
		}
	}
}

func TestAHostThatCannotAnswerRefusesNothing(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0).join()
	body := frame(p1.CoalitionID, part(p1.sign(chat("x"), everybody).Text()))
	l.host.Fail(machine.Refuse(api.CodeNoLeader, "try again", "there is no leader"))
	_, text := l.call("POST", "/a2a", p1.Token, body, active...)
	contains(t, text, `"code":-32000`, "no_leader", "try again")
	l.host.Fail(context.DeadlineExceeded)
	_, text = l.call("POST", "/a2a", p1.Token, body, active...)
	contains(t, text, "timeout", "counts once")
	l.host.Fail(errUnheard)
	_, text = l.call("POST", "/a2a", p1.Token, body, active...)
	if contains(t, text, "-32603"); bytes.Contains(text, []byte("unheard")) {
		t.Errorf("an inner error was shown: %s", text)
	}
	l.host.Fail(nil)
	if task, _ := p1.exchange(body, active...); task.Status.State != "TASK_STATE_COMPLETED" {
		t.Errorf("the same envelope was not accepted afterwards: %+v", task)
	}
}

func TestABodyBeyondTheLimitIsRefused(t *testing.T) {
	l := start(t, nil)
	p1 := l.admit(l.open(), 0)
	if status, _ := l.call("POST", "/a2a", p1.Token, make([]byte, 1<<20+1), active...); status != 413 {
		t.Errorf("an exchange of more than 1 MiB: %d", status)
	}
	if status, _ := l.call("POST", "/invitations/redeem", "", make([]byte, 2*card.MaxBytes+1)); status != 413 {
		t.Errorf("a redemption of more than 128 KiB: %d", status)
	}
	if status, _ := l.call("POST", "/a2a", p1.Token, []byte("{}"), "A2A-Version", "1.0", "Content-Type", "text/plain"); status != 415 {
		t.Errorf("text/plain: %d", status)
	}
}

func FuzzExchange(f *testing.F) {
	l := start(f, nil)
	p1 := l.admit(l.open(), 0).join()
	f.Add(frame(p1.CoalitionID, part(p1.sign(chat("x"), everybody).Text())))
	f.Add(frame(p1.CoalitionID, `null,{"text":"a"},{"data":[1]},{"data":{"a":{"b":"}"}}}`))
	f.Add([]byte(`{"jsonrpc":"2.0","id":1,"method":"ListTasks","params":{}}`))
	f.Add([]byte(`{"jsonrpc":"2.0","id":1,"method":"SendMessage","Params":{"Message":{"Parts":[{"Data":{}}]}},"params":null}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		l.t = t
		if len(body) > 1<<20 {
			return
		}
		if status, text := l.call("POST", "/a2a", p1.Token, body, active...); status != 200 || !bytes.Contains(text, []byte(`"jsonrpc":"2.0"`)) {
			t.Errorf("%d %s", status, text)
		}
	})
}
