package coalitioncmd

import (
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/packdir"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
)

func (a *app) packSign() *cobra.Command {
	var keyFile, kid string
	cmd := &cobra.Command{
		Use:   "sign DIRECTORY",
		Short: "Sign every file of a valid pack, and write pack.sig",
		Long: `Sign every file of a valid pack, and write the signature to pack.sig. The key is
that of your identity (--as), or an Ed25519 key in a PKCS #8 PEM file (--key).

Give the printed fingerprint to your users, for "deliberd pack verify --trusted-key".`,
		Example: "  deliberd pack sign workshop --as ada\n  deliberd pack sign workshop --key author.pem --kid ada",
		Args:    cli.Args("DIRECTORY"),
		RunE: func(_ *cobra.Command, given []string) error {
			author, err := a.packAuthor(keyFile, kid)
			if err != nil {
				return err
			}
			files, err := packdir.Read(given[0])
			if err == nil {
				_, err = pack.Load(files)
			}
			if err != nil {
				return a.packError(given[0], err)
			}
			text, err := files.Sign(author)
			if err == nil {
				err = disk.WriteFile(filepath.Join(given[0], pack.SignatureFile), text, 0o644)
			}
			if err != nil {
				return err
			}
			return a.showAuthor(author.Public(), true, "wrote "+filepath.Join(given[0], pack.SignatureFile))
		},
	}
	cmd.Flags().StringVar(&keyFile, "key", "", "PEM file with an Ed25519 private key (default: the key of --as)")
	cmd.Flags().StringVar(&kid, "kid", "", "name of the key in the signature (default: its fingerprint)")
	return cmd
}

func (a *app) packAuthor(keyFile, kid string) (coalition.Key, error) {
	var key sign.Key
	if keyFile == "" {
		if a.Cfg.As == "" {
			return coalition.Key{}, &cli.UsageError{Message: "pack sign needs a key", Fix: "add --as NAME, or --key FILE; `openssl genpkey -algorithm ed25519 -out FILE` makes one"}
		}
		me, err := a.Me()
		if err != nil {
			return coalition.Key{}, err
		}
		key = me.Key()
	} else {
		f, err := input.Read(keyFile, 1<<16)
		if err != nil {
			return coalition.Key{}, err
		}
		private, ok := parsePEM(f.Lines(), x509.ParsePKCS8PrivateKey).(ed25519.PrivateKey)
		if !ok {
			return coalition.Key{}, &cli.UsageError{Message: keyFile + " is not an unencrypted Ed25519 private key in PEM", Fix: "make one with: openssl genpkey -algorithm ed25519 -out FILE"}
		}
		key, _ = sign.KeyFromSeed(private.Seed()) // a seed has the right length
	}
	author, err := coalition.NewKey(key.Seed(), cmp.Or(kid, key.KID()))
	if err != nil {
		return author, cli.Usage("--kid has at most 128 characters")
	}
	return author, nil
}

// parsePEM returns the key in the first block of a PEM text; nil if there is none.
func parsePEM(text []byte, parse func([]byte) (any, error)) any {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	key, _ := parse(block.Bytes) // the caller says what it expects
	return key
}

func (a *app) showAuthor(key coalition.PublicKey, trusted bool, text string) error {
	return a.Show(map[string]any{"kid": key.KID(), "fingerprint": key.Thumbprint(), "public_key": key.JWK(), "trusted": trusted}, func(w io.Writer) {
		fmt.Fprintln(w, text)
		cli.Facts(w, "kid", cli.Yes(key.KID() != key.Thumbprint(), key.KID()), "fingerprint", key.Thumbprint())
	})
}

func (a *app) packVerify() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "verify DIRECTORY",
		Short: "Check that a pack's files are those that were signed",
		Long: `Check that a pack's files are those that pack.sig signs. Anyone can sign a pack, so
only --trusted-key shows who the author is.`,
		Example: "  deliberd pack verify workshop --trusted-key author.jwk",
		Args:    cli.Args("DIRECTORY"),
		RunE: func(_ *cobra.Command, given []string) error {
			files, err := packdir.Read(given[0])
			if err != nil {
				return a.packError(given[0], err)
			}
			author, err := verifyPack(files, trusted)
			if err != nil {
				return a.packError(given[0], err)
			}
			if trusted == "" {
				return a.showAuthor(author, false, "the files match their signature; add --trusted-key to check who signed")
			}
			return a.showAuthor(author, true, "the files are signed by the trusted key")
		},
	}
	trustedKeyFlag(cmd, &trusted)
	return cmd
}

func trustedKeyFlag(cmd *cobra.Command, into *string) {
	cmd.Flags().StringVar(into, "trusted-key", "", "require a signature by this key: its fingerprint, or a JWK or PEM file with the public key")
}

// verifyPack checks pack.sig and, unless trusted is empty, its key.
func verifyPack(files pack.Files, trusted string) (author coalition.PublicKey, err error) {
	if _, notFingerprint := sign.RawX(trusted); trusted != "" && notFingerprint != nil {
		if trusted, err = fingerprintIn(trusted); err != nil {
			return author, err
		}
	}
	if author, err = files.Verify(); err == nil && trusted != "" && author.Thumbprint() != trusted {
		err = pack.Problems{{Rule: pack.RuleSignature, File: pack.SignatureFile, Line: 1, Message: "is signed by " + author.Thumbprint() + ", not by the trusted key"}}
	}
	return author, err
}

func fingerprintIn(file string) (string, error) {
	f, err := input.Read(file, 1<<16)
	if err != nil {
		return "", &cli.UsageError{Message: "--trusted-key: " + err.Error(), Fix: "give a fingerprint, or a file with the author's public key"}
	}
	raw, _ := parsePEM(f.Lines(), x509.ParsePKIXPublicKey).(ed25519.PublicKey)
	key, err := sign.NewPublicKey(raw)
	if jwk := (coalition.OwnerKey{}); json.Unmarshal(f.Text, &jwk) == nil {
		key, err = sign.ParseX(jwk.X)
	}
	if err != nil {
		return "", cli.Usage("%s is not an Ed25519 public key as JWK or PEM", file)
	}
	return key.KID(), nil
}
