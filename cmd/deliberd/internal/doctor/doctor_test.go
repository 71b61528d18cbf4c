package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/testkit/testcert"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// summary lists the levels of findings, and fails for one that needs advice and has none.
func summary(t *testing.T, findings []Finding) string {
	t.Helper()
	var levels []string
	for _, f := range findings {
		if (f.Level == Warning || f.Level == Problem) != (f.Fix != "") {
			t.Errorf("wrong or no advice: %+v", f)
		}
		levels = append(levels, string(f.Level))
	}
	return strings.Join(levels, " ")
}

func only(r *Report, check string) []Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool { return f.Check != check })
}

func TestARunningAndAStoppedNodeAreComparedWithTheirPeers(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	var first node.Config
	c := testcluster.Start(t, embedded.Config{Nodes: 3, Tune: func(i int, cfg *node.Config) {
		if cfg.Clock = func() time.Time { return time.Now().Add(time.Hour) }; i == 0 {
			first = *cfg
		}
	}})
	s := Subject{Node: first}
	s.Node.HTTP = strings.TrimPrefix(c.Node(0).URL(), "http://")
	await := func(want map[string]string) *Report {
		t.Helper()
		for {
			r, differs := Examine(ctx, s), false
			for check, levels := range want {
				differs = differs || summary(t, only(r, check)) != levels
			}
			if !differs {
				return r
			}
			if ctx.Err() != nil {
				t.Fatalf("want %v, got %+v", want, r.Findings)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	if r := await(map[string]string{"node": "ok", "ports": "ok", "peers": "ok", "clock": "ok", "keys": "ok"}); !r.Running {
		t.Error("the node is running")
	}
	for keys, err := node.LoadKeys(first.Dir); !keys.VotedRaft; keys, err = node.LoadKeys(first.Dir) {
		if err != nil || ctx.Err() != nil {
			t.Fatalf("the node has not noted that it votes: %v", err)
		}
		time.Sleep(20 * time.Millisecond)
	}

	if err := c.Kill(0); err != nil {
		t.Fatal(err)
	}
	s.Node.HTTP = ""
	files := health.FilesIn(first.Dir, "*")
	r := await(map[string]string{"node": "ok", "peers": "ok", "clock": "problem"})
	if clock := only(r, "clock")[0].Message; r.Running || !strings.Contains(clock, "behind") {
		t.Errorf("want a stopped node whose machine is an hour behind the others: %s", clock)
	}
	if !slices.Equal(health.FilesIn(first.Dir, "*"), files) {
		t.Error("the data directory has changed")
	}
	if err := c.Kill(1); err != nil {
		t.Fatal(err)
	}
	await(map[string]string{"peers": "warning"})

	// The last node is not where it was recorded, but the peers setting names it.
	moved := fmt.Sprintf(`[{"id":%q,"addrs":[%q]}]`, c.Node(2).ID(), first.Listen[0])
	if err := os.WriteFile(filepath.Join(first.Dir, "voters.json"), []byte(moved), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Node.Peers = append(c.Node(2).Addrs(), first.Listen[0]+"/p2p/"+r.NodeID)
	await(map[string]string{"peers": "ok"})

	for _, dir := range health.FilesIn(first.Dir, "raft-*") {
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
	}
	if f := only(await(map[string]string{"node": "problem"}), "node")[0]; !strings.Contains(f.Message, node.CodeRaftLost) {
		t.Errorf("a voter without its Raft log: %+v", f)
	}
}

func TestANodesOwnProblemsAreShown(t *testing.T) {
	t.Parallel()
	got := checkStatus(api.Status{Ready: true, MayFail: new(0), Problems: []api.Problem{{Code: "not_signing", Message: "m", Fix: "f"}}})
	if want := (Finding{Level: Problem, Message: "m (not_signing)", Fix: "f"}); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v", got)
	}
}

func TestADirectoryWithoutANodeIsAProblemAndIsNotCreated(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	r := Examine(t.Context(), Subject{Node: node.Config{Dir: dir}})
	if _, err := os.Stat(dir); summary(t, only(r, "node")) != "problem" || r.Count(Problem) != 1 || err == nil {
		t.Errorf("%+v, %v", r.Findings, err)
	}
}

func TestTheClockThatDiffersFromTheMedianIsBlamed(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		aheadMS []int64
		want    string
	}{
		{[]int64{3, -8, 20}, "ok"},
		{[]int64{9000, 0, 0}, "ok warning"},
		{[]int64{-9000, -9000, -9000}, "problem"},
		{[]int64{2000, 2000, 2000}, "warning"},
		{[]int64{6000}, "problem"},
		{[]int64{-6000}, "problem"},
	} {
		var peers []api.Peer
		for _, ms := range tc.aheadMS {
			peers = append(peers, api.Peer{Role: "voter", Answers: true, Says: &api.Standing{ClockAheadMS: ms}})
		}
		e := exam{members: reportedMembers(peers)}
		if got := summary(t, e.checkClock()); got != tc.want {
			t.Errorf("peers ahead by %v ms: %s, want %s", tc.aheadMS, got, tc.want)
		}
	}
}

func TestLostPeersAreAProblemOnceTheQuorumIsGone(t *testing.T) {
	t.Parallel()
	up, down := api.Peer{Role: "voter", Connected: true}, api.Peer{Role: "voter", Connected: true, Says: &api.Standing{}}
	for want, peers := range map[string][]api.Peer{
		"ok":                      {up, up, up},
		"warning":                 {up, up, down},
		"warning warning":         {up, up, down, {Role: "observer"}},
		"warning warning problem": {up, down, down, {Role: "observer", Connected: true}},
	} {
		e := exam{Report: Report{Running: true}, members: reportedMembers(append(peers, api.Peer{Self: true}))}
		if got := summary(t, e.checkPeers()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAPeerThatIsCutOffIsNamedWithTheReasonAndTheTime(t *testing.T) {
	st := api.Status{Ready: true, CutOff: []api.CutOff{{NodeID: "b", Reason: "an endless state", UntilMS: 60_000}}}
	st.Problems = health.Reported(st)
	got := fmt.Sprint(checkStatus(st))
	if want := `node b exceeded its budget and is cut off until 1970-01-01T00:01:00Z: "an endless state"`; !strings.Contains(got, want) {
		t.Errorf("got %s", got)
	}
}

func TestPortsThatAreTakenOrUnreachableAreFound(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	cfg := node.Config{HTTP: l.Addr().String(), Listen: []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", l.Addr().(*net.TCPAddr).Port)}}
	for want, e := range map[string]exam{
		"problem problem": {},
		"ok":              {Report: Report{Running: true}},
		"warning":         {Report: Report{Running: true}, members: []member{{Addrs: []string{"/dns4/b.example/tcp/7701"}}}},
	} {
		e.Node = cfg
		if got := summary(t, e.checkPorts(t.Context())); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// certificate writes a self-signed certificate for a.example, valid between two days from now.
func certificate(t *testing.T, from, until int) Subject {
	t.Helper()
	file := filepath.Join(t.TempDir(), "both.pem")
	testcert.Write(t, file, from, until, "a.example")
	return Subject{Node: node.Config{TLSCert: file, TLSKey: file}, CACert: file, URLs: []string{"https://a.example:7700"}}
}

func TestCertificatesAreCheckedForDatesTrustAndNames(t *testing.T) {
	t.Parallel()
	good := certificate(t, -30, 60)
	for name, tc := range map[string]struct {
		exam exam
		want string
	}{
		"good":               {exam{Subject: good}, "ok"},
		"short-lived":        {exam{Subject: certificate(t, -1, 5)}, "ok"},
		"about to expire":    {exam{Subject: certificate(t, -85, 5)}, "warning"},
		"expired":            {exam{Subject: certificate(t, -90, -1)}, "problem"},
		"not valid yet":      {exam{Subject: certificate(t, 1, 90)}, "problem"},
		"untrusted":          {exam{Subject: Subject{Node: good.Node}}, "ok warning"},
		"another name":       {exam{Subject: Subject{Node: good.Node, CACert: good.CACert, URLs: []string{"https://b.example"}}}, "ok warning"},
		"not reloaded":       {exam{Subject: good, served: []byte("older")}, "ok warning"},
		"another key":        {exam{Subject: Subject{Node: node.Config{TLSCert: good.CACert, TLSKey: certificate(t, -1, 1).CACert}}}, "problem"},
		"none on loopback":   {exam{Subject: Subject{Node: node.Config{HTTP: "[::1]:7700"}}}, "skipped"},
		"none, allowed":      {exam{Subject: Subject{Node: node.Config{HTTP: ":7700", InsecureHTTP: true}}}, "warning"},
		"none, and required": {exam{Subject: Subject{Node: node.Config{HTTP: ":7700"}}}, "problem"},
	} {
		tc.exam.now = time.Now()
		if got := tc.exam.checkCertificate(); summary(t, got) != tc.want {
			t.Errorf("%s: %+v, want %s", name, got, tc.want)
		}
	}
}

func TestSlowAndFullDisksAreFound(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	got := []Finding{
		judgeSyncs([]time.Duration{ms, 900 * ms, ms}, nil), judgeSyncs([]time.Duration{90 * ms, ms, 90 * ms}, nil), judgeSyncs(timeSyncs(filepath.Join(t.TempDir(), "missing"))),
		judgeSpace(5<<30, 1<<30), judgeSpace(5<<30, 3<<30), judgeSpace(500<<20, 0), judgeSpace(50<<20, 0),
	}
	if want := "ok warning problem ok warning warning problem"; summary(t, got) != want {
		t.Errorf("%+v, want %s", got, want)
	}
}

func TestOnlySecretFilesThatAreOpenToAllUsersAreExposed(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "odd [name]")
	var want []string
	for name, file := range map[string]struct {
		text    string
		mode    os.FileMode
		exposed bool
	}{
		"keys/ada.json": {`{"key":{"d":"x"}}`, 0o604, true}, "keys/ben.json": {`{"key":{"d":"x"}}`, 0o660, false}, "keys/genesis.json": {`{"v":1}`, 0o644, false},
		"data/attest/1": {"", 0o602, true}, "data/genesis.json": {"", 0o644, false}, "key.pem": {"", 0o644, true},
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(file.text), 0o600), os.Chmod(path, file.mode)); err != nil {
			t.Fatal(err)
		}
		if file.exposed {
			want = append(want, health.Exposure(path))
		}
	}
	var got []string
	for _, f := range Exposed(Subject{Node: node.Config{Dir: filepath.Join(dir, "data"), TLSKey: filepath.Join(dir, "key.pem")}, Keys: filepath.Join(dir, "keys")}) {
		got = append(got, f.Message)
	}
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestURLsInABundleAreCutToTheirOrigin(t *testing.T) {
	t.Parallel()
	got := originsOnly([]byte(`"Get \"https://u:p@ss@a.example:1/x?k=v\": no" http://b.example#s http://c.example`))
	if want := `"Get \"https://a.example:1\": no" http://b.example http://c.example`; string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestADevelopmentClusterIsNotReportedAsAMissingNode(t *testing.T) {
	t.Parallel()
	s := Subject{Node: node.Config{Dir: t.TempDir()}}
	if got := only(Examine(t.Context(), s), "node"); summary(t, got) != "problem" {
		t.Errorf("an empty directory: %+v", got)
	}
	testcluster.Start(t, embedded.Config{Nodes: 1, Dir: s.Node.Dir})
	if got := only(Examine(t.Context(), s), "node"); summary(t, got) != "warning" || !strings.Contains(got[0].Fix, "deliberd status") {
		t.Errorf("a cluster's directory: %+v", got)
	}
}

func TestARelayedPairIsAWarningAndABrokenOneAProblem(t *testing.T) {
	st := api.Status{Ready: true, MayFail: new(1), Warnings: []api.Problem{{Code: health.CodeLinkRelayed, Message: "m", Fix: "f"}}}
	relayed := summary(t, checkStatus(st))
	st.Problems = []api.Problem{{Code: health.CodeLinkBroken, Message: "m", Fix: "f"}}
	if broken := summary(t, checkStatus(st)); relayed != "ok warning" || broken != "problem warning" {
		t.Errorf("relayed: %s; broken: %s", relayed, broken)
	}
}
