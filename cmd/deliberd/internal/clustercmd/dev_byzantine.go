//go:build byzantine

package clustercmd

import (
	"github.com/deliberd/deliberd/node"
)

func init() { devAttacks, startAttack = node.Attacks(), (*node.Node).Attack }
