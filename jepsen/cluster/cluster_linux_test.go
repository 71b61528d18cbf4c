package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/host"
)

// sleeper is a member whose program does nothing. The shell takes the argument "run" for a script.
func sleeper(t *testing.T) *Node {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "run"), []byte("exec sleep 1000"), 0o600); err != nil {
		t.Fatal(err)
	}
	n := &Node{Name: "n1", Host: host.New(), cluster: &Cluster{Config: Config{Binary: "/bin/sh", LogDir: dir, Recorder: history.NewRecorder()}, workspace: &host.Workspace{Dir: dir}}}
	t.Cleanup(func() { n.Kill(); n.Host.Close() })
	n.become(member)
	return n
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for !holds() {
		if !Sleep(ctx, 5*time.Millisecond) {
			t.Fatal("never ", what)
		}
	}
}

func TestANodeRunsWhenNoFaultKeepsItDown(t *testing.T) {
	testmode.E2E(t)
	n := sleeper(t)
	stopped := func() bool {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.PID()))
		return strings.Contains(string(stat), ") T ")
	}
	first, second := n.Pause(), n.Pause()
	eventually(t, "paused", stopped)
	if first(); !stopped() {
		t.Error("the end of one pause of two resumes it")
	}
	second()
	eventually(t, "resumed", func() bool { return !stopped() })
	first, second = n.Stop(), n.Kill()
	if first(); n.PID() != 0 {
		t.Error("the end of one kill of two restarts it")
	}
	if second(); n.PID() == 0 {
		t.Error("it is not restarted")
	}
	resume := n.Pause()
	if n.Kill()(); n.PID() != 0 {
		t.Error("it is restarted during a pause")
	}
	resume()
	n.become(removed)
	if n.Kill()(); n.PID() != 0 {
		t.Error("a removed node is restarted")
	}
}

func TestOnlyAnExitThatNobodyAskedForIsRecorded(t *testing.T) {
	testmode.E2E(t)
	n := sleeper(t)
	n.Kill()()
	pid := n.PID()
	if pid == 0 || unix.Kill(pid, unix.SIGUSR1) != nil {
		t.Fatal("it does not run")
	}
	eventually(t, "restarted", func() bool { now := n.PID(); return now != 0 && now != pid })
	if exits := n.cluster.Recorder.History().Exits; len(exits) != 1 || !strings.Contains(exits[0].Reason, "user defined signal") {
		t.Errorf("%+v", exits)
	}
}

func TestLastWordsAreAPanicOrWhatFollowsTheLog(t *testing.T) {
	const log = "started\n" + `{"time":"now","msg":"no panic: all is well"}` + "\n"
	for output, want := range map[string]string{log + "disk\nfailed\n": "disk failed false", log + "panic: oh\ngoroutine 1\n" + log: "panic: oh true", "fatal error: fault": "fatal error: fault true"} {
		if reason, panicked := lastWords(output); fmt.Sprint(reason, " ", panicked) != want {
			t.Errorf("%q, %v; want %s", reason, panicked, want)
		}
	}
}

// saying is a cluster whose members answer with these statuses.
func saying(t *testing.T, statuses ...api.Status) *Cluster {
	c := &Cluster{Config: Config{Recorder: history.NewRecorder()}}
	for i, st := range statuses {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(map[string]any{"result": st})
		}))
		t.Cleanup(server.Close)
		n := &Node{Name: fmt.Sprint("n", i+1), cluster: c}
		n.door, _ = client.New([]string{server.URL})
		n.stage.Store(member)
		c.nodes = append(c.nodes, n)
	}
	return c
}

func TestAClusterIsLevelOnlyWhenEveryMemberIs(t *testing.T) {
	level := api.Status{Ready: true, Voters: []string{"a", "b"}, Attested: &api.AttestedLog{DecisionLog: api.DecisionLog{Size: 7}}}
	once, cancel := context.WithCancel(t.Context())
	cancel()
	eventually(t, "level", func() bool { return saying(t, level, level).AwaitLevel(once, 7) == nil })
	for _, behind := range []api.Status{
		{Voters: level.Voters, Attested: level.Attested},
		{Ready: true, Voters: []string{"a", "b", "c"}, Attested: level.Attested},
		{Ready: true, Voters: level.Voters, Attested: &api.AttestedLog{DecisionLog: api.DecisionLog{Size: 6}}},
		{Ready: true, Voters: level.Voters},
	} {
		if saying(t, level, behind).AwaitLevel(once, 7) == nil {
			t.Errorf("level with %+v", behind)
		}
	}
}

func TestTheLeaderIsWhoClaimsTheHighestTerm(t *testing.T) {
	c := saying(t, api.Status{Role: "leader", Term: 3}, api.Status{Role: "leader", Term: 2}, api.Status{Role: "candidate", Term: 4})
	c.life, c.end = context.WithCancel(t.Context())
	defer c.watching.Wait()
	defer c.end()
	for _, n := range c.nodes {
		c.watching.Go(func() { c.watch(n) })
		eventually(t, "sampled", func() bool { return n.sample.Load() != nil })
	}
	eventually(t, "n1", func() bool { return c.Leader() == c.nodes[0] })
}

func TestAPanicIsRecordedEvenInANodeThatIsBeingStopped(t *testing.T) {
	testmode.E2E(t)
	n := sleeper(t)
	if err := os.WriteFile(n.logFile(), []byte("panic: while closing\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if n.Stop(); len(n.cluster.Recorder.History().Exits) != 1 {
		t.Error("it is not")
	}
}

func TestWhatWasOnceAttestedCountsTowardsTheLongestLog(t *testing.T) {
	c := saying(t, api.Status{DecisionLog: api.DecisionLog{Size: 5}})
	eventually(t, "5 leaves", func() bool { return c.LongestLog(t.Context()) == 5 })
	if c.Recorder.History().Samples = []history.Sample{{Attested: history.Head{Size: 9}}}; c.LongestLog(t.Context()) != 9 {
		t.Error("it does not")
	}
}
