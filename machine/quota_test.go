package machine_test

import (
	"testing"

	"github.com/deliberd/deliberd/machine"
)

// The quotas of docs/reference/limits.md.
func TestWhoHasNoQuotaOfHisOwnHasThatOfHisKind(t *testing.T) {
	own := machine.Quota{Actions: 60, Bytes: 4 << 20, Open: 1}
	for _, c := range []struct {
		who  machine.Principal
		want machine.Quota
	}{
		{machine.Principal{Kind: machine.Agent}, machine.Quota{Actions: 10_000, Bytes: 32 << 20, Open: 1_000}},
		{machine.Principal{Kind: machine.Human}, machine.Quota{Actions: 10_000, Bytes: 32 << 20, Open: 1_000}},
		{machine.Principal{Kind: machine.Operator}, machine.Quota{Actions: 200_000, Bytes: 512 << 20, Open: 20_000}},
		{machine.Principal{Kind: machine.Node}, machine.Quota{Actions: 500_000, Bytes: 2 << 30, Open: 10_000}},
		{machine.Principal{Kind: machine.Node, Quota: &own}, own},
	} {
		if got := c.who.QuotaOf(); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.who.Kind, got, c.want)
		}
	}
}

func TestWhatWasChargedFarInTheFutureBlocksNobody(t *testing.T) {
	const hour = 3_600_000
	var u machine.Usage
	u.Charge(machine.PrincipalQuota, 100, 9*hour)
	if used := u.Of(machine.PrincipalQuota, hour); used.Actions != 0 {
		t.Errorf("used: %+v", used)
	}
	if wait := u.Charge(machine.PrincipalQuota, 100, hour); wait != 0 || u.Of(machine.PrincipalQuota, hour).Actions != 1 {
		t.Errorf("wait %d ms, then %+v", wait, u)
	}
}
