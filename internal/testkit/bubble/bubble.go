// Package bubble runs a test of whole nodes in virtual time, on a network in memory. Waiting then
// costs nothing, and the machine's load cannot cause a timeout.
//
// Time stands still while a goroutine waits for a sync.Mutex, so a lock that is held across a wait must be a
// waitlock.Mutex. If the clock stops for a minute, the test fails with the stacks of the goroutines that stop it.
package bubble

import (
	"bytes"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sockets"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
)

// childVariable names the test that a process has been started for. That process runs it itself.
const childVariable = "DELIBERD_BUBBLE"

// start is when virtual time begins. Nodes distrust a clock that is as early as synctest's own.
var start = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// Test runs f under [synctest.Test], in parallel with other tests. Nodes and HTTP clients use the
// network that f is given. Since that is a setting of the process, f runs in a process of its own.
//
// f must not wait for a real socket or another process, and must end all that it starts.
func Test(t *testing.T, f func(t *testing.T, network *memnet.Network)) {
	t.Helper()
	if os.Getenv(childVariable) != t.Name() {
		t.Parallel()
		runChild(t)
		return
	}
	clock := watch()
	defer clock.stop()
	skipped := false
	synctest.Test(t, func(t *testing.T) {
		defer func() { skipped = t.Skipped() }()
		time.Sleep(time.Until(start))
		network := memnet.New()
		sockets.Replace(network)
		web := &http.Transport{DialContext: network.DialContext, MaxIdleConnsPerHost: 64}
		http.DefaultTransport = web
		stop := clock.tick()
		t.Cleanup(func() {
			web.CloseIdleConnections()
			time.Sleep(drain)
			stop()
		})
		f(t, network)
	})
	if skipped { // synctest does not pass that on
		t.SkipNow()
	}
}

// Active reports whether this process has been started to run a test in virtual time.
func Active() bool { return os.Getenv(childVariable) != "" }

// drain is the time that goroutines get to end after a test. synctest fails it for those that stay.
const drain = 2 * time.Minute

// quietLibp2p hides two errors that only a network in memory causes: a connection has no
// keep-alives, and a power cut closes a listener.
const quietLibp2p = "GOLOG_LOG_LEVEL=error,tcp-tpt=error+1,swarm2=error+1"

// runChild runs the test in a new process, and repeats its output.
func runChild(t *testing.T) {
	t.Helper()
	levels := strings.Split(t.Name(), "/")
	for i, name := range levels {
		levels[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	args := []string{"-test.v", "-test.run=" + strings.Join(levels, "/")}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.short" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	child := exec.CommandContext(t.Context(), os.Args[0], args...)
	child.Env = append(os.Environ(), childVariable+"="+t.Name(), "GOMAXPROCS=1", quietLibp2p) // more threads mostly spin
	if dir := memoryDir(); dir != "" {
		defer os.RemoveAll(dir)
		child.Env = append(child.Env, "TMPDIR="+dir)
	}
	out, err := child.CombinedOutput()
	switch {
	case err != nil:
		t.Fatalf("%v\n%s", err, out)
	case bytes.Contains(out, []byte("--- SKIP: "+t.Name())):
		t.Skipf("%s", out)
	case !bytes.Contains(out, []byte("--- PASS: "+t.Name())):
		t.Fatalf("the child process did not run the test:\n%s", out)
	}
	t.Logf("%s", out)
}
