// Package tck is the agent that the A2A Technology Compatibility Kit expects: the
// prefix of a message's id chooses what becomes of its task. The kit's calls go
// through package tasks like those of real rounds.
//
// The agent authenticates nobody and keeps its tasks in memory. It has no access to
// the cluster, and is served on loopback addresses only.
package tck

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/machine"
)

// maxBytes bounds the messages kept; beyond it the oldest tasks are forgotten.
const maxBytes = 64 << 20

// Agent implements [tasks.Agent]. The zero value is ready to use.
type Agent struct {
	mu    sync.Mutex
	all   []*record // oldest first
	bytes int
}

// record is a task with every update that it has had.
type record struct {
	task    tasks.Task
	events  []tasks.Event
	changed chan struct{} // closed and replaced with each event
	bytes   int
}

func (r *record) emit(e tasks.Event) {
	r.task.Apply(e)
	r.events = append(r.events, e)
	close(r.changed)
	r.changed = make(chan struct{})
}

// move changes the state, unless the task has ended.
func (r *record) move(to tasks.State, says *tasks.Message) {
	if !r.task.Status.State.Terminal() {
		r.emit(r.task.StatusEvent(tasks.Status{State: to, Message: says, Timestamp: tasks.Time(time.Now().UnixMilli())}))
	}
}

func reply(contextID, taskID, text string) *tasks.Message {
	return &tasks.Message{ID: rand.Text(), ContextID: contextID, TaskID: taskID, Role: tasks.RoleAgent, Parts: []tasks.Part{tasks.Text(text)}}
}

// Authenticate implements [tasks.Agent]: everybody is the same caller.
func (*Agent) Authenticate(context.Context, string) (tasks.Caller, error) {
	return tasks.Caller{ID: "tck"}, nil
}

// Send implements [tasks.Agent].
func (a *Agent) Send(_ context.Context, _ tasks.Caller, m *tasks.Message, _ tasks.Detail) (tasks.Event, tasks.Updates, error) {
	switch {
	case strings.HasPrefix(m.ID, "tck-message-response"):
		return tasks.Event{Message: reply(cmp.Or(m.ContextID, rand.Text()), "", "Direct message response")}, nil, nil
	case strings.HasPrefix(m.ID, "tck-reject-task"):
		return tasks.Event{}, nil, machine.Refuse("rejected", "use another messageId", "rejected")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r, err := a.taskOf(m)
	if err != nil {
		return tasks.Event{}, nil, err
	}
	a.keep(r, *m)
	task, next := a.watch(r)
	a.play(r, scenarioOf(m.ID))
	return tasks.Event{Task: task}, next, nil
}

// taskOf is the task that a message begins or continues.
func (a *Agent) taskOf(m *tasks.Message) (*record, error) {
	if m.TaskID == "" {
		r := &record{task: tasks.Task{ID: rand.Text(), ContextID: cmp.Or(m.ContextID, rand.Text())}, changed: make(chan struct{})}
		r.move(tasks.Submitted, nil)
		a.all = append(a.all, r)
		return r, nil
	}
	r, err := a.find(m.TaskID)
	if err != nil {
		return nil, err
	}
	if r.task.Status.State.Terminal() {
		return nil, tasks.Unsupported.Ended(m.TaskID)
	}
	if err := m.CheckContext(r.task.ContextID); err != nil {
		return nil, err
	}
	r.move(tasks.Working, nil)
	return r, nil
}

// keep adds a message to a task's history.
func (a *Agent) keep(r *record, m tasks.Message) {
	m.TaskID, m.ContextID = r.task.ID, r.task.ContextID
	r.task.History = append(r.task.History, m)
	text, _ := json.Marshal(m) // it has been read from JSON
	size := len(text) + 4<<10  // with the events that follow
	r.bytes += size
	for a.bytes += size; a.bytes > maxBytes; a.all = slices.Delete(a.all, 0, 1) {
		a.bytes -= a.all[0].bytes
	}
}

func (a *Agent) find(id string) (*record, error) {
	if i := slices.IndexFunc(a.all, func(r *record) bool { return r.task.ID == id }); i >= 0 {
		return a.all[i], nil
	}
	return nil, tasks.NoTask(id)
}

// watch is a copy of the task and its updates from now on. It needs the lock.
func (a *Agent) watch(r *record) (*tasks.Task, tasks.Updates) {
	seen, changed := len(r.events), r.changed
	return new(r.task), func(ctx context.Context) (events []tasks.Event, err error) {
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		events, seen, changed = r.events[seen:], len(r.events), r.changed
		return events, nil
	}
}

// Get implements [tasks.Agent].
func (a *Agent) Get(_ context.Context, _ tasks.Caller, id string, _ tasks.Detail) (*tasks.Task, tasks.Updates, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r, err := a.find(id)
	if err != nil {
		return nil, nil, err
	}
	task, next := a.watch(r)
	return task, next, nil
}

// List implements [tasks.Agent].
func (a *Agent) List(context.Context, tasks.Caller) (out []*tasks.Task, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, r := range a.all {
		out = append(out, new(r.task))
	}
	return out, nil
}

// Cancel implements [tasks.Agent].
func (a *Agent) Cancel(_ context.Context, _ tasks.Caller, id, _ string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	r, err := a.find(id)
	if err != nil {
		return err
	}
	if r.task.Status.State.Terminal() {
		return tasks.NotCancelable.Ended(id)
	}
	r.move(tasks.Canceled, nil)
	return nil
}
