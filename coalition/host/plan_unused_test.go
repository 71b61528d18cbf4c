package host_test

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/machine"
)

func TestFromVersionTwoARefusedPlanExplainsEachOffer(t *testing.T) {
	t.Parallel()
	w, id := room(t)
	w.seat(id, "p3")
	task := w.need(id, "A stall")
	w.offer(id, "p3", task, 1, coalition.Scope{Audience: coalition.Self})
	w.offer(id, "p2", task, 1)
	for i, want := range []string{"<nil>", fmt.Sprintf("[{%s p3 not_visible} {%[1]s p2 offers_expired}]", task)} {
		w.Version = uint64(i + 1)
		_, err := w.Do(opener, host.KindPlan, host.Plan{Coalition: id, DecisionMS: 2_592_000_000})
		if r, ok := machine.IsRefusal(err); !ok || r.Code != host.CodeNoPlan || fmt.Sprint(r.Data["offers"]) != want {
			t.Errorf("version %d: %v, %+v", w.Version, err, r)
		}
	}
}
