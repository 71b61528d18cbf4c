package integration

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
)

func (l *lab) admin() hosted.Admin {
	return hosted.Admin{Node: l.Node(0).URL(), Token: must(node.EnsureAdminToken(l.dir, ""))}
}

// asking is a human with a new token that asks.
func (l *lab) asking(me *client.Identity) agent {
	a := l.ada
	a.me, a.Token = me, must(l.admin().IssueAsking(l.t.Context(), me.ID, me, 0)).Token
	return a
}

func (a agent) says(task any, text string) taskstest.Answer {
	return a.send(task, nil, "parts", []O{{"text": text}})
}

func TestAHumansTokenThatAsksSignsNothingWithoutAYes(t *testing.T) {
	l := start(t, 1)
	me := l.identity("kim", machine.Human)
	kim, id := l.asking(me), l.ada.open("ada", "kim")
	const consent = "task." + facts + "consent."
	positions := func(want int) {
		t.Helper()
		l.ada.Call("GetTask", O{"id": id}).Want(facts+"positions", want, facts+"consent", "null")
	}

	t.Run("in a round", func(*testing.T) {
		first := kim.send(id, position("pump\u202eA", 0.9)).Want("task.id", id, state, tasks.InputRequired, consent+"kind", "deliberatic.position")
		if text := first.At("task.status.message.parts.0.text").String(); !strings.Contains(text, `pump\u202eA`) || !strings.Contains(text, "Which pump?") {
			t.Errorf("the person is shown %q", text)
		}
		kim.send(id, position("swapped", 0.9)).Want(code, "question_open")
		kim.says(id, "yes, but").Want(code, "question_open")
		l.asking(me).says(id, "yes").Want(code, "no_question") // another token of the same person
		kim.says(id, "No.").Want("task.id", id, "task.metadata.answer", "null")
		kim.says(id, "yes").Want(code, "no_question")
		positions(0)

		second := kim.send(id, position("pump B", 0.9), "messageId", "again").At(consent + "question").V
		kim.send(id, position("pump B", 0.9), "messageId", "again").Want(consent+"question", second)
		kim.Call("GetTask", O{"id": id}).Want(facts+"consent.question", second)
		kim.send(id, O{"type": "consent", "question": first.At(consent + "question").V, "approve": true}).Want(code, "no_question")
		positions(0)
		action := kim.send(id, O{"type": "consent", "question": second, "approve": true}).Want("task.id", id, "task."+facts+"positions", 1).At("task.metadata.answer.action_id").V
		kim.says(id, "yes").Want("task.metadata.answer.action_id", action)
		kim.send(id, position("pump B", 0.9), "messageId", "again").Want("task.metadata.answer.action_id", action)
		kim.says(id, "no").Want(code, "no_question")
		positions(1)
	})
	t.Run("to open a round", func(*testing.T) {
		ask := func(data O) any { return kim.send(nil, data).Want(state, tasks.InputRequired).At("task.id").V }
		dropped, agreed, wrong := ask(round("kim")), ask(round("kim")), ask(round("nobody"))
		kim.Call("ListTasks", O{}).Want("totalSize", 4)
		l.ada.Call("GetTask", O{"id": agreed}).Want("error.code", -32001)
		kim.Call("CancelTask", O{"id": dropped}).Want("status.state", tasks.Canceled)
		kim.says(dropped, "yes").Want(code, "no_question")
		stream := kim.Call("SubscribeToTask", O{"id": agreed})
		stream.Next()
		opened := kim.says(agreed, "yes").Want("task.id", agreed, state, tasks.Completed).At("task." + facts + "round").V
		taskstest.Until(stream.Next, "statusUpdate.status.state", tasks.Completed)
		l.ada.Call("GetTask", O{"id": opened}).Want("metadata.round.title", "Which pump?")
		kim.says(wrong, "yes").Want("error.code", -32602)
		kim.Call("GetTask", O{"id": wrong}).Want("status.state", tasks.Failed)
	})
	t.Run("by no other way", func(*testing.T) {
		vetoed := l.ada.send(nil, O{"type": "propose", "id": "r1", "action": O{"tool": "deploy"}, "voters": []string{"ben"}, "vetoers": []string{"kim"}, "quorum": O{"type": "count", "value": 1}}).At("task.id").V
		kim.Call("CancelTask", O{"id": vetoed, "metadata": O{"reason": "no"}}).Want(code, "not_authorized")
		acp := kim.Client
		acp.URL = l.Node(0).URL()
		acp.Do("POST", "/acp/v1/proposals", "{}").Want("error.code", "not_authorized")
		if _, err := l.admin().IssueAsking(t.Context(), "ada", l.ada.me, 0); err == nil || !strings.Contains(err.Error(), "only the token of a registered human") {
			t.Errorf("an agent's token that asks: %v", err)
		}
	})
	t.Run("within limits", func(*testing.T) {
		fresh := l.asking(me)
		fresh.send(id, position(strings.Repeat("x", 17<<10), 0.9)).Want(code, "too_large")
		for range 8 {
			fresh.send(nil, round("kim")).Want(state, tasks.InputRequired)
		}
		fresh.Client.Call("SendMessage", O{"message": message(nil, round("kim"))}).Want(code, "over_quota")
	})
}
