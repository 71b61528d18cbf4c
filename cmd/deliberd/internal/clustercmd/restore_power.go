// A restore gives all votes to those who sign its genesis. Whoever restores or accepts it is told so.

package clustercmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/membership"
)

const restoreTogether = "to share the power from the start, restore together: see `deliberd help reference/backup#several-operators`"

// powersText says who governs the cluster that a genesis founds.
func powersText(g membership.Genesis) string {
	var parts []string
	for _, p := range g.Balance().Powers {
		parts = append(parts, p.Operator+" "+powerText(p))
	}
	return strings.Join(parts, "; ")
}

// warnOfLostVotes names the backup's operators that have no voter in the genesis that continues it.
func (a *app) warnOfLostVotes(g membership.Genesis, v *backup.Verified) {
	left := slices.DeleteFunc(slices.Sorted(maps.Keys(v.Operators)), func(id string) bool {
		return slices.ContainsFunc(g.Voters, func(v membership.Voter) bool { return v.Operator == id })
	})
	if len(left) > 0 {
		a.Warn(fmt.Sprintf("in the restored cluster, %s. There is no vote for %s, whom its quorum can re-key or retire; %s",
			powersText(g), strings.Join(left, ", "), restoreTogether))
	}
}

// restoredPowerText is for those who have only the genesis, which does not name the operators that it leaves out.
func restoredPowerText(g membership.Genesis) string {
	if len(g.Restores) == 0 {
		return ""
	}
	return powersText(g) + "; any other operator starts without a vote, unless all restore together " +
		"(`deliberd help reference/backup#several-operators`)"
}
