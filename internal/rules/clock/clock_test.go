package clock_test

import (
	"testing"

	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

func TestAQuorumOfVotersAgreesOnATimeThatNoSingleOneChooses(t *testing.T) {
	for _, liar := range []machine.Stamp{1, 999_999} {
		b := machinetest.New(t, clock.New())
		b.Add(machine.Node, "a", "b", "c", "d", "observer")
		b.World.Committees[b.Epoch] = machine.Committee{Epoch: b.Epoch, Members: []machine.Member{{Node: "a"}, {Node: "b"}, {Node: "c"}, {Node: "d"}}}
		report := func(node string, at machine.Stamp) machine.Stamp {
			b.Must(node, clock.KindReport, clock.Report{Cluster: b.Now, Clock: at})
			agreed, err := clock.Agreed(b.Tx, b.Now)
			if err != nil {
				t.Fatal(err)
			}
			return agreed
		}
		b.Refused(machine.CodeNotAuthorized, "observer", clock.KindReport, clock.Report{Cluster: b.Now, Clock: 5})
		b.Refused(machine.CodeOutOfRange, "a", clock.KindReport, clock.Report{Cluster: b.Now + 1, Clock: 5})
		b.Refused(machine.CodeOutOfRange, "a", clock.KindReport, clock.Report{Cluster: b.Now, Clock: b.Now})
		report("d", 400)
		b.Now++ // time has moved, so that report no longer counts
		report("a", liar)
		if report("a", liar) != b.Now || report("b", 500) != b.Now {
			t.Error("two voters of four have agreed")
		}
		if agreed := report("c", 510); agreed < 500 || agreed > 510 {
			t.Errorf("with a liar at %d the voters agree on %d", liar, agreed)
		}
		if agreed, _ := clock.Agreed(b.Tx, b.Now+1); agreed != b.Now+1 {
			t.Error("the agreement holds for another cluster time")
		}
	}
}
