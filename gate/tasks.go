package gate

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/machine"
)

const (
	methodTaskResult = "tasks/result"
	maxTasks         = 4096 // that a session remembers
)

// taskMethods are the requests whose responses tell how a task has ended.
var taskMethods = []string{methodTaskResult, "tasks/get", "tasks/cancel"}

// tasks are the calls that the server has answered with a task. Such a call ends when the
// task does, and its result comes with a later request.
type tasks struct {
	mu  sync.Mutex
	all []*task // the oldest first
}

type task struct {
	id    string
	call  *call
	ended sync.Once
}

// taskOf is the id of the task that a call's result announces, if it does.
func taskOf(result object) string {
	if result.text("resultType") == "task" { // since MCP 2026-07-28
		return result.text("taskId")
	}
	return objectOf(result["task"]).text("taskId")
}

// startTask records that a call continues as a task.
func (s *session) startTask(c *call, id string) {
	s.recordEnd(c, entry{Step: stepStarted, Task: id})
	c.params, c.Arguments, c.real = nil, nil, nil // they may be large
	s.tasks.mu.Lock()
	defer s.tasks.mu.Unlock()
	if s.tasks.all = append(s.tasks.all, &task{id: id, call: c}); len(s.tasks.all) > maxTasks {
		s.endTask(s.tasks.all[0], stepUnanswered)
		s.tasks.all = slices.Delete(s.tasks.all, 0, 1)
	}
}

// find is nil for a task that no call of this session has started.
func (ts *tasks) find(id string) *task {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	for _, t := range slices.Backward(ts.all) {
		if t.id == id {
			return t
		}
	}
	return nil
}

// endTask records the first end that the gate learns of.
func (s *session) endTask(t *task, step string) {
	t.ended.Do(func() {
		e := entry{Step: step, Task: t.id}
		if step == stepUnanswered {
			e.Error = describe(machine.Refuse(CodeServerGone, "find out whether it took effect before you call again", "the gate has not seen the task end"))
		}
		s.end(t.call, e)
	})
}

// abandonTasks records the tasks that outlive their session.
func (s *session) abandonTasks() {
	s.tasks.mu.Lock()
	defer s.tasks.mu.Unlock()
	for _, t := range s.tasks.all {
		s.endTask(t, stepUnanswered)
	}
}

// seeTask reads the status of a task in a response or a notification.
func (s *session) seeTask(t *task, status object) {
	switch state := status.text("status"); {
	case t == nil:
	case state == "completed":
		s.endTask(t, stepOf(objectOf(status["result"])))
	case state == "failed", state == "cancelled":
		s.endTask(t, stepFailed)
	}
}

// askAboutTask passes one of the taskMethods on, and adds the decision to the task's result.
func (s *session) askAboutTask(ctx context.Context, method string, params json.RawMessage) (json.RawMessage, error) {
	res, err := s.ask(ctx, method, params)
	if err != nil {
		return nil, err
	}
	t, c, result := s.tasks.find(objectOf(params).text("taskId")), &call{}, objectOf(res.Result)
	if t != nil {
		c = t.call
	}
	switch {
	case res.Error != nil: // the task's own error, or one about this request
		if t != nil && method == methodTaskResult {
			s.endTask(t, stepFailed)
		}
		return nil, res.Error
	case method == methodTaskResult:
		if t != nil {
			s.endTask(t, stepOf(result))
		}
		return c.result(result, nil), nil
	}
	if s.seeTask(t, result); result["result"] != nil {
		result["result"] = c.result(objectOf(result["result"]), nil)
	}
	return encode(result), nil
}
