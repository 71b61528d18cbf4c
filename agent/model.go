package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/internal/service/llm"
)

// Model is a handler that asks a language model through the OpenAI-compatible chat API or Ollama's. spec
// is NAME[@BASE_URL]; docs/reference/agents.md describes the default endpoint and where keys come from.
// role, which may be empty, says what the agent stands for. log, which may be nil, hears of
// retries and of the tokens used. Model refuses an unusable name, URL or key with bad_model.
func Model(spec, role string, log *slog.Logger) (Handler, error) {
	parsed, err := llm.ParseSpec(spec)
	if err != nil {
		return nil, err
	}
	log = cmp.Or(log, slog.New(slog.DiscardHandler))
	const unlimited = 24 * time.Hour // Config.Timeout bounds each call
	c := llm.New(parsed, llm.Options{Timeout: unlimited, OnRetry: func(err error, wait time.Duration) {
		log.Warn("trying the model again", "err", describe(err).Message, "wait", wait.Round(time.Millisecond))
	}})
	if err := c.Err(); err != nil {
		return nil, err
	}
	log.Info("answering with a model", "model", c.String())
	return func(ctx context.Context, r Request) (output []byte, err error) {
		if r.Kind == string(bounce.KindPass) {
			output, err = revise(ctx, c, r)
		} else {
			output, err = decide(ctx, c, role, r, log)
		}
		if err != nil && !llm.WorthRepeating(err) {
			err = lasting{err}
		}
		return output, err
	}, nil
}

// lasting is a failure that a second attempt would only repeat, or make worse.
type lasting struct{ error }

func (e lasting) Unwrap() error { return e.error }

func decide(ctx context.Context, c *llm.Client, role string, r Request, log *slog.Logger) ([]byte, error) {
	messages, err := conversation(role, r)
	if err != nil {
		return nil, err
	}
	answers, err := replySchema(r)
	if err != nil {
		return nil, err
	}
	reply, err := c.ChatAs(ctx, messages, answers)
	if err != nil {
		return nil, err
	}
	log.Info("the model replied", "subject", r.Subject, "ask", r.Ask, "tokens", reply.Usage.Total())
	return json.Marshal(passedOn{&reply.Text})
}

// revise asks for the document itself: models damage long texts inside JSON strings.
func revise(ctx context.Context, c *llm.Client, r Request) ([]byte, error) {
	var run bounce.View
	if err := json.Unmarshal(r.Details, &run); err != nil {
		return nil, err
	}
	document, err := c.Revise(ctx, run.Prompt)
	if err != nil {
		return nil, err
	}
	return json.Marshal(map[string]any{"kind": r.Kind, "body": map[string]string{"output": document}})
}
