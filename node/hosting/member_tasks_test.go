package hosting

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

func TestAMembersTaskThatWaitsForAPersonIsContinuedAndEndsWithTheCoalition(t *testing.T) {
	t.Parallel()
	calls, answers := make(chan string, 8), make(chan string, 8)
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var call struct {
			Method string
			Params struct {
				ID      string
				Message struct{ TaskID string }
			}
		}
		_ = json.NewDecoder(r.Body).Decode(&call)
		calls <- call.Method + "(" + call.Params.ID + call.Params.Message.TaskID + ")"
		if id, state, _ := strings.Cut(<-answers, ":"); id == "error" {
			fmt.Fprintf(w, `{"error":{"code":%s}}`, state)
		} else {
			fmt.Fprintf(w, `{"result":{"task":{"id":%q,"status":{"state":"TASK_STATE_%s"}}}}`, id, state)
		}
	}))
	defer agent.Close()
	s, seat := &Service{cfg: Config{Private: true}}, host.Seat{Coalition: "c", Participant: "p1", Endpoint: agent.URL}
	for i, step := range []struct {
		typ           coalition.Type
		answers, want string
	}{
		{coalition.TypeObserve, "a:WORKING", "SendMessage()"},
		{coalition.TypePropose, "b:INPUT_REQUIRED", "SendMessage()"},
		{coalition.TypeObserve, "error:-32603", "SendMessage(b) failed"},
		{coalition.TypeObserve, "b:WORKING", "SendMessage(b)"},
		{coalition.TypeDecide, "b:COMPLETED", "SendMessage(b)"},
		{coalition.TypePropose, "c:INPUT_REQUIRED", "SendMessage()"},
		{coalition.TypeObserve, "error:-32001 d:INPUT_REQUIRED", "SendMessage(c) SendMessage()"},
		{coalition.TypeDissolve, "d:INPUT_REQUIRED d:CANCELED", "SendMessage(d) CancelTask(d)"},
		{coalition.TypeDissolve, "e:COMPLETED", "SendMessage()"},
	} {
		for answer := range strings.FieldsSeq(step.answers) {
			answers <- answer
		}
		var m coalition.Message
		m.Type = step.typ
		err := s.tell(t.Context(), agent.Client(), seat, m)
		var got []string
		for len(calls) > 0 {
			got = append(got, <-calls)
		}
		if err != nil {
			got = append(got, "failed")
		}
		if strings.Join(got, " ") != step.want {
			t.Fatalf("step %d: %v (%v), want %s", i+1, got, err, step.want)
		}
	}
}
