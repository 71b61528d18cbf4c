package clustercmd

import (
	"cmp"
	"encoding/json"
	"errors"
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

// eachArchive verifies a file, or each one in a directory, and passes it to f. It returns the
// files in that order, and the names of those that belong to another restore.
func (a *app) eachArchive(path, trusted string, f func(*archivefile.File) error) (all []*verifiedArchive, skipped []string, err error) {
	if trusted == "" {
		return nil, nil, &cli.UsageError{Message: "archive files are verified against the cluster's genesis", Fix: "add --trust genesis.json"}
	}
	names, err := archivesAt(path)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		v := &verifiedArchive{File: name, History: continued}
		file, err := readArchive(name)
		if err == nil {
			_, err = file.Verify(func(p *proof.Proof) (*proof.Checked, error) { return a.checkArchived(p, trusted, v) })
		}
		if v.History == otherRestore && len(skipped)+1 < len(names) {
			fmt.Fprintf(a.Err, "warning: %s is not verified: it says that it is of another restore, cluster %.12s…; use that cluster's genesis\n", name, v.Cluster)
			skipped = append(skipped, name)
			continue
		} else if r, ok := machine.IsRefusal(err); ok {
			return nil, nil, machine.Refuse(r.Code, r.Fix, "%s: %s", name, r.Message)
		} else if err != nil {
			return nil, nil, err
		}
		if err := errors.Join(v.describe(file), f(file)); err != nil {
			return nil, nil, err
		}
		all = append(all, v)
	}
	markConflicts(all)
	return all, skipped, nil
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
	Erased    int               `json:"erased"`  // decisions of which only the hash is left
	Cluster   string            `json:"cluster"` // whose voters signed it
	History   string            `json:"history"`

	key string // of its segment
}

func (v *verifiedArchive) describe(f *archivefile.File) error {
	decisions, err := f.Decisions()
	s := f.Segment
	v.Segment, v.First, v.Leaves, v.key = s.Number, s.First, len(s.Leaves), s.Describe().Key()
	v.Decisions, v.Erased = []archive.Subject{}, len(s.Decisions)-len(decisions)
	for _, d := range decisions {
		v.Decisions = append(v.Decisions, d.Subject)
	}
	return err
}

func (a *app) archiveVerify() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "verify FILE|DIR",
		Short: "Verify that a quorum of the voters has signed archive files",
		Long: `Verify one archive file, or all in a directory, and count their decisions and what was
erased from them. With --json, list the decisions.

The genesis of a restored cluster also verifies the files of the clusters that it
continues. Files written there after the backup are marked left_behind. Numbers that
are missing below the highest one are reported, and are no error.`,
		Example: "  deliberd archive verify data/archive --trust genesis.json",
		Args:    cli.Args("FILE|DIR"),
		RunE: func(_ *cobra.Command, given []string) error {
			all, skipped, err := a.eachArchive(given[0], trusted, func(*archivefile.File) error { return nil })
			if err != nil {
				return err
			}
			var rows [][]string
			for _, v := range all {
				rows = append(rows, []string{filepath.Base(v.File), fmt.Sprintf("%d to %d", v.First, v.First+uint64(v.Leaves)-1),
					cli.Number(len(v.Decisions)), cli.Number(v.Erased), fmt.Sprintf("%.12s", v.Cluster), v.History})
			}
			missing := []gap{}
			if all[0].File != given[0] {
				missing = gapsIn(all)
			}
			return a.Show(map[string]any{"proven": true, "files": all, "gaps": missing, "skipped": append([]string{}, skipped...)}, func(w io.Writer) {
				cli.Table(w, "", []string{"PROVEN", "LEAVES", "DECISIONS", "ERASED", "SIGNED IN", "HISTORY"}, rows)
				for _, g := range missing {
					fmt.Fprintf(w, "gap: the files numbered %d to %d are missing\n", g.From, g.To)
				}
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
	History string           `json:"history"`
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
func (d *archivedDecision) collect(f *archivefile.File) error {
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

// findArchived collects a decision from the files of one history: the first in which it has ended,
// or else the first that mentions it. An end in the continued history wins. It is nil if there is none.
func (a *app) findArchived(path, trusted string, subject archive.Subject) (*archivedDecision, error) {
	var parts []archivedDecision
	files, _, err := a.eachArchive(path, trusted, func(f *archivefile.File) error {
		parts = append(parts, archivedDecision{Subject: subject})
		return parts[len(parts)-1].collect(f)
	})
	var best *archivedDecision
	histories, seen := map[string]*archivedDecision{}, map[string]bool{}
	for i, v := range files {
		if seen[v.line()+v.key] || len(parts[i].Events)+len(parts[i].Records) == 0 {
			continue
		}
		d := cmp.Or(histories[v.line()], &archivedDecision{Subject: subject, Proven: true, History: v.History, Events: []fsm.Record{}, Records: []archivedRecord{}})
		d.Events, d.Records, d.EndedMS = append(d.Events, parts[i].Events...), append(d.Records, parts[i].Records...), max(d.EndedMS, parts[i].EndedMS)
		histories[v.line()], seen[v.line()+v.key] = d, true
		if best == nil || d.EndedMS > 0 && (best.EndedMS == 0 || d.History == continued) {
			best = d
		}
	}
	if len(histories) > 1 {
		fmt.Fprintln(a.Err, "warning: files of another history hold this id too; name one file to see what it holds")
	}
	return best, err
}

func (a *app) archiveShow() *cobra.Command {
	var trusted string
	cmd := &cobra.Command{
		Use:   "show FILE|DIR KIND ID",
		Short: "Verify archive files, and print the events of one decision",
		Long: `Verify archive files, and print the events that they hold of one decision. KIND is acp,
agora, deliberatic, bounce or coalition. With --json, also print the records that the state
held, such as an ACP payload, a Bounce document or a Coalition's messages.`,
		Example: "  deliberd archive show data/archive agora ada/pay-rise --trust genesis.json",
		Args:    cli.Args("FILE|DIR", "KIND", "ID"),
		RunE: func(_ *cobra.Command, given []string) error {
			kind, err := subjectKind(given[1])
			if err != nil {
				return err
			}
			d, err := a.findArchived(given[0], trusted, archive.Subject{Kind: kind, ID: given[2]})
			if err != nil {
				return err
			} else if d == nil {
				return machine.Refuse(machine.CodeNotFound, "deliberd archive verify --json lists the decisions; an erased one is not among them", "%s holds nothing of %s %q", given[0], kind, given[2])
			}
			if note := historyNotes[d.History]; note != "" {
				a.Warn(note)
			}
			return a.Show(d, func(w io.Writer) {
				cli.Facts(w, "proven", kind+" "+d.ID, "ended", cli.Stamp(d.EndedMS), "history", historyNotes[d.History])
				for _, r := range d.Events {
					fmt.Fprintf(w, "%d  %s  %s  %s\n", r.Index, cli.Stamp(r.Stamp), r.Type, cli.Visible(string(r.Data)))
				}
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "trusted genesis file (required)")
	return cmd
}
