//go:build e2e

package lifecycle

import (
	"os"
	"path/filepath"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/fsm"
)

func (w *world) key() string   { return filepath.Join(w.keys, operator+".json") }
func (w *world) spare() string { return w.path("safe.json") }

// lockSpareAway moves a new spare key to the safe, as the commands advise. The earlier one is gone.
func (w *world) lockSpareAway() {
	w.must(os.Rename(filepath.Join(w.keys, operator+".spare.json"), w.spare()))
}

// changeKey replaces the operator's keys in one of three ways, and keeps only the new ones.
func (w *world) changeKey() {
	switch w.random.IntN(5) {
	case 0:
		w.note("name a new spare key")
		w.do("operator", "spare")
	case 1, 2:
		w.note("lose the key, and recover with the spare")
		w.must(os.Remove(w.key()))
		w.do("operator", "recover", w.spare())
	default:
		w.note("rotate the key")
		w.do("agent", "rotate")
	}
	w.lockSpareAway()
	w.keyChanges++
}

// backUp takes a backup, and a copy of the node's archive files. While an archive disk is faulty
// the commands may refuse, or warn that the backup lacks files. Any other backup that they acknowledge counts.
func (w *world) backUp() {
	m, small, compressed := pick(w, w.votersThat((*machine).works)), w.chance(4), w.chance(4)
	name := w.newName("b")
	w.note("back up %s to %s, without the archive: %t, compressed: %t", m, name, small, compressed)
	b := backup{moment: w.clone(), file: w.path(name), genesis: w.genesis(), keyChanges: w.keyChanges}
	files := w.path(name + ".files")
	take, verify := []string{"backup", b.file, "--force"}, []string{"backup", "verify", b.file, "--trust", b.genesis}
	if small {
		b.archive, take, verify = files, append(take, "--without-archive"), append(verify, "--archive", files)
	}
	var taken clustercmd.BackupView
	try := func() error {
		if err := w.at(m, &taken, take...); err != nil {
			return err
		}
		w.copyFiles(m.archive.dir, files)
		return w.command(nil, verify...)
	}
	if !w.hasDiskFault() {
		w.await("the backup is taken and verifies", try)
	} else if err := try(); err != nil {
		w.note("the backup is refused: %v", err)
		return
	} else if !small && len(taken.Needs) > 0 {
		w.note("the backup warns that it lacks %s", taken.Needs)
		return
	}
	if compressed {
		b.file = w.compress(b.file)
	}
	w.backups, w.oldFiles = append(w.backups, b), append(w.oldFiles, files)
}

// restore loses all machines, and restores a backup, mostly the last, with one of the two present
// keys. An archive disk may survive, and is then used again.
func (w *world) restore() {
	b := w.backups[len(w.backups)-1]
	if w.chance(4) {
		b = pick(w, w.backups)
	}
	key, old := pick(w, []string{w.key(), w.spare()}), pick(w, w.voters)
	survives := !w.chance(3)
	w.onlyRecord = survives && old.sound() && w.archivedSince(b)
	for _, m := range w.voters {
		w.destroy(m)
	}
	w.moment, w.version, w.speaks = b.clone(), fsm.Version, 0 // a restored cluster starts at this build's version
	disk, owner := old.archive, old.name
	if survives {
		w.forfeit()
	} else {
		disk, owner = w.newArchiveDisk(), "a new machine"
	}
	if b.keyChanges < w.keyChanges {
		w.reach(restoreAfterKeyChange)
	}
	w.ahead.Store(0) // the new machine's clock is right
	m := w.newMachine(disk)
	w.note("lose the cluster; restore %s on %s, with %s and the archive disk of %s", filepath.Base(b.file), m, filepath.Base(key), owner)

	line := []string{"restore", b.file, "--as", w.writeFile(w.path("only-key.json"), w.readFile(key))}
	if b.genesis != w.genesis() { // the key names a later cluster
		line = append(line, "--trust", b.genesis)
	}
	w.must(os.RemoveAll(w.keys))
	w.must(w.setUp(m, line...))
	if b.archive != "" {
		w.copyFiles(b.archive, disk.dir)
	}
	w.begin(m)
}

// copyOldFilesIn puts an earlier copy of archive files into a running node's directory. The node
// has until its next start to clean them.
func (w *world) copyOldFilesIn() {
	m, files := pick(w, w.votersThat((*machine).sound)), pick(w, w.oldFiles)
	w.note("copy %s to %s, and restart it", filepath.Base(files), m)
	w.forfeit()
	w.copyFiles(files, m.archive.dir)
	w.stop(m)
	w.start(m)
}
