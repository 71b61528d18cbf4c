package clustercmd

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

func (a *app) archiveCommand() *cobra.Command {
	return cli.Group("archive", "Verify and read archive files offline",
		"  deliberd archive verify data/archive --trust genesis.json\n  deliberd archive show data/archive agora ada/pay-rise --trust genesis.json",
		a.archiveVerify(), a.archiveShow())
}

// eachArchive verifies a file, or each one in a directory, and passes it to f.
func (a *app) eachArchive(path, trusted string, f func(name string, file *archivefile.File) error) error {
	if trusted == "" {
		return &cli.UsageError{Message: "archive files are verified against the cluster's genesis", Fix: "add --trust genesis.json"}
	}
	names, err := archivesAt(path)
	if err != nil {
		return err
	}
	for _, name := range names {
		file, err := readArchive(name)
		if err == nil {
			_, err = file.Verify(func(p *proof.Proof) (*proof.Checked, error) { return a.CheckProof(p, trusted) })
		}
		if r, ok := machine.IsRefusal(err); ok {
			return machine.Refuse(r.Code, r.Fix, "%s: %s", name, r.Message)
		} else if err == nil {
			err = f(name, file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func archivesAt(path string) (names []string, err error) {
	if info, err := os.Stat(path); err != nil {
		return nil, cli.Usage("%s; name an archive file, or the directory archive of a node", err)
	} else if !info.IsDir() {
		return []string{path}, nil
	}
	entries, err := os.ReadDir(path)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), archivefile.Extension) {
			names = append(names, filepath.Join(path, e.Name()))
		}
	}
	if err == nil && len(names) == 0 {
		err = cli.Usage("%s holds no archive file; they are in the directory archive of a node, once retention is set", path)
	}
	return names, err
}

func readArchive(name string) (*archivefile.File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return archivefile.Read(f)
}

// verifiedArchive is one file, for --json.
type verifiedArchive struct {
	File      string            `json:"file"`
	Segment   uint64            `json:"segment"`
	First     uint64            `json:"first_leaf"`
	Leaves    int               `json:"leaves"`
	Decisions []archive.Subject `json:"decisions"`
	Erased    int               `json:"erased"` // decisions of which only the hash is left
}

func (a *app) archiveVerify() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "verify FILE|DIR",
		Short: "Verify that a quorum of the voters has signed archive files",
		Long: `Verify one archive file, or all in a directory, and count their decisions and what was
erased from them. With --json, list the decisions.`,
		Example: "  deliberd archive verify data/archive --trust genesis.json",
		Args:    cli.Args("FILE|DIR"),
		RunE: func(_ *cobra.Command, given []string) error {
			var all []verifiedArchive
			var rows [][]string
			err := a.eachArchive(given[0], trusted, func(name string, f *archivefile.File) error {
				decisions, err := f.Decisions()
				s := f.Segment
				v := verifiedArchive{name, s.Number, s.First, len(s.Leaves), []archive.Subject{}, len(s.Decisions) - len(decisions)}
				for _, d := range decisions {
					v.Decisions = append(v.Decisions, d.Subject)
				}
				all = append(all, v)
				rows = append(rows, []string{filepath.Base(name), fmt.Sprintf("%d to %d", s.First, s.First+uint64(v.Leaves)-1), cli.Number(len(decisions)), cli.Number(v.Erased)})
				return err
			})
			if err != nil {
				return err
			}
			return a.Show(map[string]any{"proven": true, "files": all}, func(w io.Writer) {
				cli.Table(w, "", []string{"PROVEN", "LEAVES", "DECISIONS", "ERASED"}, rows)
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trusted genesis file (required)")
	return cmd
}

// archivedDecision is what archive files hold of one decision, for --json.
type archivedDecision struct {
	archive.Subject
	Proven  bool             `json:"proven"`
	EndedMS machine.Stamp    `json:"ended_ms,omitempty"` // absent if the file in which it ended is not among them
	Events  []fsm.Record     `json:"events"`
	Records []archivedRecord `json:"records"`
}

// archivedRecord is a value that the state held: JSON, or else text.
type archivedRecord struct {
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value"`
}

// collect adds what a file holds of the decision. It leaves out index entries, whose values are one byte.
func (d *archivedDecision) collect(_ string, f *archivefile.File) error {
	events, err := f.Events()
	if err != nil {
		return err
	}
	d.Events = append(d.Events, slices.DeleteFunc(events, func(r fsm.Record) bool { return r.Subject != d.ID || archive.Protocol(r.Type) != d.Kind })...)
	decisions, err := f.Decisions()
	for _, found := range slices.DeleteFunc(decisions, func(o *archive.Decision) bool { return o.Subject != d.Subject }) {
		d.EndedMS = found.Ended
		for _, p := range slices.DeleteFunc(found.Pairs, func(p archive.Pair) bool { return len(p.Value) == 0 || string(p.Value) == "\x01" }) {
			if !json.Valid(p.Value) {
				p.Value, _ = json.Marshal(string(p.Value)) // a string always encodes
			}
			d.Records = append(d.Records, archivedRecord{string(p.Key[1:]), p.Value})
		}
	}
	return err
}

func (a *app) archiveShow() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "show FILE|DIR KIND ID",
		Short: "Verify archive files, and print the events of one decision",
		Long: `Verify archive files, and print the events that they hold of one decision. KIND is acp,
agora, deliberatic or bounce. With --json, also print the records that the state held,
such as an ACP payload or a Bounce document.`,
		Example: "  deliberd archive show data/archive agora ada/pay-rise --trust genesis.json",
		Args:    cli.Args("FILE|DIR", "KIND", "ID"),
		RunE: func(_ *cobra.Command, given []string) error {
			kind, err := subjectKind(given[1])
			d := &archivedDecision{Subject: archive.Subject{Kind: kind, ID: given[2]}, Proven: true, Events: []fsm.Record{}, Records: []archivedRecord{}}
			if err == nil {
				err = a.eachArchive(given[0], trusted, d.collect)
			}
			if err != nil {
				return err
			} else if len(d.Events)+len(d.Records) == 0 {
				return machine.Refuse(machine.CodeNotFound, "deliberd archive verify --json lists the decisions; an erased one is not among them", "%s holds nothing of %s %q", given[0], kind, d.ID)
			}
			return a.Show(d, func(w io.Writer) {
				cli.Facts(w, "proven", kind+" "+d.ID, "ended", cli.Stamp(d.EndedMS))
				for _, r := range d.Events {
					fmt.Fprintf(w, "%d  %s  %s  %s\n", r.Index, cli.Stamp(r.Stamp), r.Type, cli.Visible(string(r.Data)))
				}
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trusted genesis file (required)")
	return cmd
}
