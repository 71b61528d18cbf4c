package agora

import "testing"

func TestAVetoReasonIsJudgedByUnicode15UnderEveryGoRelease(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]bool{"\U0001FAE8": true, "\U0001FAE9": false, " \u0301": false} { // Unicode 15, Unicode 16, a lone accent
		if err := checkReason(reason); (err == nil) != want {
			t.Errorf("reason %+q: got %v, want accepted: %v", reason, err, want)
		}
	}
}
