package metrics

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// scrapes is how often a simulated node is scraped, once a minute.
const scrapes = 80

// simulated is a healthy node at one minute of its life.
type simulated struct {
	*Metrics
	Reading
	minute int
	down   bool
}

// commits records 100 commits, of which 4 are slow.
func (n *simulated) commits(slow time.Duration) {
	for i := range 100 {
		if n.Committed(slow); i == 3 {
			slow = time.Millisecond
		}
	}
}

// situations say which alert, if any, fires at the last scrape.
var situations = []struct {
	name, alert string
	change      func(n *simulated)
}{
	{"healthy", "", func(*simulated) {}},
	{"down", "DeliberdDown", func(n *simulated) { n.down = true }},
	{"no leader", "DeliberdNotReady", func(n *simulated) { n.Ready = false }},
	{"a short election", "", func(n *simulated) { n.Ready = n.minute < scrapes-1 }},
	{"full", "DeliberdDiskFull", func(n *simulated) { n.DiskFull = true }},
	{"filling", "DeliberdDiskFillsUp", func(n *simulated) { n.DiskFree -= 1 << 30 }},
	{"filling slowly", "", func(n *simulated) { n.DiskFree -= 1 << 20 }},
	{"silent peer", "DeliberdMemberSilent", func(n *simulated) { n.Peers[0].Answers = false }},
	{"elections", "DeliberdLeaderChanges", func(n *simulated) { n.Raft.Changes++ }},
	{"4% of commits take 2.1 s", "DeliberdSlowCommits", func(n *simulated) { n.commits(2100 * time.Millisecond) }},
	{"4% of commits take 1.1 s", "", func(n *simulated) { n.commits(1100 * time.Millisecond) }},
	{"clock behind", "DeliberdClock", func(n *simulated) { n.ClockAhead = -3 * time.Second }},
	{"no certificates", "DeliberdContestStuck", func(n *simulated) { n.PBFT.Phases[1] = 1 }},
	{"many contests", "", func(n *simulated) { n.PBFT.Phases[1], n.PBFT.Decided = 1, n.PBFT.Decided+1 }},
	{"journal lost", "DeliberdNotSigning", func(n *simulated) { n.Signing = false }},
	{"another voter does not sign", "DeliberdNotSigning", func(n *simulated) { n.Problems = map[string]int{"not_signing": 1} }},
	{"stalled attestation", "DeliberdNotAttested", func(n *simulated) { n.Problems = map[string]int{"attestation_stalled": 1} }},
	{"any other problem", "DeliberdProblem", func(n *simulated) { n.Problems = map[string]int{"archive_missing": 1} }},
	{"a broken link", "DeliberdLinkBroken", func(n *simulated) {
		n.Problems, n.BrokenLinks = map[string]int{"link_broken": 1}, []api.Link{{A: "b", B: "c"}}
	}},
	{"two voters behind NAT", "", func(n *simulated) {
		n.Warnings, n.BrokenLinks = map[string]int{"link_relayed": 1}, []api.Link{{A: "b", B: "c", Via: "a"}}
	}},
	{"any other warning", "DeliberdWarning", func(n *simulated) { n.Warnings = map[string]int{"disk_low": 1} }},
	{"an old certificate", "DeliberdCertificate", func(n *simulated) { n.Problems = map[string]int{"certificate_expiring": 1} }},
	{"no quorum", "DeliberdNotAttested", func(n *simulated) { n.AttestLag += time.Minute }},
	{"equivocation", "DeliberdVoterGuilty", func(n *simulated) { n.Guilty = 1 }},
	{"copied", "DeliberdIdentityCopied", func(n *simulated) { n.Copied = 1 }},
	{"cut off", "DeliberdPeerCutOff", func(n *simulated) { n.CutOff = []string{"b"} }},
	{"invalid votes", "DeliberdFaultyPeer", func(n *simulated) { n.PBFT.Refused++ }},
	{"refusals", "", func(n *simulated) { n.Call("acp.submit", "no_grant") }},
	{"a method's first errors, between two scrapes", "DeliberdErrors", func(n *simulated) {
		for i := 0; i < 40 && n.minute == scrapes-5; i++ {
			n.Call("acp.submit", api.CodeInternal)
		}
	}},
}

var sample = regexp.MustCompile(`(?m)^(deliberd_\w+)(?:\{(.*)\})? (\S+)$`)

// scraped is what Prometheus would store of the metrics that the rules name, as promtool's input.
func scraped(change func(*simulated), rules string) (input []map[string]string) {
	n := &simulated{Reading: Reading{Ready: true, Signing: true, DiskFree: 1 << 40, Peers: []Peer{{ID: "b", Answers: true}}}}
	n.Metrics = New(func() Reading { return n.Reading })
	values := map[string]string{}
	for n.minute = 0; n.minute <= scrapes; n.minute++ {
		change(n)
		page := httptest.NewRecorder()
		n.Handler().ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
		for _, s := range append(sample.FindAllStringSubmatch(page.Body.String(), -1), []string{"", "up", "", fmt.Sprint(truth(!n.down))}) {
			if series := s[1] + `{job="deliberd",instance="a",` + s[2] + "}"; strings.Contains(rules, s[1]) {
				if values[series] == "" {
					values[series] = strings.Repeat("_ ", n.minute)
				}
				values[series] += s[3] + " "
			}
		}
	}
	for series, list := range values {
		input = append(input, map[string]string{"series": series, "values": strings.TrimSpace(list)})
	}
	return input
}

func TestPromtoolFiresEachAlertOnTheRealMetrics(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	promtool := os.Getenv("PROMTOOL")
	if promtool == "" {
		t.Skip("set PROMTOOL to Prometheus's promtool, as .ci/install does")
	}
	type obj = map[string]any
	rules := read(t, "alerts.yml")
	var tests []obj
	for _, s := range situations {
		var want []obj
		if s.alert != "" {
			want = []obj{{"labels": `{alertname="` + s.alert + `"}`, "value": 1}}
		}
		firing := obj{"expr": `count by (alertname) (ALERTS{alertstate="firing"})`, "eval_time": fmt.Sprint(scrapes, "m"), "exp_samples": want}
		tests = append(tests, obj{"name": s.name, "interval": "1m", "input_series": scraped(s.change, string(rules)), "promql_expr_test": []obj{firing}})
	}
	dir := t.TempDir()
	file, err := yaml.Marshal(obj{"rule_files": []string{"alerts.yml"}, "tests": tests})
	if err != nil || os.WriteFile(filepath.Join(dir, "alerts.yml"), rules, 0o600) != nil || os.WriteFile(filepath.Join(dir, "tests.yml"), file, 0o600) != nil {
		t.Fatal("the files cannot be written: ", err)
	}
	if out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", filepath.Join(dir, "tests.yml")).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestEachAlertHasASituationInWhichItFires(t *testing.T) {
	t.Parallel()
	covered := map[string]bool{}
	for _, s := range situations {
		covered[s.alert] = true
	}
	for _, rule := range regexp.MustCompile(`alert: (\w+)`).FindAllSubmatch(read(t, "alerts.yml"), -1) {
		if !covered[string(rule[1])] {
			t.Errorf("%s is not tested", rule[1])
		}
	}
}

func TestAFreshNodeExportsWhatTheAlertsCompareWith(t *testing.T) {
	t.Parallel()
	page := httptest.NewRecorder()
	full().Handler().ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
	for _, line := range []string{"deliberd_http_errors_total 0", `deliberd_commit_duration_seconds_bucket{le="2"} 0`} {
		if !strings.Contains(page.Body.String(), "\n"+line+"\n") {
			t.Errorf("there is no %s", line)
		}
	}
}
