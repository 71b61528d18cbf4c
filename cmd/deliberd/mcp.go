package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/node"
)

func (a *app) mcpCommand() *cobra.Command {
	var key string
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "Serve the Model Context Protocol on standard input and output",
		Long: `Serve the Model Context Protocol on standard input and output. An MCP client
starts this command; its model then takes part as the owner of the key, which
never leaves this machine.`,
		Example: "  deliberd mcp --key /home/ada/keys/ada.json --node http://127.0.0.1:7700",
		Args:    args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.cfg.As = cmp.Or(key, a.cfg.As)
			c, err := a.dial(false)
			if err != nil {
				return err
			}
			var toolsets []mcp.Toolset
			server := mcp.New(mcp.Config{Version: node.Version, Toolsets: toolsets})
			return server.ServeStdio(cmd.Context(), &mcp.Participant{Credential: c.Me().Key().KID(), Client: c}, a.in, a.out)
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "who takes part: an identity file, or a name in the keys folder (default: --as)")
	return cmd
}
