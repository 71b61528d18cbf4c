package coalitioncmd

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/conformance"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// levelOptions are the flags of coalition conform.
type levelOptions struct {
	level, target, address string
	keyFile, out, verify   string
	patience               time.Duration
}

// reportKey reads an Ed25519 key in PKCS #8 PEM, or makes one.
func (a *app) reportKey(file string) (coalition.Key, error) {
	if file == "" {
		seed := make([]byte, ed25519.SeedSize)
		_, _ = rand.Read(seed) // never fails
		return coalition.NewKey(seed, conformance.KID)
	}
	f, err := a.ReadInput(file)
	if err != nil {
		return coalition.Key{}, err
	}
	if block, _ := pem.Decode(f.Text); block != nil {
		parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes) // nil if it is none
		if key, ok := parsed.(ed25519.PrivateKey); ok {
			return coalition.NewKey(key.Seed(), conformance.KID)
		}
	}
	return coalition.Key{}, &cli.UsageError{Message: file + " holds no Ed25519 private key in PKCS #8 PEM", Fix: "make one: openssl genpkey -algorithm ed25519 -out FILE"}
}

// testMember runs the member or the vault level against a program, a running agent, or the built-in member.
func (a *app) testMember(cmd *cobra.Command, o levelOptions, program []string) (target string, tests []conformance.Test, err error) {
	ctx := cmd.Context()
	cfg := conformance.Config{Level: o.level, Start: conformance.Builtin, Patience: o.patience}
	target = "the member built into deliberd"
	if o.target != "" {
		if cfg.Card, err = a.memberCard(ctx, o.target); err != nil {
			return "", nil, err
		}
		target, cfg.Start, cfg.Quiet = o.target, a.announce, 3*time.Second
	}
	if len(program) > 0 {
		if _, err := exec.LookPath(program[0]); err != nil {
			return "", nil, cli.Usage("cannot run %s: %v", program[0], cli.RootCause(err))
		}
		cfg.Start, cfg.Quiet = a.startProgram(program), time.Second
		if o.target == "" {
			target = strings.Join(program, " ")
		}
	}
	defer interrupt.CleansUp("stopping the test host")()
	host, err := conformance.StartHost(ctx, o.address)
	if err != nil {
		return "", nil, err
	}
	defer host.Close()
	tests, err = host.Run(ctx, cfg)
	return target, tests, err
}

// memberCard fetches the card that a member publishes.
func (a *app) memberCard(ctx context.Context, url string) ([]byte, error) {
	client, err := a.HTTP()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, cli.Usage("--target is no URL")
	}
	text, err := httpout.Policy{Client: client, MaxBody: card.MaxBytes}.Do(req)
	if err != nil {
		return nil, machine.Refuse(member.CodeUnreachable, "check the address of the member's card: --target URL", "the card cannot be fetched: %v", err)
	}
	var compact bytes.Buffer
	if json.Compact(&compact, text) == nil && bytes.Contains(compact.Bytes(), []byte(`"roles":["host"]`)) {
		return nil, &cli.UsageError{Message: "--target names the card of a host, which joins no Coalition", Fix: "use --level host, or name a member's card"}
	}
	return text, nil
}

func writeVault(s conformance.Setup) (string, error) {
	text, err := s.VaultFile()
	path := filepath.Join(s.Dir, "vault.json")
	return path, errors.Join(err, disk.WriteFile(path, text, 0o600))
}

// announce tells the user what to give an agent that runs by itself.
func (a *app) announce(ctx context.Context, s conformance.Setup) error {
	vault, err := writeVault(s)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.Err, "Give the agent this vault and this invitation. It must join as member and accept the charter.")
	cli.Facts(a.Err, "invitation", s.Link, "vault", vault, "task", s.Task)
	<-ctx.Done()
	return nil
}

func (a *app) startProgram(program []string) func(context.Context, conformance.Setup) error {
	return func(ctx context.Context, s conformance.Setup) error {
		vault, err := writeVault(s)
		if err != nil {
			return err
		}
		// The Coalition's end comes first, and gives the program a moment to stop with its children.
		running, kill := context.WithCancel(context.WithoutCancel(ctx))
		defer kill()
		defer context.AfterFunc(ctx, func() { time.AfterFunc(2*time.Second, kill) })()
		cmd := exec.CommandContext(running, program[0], program[1:]...)
		cmd.Env = append(os.Environ(), "COALITION_INVITATION="+s.Link, "COALITION_VAULT="+vault, "COALITION_TASK="+s.Task, "COALITION_DIR="+s.Dir)
		cmd.Stdout, cmd.Stderr, cmd.WaitDelay = cli.Unescaped(a.Err), cli.Unescaped(a.Err), time.Second
		return cmd.Run()
	}
}

// signReport prints the signed report, and fails unless all its tests have passed.
func (a *app) signReport(o levelOptions, key coalition.Key, target string, tests []conformance.Test) error {
	r, err := conformance.Report{RunnerVersion: "deliberd " + buildinfo.Read().Version, Target: member.Printable(strings.ToValidUTF8(target, "?"), 2048), Level: o.level, Tests: tests}.Sign(key, time.Now())
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if text = append(text, '\n'); o.out != "" {
		err = disk.WriteFile(o.out, text, 0o644)
	}
	shown := a.Show(r, func(w io.Writer) {
		if o.out != "" && err == nil {
			showTests(w, tests)
			return
		}
		showTests(a.Err, tests)
		_, _ = w.Write(text) // as fmt does
	})
	if err = errors.Join(err, shown); err != nil || r.Passed() == len(tests) {
		return err
	}
	return machine.Refuse("not_conformant", "read the reasons in the report", "the target passes %d of %d tests at the %s level", r.Passed(), len(tests), o.level)
}

func showTests(w io.Writer, tests []conformance.Test) {
	p := member.Printable
	for _, t := range tests {
		fmt.Fprintln(w, strings.TrimSuffix(fmt.Sprintf("%s  %-7s  %s: %s", p(t.ID, 8), p(t.Status, 8), p(t.Title, 200), p(t.Reason, 600)), ": "))
	}
}

func (a *app) verifyReport(file string) error {
	f, err := a.ReadInput(file)
	if err != nil {
		return err
	}
	var key coalition.PublicKey
	r, err := cli.ParseWith(f, func(text []byte) (r conformance.Report, err error) {
		r, key, err = conformance.Verify(text)
		return r, err
	})
	if err != nil {
		return err
	}
	p := member.Printable
	return a.Show(map[string]any{"verified": true, "key": key.Thumbprint(), "level": r.Level, "target": r.Target, "passed": r.Passed(), "tests": len(r.Tests)}, func(w io.Writer) {
		cli.Facts(w, "signed by key", key.Thumbprint(), "target", p(r.Target, 200), "level", p(r.Level, 16), "at", p(r.UTCTime, 40))
		showTests(w, r.Tests)
	})
}
