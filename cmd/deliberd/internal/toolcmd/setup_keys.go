package toolcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/domaincheck"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// The values of --approver-key.
const (
	keptInBrowser = "browser"
	keptEncrypted = "passphrase"
	keptInFile    = "file"
)

// onlyLinkLife is the life of a link that no key in this account can replace.
const onlyLinkLife = 24 * time.Hour

// operatorKey says how the local node's operator key is kept now; "" if there is no node yet.
func (s *setup) operatorKey() string {
	switch _, err := client.ReadIdentity(s.IdentityPath(cli.LocalOperator)); {
	case !s.local || !cli.Exists(s.ConfigPath()):
		return ""
	case client.CodeOf(err) == client.CodeLocked:
		return keptEncrypted
	case client.CodeOf(err) == client.CodeNoIdentity:
		return keptInBrowser
	}
	return keptInFile
}

// planKeys settles how the keys will be kept, before anything is created. It deletes no existing key unasked.
func (s *setup) planKeys(cmd *cobra.Command) (err error) {
	asked, now := cmd.Flags().Changed("approver-key"), s.operatorKey()
	switch {
	case !slices.Contains([]string{keptInBrowser, keptEncrypted, keptInFile}, s.keep):
		return cli.Usage("--approver-key is %q, not browser, passphrase or file", s.keep)
	case s.reset && !s.local:
		return cli.Usage("--reset applies only to a local node")
	case s.reset:
	case now == keptInBrowser && asked && s.keep != now:
		return &cli.UsageError{Message: "the local node's keys are only in a browser", Fix: "leave out --approver-key, or start a new cluster with --reset"}
	case now == keptEncrypted && asked && s.keep != now:
		return &cli.UsageError{Message: "the local node's keys are under a passphrase", Fix: "leave out --approver-key, decrypt a key with `deliberd agent passphrase NAME --remove`, or start a new cluster with --reset"}
	case now == keptInFile && !asked && s.keep != now:
		if s.keep, err = s.askAboutKeys(cmd.Context()); err != nil {
			return err
		}
	case now == keptInBrowser, now == keptEncrypted && (!asked || s.person == s.Cfg.As): // a further person gets no file
		s.keep = keptInBrowser
	}
	if s.keep == keptEncrypted {
		s.passphrase, err = s.NewPassphrase()
	}
	return err
}

// askAboutKeys lets a person choose what becomes of the local node's key files. A script must say so with the flag.
func (s *setup) askAboutKeys(ctx context.Context) (string, error) {
	unchosen := &cli.UsageError{
		Message: "the local node has keys in " + s.Cfg.Keys + " with which an agent can approve its own calls",
		Fix:     "add --approver-key passphrase to encrypt them, --approver-key browser to delete them, or --approver-key file to keep them",
	}
	if !s.Attended() {
		return "", unchosen
	}
	typed, err := s.Prompt(ctx, "The local node has keys in "+s.Cfg.Keys+` with which an agent can approve its own calls.
  browser     deletes them; people then approve only in the console
  passphrase  encrypts them
  file        keeps them as they are
Type browser, passphrase or file: `)
	choices := []string{keptInBrowser, keptEncrypted, keptInFile}
	keep := input.Fold(typed, choices...)
	if err == nil && !slices.Contains(choices, keep) {
		err = unchosen
	}
	return keep, err
}

// otherKeys lists the exposed keys besides own. They are deleted only if the browser can replace each,
// and a person agrees. The key of the node's own person is not, since another then gets the link.
func (s *setup) otherKeys(cmd *cobra.Command, own []string) (paths []string, _ error) {
	exposed, err := s.exposedKeys(cmd, s.o)
	if err != nil {
		return nil, err
	}
	first, err := s.localPerson()
	if err != nil {
		return nil, err
	}
	var people []string
	for _, key := range exposed {
		if slices.Contains(own, key.path) {
			continue
		}
		paths = append(paths, key.path)
		if who := key.holder; s.scoped && who.Kind == machine.Human && who.Operator == cli.LocalOperator && who.ID != first {
			people = append(people, who.ID)
		}
	}
	if s.keep != keptInBrowser || paths == nil {
		return paths, nil
	}
	if len(people) == len(paths) && s.Attended() {
		if agreed, err := s.askToDeleteKeysOf(cmd, people); agreed || err != nil {
			return paths, err
		}
	}
	return nil, &cli.UsageError{
		Message: "an agent could still approve its own calls with " + strings.Join(paths, ", "),
		Fix:     "move that out of this account and run the command again, or use --approver-key passphrase",
	}
}

// askToDeleteKeysOf does not ask if a record pins one of the people: a new sign-in link would not restore that.
func (s *setup) askToDeleteKeysOf(cmd *cobra.Command, people []string) (agreed bool, _ error) {
	var pinned bool
	err := s.Call(cmd, func(ctx context.Context, c *client.Client) error {
		views, err := domaincheck.Survey(ctx, c)
		for _, v := range views {
			for _, pin := range v.Record.Pins() {
				if !pin.Passkey && slices.Contains(people, pin.ID) {
					pinned = true
					s.Warn("the record of " + cli.Cell(v.Record.Domain) + " pins the key of " + pin.ID + ", so it is kept")
				}
			}
		}
		return err
	})
	if pinned || err != nil {
		return false, err
	}
	typed, err := s.Prompt(cmd.Context(), "This account also has the key files of "+strings.Join(people, ", ")+
		". Without them, they need a sign-in link from\n"+s.LocalDevicesPage()+
		", and a program that pins their keys refuses their approvals.\nDelete them? [y/N] ")
	agreed, _ = input.Bool(typed)
	return agreed, err
}

// protectKeys deletes or encrypts the local node's operator keys and the person's key. Once that is
// done, and on another cluster, it touches only a key that this run has created.
func (s *setup) protectKeys(cmd *cobra.Command) (err error) {
	paths := s.created
	if operator := s.IdentityPath(cli.LocalOperator); s.operatorKey() == keptInFile && s.keep != keptInFile {
		paths = []string{s.IdentityPath(s.person), cli.SparePath(operator), operator} // the last tells the next run that this one has finished
		others, err := s.otherKeys(cmd, paths)
		if err != nil {
			return err
		}
		paths = append(others, paths...)
	}
	for _, path := range paths {
		if _, unread := client.ReadIdentity(path); unread == nil && s.keep == keptInBrowser {
			err = errors.Join(err, os.Remove(path))
		} else if unread == nil && s.keep == keptEncrypted {
			err = errors.Join(err, cli.Lock(path, s.passphrase))
		}
	}
	return err
}

// moveAside ends the local cluster. Its data and keys go into a directory beside them.
func (s *setup) moveAside(ctx context.Context) error {
	if _, err := s.LocalNode().Stop(ctx); err != nil {
		return err
	}
	old, err := os.MkdirTemp(filepath.Dir(s.ConfigPath()), "before-reset-")
	for _, path := range []string{s.Cfg.Keys, s.Cfg.Data, s.ConfigPath()} {
		if err == nil && cli.Exists(path) {
			err = os.Rename(path, filepath.Join(old, filepath.Base(path)))
		}
	}
	if s.Cfg.Source["node"] == s.ConfigPath() { // that was the earlier node's address, and --http may give the new one another
		delete(s.Cfg.Source, "node")
	}
	fmt.Fprintf(s.Err, "note: the earlier cluster is in %s; its proofs verify only against its own genesis\n", old)
	return err
}

// checkKeys fails if the cluster does not take the requester's key, and warns of exposed keys.
func (a *app) checkKeys(cmd *cobra.Command, o *GateOptions) error {
	exposed, err := a.exposedKeys(cmd, o)
	var paths []string
	for _, key := range exposed {
		paths = append(paths, key.path)
	}
	if paths != nil {
		a.Warn("an agent with a shell can approve its own calls with " + strings.Join(paths, ", ") + "; for a local node, run the setup with --approver-key browser or passphrase, and otherwise `deliberd agent passphrase FILE`")
	}
	return err
}

type exposedKey struct {
	path   string
	holder registry.View
}

// exposedKeys lists the unencrypted keys of people and operators that lie beside the requester's key, or in the keys directory.
func (a *app) exposedKeys(cmd *cobra.Command, o *GateOptions) (exposed []exposedKey, err error) {
	a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
	err = a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		e := electorate{ctx: ctx, client: c}
		for _, dir := range slices.Compact([]string{filepath.Dir(a.IdentityPath(a.Cfg.As)), a.Cfg.Keys}) {
			files, _ := os.ReadDir(dir) // there may be none
			for _, file := range files {
				path := filepath.Join(dir, file.Name())
				if filepath.Ext(path) != ".json" {
					continue
				}
				if id, err := client.ReadIdentity(path); err == nil && id.Cluster == c.Me().Cluster {
					if who := e.principal(id.ID); who.Active && who.Kind != machine.Agent {
						exposed = append(exposed, exposedKey{path, who})
					}
				}
			}
		}
		return e.err
	})
	return exposed, err
}

// printApproving says where the person approves calls.
func (s *setup) printApproving(w io.Writer, link clustercmd.SignInLink) {
	if s.Team.Config != "" {
		s.printSigningIn(w, link)
		return
	}
	inbox := fmt.Sprintf("with `%s` or `%s`, or ", s.personsCommand("approve", "ID"), s.personsCommand("inbox"))
	if !cli.Exists(s.IdentityPath(s.person)) {
		inbox = ""
	}
	switch {
	case link.Expires == 0 && inbox == "" && !s.local:
		fmt.Fprintf(w, "Approvers answer with `deliberd approve ID` or in the console, outside this account. "+
			"Their operator can sign a browser in:\n\n%s\n", link.URL)
	case link.Expires == 0 && inbox == "" && !s.known:
		fmt.Fprintf(w, "They approve calls in the console. Your signed-in browser makes their sign-in link on this page:\n\n%s\n", s.LocalDevicesPage())
	case link.Expires == 0 && inbox == "":
		fmt.Fprintf(w, "Approve calls in the console, in a browser that is signed in. If none is, the page takes your "+
			"recovery code.\nWithout a code or a second device, a local node needs --reset.\n\n%s\n", link.URL)
	case link.Expires == 0:
		fmt.Fprintf(w, "Approve calls %sin the console. `deliberd console` prints a link that signs a browser in:\n\n%s\n", inbox, link.URL)
	case s.further && inbox == "":
		fmt.Fprintf(w, "Give this link to %s, and do not open it in your own browser. It signs one browser in as %[1]s, "+
			"on this machine, within %.0f hours:\n\n%s\n", s.person, onlyLinkLife.Hours(), link.URL)
	case s.further:
		fmt.Fprintf(w, "%s approves calls %sin the console. This link signs one browser in as %s, within %.0f minutes:\n\n%s\n",
			s.person, inbox, s.person, clustercmd.LinkLife.Minutes(), link.URL)
	case s.keep == keptInBrowser:
		fmt.Fprintf(w, "Open this link before you start an agent. It signs one browser in, within %.0f hours, "+
			"and only that browser can then approve calls or add a device.\n"+
			"Keep the recovery code that it offers in a password manager.\n\n%s\n", onlyLinkLife.Hours(), link.URL)
	default:
		fmt.Fprintf(w, "Approve calls %sin the console. This link signs one browser in, within %.0f minutes:\n\n%s\n", inbox, clustercmd.LinkLife.Minutes(), link.URL)
	}
}
