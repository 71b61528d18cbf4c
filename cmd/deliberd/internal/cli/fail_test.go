package cli

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestARefusalOverQuotaSaysHowLongToWait(t *testing.T) {
	for _, ms := range []any{int64(35_100), 35_100.0} { // as made, and as read from JSON
		err := machine.Refuse(machine.CodeOverQuota, "send the same action again after data.wait_ms; an operator can raise it with registry.quota", "used up").With("wait_ms", ms)
		if got := Timed(Describe(err)).Fix; !strings.HasPrefix(got, "send the same action again after 36s; ") {
			t.Error(got)
		}
	}
}
