package host_test

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func TestFromVersionTwoARefusedPlanExplainsEachOffer(t *testing.T) {
	t.Parallel()
	w, id := room(t)
	w.seat(id, "p3")
	task := w.need(id, "A stall")
	w.offer(id, "p3", task, 1, coalition.Scope{Audience: coalition.Self})
	w.offer(id, "p2", task, 1)
	for w.Version = 1; w.Version <= feature.Latest; w.Version++ {
		want := "<nil>"
		if w.Version >= 2 {
			want = fmt.Sprintf("[{%s p3 not_visible} {%[1]s p2 offers_expired}]", task)
		}
		_, err := w.Do(opener, host.KindPlan, host.Plan{Coalition: id, DecisionMS: 2_592_000_000})
		if r, ok := machine.IsRefusal(err); !ok || r.Code != host.CodeNoPlan || fmt.Sprint(r.Data["offers"]) != want {
			t.Errorf("version %d: %v, %+v", w.Version, err, r)
		}
	}
}
