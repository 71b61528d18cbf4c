package nemesis

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
)

func TestFaultsOverlapUnlessTheyNeedTheSame(t *testing.T) {
	nodes := []*cluster.Node{{}, {}, {}, {}}
	j, members := NewInjector(nil), nodes
	reserve := func(name string, from, to int, want bool) func() {
		t.Helper()
		n, _ := Find(name)
		release, err := j.reserve(n, nodes[from:to], func() []*cluster.Node { return members })
		if (err == nil) != want {
			t.Fatalf("%s at nodes %d to %d: %v", name, from, to, err)
		}
		return release
	}
	endAttack := reserve("equivocate", 0, 1, true)
	reserve("eio", 0, 1, true)
	reserve("bit-flip", 1, 2, false) // a second faulty voter
	reserve("remove", 1, 2, false)
	reserve("power-cut-all", 0, 4, false)
	reserve("power-cut", 1, 2, true)()
	endAttack()
	reserve("slow-disk", 0, 1, false)
	reserve("bit-flip", 0, 1, true)()
	members = nodes[:3]
	reserve("bit-flip", 0, 1, false)
	reserve("kill", 3, 4, false)

	nodes = []*cluster.Node{{}, {}, {}, {}, {}, {}, {}}
	members = nodes
	endChange := reserve("remove", 6, 7, true)
	reserve("fork", 0, 1, false)
	endChange()
	reserve("fork", 0, 1, true)
	reserve("censor", 1, 2, true)
	reserve("silence", 2, 3, false) // seven voters tolerate two
}

func TestASkippedFaultIsOnRecordAndExcusesNobody(t *testing.T) {
	c := &cluster.Cluster{Config: cluster.Config{Recorder: history.NewRecorder(), Missing: cluster.Missing{cluster.Disks: errors.New("run as root")}}}
	for name, why := range map[string]string{"enospc": "run as root", "bit-flip": "n9 is no member"} {
		f, err := NewInjector(c).Inject(t.Context(), Fault{Nemesis: name, Target: "n9"})
		recorded := slices.ContainsFunc(c.Recorder.History().Faults, func(r history.Fault) bool { return r.Skipped == f.Skipped })
		if err != nil || !strings.Contains(f.Skipped, why) || f.Fatal || f.Faulty || !recorded {
			t.Errorf("%+v, %v", f, err)
		}
	}
}
