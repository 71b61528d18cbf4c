package integration

import (
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/api/a2a/tasks/taskstest"
)

func proposal(id string) O {
	return O{"id": id, "proposerId": "ada", "action": O{"tool": "deploy"}, "voters": []string{"ben"}, "vetoers": []string{"cyd"}, "quorum": O{"type": "count", "value": 1}, "createdAt": 5}
}

func TestAgorasOwnMessagesDecideARoundInBothVersions(t *testing.T) {
	l := start(t, 1)
	old := l.card("agent.json").Want("protocolVersion", "0.3.0", "skills.#", 1, "skills.0.id", "deliberation/v1").At("url").String()
	reference := func(a agent, agoraType, round string, data O) taskstest.Answer {
		a.URL, a.Version = old, ""
		return a.Call("message/send", O{"configuration": O{"blocking": false}, "message": O{
			"role": "agent", "messageId": "agora-msg-1800000000500-1", "contextId": round, "parts": []O{{"kind": "data", "data": data}}, "metadata": O{"agoraType": agoraType}}})
	}
	yes := O{"agentId": "ben", "choice": "yes", "castAt": 7}
	reference(l.ben, "propose", "r7", proposal("r7")).Want(code, "not_authorized")
	reference(l.ada, "propose", "r8", proposal("r7")).Want(code, "wrong_context")
	reference(l.ada, "propose", "r7", proposal("r7")).Want("id", "ada/r7", "status.state", "working", "history.0.metadata.agoraType", "propose")
	reference(l.ben, "vote", "r7", yes).Want("error.code", -32001)
	reference(l.cyd, "vote", "ada/r7", yes).Want(code, "not_authorized")
	reference(l.ada, "resolution", "ada/r7", O{"outcome": "approved"}).Want(code, "not_authorized")
	vote := reference(l.ben, "vote", "ada/r7", yes).At("history.1")
	if round, c, err := agora.DecodeA2A(agora.A2A03, []byte(vote.String())); err != nil || round != "ada/r7" || c.(agora.Vote).CastAt == 7 {
		t.Errorf("%v: %s", err, vote)
	}
	l.ada.Call("ListTasks", O{"status": tasks.InputRequired}).Want("tasks.0."+facts+"asks.0.ask", "evaluate")
	end := l.ada.send("ada/r7", O{"type": "evaluate"}).Want(state, tasks.Completed, "task.artifacts.0.parts.0.data.outcome", "approved").At("task.status.message")
	if _, c, err := agora.DecodeA2A(agora.A2A10, []byte(end.String())); err != nil || c.(agora.Resolution).Outcome != agora.Approved {
		t.Errorf("%v: %s", err, end)
	}

	for _, id := range []string{"no", "ada/veto"} {
		l.ada.send(nil, proposal(id), "metadata", O{"agoraType": "propose", "autoEvaluate": true}).Want("error", "null")
	}
	l.ben.send("ada/no", O{"agentId": "ben", "choice": "no"}, "metadata", O{"agoraType": "vote"}).Want(state, tasks.Rejected)
	reference(l.cyd, "veto", "ada/veto", O{"agentId": "cyd", "reason": "freeze"}).Want("status.state", "canceled", "history.1.metadata.agoraType", "veto")
	late := proposal("late")
	late["timeoutMs"] = 20
	l.ada.Call("SendMessage", O{"message": message(nil, late, "metadata", O{"agoraType": "propose"})}).Want(state, tasks.Failed)
	l.ben.Call("ListTasks", nil).Want("totalSize", 4)
	l.cyd.Call("ListTasks", nil).Want("totalSize", 4)
	l.register("ad").Call("ListTasks", nil).Want("totalSize", 0)
}

func TestOnlyAVetoerWithAReasonCancelsARound(t *testing.T) {
	l := start(t, 1)
	l.ada.send(nil, proposal("r"), "metadata", O{"agoraType": "propose"})
	cancel := O{"id": "ada/r", "metadata": O{"reason": "freeze"}}
	l.ada.Call("CancelTask", cancel).Want("error.code", -32002, code, "not_a_vetoer")
	l.cyd.Call("CancelTask", O{"id": "ada/r"}).Want("error.code", -32002, code, "veto_reason_required")
	l.cyd.URL += "/rest"
	l.cyd.Do("GET", "/tasks/ada/r", "").Want("status.state", tasks.InputRequired)
	l.cyd.Call("CancelTask", cancel).Want("status.state", tasks.Canceled, "artifacts.0.parts.0.data.veto.reason", "freeze")
	l.cyd.Call("CancelTask", cancel).Want("error.code", 409)
}
