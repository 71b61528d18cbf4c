//go:build e2e

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/internal/service/archivefile"
)

// archiving is a cluster of one node that archives decisions after a second.
type archiving struct {
	*lab
	*proc
}

func (a archiving) line(args ...string) []string {
	return append(args, "--config", a.Config())
}

// prints waits until a command prints a text.
func (a archiving) prints(text string, args ...string) {
	a.Helper()
	a.await(fmt.Sprintf("%v prints %q", args, text), func() error {
		out, err := a.try(a.line(args...)...)
		if err == nil && !strings.Contains(out, text) {
			return fmt.Errorf("got %s", out)
		}
		return err
	})
}

func (a archiving) refuses(text string, args ...string) {
	a.Helper()
	if _, err := a.try(a.line(args...)...); err == nil || !strings.Contains(err.Error(), text) {
		a.Errorf("%v: got %v, want an error with %q", args, err, text)
	}
}

// decide ends a round, and waits until so many decisions are archived.
func (a archiving) decide(id string, archived int) {
	a.Helper()
	a.do(a.line("agora", "propose", "--id", id, "--action", `{"text":"secret-`+id+`"}`, "--voters", "ops", "--quorum", "1", "--auto")...)
	a.do(a.line("agora", "vote", "ops/"+id, "yes")...)
	a.prints(fmt.Sprintf(" %d decision", archived), "retention", "status")
}

// linkArchive makes archive/ a link, and starts the node.
func (a archiving) linkArchive(target string) {
	a.Helper()
	a.ok(os.RemoveAll(a.file("archive")), os.Symlink(target, a.file("archive")))
	a.start(a.proc)
	a.awaitReady(a.proc)
}

func (a archiving) awaitNoProblem() {
	a.Helper()
	a.await("an archive without problems", func() error {
		if out := a.do(a.line("retention", "status")...); strings.Contains(out, "problem") {
			return fmt.Errorf("got %s", out)
		}
		return nil
	})
}

func TestArchivedDecisionsSurviveAnAbsentDiskAndRestoresAndErasedOnesDoNot(t *testing.T) {
	l := newLab(t)
	l.direct = true
	in := func(name string) string { return filepath.Join(l.dir, name) }
	old, disk := archiving{l, l.place("old")}, in("disk")
	l.do(old.SetupArgs("init", "--operator", "ops")...)
	restore := func(file, name string) archiving {
		r := archiving{l, l.place(name)}
		l.do(r.SetupArgs("restore", in(file), "--as", filepath.Join(old.Home, "keys", "ops.json"))...)
		return r
	}
	show := func(id, dir string, trusted archiving) []string {
		return []string{"archive", "show", dir, "agora", id, "--trust", trusted.file("genesis.json"), "--json"}
	}

	// Without its archive disk, a node runs, says so, and backs up everything.
	old.linkArchive(disk)
	old.prints("ReadWritePaths=", "retention", "status")
	l.do(old.line("retention", "set", "1s")...)
	old.decide("mon", 1)
	old.prints("archive-spool meanwhile: 0000000001-", "retention", "status")
	old.prints("secret-mon", "agora", "get", "ops/mon")
	full := get[clustercmd.BackupView](l, old.line("backup", in("full"))...)
	if spool := get[clustercmd.BackupView](l, old.line("backup", "--without-archive", in("spool"))...); len(spool.Needs) > 0 {
		t.Errorf("a small backup lacks files that are only in the spool: %v", spool.Needs)
	}
	spooled := readFile(t, filepath.Join(old.file(archivefile.SpoolName), archivefile.PlainName(1)))
	l.ok(os.Mkdir(disk, 0o700))
	old.awaitNoProblem()
	small := get[clustercmd.BackupView](l, old.line("backup", "--without-archive", in("small"))...)
	if full.Archived == 0 || len(full.Needs) > 0 || small.Archived > 0 || len(small.Needs) < full.Archived {
		t.Fatalf("got %+v and %+v, want one backup with the files and one that needs them", full, small)
	}
	first := filepath.Join(disk, small.Needs[0])
	old.refuses(small.Needs[0], "backup", "verify", in("small"), "--archive", l.dir)
	l.do("backup", "verify", in("small"), "--archive", disk)
	old.decide("tue", 2)
	old.prints(`"history":"continued"`, show("ops/tue", disk, old)...)
	old.Kill()

	// Restored clusters have the files, and share the old disk without a collision.
	sibling, next := restore("full", "sibling"), restore("small", "next")
	sibling.prints("secret-mon", show("ops/mon", sibling.file("archive"), sibling)...)
	l.ok(os.Remove(filepath.Join(sibling.file("archive"), small.Needs[0])))
	l.ok(os.WriteFile(filepath.Join(sibling.file("archive"), archivefile.PlainName(1)), spooled, 0o600))
	l.start(sibling.proc) // which gives a copy from a spool its proof
	sibling.prints("secret-mon", show("ops/mon", sibling.file("archive"), sibling)...)
	sibling.Kill()
	next.linkArchive(disk)
	next.decide("wed", 2)
	next.prints(`"history":"continued"`, show("ops/wed", disk, next)...)
	next.prints(`"history":"continued"`, show("ops/mon", disk, next)...)
	next.prints(`"history":"left_behind"`, show("ops/tue", disk, next)...)
	next.refuses(`"not_found"`, show("ops/wed", disk, sibling)...)
	next.refuses(`"wrong_cluster"`, show("ops/mon", disk, old)...)

	next.refuses("add --left-behind", "retention", "erase", "agora", "ops/tue")
	l.do(next.line("retention", "erase", "agora", "ops/tue", "--left-behind")...)
	next.prints("  complete", "retention", "status")
	next.refuses(`"not_found"`, show("ops/tue", disk, next)...)

	// A file that is moved away is missing until the operator says so, and returns without erased text.
	l.ok(os.Rename(first, in("away")))
	next.prints("(archive_missing): archive files are missing, so reads, backups and erasures do not reach their decisions: "+small.Needs[0], "retention", "status")
	next.prints(`"gaps":[{"from":1,"to":1}]`, "archive", "verify", disk, "--trust", next.file("genesis.json"), "--json")
	for range 2 { // only the first replaces a backup that has the file
		l.do(next.line("backup", "--force", in("full"))...)
	}
	if kept, _ := filepath.Glob(in("full.*")); len(kept) != 1 || get[clustercmd.BackupView](l, "backup", "verify", kept[0]).Archived != full.Archived {
		t.Errorf("the backups that were kept: %v", kept)
	}
	next.prints(`"needs":["`+small.Needs[0]+`"]`, "backup", in("partial"), "--json")
	l.ok(os.WriteFile(filepath.Join(disk, archivefile.MovedFile), []byte("1\n"), 0o600))
	next.awaitNoProblem()
	l.ok(os.WriteFile(first, []byte("damaged"), 0o600))
	next.prints("an archive file is damaged", "retention", "status")
	l.ok(os.Remove(first))
	l.do(next.line("retention", "erase", "agora", "ops/mon")...)
	l.await("the second erasure", func() error {
		if out := l.do(next.line("retention", "status")...); strings.Count(out, "  complete") != 2 {
			return fmt.Errorf("got %s", out)
		}
		return nil
	})
	l.ok(os.Rename(in("away"), first))
	l.await("the cleaned file", func() error {
		f, err := archivefile.Read(bytes.NewReader(readFile(t, first)))
		if err == nil && bytes.Contains(f.Segment.Encode(), []byte("secret-mon")) {
			return fmt.Errorf("%s holds erased text", first)
		}
		return err
	})

	// A backup from before the erasure does not bring the text back from that file, and says why.
	next.Kill()
	earlier := restore("small", "earlier")
	earlier.linkArchive(disk)
	earlier.refuses("repeat the erasure", "agora", "get", "ops/mon")
}
