package host_test

import (
	"encoding/json"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

func TestALatecomerJoinsARoomAndReopensOnlyTheirOwnTasks(t *testing.T) {
	w, id := room(t)
	record := host.OpenRoom{
		Coalition: id, Settings: json.RawMessage("{}"), SeatKey: canonHash("key"), Secrets: "encrypted", LateGuests: true,
	}
	w.World.Principals[w.nodes[0]] = machine.Principal{
		ID: w.nodes[0], Kind: machine.Node, Operator: w.World.Principals[opener].Operator, Active: true,
	}
	w.Must(w.nodes[0], host.KindOpenRoom, record)
	assign := func(what, who string) coalition.Ripple {
		task := w.need(id, what)
		w.offer(id, who, task, 10)
		_, m := w.plan(host.Plan{Coalition: id})
		w.must(id, "p1", w.consent(id, coalition.SubjectPlan, m.Body().(coalition.Propose).Plans[0].PlanID, 1))
		return coalition.Ripple{Change: "Again", Invalidates: []string{task}}
	}
	stall := assign("A stall", "p1")
	w.seat(id, "p3")
	lamp := assign("A lamp", "p3")
	w.refused(coalition.NotAuthorized, id, "p3", stall)
	w.must(id, "p3", lamp)
	w.must(id, "p2", stall)
}
