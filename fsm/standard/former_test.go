package standard_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// admit returns the error of a node's check of an action before it is ordered.
func (w *world) admit(action []byte) error {
	read, err := sign.Read(action)
	if err != nil {
		return err
	}
	return w.store.View(func(tx machine.Tx) error {
		_, err := w.f.Admit(tx, read, fsm.Admission{})
		return err
	})
}

// decides applies one action. It returns the result or the refusal, and what a
// node's check before ordering says.
func (w *world) decides(actor, kind, body string) (answer string, early error) {
	w.Helper()
	text := w.action(actor, kind, json.RawMessage(body))
	early = w.admit(text)
	var out fsm.Outcome
	err := w.store.Update(func(tx machine.Tx) (err error) {
		out, err = w.f.Apply(tx, fsm.Decode(w.entry(text)))
		return err
	})
	if err != nil {
		w.Fatal(err)
	}
	if r := out.Answers[0].Refusal; r != nil {
		return r.Error(), early
	}
	return string(out.Answers[0].Result), early
}

// The refusals of version 1 are those of release e12b547, word for word: they are hashed into the log.
func TestTheFirstReleasesActionsAreTakenFromVersion2On(t *testing.T) {
	t.Parallel()
	cases := []struct{ kind, body, version1, later string }{
		{
			"cluster.invite", `{"expires_in_ms":86400000,"key":"` + key("invitation").Public().X() + `","role":"observer"}`,
			`unknown_kind: no machine takes "cluster.invite"; rpc.discover lists the kinds`, `"state":"open"`,
		},
		{
			"cluster.approve", `{"change":"01JD0000000000000000000000"}`,
			`unknown_kind: no machine takes "cluster.approve"; rpc.discover lists the kinds`, "not_found: no change",
		},
		{
			"cluster.remove", `{"node":"12D3KooWGjMCwkHzAvXwCMUNdF1mLzSWbBrXkFF3ufCNRCyrCAAS"}`,
			`unknown_kind: no machine takes "cluster.remove"; rpc.discover lists the kinds`, "is no member",
		},
		{
			"agora.propose", `{"action":{},"auto_evaluate":true,"id":"d1","quorum":{"type":"count","value":1},"voters":["op"]}`,
			`malformed: there is no member "auto_evaluate"; did you mean autoEvaluate?`, `"round_id":"d1","status":"open"`,
		},
		{
			"agora.vote", `{"choice":"yes","round_id":"d1"}`,
			`malformed: there is no member "round_id"; did you mean roundId?`, `"round_id":"d1","status":"approved"`,
		},
	}
	w := newWorld(t)
	w.setVersion(1)
	for _, c := range cases {
		if got, early := w.decides("op", c.kind, c.body); got != c.version1 || early == nil {
			t.Errorf("%s at version 1: got %s (before ordering: %v), want %s", c.kind, got, early, c.version1)
		}
	}
	w.setVersion(fsm.Version)
	for _, c := range cases {
		if got, early := w.decides("op", c.kind, c.body); !strings.Contains(got, c.later) || early != nil {
			t.Errorf("%s at the newest version: got %s (before ordering: %v), want %s in it", c.kind, got, early, c.later)
		}
	}
}

func TestFormerNamesAreInNoList(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, k := range w.f.Kinds() {
		if strings.HasPrefix(k.Name, "cluster.") {
			t.Errorf("got %s among the kinds, want current names only", k.Name)
		}
	}
	for _, q := range w.f.Queries() {
		if strings.HasPrefix(q.Name, "cluster.") {
			t.Errorf("got %s among the queries, want current names only", q.Name)
		}
	}
}
