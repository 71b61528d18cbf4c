package elicit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	plan     = Question{Subject: "plan P", Revision: 1, Message: "Plan P?"}
	versions = []string{"2025-06-18", "2025-11-25", multiRound}
)

func says(action string, word any) *sdk.ElicitResult {
	return &sdk.ElicitResult{Action: action, Content: map[string]any{Field: word}}
}

// outcome is "true", "false", or the code of the refusal.
func outcome(yes bool, err error) string {
	if r, ok := machine.IsRefusal(err); ok && !yes && r.Fix != "" {
		return r.Code
	}
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(yes)
}

// call has a client call a tool that asks, with a confirmation flag of its own.
func call(t *testing.T, a *Asker, version string, options *sdk.ClientOptions, current func() Question) string {
	t.Helper()
	server := sdk.NewServer(&sdk.Implementation{Name: "server"}, nil)
	server.AddTool(&sdk.Tool{Name: "decide", InputSchema: json.RawMessage(`{"type":"object"}`)}, func(ctx context.Context, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		yes, err := a.Ask(ctx, req, "ada", func() (Question, error) { return current(), nil })
		if pending := (*Pending)(nil); errors.As(err, &pending) {
			return pending.Result, nil
		}
		return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: outcome(yes, err)}}}, nil
	})
	here, there := sdk.NewInMemoryTransports()
	served, err := server.Connect(t.Context(), there, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer served.Close()
	session, err := sdk.NewClient(&sdk.Implementation{Name: "client"}, options).Connect(t.Context(), here, &sdk.ClientSessionOptions{ProtocolVersion: version})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	res, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "decide", Arguments: map[string]any{Field: "yes", "confirmed": true}})
	if err != nil {
		t.Fatal(err)
	}
	return res.Content[0].(*sdk.TextContent).Text
}

func person(answer func(context.Context) *sdk.ElicitResult) *sdk.ClientOptions {
	return &sdk.ClientOptions{ElicitationHandler: func(ctx context.Context, _ *sdk.ElicitRequest) (*sdk.ElicitResult, error) { return answer(ctx), nil }}
}

func TestOnlyThePersonsAnswerToTheUnchangedQuestionCounts(t *testing.T) {
	for _, version := range versions {
		for _, c := range []struct {
			answer *sdk.ElicitResult
			then   Question
			want   string
		}{
			{says("accept", "yes"), plan, "true"},
			{says("accept", "no"), plan, "false"},
			{says("decline", "yes"), plan, CodeUndecided},
			{says("cancel", "yes"), plan, CodeUndecided},
			{&sdk.ElicitResult{Action: "accept"}, plan, CodeUndecided},
			{says("accept", "yes"), Question{"plan Q", 1, plan.Message}, CodeStale},
			{says("accept", "yes"), Question{plan.Subject, 2, plan.Message}, CodeStale},
			{says("accept", "no"), Question{plan.Subject, 1, "Other terms?"}, CodeStale},
		} {
			var now atomic.Pointer[Question]
			now.Store(&plan)
			asked := person(func(context.Context) *sdk.ElicitResult { now.Store(&c.then); return c.answer })
			if got := call(t, New(), version, asked, func() Question { return *now.Load() }); got != c.want {
				t.Errorf("%s, %v, then %v: %s, want %s", version, c.answer, c.then, got, c.want)
			}
		}
	}
}

func TestAClientThatShowsNoFormIsRefused(t *testing.T) {
	links := &sdk.ClientOptions{Capabilities: &sdk.ClientCapabilities{Elicitation: &sdk.ElicitationCapabilities{URL: &sdk.URLElicitationCapabilities{}}}}
	for _, version := range versions {
		for _, options := range []*sdk.ClientOptions{nil, links} {
			if got := call(t, New(), version, options, func() Question { return plan }); got != CodeUnsupported {
				t.Errorf("%s: %s", version, got)
			}
		}
	}
}

func TestAnOlderClientIsNotWaitedForWithoutEnd(t *testing.T) {
	a := New()
	a.within = 0
	asked := person(func(ctx context.Context) *sdk.ElicitResult { <-ctx.Done(); return says("accept", "yes") })
	if got := call(t, a, versions[0], asked, func() Question { return plan }); got != CodeUndecided {
		t.Error(got)
	}
}

// answered is the second round of a call by ada, who says yes.
func answered(a *Asker) *sdk.CallToolParamsRaw {
	p := &sdk.CallToolParamsRaw{Name: "decide", Arguments: json.RawMessage(`{"a":1,"b":2}`), InputResponses: sdk.InputResponseMap{Field: says("accept", "yes")}}
	p.RequestState = a.seal("ada", p, plan)
	return p
}

func present(a *Asker, who string, p *sdk.CallToolParamsRaw) string {
	return outcome(a.Ask(context.Background(), &sdk.CallToolRequest{Params: p}, who, func() (Question, error) { return plan, nil }))
}

func TestAStateCountsOnceAndForItsOwnCall(t *testing.T) {
	type params = sdk.CallToolParamsRaw
	for name, c := range map[string]struct {
		change func(*Asker, *params)
		want   string
	}{
		"arguments written otherwise": {func(_ *Asker, p *params) { p.Arguments = json.RawMessage(`{"b":2.0, "a":1}`) }, "true"},
		"other arguments":             {func(_ *Asker, p *params) { p.Arguments = json.RawMessage(`{"a":1,"b":3}`) }, CodeBadState},
		"another tool":                {func(_ *Asker, p *params) { p.Name = "approve" }, CodeBadState},
		"another participant's":       {func(a *Asker, p *params) { p.RequestState = a.seal("bob", p, plan) }, CodeBadState},
		"another server's":            {func(_ *Asker, p *params) { *p = *answered(New()) }, CodeBadState},
		"no state":                    {func(_ *Asker, p *params) { p.RequestState = "" }, CodeBadState},
		"no answer":                   {func(_ *Asker, p *params) { p.InputResponses = nil }, CodeUndecided},
		"true for yes":                {func(_ *Asker, p *params) { p.InputResponses[Field] = says("accept", true) }, CodeUndecided},
		"late":                        {func(a *Asker, _ *params) { a.begun = a.begun.Add(-answerWithin) }, CodeBadState},
		"shown by a thief before":     {func(a *Asker, p *params) { present(a, "bob", p) }, "true"},
		"used":                        {func(a *Asker, p *params) { present(a, "ada", p) }, CodeBadState},
		"used before a sweep":         {func(a *Asker, p *params) { present(a, "ada", p); a.begun = a.begun.Add(-answerWithin / 2) }, CodeBadState},
		"declined before":             {func(a *Asker, p *params) { first := *p; first.InputResponses = nil; present(a, "ada", &first) }, CodeBadState},
	} {
		a := New()
		p := answered(a)
		c.change(a, p)
		if got := present(a, "ada", p); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestEveryPartOfAStateIsSealed(t *testing.T) {
	a := New()
	for i := range len(answered(a).RequestState) - 1 { // the last character has unused bits
		p := answered(a)
		other := "A"
		if p.RequestState[i] == 'A' {
			other = "B"
		}
		p.RequestState = p.RequestState[:i] + other + p.RequestState[i+1:]
		if got := present(a, "ada", p); got != CodeBadState {
			t.Errorf("character %d: %s", i, got)
		}
	}
}

func TestAnswersAreRememberedWithinBounds(t *testing.T) {
	a := New()
	for range maxSpent {
		present(a, "ada", answered(a))
	}
	if got := present(a, "ada", answered(a)); got != machine.CodeOverQuota {
		t.Errorf("one too many: %s", got)
	}
	a.begun = a.begun.Add(-time.Hour)
	if got := present(a, "ada", answered(a)); got != "true" || len(a.spent["ada"]) != 1 {
		t.Errorf("an hour later: %s, %d remembered", got, len(a.spent["ada"]))
	}
}

func FuzzState(f *testing.F) {
	f.Add(answered(New()).RequestState, []byte(`{}`))
	a := New()
	f.Fuzz(func(t *testing.T, state string, arguments []byte) {
		p := answered(a)
		p.RequestState, p.Arguments = state, arguments
		if got := present(a, "ada", p); got != CodeBadState {
			t.Fatal(got)
		}
	})
}
