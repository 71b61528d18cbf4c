package host_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// roomWorld has a Coalition that the first voter has created, and the body that makes it a room.
func roomWorld(t *testing.T) (*world, func() host.OpenRoom) {
	t.Parallel()
	w := newWorld(t)
	w.found()
	w.World.Principals[w.nodes[1]] = machine.Principal{ID: w.nodes[1], Kind: machine.Node, Operator: "other", Active: true}
	return w, func() host.OpenRoom {
		var made host.Created
		decode(t, w.Must(w.nodes[0], host.KindCreate, host.Create{Charter: canon.MustMarshal(charter("p1")), Invitations: []host.Invited{}}), &made)
		w.signAll()
		return host.OpenRoom{Coalition: made.Coalition, Settings: json.RawMessage("{}"), SeatKey: canonHash("key"), Secrets: "encrypted"}
	}
}

func TestEveryVoterTakesARoomsStepsAndEachOnce(t *testing.T) {
	w, create := roomWorld(t)
	room := create()
	step := host.RoomStep{Coalition: room.Coalition, Key: "revise", Originate: &host.Originate{Coalition: room.Coalition, Type: coalition.TypeCharter, Payload: canon.MustMarshal(charter("p2"))}}
	w.Refused(machine.CodeNotFound, w.nodes[0], host.KindRoomStep, step)
	w.Refused(machine.CodeNotFound, w.nodes[1], host.KindOpenRoom, room)
	w.Must(w.nodes[0], host.KindOpenRoom, room)
	w.Refused(machine.CodeAlreadyExists, w.nodes[1], host.KindOpenRoom, room)
	observer := w.node("observer")
	w.World.Principals[observer] = machine.Principal{ID: observer, Kind: machine.Node, Operator: "other", Active: true}
	w.Refused(machine.CodeNotFound, observer, host.KindRoomStep, step)

	var first, again host.Stepped
	decode(t, w.Must(w.nodes[1], host.KindRoomStep, step), &first)
	decode(t, w.Must(w.nodes[0], host.KindRoomStep, step), &again)
	if last := w.signAll(); first.Repeated || !again.Repeated || again.Event != first.Event || last.Seq != 2 {
		t.Errorf("the steps are %+v and %+v, and the log ends with %+v", first, again, last)
	}
	step.Key, step.Originate.Coalition = "elsewhere", create().Coalition
	w.Refused(machine.CodeMalformed, w.nodes[0], host.KindRoomStep, step)
}

func TestOneStandingRoomRunsAtATime(t *testing.T) {
	w, create := roomWorld(t)
	first, second := create(), create()
	first.Standing, second.Standing = true, true
	w.Must(w.nodes[0], host.KindOpenRoom, first)
	w.Refused(machine.CodeAlreadyExists, w.nodes[0], host.KindOpenRoom, second)
	w.Must(w.nodes[1], host.KindOriginate, host.Originate{Coalition: first.Coalition, Type: coalition.TypeDissolve, Payload: json.RawMessage(`{"reason":"completed"}`)})
	w.signAll()
	w.Must(w.nodes[0], host.KindOpenRoom, second)
	if ids, err := w.read().Rooms(); err != nil || len(ids) != 1 || ids[0] != second.Coalition {
		t.Errorf("the running rooms are %v: %v", ids, err)
	}
}
