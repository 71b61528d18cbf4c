package tck_test

import (
	"crypto/rand"
	"strings"
	"testing"

	a2apb "github.com/a2aproject/a2a-go/v2/a2apb/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

type O = taskstest.O

const (
	completed = "TASK_STATE_COMPLETED"
	waiting   = "TASK_STATE_INPUT_REQUIRED"
)

// testMode configures one node in the kit's test mode, listening at address.
func testMode(t *testing.T, address string) embedded.Config {
	return embedded.Config{Dir: t.TempDir(), Tune: func(_ int, n *node.Config) { n.A2ATestKit, n.InsecureHTTP, n.HTTP = true, true, address }}
}

func TestTheTestModeIsRefusedBeyondLoopback(t *testing.T) {
	_, err := testcluster.Open(testMode(t, "192.0.2.1:0"))
	if r, ok := machine.IsRefusal(err); !ok || r.Code != door.CodeInsecureListen {
		t.Fatal(err)
	}
}

// The checks are those that the kit has at level MUST, made against a node at each
// address that the kit would call.
func TestTheMandatoryRulesOfTheKitHold(t *testing.T) {
	c := testcluster.Start(t, testMode(t, "127.0.0.1:0"))
	card := kit{taskstest.Client{T: t, URL: c.URLs()[0]}}.card()
	rpc := card.At("supportedInterfaces.0.url").String()
	for binding, url := range map[string]string{"JSON-RPC": rpc, "JSON-RPC with a slash": rpc + "/", "HTTP+JSON": card.At("supportedInterfaces.1.url").String()} {
		for name, check := range map[string]func(kit){
			"send": kit.sending, "artifacts": kit.artifacts, "errors": kit.errors, "turns": kit.turns, "cancel": kit.cancel, "list": kit.list,
			"streams": kit.streams, "subscribe": kit.subscribe, "push configurations": kit.pushConfigs, "push delivery": kit.pushDelivery,
		} {
			t.Run(binding+"/"+name, func(t *testing.T) { check(kit{taskstest.Client{T: t, URL: url, Version: "1.0"}}) })
		}
	}
	taskstest.Client{T: t, URL: rpc, Version: "1.0", Token: "a.b.c"}.Call("ListTasks", nil).Want("error.code", -31401)
}

type kit struct{ taskstest.Client }

// valid holds a value against A2A's normative protobuf definition.
func (k kit) valid(v taskstest.Value, as proto.Message) taskstest.Value {
	k.T.Helper()
	if err := protojson.Unmarshal([]byte(v.String()), as); err != nil || strings.Contains(v.String(), ":null") {
		k.T.Fatalf("%v: %s", err, v)
	}
	return v
}

func message(prefix string, more ...any) O {
	m := O{"messageId": prefix + "-0a1b", "role": "ROLE_USER", "parts": []O{{"text": prefix}}}
	for i := 0; i < len(more); i += 2 {
		m[more[i].(string)] = more[i+1]
	}
	return O{"message": m}
}

func with(params, configuration O) O {
	params["configuration"] = configuration
	return params
}

func (k kit) send(params O) taskstest.Value {
	k.T.Helper()
	return k.valid(k.Call("SendMessage", params).Value, &a2apb.SendMessageResponse{})
}

func (k kit) task(prefix string, more ...any) string {
	return k.send(message(prefix, more...)).At("task.id").String()
}

func (k kit) refused(a taskstest.Answer, code, status int, reason string) {
	k.T.Helper()
	info := "error.data.0"
	if k.REST() {
		code, info = status, "error.details.0"
	} else {
		status = 200
	}
	a.Want("error.code", code).At(info).Want("@type", "type.googleapis.com/google.rpc.ErrorInfo", "domain", "a2a-protocol.org", "reason", reason)
	if a.StatusCode != status || a.At("error.message").V == nil {
		k.T.Fatalf("status %d, want %d: %s", a.StatusCode, status, a.Value)
	}
}

func (k kit) card() taskstest.Value {
	var a taskstest.Answer
	taskstest.Eventually(k.T, "a card", func() bool {
		a = k.Do("GET", "/.well-known/agent-card.json", "")
		return a.StatusCode == 200
	})
	for _, name := range []string{"name", "description", "version", "defaultInputModes.0", "defaultOutputModes.0", "skills.0.tags.0", "skills.1.tags.0"} {
		if a.At(name).V == nil {
			k.T.Errorf("the card lacks %s", name)
		}
	}
	again := k.Do("GET", "/.well-known/agent-card.json", "", "If-None-Match", a.Header.Get("ETag"))
	if !strings.Contains(a.Header.Get("Cache-Control"), "max-age") || a.Header.Get("Last-Modified") == "" || again.StatusCode != 304 {
		k.T.Errorf("the card cannot be cached: %v", a.Header)
	}
	return k.valid(a.Value, &a2apb.AgentCard{}).Want("skills.1.id", "deliberation/v1", "capabilities.streaming", true, "capabilities.pushNotifications", true,
		"securityRequirements", "null", "capabilities.extensions.0.required", "null", "supportedInterfaces.1.protocolBinding", "HTTP+JSON")
}

func (k kit) sending() {
	done := k.send(message("tck-complete-task")).Want("task.status.state", completed, "task.status.message.parts.0.text", "Hello from TCK", "task.status.message.role", "ROLE_AGENT")
	if !strings.HasSuffix(done.At("task.status.timestamp").String(), "Z") || k.task("tck-complete-task") == done.At("task.id").String() {
		k.T.Errorf("a local time, or a repeated messageId made no task: %s", done)
	}
	k.send(message("tck-message-response")).Want("task", "null", "message.parts.0.text", "Direct message response")
	k.send(message("other", "unknown", 1, "contextId", "mine", "parts", []O{{"raw": "dGNr", "mediaType": "application/x-unknown"}})).Want("task.status.state", completed, "task.contextId", "mine")
	k.send(with(message("test-resubscribe-message-id"), O{"returnImmediately": true})).Want("task.status.state", "TASK_STATE_SUBMITTED")
	k.Call("SendMessage", message("other"), "A2A-Extensions", "urn:a, urn:b", "A2A-Version", "1.0.3", "Content-Type", "application/json; charset=utf-8").Want("task.status.state", completed)
}

func (k kit) artifacts() {
	for prefix, part := range map[string]string{
		"tck-artifact-text":           `{"text":"Generated text content"}`,
		"tck-artifact-file":           `{"filename":"output.txt","mediaType":"text/plain","raw":"R2VuZXJhdGVkIGZpbGUgY29udGVudA=="}`,
		"tck-artifact-file-url":       `{"filename":"output.txt","mediaType":"text/plain","url":"https://example.com/output.txt"}`,
		"tck-artifact-data":           `{"data":{"count":42,"key":"value"},"mediaType":"application/json"}`,
		"tck-stream-artifact-chunked": `{"text":"chunk-1 "},{"text":"chunk-2"}`,
	} {
		k.send(message(prefix)).Want("task.status.state", completed, "task.artifacts.#", 1, "task.artifacts.0.parts", "["+part+"]")
	}
}

func (k kit) errors() {
	for _, method := range []string{"GetTask", "CancelTask", "SubscribeToTask"} {
		k.refused(k.Call(method, O{"id": "none"}), -32001, 404, "TASK_NOT_FOUND")
	}
	for _, version := range []string{"99.0", "", "1.01"} {
		k.refused(k.Call("SendMessage", message("x"), "A2A-Version", version), -32009, 400, "VERSION_NOT_SUPPORTED")
	}
	for _, params := range []O{{}, message("x", "parts", []O{}), message("x", "role", 7), message("x", "parts", []O{{"text": "a", "url": "b"}}), message("tck-reject-task")} {
		k.refused(k.Call("SendMessage", params), -32602, 400, "INVALID_PARAMS")
	}
	k.refused(k.Call("GetExtendedAgentCard", nil), -32004, 400, "UNSUPPORTED_OPERATION")
	path, unknown := "", ""
	if k.REST() {
		path, unknown = "/message:send", "/none"
	}
	k.refused(k.Do("POST", path, "{'a'", "Content-Type", "text/plain", "A2A-Version", ""), -32005, 415, "CONTENT_TYPE_NOT_SUPPORTED")
	k.refused(k.Do("POST", path, `{"a":1,"a":2}`), -32700, 400, "PARSE_ERROR")
	k.refused(k.Do("POST", unknown, `{"jsonrpc":"2.0","id":7,"method":"None"}`), -32601, 404, "METHOD_NOT_FOUND")
}

func (k kit) turns() {
	first := k.send(message("tck-input-required")).Want("task.status.state", waiting).At("task")
	id := first.At("id").String()
	k.refused(k.Call("SendMessage", message("x", "taskId", "none")), -32001, 404, "TASK_NOT_FOUND")
	k.refused(k.Call("SendMessage", message("x", "taskId", id, "contextId", "other")), -32602, 400, "INVALID_PARAMS")
	k.send(message("tck-input-required", "taskId", id)).Want("task.status.state", waiting, "task.contextId", first.At("contextId"))
	k.send(with(message("tck-complete-task", "taskId", id), O{"historyLength": 0})).Want("task.status.state", completed, "task.history", "null")
	k.valid(k.Call("GetTask", O{"id": id}).Value, &a2apb.Task{}).Want("history.#", 3)
	for _, name := range []string{"history_length", "historyLength"} {
		k.Call("GetTask", O{"id": id, name: 1}).Want("history.#", 1, "history.0.parts.0.text", "tck-complete-task")
	}
	k.refused(k.Call("SendMessage", message("x", "taskId", id)), -32004, 400, "UNSUPPORTED_OPERATION")
}

func (k kit) cancel() {
	k.valid(k.Call("CancelTask", O{"id": k.task("tck-input-required")}).Value, &a2apb.Task{}).Want("status.state", "TASK_STATE_CANCELED")
	k.refused(k.Call("CancelTask", O{"id": k.task("tck-complete-task")}), -32002, 409, "TASK_NOT_CANCELABLE")
}

func (k kit) list() {
	context := rand.Text()
	list := func(params O) taskstest.Value {
		params["context_id"] = context
		return k.valid(k.Call("ListTasks", params).Value, &a2apb.ListTasksResponse{})
	}
	list(O{}).Want("tasks", "[]", "nextPageToken", "", "totalSize", 0)
	older := k.task("tck-input-required", "contextId", context)
	newer := k.send(message("tck-artifact-text", "contextId", context)).At("task")
	var touched string
	taskstest.Eventually(k.T, "a later timestamp", func() bool {
		touched = k.send(message("tck-input-required", "taskId", older)).At("task.status.timestamp").String()
		return touched > newer.At("status.timestamp").String()
	})
	page := list(O{"page_size": 1}).Want("tasks.#", 1, "tasks.0.id", older, "totalSize", 2)
	list(O{"pageSize": 1, "pageToken": page.At("nextPageToken").V}).Want("tasks.0.id", newer.At("id"), "tasks.0.artifacts", "null", "nextPageToken", "")
	list(O{"status": completed, "include_artifacts": true}).Want("tasks.#", 1, "tasks.0.artifacts.#", 1)
	list(O{"status_timestamp_after": touched}).Want("tasks.#", 1, "tasks.0.id", older)
	for _, bad := range []O{{"pageSize": 101}, {"pageSize": -1}, {"pageToken": "x"}, {"status": "done"}, {"historyLength": -1}, {"statusTimestampAfter": "now"}} {
		k.refused(k.Call("ListTasks", bad), -32602, 400, "INVALID_PARAMS")
	}
}

func (k kit) streams() {
	stream := func(prefix string) taskstest.Value { return k.Call("SendStreamingMessage", message(prefix)).Rest() }
	for prefix, text := range map[string]string{"tck-stream-001": "Stream hello from TCK", "tck-stream-003": "Stream task lifecycle", "tck-stream-ordering-001": "Ordered output"} {
		events := stream(prefix).Want("#", 4, "0.task.status.state", "TASK_STATE_SUBMITTED", "1.statusUpdate.status.state", "TASK_STATE_WORKING",
			"2.artifactUpdate.artifact.parts.0.text", text, "3.statusUpdate.status.state", completed)
		for _, i := range []string{"0", "1", "2", "3"} {
			k.valid(events.At(i), &a2apb.StreamResponse{})
		}
	}
	stream("tck-stream-002").Want("#", 2, "1.statusUpdate.status.state", completed)
	stream("tck-input-required").Want("#", 2, "1.statusUpdate.status.state", waiting)
	stream("tck-message-response").Want("#", 1, "0.message.role", "ROLE_AGENT")
	stream("tck-stream-artifact-chunked").Want("2.artifactUpdate.append", "null", "3.artifactUpdate.append", true, "3.artifactUpdate.lastChunk", true)
}

func (k kit) subscribe() {
	id := k.task("tck-input-required")
	var all [3]taskstest.Answer
	for i := range all {
		all[i] = k.Call("SubscribeToTask", O{"id": id})
		all[i].Next().Want("task.id", id, "task.status.state", waiting)
	}
	_ = all[0].Body.Close()
	k.task("tck-complete-task", "taskId", id)
	one, other := all[1].Rest().Want("#", 2, "1.statusUpdate.status.state", completed), all[2].Rest()
	if one.String() != other.String() {
		k.T.Errorf("subscribers saw\n%s\n%s", one, other)
	}
	k.refused(k.Call("SubscribeToTask", O{"id": id}), -32004, 400, "UNSUPPORTED_OPERATION")
}

func (k kit) pushConfigs() {
	ids := []string{k.task("tck-complete-task"), k.task("tck-complete-task")}
	for _, id := range ids {
		made := k.Call("CreateTaskPushNotificationConfig", O{"task_id": id, "id": "one", "url": "https://hooks.invalid/" + id})
		k.valid(made.Value, &a2apb.TaskPushNotificationConfig{}).Want("id", "one", "taskId", id)
	}
	for _, id := range ids {
		named := O{"task_id": id, "id": "one"}
		k.Call("GetTaskPushNotificationConfig", named).Want("url", "https://hooks.invalid/"+id)
		k.valid(k.Call("ListTaskPushNotificationConfigs", O{"task_id": id}).Value, &a2apb.ListTaskPushNotificationConfigsResponse{}).Want("configs.#", 1)
		for range 2 {
			k.Call("DeleteTaskPushNotificationConfig", named).Want("error", "null")
		}
		k.refused(k.Call("GetTaskPushNotificationConfig", named), -32001, 404, "TASK_NOT_FOUND")
	}
	k.refused(k.Call("CreateTaskPushNotificationConfig", O{"task_id": "none", "url": "https://hooks.invalid"}), -32001, 404, "TASK_NOT_FOUND")
}

func (k kit) pushDelivery() {
	url, next := taskstest.Receive(k.T)
	config := O{"taskPushNotificationConfig": O{"url": strings.Replace(url, "127.0.0.1", "localhost", 1), "token": "t", "authentication": O{"scheme": "Bearer", "credentials": "secret"}}}
	k.send(with(message("tck-complete-task"), config))
	k.valid(next().Want("authorization", "Bearer secret", "token", "t").At("body"), &a2apb.StreamResponse{}).Want("statusUpdate.status.state", completed)
	id := k.send(with(message("tck-input-required"), config)).At("task.id").V
	next().Want("body.statusUpdate.status.state", waiting)
	k.task("tck-complete-task", "taskId", id)
	next().Want("body.statusUpdate.status.state", completed, "body.statusUpdate.taskId", id)
}
