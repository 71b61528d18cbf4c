package retention

import (
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestASnapshotIsHeldOnceMoreVotersHavePurgedThanMayLie(t *testing.T) {
	t.Parallel()
	voters := machine.Committee{Members: []machine.Member{{Node: "a"}, {Node: "b"}, {Node: "c"}, {Node: "d"}}}
	world := &machinetest.World{Committees: map[uint64]machine.Committee{1: voters}}
	tx, ctx := machinetest.Mem{}, machine.Ctx{Epoch: 1, Version: feature.Latest, World: world}
	for _, report := range []struct {
		node, erasure string
		held          bool
	}{{"observer", "2", false}, {"a", "2", false}, {"b", "1", false}, {"b", "3", true}} {
		tx[prefixPurged+report.node] = []byte(report.erasure)
		if held, err := SnapshotHeld(tx, ctx, 2); held != report.held || err != nil {
			t.Errorf("after %+v: got %t (%v)", report, held, err)
		}
	}
}
