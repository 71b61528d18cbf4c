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
	var panels panelOptions
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "Run an MCP server on standard input and output",
		Long: `Run a Model Context Protocol (MCP) server on standard input and output. An MCP
client starts this command, and its model then acts as the identity given by --key.
The private key never leaves this machine.

With --panel, the tool panel_ask puts a question to those models, as "deliberd ask"
does. That tool needs no cluster and no --key.`,
		Example: "  deliberd mcp --key /home/ada/keys/ada.json --tools core --node http://127.0.0.1:7700\n  deliberd mcp --panel /home/ada/panel.yaml",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.Cfg.As = cmp.Or(key, a.Cfg.As)
			p, toolsets := &mcp.Participant{Credential: "local"}, []mcp.Toolset(nil)
			if a.Cfg.As != "" || seats.dir != "" || panels.file == "" {
				var err error
				if p, err = a.mcpParticipant(seats); err != nil {
					return err
				}
				coalitions, err := a.coalitionTools(seats, p)
				if err != nil {
					return err
				}
				toolsets = append(protocols.Toolsets(), coalitions)
			}
			if panels.file != "" {
				set, err := a.panelTools(panels)
				if err != nil {
					return wrongInput(err)
				}
				if toolsets = append(toolsets, set); tools != nil {
					tools = append(tools, set.Name)
				}
			}
			p.Toolsets, p.EscapeStructured = tools, escape
			server := mcp.New(mcp.Config{Version: buildinfo.Read().Version, Toolsets: toolsets, Log: a.Logger()})
			return server.ServeStdio(cmd.Context(), p, a.In, cli.Unescaped(a.Out))
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "identity to act as: an identity file, or a name in the keys directory (default: --as)")
	cmd.Flags().StringSliceVar(&tools, "tools", nil, "expose only these tool sets, such as acp,agora; core is the 25 tools that most work needs (default: all)")
	flags.Lower(cmd.Flags(), "tools")
	cmd.Flags().BoolVar(&escape, "escape-structured", false, "escape and page structured content, for a client that gives it to a model; Claude Code and Codex get this by default")
	a.seatFlags(cmd.Flags(), &seats)
	cmd.Flags().StringVar(&panels.file, "panel", "", "panel file of \"deliberd ask\", whose models the tool panel_ask asks")
	cmd.Flags().StringVar(&panels.dir, "panel-dir", "", "record the panel's rounds with an embedded node in this directory (default: where \"deliberd ask\" records them)")
	return cmd
}
