package bubble

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sockets"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestAnHourPassesBetweenAnHTTPClientAndItsServer(t *testing.T) {
	Test(t, func(t *testing.T, _ *memnet.Network) {
		l, err := sockets.Listen("127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(time.Hour) })}
		go server.Serve(l)
		defer server.Close()
		response, err := http.Get("http://" + l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if _, err := io.Copy(io.Discard, response.Body); err != nil || time.Since(start) != time.Hour {
			t.Errorf("%v after %v", err, time.Since(start))
		}
	})
}

func TestTheWatchdogShowsWhoStopsTheClock(t *testing.T) {
	testmode.E2E(t)
	if os.Getenv(childVariable) == t.Name() {
		stoppedAfter = 1
		Test(t, func(*testing.T, *memnet.Network) {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock)
			mu.Lock()
		})
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), childVariable+"="+t.Name())
	out, err := child.CombinedOutput()
	parts := strings.Split(string(out), "\n\n")
	if err == nil || len(parts) < 2 || !strings.Contains(parts[1], "sync.Mutex.Lock") {
		t.Errorf("%v\n%s", err, out)
	}
}
