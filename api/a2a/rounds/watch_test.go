package rounds

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

type anyKey struct{ api.Backend }

func (anyKey) Authenticate(context.Context, string, string, func(sign.PublicKey) error) error {
	return nil
}

func TestTheEndOfARoundIsToldOnceItIsAttested(t *testing.T) {
	b := machinetest.New(t, agora.New())
	b.Add(machine.Agent, "ada", "ben")
	b.Must("ada", agora.KindPropose, json.RawMessage(`{"id":"r","action":{},"voters":["ben"],"quorum":{"type":"count","value":1},"autoEvaluate":true}`))
	late, linearizable := errors.New("the voters have not signed"), 0
	a := New(Config{Backend: anyKey{}, Changes: new(Changes), Attested: func(context.Context) error { return late },
		Read: func(_ context.Context, _, _ string, stale bool, f func(machine.Tx, machine.Ctx) error) error {
			if !stale {
				linearizable++
			}
			return f(b.Tx, b.Ctx())
		}})
	_, next, err := a.Get(t.Context(), tasks.Caller{ID: "ada"}, "ada/r", tasks.Detail{History: true})
	if err != nil || linearizable != 1 {
		t.Fatalf("%v after %d linearizable reads", err, linearizable)
	}
	b.Must("ben", agora.KindVote, agora.VoteBody{RoundID: "ada/r", Choice: agora.Yes})
	a.cfg.Changes.Notify("ada/r")
	if events, err := next(t.Context()); !errors.Is(err, late) {
		t.Fatal(events, err)
	}
	late = nil
	events, err := next(t.Context())
	if err != nil || len(events) != 1 || events[0].Status.Status.State != tasks.Completed || len(events[0].Status.Metadata.Messages) != 1 {
		t.Fatalf("%s, %v", jsonOf(events), err)
	}
}
