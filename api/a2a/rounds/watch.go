package rounds

import (
	"context"
	"hash/maphash"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/machine"
)

// Changes wakes those who watch a round. It has a fixed size: rounds share a slot
// by chance, which costs a needless read. The zero value is ready to use.
type Changes struct {
	mu    sync.Mutex
	slots [slots]chan struct{}
}

const slots = 1 << 14

var slotSeed = maphash.MakeSeed()

// Notify says that an event about a subject has been committed.
func (c *Changes) Notify(subject string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slot := &c.slots[maphash.String(slotSeed, subject)%slots]; *slot != nil {
		close(*slot)
		*slot = nil
	}
}

// next is closed by the next event about a subject.
func (c *Changes) next(subject string) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	slot := &c.slots[maphash.String(slotSeed, subject)%slots]
	if *slot == nil {
		*slot = make(chan struct{})
	}
	return *slot
}

// recheck is how often a quiet round is read anyway: a snapshot brings changes
// without events, and a node that is cut off must not leave its callers waiting.
const recheck = 30 * time.Second

// watch is what one caller has been told about one round.
type watch struct {
	*Agent
	who  tasks.Caller
	id   string
	want tasks.Detail

	status  string          // id of the last status message
	told    map[string]bool // ids of the history's messages
	changed <-chan struct{}
	due     time.Time
}

// Get implements [tasks.Agent].
func (a *Agent) Get(ctx context.Context, who tasks.Caller, id string, want tasks.Detail) (*tasks.Task, tasks.Updates, error) {
	w := &watch{Agent: a, who: who, id: id, want: want, told: map[string]bool{}}
	task, err := w.look(ctx, false)
	return task, w.next, err
}

// look is the task now, with the part of its history that has not been told. The
// end of a round is told only once it is attested.
func (w *watch) look(ctx context.Context, stale bool) (*tasks.Task, error) {
	changed := w.cfg.Changes.next(w.id) // before reading, so that nothing is missed
	var untold func(string) bool
	if w.want.History {
		untold = func(id string) bool { return !w.told[id] }
	}
	r, err := w.read(ctx, w.who, w.id, stale, untold)
	if err == nil && r.Status.State.Terminal() {
		if err = w.cfg.Attested(ctx); err == nil && w.want.Artifacts {
			r.Artifacts, err = r.artifacts(ctx)
		}
	}
	if err != nil {
		return nil, err
	}
	task := r.Task
	if task.Status.Message == nil {
		task.Status.Message = w.statusMessage(r)
	}
	w.status, w.changed, w.due = task.Status.Message.ID, changed, time.Now().Add(recheck)
	for _, m := range task.History {
		w.told[m.ID] = true
	}
	return &task, nil
}

// next implements [tasks.Updates]. Changes that come together make one update.
func (w *watch) next(ctx context.Context) (events []tasks.Event, _ error) {
	for {
		stale := false
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Until(w.due)):
		case <-w.changed:
			stale = true // this node has the change
		}
		before := w.status
		task, err := w.look(ctx, stale)
		if err != nil {
			return nil, err
		}
		if w.status == before && len(task.History) == 0 {
			continue
		}
		for _, artifact := range task.Artifacts {
			events = append(events, task.ArtifactEvent(artifact))
		}
		return append(events, task.StatusEvent(task.Status, task.History...)), nil
	}
}

// read is a round for a caller, with the messages that wanted accepts; nil wants none.
func (a *Agent) read(ctx context.Context, who tasks.Caller, id string, stale bool, wanted func(string) bool) (r round, err error) {
	if q, found := a.questions.latest(who.TokenID, id); found && ownTask(id) {
		return q.asTask(), a.checkStanding(ctx, who)
	}
	err = a.cfg.Read(ctx, who.ID, machineOf(id), stale, func(tx machine.Tx, at machine.Ctx) error {
		r, err = a.round(tx, at, who.ID, id, wanted)
		return err
	})
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == machine.CodeNotFound {
		return r, tasks.NoTask(id)
	}
	if err != nil {
		return r, err
	}
	a.showQuestion(who, &r)
	return r, a.checkStanding(ctx, who)
}

// showQuestion has a running round wait for the caller while a question on it is open.
func (a *Agent) showQuestion(who tasks.Caller, r *round) {
	if q, _ := a.questions.latest(who.TokenID, r.ID); q.state == asked && !r.Status.State.Terminal() {
		q.show(r)
	}
}
