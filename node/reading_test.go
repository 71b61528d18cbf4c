package node

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// An operator who is shown no voters, or another role, may do harm in good faith.
func TestAStatusThatCannotBeReadIsAnErrorAndNotHalfAStatus(t *testing.T) {
	s := founded(t)
	s.start()
	for n := 1; ; n++ {
		tx := &machinetest.Failing{Fails: n}
		err := s.Node.parts.Store.View(func(state machine.Tx) error {
			tx.Tx = state
			return s.Node.monitor.Describe(tx, &api.Status{NodeID: s.Node.parts.Keys.ID()})
		})
		if tx.Calls < n {
			s.Must(err)
			return
		}
		if !errors.Is(err, machinetest.ErrStore) {
			t.Errorf("call %d to the store fails: %v", n, err)
		}
	}
}
