package reserve

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

// ofFour has so many bytes left, and takes "SHARE:TEXT" for a remedy.
func ofFour(left *uint64) *Reserve {
	return &Reserve{
		Draw:   func(keep uint64) bool { return *left >= keep },
		Quorum: func(func(Disk) bool) bool { return true },
		Remedy: func(action []byte) (string, int, bool) {
			share, _, is := strings.Cut(string(action), ":")
			if !is {
				return "", 0, false
			}
			return share, 4, share != "agent"
		},
	}
}

func TestAShareIsBoundedAndACopyCostsNothing(t *testing.T) {
	left := uint64(afterDeadlines)
	r, taken := ofFour(&left), 0
	for i := range 10_000 {
		action := fmt.Append(nil, "dune:", i)
		if r.Spend(action) {
			taken += cost(action)
		}
		if !r.Spend([]byte("acme:repeated")) {
			t.Fatalf("copy %d of another's remedy is refused", i)
		}
	}
	if taken == 0 || taken > pool/4 {
		t.Errorf("one of four has taken %d of %d bytes", taken, pool)
	}
	if !r.Spend([]byte("acme:next")) || r.Spend([]byte("dune:next")) || r.Spend([]byte("ordinary")) {
		t.Error("want only acme's remedy to be taken")
	}
	r.Refill()
	if !r.Spend([]byte("dune:next")) {
		t.Error("the share is not refilled")
	}
}

func TestDeadlinesStopBeforeRemediesAndThoseBeforeFollowers(t *testing.T) {
	for left, want := range map[uint64][3]bool{
		30 << 20: {true, true, true}, 20 << 20: {false, true, true}, 6 << 20: {false, false, true}, 2 << 20: {},
	} {
		r := ofFour(&left)
		got := [3]bool{r.ForDeadline(), r.Spend([]byte("acme:revoke")), r.ForEntries(0)}
		if got != want {
			t.Errorf("with %d MiB: %v, want %v", left>>20, got, want)
		}
	}
}

func TestArchivingInAnAgentsEntriesLeavesTheOperatorsSpace(t *testing.T) {
	left := uint64(32 << 20)
	r := ofFour(&left)
	for r.Spend(fmt.Append(nil, "agent:", left)) {
		left -= 1 << 20
	}
	if left != afterDeadlines-1<<20 || !r.Spend([]byte("acme:revoke")) {
		t.Errorf("the agent has left %d MiB", left>>20)
	}
}

func TestTheAdviceForAUsedUpShareSuitsASoleOperator(t *testing.T) {
	r, _ := machine.IsRefusal(ofFour(new(uint64)).Refusal([]byte("acme:revoke")))
	if strings.Contains(r.Fix, "another operator") || !strings.Contains(r.Fix, "retention compact") {
		t.Error(r.Fix)
	}
}

func TestALeaderWithRoomGoesByTheDisksOfAQuorum(t *testing.T) {
	type verdict struct{ short, deadline, remedy bool }
	spent, low, roomy := Disk{Drawn: 1<<64 - 1}, Disk{Drawn: 12 << 20}, Disk{Free: 64 << 20}
	for name, c := range map[string]struct {
		said map[string]Disk
		want verdict
	}{
		"a liar, and silence":               {map[string]Disk{"b": spent}, verdict{false, true, true}},
		"a liar, and peers that omit Drawn": {map[string]Disk{"b": spent, "c": roomy, "d": roomy}, verdict{false, true, true}},
		"a liar, and a former voter":        {map[string]Disk{"b": spent, "z": spent}, verdict{false, true, true}},
		"two without room":                  {map[string]Disk{"b": spent, "c": {Free: 48 << 20}}, verdict{true, true, true}},
		"two on their reserves":             {map[string]Disk{"b": spent, "c": low}, verdict{true, false, true}},
		"two without reserves":              {map[string]Disk{"b": spent, "c": spent}, verdict{true, false, false}},
	} {
		var disks Disks
		for id, disk := range c.said {
			disks.Note(id, disk)
		}
		left := uint64(ample)
		r := ofFour(&left)
		r.Quorum = func(passes func(Disk) bool) bool { return disks.Quorum([]string{"a", "b", "c", "d"}, passes) }
		got := verdict{r.Short(), r.ForDeadline(), r.Spend([]byte("acme:revoke"))}
		if got != c.want || r.DeadlinesRest() == got.deadline {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
		if r.ForBacklog(1000) != got.short || r.ForBacklog(ample) {
			t.Errorf("%s: want only a backlog that fits to be taken, and only in a shortage", name)
		}
	}
}

func TestALeadersOwnReportDoesNotExcuseIt(t *testing.T) {
	var disks Disks
	disks.Note("small", Disk{Free: 60 << 20})
	disks.Note("liar", Disk{})
	r := &Reserve{Quorum: func(passes func(Disk) bool) bool { return disks.Quorum([]string{"a", "b", "small", "liar"}, passes) }}
	if r.Excuses("liar") || !r.Excuses("a") {
		t.Errorf("the liar is excused: %v, a leader with room: %v", r.Excuses("liar"), r.Excuses("a"))
	}
}
