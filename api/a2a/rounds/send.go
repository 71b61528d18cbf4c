package rounds

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"slices"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// Send implements [tasks.Agent]. The task's metadata hold the action's answer.
func (a *Agent) Send(ctx context.Context, who tasks.Caller, m *tasks.Message, want tasks.Detail) (tasks.Event, tasks.Updates, error) {
	if m.TaskID == "" && !slices.ContainsFunc(m.Parts, func(p tasks.Part) bool { return p.Text == nil }) {
		return tasks.Event{Message: a.usage(m)}, nil, nil
	}
	answer, err := a.act(ctx, who, m)
	if err != nil {
		return tasks.Event{}, nil, err
	}
	result := membersOf(answer.Result)
	task, next, err := a.Get(ctx, who, cmp.Or(result.text("round"), result.text("roundId")), want)
	if err != nil {
		return tasks.Event{}, nil, err
	}
	task.Metadata["answer"] = answer
	return tasks.Event{Task: task}, next, nil
}

// act submits a message's action, if it fits the task and context that the message names.
func (a *Agent) act(ctx context.Context, who tasks.Caller, m *tasks.Message) (api.Answer, error) {
	o, unreadable := a.parse(who.ID, m)
	id := m.TaskID
	if unreadable == nil {
		id = cmp.Or(id, o.round)
	}
	if id == "" {
		if err := cmp.Or(unreadable, checkOpening(who.ID, m, o)); err != nil {
			return api.Answer{}, err
		}
		return a.submit(ctx, who, m.ID, o)
	}
	r, err := a.read(ctx, who, id, false, nil)
	ended := r.Status.State.Terminal()
	learns := o.kind == string(deliberatic.KindOutcome)
	switch {
	case err != nil:
	case ended && m.TaskID != "" && learns:
		err = tasks.Unsupported.Refuse("task_ended", "leave taskId out, and name the round in the data part", "task %s has ended", id)
	case ended && unreadable != nil:
		err = tasks.Unsupported.Ended(id)
	case unreadable != nil:
		err = unreadable
	case o.round != id:
		err = machine.Refuse("wrong_task", "leave taskId out, or name the same round in both places", "the message is for task %s, and its action is not", id)
	case fullName(who.ID, m.ContextID) != r.ContextID:
		err = m.CheckContext(r.ContextID)
	}
	if err != nil {
		return api.Answer{}, err
	}
	// Also after the end: a repeated message gets its first answer.
	answer, err := a.submit(ctx, who, m.ID, o)
	if ended && !learns {
		err = classed(tasks.Unsupported, err)
	}
	return answer, err
}

// checkOpening refuses a contextId that the new task would not have.
func checkOpening(sender string, m *tasks.Message, o order) error {
	switch id := o.body.text("id"); {
	case o.kind == string(deliberatic.KindOpen):
		return m.CheckContext(chosenContext(o.body["task"]))
	case o.kind != string(agora.KindPropose):
		return machine.Refuse(machine.CodeMalformed, "set the message's taskId", "the message names no round")
	case m.ContextID != id:
		return m.CheckContext(fullName(sender, id))
	}
	return nil
}

// submit signs an action unless its sender has, and waits for its answer.
func (a *Agent) submit(ctx context.Context, who tasks.Caller, messageID string, o order) (api.Answer, error) {
	text := o.signed
	if text == nil {
		if who.Key == nil {
			return api.Answer{}, machine.Refuse(machine.CodeNotAuthorized, "send a signed action as the data part, or use a token from deliberd token issue", "a reader's token does not let the node sign")
		}
		action, err := who.Key.Sign(a.cfg.Cluster, a.actionID(who, messageID, o), o.kind, who.ID, o.body)
		if err == nil {
			text, err = action.Encode()
		}
		if err != nil {
			return api.Answer{}, machine.Refuse(machine.CodeMalformed, "send a smaller or simpler data part", "the action cannot be signed: %v", err)
		}
	}
	answer, err := a.cfg.Backend.Submit(ctx, text)
	if err == nil && a.steps[o.kind].Binding {
		answer = a.cfg.Backend.Attest(ctx, who.ID, answer)
	}
	return answer, err
}

// actionID makes a repeated message the same action, which the cluster applies once.
// A messageId that is a ULID is the action's id at every node; for others this node
// remembers the id that it chose.
func (a *Agent) actionID(who tasks.Caller, messageID string, o order) string {
	if id, err := ulid.ParseStrict(messageID); err == nil && id.String() == messageID {
		return messageID
	}
	fresh := ulid.MustNew(ulid.Now(), rand.Reader).String()
	if messageID == "" {
		return fresh
	}
	known, _, _ := a.actionIDs.PeekOrAdd(sha256.Sum256(jsonOf([]any{who.KID, messageID, o.kind, o.body})), fresh)
	return cmp.Or(known, fresh)
}
