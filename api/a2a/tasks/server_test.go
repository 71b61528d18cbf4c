package tasks_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
	"github.com/deliberd/deliberd/api/a2a/tck"
	"github.com/deliberd/deliberd/api/outbound"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type O = taskstest.O

// agent is the kit's, with callers named by their tokens, and a task that never moves.
type agent struct {
	tck.Agent
	revoked atomic.Bool
}

func (a *agent) Authenticate(_ context.Context, header string) (tasks.Caller, error) {
	if a.revoked.Load() {
		return tasks.Caller{}, machine.Refuse(machine.CodeRevoked, "", "revoked")
	}
	return tasks.Caller{ID: header}, nil
}

func (a *agent) Send(ctx context.Context, who tasks.Caller, m *tasks.Message, want tasks.Detail) (tasks.Event, tasks.Updates, error) {
	first, next, err := a.Agent.Send(ctx, who, m, want)
	switch m.ID {
	case "broken":
		err = errors.New("a secret path")
	case "stuck":
		next = func(ctx context.Context) ([]tasks.Event, error) { <-ctx.Done(); return nil, ctx.Err() }
	}
	return first, next, err
}

var (
	anywhere = outbound.Policy{Private: true}
	quiet    = slog.New(slog.DiscardHandler)
)

func serve(t *testing.T, cfg tasks.Config) (c taskstest.Client, stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	if cfg.Agent == nil {
		cfg.Agent = new(agent)
	}
	cfg.Log, cfg.Retry = quiet, time.Millisecond
	s, err := tasks.New(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	door := httptest.NewServer(s)
	stop = func() { cancel(); s.Wait(); door.Close() }
	t.Cleanup(stop)
	return taskstest.Client{T: t, URL: door.URL + tasks.Path, Version: "1.0", Token: "ada"}, stop
}

func say(id string, task any, push O) O {
	return O{"message": O{"messageId": id, "taskId": task, "role": "ROLE_USER", "parts": []O{{"text": "x"}}}, "configuration": O{"taskPushNotificationConfig": push}}
}

func open(c taskstest.Client, push O) any {
	return c.Call("SendMessage", say("tck-input-required", nil, push)).Want("error", "null").At("task.id").V
}

const code = "error.data.0.metadata.code"

func TestABlockingSendOutOfTimeOrMemoryAnswersWithItsTask(t *testing.T) {
	for _, cfg := range []tasks.Config{{MaxBlock: 20 * time.Millisecond, Heartbeat: time.Millisecond}, {Memory: 100}} {
		c, _ := serve(t, cfg)
		c.Call("SendMessage", say("stuck", nil, nil)).Want("task.status.state", tasks.Submitted)
	}
}

func TestAnUnexpectedErrorIsNotShown(t *testing.T) {
	c, _ := serve(t, tasks.Config{})
	if a := c.Call("SendMessage", say("broken", nil, nil)).Want("error.code", -32603); strings.Contains(a.String(), "secret") {
		t.Error(a)
	}
}

func TestAStreamOutlivesHeartbeatsAndEndsWithItsToken(t *testing.T) {
	a := new(agent)
	c, _ := serve(t, tasks.Config{Agent: a, Heartbeat: time.Millisecond})
	stream := c.Call("SubscribeToTask", O{"id": open(c, nil)})
	for seen, one := "", make([]byte, 1); strings.Count(seen, "keep-alive") < 2; seen += string(one) {
		if _, err := stream.Body.Read(one); err != nil {
			t.Fatal(err, seen)
		}
	}
	a.revoked.Store(true)
	stream.Rest().Want("#", 1, "0."+code, "revoked")
	if refused := c.Call("ListTasks", nil); refused.StatusCode != 401 || refused.Header.Get("WWW-Authenticate") != "Bearer" {
		t.Error(refused.Response)
	}
}

func TestAStreamSaysThatTheServerStops(t *testing.T) {
	c, stop := serve(t, tasks.Config{Heartbeat: time.Hour})
	stream := c.Call("SubscribeToTask", O{"id": open(c, nil)})
	stop()
	stream.Rest().Want("1."+code, "stopping", "1.error.code", -32000)
}

func TestWhatOneCallerHasDecodedIsBounded(t *testing.T) {
	c, _ := serve(t, tasks.Config{})
	c.Call("ListTasks", O{"metadata": O{"x": make([]int, 30_000)}}).Want(code, "too_large")

	s, err := tasks.New(t.Context(), tasks.Config{Agent: new(agent), Log: quiet, MaxEach: 1})
	if err != nil {
		t.Fatal(err)
	}
	body, sender := io.Pipe()
	defer sender.Close()
	go s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, tasks.Path, body))
	io.WriteString(sender, "{") // returns once it is read
	second := httptest.NewRecorder()
	if s.ServeHTTP(second, httptest.NewRequest(http.MethodPost, tasks.Path, nil)); !strings.Contains(second.Body.String(), "busy") {
		t.Error(second.Body)
	}
}

func TestOneCallersOpenCallsAreBounded(t *testing.T) {
	c, _ := serve(t, tasks.Config{MaxEach: 1})
	stream := c.Call("SendStreamingMessage", say("stuck", nil, nil))
	c.Call("SendMessage", say("x", nil, nil)).Want(code, "busy")
	c.Call("ListTasks", nil, "Authorization", "ben").Want("totalSize", 1)
	_ = stream.Body.Close()
	taskstest.Eventually(t, "a free place", func() bool { return c.Call("ListTasks", nil).At("error").V == nil })
}

func TestAPageOfLargeTasksEndsEarly(t *testing.T) {
	testmode.E2E(t)
	c, _ := serve(t, tasks.Config{})
	for range 6 {
		c.Call("SendMessage", O{"message": O{"messageId": "m", "role": "user", "parts": []O{{"text": strings.Repeat("x", 900_000)}}}, "configuration": O{"history_length": 0}})
	}
	page := c.Call("ListTasks", nil).Want("tasks.#", 5)
	c.Call("ListTasks", O{"pageToken": page.At("nextPageToken").V}).Want("tasks.#", 1)
}

func TestAMessageWithARefusedPushConfigurationDoesNothing(t *testing.T) {
	c, _ := serve(t, tasks.Config{})
	for _, url := range []string{"", "https://127.0.0.1/", "https://LOCALHOST/", "https://[::ffff:10.0.0.1]/", "http://169.254.169.254/", "http://hooks.invalid/", "file:///etc/passwd", "https://a:b@hooks.invalid/"} {
		c.Call("SendMessage", say("x", nil, O{"url": url})).Want(code, "bad_push_url")
	}
	for _, token := range []string{"a\r\nHost: b", strings.Repeat("x", 9000)} {
		c.Call("SendMessage", say("x", nil, O{"url": "https://hooks.invalid", "token": token})).Want(code, "malformed")
	}
	c.Call("ListTasks", nil).Want("totalSize", 0)
}

func TestPushConfigurationsBelongToTheirCallerAndAreBounded(t *testing.T) {
	c, _ := serve(t, tasks.Config{PushPolicy: anywhere, MaxEach: 3})
	url, _ := taskstest.Receive(t)
	id := open(c, O{"url": url})
	for range 4 { // neither repeated nor refused messages keep a place
		c.Call("SendMessage", say("tck-input-required", id, O{"url": url})).Want("error", "null")
		c.Call("SendMessage", say("x", "none", O{"url": url})).Want(code, "not_found")
	}
	create := func(name string) taskstest.Answer {
		return c.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "id": name, "url": url})
	}
	create("x").Want("id", "x")
	create("y").Want("id", "y")
	c.Call("ListTaskPushNotificationConfigs", O{"taskId": id}, "Authorization", "ben").Want("configs", "[]")
	c.Call("DeleteTaskPushNotificationConfig", O{"taskId": id, "id": "x"}, "Authorization", "ben")
	create("z").Want(code, "busy")
	c.Call("ListTaskPushNotificationConfigs", O{"taskId": id, "pageSize": 2}).Want("configs.#", 2, "nextPageToken", "y")
	c.Call("ListTaskPushNotificationConfigs", O{"taskId": id, "pageToken": "y"}).Want("configs.#", 1, "configs.0.id", "y")
	c.Call("DeleteTaskPushNotificationConfig", O{"taskId": id, "id": "x"})
	create("z").Want("id", "z")
}

func files(dir string, n int) func() bool {
	return func() bool { all, _ := os.ReadDir(dir); return len(all) == n }
}

func TestANotificationIsRepeatedUntilTheReceiverTakesItOrIsGone(t *testing.T) {
	for prefix, statuses := range map[string][]int{"tck-complete-task": {500, 302, 200}, "tck-input-required": {503, 410}} {
		dir := t.TempDir()
		c, _ := serve(t, tasks.Config{PushPolicy: anywhere, PushDir: dir})
		url, next := taskstest.Receive(t, statuses...)
		id := c.Call("SendMessage", say(prefix, nil, O{"url": url})).At("task.id")
		for range statuses {
			next().Want("body.statusUpdate.taskId", id)
		}
		taskstest.Eventually(t, "no credentials on disk", files(dir, 0))
		c.Call("ListTaskPushNotificationConfigs", O{"taskId": id.V}).Want("configs.#", 1)
	}
}

func TestAnUndeliveredEndGoesToTheCorrectedURL(t *testing.T) {
	c, _ := serve(t, tasks.Config{PushPolicy: anywhere})
	wrong, _ := taskstest.Receive(t, slices.Repeat([]int{404}, 100)...)
	right, next := taskstest.Receive(t)
	id := c.Call("SendMessage", say("x", nil, O{"id": "p", "url": wrong})).At("task.id").V
	c.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "id": "p", "url": right})
	next().Want("body.statusUpdate.status.state", tasks.Completed)
}

func TestTheOldestFinishedConfigurationsAreForgotten(t *testing.T) {
	c, _ := serve(t, tasks.Config{})
	id := c.Call("SendMessage", say("x", nil, nil)).At("task.id").V
	for i := range 1025 {
		c.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "id": strconv.Itoa(i), "url": "https://hooks.invalid"})
	}
	c.Call("ListTaskPushNotificationConfigs", O{"taskId": id}).Want("configs.0.id", "1")
}

func TestWhatIsNotOneRequestWithAnIDIsRefused(t *testing.T) {
	c, _ := serve(t, tasks.Config{})
	for _, body := range []string{`[]`, `{"jsonrpc":"2.0","method":"ListTasks"}`, `{"jsonrpc":"2.0","id":{},"method":"ListTasks"}`, `{"id":7,"method":"ListTasks"}`} {
		c.Do("POST", "", body).Want("error.code", -32600)
	}
}

func TestNotificationsGoOnAfterARestart(t *testing.T) {
	cfg := tasks.Config{Agent: new(agent), PushPolicy: anywhere, PushDir: t.TempDir()}
	c, stop := serve(t, cfg)
	url, next := taskstest.Receive(t)
	id := open(c, O{"url": url, "token": "kept"})
	c.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "id": "deleted", "url": url})
	c.Call("DeleteTaskPushNotificationConfig", O{"taskId": id, "id": "deleted"})
	stop()
	if err := errors.Join(cfg.Agent.Cancel(t.Context(), tasks.Caller{}, id.(string), ""), os.WriteFile(filepath.Join(cfg.PushDir, "0.json"), []byte("{"), 0o600)); err != nil {
		t.Fatal(err)
	}
	c, _ = serve(t, cfg)
	c.Call("ListTaskPushNotificationConfigs", O{"taskId": id}).Want("configs.#", 1)
	taskstest.Until(next, "body.statusUpdate.status.state", tasks.Canceled).Want("token", "kept")
}

func TestClientsOfVersion03GetTheirOwnShapes(t *testing.T) {
	c, _ := serve(t, tasks.Config{PushPolicy: anywhere})
	c.URL, c.Version = c.URL+"/v0.3", ""
	url, next := taskstest.Receive(t)
	const parts = `[{"kind":"text","text":"x"},{"data":{"snake_case":1},"kind":"data"},{"file":{"bytes":"dGNr","mimeType":"a/b","name":"f"},"kind":"file"}]`
	m := func(id string) O {
		return O{"kind": "message", "messageId": id, "role": "user", "parts": json.RawMessage(parts)}
	}
	push := O{"url": url, "authentication": O{"schemes": []string{"Basic"}, "credentials": "s"}}
	id := c.Call("message/send", O{"message": m("tck-input-required"), "configuration": O{"pushNotificationConfig": push}}).
		Want("kind", "task", "status.state", "input-required", "history.0.kind", "message", "history.0.role", "user", "history.0.parts", parts).At("id").V
	next().Want("authorization", "Basic s", "body.kind", "task", "body.id", id)
	c.Call("tasks/pushNotificationConfig/get", O{"id": id}).Want("taskId", id, "pushNotificationConfig.authentication.schemes.0", "Basic")
	c.Call("tasks/pushNotificationConfig/set", O{"taskId": id, "pushNotificationConfig": O{"id": "b", "url": url}}).Want("pushNotificationConfig.id", "b")
	c.Call("tasks/pushNotificationConfig/delete", O{"id": id, "pushNotificationConfigId": id})
	c.Call("tasks/pushNotificationConfig/list", O{"id": id}).Want("#", 1, "0.pushNotificationConfig.id", "b")
	c.Call("message/send", O{"message": m("x"), "configuration": O{"blocking": false}}).Want("status.state", "submitted")
	c.Call("tasks/list", O{"status": "input-required"}).Want("tasks.#", 1, "tasks.0.kind", "task")
	stream := c.Call("tasks/resubscribe", O{"id": id})
	c.Call("tasks/cancel", O{"id": id}).Want("status.state", "canceled")
	stream.Rest().Want("0.kind", "task", "1.final", true)
	c.Call("message/stream", O{"message": m("tck-stream-001")}).Rest().
		Want("1.kind", "status-update", "1.final", false, "2.kind", "artifact-update", "2.artifact.parts.0.kind", "text", "3.final", true)
	c.Call("GetTask", O{"id": id}).Want("error.code", -32601)
	c.Call("tasks/get", O{"id": id}, "A2A-Version", "1.0").Want("error.code", -32009)
}

func FuzzEveryRequestIsAnsweredInJSON(f *testing.F) {
	const message = `{"message":{"messageId":"tck-stream-001","role":"user","parts":[{"data":{"a":1}},{"text":"","file":{"uri":"u"}}]},"configuration":{"history_length":1}}`
	f.Add("POST", "", "A2A-Version=1.0", `{"jsonrpc":"2.0","id":1,"method":"SendMessage","params":`+message+`}`)
	f.Add("POST", "/v0.3", "", `{"jsonrpc":"2.0","id":"a","method":"message/stream","params":`+message+`}`)
	f.Add("POST", "/rest/message:send", "A2A-Version=1.0", message)
	f.Add("GET", "/rest/tasks", "A2A-Version=1.0&pageSize=1&pageToken=MSBh&statusTimestampAfter=2026-01-01T00:00:00Z", "")
	f.Add("POST", "/rest/tasks/a/b/pushNotificationConfigs", "A2A-Version=1.0", `{"url":"https://a.invalid"}`)
	f.Fuzz(func(t *testing.T, method, path, query, body string) {
		stopped, stop := context.WithCancel(t.Context())
		stop() // nothing waits, and nobody is notified
		s, err := tasks.New(stopped, tasks.Config{Agent: new(tck.Agent), Log: quiet})
		if err != nil {
			t.Fatal(err)
		}
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(body))
		r.Method, r.URL = method, &url.URL{Path: tasks.Path + path, RawQuery: query}
		r.Header.Set("Content-Type", "application/json")
		s.ServeHTTP(w, r)
		for line := range strings.SplitSeq(strings.TrimSpace(w.Body.String()), "\n\n") {
			if w.Code == http.StatusInternalServerError || !json.Valid([]byte(strings.TrimPrefix(line, "data: "))) {
				t.Fatalf("%d %s", w.Code, w.Body)
			}
		}
	})
}
