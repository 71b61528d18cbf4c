package roster

import "github.com/deliberd/deliberd/machine"

// Voters counts the present voters that an operator owns, and all of them.
func Voters(ctx machine.Ctx, operator string) (owned, all int, err error) {
	committee, _, err := ctx.World.Committee(ctx.Epoch)
	for i := 0; err == nil && i < committee.N(); i++ {
		var node machine.Principal
		if node, _, err = ctx.World.Principal(committee.Members[i].Node); node.Operator == operator {
			owned++
		}
	}
	return owned, committee.N(), err
}
