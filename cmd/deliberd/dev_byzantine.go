//go:build byzantine

package main

import (
	"github.com/deliberd/deliberd/node"
)

func init() { devAttacks, startAttack = node.Attacks(), (*node.Node).Attack }
