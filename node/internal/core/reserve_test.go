package core

import (
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func TestNoOtherKeyUsesTheShareOfAnOperatorsKey(t *testing.T) {
	own, _ := shareOf(machine.Principal{Kind: machine.Operator, Operator: "acme"}, true)
	for _, kind := range []machine.PrincipalKind{machine.Operator, machine.Node, machine.Agent, machine.Human} {
		if share, _ := shareOf(machine.Principal{Kind: kind, Operator: "acme"}, false); share == own {
			t.Errorf("another key of a %s draws on %q", kind, share)
		}
	}
}
