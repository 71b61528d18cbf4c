package integration

import (
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/proof/evidence"
)

func TestARoundGoesFromMessagesToEvidenceThatVerifies(t *testing.T) {
	l := start(t, 1)
	url, notified := taskstest.Receive(t)
	opening := message(nil, round("ada", "ben"), "contextId", "plant-7")
	stream := l.cyd.Call("SendStreamingMessage", O{"message": opening, "configuration": O{"taskPushNotificationConfig": O{"url": url}}})
	id := stream.Next().Want(state, tasks.Working, "task.contextId", "plant-7", "task.metadata.type", "deliberation_round").At("task.id").V
	blocked := make(chan taskstest.Answer, 1)
	go func() { defer close(blocked); blocked <- l.cyd.Call("SendMessage", O{"message": opening}) }()

	l.ada.Call("ListTasks", O{"status": tasks.InputRequired, "contextId": "plant-7"}).Want("tasks.#", 1).At("tasks.0").
		Want("id", id, facts+"asks.0.kind", "deliberatic.position", facts+"asks.0.body_schema.type", "object")
	won := l.ada.send(id, nil, "parts", []O{{"text": "It <lasts>."}, {"data": position("A", 0.95)}}).Want(state, tasks.Working).At("task.metadata.answer.result.argument").V
	stream.Next().At("statusUpdate.metadata.messages").Want("#", 1, "0.messageId", won, "0.parts.0.data.text", "It <lasts>.", "0.parts.0.data.author", "ada")
	l.ben.send(id, O{"type": "deliberatic.challenge", "target": won}).Want(state, tasks.InputRequired)
	stream.Next().At("statusUpdate.metadata.messages").Want("#", 1, "0.parts.0.data.type", "challenge", "0.parts.0.data.target", won)
	l.ben.Call("SendStreamingMessage", O{"message": message(id, position("B", 0.1))}).Rest().Want("#", 2, "1.statusUpdate."+facts+"asks.0.context.winner", won)
	l.ada.send(id, O{"type": "confirm", "winner": won, "accept": true}).Want(state, tasks.Working)
	for range 2 { // the message that ends the task can be repeated too
		l.ben.send(id, O{"type": "confirm", "winner": won, "accept": true}, "messageId", "last").Want(state, tasks.Completed, "task.metadata.answer.finality", "attested")
	}

	taskstest.Until(stream.Next, "artifactUpdate.artifact.name", "verdict")
	stream.Rest().Want("#", 2, "0.artifactUpdate.artifact.name", "evidence", "1.statusUpdate.status.state", tasks.Completed)
	taskstest.Until(notified, "body.statusUpdate.status.state", tasks.Completed).Want("body.statusUpdate."+facts+"verdict.answer", "A")
	task := (<-blocked).Want(state, tasks.Completed, "task.id", id, "task.history.#", 3).At("task")
	task.Want("artifacts.0.parts.0.data.answer", "A", "artifacts.1.parts.0.data.root", task.At("artifacts.0.parts.0.data.evidence_root"))
	chain := must(base64.StdEncoding.DecodeString(task.At("artifacts.1.parts.1.raw").String()))
	if _, err := evidence.Verify(chain, must(node.LoadGenesis(l.dir))); err != nil {
		t.Error(err)
	}
	l.ada.send(id, position("C", 1)).Want("error.code", -32004, code, "round_closed")
	l.ada.send(id, O{"type": "outcome", "answer": "A"}).Want("error.code", -32004)
	operator := l.ada
	operator.Token = must(l.Node(0).Tokens().Issue(t.Context(), "op", l.Operator(), 0)).Token
	operator.send(nil, O{"type": "outcome", "round": id, "answer": "A"}).Want(state, tasks.Completed)
}

func TestARoundThatEndsWithoutAVerdictFails(t *testing.T) {
	l := start(t, 1)
	silent := round("ben")
	silent["windows"], silent["question"] = O{"collect_ms": 50}, "cyd"
	l.ada.Call("SendMessage", O{"message": message(nil, silent)}).Want(state, tasks.Failed, "task.artifacts.0.parts.0.data.reason", "no_positions")
	l.ada.Call("ListTasks", nil).Want("totalSize", 1)
	l.cyd.Call("ListTasks", nil).Want("totalSize", 0)
}

func TestBadMessagesAreRefusedAndChangeNothing(t *testing.T) {
	l := start(t, 1)
	id, other := l.ada.open("ada", "ben"), l.ada.open("ada", "ben")
	before, good := l.ada.Call("ListTasks", nil).At("tasks"), position("A", 1)
	l.ada.send("none", O{}).Want("error.code", -32001)
	l.ada.send(nil, good).Want(code, "malformed")
	l.ada.send(id, O{"type": "position"}).Want("error.code", -32602, code, "malformed")
	l.ada.send(id, nil, "parts", []O{{"data": good}, {"data": good}}).Want(code, "malformed")
	l.ada.send(id, nil, "parts", []O{{"text": "A"}}).Want(code, "malformed")
	l.ada.send(id, nil, "parts", []O{{"data": good}, {"url": "https://a.invalid"}}).Want("error.code", -32005)
	for _, data := range []any{7, O{}, O{"type": "registry.revoke"}, O{"type": "ratify"}, O{"type": "certify"}} {
		l.ada.send(id, data).Want(code, "unknown_kind")
	}
	l.ada.send(id, O{"type": "done", "round": other}).Want(code, "wrong_task")
	l.ada.send(id, round("ada")).Want(code, "wrong_task")
	l.ada.send(id, good, "contextId", other).Want(code, "wrong_context")
	l.cyd.send(id, good).Want(code, "not_a_participant")
	l.ada.reader(l.URLs()[0]).send(id, good).Want("error.code", -31403)
	l.ada.Call("CancelTask", O{"id": id, "metadata": O{"reason": "x"}}).Want("error.code", -32002, code, "not_cancelable")
	l.ada.send(nil, nil, "parts", []O{{"text": "Hello"}}).Want("message.role", "ROLE_AGENT", "message.parts.#", 2)
	l.ada.Client.Call("SendMessage", O{"message": message(id, good)}, "A2A-Version", "").Want("error.code", -32009)
	l.ada.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "url": "https://192.0.2.1/"}).Want(code, "bad_push_url")

	forged := l.ben.reader(l.URLs()[0]).Token
	forged = forged[:strings.LastIndex(forged, ".")+1] + strings.Repeat("A", 86)
	for _, token := range []string{"", "guessed", forged, "dlb_" + strings.Repeat("0", 64), must(l.Node(0).Tokens().Issue(t.Context(), "guest", nil, 0)).Token} {
		for _, path := range []string{"", "/rest", "/v0.3"} {
			if a := (taskstest.Client{T: t, URL: l.ada.URL + path, Version: "1.0", Token: token}).Call("GetTask", O{"id": id}); a.StatusCode != 401 {
				t.Errorf("%q at %s: %s", token, path, a.Value)
			}
		}
	}
	l.ada.Call("ListTasks", nil).Want("tasks", before)
}

func TestOnlyTheSameMessageOfTheSameSenderIsARepetition(t *testing.T) {
	l := start(t, 1)
	for range 2 {
		l.ada.send(nil, round("cyd"), "messageId", "1").Want("error", "null")
		l.ben.send(nil, round("cyd"), "messageId", "1").Want("error", "null")
		l.ada.send(nil, round("cyd"), "messageId", "2").Want("error", "null")
		l.ada.send(nil, round("cyd", "ben"), "messageId", "1").Want("error", "null")
	}
	l.cyd.Call("ListTasks", nil).Want("totalSize", 4)
}

func TestAgentsWithTheirOwnKeysGoOnAtAnotherNode(t *testing.T) {
	l := start(t, 4)
	id := ulid.Make().String()
	l.ada.send(nil, round("ben"), "messageId", id).Want("task.id", id)
	status := l.ben.Call("GetTask", O{"id": id}).At("status")
	ben, cyd := l.ben.reader(l.Node(1).URL()), l.cyd.reader(l.Node(2).URL())
	if err := l.Kill(0); err != nil {
		t.Fatal(err)
	}
	ben.Call("GetTask", O{"id": id}).Want("status", status)
	sign := func(kind string, body O) any {
		body["round"] = id
		delete(body, "type")
		return must(ben.me.Key().Sign(ben.me.Cluster, ulid.Make().String(), kind, "ben", body))
	}
	signed := sign("deliberatic.position", position("<ä>\u2028", 0.9))
	cyd.send(id, signed).Want(code, "not_authorized")
	won := ben.send(id, signed).Want(state, tasks.InputRequired).At("task.history.0.messageId").V
	ben.send(nil, sign("deliberatic.confirm", O{"winner": won, "accept": true})).Want(state, tasks.Completed)
	cyd.Call("GetTask", O{"id": id}).Want("artifacts.0.parts.0.data.answer", "<ä>\u2028")
}

func TestRevokingEndsStreamsAndNotifications(t *testing.T) {
	l := start(t, 1)
	id := l.ada.open("ada")
	url, notified := taskstest.Receive(t)
	var streams []taskstest.Answer
	for _, a := range []agent{l.ben, l.cyd.reader(l.URLs()[0])} {
		a.Call("CreateTaskPushNotificationConfig", O{"taskId": id, "url": url})
		notified().Want("body.statusUpdate.taskId", id)
		streams = append(streams, a.Call("SubscribeToTask", O{"id": id}))
	}
	active := func() int { return len(must(os.ReadDir(filepath.Join(l.dir, "a2a-push")))) }
	if active() != 2 {
		t.Fatal(active(), "configurations are on disk")
	}
	must(l.Node(0).Tokens().Revoke(l.ben.tokenID))
	l.operate("registry.revoke", O{"id": "cyd", "reason": "stolen"})
	l.ada.send(id, position("A", 1)).Want(state, tasks.InputRequired)
	streams[0].Rest().Want("#", 2, "1."+code, "unauthenticated")
	streams[1].Rest().Want("#", 2, "1."+code, "revoked")
	taskstest.Eventually(t, "the end of the notifications", func() bool { return active() == 0 })
}

func TestTheJavaScriptSDKTakesARoundToItsVerdict(t *testing.T) {
	testmode.E2E(t)
	dir := os.Getenv("NPM_PREFIX")
	if dir == "" {
		t.Skip("NPM_PREFIX names no folder with @a2a-js/sdk in it")
	}
	l := start(t, 1)
	l.card("agent-card.json")
	cmd := exec.CommandContext(t.Context(), "node", "--input-type=module", "-", l.URLs()[0], l.ada.Token, l.ben.Token, l.cyd.Token)
	cmd.Dir, cmd.Stdin = dir, strings.NewReader(string(must(os.ReadFile("../testdata/round.mjs"))))
	var problems strings.Builder
	cmd.Stderr = &problems
	chain, err := cmd.Output()
	if err == nil {
		_, err = evidence.Verify(chain, must(node.LoadGenesis(l.dir)))
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, &problems)
	}
}

func (l *lab) card(name string) (a taskstest.Answer) {
	taskstest.Eventually(l.t, "a card", func() bool {
		a = taskstest.Client{T: l.t, URL: l.URLs()[0]}.Do("GET", "/.well-known/"+name, "")
		return a.StatusCode == 200
	})
	return a
}
