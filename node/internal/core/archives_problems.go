// Archive files that are unwritten or missing become problems that tell the operator what to do.

package core

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
)

// report publishes the problems, and logs each when it begins or changes.
func (a *archivist) report(problems []api.Problem) {
	before := a.archives.lastProblems()
	a.archives.problems.Store(&problems)
	for _, p := range problems {
		if !slices.Contains(before, p) {
			a.log.Warn(p.Message, "code", p.Code, "fix", p.Fix)
		}
	}
	if len(before) > 0 && len(problems) == 0 {
		a.log.Info("the archive directory is complete again")
	}
}

func (a *archivist) unwritten(waiting []retention.Logged, why error) []api.Problem {
	if why == nil {
		return nil
	}
	dir := a.cfg.path(archivefile.DirName)
	p := api.Problem{Code: "archive_unwritten", Message: fmt.Sprintf("cannot write to the archive directory: %v", why)}
	if len(waiting) > 0 {
		p.Message += fmt.Sprintf("; unwritten, and safe in %s meanwhile: %s", archivefile.SpoolName, a.fileNames(waiting))
	}
	switch {
	case errors.Is(why, errNoProof):
		p.Fix = "put back the later archive files, which hold the events that prove these"
	case errors.Is(why, syscall.ENOSPC):
		p.Fix = "free some space on the disk of " + dir + "; the node then continues by itself"
	default:
		p.Fix = "mount or repair the disk of " + dir + ", and the node continues by itself; under systemd, the unit needs the link's target in ReadWritePaths=-TARGET, and a restart after that"
	}
	return []api.Problem{p}
}

func (a *archivist) missing(files []retention.Logged, survey archivefile.Survey) []api.Problem {
	if len(files) == 0 && survey.Unreadable != nil {
		return []api.Problem{{Code: archivefile.CodeMissing, Fix: "replace that file with a sound copy, or delete it",
			Message: fmt.Sprintf("an archive file is damaged, and no erasure can complete meanwhile: %v", survey.Unreadable)}}
	} else if len(files) == 0 {
		return nil
	}
	dir := a.cfg.path(archivefile.DirName)
	p := api.Problem{Code: archivefile.CodeMissing, Message: "archive files are missing, so reads, backups and erasures do not reach their decisions: " + a.fileNames(files),
		Fix: fmt.Sprintf("mount their disk, or copy them into %s from another member or from storage; if they are moved on purpose or lost, add their numbers to %s",
			dir, filepath.Join(dir, archivefile.MovedFile))}
	if why := cmp.Or(survey.Unreachable, survey.Unreadable); why != nil {
		p.Message += fmt.Sprintf(" (%v)", why)
	}
	return []api.Problem{p}
}

// fileNames names the first files of a list, and counts the others.
func (a *archivist) fileNames(files []retention.Logged) string {
	const most = 10
	var names []string
	for _, l := range files[:min(len(files), most)] {
		names = append(names, archivefile.Name(a.genesis, l))
	}
	if len(files) > most {
		names = append(names, fmt.Sprintf("and %d more up to number %d", len(files)-most, files[len(files)-1].Segment))
	}
	return strings.Join(names, ", ")
}
