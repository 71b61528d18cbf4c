package rounds

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// consentType is the type of the data part that answers a question.
const consentType = "consent"

// reply is a person's answer to a question.
type reply struct {
	Type     string `json:"type"`
	Question string `json:"question"` // "": the task's last
	Approve  *bool  `json:"approve"`
}

// replyIn reads a message whose only part is a data part of type consent, or the text yes or no.
func replyIn(m *tasks.Message) (r reply, ok bool) {
	if m.TaskID == "" || len(m.Parts) != 1 {
		return r, false
	}
	if text := m.Parts[0].Text; text != nil {
		word := strings.ToLower(strings.TrimRight(strings.TrimSpace(*text), ".!"))
		return reply{Approve: new(word == "yes")}, word == "yes" || word == "no"
	}
	return r, json.Unmarshal(m.Parts[0].Data, &r) == nil && r.Type == consentType && r.Approve != nil
}

// sendAsking is Send for a token that asks its holder before it signs. It returns the id of
// the task to answer with, and the cluster's answer if an action was submitted.
func (a *Agent) sendAsking(ctx context.Context, who tasks.Caller, m *tasks.Message) (task string, _ *api.Answer, _ error) {
	last, found := a.questions.latest(who.TokenID, m.TaskID)
	if r, ok := replyIn(m); ok {
		if !found || last.state == expired || r.Question != "" && r.Question != last.id {
			return "", nil, noQuestion(m.TaskID)
		}
		if err := m.CheckContext(last.context); err != nil {
			return "", nil, err
		}
		return a.settle(ctx, who, last, *r.Approve)
	}
	o, r, err := a.check(ctx, who, m)
	switch {
	case found && last.state == asked && final(err):
		return "", nil, questionOpen(m.TaskID)
	case err != nil:
		return "", nil, err
	case o.signed != nil:
		return a.perform(ctx, who, m.ID, o, r)
	}
	q, err := a.newQuestion(who, m, o, r)
	if err == nil && o.late(r) && q.actionID != last.actionID { // nobody is asked about what cannot succeed
		err = tasks.Unsupported.Ended(r.ID)
	}
	if err == nil {
		q, err = a.questions.add(who.TokenID, q)
	}
	if err != nil {
		return "", nil, err
	}
	if q.state != asked && q.state != declined { // a repeated message gets its first answer
		return a.settle(ctx, who, q, true)
	}
	a.cfg.Changes.Notify(q.task)
	return q.task, nil, nil
}

func noQuestion(task string) error {
	return machine.Refuse("no_question", "send the action again in a new message, and answer the question that it raises",
		"task %.300q has no such open question: it was answered, it has expired, or the node has restarted", task)
}

// newQuestion shows all of an action, or refuses: nobody consents to a part that was not shown.
func (a *Agent) newQuestion(who tasks.Caller, m *tasks.Message, o order, r round) (question, error) {
	id := questionPrefix + rand.Text()
	q := question{id: id, task: id, context: cmp.Or(m.ContextID, id), actionID: a.actionID(who, m.ID, o), order: o, at: time.Now(), state: asked}
	if m.TaskID != "" {
		q.task, q.context = r.ID, r.ContextID
	}
	body := jsonOf(o.body)
	shown, whole := mcp.Outline(body)
	if !whole || max(len(shown), len(body)) > maxShown {
		return q, machine.Refuse(string(canon.TooLarge), "say less, or have the person read and sign it with the deliberd command line",
			"an action of more than %d bytes is too long to show a person", maxShown)
	}
	q.text = fmt.Sprintf("Sign this as %s? It stays on record. Answer yes or no.\n%s: %s\n\n%s", who.ID, o.kind, a.steps[o.kind].Summary, shown)
	if r.about != nil {
		about, whole := mcp.Outline(jsonOf(r.about))
		if !whole || len(about) > maxShown {
			about = "(too long to show here: read the round's task)"
		}
		q.text += "\n\nThe round is about:\n\n" + about
	}
	return q, nil
}

// settle carries out an answer. The same answer can be given again, and no other.
func (a *Agent) settle(ctx context.Context, who tasks.Caller, q question, yes bool) (task string, _ *api.Answer, _ error) {
	defer a.cfg.Changes.Notify(q.task)
	from := []string{asked, agreed, signed, refused}
	switch {
	case !yes:
		q.state, from = declined, []string{asked, declined}
	case q.state == asked:
		q.state = agreed
	}
	if !a.questions.move(who.TokenID, q, from...) {
		return "", nil, noQuestion(q.task)
	}
	if !yes {
		return q.task, nil, nil
	}
	answer, err := a.submit(ctx, who, q.actionID, q.order)
	if err == nil {
		q.state, q.answer = signed, answer
	} else if final(err) {
		q.state = refused
	}
	a.questions.move(who.TokenID, q, agreed)
	return q.task, &answer, err
}

// cancelQuestion declines a question that has a task of its own.
func (a *Agent) cancelQuestion(ctx context.Context, who tasks.Caller, id string) error {
	q, _ := a.questions.latest(who.TokenID, id)
	_, _, err := a.settle(ctx, who, q, false)
	return classed(tasks.NotCancelable, err)
}
