package host

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen/network"
)

// TestMain is also the child process, which answers "time" and "sync".
func TestMain(m *testing.M) {
	if os.Getenv("JEPSEN_CHILD") == "" {
		os.Exit(m.Run())
	}
	folder, _ := os.Open(".")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if lines.Text() == "time" {
			fmt.Println(time.Now().Unix())
		} else {
			fmt.Println(errors.Is(folder.Sync(), unix.EIO), unix.Fdatasync(int(folder.Fd())) == unix.EIO)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// child starts a process. The test ends by closing its host, which must kill it.
func child(t *testing.T, h *Host) (pid int, ask func(string) string) {
	self, err := os.Executable()
	must(t, err)
	cmd := exec.Command(self)
	cmd.Dir, cmd.Env = t.TempDir(), []string{"JEPSEN_CHILD=1"}
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	must(t, h.Start(cmd))
	t.Cleanup(func() {
		if h.Close(); cmd.Wait() == nil {
			t.Error("the child was not killed")
		}
	})
	answers := bufio.NewScanner(out)
	return cmd.Process.Pid, func(question string) string {
		fmt.Fprintln(in, question)
		answers.Scan()
		return answers.Text()
	}
}

func TestAHookDecidesWhatSyncsReturn(t *testing.T) {
	testmode.E2E(t)
	h := New()
	if err := h.WatchSyncs(); err != nil {
		t.Skip(err)
	}
	_, ask := child(t, h)
	remove := h.OnSync(func() unix.Errno { return unix.EIO })
	during := ask("sync")
	if remove(); during != "true true" || ask("sync") != "false false" {
		t.Errorf("failed with the hook: %s; without: %s", during, ask("sync"))
	}
}

func TestAProcessSeesItsClockShiftedAndBack(t *testing.T) {
	testmode.E2E(t)
	if err := CanShiftClocks(); err != nil {
		t.Skip(err)
	}
	pid, ask := child(t, New())
	ask("time")
	for _, offset := range []int64{86400, -3600, 0, 7200} {
		must(t, errors.Join(ShiftClock(pid, int32(offset)), unix.Kill(pid, unix.SIGCONT)))
		before := time.Now().Unix()
		if told, _ := strconv.ParseInt(ask("time"), 10, 64); told < before+offset || told > time.Now().Unix()+offset {
			t.Errorf("shifted by %d, it is off by %d", offset, told-before)
		}
	}
}

func TestIsolatedHostsTalkThroughTheSwitchWhichCanResetThem(t *testing.T) {
	s, hosts := network.NewSwitch(1), []*Host{New(), New()}
	defer s.Close()
	for i, h := range hosts {
		defer h.Close()
		link, err := h.Isolate(network.Address(i + 1))
		if err != nil {
			t.Skip(err)
		}
		s.Attach(i+1, link)
	}
	var listener net.Listener
	must(t, hosts[1].do(func() (err error) {
		listener, err = net.Listen("tcp", network.Address(2).String()+":80")
		return err
	}))
	defer listener.Close()
	conn, err := hosts[0].Dial(t.Context(), listener.Addr().String())
	must(t, err)
	defer conn.Close()
	s.Impose(network.Rule{Links: func(from, _ int) bool { return from == 1 }, Reset: 1})
	must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	_, sending := conn.Write([]byte("hello"))
	if _, err := io.ReadAll(conn); !errors.Is(errors.Join(sending, err), unix.ECONNRESET) {
		t.Errorf("writing: %v; reading: %v", sending, err)
	}
}

func TestADiskLosesOnlyWhatWasNotSyncedAndCanBeFilled(t *testing.T) {
	w, err := NewWorkspace()
	must(t, err)
	defer func() { must(t, w.Remove()) }()
	d, err := NewDisk(filepath.Join(w.Dir, "disk"))
	if err != nil {
		t.Skip(err)
	}
	path := filepath.Join(d.dir, "file")
	f, err := os.Create(path)
	must(t, err)
	_, err = f.WriteString("synced")
	must(t, errors.Join(err, f.Sync()))
	_, err = f.WriteAt([]byte("cached"), 0)
	must(t, errors.Join(err, f.Close()))
	lost, err := d.CutPower()
	must(t, err)
	if text, _ := os.ReadFile(path); !lost || string(text) != "synced" {
		t.Errorf("the file holds %q; a loss was seen: %v", text, lost)
	}
	must(t, d.Fill())
	if err := os.WriteFile(path, make([]byte, 1<<20), 0); !errors.Is(err, unix.ENOSPC) {
		t.Errorf("writing to the full disk: %v", err)
	}
	must(t, errors.Join(disk.SyncDir(d.dir), d.Empty()))
	_, err = d.CutPower()
	must(t, errors.Join(err, os.WriteFile(path, make([]byte, 1<<20), 0)))
}

func TestNoFileIsOpenedOnADiskThatIsNotMounted(t *testing.T) {
	d := &Disk{t.TempDir()}
	must(t, os.WriteFile(d.dir+".img", nil, 0o600))
	if _, err := d.open("filler"); err == nil {
		t.Error("a fault would hit the machine's file system")
	}
}

func TestCleanRemovesTheWorkspacesOfDeadRunsOnly(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	living, err := NewWorkspace()
	must(t, err)
	dead, err := NewWorkspace()
	must(t, err)
	_, _ = NewDisk(filepath.Join(dead.Dir, "disk")) // mounted, where that is possible
	must(t, errors.Join(dead.lock.Close(), os.Mkdir(filepath.Join(os.TempDir(), "deliberd-jepsen-notes"), 0o700)))
	removed, err := Clean()
	if left, _ := os.ReadDir(os.TempDir()); err != nil || !slices.Equal(removed, []string{dead.Dir}) || len(left) != 2 {
		t.Errorf("removed %v and left %v: %v", removed, left, err)
	}
	must(t, living.Remove())
}
