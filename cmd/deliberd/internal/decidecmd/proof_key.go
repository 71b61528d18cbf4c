package decidecmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

func (a *app) proofKey() *cobra.Command {
	var operator string
	cmd := &cobra.Command{
		Use:   "key",
		Short: "Print your public key as a line for a verifier's keys file",
		Long: `Print your public key as a line for the file that "deliberd proof verify --keys" takes.
It reads only your identity file, and contacts no node. Give the line to the verifier
yourself. The console shows the line of a browser's key among your devices.`,
		Example: "  deliberd proof key --operator acme --as ada >> approvers.keys",
		Args:    cli.Args(),
		RunE: func(*cobra.Command, []string) error {
			me, err := a.Me()
			if err != nil {
				return err
			}
			line := approval.KeyLine(me.ID, me.Key().Public(), operator)
			if _, err := approval.ParseKeys([]byte(line)); err != nil {
				return cli.Usage("--operator is %q; give an operator's ID, such as acme", operator)
			}
			return a.Show(map[string]any{"id": me.ID, "kid": me.Key().KID(), "line": line}, func(w io.Writer) { fmt.Fprintln(w, line) })
		},
	}
	cmd.Flags().StringVar(&operator, "operator", "", "your organization, for verifiers who require different operators")
	return cmd
}
