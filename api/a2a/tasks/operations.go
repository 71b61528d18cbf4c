package tasks

import (
	"context"
	"errors"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

// operations answer with a value, or have written a stream. ctx bounds their calls
// to the agent, not their waiting.
var operations = map[string]func(*call, context.Context) (any, error){
	opSend: (*call).send, opStream: (*call).send, opSubscribe: (*call).subscribe,
	opGet: (*call).get, opList: (*call).list, opCancel: (*call).cancel,
	opCreatePush: (*call).createPush, opGetPush: (*call).getPush, opListPush: (*call).listPush, opDeletePush: (*call).deletePush,
	opExtendedCard: func(c *call, _ context.Context) (any, error) {
		class := Unsupported
		if c.extension != nil {
			class = noExtendedCard
		}
		return nil, class.Refuse("no_extended_card", "read /.well-known/agent-card.json", "this agent has no extended card")
	},
}

func (c *call) get(ctx context.Context) (any, error) {
	task, _, err := c.agent.Get(ctx, c.who, c.ID, c.detail())
	if err != nil {
		return nil, err
	}
	return task.trimmed(c.HistoryLength), nil
}

func (c *call) cancel(ctx context.Context) (any, error) {
	reason, _ := c.Metadata["reason"].(string)
	if err := c.agent.Cancel(ctx, c.who, c.ID, reason); err != nil {
		return nil, err
	}
	return c.get(ctx)
}

func (c *call) subscribe(ctx context.Context) (any, error) {
	c.Message, c.Metadata = nil, nil // as in send
	task, next, err := c.agent.Get(ctx, c.who, c.ID, c.detail())
	if err != nil {
		return nil, err
	}
	if task.Status.State.Terminal() {
		return nil, Unsupported.Ended(task.ID)
	}
	return nil, c.stream(Event{Task: task}, next, State.Terminal)
}

func (c *call) send(ctx context.Context) (any, error) {
	first, next, err := c.submit(ctx)
	c.Message, c.Metadata = nil, nil // up to 1 MiB that the wait does not need
	switch {
	case err != nil:
		return nil, err
	case c.op == opStream:
		return nil, c.stream(first, next, State.settled)
	case first.Task == nil:
		return first, nil
	}
	task := first.Task.trimmed(c.HistoryLength)
	if !c.Configuration.ReturnImmediately && !task.Status.State.settled() {
		c.block(task, next)
	}
	return Event{Task: task.trimmed(c.HistoryLength)}, nil
}

// block applies updates until the task has ended or waits for its caller. The message
// has been taken, so whatever else ends the wait, the answer is the task as it is.
func (c *call) block(task *Task, next Updates) {
	ctx, cancel := context.WithTimeout(c.r.Context(), c.cfg.MaxBlock)
	defer cancel()
	share := c.waiting.For(c.who.Operator, c.who.ID).Reserve(cancel)
	defer share.Close()
	for added := len(marshal(task)); !task.Status.State.settled() && share.Grow(int64(added)); {
		events, err := c.await(ctx, next)
		if err != nil {
			return
		}
		for _, e := range events {
			task.Apply(e)
		}
		added = len(marshal(events))
	}
}

// submit hands the message to the agent, unless its push configuration is refused.
func (c *call) submit(ctx context.Context) (Event, Updates, error) {
	if c.Configuration.Push == nil || c.extension != nil {
		return c.agent.Send(ctx, c.who, c.Message, c.detail())
	}
	sub, err := c.push.reserve(c.who, *c.Configuration.Push, c.legacy)
	if err != nil {
		return Event{}, nil, err
	}
	first, next, err := c.agent.Send(ctx, c.who, c.Message, c.detail())
	if err != nil || first.Task == nil {
		sub.release()
		return first, next, err
	}
	return first, next, c.push.add(sub, first.Task.ID, true)
}

// stream writes the first event, then updates until the task is in a state that ends it.
func (c *call) stream(first Event, next Updates, ends func(State) bool) error {
	c.events = c.account().Stream(c.w, api.ExchangeTime)
	events := []Event{first}
	if t := first.Task; t != nil {
		events[0].Task = t.trimmed(c.HistoryLength)
		if ends(t.Status.State) && c.extension == nil { // clients wait for a last status update
			events = append(events, t.StatusEvent(t.Status))
		}
	}
	for {
		for _, e := range events {
			last := e.Message != nil || c.extension != nil || e.Status != nil && ends(e.Status.Status.State)
			if !c.emit(c.binding.result(e, last)) || last {
				return nil
			}
		}
		var err error
		switch events, err = c.await(c.r.Context(), next); {
		case c.r.Context().Err() != nil:
			return nil
		case err != nil:
			return err
		case len(events) == 0 && c.events.Write([]byte(": keep-alive\n\n")) != nil:
			return nil
		}
	}
}

// await returns the next updates, or none after a heartbeat. It errs once ctx has
// ended, the server stops, or the caller's token is no longer good.
func (c *call) await(ctx context.Context, next Updates) ([]Event, error) {
	beat, cancel := context.WithTimeout(ctx, c.cfg.Heartbeat)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)()
	events, err := next(beat)
	switch {
	case c.ctx.Err() != nil:
		return nil, errStopping
	case err != nil && (ctx.Err() != nil || !errors.Is(beat.Err(), context.DeadlineExceeded)):
		return nil, err
	}
	if _, err := c.authenticate(); err != nil {
		return nil, err
	}
	return events, nil
}

var errStopping = machine.Refuse(api.CodeStopping, "call again, here or at another node", "the node is stopping")
