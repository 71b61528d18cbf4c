package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/node"
)

func (a *app) mcpCommand() *cobra.Command {
	var key string
	var tools []string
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
			toolsets := protocols.Toolsets()
			server := mcp.New(mcp.Config{Version: node.Version, Toolsets: toolsets, Log: a.logger()})
			return server.ServeStdio(cmd.Context(), &mcp.Participant{Credential: c.Me().Key().KID(), Client: c, Toolsets: tools}, a.in, a.out)
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "who takes part: an identity file, or a name in the keys folder (default: --as)")
	cmd.Flags().StringSliceVar(&tools, "tools", nil, "offer these tool sets only, such as acp,agora (default: all)")
	return cmd
}
