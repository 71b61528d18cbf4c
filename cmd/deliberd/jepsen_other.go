//go:build !linux

package main

import "github.com/spf13/cobra"

func (a *app) jepsenCommand() *cobra.Command {
	return &cobra.Command{
		Use: "jepsen", Short: "Test real node processes under injected faults", Example: "  deliberd jepsen run", DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return &usageError{"the harness needs Linux", "run it in a virtual machine or a container"}
		},
	}
}
