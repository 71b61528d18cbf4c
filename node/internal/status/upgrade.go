// A new state-machine version cannot be undone, so it waits for the operators, and the status reminds them.

package status

import (
	"fmt"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/machine"
)

// upgradeWarnings says that the node supports a later version than the one in force. Operators may wait on purpose,
// so this is not among [Monitor.Warnings], which reach the metrics and raise an alert.
func (mon *Monitor) upgradeWarnings() []api.Problem {
	var version uint64
	err := mon.parts.Store.ViewOrdered(func(tx machine.Tx) (err error) {
		version, err = mon.parts.FSM.Version(tx)
		return err
	})
	supported := mon.parts.FSM.Speaks()
	if err != nil || version >= supported { // the problems report a state that cannot be read
		return nil
	}
	return []api.Problem{{
		Code:    health.CodeUpgradeDue,
		Message: fmt.Sprintf("the cluster has state-machine version %d, and this node supports version %d", version, supported),
		Fix: fmt.Sprintf("once every node runs this release, have the operators run `deliberd upgrade %d`; "+
			"that cannot be undone (`deliberd help upgrading`). If they have, "+
			"`deliberd call membership.changes` shows for whom the request waits", supported),
	}}
}
