package toolcmd

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/protocols"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/internal/buildinfo"
)

func (a *app) mcpCommand() *cobra.Command {
	var key string
	var tools []string
	var escape bool
	var seats seatOptions
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "Run an MCP server on standard input and output",
		Long: `Run a Model Context Protocol (MCP) server on standard input and output. An MCP
client starts this command, and its model then acts as the identity given by --key.
The private key never leaves this machine.`,
		Example: "  deliberd mcp --key /home/ada/keys/ada.json --tools core --node http://127.0.0.1:7700",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.Cfg.As = cmp.Or(key, a.Cfg.As)
			p, err := a.mcpParticipant(seats)
			if err != nil {
				return err
			}
			coalitions, err := a.coalitionTools(seats, p)
			if err != nil {
				return err
			}
			p.Toolsets, p.EscapeStructured = tools, escape
			toolsets := append(protocols.Toolsets(), coalitions)
			server := mcp.New(mcp.Config{Version: buildinfo.Read().Version, Toolsets: toolsets, Log: a.Logger()})
			return server.ServeStdio(cmd.Context(), p, a.In, cli.Unescaped(a.Out))
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "identity to act as: an identity file, or a name in the keys directory (default: --as)")
	cmd.Flags().StringSliceVar(&tools, "tools", nil, "expose only these tool sets, such as acp,agora; core is the 25 tools that most work needs (default: all)")
	flags.Lower(cmd.Flags(), "tools")
	cmd.Flags().BoolVar(&escape, "escape-structured", false, "escape and page structured content, for a client that gives it to a model; Claude Code and Codex get this by default")
	a.seatFlags(cmd.Flags(), &seats)
	return cmd
}
