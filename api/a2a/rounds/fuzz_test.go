package rounds

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/machine"
)

func FuzzAMessageIsAStepOfARoundOrRefused(f *testing.F) {
	f.Add("", "", "c", `{"type":"deliberation_round","title":"t","task":{"a":1}}`)
	f.Add("", "r", "", `{"type":"position","answer":1}`)
	f.Add("", "", "", `{"sig":"s","kind":"agora.vote","actor":"ada","body":{"roundId":"a/b"}}`)
	f.Add("vote", "", "r", `{"agentId":"ada","choice":"yes"}`)
	f.Add("propose", "", "r", `{"id":"r","proposerId":"ada","action":{},"voters":["b"],"weights":{"b":0.5},"quorum":{"type":"fraction","value":0.5}}`)
	a := New(Config{})
	f.Fuzz(func(t *testing.T, agoraType, task, context, data string) {
		if !json.Valid([]byte(data)) || len(data) > 4096 {
			return
		}
		m := &tasks.Message{TaskID: task, ContextID: context, Parts: []tasks.Part{tasks.Text("why"), {Data: []byte(data)}}}
		if agoraType != "" {
			m.Metadata = object{"agoraType": agoraType}
		}
		o, err := a.parse("ada", m)
		_, refused := machine.IsRefusal(err)
		_, classed := errors.AsType[*tasks.Error](err)
		if _, known := a.steps[o.kind]; !refused && !classed && (err != nil || !known) {
			t.Fatalf("%q: %v", o.kind, err)
		}
	})
}
