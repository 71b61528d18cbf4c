package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/machine"
)

func TestAReloadNamesWhatNeedsARestart(t *testing.T) {
	s := newShell(t)
	s.write("deliberd.yaml", "http: 127.0.0.1:7700\nlog_level: info\n")
	a := &app{}
	cmd, _, err := a.root().Find([]string{"run"})
	if err != nil || a.load(cmd) != nil {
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
	if out := reload("http: 127.0.0.1:7700\nlog_level: debug\nas: eve\n", nil); strings.Contains(out, "restart") || a.level.Level() != slog.LevelDebug {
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

func TestAnOrderlyStopIsLogged(t *testing.T) {
	s := newShell(t)
	url := fmt.Sprintf("http://127.0.0.1:%d", freeport.Find(t))
	s.ok("init", "lab", "--http", strings.TrimPrefix(url, "http://"), "--listen", "/ip4/127.0.0.1/tcp/0")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var out, log bytes.Buffer
	ended := make(chan int, 1)
	go func() {
		ended <- run(ctx, []string{"run", "--config", "lab/deliberd.yaml"}, strings.NewReader(""), &out, &log)
	}()
	for {
		if code, _, _ := s.run("status", "--node", url); code == exitDone {
			break
		}
		select {
		case code := <-ended:
			t.Fatalf("exit %d: %s", code, &log)
		case <-time.After(20 * time.Millisecond):
		}
	}
	stop()
	if code := <-ended; code != exitDone || !strings.HasSuffix(log.String(), "msg=stopped\n") {
		t.Errorf("exit %d: %s", code, &log)
	}
}

func TestARefusalOverQuotaSaysHowLongToWait(t *testing.T) {
	for _, ms := range []any{int64(35_100), 35_100.0} { // as made, and as read from JSON
		err := machine.Refuse(machine.CodeOverQuota, "send the same action again after data.wait_ms; an operator can raise it with registry.quota", "used up").With("wait_ms", ms)
		if got := timed(describe(err)).Fix; !strings.HasPrefix(got, "send the same action again after 36s; ") {
			t.Error(got)
		}
	}
}
