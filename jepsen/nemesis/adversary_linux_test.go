package nemesis

import "testing"

func TestOnlyChangedOrInventedRaftRequestsAreForged(t *testing.T) {
	line := func(episode, streams string) string {
		return "at 0s for 30s " + episode + " victims=010 share=0.5 size=64 rate=1000 streams=" + streams + " hello=false: 7 frames\n"
	}
	for plan, want := range map[string]bool{
		"":                              false,
		line("raft both change", "0"):   true,
		line("notice opened any", "0"):  true,
		line("raft served drop", "8"):   true,
		line("raft served change", "0"): false,
		line("raft both delay", "0") + line("sync both change", "8"): false,
	} {
		if got := forgesRaft(plan); got != want {
			t.Errorf("%q: %t", plan, got)
		}
	}
}
