package hosting

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
)

// maxTaskID bounds what is kept of an agent's task, in bytes.
const maxTaskID = 1024

// errRefused says that an agent has answered a call with an error of A2A.
var errRefused = errors.New("the agent refuses the call")

// tell sends one event to an agent. Any result acknowledges it.
//
// A task that waits for a person (INPUT_REQUIRED or AUTH_REQUIRED) is continued by the next
// event, under the same ids. Once it has ended, the next event starts another. The dissolution
// ends it: the host cancels a task that is still open after that.
func (s *Service) tell(ctx context.Context, client *http.Client, seat host.Seat, m coalition.Message) error {
	at := seatID{seat.Coalition, seat.Participant}
	message := tasks.Message{ID: m.EventID, ContextID: m.CoalitionID, Role: tasks.RoleUser, Extensions: []string{card.Extension},
		Parts: []tasks.Part{{Data: m.Text(), MediaType: card.MediaType}}}
	if id, ok := s.waiting.Load(at); ok {
		message.TaskID = id.(string)
	}
	send := func() (json.RawMessage, error) {
		return s.callAgent(ctx, client, seat, m.EventID, "SendMessage", map[string]any{"message": message})
	}
	result, err := send()
	if errors.Is(err, errRefused) && message.TaskID != "" { // it has ended meanwhile, or the agent has lost it
		message.TaskID = ""
		result, err = send()
	}
	if err != nil {
		return err
	}
	var answer struct {
		Task struct {
			ID     string
			Status struct{ State tasks.State }
		}
	}
	_ = json.Unmarshal(result, &answer) // the result need not be a task
	task, state := answer.Task, answer.Task.Status.State
	s.waiting.Delete(at)
	switch waits := state == tasks.InputRequired || state == tasks.AuthRequired; {
	case task.ID == "" || len(task.ID) > maxTaskID || state.Terminal():
	case m.Type == coalition.TypeDissolve:
		_, _ = s.callAgent(ctx, client, seat, m.EventID, "CancelTask", map[string]string{"id": task.ID}) // the agent knows of the end already
	case waits || task.ID == message.TaskID:
		s.waiting.Store(at, task.ID)
	}
	return nil
}
