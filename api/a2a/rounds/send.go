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
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// Send implements [tasks.Agent]. The task's metadata hold the action's answer.
func (a *Agent) Send(ctx context.Context, who tasks.Caller, m *tasks.Message, want tasks.Detail) (tasks.Event, tasks.Updates, error) {
	if m.TaskID == "" && !slices.ContainsFunc(m.Parts, func(p tasks.Part) bool { return p.Text == nil }) {
		return tasks.Event{Message: a.usage(m)}, nil, nil
	}
	send := a.act
	if who.Asks {
		send = a.sendAsking
	}
	id, answer, err := send(ctx, who, m)
	if err != nil {
		return tasks.Event{}, nil, err
	}
	task, next, err := a.Get(ctx, who, id, want)
	if err != nil {
		return tasks.Event{}, nil, err
	}
	if answer != nil {
		task.Metadata["answer"] = answer
	}
	return tasks.Event{Task: task}, next, nil
}

// act submits a message's action. It returns the round and the cluster's answer.
func (a *Agent) act(ctx context.Context, who tasks.Caller, m *tasks.Message) (string, *api.Answer, error) {
	o, r, err := a.check(ctx, who, m)
	if err != nil {
		return "", nil, err
	}
	return a.perform(ctx, who, m.ID, o, r)
}

func roundOf(answer api.Answer) string {
	result := membersOf(answer.Result)
	return cmp.Or(result.text("round"), result.text("roundId"))
}

// check reads a message's action, if it fits the task and context that the message names.
// The round is empty where the action opens one.
func (a *Agent) check(ctx context.Context, who tasks.Caller, m *tasks.Message) (order, round, error) {
	o, unreadable := a.parse(who.ID, m)
	id := m.TaskID
	if unreadable == nil {
		id = cmp.Or(id, o.round)
	}
	if id == "" {
		return o, round{}, cmp.Or(unreadable, checkOpening(who.ID, m, o))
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
	case o.round != id || ownTask(id):
		err = machine.Refuse("wrong_task", "leave taskId out, or name the same round in both places", "the message is for task %s, and its action is not", id)
	case fullName(who.ID, m.ContextID) != r.ContextID:
		err = m.CheckContext(r.ContextID)
	}
	return o, r, err
}

// late reports whether the round has ended before an action that it no longer takes.
func (o order) late(r round) bool {
	return r.Status.State.Terminal() && o.kind != string(deliberatic.KindOutcome)
}

// perform submits an action, also after the end: a repeated message gets its first answer.
func (a *Agent) perform(ctx context.Context, who tasks.Caller, messageID string, o order, r round) (string, *api.Answer, error) {
	answer, err := a.submit(ctx, who, messageID, o)
	if o.late(r) {
		err = classed(tasks.Unsupported, err)
	}
	return roundOf(answer), &answer, err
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
	if o.signed != nil {
		return a.submitSigned(ctx, who, o, o.signed)
	}
	if who.Key == nil {
		return api.Answer{}, machine.Refuse(machine.CodeNotAuthorized, "send a signed action as the data part, or use a token from deliberd token issue", "a reader's token does not let the node sign")
	}
	return spare.Retry(a.actionID(who, messageID, o), func(id string) (api.Answer, error) {
		var text []byte
		action, err := who.Key.Sign(a.cfg.Cluster, id, o.kind, who.ID, o.body)
		if err == nil {
			text, err = action.Encode()
		}
		if err != nil {
			return api.Answer{}, machine.Refuse(machine.CodeMalformed, "send a smaller or simpler data part", "the action cannot be signed: %v", err)
		}
		return a.submitSigned(ctx, who, o, text)
	})
}

func (a *Agent) submitSigned(ctx context.Context, who tasks.Caller, o order, text []byte) (api.Answer, error) {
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
	known, _ := a.actionIDs.PeekOrAdd(sha256.Sum256(jsonOf([]any{who.KID, messageID, o.kind, o.body})), fresh)
	return cmp.Or(known, fresh)
}
