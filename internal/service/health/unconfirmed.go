package health

import (
	"fmt"

	"github.com/deliberd/deliberd/api"
)

// UnconfirmedText says what an unconfirmed voter means for a cluster in which f voters may lie.
func UnconfirmedText(u api.UnconfirmedVoter, f int) string {
	text := fmt.Sprintf("%s has not confirmed voter %s, so it counts for its inviter: %s may run %d of the voters",
		u.Operator, Short(u.NodeID), u.InvitedBy, u.InviterRuns)
	if u.InviterRuns > f {
		text += ", which is more than may lie"
	}
	return text
}

// ConfirmFix says what to do about an unconfirmed voter.
func ConfirmFix(u api.UnconfirmedVoter) string {
	return fmt.Sprintf("have %s run `deliberd operator confirm` on that node's machine; if it has no such node, `deliberd remove %s`", u.Operator, Short(u.NodeID))
}
