package membership

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Release 0.1.0 called this machine "cluster". The state machine accepts these names from version 2 on, so logs hold
// them, although the API does not serve them. Bodies, results and events are those of the current names.
var (
	clusterTable = table.Former("cluster")

	_ = machine.DeclareAction(clusterTable, "invite", operators, "Use membership.invite.",
		(*step).invite, machine.Binding, machine.Since(feature.ClusterAliases))
	clusterApprove = machine.DeclareAction(clusterTable, "approve", operators, "Use membership.approve.",
		(*step).approve, machine.Binding, machine.Since(feature.ClusterAliases))
	clusterRemove = machine.DeclareAction(clusterTable, "remove", operators, "Use membership.remove.",
		(*step).remove, machine.Binding, machine.Since(feature.ClusterAliases))
)
