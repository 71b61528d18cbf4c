package clustercmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func (a *app) backupCommand() *cobra.Command {
	var force, small bool
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Save the attested state of a running node to a file",
		Long: `Save the attested state of a running node to FILE, or to standard output if FILE is -.
The backup is verified as it arrives, and FILE appears only when it is complete.

A backup holds the archive files too. If the node lacks some, or with --without-archive,
the command lists the files that a restore will need.

A backup holds all decisions and principals, including restricted records, and is not
encrypted. It holds no private keys: keep the operator's key too, which "deliberd
restore" needs.

The command needs the node's admin token, and connects only to the first node in --node.
--timeout limits each pause in the download, not its total time.`,
		Example: "  deliberd backup monday.backup\n  deliberd backup - | gzip > monday.backup.gz\n  deliberd backup verify monday.backup --trust data/genesis.json",
		Args:    cli.Args("FILE"),
		RunE: func(cmd *cobra.Command, given []string) error {
			route := backup.Path + "?" + backup.WithArchive + "=" + strconv.FormatBool(!small)
			if given[0] == "-" {
				return a.backupToOutput(cmd, route)
			}
			var v *backup.Verified
			err := writeWhole(given[0], force, func(w io.Writer) (err error) {
				if v, err = a.download(cmd, route, w); err == nil && force {
					err = a.keepLaterEpoch(given[0], v)
				}
				if err == nil && force && !small && len(v.Needs) > 0 {
					err = a.keepLastCopy(given[0], v)
				}
				return err
			})
			if err != nil {
				return err
			}
			a.Warn(mistakenBackupName(cmd, given[0])...)
			return a.showBackup(v, "wrote", given[0], "")
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "replace FILE if it exists")
	cmd.Flags().BoolVar(&small, "without-archive", false, "leave out the files that are in archive/, and list them")
	cmd.AddCommand(a.backupVerify())
	return cli.AdminFlag(cmd)
}

// guessedSubcommands are words that users put after "backup" without meaning a file.
var guessedSubcommands = []string{
	"add", "check", "create", "delete", "export", "help", "info", "list", "ls", "make", "new", "now",
	"restore", "run", "save", "show", "start", "status", "take",
}

// mistakenBackupName returns a warning if a backup's name was probably meant as a subcommand.
func mistakenBackupName(cmd *cobra.Command, name string) []string {
	guessed := slices.Contains(guessedSubcommands, strings.ToLower(name)) || cli.ResemblesSubcommand(cmd, name)
	if !guessed || filepath.Base(name) != name {
		return nil
	}
	path, _ := filepath.Abs(name) // without a working directory, the name must do
	return []string{fmt.Sprintf("%q is not a subcommand of backup, so the backup was written to the file %s", name, cmp.Or(path, name))}
}

// backupToOutput writes the backup to standard output, and its description to standard error.
func (a *app) backupToOutput(cmd *cobra.Command, route string) error {
	if cli.IsTerminal(a.Out) {
		return &cli.UsageError{Message: "a backup is binary, and standard output is a terminal", Fix: "redirect it, or name a file"}
	}
	v, err := a.download(cmd, route, a.Export())
	if err != nil {
		return err
	}
	a.Out = a.Err
	return a.showBackup(v, "wrote", "-", "")
}

// download copies the first node's backup to w and verifies it on the way.
func (a *app) download(cmd *cobra.Command, route string, w io.Writer) (*backup.Verified, error) {
	if len(a.Cfg.Node) == 0 {
		return nil, cli.Usage("no node is named: add --node URL")
	}
	token, err := a.AdminToken(cmd)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(cmd.Context())
	defer cancel(nil)
	silent := machine.Refuse(api.CodeTimeout, "use another node, or raise --timeout", "%s sent nothing for %s", a.Cfg.Node[0], a.Timeout)
	watchdog := time.AfterFunc(a.Timeout, func() { cancel(silent) })
	defer watchdog.Stop()
	body, err := a.request(ctx, http.MethodGet, a.Cfg.Node[0], route, token, nil)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	defer body.Close()
	v, err := backup.Verify(io.TeeReader(&transfer{body, watchdog, a.Timeout}, w))
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	if err := knownvoters.Of(v.Genesis.Hash()).Check(v.Genesis, v.Log.Links, v.Log.Note); err != nil {
		a.Warn("this node lags, or runs on an old copy of its data; back up another node too: " + cli.Describe(err).Message)
	}
	return v, nil
}

// transfer is a download whose watchdog runs only while it waits for the node.
type transfer struct {
	body     io.Reader
	watchdog *time.Timer
	patience time.Duration
}

func (t *transfer) Read(p []byte) (int, error) {
	t.watchdog.Reset(t.patience)
	defer t.watchdog.Stop()
	n, err := t.body.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = machine.Refuse(client.CodeUnreachable, "see the node's log, and try again", "the download broke off: %v", err)
	}
	return n, err
}

// request calls a route of one node outside JSON-RPC. The caller closes the response's body.
func (a *app) request(ctx context.Context, method, node, path, token string, body []byte) (io.ReadCloser, error) {
	h, err := a.HTTP()
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(node, "/")+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := cmp.Or(h, http.DefaultClient).Do(req)
	if err != nil {
		what, fix := httpout.Unreached(err, "start the node")
		return nil, machine.Refuse(client.CodeUnreachable, fix, "the node %s", what)
	}
	if res.StatusCode == http.StatusOK {
		return res.Body, nil
	}
	defer res.Body.Close()
	var failure struct{ Error *machine.Refusal }
	if json.NewDecoder(io.LimitReader(res.Body, 1<<16)).Decode(&failure) == nil && failure.Error != nil {
		return nil, failure.Error
	}
	return nil, machine.Refuse(client.CodeBadAnswer, "check the node's address and its release", "%s responds with HTTP %d", node, res.StatusCode)
}

// writeWhole writes a file that only its owner can read, and that appears whole or not at all.
func writeWhole(path string, replace bool, write func(io.Writer) error) error {
	exists := machine.Refuse(machine.CodeAlreadyExists, "name another file, or add --force to replace it", "the file %s exists", path)
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return &cli.UsageError{Message: path + " is not a regular file", Fix: "name a file, or - for standard output"}
	} else if err == nil && !replace {
		return exists
	}
	defer interrupt.CleansUp("finishing or removing the file")()
	began := false
	err := disk.Stream(path, replace, func(w io.Writer) error {
		began = true
		return write(w)
	})
	switch {
	case !began:
		return &cli.UsageError{Message: "cannot write " + path + ": " + cli.RootCause(err).Error(), Fix: "name a file in a directory that you can write to"}
	case errors.Is(err, fs.ErrExist): // somebody was faster
		return exists
	}
	return err
}

func (a *app) backupVerify() *cobra.Command {
	var trusted, dir string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify a backup offline",
		Long: `Verify a backup offline; - reads it from standard input. The command checks that a
quorum of voters signed the decision log in it, and that the member node that served it
signed the whole file. The state outside the log has only that node's signature.

FILE may be compressed with gzip or zstd. The command lists the archive files that the
backup needs and does not hold; with --archive, it fails unless DIR has them all.

Without --trust, compare the printed cluster ID with one that you know.`,
		Example: "  deliberd backup verify monday.backup --trust genesis.json\n  deliberd backup verify small.backup.gz --archive data/archive",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			v, err := a.verifyBackup(given[0], trusted)
			if err == nil && dir != "" {
				err = checkNeeds(v, dir)
			}
			if err != nil {
				return err
			}
			return a.showBackup(v, "verified", given[0], dir)
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trust file or genesis file of the cluster")
	cmd.Flags().StringVar(&dir, "archive", "", "directory that must hold the archive files that the backup needs")
	return cmd
}

// checkNeeds refuses unless a directory has, under any names, the files that a backup needs.
func checkNeeds(v *backup.Verified, dir string) error {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return cli.Usage("--archive %s is not a directory", dir)
	}
	names, _ := archivesAt(dir) // what cannot be read is missing
	unproven, _ := archivesAt(filepath.Join(dir, archivefile.UnprovenDir))
	has := map[string]bool{}
	for _, name := range append(names, unproven...) {
		if f, err := readArchive(name); err == nil {
			has[f.Segment.Describe().Key()] = true
		}
	}
	lacking := *v
	lacking.Needs = slices.DeleteFunc(slices.Clone(v.Needs), func(l retention.Logged) bool { return has[l.Key()] })
	if len(lacking.Needs) > 0 {
		return machine.Refuse(archivefile.CodeMissing, "copy them there from archive/ or "+archivefile.SpoolName+"/ of a node, or from storage",
			"the backup needs archive files that are missing or damaged in %s: %s", dir, strings.Join(neededFiles(&lacking), ", "))
	}
	return nil
}

func neededFiles(v *backup.Verified) []string {
	names := []string{}
	for _, l := range v.Needs {
		names = append(names, archivefile.Name(v.Genesis, l))
	}
	return names
}

// BackupView is a verified backup, for --json.
type BackupView struct {
	File     string               `json:"file"`
	Cluster  string               `json:"cluster"`
	Name     string               `json:"name"`
	Restores []membership.Restore `json:"restores,omitempty"`
	Seq      uint64               `json:"seq"`
	StampMS  machine.Stamp        `json:"stamp_ms"` // of the last entry
	Size     uint64               `json:"size"`
	Root     string               `json:"root"`
	Signers  int                  `json:"signers"`
	Faults   int                  `json:"tolerated"`
	State    string               `json:"state"`
	Node     string               `json:"node"`
	Stale    bool                 `json:"stale"`
	Archived int                  `json:"archive_files"` // that the backup holds
	Needs    []string             `json:"needs"`         // the archive files that it does not
}

// showBackup describes a backup. dir, if not empty, has the archive files that it needs.
func (a *app) showBackup(v *backup.Verified, done, file, dir string) error {
	s := BackupView{File: file, Cluster: v.Head.Genesis, Name: v.Genesis.Name, Restores: v.Genesis.Restores, Seq: v.Head.Seq, StampMS: v.Head.Stamp,
		Size: v.Head.Size, Root: v.Head.Root, Signers: v.Signers, Faults: v.Faults, State: hex.EncodeToString(v.State[:]), Node: v.Node, Stale: v.Stale,
		Archived: len(v.Archived) - len(v.Needs), Needs: neededFiles(v)}
	lacking := *v
	if dir != "" {
		fmt.Fprintf(a.Err, "%s has every archive file that the backup needs\n", dir)
		lacking.Needs = nil
	}
	a.warnOfBackup(&lacking)
	return a.Show(s, func(w io.Writer) {
		cli.Facts(w, done, file, "cluster", s.Cluster, "name", s.Name, "restored", cli.RestoresText(s.Restores), "last entry", fmt.Sprintf("%d at %s", s.Seq, cli.Stamp(s.StampMS)),
			"log", fmt.Sprintf("size %d, root %s", s.Size, s.Root), "log signed by", fmt.Sprintf("a quorum of voters (%d)", s.Signers), "state signed by", "node "+s.Node,
			"archive", fmt.Sprintf("holds %d of %s", s.Archived, cli.Counted(len(v.Archived), "file")))
	})
}

func (a *app) warnOfBackup(v *backup.Verified) {
	if v.Stale {
		fmt.Fprintln(a.Err, "warning: the node could not confirm that it was up to date; other nodes may have had later decisions")
	}
	if len(v.Needs) > 0 {
		fmt.Fprintf(a.Err, "warning: the backup does not hold these archive files; keep them, and copy them into archive/ of a restored node's data directory:\n  %s\n", strings.Join(neededFiles(v), "\n  "))
		fmt.Fprintf(a.Err, "a file that an earlier release wrote has only its number as its name, such as %s\n", archivefile.PlainName(v.Needs[0].Segment))
	}
	for _, r := range v.Recoveries {
		fmt.Fprintf(a.Err, "warning: epoch %d was opened by recovery %s, signed by %s\n", r.Epoch, r.Hash, cli.Visible(r.Signers()))
	}
	if v.First != nil {
		fmt.Fprintf(a.Err, "warning: the signatures start from the voters of epoch %d, not from the genesis (`deliberd help upgrading#if-early-voters-were-removed`)\n", v.First.Epoch)
	}
}
