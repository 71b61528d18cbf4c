//go:build e2e

package lifecycle

import (
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node"
)

// fault is what is wrong with a machine.
type fault string

const (
	none        fault = ""
	stopped     fault = "is stopped"
	lost        fault = "is lost"
	dataFull    fault = "has a full data disk"
	archiveFull fault = "has a full archive disk"
	archiveAway fault = "has no archive disk"
)

// machine runs one voter. Its archive directory is a link to a second disk.
// The voter runs in this process, because the test sets its clock.
type machine struct {
	*harness.Node // its home is on the data disk
	name          string
	archive       *archiveDisk
	log           *os.File

	id    string
	node  *node.Node // nil unless it runs
	fault fault
	undo  func() // ends a disk's fault
}

// archiveDisk can outlive its machine.
type archiveDisk struct {
	dir    string
	proven map[string]bool // the decisions that its files have ever proven
}

func (m *machine) String() string { return m.name }

func (m *machine) sound() bool        { return m.fault == none }
func (m *machine) runs() bool         { return m.fault != stopped && m.fault != lost }
func (m *machine) works() bool        { return m.runs() && m.fault != dataFull }
func (m *machine) readsArchive() bool { return m.works() && m.fault != archiveAway }
func (m *machine) hasDiskFault() bool { return m.runs() && !m.sound() }

func (w *world) newDisk(bytes int) string {
	if w.mounts {
		return smalldisk.Mount(w, bytes)
	}
	return w.TempDir()
}

func (w *world) newArchiveDisk() *archiveDisk {
	d := &archiveDisk{dir: filepath.Join(w.newDisk(4<<20), "archive"), proven: map[string]bool{}}
	w.must(os.Mkdir(d.dir, 0o700))
	return d
}

// newMachine has an empty data directory, apart from the link to the archive disk.
func (w *world) newMachine(archive *archiveDisk) *machine {
	m := &machine{Node: harness.NewNode(w, w.newDisk(192<<20)), name: w.newName("n"), archive: archive}
	w.must(os.Mkdir(m.Data(), 0o700))
	w.must(os.Symlink(archive.dir, filepath.Join(m.Data(), "archive")))
	var err error
	m.log, err = os.Create(w.path(m.name + ".log"))
	w.must(err)
	w.Cleanup(func() {
		if m.node != nil {
			_ = m.node.Close() // a disk may still be full
		}
		_ = m.log.Close() // the report has read it
	})
	return m
}

// setUp runs init, join or restore for a machine.
func (w *world) setUp(m *machine, args ...string) error {
	return w.command(nil, append(m.SetupArgs(args...), "--keys", w.keys)...)
}

// start does what the run command does, with the test's clock and short timeouts.
func (w *world) start(m *machine) {
	w.Helper()
	var err error
	m.node, err = node.Start(w.Context(), node.Config{
		Dir: m.Data(), Listen: []string{m.Listen}, HTTP: m.HTTP, Speaks: w.speaks, Timing: testcluster.Timing(len(quorums)),
		Clock:  func() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) },
		Logger: slog.New(slog.NewTextHandler(m.log, nil)),
	})
	w.must(err)
	m.id = m.node.ID()
}

func (w *world) stop(m *machine) {
	w.Helper()
	err := m.node.Close()
	if m.node = nil; !m.hasDiskFault() {
		w.must(err)
	}
}

// destroy takes a machine away for good, with its data directory.
func (w *world) destroy(m *machine) {
	if m.node != nil {
		w.stop(m)
	}
	w.repairDisk(m)
	w.must(os.RemoveAll(m.Data()))
	m.fault = lost
}

// breakDisk begins one of the disks' faults.
func (w *world) breakDisk(m *machine, f fault) {
	switch m.fault = f; f {
	case dataFull:
		m.undo = smalldisk.Fill(w, m.Home, 0)
	case archiveFull:
		m.undo = smalldisk.Fill(w, filepath.Dir(m.archive.dir), 0)
	case archiveAway:
		away := m.archive.dir + ".unmounted"
		w.must(os.Rename(m.archive.dir, away))
		m.undo = func() { w.must(os.Rename(away, m.archive.dir)) }
	}
}

func (w *world) repairDisk(m *machine) {
	if m.undo != nil {
		m.undo()
		m.undo = nil
	}
}
