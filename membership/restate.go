package membership

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// KindRestate begins an epoch with the same voters, so that proofs count the unconfirmed ones as
// their inviters'. The upgrade cannot do that itself: earlier builds apply its entry too, and nobody
// has checked then that enough voters sign. A voter sends it while [NeedsRestating] holds, so once.
var KindRestate = machine.DeclareAction(table, "restate", nodes, "Begin an epoch that names the unconfirmed voters; a voter sends it after the upgrade to version 4.",
	(*step).restate, machine.Since(feature.ConfirmedNodes))

// NeedsRestating reports whether a voter is unconfirmed, and the proofs of this epoch do not say so.
func NeedsRestating(tx machine.Tx) (bool, error) {
	s := state{tx}
	e, err := s.current()
	if err != nil {
		return false, err
	}
	voters := e.Voters
	for e.Recovery != "" { // verifiers carry over what the epoch before a recovery has said
		before := e.Epoch - 1
		if e, err = machine.Load[epochRecord](tx, epochKey(before)); err != nil {
			return false, err
		}
		if e == nil {
			return false, missing("epoch", fmt.Sprint(before))
		}
	}
	if e.Version >= feature.ConfirmedNodes {
		return false, nil
	}
	unconfirmed, err := s.unconfirmedAmong(voters)
	return len(unconfirmed) > 0, err
}

func (s *step) restate(None) (VotersChanged, error) {
	n, err := s.acting()
	if err != nil {
		return VotersChanged{}, err
	}
	if n.Role != RoleVoter {
		return VotersChanged{}, machine.Refuse(machine.CodeNotAuthorized, "leave it to the voters", "%s is not a voter", n.Node)
	}
	needed, err := NeedsRestating(s.tx)
	if err != nil {
		return VotersChanged{}, err
	}
	if !needed {
		return VotersChanged{}, machine.Refuse(machine.CodeAlreadyExists, "nothing is left to do", "proofs name every unconfirmed voter already")
	}
	e, err := s.current()
	if err != nil {
		return VotersChanged{}, err
	}
	return s.beginEpoch(e, e.Voters)
}
