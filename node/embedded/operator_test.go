package embedded_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

func (l *lab) get(url string) string {
	l.Helper()
	res, err := http.Get(url)
	l.must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	l.must(err)
	return string(text)
}

// metric sums the series of a node's metric whose labels hold a text.
func (l *lab) metric(url, name, label string) (sum float64) {
	l.Helper()
	line := regexp.MustCompile(`(?m)^` + name + `(\{[^}]*\})? (\S+)$`)
	found := line.FindAllStringSubmatch(l.get(url+"/metrics"), -1)
	for _, m := range found {
		if strings.Contains(m[1], label) {
			v, err := strconv.ParseFloat(m[2], 64)
			l.must(err)
			sum += v
		}
	}
	return sum
}

// submission is an ACP proposal that stays open.
var submission = map[string]any{"type": "proposal", "domain": "ops.storage", "payload": map[string]any{}, "quorum": 2, "expires_in_ms": 3_600_000}

func TestAnyNodeShowsHowEachMemberStands(t *testing.T) {
	testmode.E2E(t)
	l := newLab(t, quick, nil)
	for _, url := range l.urls {
		l.await("every member's word", func() bool {
			peers, err := l.as("kim", url).Peers(l.ctx)
			l.must(err)
			for _, p := range peers {
				if !p.Answers || p.Says.Version != buildinfo.Read().Version || p.Says.DiskFree == nil || p.Says.Lag > 1000 || !p.Self && p.LastContactMS == 0 {
					return false
				}
			}
			return len(peers) == 4
		})
	}
	const down = 2
	id := l.Node(down).ID()
	l.must(l.Kill(down))
	l.await("the silent member", func() bool {
		peers, err := l.as("kim", l.urls[0]).Peers(l.ctx)
		l.must(err)
		for _, p := range peers {
			if p.NodeID == id {
				return !p.Answers && p.LastContactMS > 0 && p.Says != nil
			}
		}
		return false
	})
	l.await("the silent one of three others in the metrics", func() bool { return l.metric(l.urls[0], "deliberd_peer_answers", "") == 2 })
}

func TestTheMetricsFollowWhatTheClusterDoes(t *testing.T) {
	testmode.E2E(t)
	l := newLab(t, quick, nil)
	l.write(10, l.urls...).wait()
	if _, err := l.as("ada", l.urls[0]).Do(l.ctx, "acp.submit", submission); err != nil {
		t.Fatal(err)
	}
	_, err := l.as("ada", l.urls[0]).Do(l.ctx, "acp.respond", map[string]any{"proposal_id": "01JD0000000000000000000000", "response_type": "endorse", "confidence": 1, "reason": "x"})
	code := client.CodeOf(err)
	if code == "" {
		t.Fatal("a response to nothing is accepted")
	}
	l.await("one leader in the metrics", func() bool {
		leaders := 0.0
		for _, url := range l.urls {
			leaders += l.metric(url, "deliberd_raft_role", `role="leader"`)
		}
		return leaders == 1
	})
	for _, url := range l.urls {
		for name, label := range map[string]string{"deliberd_apply_duration_seconds_count": "", "deliberd_raft_applied_index": "", "deliberd_raft_leader_changes_total": "", "deliberd_disk_free_bytes": "", "deliberd_build_info": buildinfo.Read().Version} {
			if l.metric(url, name, label) < 1 {
				t.Errorf("%s: %s is below 1", url, name)
			}
		}
		l.await("what is counted every few seconds", func() bool {
			return l.metric(url, "deliberd_ready", "") == 1 && l.metric(url, "deliberd_decision_log_leaves", "") > 10 && l.metric(url, "deliberd_data_bytes", "") > 0 &&
				l.metric(url, "deliberd_open_subjects", `protocol="acp"`) == 1
		})
	}
	if n := l.metric(l.urls[0], "deliberd_refusals_total", `code="`+code+`"`); n != 1 {
		t.Errorf("%v refusals with %s", n, code)
	}
	if n := l.metric(l.urls[0], "deliberd_http_requests_total", `method="acp.respond",outcome="refused"`); n != 1 {
		t.Errorf("%v refused responses", n)
	}
	if l.metric(l.urls[0], "deliberd_commit_duration_seconds_count", "") < 1 {
		t.Error("no commit was timed")
	}
	for _, name := range []string{"ada", "kim", "operator"} {
		if strings.Contains(l.get(l.urls[0]+"/metrics"), `"`+name+`"`) {
			t.Errorf("the metrics name %s", name)
		}
	}
}

func TestAFullDiskIsNamedAtEveryDoorAndTheOthersGoOn(t *testing.T) {
	testmode.E2E(t)
	const small = 1
	disk := smalldisk.Mount(t, 6*store.Reserve)
	l := newLab(t, quick, func(i int, c *node.Config) {
		if i != small {
			return
		}
		to := filepath.Join(disk, "data")
		if _, err := os.Stat(to); err != nil {
			if err := os.CopyFS(to, os.DirFS(c.Dir)); err != nil {
				t.Fatal(err)
			}
		}
		c.Dir = to
	})
	url := l.urls[small]
	l.write(4, l.urls...).wait()
	roomy := smalldisk.Fill(t, disk, store.Reserve*3/2)
	l.awaitHealth(1, api.CodeDiskFull) // a voter that cannot lead still signs
	roomy()
	// With no free byte a write makes the node release its reserve, and the disk is briefly not full.
	empty := smalldisk.Fill(t, disk, store.Reserve/2)
	l.await("the full disk in the status", func() bool {
		st, err := l.as("kim", url).Status(l.ctx)
		l.must(err)
		return st.DiskFull && *st.DiskFree < store.Reserve && st.Role != "leader"
	})
	l.await("one fault", func() bool { return *l.status(l.Node(0)).MayFail == 0 && *l.status(l.Node(small)).MayFail == 0 })
	if text := l.get(url + "/healthz"); !strings.Contains(text, `"ok":false`) || !strings.Contains(text, api.CodeDiskFull) {
		t.Errorf("healthz: %s", text)
	}
	if st, err := l.as("kim", url).Status(l.ctx); err != nil || st.Ready || !strings.Contains(st.Unready, "disk is full") {
		t.Errorf("a node that refuses writes says that it is ready: %+v, %v", st, err)
	}
	if l.metric(url, "deliberd_disk_full", "") != 1 {
		t.Error("the metrics do not show the full disk")
	}
	if _, err := l.patient(0, "ada", url).Do(l.ctx, "acp.submit", submission); client.CodeOf(err) != api.CodeDiskFull {
		t.Errorf("a write is refused with %v", err)
	}
	if _, err := l.as("ada", url, l.urls[0]).Do(l.ctx, "acp.submit", submission); err != nil {
		t.Errorf("a client that knows another node does not go there: %v", err)
	}
	var list acp.Page
	if err := l.patient(0, "kim", url).Query(l.ctx, "acp.list", map[string]any{}, &list); client.CodeOf(err) != api.CodeDiskFull {
		t.Errorf("a read behind the others' writes ends with %v", err)
	}
	rest := filepath.Join(disk, "rest")
	l.must(os.Mkdir(rest, 0o700))
	emptyRest := smalldisk.Fill(t, rest, 0)
	others := []string{l.urls[0], l.urls[2], l.urls[3]}
	ids := l.write(6, others...).wait()
	l.must(l.Kill(small))
	l.must(l.Revive(l.ctx, small))
	emptyRest()
	empty()
	l.agree(l.living()...)
	l.holds(url, ids)
}
