package rounds

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/machine"
)

const (
	questionPrefix = "consent-" // of a question's id; no round's id begins so and lacks a slash
	questionLife   = 10 * time.Minute
	maxQuestions   = 8        // that a token keeps, open or answered
	maxShown       = 16 << 10 // bytes of the action in a question
)

// Where a question stands.
const (
	asked    = "asked"
	agreed   = "agreed" // and the cluster's answer is not known yet
	signed   = "signed"
	refused  = "refused" // by the cluster
	declined = "declined"
	expired  = "expired"
)

// question is an action that a token signs only once its holder has agreed.
type question struct {
	id            string
	task, context string // the round's if the message named it as its task; else the task is id
	actionID      string
	order         order
	text          string // what the person is shown
	at            time.Time
	state         string
	answer        api.Answer
}

// questions are kept in memory, like the unsealed key: a hosted token works at one node.
type questions struct {
	mu      sync.Mutex
	byToken map[string][]question // oldest first
}

func ownTask(id string) bool {
	return strings.HasPrefix(id, questionPrefix) && machineOf(id) != agoraName
}

// of lists a token's questions, the newest first.
func (qs *questions) of(token string) []question {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	return qs.current(token)
}

func (qs *questions) current(token string) []question {
	all := slices.Clone(qs.byToken[token])
	for i, q := range all {
		if (q.state == asked || q.state == agreed) && time.Since(q.at) > questionLife {
			all[i].state = expired
		}
	}
	slices.Reverse(all)
	return all
}

// latest is the last question on a task.
func (qs *questions) latest(token, task string) (question, bool) {
	all := qs.of(token)
	if i := slices.IndexFunc(all, func(q question) bool { return q.task == task }); i >= 0 {
		return all[i], true
	}
	return question{}, false
}

// add keeps a question, or returns the one that the same message has raised before. A task
// has one open question at a time, so that a plain yes cannot be taken for another.
func (qs *questions) add(token string, q question) (question, error) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	all := qs.current(token)
	if i := slices.IndexFunc(all, func(old question) bool {
		return old.actionID == q.actionID && old.text == q.text && old.state != expired
	}); i >= 0 {
		return all[i], nil
	}
	if slices.ContainsFunc(all, func(old question) bool { return old.task == q.task && old.state == asked }) {
		return q, questionOpen(q.task)
	}
	slices.Reverse(all)
	if len(all) == maxQuestions {
		i := slices.IndexFunc(all, func(old question) bool { return old.state != asked })
		if i < 0 {
			return q, machine.Refuse(machine.CodeOverQuota, "answer one first; ListTasks shows them", "this token has %d open questions", maxQuestions)
		}
		all = slices.Delete(all, i, i+1)
	}
	maps.DeleteFunc(qs.byToken, func(_ string, old []question) bool { return time.Since(old[len(old)-1].at) > 2*questionLife })
	qs.byToken[token] = append(all, q)
	return q, nil
}

// move changes a question that is in one of these states, and reports whether it was.
func (qs *questions) move(token string, q question, from ...string) bool {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	all := qs.byToken[token]
	i := slices.IndexFunc(all, func(old question) bool { return old.id == q.id && slices.Contains(from, old.state) })
	if i >= 0 {
		all[i] = q
	}
	return i >= 0
}

func questionOpen(task string) error {
	return machine.Refuse("question_open", `answer it first, with the text "yes" or "no"`, "task %s waits for the person's consent to an action", task)
}

var taskStates = map[string]tasks.State{
	asked: tasks.InputRequired, agreed: tasks.Working, signed: tasks.Completed, refused: tasks.Failed, declined: tasks.Canceled, expired: tasks.Canceled,
}

var summaries = map[string]string{
	agreed:   "The person has agreed, and the cluster has not answered. If this lasts, send the answer again.",
	signed:   "The person has agreed, and the action is signed.",
	refused:  "The person has agreed, and the cluster has refused the action.",
	declined: "The person has declined, so nothing was signed.",
	expired:  "The question has expired.",
}

// show makes the question the status of a task.
func (q question) show(r *round) {
	r.Status = tasks.Status{State: taskStates[q.state], Timestamp: tasks.Time(q.at.UnixMilli())}
	r.summary, r.asks = summaries[q.state], nil
	if q.state == asked {
		r.summary = q.text
	}
	r.facts["consent"] = object{"question": q.id, "state": q.state, "kind": q.order.kind, "body": q.order.body, "expires_ms": q.at.Add(questionLife).UnixMilli()}
}

// asTask is the task of a question that has one of its own.
func (q question) asTask() round {
	r := round{Task: tasks.Task{ID: q.id, ContextID: q.context, Metadata: object{"type": consentType}}, facts: object{}}
	r.artifacts = func(context.Context) ([]tasks.Artifact, error) { return nil, nil }
	if q.show(&r); q.state == signed {
		r.facts["round"], r.Metadata["answer"] = roundOf(q.answer), q.answer
	}
	return r
}
