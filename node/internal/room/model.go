package room

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

const (
	codeNoModel = "no_model"
	modelTime   = 90 * time.Second
	// usualTokens is charged for a reply from a server that counts none, or that was not awaited, so that the cap still binds.
	usualTokens = 2000
)

// hasModel also requires a budget: a room that started at a node without a model has no cap.
func (r *room) hasModel() bool { return r.cfg.Model != nil && r.charter.Budget != nil }

func (r *room) checkModel() error {
	if r.hasModel() {
		return nil
	}
	return machine.Refuse(codeNoModel, "type it instead, or have the operator set room_model on every voter and start a new room", "this needs a language model, and the room has none")
}

// metered makes a seat's calls of the language model, and charges their tokens.
func (r *room) metered(ctx context.Context, seat, name string, call func(context.Context) error) error {
	if err := r.checkModel(); err != nil {
		return err
	}
	return r.charged(ctx, seat, name, r.cfg.Model, func() (float64, error) {
		return r.cfg.priced(ctx, call)
	})
}

// inTime limits a model's call. Running out of time is then the model's failure, not the node's.
func inTime(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, modelTime, machine.Refuse(llm.CodeTimeout, "use a faster model", "the model did not reply within %s", modelTime))
}

// priced makes a call, and returns what its tokens cost. Providers also bill a request that was abandoned.
func (c *Config) priced(ctx context.Context, call func(context.Context) error) (dollars float64, failed error) {
	var used llm.Usage
	ctx, cancel := inTime(llm.Metered(ctx, &used))
	defer cancel()
	failed = call(ctx)
	tokens := max(0, float64(used.Total()))
	replied := failed == nil || slices.Contains([]string{llm.CodeUnreadable, llm.CodeTruncated, llm.CodeBadReply}, codeOf(failed))
	if replied && tokens == 0 || !replied && ctx.Err() != nil {
		tokens += usualTokens
	}
	return tokens * c.Price / 1e6, failed
}

// charged makes a seat's model call, within the room's budget, and records it as tool activity.
func (r *room) charged(ctx context.Context, seat, name string, called *llm.Client, call func() (dollars float64, err error)) error {
	var spending host.Spending
	err := r.cfg.Read(func(state host.Reader) (err error) {
		spending, err = state.Spending(r.id)
		return err
	})
	if err != nil || spending.Exhausted {
		return cmp.Or[error](err, machine.Refuse(string(coalition.BudgetExhausted), "type it instead", "the room's model budget is spent"))
	}
	record := map[string]any{"seat": seat, "name": name, "status": "started"}
	started, err := r.cfg.Host.ModelCall(ctx, r.id, canon.MustMarshal(record))
	if err != nil {
		return err
	}
	begun := time.Now()
	dollars, failed := call()
	if record["status"] = "done"; failed != nil {
		record["status"], record["result"] = "failed", codeOf(failed) // its words could quote the prompt
		r.cfg.Log.Warn("a room's model call failed", "coalition", r.id, "call", name, "model", called, "code", codeOf(failed))
	}
	if started.Event != "" {
		record["started"] = started.Event
	}
	record["ms"], record["cost"] = time.Since(begun).Milliseconds(), uint64(min(math.Round(dollars*1e8), 1e12)) // millionths of a cent
	charging, done := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)                           // also for a caller that has gone
	defer done()
	_, err = r.cfg.Host.ModelCall(charging, r.id, canon.MustMarshal(record))
	return cmp.Or(failed, err)
}

// fill asks the model for a JSON object about some data.
func (r *room) fill(ctx context.Context, seat, name, prompt string, data any, media []llm.Media, take func(json.RawMessage) string) error {
	return r.metered(ctx, seat, name, func(ctx context.Context) error {
		quoted, err := llm.QuoteJSON(data)
		if err != nil {
			return err
		}
		return r.cfg.Model.Fill(ctx, []llm.Message{llm.System(prompt), llm.User(quoted)}, media, func(object json.RawMessage) string {
			if echoes(prompt, object) {
				return "fill the form in; do not repeat it"
			}
			return take(object)
		})
	})
}

// echoes reports whether a reply only repeats the form in its prompt, as small models do.
func echoes(prompt string, object json.RawMessage) bool {
	_, form, _ := strings.Cut(prompt, "{")
	var asked, got any
	return json.NewDecoder(strings.NewReader("{"+form)).Decode(&asked) == nil && json.Unmarshal(object, &got) == nil && reflect.DeepEqual(asked, got)
}
