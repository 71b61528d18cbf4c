package membership

import "github.com/deliberd/deliberd/machine"

// KindAddress is the action by which a node announces its addresses.
//
// Deprecated: Use [KindAnnounce].
const KindAddress = Name + ".announce"

// Address is the body of [KindAddress].
//
// Deprecated: Use [Announce].
type Address = Announce

// AddressChanged is the response to [KindAddress].
//
// Deprecated: Use [Announced].
type AddressChanged = Announced

// OpenInvitations lists the invitations that can still be used, by key.
//
// Deprecated: Use [Invitations] and check each one's State.
func OpenInvitations(tx machine.Tx) ([]InvitationView, error) {
	return state{tx}.invitations(func(i *invitationRecord) bool { return i.State == Open })
}

// VotersOf lists the voters of an epoch with their keys; ok is false for an epoch that has not begun.
//
// Deprecated: Use [Committee] for the PBFT keys and [Opened] for the attestation keys.
func VotersOf(tx machine.Tx, epoch uint64) (voters []Voter, ok bool, err error) {
	e, err := machine.Load[epochRecord](tx, epochKey(epoch))
	if err != nil || e == nil {
		return nil, false, err
	}
	return e.Voters, true, nil
}
