package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// KindSwitch is a voter's request to leave a version that nodes no longer serve. Once a quorum of the voters has sent
// it, the cluster switches to [feature.OldestServed]. It needs no operator, because some stored clusters have no
// operator's key.
//
// It exists only below that version. From there on the state machine refuses it as an unknown kind, as release 0.6.0
// does. An announcement cannot take its place, because stored logs hold announcements of version 5 without a switch.
var KindSwitch = machine.DeclareAction(table, "switch", nodes,
	"Ask to switch a cluster from an older state-machine version to version 5; each voter sends it by itself.",
	(*step).requestSwitch)

// Switching is the response to membership.switch.
type Switching struct {
	Voters []string `json:"voters"` // that have asked so far, ascending
	Needed int      `json:"needed"`
}

// SwitchRequests lists the current voters that have sent [KindSwitch], ascending. It is empty after the switch.
func SwitchRequests(tx machine.Tx) ([]string, error) {
	voters, err := Voters(tx)
	if err != nil {
		return nil, err
	}
	senders, err := state{tx}.switchSenders()
	return slices.DeleteFunc(senders, func(id string) bool { return !slices.Contains(voters, id) }), err
}

// switchSenders includes the nodes that have been removed since they asked.
func (s state) switchSenders() ([]string, error) {
	var senders []string
	err := machine.Each(s.tx, prefixSwitch, "", func(node string, _ []byte) (bool, error) {
		senders = append(senders, node)
		return true, nil
	})
	return senders, err
}

func (s *step) requestSwitch(None) (Switching, error) {
	if err := s.checkMaySwitch(); err != nil {
		return Switching{}, err
	}
	if err := s.tx.Put([]byte(prefixSwitch+s.Actor), []byte{}); err != nil {
		return Switching{}, err
	}
	e, err := s.current()
	if err != nil {
		return Switching{}, err
	}
	asked, err := SwitchRequests(s.tx)
	response := Switching{Voters: asked, Needed: Quorum(len(e.Voters))}
	if err != nil || len(asked) < response.Needed {
		return response, err
	}
	return response, s.completeSwitch()
}

func (s *step) checkMaySwitch() error {
	n, err := s.acting()
	if err != nil {
		return err
	}
	if n.Role != RoleVoter {
		return machine.Refuse(machine.CodeNotAuthorized, "leave it to the voters", "%s is not a voter", n.Node)
	}
	// An earlier action of the same entry may have switched. The entry still runs under the old version.
	version, err := FSMVersion(s.tx)
	if err == nil && version >= feature.OldestServed {
		return machine.Refuse(CodeVersionInForce, "nothing is left to do", "the state machine has version %d", version).
			With("version", version)
	}
	return err
}

func (s *step) completeSwitch() error {
	senders, err := s.switchSenders()
	if err != nil {
		return err
	}
	for _, id := range senders {
		if err := s.tx.Delete([]byte(prefixSwitch + id)); err != nil {
			return err
		}
	}
	return s.raiseVersion(Upgraded{Version: feature.OldestServed})
}
