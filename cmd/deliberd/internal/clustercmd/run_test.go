package clustercmd

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/raftpath"
)

func TestTheSettingsThatTheHarnessUsesReachRaft(t *testing.T) {
	s := cli.Defaults()
	if s.Timing() != raftpath.DefaultTiming {
		t.Errorf("by default: %+v", s.Timing())
	}
	s.Election, s.Snapshots = "1s", "8192"
	want := raftpath.DefaultTiming
	want.Election, want.Heartbeat, want.Lease = time.Second, time.Second, time.Second
	want.SnapshotInterval, want.SnapshotThreshold, want.TrailingLogs = 15*time.Second, 8192, 4096
	if got := (&app{&cli.App{Cfg: s, Err: io.Discard}}).nodeConfig().Timing; s.Check() != nil || got != want {
		t.Errorf("%+v: %v", got, s.Check())
	}
	for _, bad := range [][2]string{{"49ms", "16"}, {"2m", "16"}, {"2", "16"}, {"2s", "15"}, {"2s", "-1"}} {
		if s.Election, s.Snapshots = bad[0], bad[1]; s.Check() == nil {
			t.Errorf("%v is taken", bad)
		}
	}
}

func TestAReloadNamesWhatNeedsARestart(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("deliberd.yaml", []byte("http: 127.0.0.1:7700\nlog_level: info\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &app{&cli.App{}}
	cmd := a.runCommand()
	if err := a.Load(cmd); err != nil {
		t.Fatal(err)
	}
	reload := func(text string, certificate error) string {
		t.Helper()
		if err := os.WriteFile("deliberd.yaml", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		a.reload(cmd, slog.New(slog.NewTextHandler(&out, nil)), func() error { return certificate })
		return out.String()
	}
	if out := reload("http: 127.0.0.1:7700\nlog_level: debug\nas: eve\n", nil); strings.Contains(out, "restart") || a.Level.Level() != slog.LevelDebug {
		t.Errorf("%s", out)
	}
	for range 2 { // it is still to be done
		if out := reload("http: 127.0.0.1:7800\nlisten: [/ip4/127.0.0.1/tcp/7801]\n", nil); !strings.Contains(out, `hold after a restart only" settings="listen, http"`) {
			t.Errorf("%s", out)
		}
	}
	if out := reload("", errors.New("no such certificate")); !strings.Contains(out, "the old settings stay") {
		t.Errorf("%s", out)
	}
}
