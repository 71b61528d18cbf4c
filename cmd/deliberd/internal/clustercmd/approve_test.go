package clustercmd

import "testing"

func TestAnApproverSeesTheRetentionAgeAsItWasTyped(t *testing.T) {
	for body, want := range map[string]string{`{"after_ms":7776000000}`: "retention 90d", `{"after_ms":0}`: "retention off", `{"id":"pat"}`: `{"id":"pat"}`, "": ""} {
		if got := proposalText([]byte(body)); got != want {
			t.Errorf("%s is shown as %q, want %q", body, got, want)
		}
	}
}
