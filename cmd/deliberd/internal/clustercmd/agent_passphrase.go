package clustercmd

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

func (a *app) agentPassphrase() *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use:   "passphrase NAME",
		Short: "Encrypt an identity file under a passphrase, or decrypt it",
		Long: `Encrypt an identity file under a passphrase. A command that acts as that identity
then asks for the passphrase. Copies that were made earlier stay valid.

Commands that write or copy keys, such as "agent rotate", need the file decrypted.`,
		Example: "  deliberd agent passphrase kim\n  deliberd agent passphrase kim --remove",
		Args:    cli.Args("NAME"),
		RunE: func(_ *cobra.Command, given []string) (err error) {
			path, change := a.IdentityPath(given[0]), a.encrypt
			if remove {
				change = a.decrypt
			}
			if err := change(path); err != nil {
				return err
			}
			return a.Show(map[string]any{"file": path, "encrypted": !remove}, func(w io.Writer) {
				cli.Facts(w, map[bool]string{false: "encrypted", true: "decrypted"}[remove], path)
			})
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "decrypt the file")
	cmd.PersistentPreRunE = a.LoadOrLocal
	return cmd
}

func (a *app) encrypt(path string) error {
	passphrase, err := a.NewPassphrase()
	if err != nil {
		return err
	}
	return cli.Lock(path, passphrase)
}

func (a *app) decrypt(path string) error {
	id, err := a.Unlock(path)
	if err != nil {
		return err
	}
	text, err := id.Encode()
	if err != nil {
		return err
	}
	return disk.WriteFile(path, text, 0o600)
}
