package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

// Disk is an ext4 file system in a sparse file beside the folder it is mounted on.
type Disk struct{ dir string }

const diskSize = "4G"

// NewDisk makes a disk and mounts it on a new folder, which should be in a
// [Workspace]. It needs root, mkfs.ext4 and mount.
func NewDisk(dir string) (*Disk, error) {
	d := &Disk{dir}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	if err := run("mkfs.ext4", "-q", "-m", "0", "-N", "4096", "-J", "size=16", "-E", "lazy_journal_init=1", dir+".img", diskSize); err != nil {
		return nil, err
	}
	return d, d.mount()
}

func run(name string, args ...string) error {
	cmd := exec.Command(name, args...)
	cmd.SysProcAttr = &unix.SysProcAttr{Setpgid: true} // Ctrl-C must not leave it half done
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w %s", name, err, out)
	}
	return nil
}

// mount turns off what ext4 does for programs that forget to sync.
func (d *Disk) mount() error {
	return run("mount", "-o", "loop,commit=600,noauto_da_alloc,noinit_itable", d.dir+".img", d.dir)
}

// unmount waits for processes that are dying, or between fork and exec.
func unmount(dir string) (err error) {
	for range 500 {
		if err = unix.Unmount(dir, unix.UMOUNT_NOFOLLOW); err != unix.EBUSY {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}
	return os.NewSyscallError("unmount "+dir, err)
}

// open creates a file, and makes sure that it is on this disk. Were the disk not mounted,
// what is done through the file would shut down or fill the machine's own file system.
func (d *Disk) open(name string) (*os.File, error) {
	f, err := os.OpenFile(filepath.Join(d.dir, name), os.O_CREATE|os.O_WRONLY|unix.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, err
	}
	var file, image unix.Stat_t
	if err := errors.Join(unix.Fstat(int(f.Fd()), &file), unix.Stat(d.dir+".img", &image)); err != nil || file.Dev == image.Dev {
		return nil, errors.Join(fmt.Errorf("the disk at %s is not mounted", d.dir), err, f.Close())
	}
	return f, nil
}

// EXT4_IOC_SHUTDOWN, and its flag for writing neither data nor journal.
const (
	shutdown   = 0x8004587d
	noLogFlush = 2
)

// CutPower drops all that was not synced, and mounts the disk again. No process may
// be using it. lost reports whether a file written just before is gone, as it should be.
func (d *Disk) CutPower() (lost bool, err error) {
	canary, err := d.open("unsynced")
	if err != nil {
		return false, err
	}
	_, err = canary.WriteString("never synced")
	if err := errors.Join(err, unix.IoctlSetPointerInt(int(canary.Fd()), shutdown, noLogFlush), canary.Close(), unmount(d.dir), d.mount()); err != nil {
		return false, err
	}
	left, err := os.ReadFile(canary.Name())
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return len(left) == 0, errors.Join(err, os.Remove(canary.Name()))
}

// Fill takes all free space. It may be called again, for what has been freed since.
func (d *Disk) Fill() error {
	f, err := d.open("filler")
	if err != nil {
		return err
	}
	defer f.Close()
	if err := unix.Fallocate(int(f.Fd()), 0, 0, 1<<40); err != unix.ENOSPC {
		return fmt.Errorf("fill %s: %v", d.dir, err)
	}
	return nil
}

// Empty gives back what Fill took, so that no power cut undoes it.
func (d *Disk) Empty() error {
	return errors.Join(os.Remove(filepath.Join(d.dir, "filler")), disk.SyncDir(d.dir))
}
