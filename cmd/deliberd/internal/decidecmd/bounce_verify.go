package decidecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// Bounds of actions.jsonl, above what the longest run writes.
const maxBounceActions, maxBounceActionBytes = 1000, 64 << 20

func (a *app) bounceVerify() *cobra.Command {
	var trusted, proofFile string
	c := &cobra.Command{
		Use:   "verify DIR|DOC",
		Short: "Verify offline that a directory or document is the result of a cluster run",
		Long: `Verify the proof that a run ended against the cluster's genesis file. For a run
directory, also replay all signed answers and compare the files. For a single
document, pass --proof; the document's hash is compared with the proven one.

The exit code is 0 only if all checks pass and the run converged or was adjudicated.`,
		Example: "  deliberd bounce verify contract --trust genesis.json\n  deliberd bounce verify final.md --proof proof.json --trust genesis.json",
		Args:    cli.Args("DIR or DOC"),
		RunE: func(_ *cobra.Command, given []string) error {
			path, compare := given[0], compareBounceDocument
			if IsFolder(path) {
				if err := checkRegularFiles(path); err != nil {
					return err
				}
				proofFile, compare = cmp.Or(proofFile, filepath.Join(path, bounceProofFile)), compareBounceFolder
			}
			if trusted == "" || proofFile == "" {
				return cli.Usage("bounce verify needs --trust, and either a run's directory or a document with --proof")
			}
			h, shown, err := a.readBounceEnd(proofFile, trusted)
			if err == nil {
				err = compare(path, h)
			}
			if err != nil {
				return err
			}
			return cmp.Or(a.Show(shown, func(w io.Writer) {
				a.printBounceStatus(h.End)
				shown.Subject, shown.Data = path, nil
				fmt.Fprintln(w)
				printProof(w, shown)
			}), bounceFailure(h.End.Outcome, h.End.Reason))
		},
	}
	c.Flags().StringVar(&trusted, "trust", "", "trust file or genesis file of the cluster (required)")
	c.Flags().StringVar(&proofFile, "proof", "", "proof file of the run (default: proof.json in DIR)")
	return c
}

// readBounceEnd checks a proof, and returns the end that it shows as a history without actions.
func (a *app) readBounceEnd(file, trusted string) (h agent.BounceHistory, shown proven, err error) {
	if h.Proof, err = cli.ReadWith(a.Source(), file, proof.Parse); err != nil {
		return h, shown, err
	}
	checked, err := a.CheckProof(h.Proof, trusted)
	if err != nil {
		return h, shown, err
	}
	if shown = describeProof(h.Proof, checked); shown.Type != bounce.EndedEvent || json.Unmarshal(shown.Data, &h.End) != nil {
		err = machine.Refuse(attest.CodeWrongProof, "use the proof.json of the run's directory", "%s does not prove the end of a run", file)
	}
	h.Ended = shown.StampMS
	return h, shown, err
}

// compareBounceDocument accepts the proven document as it is, or in another encoding,
// with other line ends, or with other white space at its end.
func compareBounceDocument(path string, h agent.BounceHistory) error {
	var raw bytes.Buffer
	file, err := os.Open(path)
	if err != nil {
		return &cli.UsageError{Message: "cannot read " + path + ": " + cli.RootCause(err).Error(), Fix: "name a file that you can read"}
	}
	defer file.Close()
	f, err := input.ReadFrom(path, io.TeeReader(file, &raw), bounce.MaxOutput)
	for _, text := range []string{raw.String(), string(f.Text), f.Trimmed(), f.Trimmed() + "\n"} {
		if h.End.CheckDocument(text) == nil {
			return nil
		}
	}
	if errors.Is(err, input.ErrTooLong) {
		return err
	}
	return h.End.CheckDocument(raw.String())
}

// sameText reports whether a file holds a text, in any encoding and with any line ends.
func sameText(path string, want []byte) bool {
	got, err := input.Read(path, int64(len(want)))
	if plain, unreadable := input.Decode(path, want); unreadable == nil {
		return err == nil && bytes.Equal(got.Text, plain.Text)
	}
	info, err := os.Stat(path) // an agent's output need not be text
	if err != nil || info.Size() != int64(len(want)) {
		return false
	}
	raw, err := os.ReadFile(path)
	return err == nil && bytes.Equal(raw, want)
}

// compareBounceFolder writes the folder again from its actions, and compares the files of the two.
func compareBounceFolder(dir string, h agent.BounceHistory) error {
	actions, err := input.Read(filepath.Join(dir, bounceActionsFile), maxBounceActionBytes)
	if err != nil {
		return err
	}
	h.Actions = bytes.SplitN(bytes.TrimSpace(actions.Text), []byte("\n"), maxBounceActions)
	h.Started = claimedStart(dir)
	replayed, err := os.MkdirTemp("", "deliberd-bounce-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(replayed)
	if err := writeBounceFolder(replayed, h, nil); err != nil {
		return err
	}
	for _, in := range []string{replayed, dir} {
		entries, err := os.ReadDir(in)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			name := entry.Name()
			if name == bounceProofFile || name == bounceActionsFile || unsignedFile.MatchString(name) {
				continue
			}
			want, extra := os.ReadFile(filepath.Join(replayed, name))
			if extra != nil || !sameText(filepath.Join(dir, name), want) {
				return changedFile(name)
			}
		}
	}
	return nil
}

// unsignedFile matches an agent's standard error, and what macOS leaves in a folder.
var unsignedFile = lazyregexp.New(`^(pass-\d+-attempt-\d+-stderr\.log|\.DS_Store)$`)

// claimedStart is the one value of state.json that follows from neither the actions nor
// the proof. If it cannot be read, the comparison of the files fails.
func claimedStart(dir string) machine.Stamp {
	files, _ := folder.Read(dir)
	started, _ := time.Parse(time.RFC3339, files.State.StartedAt)
	return machine.Stamp(started.UnixMilli())
}

// checkRegularFiles refuses links, whose targets can change after the check, pipes, which
// would block it, and folders.
func checkRegularFiles(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			return changedFile(entry.Name())
		}
	}
	return err
}

func changedFile(name string) error {
	return machine.Refuse(bounce.CodeWrongHistory, "do not rely on it; export the run again", "%q has been changed, added or removed", name)
}
