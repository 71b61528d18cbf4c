package cli

import (
	"fmt"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/go-jose/go-jose/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

const (
	codeBadPassphrase = "bad_passphrase"
	minPassphrase     = 12      // characters; whoever can read the file can guess offline
	keyIterations     = 600_000 // of PBKDF2 with SHA-512
)

// passphrase reads --passphrase-file, or else asks at the terminal.
func (a *App) passphrase(prompt string) (string, error) {
	if a.PassphraseFile != "" {
		f, err := a.ReadInput(a.PassphraseFile)
		return norm.NFC.String(f.Trimmed()), err
	}
	terminal, _ := a.In.(*os.File)
	if !IsTerminal(a.In) {
		return "", machine.Refuse(client.CodeLocked, "run the command in a terminal, or add --passphrase-file", "a passphrase is needed, and there is no terminal to ask for it")
	}
	fmt.Fprint(a.Err, prompt+": ")
	defer fmt.Fprintln(a.Err)
	text, err := readUnseen(int(terminal.Fd()))
	return norm.NFC.String(strings.TrimSpace(string(text))), err
}

// NewPassphrase asks for a passphrase to set, in a terminal twice.
func (a *App) NewPassphrase() (string, error) {
	first, err := a.passphrase("New passphrase")
	if err == nil && utf8.RuneCountInString(first) < minPassphrase {
		err = machine.Refuse(codeBadPassphrase, "choose a longer one, such as five random words", "the passphrase has fewer than %d characters", minPassphrase)
	}
	if err != nil || a.PassphraseFile != "" {
		return first, err
	}
	second, err := a.passphrase("The same again")
	if err == nil && second != first {
		err = machine.Refuse(codeBadPassphrase, "run the command again", "the two passphrases differ")
	}
	return first, err
}

// Lock replaces an identity file with its encrypted form: a JWE under PBES2.
func Lock(path, passphrase string) error {
	id, err := client.ReadIdentity(path)
	if err != nil {
		return err
	}
	text, err := id.Encode()
	if err != nil {
		return err
	}
	encrypter, err := jose.NewEncrypter(jose.A256GCM, jose.Recipient{Algorithm: jose.PBES2_HS512_A256KW, Key: passphrase, PBES2Count: keyIterations}, nil)
	if err != nil {
		return err
	}
	locked, err := encrypter.Encrypt(text)
	if err != nil {
		return err
	}
	return disk.WriteFile(path, []byte(locked.FullSerialize()+"\n"), 0o600)
}

// Unlock is [client.ReadIdentity], but asks once for the passphrase of a file that has one.
func (a *App) Unlock(path string) (*client.Identity, error) {
	id, err := client.ReadIdentity(path)
	if client.CodeOf(err) != client.CodeLocked {
		return id, err
	}
	if a.unlocked[path] != nil {
		return a.unlocked[path], nil
	}
	f, err := a.ReadInput(path)
	if err != nil {
		return nil, err
	}
	passphrase, err := a.passphrase("Passphrase for " + path)
	if err != nil {
		return nil, err
	}
	var text []byte
	locked, err := jose.ParseEncryptedJSON(f.Trimmed(), []jose.KeyAlgorithm{jose.PBES2_HS512_A256KW}, []jose.ContentEncryption{jose.A256GCM})
	if err == nil {
		text, err = locked.Decrypt(passphrase)
	}
	if err != nil {
		return nil, machine.Refuse(codeBadPassphrase, "run the command again", "the passphrase does not open %s, or the file is damaged", path)
	}
	id, err = client.ParseIdentity(text)
	a.unlocked = map[string]*client.Identity{path: id}
	return id, err
}
