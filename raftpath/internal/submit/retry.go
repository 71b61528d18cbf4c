package submit

import (
	"errors"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The error of an attempt decides whether to repeat it, and whether the action may have been ordered.

// retry says whether an attempt that ended in err is worth repeating, and
// whether it may have ordered the action all the same.
func retry(err error) (again, maybe bool) {
	refusal, ok := machine.IsRefusal(err)
	if !ok {
		return true, true // the connection broke
	}
	switch refusal.Code {
	case wire.CodeNotLeader, wire.CodeNoLeader, wire.CodeNotReady,
		p2p.CodeUnreachable, p2p.CodeNotAdmitted, p2p.CodeWrongGeneration:
		return true, false
	case wire.CodeUnavailable, wire.CodeHalted, p2p.CodeInternal:
		return true, true
	}
	return false, false
}

func gaveUp(unknown bool, last error) error {
	if refusal, ok := machine.IsRefusal(last); ok {
		last = errors.New(refusal.Message)
	}
	if unknown {
		return machine.Refuse(wire.CodeUnavailable, "ask again under the same id: the first answer is kept",
			"whether the action is ordered is not known yet (%v)", last)
	}
	return machine.Refuse(wire.CodeNoLeader, "try again when a majority of the voters is up",
		"no leader took the request (%v)", last)
}
