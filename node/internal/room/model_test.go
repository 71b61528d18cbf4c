package room

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

func TestACallThatTimesOutIsChargedAndBlamedOnTheModel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := Config{Price: 1e6} // a dollar a token
		dollars, err := cfg.priced(t.Context(), func(ctx context.Context) error {
			<-ctx.Done()
			return context.Cause(ctx)
		})
		if dollars != usualTokens || codeOf(modelFailed(err)) != codeModelFailed {
			t.Errorf("a timeout costs %v: %v", dollars, err)
		}
		unreachable := func(context.Context) error { return machine.Refuse(llm.CodeUnreachable, "start it", "no server") }
		if dollars, _ := cfg.priced(t.Context(), unreachable); dollars != 0 {
			t.Errorf("a call that reached no server costs %v", dollars)
		}
	})
}

func TestARepeatedFormIsNoReply(t *testing.T) {
	const prompt = `Reply with {"say": "a sentence", "to": ""} and no more.`
	for reply, want := range map[string]bool{`{"to":"","say":"a sentence"}`: true, `{"say":"Hello","to":""}`: false} {
		if echoes(prompt, []byte(reply)) != want {
			t.Errorf("%s: want %v", reply, want)
		}
	}
}
