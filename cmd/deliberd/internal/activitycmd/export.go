package activitycmd

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/activityfile"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

func isTable(path string) bool { return strings.EqualFold(filepath.Ext(path), ".csv") }

// linesOf is the file with an export's JSON lines.
func linesOf(path string) string {
	if isTable(path) {
		return strings.TrimSuffix(path, filepath.Ext(path)) + ".jsonl"
	}
	return path
}

// checkExportName lets an export replace only an earlier one.
func checkExportName(path string) error {
	if !isTable(path) && !strings.EqualFold(filepath.Ext(path), ".jsonl") {
		return &cli.UsageError{Message: "--export needs a name that gives the format", Fix: "end it with .jsonl or .csv"}
	}
	for _, name := range []string{path, linesOf(path)} {
		info, err := os.Stat(name)
		if errors.Is(err, fs.ErrNotExist) || err == nil && info.Mode().IsRegular() && isExport(name) {
			continue
		}
		return &cli.UsageError{Message: name + " exists, and is not an earlier export", Fix: "give --export another name, or move that away"}
	}
	return nil
}

func isExport(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return activityfile.Begins(f)
}

// Exported is what --export tells.
type Exported struct {
	File       string        `json:"file"`
	Proofs     string        `json:"proofs,omitempty"` // of a CSV file
	Items      int           `json:"items"`
	ArchivedMS machine.Stamp `json:"archived_ms,omitempty"`
}

// writeExport gives the files their names only once they are whole.
func (r *review) writeExport(ctx context.Context) (err error) {
	defer interrupt.CleansUp("finishing or removing the export")()
	out := Exported{File: r.export, Proofs: cli.Yes(isTable(r.export), linesOf(r.export))}
	write := func(table io.Writer) error {
		return disk.Stream(linesOf(r.export), true, func(lines io.Writer) error { return r.writePages(ctx, lines, table, &out) })
	}
	if isTable(r.export) {
		err = disk.Stream(r.export, true, write)
	} else {
		err = write(nil)
	}
	if err != nil {
		return err
	}
	return r.app.Show(out, func(w io.Writer) {
		cli.Facts(w, "wrote", out.File, "proofs", out.Proofs, "items", cli.Number(out.Items),
			"note", cli.Yes(out.ArchivedMS != 0, archivedNote(out.ArchivedMS)))
	})
}

func (r *review) writePages(ctx context.Context, lines, table io.Writer, out *Exported) error {
	cluster, err := r.client.Cluster(ctx)
	if err != nil {
		return err
	}
	w, err := activityfile.NewWriter(lines, table, cluster, r.filter)
	params := activity.Params{Filter: r.filter, Limit: new(pageItems), Proofs: true}
	for more := true; more && err == nil; {
		var page activityfile.Page
		if err = r.query(ctx, string(activity.QueryActivity), params, &page); err == nil {
			err = w.Add(page)
		}
		params.Cursor, more, out.ArchivedMS = page.Next, page.Next != "", max(out.ArchivedMS, page.ArchivedMS)
	}
	if err == nil {
		out.Items, err = w.End()
	}
	return err
}
