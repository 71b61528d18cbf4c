package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) completionCommand() *cobra.Command {
	var plain bool
	shell := func(name, example string, write func(root *cobra.Command, w io.Writer) error) *cobra.Command {
		return &cobra.Command{Use: name, Short: "Print the completion script for " + name, Example: "  " + example, Args: cli.Args(),
			RunE: func(cmd *cobra.Command, _ []string) error { return write(cmd.Root(), a.Out) }}
	}
	cmd := cli.Group("completion", "Print a shell completion script", "  source <(deliberd completion bash)",
		shell("bash", "deliberd completion bash > ~/.local/share/bash-completion/completions/deliberd", func(root *cobra.Command, w io.Writer) error {
			return root.GenBashCompletionV2(w, !plain)
		}),
		shell("zsh", `deliberd completion zsh > "${fpath[1]}/_deliberd"`, func(root *cobra.Command, w io.Writer) error {
			if plain {
				return root.GenZshCompletionNoDesc(w)
			}
			return root.GenZshCompletion(w)
		}),
		shell("fish", "deliberd completion fish > ~/.config/fish/completions/deliberd.fish", func(root *cobra.Command, w io.Writer) error {
			return root.GenFishCompletion(w, !plain)
		}),
		shell("powershell", "deliberd completion powershell | Out-String | Invoke-Expression", func(root *cobra.Command, w io.Writer) error {
			if plain {
				return root.GenPowerShellCompletion(w)
			}
			return root.GenPowerShellCompletionWithDesc(w)
		}))
	cmd.PersistentPreRunE = cli.WithoutSettings
	cmd.PersistentFlags().BoolVar(&plain, "no-descriptions", false, "complete names without their descriptions")
	return cmd
}
