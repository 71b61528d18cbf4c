package membership

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// The first release called this machine "cluster". A kind's name is signed, so
// the state machine itself must know the former names. Bodies, answers and
// events are those of the current names.
var (
	clusterTable = table.Deprecated("cluster")

	_ = machine.DeclareAction(clusterTable, "invite", operators, "Use membership.invite.",
		(*step).invite, machine.Binding, machine.Since(feature.ClusterAliases))
	clusterApprove = machine.DeclareAction(clusterTable, "approve", operators, "Use membership.approve.",
		(*step).approve, machine.Binding, machine.Since(feature.ClusterAliases))
	clusterRemove = machine.DeclareAction(clusterTable, "remove", operators, "Use membership.remove.",
		(*step).remove, machine.Binding, machine.Since(feature.ClusterAliases))

	_ = machine.DeclareQuery(clusterTable, "members", "Use membership.members.", (*step).listMembers)
	_ = machine.DeclareQuery(clusterTable, "genesis", "Use membership.genesis.", (*step).showGenesis)
	_ = machine.DeclareQuery(clusterTable, "invitations", "Use membership.invitations.", (*step).listInvitations)
	_ = machine.DeclareQuery(clusterTable, "changes", "Use membership.changes.", (*step).listChanges)
)
