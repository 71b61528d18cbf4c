package main

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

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
		if code, _, _ := s.run("status", "--node", url); code == cli.ExitDone {
			break
		}
		select {
		case code := <-ended:
			t.Fatalf("exit %d: %s", code, &log)
		case <-time.After(20 * time.Millisecond):
		}
	}
	stop()
	if code := <-ended; code != cli.ExitDone || !strings.HasSuffix(log.String(), "msg=stopped\n") {
		t.Errorf("exit %d: %s", code, &log)
	}
}
