package clustercmd

import "testing"

func TestVotersAreShownWithWhatTheClusterCanDoWithout(t *testing.T) {
	for n, want := range map[int]string{1: "1: none may be down, none may lie", 2: "2: none may be down, none may lie", 3: "3: 1 may be down, none may lie", 4: "4: 1 may be down, 1 may lie", 7: "7: 3 may be down, 2 may lie"} {
		if got := votersText(n); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
