package clustercmd

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// keepLastCopy renames a backup that is about to be replaced, if it holds archive files that the new one lacks.
func (a *app) keepLastCopy(path string, fresh *backup.Verified) error {
	old, err := a.verifyBackup(path, "")
	if err != nil {
		return nil // there is nothing to lose
	}
	has := func(in []retention.Logged, l retention.Logged) bool {
		return slices.ContainsFunc(in, func(o retention.Logged) bool { return o.Segment == l.Segment && o.Key() == l.Key() })
	}
	lost := *fresh
	lost.Needs = slices.DeleteFunc(slices.Clone(fresh.Needs), func(l retention.Logged) bool { return !has(old.Archived, l) || has(old.Needs, l) })
	if len(lost.Needs) == 0 {
		return nil
	}
	return a.keepBackup(path, "it holds archive files that the node lacks: "+strings.Join(neededFiles(&lost), ", "))
}

// keepLaterEpoch renames a backup that is about to be replaced by one of earlier voters.
func (a *app) keepLaterEpoch(path string, fresh *backup.Verified) error {
	old, err := backupHeader(path)
	if err != nil || old.Genesis.Hash() != fresh.Head.Genesis || !cli.OfLaterVoters(old.Log.Note, fresh.Log.Note) {
		return nil
	}
	return a.keepBackup(path, "it is of later voters")
}

func backupHeader(path string) (backup.Header, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return backup.Header{}, os.ErrNotExist
	}
	f, err := os.Open(path)
	if err != nil {
		return backup.Header{}, err
	}
	defer f.Close()
	r, err := backup.Open(f)
	if err != nil {
		return backup.Header{}, err
	}
	h, err := r.Header()
	return h, cmp.Or(err, h.Genesis.Validate())
}

func (a *app) keepBackup(path, reason string) error {
	kept := path + time.Now().UTC().Format(".20060102T150405.000Z")
	if err := disk.Rename(path, kept); err != nil {
		return err
	}
	a.Warn(fmt.Sprintf("the earlier backup is kept as %s, because %s", kept, reason))
	return nil
}
